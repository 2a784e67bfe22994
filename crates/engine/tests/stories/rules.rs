//! What must hold once a story has settled, judged by real requests and by the disks. Killed servers stay dead.

use std::collections::BTreeSet;

use replicarium_engine::replication::Copy;
use replicarium_engine::sim::{OperationId, ServerId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Advice, Blocker, Intervention};

use crate::action::{Action, OnFile};
use crate::copies;
use crate::exemptions::{self, Exemption};
use crate::model::FileModel;
use crate::state::{Links, Process, ServerState};
use crate::story::{Probe, Story};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Violation {
    BrokenInvariant,
    WrongValue,
    WrongRestore,
    /// No kill, takeover or restore explains a loss.
    UnexplainedLoss,
    /// The ledger reports a loss, although a read returns that write.
    FalseLoss,
    /// The ledger calls a file unavailable, although a read succeeds.
    FalseOutage,
    /// Without the story's last action, the file would have been available.
    MaintenanceCausesOutage,
    TooFewCopies,
    TooManyCopies,
    SameZone,
    WaitsWithoutAdvice,
    LedgerIsSilent,
    AdviceRefused,
    AdviceInVain,
    /// The advice doesn't make the file available.
    NoRecovery,
    /// The advice loses a write that the ledger called intact.
    RecoveryLosesFile,
    SafeIsUnreadable,
    SafeIsLostByOneKill,
    SafeLacksSpareVoter,
    /// A restore doesn't bring back what the ledger has promised.
    RestoreFails,
    /// A snapshot leaves out a file that works.
    BackupSkipsFile,
    ServiceIsDown,
    /// A call returns what no read could have returned.
    CallIsNoRead,
    /// An instance is missing although a server is free.
    TooFewInstances,
}

pub type Checked<T = ()> = Result<T, Violation>;

pub fn require(holds: bool, violation: Violation) -> Checked {
    if holds { Ok(()) } else { Err(violation) }
}

pub fn lost_writes(story: &Story, file: &FileModel) -> BTreeSet<OperationId> {
    story.world.lost_writes(file.id).iter().map(|lost| lost.operation).collect()
}

pub fn check(story: &Story, file: &FileModel, probe: &Probe) -> Checked {
    require(story.checker.violations().is_empty(), Violation::BrokenInvariant)?;
    if file.is_service() {
        return check_service(story, file, probe);
    }
    check_value(story, file, probe)?;
    if story.start.has_website() && file.id == story.files[0].id {
        crate::website::check(story, file, probe)?;
    }
    if file.is_adjustable() && probe.is_available && matches!(&probe.read, Ok(Some(copy)) if file.is_current(copy)) {
        copies::check(story, file)?;
    }
    check_recovery(story, file, probe)
}

fn check_service(story: &Story, service: &FileModel, probe: &Probe) -> Checked {
    let can_serve = |server: &ServerState| {
        server.condition.is_assigned
            && server.condition.process < Process::Paused
            && server.condition.links == Links::Whole
    };
    let has_instance = ServerState::all(story, service).iter().any(can_serve);
    require(probe.is_available || !has_instance || exemptions::is_gray_outage(story, service), Violation::ServiceIsDown)
}

pub fn check_value(story: &Story, file: &FileModel, probe: &Probe) -> Checked {
    require(story.checker.violations().is_empty(), Violation::BrokenInvariant)?;
    require(!story.has_wrong_restore, Violation::WrongRestore)?;
    let lost = lost_writes(story, file);
    require(lost.iter().all(|lost| file.accounts_for(*lost)), Violation::UnexplainedLoss)?;
    let verdict = story.world.ledger_reason(file.id).0;
    let Ok(copy) = &probe.read else { return require(verdict != Verdict::Safe, Violation::SafeIsUnreadable) };
    check_read(story, file, copy.as_ref())?;
    require(
        verdict != Verdict::Unavailable
            || exemptions::may_miss_writes(story, file)
            || exemptions::has_endless_elections(story, file),
        Violation::FalseOutage,
    )
}

/// Whether a read may return this. Only the loss of the last acknowledged change, or an exemption, allows an older one.
pub fn check_read(story: &Story, file: &FileModel, copy: Option<&Copy>) -> Checked {
    require(copy.is_none_or(|copy| file.was_written(copy)), Violation::WrongValue)?;
    if let Some(last) = file.acknowledged().filter(|last| lost_writes(story, file).contains(&last.operation)) {
        return require(copy.is_none_or(|copy| copy.write.operation != last.operation), Violation::FalseLoss);
    }
    require(file.is_fresh(&story.world, copy) || exemptions::may_miss_writes(story, file), Violation::WrongValue)
}

