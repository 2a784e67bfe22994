//! The story of a fixed design that meets the faults which broke it before.

use std::fmt::Write as _;
use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::{Override, STEPS_LIMIT, Scenario, exact_span, toml_string};
use replicarium_session::Session;
use replicarium_session::analysis::{Counterexample, SearchGoal};

use super::RERUN;
use crate::moments::moments;
use crate::run::Run;
use crate::settings;

/// The time after the last command in which a loss would have shown.
const SETTLING: Span = Span::from_millis(3_000);

/// None unless it was about a lost write, and this run loses none.
pub(super) fn of(found: &Counterexample, fixes: &[Override]) -> Option<Arc<Scenario>> {
    let fixed = Arc::new(settings::with(&found.scenario, fixes).ok().filter(|_| found.goal == SearchGoal::LostWrite)?);
    let until = fixed.until + SETTLING;
    let mut run = Run::new(Session::new(&fixed, fixed.seed));
    let start = run.session().start();
    let mut text = format!(
        "version = 2\ntitle = \"The same faults, with the fixes\"\nseed = {}\nuntil = \"{}\"\n{}",
        fixed.seed,
        exact_span(until),
        fixed.design_text()
    );
    // The search writes the plan between the design and the expectation, with a size in place of any long text.
    text.push_str(fixed.source.get(fixed.source.find("\n[[at]]")?..fixed.source.find("\n[[expect]]")?)?);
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
    let has_survived = run.session().refused() == 0
        && run.view().ledger.rows.iter().all(|row| row.verdict != Verdict::LostAcknowledged);
    let name = format!("{}{RERUN}.toml", fixed.slug);
    Scenario::parse(&name, &text).ok().filter(|_| has_survived).map(Arc::new)
}
