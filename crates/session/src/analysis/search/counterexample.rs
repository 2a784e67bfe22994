//! A failing run that a search has found.

use std::sync::Arc;

use replicarium_engine::check::Invariant;
use replicarium_engine::replication::counted;
use replicarium_engine::text::shortened;
use replicarium_engine::world::EventKind;
use replicarium_scenario::{
    STEP_TEXT_LIMIT_CHARACTERS, Scenario, StepMoment, TEXT_LIMIT_CHARACTERS, TITLE_LIMIT_CHARACTERS, TimedCommand,
    toml_string,
};

use super::fault::is_counted;
use super::origin::Origin;
use super::remedy::RemedySearch;
use super::script;
use super::settings::{SearchError, SearchGoal};
use super::shrink::Shrinker;
use super::story::{self, CounterexampleStep};
use super::targets::Target;
use super::trial::{ReachedGoal, ScheduleRun};
use crate::analysis::Step;
use crate::analysis::experiment::recovery::{restoration, restored};
use crate::session::{Session, command_label};

/// A schedule that breaks the design.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Counterexample {
    /// The failure that it shows.
    pub goal: SearchGoal,
    /// The invariant that it violates, if that is the goal.
    pub invariant: Option<Invariant>,
    /// The file or service that the clients use.
    pub file: String,
    /// The number of the schedule that it was shrunk from, counted from 0. The closing experiments follow the last, and
    /// the opening trial of the fewest disks has the number 0.
    pub schedule: u64,
    /// The number of faults that the search added to the run.
    pub faults: usize,
    /// Whether it is shrunk completely. It isn't while the search is still at work.
    pub is_minimal: bool,
    /// The failure, in one sentence.
    pub sentence: String,
    /// How the failure came about.
    pub why: String,
    /// What happens, in order.
    pub steps: Vec<CounterexampleStep>,
    /// The run as a scenario, with these steps as its story.
    pub scenario: Arc<Scenario>,
    /// The sentence, for a reader whose own run is unharmed.
    #[doc(hidden)]
    pub forecast: String,
    /// How the failure came about, without what a restore would then do.
    #[doc(hidden)]
    pub cause: String,
    /// Each of the [faults](Self::faults) in a few words, in order.
    #[doc(hidden)]
    pub fault_labels: Vec<String>,
}

impl Counterexample {
    /// `name` begins its title.
    pub(super) fn new(
        origin: &Origin,
        shrinker: &Shrinker,
        name: Option<&str>,
        is_minimal: bool,
    ) -> Result<Option<Self>, SearchError> {
        let trial = &shrinker.best;
        let schedule = shrinker.number;
        let Some(failure) = trial.failure else { return Ok(None) };
        let session = &trial.session;
        let target = &trial.failed_target(origin);
        let violation = session.violations().get(origin.session.violations().len());
        let violation = if failure.goal == SearchGoal::Invariant { violation } else { None };
        let invariant = violation.map(|violation| violation.invariant);
        let Account { summary: cause, headline: gist, steps: explained } = match violation {
            Some(violation) => {
                let fact = session.named(violation.sentence.trim_end_matches('.').to_owned());
                let rule = session.reword(violation.invariant.sentence().to_owned());
                let headline = format!("{fact}.");
                Account { summary: format!("{headline} The invariant requires this: {rule}"), headline, steps: vec![] }
            }
            None => explain(session, target, failure),
        };
        let is_loss = failure.goal == SearchGoal::LostWrite;
        let restored = is_loss.then(|| restore(session, &target.name)).flatten();
        let why = restored.map_or_else(|| cause.clone(), |outcome| format!("{cause} Afterwards, {outcome}."));
        let file = shortened(&target.name);
        let outcome = match invariant {
            Some(invariant) => format!("the invariant {invariant} is violated"),
            None => failure.goal.sought().outcome.replace("{file}", &file),
        };
        let say = |outcome: &str| headline(origin, failure.goal, outcome, trial.faults);
        let sentence = say(&outcome);
        let forecast =
            if is_loss { say(&format!("an acknowledged write to {file} would be lost")) } else { say(&outcome) };
        let steps = story::steps(session, origin.first_event, target, &explained);
        let is_coordinated = steps.iter().any(|step| step.is_coordinated);
        let show = if is_coordinated && session.scenario().presentation.show.is_empty() {
            "show = [\"coordinator\"]\n"
        } else {
            ""
        };
        let head = format!(
            "{show}title = {}\nteaches = {}\nstory = {}\n",
            toml_string(&title(name, failure.goal)),
            story::fitted(&sentence, TEXT_LIMIT_CHARACTERS),
            story::fitted(&why, TEXT_LIMIT_CHARACTERS)
        );
        let conclusion = [&why, &cause].into_iter().find(|text| fits_step(text)).unwrap_or(&gist);
        let tail = expectation(failure.goal, &target.name) + &story::tables(session, &steps, session.now(), conclusion);
        let scenario = script::test_scenario(session, &head, &tail)?;
        let goal = failure.goal;
        let file = target.name.clone();
        let faults = trial.faults;
        Ok(Some(Self {
            goal,
            invariant,
            file,
            schedule,
            faults,
            is_minimal,
            sentence,
            why,
            steps,
            scenario,
            forecast,
            cause,
            fault_labels: fault_labels(origin, trial),
        }))
    }

