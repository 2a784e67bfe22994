//! What stands below each server: a primary's acks and queue, a failover, or a mark.

use replicarium_engine::notation::Names;
use replicarium_engine::sim::ServerId;
use replicarium_stage::service_queue::ServiceQueue;
use replicarium_stage::style::Icon;
use yew::prelude::*;

use super::contents::{chip, hue};
use crate::Table;
use crate::acks::{AckPanel, Slot, Update};
use crate::grid::Grid;
use crate::grid::failover::FailoverPhase;
use crate::monitor::Mark;

/// More slots than this have no room for their servers' names.
const NAMED_SLOTS_LIMIT: usize = 3;

/// A screen reader gets the same from the caption and from [`super::results::in_words`].
pub(super) fn draw(table: &Table) -> Html {
    let columns = table.grid.columns.iter();
    html! { <div class="table-notes" aria-hidden="true">{ for columns.map(|column| below(column.id, table)) }</div> }
}

/// There is room for one note. A mark lasts, and so it comes before the end of a failover.
fn below(server: ServerId, table: &Table) -> Html {
    let panel = table.acks.iter().find(|panel| panel.server == server);
    let wait = table.waits.iter().find(|wait| wait.server == server);
    let queue = wait.and_then(|wait| wait.queue.as_ref()).map(ServiceQueue::draw);
    let countdown = wait.and_then(|wait| wait.countdown.as_ref()).map(|countdown| countdown.draw(server));
    let note = match panel {
        Some(panel) => Some(acks(panel, &table.grid)),
        None => mark(server, table).or_else(|| failover(server, &table.grid)),
    };
    html! { <div key={server.0}><>{ note }</><>{ queue }</><>{ countdown }</></div> }
}

fn mark(server: ServerId, table: &Table) -> Option<Html> {
    Some(warning(&table.monitor.as_ref()?.mark(server)?, format!("mark-{server}")))
}

pub(super) fn warning(mark: &Mark<'_>, id: String) -> Html {
    html! {
        <small class="table-warning" data-testid={id}>
            <b>{ Icon::TriangleAlert.draw() }{ mark.title() }</b><span>{ mark.consequence() }</span>
        </small>
    }
}

pub(super) fn has_note(server: ServerId, table: &Table) -> bool {
    table.acks.iter().any(|panel| panel.server == server)
        || table.waits.iter().any(|wait| wait.server == server)
        || mark(server, table).or_else(|| failover(server, &table.grid)).is_some()
}

fn failover(server: ServerId, grid: &Grid) -> Option<Html> {
    let failover = grid.failovers.iter().find(|one| one.old == server || one.successor() == Some(server))?;
    let role = grid.roles.leader;
    Some(match failover.phase {
        FailoverPhase::Silent => html! {
            <div class="table-failover">
                <small class="table-badge is-vacant">{ role }</small>
                <small class="bad table-silence" data-testid="silence">{ "stopped answering" }</small>
            </div>
        },
        FailoverPhase::Noticed => {
            html! { <small class="bad" data-testid="silence">{ format!("a new {role} is needed") }</small> }
        }
        FailoverPhase::TakenOver { by, .. } if by == server => {
            html! { <small class="good">{ format!("new {role}") }</small> }
        }
        FailoverPhase::TakenOver { .. } => html! { <small>{ format!("was the {role}") }</small> },
    })
}

fn acks(AckPanel { answered, current, next, queued, .. }: &AckPanel, grid: &Grid) -> Html {
    let names = &grid.names;
    let line = |class: &'static str, update: &Update, state: Html| {
        html! { <div key={class} class={classes!(class, hue(update.file))} data-testid={class}>{ chip(&update.payload, grid.recent(update.file)) }{ state }</div> }
    };
    let waits = if *queued > 1 { format!("+{} wait", queued - 1) } else { "waits".to_owned() };
    let lines = [
        next.as_ref().map(|update| line("queue", update, html! { <small>{ waits }</small> })),
        current.as_ref().map(|update| {
            let needs = html! { <small class="table-needs">{ "needs acks" }</small> };
            line("awaited-acks", update, html! { <>{ needs }{ slots(&update.slots, names) }</> })
        }),
        answered.as_ref().map(|update| line("complete-acks", update, slots(&update.slots, names))),
    ];
    html! { <div class="table-acks">{ for lines.into_iter().flatten() }</div> }
}

fn slots(slots: &[Slot], names: &Names) -> Html {
    let slot = |Slot { server, is_filled }: &Slot| {
        let name = server.map_or_else(|| "ack".to_owned(), |server| names.label(server));
        let name = if slots.len() <= NAMED_SLOTS_LIMIT { name.as_str() } else { "" };
        let mark = if *is_filled { "✓" } else { "○" };
        html! { <small class={classes!("table-ack", is_filled.then_some("is-filled"))}>{ format!("{mark} {name}") }</small> }
    };
    html! { <span class="table-slots">{ for slots.iter().map(slot) }</span> }
}
