//! Tries the ledger's promises on clones of a settled story. The [`rules`] try *intact* and *unavailable*.

use replicarium_engine::check::{Claim, Oracle as _};
use replicarium_engine::world::Command;
use replicarium_engine::world::ledger::Verdict;

use crate::action::{Action, OnServer};
use crate::exemptions::Exemption;
use crate::model::FileModel;
use crate::rules::{self, Checked, Violation, require};
use crate::story::Story;

pub fn check(story: &Story, file: &FileModel) -> Checked {
    if file.is_service() {
        return Ok(());
    }
    let (verdict, reason) = story.world.ledger_reason(file.id);
    if verdict == Verdict::Safe {
        try_each_kill(story, file)?;
    }
    let Some(Claim::Restorable { backup, to, .. }) = reason.claims().last().cloned() else { return Ok(()) };
    let mut story = story.clone();
    if reason.to_string().contains(" once ") {
        require(rules::follow_advice(&mut story, file.name)?, Violation::LedgerIsSilent)?;
    }
    try_restore(story, file, Command::RestoreFile { file: file.name.to_owned(), backup: Some(backup), to })
}

fn try_each_kill(story: &Story, file: &FileModel) -> Checked {
    let group = file.group(&story.world);
    let status = story.world.group_status(group);
    let members = status.as_ref().map_or_else(|| story.world.fixed_members(group), |status| status.servers().collect());
    let has_voters = status.is_some_and(|status| status.quorum.is_some());
    for server in members {
        let Some(mut after) = story.with(Action::Server(OnServer::Kill, server)) else { continue };
        after.settle();
        let world = &after.world;
        require(file.is_stored(world) && rules::lost_writes(&after, file).is_empty(), Violation::SafeIsLostByOneKill)?;
        let has_leader = || world.servers().any(|other| world.is_working_primary(other, group));
        require(!has_voters || has_leader() || after.read(file).is_ok(), Violation::SafeLacksSpareVoter)?;
    }
    Ok(())
}

fn try_restore(mut story: Story, file: &FileModel, restore: Command) -> Checked {
    let promised = story.world.backups().remove(0).files.into_iter().find(|(id, ..)| *id == file.id);
    let others = |story: &Story| -> Vec<_> {
        let others = story.files.iter().filter(|other| other.id != file.id);
        others.map(|other| (other.possible(), rules::lost_writes(story, other))).collect()
    };
    let others_before = others(&story);
    require(story.apply(restore), Violation::RestoreFails)?;
    story.settle();
    require(
        story.world.recoveries().last().is_some_and(|restore| restore.finished.is_some()),
        Violation::RestoreFails,
    )?;
    // A takeover of a shared log commits what an earlier restore has left in it.
    let is_late = story.files.iter().any(|other| other.id != file.id && other.has_open_restore_in(&story.world));
    let spares_others = others(&story) == others_before || Exemption::LateRestore.applies_if(is_late);
    require(!story.has_wrong_restore && spares_others, Violation::WrongRestore)?;
    if file.may_read_stale(&story.world) {
        rules::follow_advice(&mut story, file.name)?;
    }
    let content = story.read(file).ok().flatten().and_then(|copy| copy.content);
    require(content.is_some() && content == promised.map(|(.., content)| content), Violation::RestoreFails)
}
