//! The dialog that starts an empty cluster.

use std::sync::Arc;

use replicarium_engine::replication::Policy;
use replicarium_engine::sim::ServerId;
use replicarium_scenario::Scenario;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::modal::Modal;
use crate::act::{Act, RestartAct};
use crate::design::{Design, Software, TITLE, ZONES_LIMIT};

#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) act: Callback<Act>,
}

pub(crate) enum Message {
    Name(String),
    Software(Software),
    Servers(String),
    Zones(String),
}

/// The numbers are kept as they were typed.
pub(crate) struct NewClusterDialog {
    name: String,
    software: Software,
    servers: String,
    /// Until the user sets it, it follows the servers.
    zones: Option<String>,
}

/// The number of servers and of zones that the dialog proposes.
const USUAL: usize = 3;

impl NewClusterDialog {
    /// A field without a whole number counts as 0, so that its error gives the valid range.
    fn design(&self) -> Design {
        let servers: usize = self.servers.parse().unwrap_or(0);
        let zones = self.zones.as_ref().map_or(servers.clamp(1, USUAL), |zones| zones.parse().unwrap_or(0));
        Design { software: self.software, servers, zones }
    }
}

impl Component for NewClusterDialog {
    type Message = Message;
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self {
            name: String::new(),
            software: Software::Protocol(Policy::default().files),
            servers: USUAL.to_string(),
            zones: None,
        }
    }

    fn update(&mut self, _: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Software(software) => {
                self.software = software;
                self.servers = self.design().servers.max(*software.servers().start()).to_string();
            }
            Message::Name(name) => self.name = name,
            Message::Servers(servers) => self.servers = servers,
            Message::Zones(zones) => self.zones = Some(zones),
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let act = ctx.props().act.clone();
        let design = self.design();
        let scenario = design.scenario(&self.name).map(Arc::new);
        let range = self.software.servers();
        let option = |software: Software| {
            html! { <option value={software.keyword()} selected={software == self.software}>{ software.title() }</option> }
        };
        let onchange = ctx.link().batch_callback(|event: Event| {
            Software::from_keyword(&event.target_unchecked_into::<HtmlSelectElement>().value()).map(Message::Software)
        });
        let typed = |message: fn(String) -> Message| {
            ctx.link()
                .callback(move |event: InputEvent| message(event.target_unchecked_into::<HtmlInputElement>().value()))
        };
        let onsubmit = {
            let act = act.clone();
            let scenario = scenario.clone();
            move |event: SubmitEvent| {
                event.prevent_default();
                if let Ok(scenario) = &scenario {
                    act.emit(Act::Restart(RestartAct::NewCluster(Arc::clone(scenario))));
                }
            }
        };
        html! {
            <Modal title="New cluster" is_foreign=true act={act.clone()}>
                <form class="write new-cluster-form" novalidate=true {onsubmit}>
                    <label>{ "Protocol or database" }
                        <select data-testid="cluster-software" autofocus=true {onchange}>
                            <optgroup label="Protocols">{ for Software::protocols().map(option) }</optgroup>
                            <optgroup label="Real databases">{ for Software::databases().map(option) }</optgroup>
                        </select>
                    </label>
                    <div class="counts">
                        <label>{ "Servers" }
                            <input type="number" min={range.start().to_string()} max={range.end().to_string()} data-testid="cluster-servers"
                                value={self.servers.clone()} oninput={typed(Message::Servers)} />
                        </label>
                        <label>{ "Zones" }
                            <input type="number" min="1" max={design.servers.clamp(1, ZONES_LIMIT).to_string()} data-testid="cluster-zones"
                                value={self.zones.clone().unwrap_or_else(|| design.zones.to_string())} oninput={typed(Message::Zones)} />
                        </label>
                    </div>
                    <label>{ "Name, to find it among your runs" }
                        <input type="text" maxlength="60" placeholder={TITLE} data-testid="cluster-name" value={self.name.clone()} oninput={typed(Message::Name)} />
                    </label>
                    <div class="cluster-preview" role="status" data-testid="cluster-preview">
                        { match &scenario {
                            Ok(scenario) => preview(scenario),
                            Err(error) => html! { <p class="error-message">{ error.clone() }</p> },
                        } }
                    </div>
                    <p class="note">{ "The servers of a zone lose power together. The cluster starts without files, and with default settings that you can change later." }</p>
                    <div class="modal-actions">
                        <button type="button" onclick={act.reform(|_| Act::CloseDialog)}>{ "Cancel" }</button>
                        <button type="submit" class="next" disabled={scenario.is_err()} data-testid="cluster-create">{ "Create the cluster" }</button>
                    </div>
                </form>
            </Modal>
        }
    }
}

/// Each zone with its servers.
fn preview(scenario: &Scenario) -> Html {
    let zones = &scenario.settings.servers;
    if zones.len() > replicarium_table::SERVERS_LIMIT {
        return html! { <p>{ format!("With more than {} servers, the lab counts each server's files instead of drawing them.", replicarium_table::SERVERS_LIMIT) }</p> };
    }
    let names = scenario.names();
    let mut servers = (1..).map(|number| names.label(ServerId(number)));
    let boxes = zones.chunk_by(PartialEq::eq).map(|zone| {
        let members: Vec<String> = servers.by_ref().take(zone.len()).collect();
        html! { <div><small>{ zone[0].to_string() }</small>{ " " }<b>{ members.join(", ") }</b></div> }
    });
    boxes.collect()
}
