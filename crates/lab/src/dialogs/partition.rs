//! The dialog for choosing nodes and partitioning them from the rest.

use std::collections::BTreeSet;

use replicarium_engine::sim::NodeId;
use replicarium_engine::world::{Command, Direction, View};
use yew::prelude::*;

use crate::act::Act;
use crate::dialogs::modal::Modal;
use crate::labels::{self, Shared};

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) view: Shared<View>,
    pub(crate) act: Callback<Act>,
}

pub(crate) enum Message {
    Toggle(NodeId),
    Direct(Direction),
    Cut,
}

pub(crate) struct PartitionDialog {
    side: BTreeSet<NodeId>,
    direction: Direction,
}

/// The directions in which a partition can drop messages, each with a slug and a description.
const DIRECTIONS: [(Direction, &str, &str); 3] = [
    (Direction::Both, "both", "Block messages in both directions."),
    (Direction::OutOf, "out", "Block outgoing messages only."),
    (Direction::Into, "in", "Block incoming messages only."),
];

impl Component for PartitionDialog {
    type Message = Message;
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self { side: BTreeSet::new(), direction: Direction::Both }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Toggle(node) => {
                if !self.side.remove(&node) {
                    self.side.insert(node);
                }
            }
            Message::Direct(direction) => self.direction = direction,
            Message::Cut => {
                let act = &ctx.props().act;
                let side = self.side.iter().copied().collect();
                act.emit(Act::CloseDialog);
                act.emit(Act::Apply(Command::Partition { side, direction: self.direction }));
            }
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { view, act } = ctx.props();
        let nodes = all(view);
        let is_possible = !self.side.is_empty() && self.side.len() < nodes.len();
        let boxes = nodes.iter().map(|(node, about)| {
            let node = *node;
            let slug = labels::node_slug(node);
            html! {
                <label key={slug.clone()} class="side-choice">
                    <input type="checkbox" checked={self.side.contains(&node)} data-testid={format!("side-{slug}")}
                        onchange={ctx.link().callback(move |_| Message::Toggle(node))} />
                    <b>{ labels::node_name(node, view) }</b><small>{ about }</small>
                </label>
            }
        });
        let directions = DIRECTIONS.map(|(direction, slug, sentence)| {
            html! {
                <label key={slug} class="side-choice">
                    <input type="radio" name="direction" checked={self.direction == direction} data-testid={format!("direction-{slug}")}
                        onchange={ctx.link().callback(move |_| Message::Direct(direction))} />
                    <span>{ sentence }</span>
                </label>
            }
        });
        html! {
            <Modal title="Partition" act={act.clone()}>
                <p class="note">{ "Choose the nodes to cut off from the rest. You can also drag across links on the stage." }</p>
                <fieldset class="sides">
                    <legend>{ "Nodes to cut off" }</legend>
                    { for boxes }
                </fieldset>
                <fieldset class="directions">
                    <legend>{ "Direction" }</legend>
                    { for directions }
                </fieldset>
                <div class="modal-actions">
                    <button class="next" data-testid="partition-cut" disabled={!is_possible}
                        onclick={ctx.link().callback(|_| Message::Cut)}>{ "Cut them off" }</button>
                </div>
            </Modal>
        }
    }
}

/// All nodes, each with a short description unless its name is enough.
fn all(view: &View) -> Vec<(NodeId, String)> {
    let servers = view
        .servers
        .iter()
        .map(|server| (NodeId::Server(server.id), format!("{} · {}", server.zone, labels::state(server, view))));
    let coordinators = view.coordinator.nodes.iter().map(|node| (NodeId::Coordinator(node.id), String::new()));
    let clients = view.clients.iter().map(|client| (NodeId::Client(client.id), "client".to_owned()));
    servers.chain(coordinators).chain(clients).collect()
}
