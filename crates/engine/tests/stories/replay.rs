//! Checks one story wherever it settles, and at its end. `failed.txt` keeps stories that once broke a rule.

use crate::action::Action;
use crate::rules::{self, Checked, Violation};
use crate::start::Start;
use crate::story::Story;
use crate::{Failures, trials};

pub struct Failure {
    pub violation: Violation,
    pub story: Story,
}

/// Skips the actions that the world refuses.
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
        rules::check_maintenance(before, after)?;
    }
    Ok(())
}

fn parse(line: &'static str) -> Story {
    let (start, words) = line.split_once(':').expect("a story has a colon after its start");
    let start = Story::new(Start::parse(start).expect("the start is valid"));
    let next = |story: Story, word| Action::parse(word, &story).and_then(|action| story.with(action)).unwrap_or(story);
    words.split_whitespace().fold(start, next)
}

#[test]
fn stories_that_once_failed_keep_the_rules() {
    let asked = std::env::var("REPLICARIUM_STORY").ok().map(|text| &*text.leak());
    let mut failures = Failures::default();
    for story in asked.unwrap_or(include_str!("failed.txt")).lines().map(parse) {
        let start = Start { is_traced: asked.is_some(), ..story.start };
        if let Err(failure) = replay(start, &story.actions) {
            failures.report(failure.violation, &failure.story);
        }
    }
    failures.assert_none();
}
