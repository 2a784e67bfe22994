//! What stands above the columns: a primary's acks and queue, a failover, and the kills that were tried.

use replicarium_engine::notation::Names;
use replicarium_engine::sim::ServerId;
use replicarium_engine::text::listed;
use replicarium_stage::service_queue::ServiceQueue;
use yew::prelude::*;

use super::contents::{chip, hue};
use crate::Table;
use crate::acks::{AckPanel, Slot, Update};
use crate::grid::Grid;
use crate::grid::failover::FailoverPhase;
use crate::trial::{ShownTrials, Trial};

/// More slots than this have no room for their servers' names.
const NAMED_SLOTS_LIMIT: usize = 3;
/// Earlier trials are only counted.
const PASSED_LIMIT: usize = 3;

pub(super) fn above(server: ServerId, table: &Table) -> Html {
    let panel = table.acks.iter().find(|panel| panel.server == server);
    let note = panel.map(|panel| acks(panel, &table.grid)).or_else(|| failover(server, table));
    let wait = table.waits.iter().find(|wait| wait.server == server);
    let queue = wait.and_then(|wait| wait.queue.as_ref()).map(ServiceQueue::draw);
    let countdown = wait.and_then(|wait| wait.countdown.as_ref()).map(|countdown| countdown.draw(server));
    let mark = table.monitor.as_ref().and_then(|monitor| monitor.mark(server)).filter(|_| panel.is_none());
    let mark = mark.map(|mark| {
        html! { <small class="board-warning" data-testid={format!("mark-{server}")}>{ format!("⚠ {}", mark.title()) }<span>{ mark.consequence() }</span></small> }
    });
    html! { <div key={server.0}><>{ note }</><>{ mark }</><>{ queue }</><>{ countdown }</></div> }
}

fn failover(server: ServerId, Table { grid, waits, .. }: &Table) -> Option<Html> {
    let failover = grid.failovers.iter().find(|one| one.old == server || one.successor() == Some(server))?;
    let role = grid.roles.leader;
    let has_countdown = waits.iter().any(|wait| wait.server == server && wait.countdown.is_some());
    let silence = html! { <small class={classes!("bad", has_countdown.then_some("board-silence"))} data-testid="silence">{ "stopped answering" }</small> };
    Some(match failover.phase {
        FailoverPhase::Silent => html! { <><small class="board-badge is-vacant">{ role }</small>{ silence }</> },
        FailoverPhase::Noticed => {
            html! { <><small class="board-badge is-vacant is-lifted">{ format!("new {role}?") }</small>{ silence }</> }
        }
        FailoverPhase::TakenOver { by, .. } if by == server => html! { <small class="good">{ "took over" }</small> },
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
        next.as_ref().map(|update| {
            line("queue", update, html! { <small>{ waits }<span class="board-for">{ " for" }</span></small> })
        }),
        current.as_ref().map(|update| line("awaited-acks", update, slots(&update.slots, names))),
        answered.as_ref().map(|update| line("complete-acks", update, slots(&update.slots, names))),
    ];
    html! { <div class="board-acks">{ for lines.into_iter().flatten() }</div> }
}

fn slots(slots: &[Slot], names: &Names) -> Html {
    let slot = |Slot { server, is_filled }: &Slot| {
        let name = server.map_or_else(|| "ack".to_owned(), |server| names.label(server));
        let name = if slots.len() <= NAMED_SLOTS_LIMIT { name.as_str() } else { "" };
        let mark = if *is_filled { "✓" } else { "○" };
        html! { <small class={classes!("board-ack", is_filled.then_some("is-filled"))}>{ format!("{mark} {name}") }</small> }
    };
    html! { <span class="board-slots">{ for slots.iter().map(slot) }</span> }
}

pub(super) fn trials(table: &Table) -> Option<Html> {
    let ShownTrials { passed, current, attack } = &table.trials;
    if let Some((last, earlier)) = attack.split_last() {
        return Some(html! {
            <div class="board-trials is-attack" data-testid="attack">
                <>{ for earlier.iter().map(|step| html! { <small>{ step.clone() }</small> }) }</>
                <small class={current.is_some().then_some("is-current")}>{ last.clone() }</small>
            </div>
        });
    }
    current.as_ref().or(passed.first())?;
    let result = |trial: &Trial| {
        let is_passed = trial.lost.is_empty();
        let class =
            classes!(if is_passed { "good" } else { "bad" }, (current.as_ref() == Some(trial)).then_some("is-current"));
        let mark = if is_passed { "✓" } else { "✗" };
        html! { <small {class}>{ format!("{mark} without {}", listed(&trial.killed)) }</small> }
    };
    let earlier = passed.len().saturating_sub(PASSED_LIMIT);
    Some(html! {
        <div class="board-trials" data-testid="trials">
            if earlier > 0 { <small class="good">{ format!("✓ {earlier} more") }</small> }
            { for passed[earlier..].iter().chain(current).map(result) }
        </div>
    })
}