    /// Adds the remedy, if one was found, as the last step of its scenario.
    #[must_use]
    pub fn with_remedy(self, remedies: &RemedySearch) -> Self {
        let end = self.scenario.presentation.steps.last().map(|step| step.moment);
        let (Some(StepMoment::Time(end)), Some(remedy)) = (end, remedies.remedy()) else { return self };
        let advice = Some(format!("**Remedy:** {}", remedy.advice)).filter(|text| fits_step(text));
        let step = story::table(end, &advice.unwrap_or_else(|| format!("**Remedy:** {}.", remedy.fix.title())));
        let scenario = Scenario::parse(&self.scenario.file_name(), &format!("{}{step}", self.scenario.source));
        Self { scenario: scenario.map_or_else(|_| Arc::clone(&self.scenario), Arc::new), ..self }
    }

    /// A session at the start of the failing run.
    #[must_use]
    pub fn session(&self) -> Session {
        Session::new(&self.scenario, self.scenario.seed)
    }
}

/// An added server is named, because later faults and steps refer to it.
fn fault_labels(origin: &Origin, trial: &ScheduleRun) -> Vec<String> {
    let events = trial.session.events().skip(origin.session.events().len());
    let mut added = events.iter().filter_map(|event| match event.kind {
        EventKind::ServerAdded { server, .. } => Some(server),
        _ => None,
    });
    let faults = trial.commands(origin).iter().filter(|timed| is_counted(&timed.command));
    let label = |timed: &TimedCommand| {
        let server = if timed.command.adds_server() { added.next() } else { None };
        server.map_or_else(|| command_label(&timed.command), |server| format!("add the server {server}"))
    };
    faults.map(label).map(|label| trial.session.named(label)).collect()
}

fn fits_step(text: &str) -> bool {
    text.chars().count() <= STEP_TEXT_LIMIT_CHARACTERS
}

fn title(name: Option<&str>, goal: SearchGoal) -> String {
    let named = name.map(|name| format!("{name}: a {}", goal.noun()));
    let named = named.filter(|title| title.chars().count() <= TITLE_LIMIT_CHARACTERS);
    named.unwrap_or_else(|| format!("Found by a search: a {}", goal.noun()))
}

/// How a failure came about.
struct Account {
    summary: String,
    /// For a step that has no room for the summary.
    headline: String,
    steps: Vec<Step>,
}

fn explain(session: &Session, target: &Target, failure: ReachedGoal) -> Account {
    let explanation = match (failure.goal, failure.probe) {
        // A service whose last call has succeeded is down for its other calls.
        (SearchGoal::Outage, Some(probe)) => session
            .explain_operation_from_events(&target.name, probe)
            .or_else(|_| session.explain_from_events(&target.name))
            .ok(),
        (SearchGoal::Divergence, _) => Some(session.explain_divergence_from_events(&target.name)),
        (SearchGoal::Linearizability, _) => Some(session.explain_anomaly_from_events(&target.name)),
        _ => session.explain_from_events(&target.name).ok(),
    };
    let plain = || format!("This is a {}.", failure.goal.noun());
    explanation.map_or_else(
        || Account { summary: plain(), headline: plain(), steps: vec![] },
        |why| Account { summary: why.summary, headline: why.headline, steps: why.steps },
    )
}

fn restore(session: &Session, file: &str) -> Option<String> {
    let mut trial = restoration(&session.world)?;
    while !trial.step() {}
    restored(&trial, file)
}

fn headline(origin: &Origin, goal: SearchGoal, outcome: &str, faults: usize) -> String {
    let earlier = origin.session.command_history();
    let has_earlier = earlier.iter().any(|timed| timed.command.is_fault() && is_counted(&timed.command));
    let noun = if has_earlier { "further fault" } else { "fault" };
    let cause =
        if faults == 0 { format!("Without any {noun}") } else { format!("With {}", counted(faults as u64, noun)) };
    let is_lasting = goal == SearchGoal::Outage && (faults > 0 || has_earlier);
    format!("{cause}, {outcome}{}.", if is_lasting { " after all faults have ended" } else { "" })
}

/// An `[[expect]]` table that holds as long as the run shows the failure.
fn expectation(goal: SearchGoal, file: &str) -> String {
    let keys = goal.sought().expectation.map(|keys| keys.replace("{file}", &toml_string(file)));
    keys.map_or_default(|keys| format!("\n[[expect]]\n{keys}\n"))
}
