//! A service's row, with a capsule for each instance, and the popover with its settings.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::text::{counted, listed, visible};
use replicarium_engine::world::Command;
use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_stage::style::Icon;
use yew::prelude::*;

use super::stepper::Stepper;
use super::{Controls, MEANT, Request, calls, part_row};
use crate::Table;
use crate::grid::service::{Choice, Instance, InstanceState, Service, Setting, noun};
use crate::verdicts::{Outage, Verdict};

fn popover_id(service: &Service) -> String {
    format!("service-settings-{}", service.id.0)
}

pub(super) fn rows(table: &Table, controls: Controls<'_>) -> Html {
    let row = |(index, service): (usize, &Service)| {
        let name = visible(&service.name).to_string();
        let capsules = service.instances.iter().map(|instance| capsule(table, service, index, *instance, controls));
        let content = html! { <>{ Icon::Globe.draw() }<b dir="auto" translate="no">{ name.clone() }</b>{ tally(table, service) }</> };
        let count = Stepper {
            subject: format!("instances of {name}"),
            id: &name,
            value: service.wanted.to_string(),
            fewer: service.fewer().into(),
            more: service.more().into(),
        };
        html! {
            <div key={service.id.0} class="table-row table-service" role="row">
                <div class="table-file">
                    if controls.request.is_some() {
                        <div role="rowheader">
                            <button type="button" tabindex="-1" class="table-name" popovertarget={popover_id(service)} aria-haspopup="dialog" data-testid={format!("service-{name}")}>{ content }</button>
                        </div>
                    } else {
                        <div role="rowheader" tabindex="-1"><div class="table-name" data-testid={format!("service-{name}")}>{ content }</div></div>
                    }
                    { count.draw_in_grid(controls.request) }
                </div>
                <>{ for capsules }</>
                if table.grid.backup_place.is_some() {
                    <div class="table-place" role="gridcell" tabindex="-1"><span class="unseen">{ "no instance" }</span></div>
                }
            </div>
        }
    };
    let with_balancer = |(index, service): (usize, &Service)| {
        let balancer = table.grid.balancer(&service.name).map(|balancer| part_row::draw(table, balancer, controls));
        balancer.into_iter().chain([row((index, service))])
    };
    table.grid.services.iter().enumerate().flat_map(with_balancer).collect()
}

fn verdict<'a>(table: &'a Table, service: &Service) -> Option<&'a Verdict> {
    table.monitor.as_ref()?.verdicts.get(&service.name)
}

fn in_words(verdict: &Verdict, service: &Service, table: &Table) -> (&'static str, String) {
    let word = verdict.row.verdict.to_string();
    let is_shown = table.grid.shown_service().is_some_and(|shown| shown.id == service.id);
    let are_waiting = is_shown && table.monitor.as_ref().is_some_and(|monitor| monitor.visitors.are_waiting());
    match verdict.row.verdict {
        ServiceVerdict::Down if verdict.outage == Some(Outage::Starting) => ("quiet", "starting".to_owned()),
        ServiceVerdict::Down if verdict.outage == Some(Outage::FailingOver) => ("bad", "failing over".to_owned()),
        ServiceVerdict::Down if verdict.is_partly_down() => ("bad", "partly down".to_owned()),
        ServiceVerdict::Down if are_waiting => ("risk", "no answer".to_owned()),
        ServiceVerdict::Down => ("bad", word),
        ServiceVerdict::AtRisk if service.ready() == 1 => ("risk", "only 1 instance".to_owned()),
        ServiceVerdict::AtRisk => ("risk", "at risk".to_owned()),
        ServiceVerdict::Overloaded => ("risk", word),
        ServiceVerdict::Up if verdict.active.len() > 2 => ("safe", format!("{} share the load", verdict.active.len())),
        ServiceVerdict::Up => {
            let servers: Vec<String> = verdict.active.iter().map(|server| table.grid.names.label(*server)).collect();
            ("safe", format!("runs on {}", listed(&servers)))
        }
    }
}

fn tally(table: &Table, service: &Service) -> Html {
    let trial = table.trials.current.as_ref();
    let stoppage = trial.and_then(|trial| trial.stoppage.as_ref()).filter(|stoppage| stoppage.service == service.name);
    let (class, text) = match (stoppage, verdict(table, service)) {
        (Some(stoppage), _) if stoppage.is_overload => ("bad", "would be overloaded".to_owned()),
        (Some(_), _) => ("bad", "would be down".to_owned()),
        (None, Some(verdict)) if trial.is_none() => in_words(verdict, service, table),
        (None, _) => ("quiet", counted(service.ready() as u64, "instance")),
    };
    html! { <small {class} data-testid={format!("tally-{}", visible(&service.name))}>{ text }</small> }
}

