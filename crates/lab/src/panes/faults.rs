//! The inspector's fault controls for disks, clocks, links, zones, partitions and coordinator nodes.

use replicarium_engine::sim::{NodeId, ServerId};
use replicarium_engine::world::{Command, LinkView, ServerView, View};
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use crate::act::Act;
use crate::course::locks::Locks;
use crate::faults::{self, Choices, Offer};
use crate::labels;

/// The id of the note that says why controls of the pane are locked.
pub(crate) const LOCKS_NOTE: &str = "pane-locks";

/// A labelled drop-down list of states. A locked state can still be selected. The page then explains the lock, and the
/// list returns to the current state.
fn chooser(id: &str, label: &str, choices: Choices, locks: &Locks, act: &Callback<Act>) -> Html {
    let Choices { present, all: choices } = choices;
    let is_locked = |choice: &faults::Choice| {
        choice.slug != present && choice.commands.iter().any(|command| locks.mark(command).is_some())
    };
    let options: Vec<(&'static str, &'static str, bool)> =
        choices.iter().map(|choice| (choice.slug, choice.name, is_locked(choice))).collect();
    let is_all_locked = options.iter().all(|(slug, _, is_locked)| *is_locked || *slug == present);
    let onchange = {
        let act = act.clone();
        let options = options.clone();
        Callback::from(move |event: Event| {
            let field: HtmlSelectElement = event.target_unchecked_into();
            let value = field.value();
            if options.iter().any(|(slug, _, is_locked)| *slug == value && *is_locked) {
                field.set_value(present);
            }
            let chosen = choices.iter().find(|choice| choice.slug == value);
            for command in chosen.map_or_default(|choice| choice.commands.clone()) {
                act.emit(Act::Apply(command));
            }
        })
    };
    let reason = is_all_locked.then_some(LOCKS_NOTE);
    html! {
        <label key={id.to_owned()} class="fault-field">
            <span>{ label.to_owned() }</span>
            <select data-testid={id.to_owned()} data-state={present.to_owned()} aria-disabled={is_all_locked.then_some("true")}
                aria-describedby={reason} {onchange}>
                { for options.into_iter().map(|(slug, name, is_locked)| html! {
                    <option key={slug} value={slug} selected={slug == present}>{ name }{ if is_locked { " (locked)" } else { "" } }</option>
                }) }
            </select>
        </label>
    }
}

fn button(id: String, label: String, command: Command, locks: &Locks, act: &Callback<Act>) -> Html {
    let act = act.clone();
    let is_locked = locks.mark(&command);
    let onclick = Callback::from(move |_: MouseEvent| act.emit(Act::Apply(command.clone())));
    html! {
        <button key={id.clone()} class="is-quiet" data-testid={id} aria-disabled={is_locked}
            aria-describedby={is_locked.map(|_| LOCKS_NOTE)} {onclick}>{ label }</button>
    }
}

fn offer(offer: Offer, locks: &Locks, act: &Callback<Act>) -> Html {
    button(format!("fault-{}", offer.slug), offer.label, offer.command, locks, act)
}

/// The controls for a server's disk, clock, connectivity and zone.
pub(crate) fn server_controls(server: &ServerView, view: &View, locks: &Locks, act: &Callback<Act>) -> Html {
    html! {
        <div class="faults">
            { chooser("fault-disk", "Disk", faults::disk(server), locks, act) }
            { chooser("fault-clock", "Clock", faults::clock(server), locks, act) }
            <div key="buttons" class="fault-buttons">
                { offer(faults::cut_off(NodeId::Server(server.id), view), locks, act) }
                { for faults::power(server.zone, view).map(|power| offer(power, locks, act)) }
            </div>
        </div>
    }
}

/// The control for one of a server's links.
pub(crate) fn link_control(server: ServerId, link: &LinkView, view: &View, locks: &Locks, act: &Callback<Act>) -> Html {
    let own = NodeId::Server(server);
    let other = if link.first == own { link.second } else { link.first };
    let id = format!("fault-link-{}", labels::node_slug(other));
    chooser(&id, &format!("to {}", labels::node_name(other, view)), faults::link(own, link), locks, act)
}

/// The button that flips one bit of a copy.
pub(crate) fn rot(server: ServerId, file: &str, locks: &Locks, act: &Callback<Act>) -> Html {
    let command = Command::Rot { server, file: file.to_owned(), bit: 77 };
    let act = act.clone();
    let is_locked = locks.mark(&command);
    let onclick = Callback::from(move |_: MouseEvent| act.emit(Act::Apply(command.clone())));
    html! {
        <button key="rot" class="is-quiet" data-testid="rot" data-file={file.to_owned()} aria-disabled={is_locked}
            aria-describedby={is_locked.map(|_| LOCKS_NOTE)} {onclick}
            aria-label={format!("Flip a bit of {file} on {server}")} title="Silently flips one bit on the disk">{ "Flip a bit" }</button>
    }
}

/// The coordinator's nodes, each with a button to crash or restart it.
pub(crate) fn coordinator_controls(view: &View, locks: &Locks, act: &Callback<Act>) -> Html {
    let rows = view.coordinator.nodes.iter().map(|node| {
        let id = node.id;
        let state = match (node.is_up, node.leads) {
            (false, _) => "down",
            (true, true) => "up, leader",
            (true, false) => "up",
        };
        let (label, command) = if node.is_up {
            ("Crash", Command::CrashCoordinator { node: id })
        } else {
            ("Restart", Command::RestartCoordinator { node: id })
        };
        html! {
            <li key={id.0.to_string()}>
                <span>{ format!("{id}: {state}") }</span>
                { button(format!("coordinator-{}", id.0), label.to_owned(), command, locks, act) }
            </li>
        }
    });
    html! { <ul class="link-list">{ for rows }</ul> }
}
