//! Tries the ledger's promises on clones of a settled story. The [`rules`] try *intact* and *unavailable*.

use replicarium_engine::check::{Claim, Oracle as _};
use replicarium_engine::world::Command;
use replicarium_engine::world::ledger::Verdict;

use crate::action::{Action, OnServer};
use crate::model::FileModel;
use crate::rules::{self, Checked, Violation, require};
use crate::story::Story;

pub fn check(story: &Story, file: &FileModel) -> Checked {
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
    let members = story.world.group_status(group).expect("a safe file has a group");
    for server in members.servers() {
        let Some(mut after) = story.with(Action::Server(OnServer::Kill, server)) else { continue };
        after.settle();
        let world = &after.world;
        let is_stored =
            world.servers().any(|other| file.copy_on(world, other).is_some_and(|copy| file.is_current(copy)));
        require(is_stored && rules::lost_writes(&after, file).is_empty(), Violation::SafeIsLostByOneKill)?;
        let has_leader = || world.servers().any(|other| world.is_working_primary(other, group));
        require(members.quorum.is_none() || has_leader() || after.read(file).is_ok(), Violation::SafeLacksSpareVoter)?;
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
    let content = story.read(file).ok().flatten().and_then(|copy| copy.content);
    require(content.is_some() && content == promised.map(|(.., content)| content), Violation::RestoreFails)?;
    require(!story.has_wrong_restore && others(&story) == others_before, Violation::WrongRestore)
}