fn capsule(
    table: &Table,
    service: &Service,
    row: usize,
    Instance { server, state }: Instance,
    controls: Controls<'_>,
) -> Html {
    let name = visible(&service.name).to_string();
    let start =
        controls.request.filter(|_| state == InstanceState::Free).map(|request| (request, service.start_on(server)));
    let lacks_file = verdict(table, service).is_some_and(|verdict| verdict.lacks_file_on(server));
    let file = service.reads.as_ref().and_then(|name| table.grid.row(name));
    let lacks_primary = service.read_from == ReadTarget::Primary
        && file.is_some_and(|row| row.exists() && row.protocol.has_leader() && row.primary.is_none());
    let (class, word) = match state {
        InstanceState::Free if start.is_some() => ("is-free", None),
        InstanceState::Empty | InstanceState::Free => ("is-empty", None),
        InstanceState::Starting => ("is-standby", Some("starting…")),
        InstanceState::Standby => ("is-standby", Some("standby")),
        InstanceState::Active if lacks_file && lacks_primary => ("is-lost", Some("no primary")),
        InstanceState::Active if lacks_file => ("is-lost", Some("no file")),
        InstanceState::Active => ("is-active", Some("active")),
        InstanceState::Unreachable => ("is-lost", Some("unreachable")),
        InstanceState::Offline => ("is-gone", Some("offline")),
        InstanceState::Gone => ("is-gone", Some("gone")),
    };
    let is_meant = start.as_ref().is_some_and(|(_, command)| table.advice.meant.as_ref() == Some(command));
    let is_tried = table.trials.current.as_ref().is_some_and(|trial| trial.killed.contains(&server));
    let class =
        classes!("table-cell", "table-instance", class, is_meant.then_some(MEANT), is_tried.then_some("is-discounted"));
    let content = match word {
        Some(word) => html! { <>{ Icon::Globe.draw() }<b>{ word }</b>{ calls::queue(row, server) }</> },
        None if start.is_some() => {
            let label = format!("Start an instance of {name} on {}", table.grid.names.label(server));
            html! { <>{ Icon::Plus.draw() }<span class="unseen">{ label }</span></> }
        }
        None => html! { <span class="unseen">{ "no instance" }</span> },
    };
    let id = format!("instance-{server}-{name}");
    if controls.request.is_none() {
        return html! { <div key={server.0} class="table-place" role="gridcell" tabindex="-1"><div {class} data-testid={id}>{ content }</div></div> };
    }
    let disabled = (word.is_none() && start.is_none()).then_some("true");
    let onclick = start.map(|(request, command)| request.reform(move |_| Request::Give(command.clone())));
    html! {
        <div key={server.0} class="table-place" role="gridcell">
            <button type="button" tabindex="-1" {class} aria-disabled={disabled} aria-description={name} popovertarget={word.map(|_| popover_id(service))} data-testid={id} {onclick}>{ content }</button>
        </div>
    }
}

pub(super) fn all_settings(table: &Table, request: &Callback<Request>) -> Html {
    table.grid.services.iter().map(|service| settings(table, service, request)).collect()
}

fn settings(table: &Table, service: &Service, request: &Callback<Request>) -> Html {
    let id = popover_id(service);
    let button = |label: String, command: Command, is_chosen: Option<bool>| {
        let onclick = (is_chosen != Some(true)).then(|| request.reform(move |_| Request::Give(command.clone())));
        html! { <button type="button" aria-pressed={is_chosen.map(|is| is.to_string())} popovertarget={id.clone()} popovertargetaction="hide" {onclick}>{ label }</button> }
    };
    let setting = |Setting { title, choices }| {
        let choice = |Choice { label, command, is_chosen }| button(label, command, Some(is_chosen));
        html! { <div role="group" aria-label={title}><b aria-hidden="true">{ title }</b>{ for choices.into_iter().map(choice) }</div> }
    };
    let name = noun(&service.name);
    html! {
        <div key={service.id.0} id={id.clone()} class="service-settings panel-dialog" popover="auto" role="dialog" aria-label={format!("Settings of {name}")} data-testid="service-settings">
            <>{ for service.settings(&table.grid).into_iter().filter(|setting| !setting.choices.is_empty()).map(setting) }</>
            <div>
                { button(format!("Remove {name}"), service.removal(), None) }
                <button type="button" popovertarget={id.clone()} popovertargetaction="hide">{ "Close" }</button>
            </div>
        </div>
    }
}
