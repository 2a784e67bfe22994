//! Checks one story wherever it settles, and at its end. `failed.txt` keeps stories that once broke a rule.

use crate::action::{Action, OnFile, OnServer};
use crate::rules::{self, Checked, Violation};
use crate::start::Start;
use crate::story::Story;
use crate::{Failures, trials};

pub struct Failure {
    pub violation: Violation,
    pub story: Story,
}

/// Skips the actions that the world refuses, since shrinking a story may leave out what they need.
pub fn replay(start: Start, actions: &[Action]) -> Result<(), Box<Failure>> {
    let mut story = Story::new(start);
    for action in actions.iter().copied().chain([Action::Settle]) {
        if action == Action::Settle && story.is_settled() {
            continue;
        }
        let Some(next) = story.with(action) else { continue };
        if let Err(violation) = check(&story, action, &next) {
            return Err(Box::new(Failure { violation, story: next }));
        }
        story = next;
    }
    Ok(())
}

fn check(before: &Story, action: Action, after: &Story) -> Checked {
    if action == Action::Settle {
        for file in &after.files {
            if after.start.is_traced {
                println!("{:?}\n{:?}", after.world.ledger_row(file.id), after.checker.violations());
            }
            rules::check(after, file, &after.probe(file))?;
            trials::check(after, file)?;
        }
    } else if action.is_maintenance() {
        crate::copies::check_maintenance(before, after)?;
    }
    Ok(())
}

/// A story that lost an action would no longer test what it was kept for. A `!` marks an action that must be refused.
fn parse(line: &'static str) -> Result<Story, String> {
    let (start, words) = line.split_once(':').ok_or("a colon must follow the start")?;
    let mut story = Story::new(Start::parse(start).ok_or("the start is not valid")?);
    for word in words.split_whitespace() {
        let refused = word.strip_prefix('!');
        let action =
            Action::parse(refused.unwrap_or(word), &story).ok_or_else(|| format!("there is no action {word}"))?;
        match (story.with(action), refused) {
            (Some(next), None) => story = next,
            (None, Some(_)) => {}
            (None, None) => return Err(format!("the world refuses {word}")),
            (Some(_), Some(word)) => return Err(format!("the world accepts {word}")),
        }
    }
    Ok(story)
}

#[test]
fn unknown_words_and_refused_actions_are_errors() {
    for (line, error) in [
        ("raft ABC all awake 1: Destroy(S1)", "there is no action Destroy(S1)"),
        ("raft ABC all awake 1: Restart(S1)", "the world refuses Restart(S1)"),
        ("raft ABC all awake 1: !Kill(S1)", "the world accepts Kill(S1)"),
        ("raft ABC all asleep 1: Kill(S1)", "the start is not valid"),
    ] {
        assert_eq!(parse(line).err().as_deref(), Some(error));
    }
}

#[test]
fn only_a_faulty_holder_excuses_a_stale_read_and_never_with_overlapping_quorums() {
    for (start, is_holder, expected) in [
        ("multi-primary ABC ring awake 1:", true, Ok(())),
        ("multi-primary ABC ring awake 1:", false, Err(Violation::WrongValue)),
        ("quorum ABC shared awake 1:", true, Err(Violation::WrongValue)),
        ("erasure ABCD shared awake 1:", true, Err(Violation::WrongValue)),
        ("erasure-3+2 ABCDE shared awake 1:", true, Err(Violation::WrongValue)),
    ] {
        let story = parse(start).unwrap();
        let file = &story.files[0];
        let stale = story.probe(file);
        let server = story.world.servers().find(|id| file.copy_on(&story.world, *id).is_some() == is_holder).unwrap();
        let story = story.with(Action::File(OnFile::Write, file.name)).unwrap().settled();
        let story = story.with(Action::Server(OnServer::Crash, server)).unwrap().settled();
        assert_eq!(rules::check_value(&story, &story.files[0], &stale), expected, "{story}");
    }
}

#[test]
fn stories_that_once_failed_keep_the_rules() {
    let asked = std::env::var("REPLICARIUM_STORY").ok().map(|text| &*text.leak());
    let mut failures = Failures::default();
    let mut invalid = Vec::new();
    for line in asked.unwrap_or(include_str!("failed.txt")).lines() {
        let Ok(story) = parse(line).inspect_err(|error| invalid.push(format!("{error} in {line}"))) else { continue };
        let start = Start { is_traced: asked.is_some(), ..story.start };
        if let Err(failure) = replay(start, &story.actions) {
            failures.report(failure.violation, &failure.story);
        }
    }
    assert!(invalid.is_empty(), "{invalid:#?}");
    failures.assert_none();
}
