//! The steps after the first failover, and all that services need.

use replicarium_engine::world::{Command, EventKind};
use replicarium_table::Table;
use replicarium_table::advice::Situation;
use replicarium_table::backup::RestorePreview;
use replicarium_table::grid::column::ServerState;
use replicarium_table::grid::request::ADD_SERVER;
use replicarium_table::grid::row::{Cell, CellState, FileRow, Flaw};
use replicarium_table::monitor::Monitor;
use replicarium_table::origin::given;
use replicarium_table::verdicts::Verdicts;

use super::{Guide, LaterSteps, Topic, is_settled, sample, stored, website, without_acks};
use crate::free_play::step::{Advice, Step, TableStep};

pub(crate) const STEPS: LaterSteps = LaterSteps {
    prompt,
    is_done,
    website_moment: website::moment,
    first_design: website::first_design,
    play_scene: website::play_scene,
    kill_each: website::kill_each,
    advice: |situation| without_acks::advice(situation).or_else(|| situation.service_advice().map(Advice::from_table)),
    update_verdicts: Verdicts::updated,
    are_verdicts_current: Verdicts::are_current,
    follow_visitors: Table::follow_visitors,
    monitor: Monitor::new,
};

fn is_done(guide: &Guide, situation: &Situation<'_>) -> bool {
    match guide.topic {
        Topic::Repair => {
            let is_full = situation.grid.limit(&ADD_SERVER).is_some()
                && situation.grid.columns.iter().all(|column| column.state != ServerState::Killed);
            (has_new_server(guide, situation) || is_full) && stored(situation).all(|row| is_settled(row, situation))
        }
        Topic::Acks => guide.has_seen_problem && !situation.has_requests(),
        Topic::Backups => guide.commands(situation).first().is_some_and(|first| {
            let mut since =
                situation.session.events().incidents().iter().rev().take_while(|event| event.at >= first.at);
            since.any(|event| matches!(event.kind, EventKind::RestoreFinished { .. }))
        }),
        Topic::Finished => !guide.commands(situation).is_empty(),
        _ => false,
    }
}

fn has_new_server(guide: &Guide, situation: &Situation<'_>) -> bool {
    guide
        .commands(situation)
        .iter()
        .any(|timed| matches!(timed.command, Command::AddServer { .. } | Command::Restart { .. }))
}

fn prompt(guide: &Guide, situation: &Situation<'_>) -> Advice {
    match guide.topic {
        _ if situation.has_requests() => Advice::default(),
        Topic::Website(_) => Advice::default(),
        Topic::Repair if has_new_server(guide, situation) => Advice::default(),
        Topic::Repair => situation.saved_file().into_iter().fold(add_a_server(situation), Advice::after_claim),
        Topic::Acks => with_sample(situation, write_twice),
        Topic::Backups => {
            situation.restore_missing_file().map_or_else(|| with_sample(situation, make_a_mistake), Advice::from_table)
        }
        Topic::Challenge if situation.grid.files().next().is_none() => sample::create(situation),
        Topic::Challenge => situation.settle_loss().map_or_else(
            || Advice::with_step("Make every file survive any two kills.", "Try every pair", Step::TryPairs),
            Advice::from_table,
        ),
        _ => Advice::with_step("", "Finish the guide", Step::Recap),
    }
}

fn add_a_server(situation: &Situation<'_>) -> Advice {
    let killed = situation.grid.columns.iter().filter(|column| column.state == ServerState::Killed);
    match killed.collect::<Vec<_>>()[..] {
        [] => Advice::from_table(situation.another_server("Which files does a new server get?")),
        [only] => Advice::from_table(situation.another_server(&format!("Now replace {}.", only.id))),
        _ => Advice::from_table(situation.another_server("Now replace one of the killed servers.")),
    }
}

fn with_sample(situation: &Situation<'_>, prompt: fn(&FileRow, &Situation<'_>) -> Advice) -> Advice {
    match sample::row(situation) {
        Some(row) if is_settled(row, situation) => prompt(row, situation),
        Some(_) => Advice::default(),
        None => sample::create(situation),
    }
}

fn write_twice(sample: &FileRow, situation: &Situation<'_>) -> Advice {
    if !sample.has_replica() {
        return Advice::from_table(situation.second_copy(sample));
    }
    let text = format!("Now change {}.", sample.name);
    Advice::with_step(text, "Write twice", Step::WriteTwice(sample.name.clone()))
}

fn make_a_mistake(sample: &FileRow, situation: &Situation<'_>) -> Advice {
    // Without acks, a write ends before the copies have it.
    let is_stale = |cell: &Cell| matches!(cell.state, CellState::Copy { flaw: Some(Flaw::Stale), .. });
    if !situation.is_at_rest && sample.cells.iter().any(is_stale) {
        return Advice::default();
    }
    let name = &sample.name;
    // With an older backup, the restore would also undo the visitor's own writes.
    let is_backup_current = !RestorePreview::new(situation.view, situation.grid, None).undoes_writes()
        || matches!(given(situation.session).next_back(), Some(Command::Backup { .. }));
    if sample.backup.is_some() && is_backup_current {
        let delete = Command::Delete { file: name.clone() };
        return Advice::offer("Now make a mistake.", format!("Delete {name}"), delete);
    }
    let task = if situation.grid.backup_time.is_some() { "First bring the backup up to date." } else { "" };
    let back_up = || {
        Advice::with_step(task, "Back up", Step::Table(TableStep::BackUp))
            .after("Do replicas protect you from mistakes?")
    };
    situation.before_backup().map_or_else(back_up, Advice::from_table)
}
