//! Shows what it costs that writes don't wait for acks.

use replicarium_engine::world::Command;
use replicarium_table::advice::Situation;
use replicarium_table::claim::{FileFact, TableClaim};
use replicarium_table::grid::row::FileRow;
use replicarium_table::grid::write_rules::is_toggle;
use replicarium_table::origin::given;
use replicarium_table::time::AFTER_ACTION;

use super::sample;
use crate::free_play::step::{Advice, Step};

/// An update that has left the primary survives its kill. So the advice makes a second one wait behind the first.
pub(super) fn advice(situation: &Situation<'_>) -> Option<Advice> {
    situation.grid.write_rules.as_ref().filter(|rules| !rules.waits_for_acks)?;
    if let Some(advice) = situation.grid.files().find_map(|row| kill_before_update(row, situation)) {
        return Some(advice);
    }
    let row = sample::row(situation).filter(|row| row.has_replica())?;
    let has_just_switched = given(situation.session).next_back().is_some_and(is_toggle);
    if !has_just_switched {
        return None;
    }
    Some(Advice::with_step("", "Write twice", Step::WriteTwice(row.name.clone())))
}

fn kill_before_update(row: &FileRow, situation: &Situation<'_>) -> Option<Advice> {
    let server = row.primary.filter(|primary| row.holders == [*primary] && row.contents().count() > 1)?;
    if situation.has_requests() || situation.is_at_rest || situation.session.world().lost_write(row.file).is_some() {
        return None;
    }
    let mut trial = situation.session.copy_of_world();
    trial.apply(Command::Kill { server }).ok()?;
    trial.advance(trial.now() + AFTER_ACTION);
    trial.lost_write(row.file)?;
    let kill =
        Advice::offer("The replicas still lack the last write.", format!("Kill {server}"), Command::Kill { server });
    let only_there = TableClaim::File(row.name.clone(), FileFact::StoredOn(vec![server]));
    Some(Advice { is_fleeting: true, claims: vec![only_there], ..kill })
}
