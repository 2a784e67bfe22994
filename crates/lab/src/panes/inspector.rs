//! The inspector: a server's state, links and copies.

use replicarium_engine::sim::{NodeId, ServerId};
use replicarium_engine::world::{ServerStatus, ServerView, View};
use yew::prelude::*;

use crate::act::Act;
use crate::course::locks::Locks;
use crate::glossary::explained;
use crate::labels::{self, Shared};
use crate::names;
use crate::panes::faults;
use crate::panes::ledger::open_and_download_buttons;
use crate::pieces;
use crate::stage::service;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) view: Shared<View>,
    pub(crate) selected: Option<ServerId>,
    /// The protocol's description of the selected server.
    pub(crate) lines: Vec<(&'static str, String)>,
    #[prop_or_default]
    pub(crate) locks: Locks,
    pub(crate) act: Callback<Act>,
}

pub(crate) struct Inspector;

impl Component for Inspector {
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { view, selected, lines, locks, act } = ctx.props();
        let chooser = view.servers.iter().map(|server| {
            let id = server.id;
            let act = act.clone();
            let on = *selected == Some(id);
            html! {
                <button key={id.to_string()} class={classes!("chip", on.then_some("on"))} aria-pressed={on.to_string()}
                    onclick={Callback::from(move |_: MouseEvent| act.emit(Act::Inspect(id)))}>{ id.to_string() }</button>
            }
        });
        let shown = selected.and_then(|id| view.servers.iter().find(|server| server.id == id));
        names::shown(html! {
            <div class="inspector">
                if let Some(note) = locks.note() {
                    <p key="locks" id={faults::LOCKS_NOTE} class="pane-note" data-testid="pane-locks">{ note }</p>
                }
                <div key="chooser" class="chips" role="group" aria-label="Choose a server">{ for chooser }</div>
                if let Some(server) = shown {
                    <div key="details">{ details(server, view, lines, locks, act) }</div>
                } else {
                    <p key="none" class="pane-note">{ "Choose a server to see what is on its disk, or to break its disk, clock or links." }</p>
                }
                if !view.coordinator.nodes.is_empty() {
                    <h2 key="coordinator-title">{ "Coordinator" }</h2>
                    <div key="coordinator">{ faults::coordinator_controls(view, locks, act) }</div>
                }
            </div>
        })
    }
}

fn details(
    server: &ServerView,
    view: &View,
    lines: &[(&'static str, String)],
    locks: &Locks,
    act: &Callback<Act>,
) -> Html {
    let in_sync = view.coordinator.in_sync.contains(&server.id);
    let serves = service::serves_only(view);
    let protocol = view.policy.description();
    let roles = protocol.roles();
    let latest_epoch = roles.map_or_default(|roles| format!("Latest {} seen", roles.epoch));
    // The protocol's own lines tell a candidate from a follower, which the view does not.
    let has_own_role = server.status == ServerStatus::Up && !lines.is_empty() && protocol.has_elections();
    let state = if has_own_role { labels::status(server.status) } else { labels::state(server, view) };
    let mut facts = vec![("State", state.to_owned()), ("Zone", server.zone.to_string())];
    facts.extend(roles.map(|_| (latest_epoch.as_str(), server.epoch.to_string())));
    if protocol.has_appointed_leader() {
        facts.extend([
            (
                "Can be promoted",
                if in_sync { "yes, it is in the in-sync set" } else { "no, it is not in sync" }.to_owned(),
            ),
            ("Suspected", if server.suspected { "yes" } else { "no" }.to_owned()),
        ]);
    }
    if serves {
        facts.extend(service::duties(server.id, view));
    } else {
        facts.extend(lines.iter().cloned());
        facts.push(("On disk", labels::size(server.used_bytes)));
    }
    let links = view
        .links
        .iter()
        .filter(|link| link.first == NodeId::Server(server.id) || link.second == NodeId::Server(server.id));
    html! {
        <>
            <h2 key="title">{ server.id.to_string() }</h2>
            <dl key="facts" data-testid="inspected">
                { for facts.into_iter().map(|(label, value)| html! { <div key={label}><dt>{ explained(label, 1) }</dt><dd>{ value }</dd></div> }) }
            </dl>
            if !serves {
                <h2 key="copies-title">{ labels::reword("Copies", protocol) }</h2>
                <div key="copies">
                    if server.copies.is_empty() {
                        <p class="pane-note">{ labels::reword("No copies.", protocol) }</p>
                    } else {
                        { copies(server, view, Some(locks), act) }
                    }
                </div>
            }
            <h2 key="faults-title">{ "Faults" }</h2>
            <div key="faults">{ faults::server_controls(server, view, locks, act) }</div>
            <h2 key="links-title">{ "Links" }</h2>
            <div key="links" class="faults">{ for links.map(|link| faults::link_control(server.id, link, view, locks, act)) }</div>
        </>
    }
}

/// A server's copies, each of which can be opened or downloaded exactly as stored.
pub(crate) fn copies(server: &ServerView, view: &View, rotting: Option<&Locks>, act: &Callback<Act>) -> Html {
    let items = server.copies.iter().map(|copy| {
        let badge = labels::copy_badge(copy);
        let state = if badge.is_empty() { "fresh" } else { badge };
        let file_preview = crate::file_preview::file_preview(server.id, copy, view);
        html! {
            <li key={copy.name.clone()} style={labels::hue_style(copy.file)}>
                <span class="swatch"></span>
                <div>
                    <b>{ labels::fit(&copy.name, 20) }</b>
                    <small>{ format!("{} · {state} · {}", pieces::version(copy, view), labels::size(copy.content.size_bytes())) }</small>
                </div>
                { open_and_download_buttons(&file_preview, act) }
                if let Some(locks) = rotting {
                    { faults::rot(server.id, &copy.name, locks, act) }
                }
            </li>
        }
    });
    html! { <ul class="copy-list">{ for items }</ul> }
}
