//! The steps after the first failover, and all that services need.

use replicarium_engine::world::{Command, EventKind};
use replicarium_table::Table;
use replicarium_table::advice::{Advice, Situation, Step};
use replicarium_table::backup::RestorePreview;
use replicarium_table::grid::column::ServerState;
use replicarium_table::grid::request::ADD_SERVER;
use replicarium_table::grid::row::{Cell, CellState, FileRow, Flaw};
use replicarium_table::monitor::Monitor;
use replicarium_table::origin::given;
use replicarium_table::verdicts::Verdicts;

use super::{Guide, LaterSteps, Topic, is_settled, sample, stored, website, without_acks};

pub(crate) const STEPS: LaterSteps = LaterSteps {
    prompt,
    is_done,
    website_moment: website::moment,
    play_scene: website::play_scene,
    kill_each: website::kill_each,
    advice: |now| without_acks::advice(now).or_else(|| now.service_advice()),
    update_verdicts: Verdicts::updated,
    are_verdicts_current: Verdicts::are_current,
    follow_visitors: Table::follow_visitors,
    monitor: Monitor::of,
};

fn is_done(guide: &Guide, now: &Situation<'_>) -> bool {
    match guide.topic {
        Topic::Repair => {
            let is_full = now.grid.limit(&ADD_SERVER).is_some()
                && now.grid.columns.iter().all(|column| column.state != ServerState::Killed);
            (has_new_server(guide, now) || is_full) && stored(now).all(|row| is_settled(row, now))
        }
        Topic::Acks => guide.has_seen_problem && !now.has_requests(),
        Topic::Backups => guide.commands(now).first().is_some_and(|first| {
            let mut since = now.session.events().incidents().iter().rev().take_while(|event| event.at >= first.at);
            since.any(|event| matches!(event.kind, EventKind::RestoreFinished { .. }))
        }),
        Topic::Finished => !guide.commands(now).is_empty(),
        _ => false,
    }
}

fn has_new_server(guide: &Guide, now: &Situation<'_>) -> bool {
    guide.commands(now).iter().any(|timed| matches!(timed.command, Command::AddServer { .. } | Command::Restart { .. }))
}

fn prompt(guide: &Guide, now: &Situation<'_>) -> Advice {
    match guide.topic {
        _ if now.has_requests() => Advice::default(),
        Topic::Website(_) => Advice::default(),
        Topic::Repair if has_new_server(guide, now) => Advice::default(),
        Topic::Repair => now.saved_file().into_iter().fold(add_a_server(now), Advice::after_claim),
        Topic::Acks => with_sample(now, write_twice),
        Topic::Backups => now.restore_missing_file().unwrap_or_else(|| with_sample(now, make_a_mistake)),
        Topic::Challenge if now.grid.files().next().is_none() => sample::create(now),
        Topic::Challenge => now.settle_loss().unwrap_or_else(|| {
            Advice::with_step("Make every file survive any two kills.", "Try every pair", Step::TryPairs)
        }),
        _ => Advice::with_step("", "Finish the guide", Step::Recap),
    }
}

fn add_a_server(now: &Situation<'_>) -> Advice {
    let killed = now.grid.columns.iter().filter(|column| column.state == ServerState::Killed);
    match killed.collect::<Vec<_>>()[..] {
        [] => now.another_server("Which files does a new server get?"),
        [only] => now.another_server(&format!("Now replace {}.", only.id)),
        _ => now.another_server("Now replace one of the killed servers."),
    }
}

fn with_sample(now: &Situation<'_>, prompt: fn(&FileRow, &Situation<'_>) -> Advice) -> Advice {
    match sample::row(now) {
        Some(row) if is_settled(row, now) => prompt(row, now),
        Some(_) => Advice::default(),
        None => sample::create(now),
    }
}

fn write_twice(sample: &FileRow, now: &Situation<'_>) -> Advice {
    if !sample.has_replica() {
        return now.second_copy(sample);
    }
    let text = format!("Now change {}.", sample.name);
    Advice::with_step(text, "Write twice", Step::WriteTwice(sample.name.clone()))
}

fn make_a_mistake(sample: &FileRow, now: &Situation<'_>) -> Advice {
    // Without acks, a write ends before the copies have it.
    let is_stale = |cell: &Cell| matches!(cell.state, CellState::Copy { flaw: Some(Flaw::Stale), .. });
    if !now.is_at_rest && sample.cells.iter().any(is_stale) {
        return Advice::default();
    }
    let name = &sample.name;
    // With an older backup, the restore would also undo the visitor's own writes.
    let is_backup_current = !RestorePreview::of(now.view, now.grid, None).undoes_writes()
        || matches!(given(now.session).next_back(), Some(Command::Backup { .. }));
    if sample.backup.is_some() && is_backup_current {
        let delete = Command::Delete { file: name.clone() };
        return Advice::offer("Now make a mistake.", format!("Delete {name}"), delete);
    }
    let task = if now.grid.backup_time.is_some() { "First bring the backup up to date." } else { "" };
    let back_up = || Advice::with_step(task, "Back up", Step::BackUp).after("Do replicas protect you from mistakes?");
    now.before_backup().unwrap_or_else(back_up)
}
