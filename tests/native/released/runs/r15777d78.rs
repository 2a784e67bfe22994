//! The command that release 15777d78 added, in each scenario that got a new revision.

use replicarium_engine::world::Command;

use super::RecordedRun;

pub fn runs() -> Vec<RecordedRun> {
    let run = |(slug, seed)| RecordedRun { name: slug, scenario: slug, seed, commands: vec![Command::EndPlan] };
    [("at-work", 71), ("github-2018", 72), ("twice", 73)].into_iter().map(run).collect()
}