/// Follows the product's advice for a file until there is none. Returns whether there was any.
pub fn follow_advice(story: &mut Story, name: &str) -> Checked<bool> {
    let id = story.file(name).id;
    let mut followed = Vec::new();
    while let Some(advice) = story.world.advice(id) {
        let is_told = story.world.ledger_row(id).reason.contains(&advice.to_string());
        let is_gone = story.is_on_no_disk(story.file(name)) || story.file(name).possible().contains(&None);
        require(is_told || (is_gone && advice.blocker == Blocker::MissingCopy), Violation::LedgerIsSilent)?;
        // Each missing copy may need a server of its own.
        let wanted = story.file(name).wanted_copies(&story.world);
        let limit =
            if advice.intervention == Intervention::AddServer { wanted.max(story.start.zones.len()) } else { 1 };
        let command = advice.command();
        require(followed.iter().filter(|earlier| **earlier == command).count() < limit, Violation::AdviceInVain)?;
        followed.push(command);
        follow_step(story, &advice)?;
    }
    Ok(!followed.is_empty())
}

pub fn follow_step(story: &mut Story, advice: &Advice) -> Checked {
    if story.start.is_traced {
        println!("advice: {advice}");
    }
    let before = story.clone();
    require(story.apply(advice.command()), Violation::AdviceRefused)?;
    story.settle();
    for file in &before.files {
        let lost = lost_writes(&before, file);
        // A file whose last write is lost has no intact one.
        if file.acknowledged().is_none_or(|last| lost.contains(&last.operation))
            || lost.is_superset(&lost_writes(story, file))
        {
            continue;
        }
        // Nobody can take back a write that a restore has sent, but the ledger must have warned of it.
        if Exemption::LateRestore.applies_if(file.has_open_restore_in(&story.world)) {
            require(before.world.ledger_row(file.id).reason.contains("unfinished restore"), Violation::LedgerIsSilent)?;
        } else {
            require(
                Exemption::WriteInTransit.applies_if(!file.is_stored(&before.world)),
                Violation::RecoveryLosesFile,
            )?;
        }
    }
    Ok(())
}

fn check_recovery(before: &Story, file: &FileModel, probe: &Probe) -> Checked {
    let name = file.name;
    let mut story = before.clone();
    let is_complete = |story: &Story| !file.is_adjustable() || copies::is_complete(story, story.file(name));
    let mut has_changed = follow_advice(&mut story, name)?;
    // A file that its leader has lost has no copies to complete until it is written again.
    let is_left_behind = || file.is_excused() && !is_complete(&story) && matches!(story.read(file), Ok(None));
    if story.is_on_no_disk(file) || Exemption::RewriteAfterLoss.applies_if(is_left_behind()) {
        story = story.with(Action::File(OnFile::Write, name)).ok_or(Violation::NoRecovery)?.settled();
        require(!story.is_on_no_disk(story.file(name)), Violation::NoRecovery)?;
        follow_advice(&mut story, name)?;
        has_changed = true;
    }
    let probe = if has_changed { story.probe(story.file(name)) } else { probe.clone() };
    require(probe.is_available, Violation::NoRecovery)?;
    check_value(&story, story.file(name), &probe)?;
    check_backup(&story, story.file(name))?;
    // The advice for another file, or for the website, may be what a leaving server waits for.
    if !leaving_servers(&story).is_empty() {
        for other in before.files.iter().chain(&before.files).filter(|other| !other.is_service()) {
            follow_advice(&mut story, other.name)?;
        }
    }
    if !leaving_servers(&story).is_empty() {
        crate::website::follow_advice(&mut story)?;
    }
    let leaving = leaving_servers(&story);
    let have_left = leaving.is_empty() || exemptions::have_last_instances(&story, &leaving);
    require(have_left && is_complete(&story), Violation::WaitsWithoutAdvice)
}

pub fn leaving_servers(story: &Story) -> Vec<ServerId> {
    story.world.servers().filter(|id| !story.world.is_staying(*id)).collect()
}

/// A file that works is backed up whatever has become of the others, and so is a lost one after its next write.
fn check_backup(story: &Story, file: &FileModel) -> Checked {
    let is_copied = |story: &Story| {
        story.with(Action::BackUp).is_some_and(|story| !story.world.backups()[0].missing.contains(&file.id))
    };
    let rewritten = || story.with(Action::File(OnFile::Write, file.name)).filter(|_| !file.excused.is_empty());
    require(
        is_copied(story) || rewritten().is_some_and(|story| is_copied(&story.settled())),
        Violation::BackupSkipsFile,
    )
}
