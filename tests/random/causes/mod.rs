//! Checks the causes that *why* names in stories with backups and a service. The oracle deletes each entry from the
//! story's text in turn, runs that text, and looks at the ledger and at the visitors' answers.

mod story;

use std::collections::BTreeSet;

use replicarium_engine::sim::{EventId, OperationId, Span, Time};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Event, EventKind, OperationKind};
use replicarium_session::analysis::{Explanation, Trouble};
use replicarium_session::{Session, Subject};

use self::story::{Entry, FILE, SERVICE, Story};
use super::seeds::number_from_environment;
use super::{depth, parallel};

/// Longer than a failover and a client's timeout.
const AFTERMATH: Span = Span::from_millis(4_000);
/// The visitors' calls of this time show whether a service is down.
const SAMPLE: Span = Span::from_millis(1_000);
/// Each of these stories has shown a fault of its own. A change of `story.rs` makes them other stories.
const ONCE_FAILED: [u64; 1] = [187];

/// What an explanation is about, in terms of the story alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    Loss { by_restore: bool },
    UnreadableFile,
    ServiceDown,
    FailedCall { started: Time },
}

impl Outcome {
    /// None for a trouble that this oracle can't see.
    fn explained(run: &Session, found: &Explanation) -> Option<Self> {
        match (found.trouble, found.file.as_str()) {
            (Trouble::Lost, _) => {
                let lost = run.describe(run.ledger().rows[0].file)?.lost?;
                Some(Self::Loss { by_restore: lost.by_restore })
            }
            (Trouble::Unavailable, FILE) => (verdict(run) == Verdict::Unavailable).then_some(Self::UnreadableFile),
            (Trouble::Unavailable, _) => Some(Self::ServiceDown),
            (Trouble::Failed, SERVICE) => {
                let mut steps = found.steps.iter().filter_map(|step| run.events().find(step.event));
                steps.find(|event| call(event).is_some()).map(|event| Self::FailedCall { started: event.at })
            }
            _ => None,
        }
    }

    /// None if the run has something in between, such as a loss of another kind.
    fn is_in(self, mut run: Session) -> Option<bool> {
        let end = run.now();
        let verdict_at_end = verdict(&run);
        run.advance(end + AFTERMATH);
        match self {
            Self::Loss { by_restore } => {
                let losses = run.lost_writes(run.ledger().rows[0].file);
                let is_lost = [verdict_at_end, verdict(&run)].map(|verdict| verdict == Verdict::LostAcknowledged);
                let is_alike = losses.iter().all(|lost| lost.by_restore == by_restore && !lost.deletes);
                match is_lost {
                    [false, false] => Some(false),
                    [true, true] if is_alike => Some(true),
                    _ => None,
                }
            }
            Self::UnreadableFile => Some(verdict_at_end == Verdict::Unavailable),
            Self::ServiceDown => Some(has_failed_call(&run, end, end + SAMPLE)),
            Self::FailedCall { started } => Some(has_failed_call(&run, started, started)),
        }
    }
}

fn verdict(run: &Session) -> Verdict {
    run.ledger().rows[0].verdict
}

fn call(event: &Event) -> Option<OperationId> {
    let EventKind::OperationStarted { operation, kind: OperationKind::Call, .. } = event.kind else { return None };
    Some(operation)
}

/// Whether a call that began between these times was never served.
fn has_failed_call(run: &Session, from: Time, to: Time) -> bool {
    let is_served = |call| {
        let mut events = run.events().about(Subject::Operation(call));
        events.any(|event| matches!(event.kind, EventKind::OperationServed { .. }))
    };
    let events = run.events().iter().filter(|event| (from..=to).contains(&event.at));
    !events.filter_map(|event| call(&event)).all(is_served)
}

/// The entries' times, for the events that they began with.
fn times<'a>(run: &Session, events: impl IntoIterator<Item = &'a EventId>) -> BTreeSet<Span> {
    let time = |event: &EventId| run.events().find(*event).expect("it is an event of the run").at.since(run.start());
    events.into_iter().map(time).collect()
}

