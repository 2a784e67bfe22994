//! The steps after the first failover.

use replicarium_engine::world::{Command, EventKind};

use super::{Guide, LaterSteps, Topic, stored};
use crate::advice::{Advice, Situation, Step};
use crate::board::backup;
use crate::board::caption::receivers;
use crate::board::column::ServerState;
use crate::board::row::Row;
use crate::story::short_name;

pub(crate) const STEPS: LaterSteps = LaterSteps { prompt, is_done };

const ADD: Command = Command::AddServer { zone: None };

fn is_done(guide: &Guide, now: &Situation<'_>) -> bool {
    match guide.topic {
        Topic::Repair => {
            let is_full = now.board.limit(&ADD).is_some()
                && now.board.columns.iter().all(|column| column.state != ServerState::Killed);
            (has_new_server(guide, now) || is_full) && stored(now).all(|row| is_repaired(row, now))
        }
        Topic::Acks => guide.has_seen_queue && !has_requests(now),
        Topic::Backups => guide.commands(now).first().is_some_and(|first| {
            let mut since = now.session.events().incidents().iter().rev().take_while(|event| event.at >= first.at);
            since.any(|event| matches!(event.kind, EventKind::RestoreFinished { .. }))
        }),
        Topic::Finished => !guide.commands(now).is_empty(),
        _ => false,
    }
}

/// The cluster waits a while for a killed server, before it gives that place to a free one.
fn is_repaired(row: &Row, now: &Situation<'_>) -> bool {
    let has_free_server = row.free_servers().next().is_some();
    let awaits_replacement = row.places < row.placed.len() && has_free_server;
    row.primary.is_some() && !awaits_replacement && receivers(row, now.board).is_empty()
}

fn has_new_server(guide: &Guide, now: &Situation<'_>) -> bool {
    guide.commands(now).iter().any(|timed| matches!(timed.command, Command::AddServer { .. } | Command::Restart { .. }))
}

fn has_requests(now: &Situation<'_>) -> bool {
    now.session.world().is_restoring() || now.view.operations.iter().any(|operation| operation.ended.is_none())
}

fn prompt(guide: &Guide, now: &Situation<'_>) -> Advice {
    if has_requests(now) || stored(now).any(|row| row.wanted.is_some() && row.primary.is_none()) {
        return Advice::default();
    }
    match guide.topic {
        Topic::Repair if has_new_server(guide, now) => Advice::hint("The survivors make the missing copies."),
        Topic::Repair => add_a_server(now),
        Topic::Acks => write_twice(now),
        Topic::Backups => undo_a_deletion(now),
        Topic::Challenge => {
            Advice::with_step("Your turn: make every file survive any two kills.", "Try every pair", Step::TryPairs)
        }
        _ => Advice::with_step("You have finished the guide.", "What next?", Step::TryPairs),
    }
}

fn add_a_server(now: &Situation<'_>) -> Advice {
    let saved = now.saved_file().map(|name| format!("The second copy saved {name}. ")).unwrap_or_default();
    let task = match now.board.columns.iter().find(|column| column.state == ServerState::Killed) {
        Some(killed) => format!("Now replace {}.", killed.id),
        None => "Which files does a new server get?".to_owned(),
    };
    now.another_server(&(saved + &task))
}

fn write_twice(now: &Situation<'_>) -> Advice {
    let Some(row) = stored(now).find(|row| row.has_replica()) else {
        let waiting = stored(now).find(|row| receivers(row, now.board).is_empty());
        return waiting.map(|row| now.second_copy(row)).unwrap_or_default();
    };
    let text = format!("Write {} twice, and watch the second update wait for the acks.", short_name(&row.name));
    Advice::with_step(text, "Write twice", Step::WriteTwice(row.name.clone()))
}

fn undo_a_deletion(now: &Situation<'_>) -> Advice {
    if let Some(advice) = now.restore_missing_file() {
        return advice;
    }
    let delete = |text: String, name: &str| {
        Advice::offer(text, format!("Delete {}", short_name(name)), Command::Delete { file: name.to_owned() })
    };
    if let Some(row) = now.board.rows.iter().find(|row| row.backup.is_some()) {
        return delete(format!("Now make a mistake: delete {}.", short_name(&row.name)), &row.name);
    }
    match backup::unreadable(now.board) {
        Some(row) => {
            delete(format!("A backup has to read every file, and can't read {}.", short_name(&row.name)), &row.name)
        }
        None => Advice::with_step(
            "Do replicas protect you from your own mistakes? First make a backup.",
            "Back up",
            Step::BackUp,
        ),
    }
}
