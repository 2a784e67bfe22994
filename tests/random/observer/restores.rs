//! Restores backups, and holds the restore's report and the ledger to what clients read before and after.

use std::collections::BTreeSet;

use replicarium_engine::sim::{Purpose, Span, Streams};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{BackupStatus, Command, FileRequest};

use super::model::Value;
use super::verdicts::{Checked, require};
use super::{CLIENTS, FILE, Probe, Run, SETTLING_UNITS, draw, units};
use crate::options::pick;

/// What happens between a snapshot and its restore.
#[derive(Clone, Copy, Debug)]
enum Accident {
    Deletion,
    Change,
    LossOfAllDisks,
}

pub fn check(seed: u64, faulty: &Run, healed: &Run) -> Checked {
    let stream = &mut Streams::new(seed).stream(Purpose::Exercise, (0, 2));
    check_earlier_state(pick(stream, &[faulty, healed]))?;
    check_round_trip(healed, pick(stream, &[Accident::Deletion, Accident::Change, Accident::LossOfAllDisks]))
}

/// A restore that has finished, once all faults have ended.
struct Restored {
    probe: Probe,
    lost_writes: u64,
    verdict: Verdict,
    /// What the tools say, for the message of a failure.
    report: String,
}

impl Run {
    fn restored(&self, to: Option<Span>) -> Option<Restored> {
        let mut run = self.clone();
        run.session.apply(Command::Restore { backup: None, to }).ok()?;
        run.session.advance(run.session.now() + units(run.unit, SETTLING_UNITS));
        let run = run.healed();
        let recovery = run.session.recoveries().last().filter(|recovery| recovery.finished.is_some())?;
        let row = run.session.ledger().rows.remove(0);
        let probe = run.probe();
        let report =
            format!("{} {:?}: {} Clients read {:?}", recovery.sentence(), row.verdict, row.reason, probe.results());
        Some(Restored { probe, lost_writes: recovery.lost_writes, verdict: row.verdict, report })
    }
}

impl Probe {
    /// The different results of its reads. The last value of each is the newest.
    fn results(&self) -> BTreeSet<&[Value]> {
        self.everywhere.reads_from(self.first).map(|read| read.values.as_slice()).collect()
    }
}

/// Restores what the backup got while clients wrote and faults happened.
fn check_earlier_state(run: &Run) -> Checked {
    let Some(Restored { probe, lost_writes, verdict, report }) = run.restored(None) else { return Ok(()) };
    let report = || report.clone();
    require(lost_writes == 0 || !verdict.is_intact(), "lossy-restore-is-a-loss", report)?;
    // Undoing a deletion is what a restore is for.
    let lacks_a_write = probe.lost().is_some_and(|lost| !matches!(lost.request, FileRequest::Delete { .. }));
    require(!lacks_a_write || verdict != Verdict::Safe, "safe-restore-has-lost-nothing", report)?;
    require(
        !probe.has_doubled() || run.healed().probe().has_doubled() || verdict != Verdict::Safe,
        "restore-counts-once",
        report,
    )
}

/// Takes a snapshot of a settled cluster, and restores it after an accident.
fn check_round_trip(healed: &Run, accident: Accident) -> Checked {
    let before = healed.probe();
    let results: Vec<&[Value]> = before.results().into_iter().collect();
    let mut run = healed.clone();
    run.give(draw::snapshot());
    let to = run.session.now().since(run.session.start());
    // A backup holds each acknowledged request once, but clients may also see the effect of the other attempts.
    let is_comparable = before.everywhere.is_each_change_acknowledged_at_once()
        && run.session.backups()[0].status == BackupStatus::Ready
        && run.session.ledger().rows[0].verdict.is_intact();
    let (&[values], true) = (results.as_slice(), is_comparable) else { return Ok(()) };
    match accident {
        Accident::Deletion => {
            run.succeeds(CLIENTS[1], None, FileRequest::Delete { file: FILE.to_owned() });
        }
        Accident::Change => {
            run.succeeds(CLIENTS[1], None, run.data_type.change(8));
        }
        Accident::LossOfAllDisks => {
            for server in healed.session.copy_of_world().servers() {
                run.give(Command::Wipe { server });
            }
        }
    }
    run.session.advance(run.session.now() + units(run.unit, SETTLING_UNITS));
    // Under last writer wins, a skewed clock can lose the accident's own write.
    let has_other_loss = |restored: &Restored| {
        let session = &restored.probe.run.session;
        session.lost_writes(session.ledger().rows[0].file).iter().any(|lost| lost.outranked_by.is_some())
    };
    let Some(restored) = run.restored(Some(to)) else { return Ok(()) };
    let report = || format!("after {values:?} and {accident:?}: {}", restored.report);
    require(restored.probe.results().contains(values), "restore-brings-back-the-values", report)?;
    require(restored.lost_writes == 0, "restore-counts-its-losses", report)?;
    require(restored.verdict.is_intact() || has_other_loss(&restored), "restore-loses-nothing", report)
}