/// Whether an entry is a request, and a step is about that request.
fn is_explained_request(run: &Session, entry: &Entry, found: &Explanation) -> bool {
    let at_its_time = run.events().iter().filter(|event| event.at == run.start() + entry.at);
    let mut requests = at_its_time.filter_map(|event| match event.kind {
        EventKind::OperationStarted { operation, kind: OperationKind::Write | OperationKind::Delete, .. } => {
            Some(operation)
        }
        _ => None,
    });
    let is_step = |event: Event| found.steps.iter().any(|step| step.event == event.id);
    requests.any(|request| run.events().about(Subject::Operation(request)).any(is_step))
}

fn check_causes(story: &Story, run: &Session, found: &Explanation, outcome: Outcome) -> Result<(), String> {
    let causes = found.causes.as_ref().filter(|causes| causes.is_complete).ok_or("the search is incomplete")?;
    let necessary = times(run, causes.necessary.iter().chain(&causes.actions));
    for entry in &story.entries {
        let is_named = necessary.contains(&entry.at);
        match outcome.is_in(story.keeping(|other| other.at != entry.at).run()) {
            Some(true) if is_named => return Err(format!("it also happens without `{}`", entry.command)),
            Some(false) if !is_named && !is_explained_request(run, entry, found) => {
                return Err(format!("`{}` is a cause too", entry.command));
            }
            _ => {}
        }
    }
    let listed = times(run, causes.necessary.iter().chain(&causes.contributing));
    if outcome.is_in(story.keeping(|entry| !entry.is_fault || listed.contains(&entry.at)).run()) == Some(false) {
        return Err("the listed faults are not enough".to_owned());
    }
    Ok(())
}

/// Returns the outcome whose causes it has checked.
fn check_answer(story: &Story, run: &Session, name: &str) -> Result<Option<Outcome>, String> {
    let is_lost = verdict(run) == Verdict::LostAcknowledged;
    let found = match run.why(name) {
        Err(error) if is_lost => return Err(format!("{FILE} is lost, but {error}")),
        Err(_) => return Ok(None),
        Ok(found) => found,
    };
    let complaint = |problem: String| format!("why {name} says \"{}\", but {problem}", found.summary);
    if found.headline.is_empty() || found.summary.is_empty() {
        return Err(complaint("an answer must not be empty".to_owned()));
    }
    if is_lost && !["was lost", "was undone"].iter().any(|words| found.summary.contains(words)) {
        return Err(complaint(format!("{FILE} is lost")));
    }
    let Some(outcome) = Outcome::explained(run, &found) else { return Ok(None) };
    if outcome.is_in(run.clone()) == Some(false) {
        return Err(complaint(format!("the run has no {outcome:?}")));
    }
    check_causes(story, run, &found, outcome).map_err(complaint)?;
    Ok(Some(outcome))
}

fn check_story(seed: u64) -> Result<Vec<Outcome>, String> {
    let drawn = Story::new(seed);
    let first_run = drawn.run();
    // A refused fault never happened, so it must not take the place of one that is left out.
    let refused: BTreeSet<Span> = first_run.refusals().iter().map(|event| event.at.since(first_run.start())).collect();
    let story = drawn.keeping(|entry| !(entry.is_fault && refused.contains(&entry.at)));
    let run = story.run();
    let checked: Result<Vec<_>, _> = [FILE, SERVICE].into_iter().map(|name| check_answer(&story, &run, name)).collect();
    let checked = checked.map_err(|complaint| format!("# Story {seed}: {complaint}\n{}", story.text()))?;
    Ok(checked.into_iter().flatten().collect())
}

#[test]
fn why_names_every_entry_that_changes_the_outcome_and_no_other() {
    if let Some(seed) = number_from_environment("REPLICARIUM_SEED") {
        check_story(seed).unwrap_or_else(|failure| panic!("{failure}"));
        return;
    }
    let count = number_from_environment("REPLICARIUM_SEEDS").unwrap_or(depth::count(100, 5_000));
    let results = parallel::map((0..count).chain(ONCE_FAILED), check_story);
    let failures: Vec<&str> = results.iter().filter_map(|result| Some(result.as_ref().err()?.as_str())).collect();
    assert!(failures.is_empty(), "{} of {count} stories fail:\n{}", failures.len(), failures.join("\n"));
    let outcomes: Vec<Outcome> = results.into_iter().flatten().flatten().collect();
    let mut kinds = outcomes.clone();
    kinds.sort();
    kinds.dedup_by_key(|outcome| std::mem::discriminant(outcome));
    assert!(kinds.len() == 4 && outcomes.len() as u64 >= count / 2, "too few stories have a trouble: {outcomes:?}");
}
