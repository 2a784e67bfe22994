//! A fixed design that meets the faults which broke it before.

use std::fmt::Write as _;
use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::{STEPS_LIMIT, Scenario, TimedCommand, exact_span, toml_string};
use replicarium_session::Session;
use replicarium_session::analysis::{Counterexample, Fix, SearchGoal};

use crate::moments::moments;
use crate::run::Run;
use crate::searched::RERUN;

/// The time after the last command in which a loss would have shown.
const SETTLING: Span = Span::from_millis(3_000);
/// Longer contents are written as their size, as in the scenario that the search wrote.
const TEXT_LIMIT_BYTES: u64 = 200;

/// One failure of a search, without its fix and with it.
#[derive(Clone, Debug, PartialEq)]
pub struct BeforeAndAfter {
    /// The run that fails.
    pub before: Arc<Scenario>,
    /// The same requests and faults with the fix.
    pub after: Arc<Scenario>,
    /// Whether the first run loses a write, and the second loses none. Only then is the second one a story.
    pub is_loss_gone: bool,
}

/// None if the fixed run can't be written as a scenario.
pub(super) fn before_and_after(found: &Counterexample, fix: &Fix) -> Option<BeforeAndAfter> {
    let fixed = fix.applied_to(&found.scenario)?;
    let until = fixed.until + SETTLING;
    let mut run = Run::new(Session::new(&fixed, fixed.seed));
    let start = run.session().start();
    let plan = fixed.plan.iter().map(|timed| TimedCommand { at: start + timed.at.since(Time::ZERO), ..timed.clone() });
    let head = "title = \"The same faults, with the fixes\"\n";
    let plain = run.session().script(plan.collect(), until, head, TEXT_LIMIT_BYTES);
    let mut text = plain.clone();
    let mut step = |at: Span, caption: &str| {
        let _ = write!(text, "\n[[step]]\ntime = \"{}\"\ntext = {}\n", exact_span(at), toml_string(caption));
    };
    let first = start + found.steps.first().map_or(Span::ZERO, |step| step.at);
    let later = moments(run.session(), start + until).into_iter().filter(|one| one.at > first && !one.is_quiet);
    let mut last = String::new();
    for at in [first].into_iter().chain(later.map(|moment| moment.at)).take(STEPS_LIMIT - 1) {
        run.seek(at);
        if run.caption().text() != last {
            last = run.caption().text();
            step(at.since(start), &last);
        }
    }
    run.seek(start + until);
    step(until, &format!("**No acknowledged write is lost this time.** {}", run.caption().text()));
    // A fault that was refused, as one of a server that is down already, would make the comparison unfair.
    let is_loss_gone = found.goal == SearchGoal::LostWrite
        && run.session().refused() == 0
        && run.view().ledger.rows.iter().all(|row| row.verdict != Verdict::LostAcknowledged);
    let name = format!("{}{RERUN}.toml", fixed.slug);
    let after = Scenario::parse(&name, if is_loss_gone { &text } else { &plain }).ok()?;
    Some(BeforeAndAfter { before: Arc::clone(&found.scenario), after: Arc::new(after), is_loss_gone })
}
