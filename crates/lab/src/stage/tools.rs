//! The toolbar below the stage, including the legend.

use replicarium_engine::replication::Description;
use replicarium_engine::world::Command;
use replicarium_stage::layout::{Adjustments, BOXES_LIMIT};
use replicarium_stage::scene::{Scene, Topology};
use yew::prelude::*;

use crate::act::{Act, Dialog, Draft, PolicyAct};
use crate::course::locks::Locks;
use crate::stage::arrangement::Move;
use crate::stage::legend;
use crate::{labels, names};

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    /// Whether any link is cut or degraded.
    #[prop_or_default]
    pub(crate) can_heal: bool,
    /// The service to call, if the cluster stores no files.
    #[prop_or_default]
    pub(crate) service: Option<String>,
    /// The table has its own buttons for files and servers, and needs no legend.
    #[prop_or_default]
    pub(crate) is_below_table: bool,
    /// The current exercise's locks.
    #[prop_or_default]
    pub(crate) locks: Locks,
    /// The legend explains what this protocol and topology draw.
    pub(crate) protocol: Description,
    pub(crate) topology: Topology,
    pub(crate) act: Callback<Act>,
}

#[component]
pub(crate) fn Tools(Props { can_heal, service, is_below_table, locks, protocol, topology, act }: &Props) -> Html {
    let write = locks.marks(&Act::Open(Dialog::Write(Draft::default())));
    let send = |make: fn() -> Act| {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(make()))
    };
    names::shown(html! {
        <div class="tools">
            if let Some(service) = service {
                <button key="call" title="Call the service (W)" data-testid="call" aria-disabled={locks.mark(&Command::Call { service: service.clone() })} onclick={call(service, act)}>
                    { format!("Call {}", labels::fit(service, 16)) }</button>
            } else if !is_below_table {
                <button key="write" title="Write a file (W)" data-testid="write" aria-disabled={write} onclick={send(|| Act::Open(Dialog::Write(Draft::default())))}>
                    { "Write a file" }</button>
            }
            if !is_below_table {
                <button key="add" title="Add a server (A)" data-testid="add-server" aria-disabled={locks.mark(&Command::AddServer { zone: None })} onclick={send(|| Act::Apply(Command::AddServer { zone: None }))}>
                    { "Add a server" }</button>
            }
            <button key="partition" class="instrument" data-testid="partition-open" aria-disabled={locks.marks(&Act::Open(Dialog::Partition))} title="Cut some servers off from the rest (P)"
                onclick={send(|| Act::Open(Dialog::Partition))}>{ "Partition" }</button>
            <button key="heal" class={(!can_heal).then_some("idle instrument")} data-testid="heal-all" aria-disabled={locks.mark(&Command::HealAll)}
                title={if *can_heal { "Restore every link (H)" } else { "All links are healthy" }} onclick={send(|| Act::Apply(Command::HealAll))}>
                { "Restore the links" }</button>
            <button key="command" class="instrument" data-testid="command-open" aria-disabled={locks.marks(&Act::Open(Dialog::Command))} title="Type a command or change a setting (:)"
                onclick={send(|| Act::Open(Dialog::Command))}>{ "Command" }</button>
            <button key="policy" data-testid="policy-open" aria-disabled={locks.marks(&Act::Policy(PolicyAct::Open))} title="Change the protocol and its settings (E)"
                onclick={send(|| Act::Policy(PolicyAct::Open))}>{ "Settings…" }</button>
            <button key="chaos" class="instrument" data-testid="chaos-open" aria-disabled={locks.marks(&Act::Policy(PolicyAct::ToggleChaos))} title="Random faults and client workload (C)"
                onclick={send(|| Act::Policy(PolicyAct::ToggleChaos))}>{ "Chaos" }</button>
            if !is_below_table {
                <details key="legend" class="legend">
                    <summary>{ "Legend" }</summary>
                    { legend::draw(*protocol, *topology) }
                </details>
            }
        </div>
    })
}

/// The toggle between boxes and a heat map, or `None` if the layout offers no choice.
pub(crate) fn heat_map_toggle(scene: &Scene, adjustments: &Adjustments, act: &Callback<Act>) -> Option<Html> {
    if scene.topology != Topology::Crowd || scene.cards.len() > BOXES_LIMIT {
        return None;
    }
    let buttons = [(false, "Counts", "counts"), (true, "Heat map", "heat-map")].map(|(is_heat_map, title, slug)| {
        let onclick = act.reform(move |_: MouseEvent| Act::Arrange(Move::HeatMap(is_heat_map)));
        html! {
            <button key={slug} aria-pressed={(is_heat_map == adjustments.is_heat_map(scene.cards.len())).to_string()} data-testid={format!("many-{slug}")} {onclick}>{ title }</button>
        }
    });
    Some(html! {
        <span key="many" class="segments many-servers" role="group" aria-label="How servers are shown">{ for buttons }</span>
    })
}

/// The button that resets the manual layout.
pub(crate) fn reset(act: &Callback<Act>) -> Html {
    let onclick = act.reform(|_: MouseEvent| Act::Arrange(Move::Reset));
    html! {
        <button key="reset" class="is-icon reset" data-testid="reset-arrangement" aria-label="Reset the layout of servers and zones"
            title="Reset the layout of servers and zones" {onclick}>{ "↺" }</button>
    }
}

fn call(service: &str, act: &Callback<Act>) -> Callback<MouseEvent> {
    let act = act.clone();
    let service = service.to_owned();
    Callback::from(move |_: MouseEvent| act.emit(Act::Apply(Command::Call { service: service.clone() })))
}
