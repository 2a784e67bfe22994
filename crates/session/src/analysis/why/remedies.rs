//! The cheapest change of settings that would have saved a file. It is found by repeating the run with each change, and
//! confirmed in variations of the run's failure.

use std::sync::Arc;

use replicarium_engine::notation::Names;
use replicarium_engine::sim::{EventId, Span};
use replicarium_engine::world::Command;
use replicarium_scenario::{Override, Scenario, TimedCommand};

use super::candidates;
use super::change::{FileCopies, RemedyChange};
use super::evidence::{Evidence, Goal, Told};
use super::setting::settings_for;
use super::symptom::Symptom;
use super::trial::{Outcome, Trial};
use super::variation::{Failure, Layout, Variation};
use super::{EVENTS_BUDGET, Trouble, WhyError};
use crate::analysis::Progress;
use crate::session::{Opening, Session};

/// A change that would have saved the file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remedy {
    /// One change or two, or up to four of a real database.
    pub changes: Vec<RemedyChange>,
    /// The overrides that make the changes; empty if overrides alone can't.
    pub settings: Vec<Override>,
    /// What to change and what it costs, and whether clients then get fewer acks or answers.
    pub sentence: String,
    /// Whether clients lose some of the acks or answers that they got in the original run. A refusal is better than a
    /// false ack, but such a remedy is chosen only if nothing else helps.
    pub withholds: bool,
    /// The result of the same run with the changes.
    pub evidence: Evidence,
    /// Which other runs it was confirmed in: other seeds, and faults that hit what it adds.
    pub confirmation: String,
}

/// The result of a search for a remedy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RemediesFound {
    /// The cheapest remedy, if one was found. It withholds acks only if there is no other.
    pub remedy: Option<Remedy>,
    /// A cheaper remedy that withholds acks, if one was found first.
    pub alternative: Option<Remedy>,
    /// How many runs were made.
    pub runs: usize,
    /// Whether the search found a remedy or tried all candidates.
    pub is_complete: bool,
    /// The result as text.
    pub sentence: String,
}

/// A set of changes that is being tested.
#[derive(Clone, Debug)]
struct Candidate {
    changes: Vec<RemedyChange>,
    /// The scenario with the changes.
    tried: Arc<Scenario>,
    /// None until the changes have saved the file in the original run.
    confirming: Option<Confirming>,
}

/// A remedy that has yet to survive the variations of the failure.
#[derive(Clone, Debug)]
struct Confirming {
    remedy: Remedy,
    layout: Layout,
    /// The next one is last.
    variations: Vec<Variation>,
}

/// A search for a remedy. Each [`Remedies::step`] makes one run, and [`Remedies::go_on`] part of one. It can be dropped
/// or finished early at any time.
#[derive(Clone, Debug)]
pub struct Remedies {
    scenario: Arc<Scenario>,
    names: Names,
    seed: u64,
    /// The user's commands so far. Times count from the start, since a changed run may need longer for its opening.
    commands: Vec<TimedCommand>,
    until: Span,
    goal: Goal,
    failure: Failure,
    /// The responses that clients received for the file in the original run.
    responses: Told,
    /// The sets of changes still to be tried, the next one last.
    waiting: Vec<Vec<RemedyChange>>,
    current: Option<(Box<Candidate>, Trial)>,
    total: usize,
    runs: usize,
    events_left: u64,
    /// Whether the trouble is known to come back under another seed. Only then can other seeds confirm a speculative
    /// change.
    is_reproducible: bool,
    /// How many sets of changes saved the file in the original run, but not in a variation of it.
    lucky: usize,
    remedy: Option<Remedy>,
    /// The cheapest remedy that withholds acks or answers. It is used if there is no other.
    withholding: Option<Remedy>,
}

impl Remedies {
    /// A search for what would have saved a file from what [`Session::why`] explains.
    ///
    /// # Errors
    /// If there is no such file, or nothing is wrong with it.
    pub fn new(session: &Session, file: &str) -> Result<Self, WhyError> {
        let explanation = session.explain_from_events(file)?;
        let trouble = explanation.trouble;
        let scenario = Arc::clone(session.scenario());
        let commands = session.commands_since_entry();
        let planned = scenario.plan.iter().map(|timed| &timed.command);
        let copies = FileCopies::of(&scenario, commands.iter().map(|timed| &timed.command).chain(planned), file);
        let since = explanation.steps.first().map_or(EventId(0), |step| step.event);
        let mut waiting = candidates::helpful(session, file, trouble, copies, since);
        waiting.reverse();
        Ok(Self {
            names: session.names(),
            seed: session.seed(),
            until: session.now().since(session.start()),
            goal: Goal { file: file.to_owned(), symptom: Symptom::of_file(session, file)? },
            failure: Failure::of(session, &explanation, copies.now),
            responses: Told::of(session, file),
            scenario,
            commands,
            total: waiting.len(),
            waiting,
            current: None,
            runs: 0,
            events_left: EVENTS_BUDGET,
            is_reproducible: false,
            lucky: 0,
            remedy: None,
            withholding: None,
        })
    }

    /// Stops the search once its runs have simulated this many events. The default is six million.
    #[must_use]
    pub fn with_limit(self, events: u64) -> Self {
        Self { events_left: events, ..self }
    }

    /// Makes the next run; none once a remedy is found, all changes were tried or the limit is reached.
    pub fn step(&mut self) -> Option<Progress> {
        self.go_on(|| true)
    }

    /// Works on the next run while `has_time` returns true, and stops at its end. Returns none once the search has
    /// ended.
    pub fn go_on(&mut self, has_time: impl FnMut() -> bool) -> Option<Progress> {
        if self.remedy.is_some() || self.events_left == 0 {
            return None;
        }
        let (mut candidate, trial) = match self.current.take() {
            Some(current) => current,
            None => self.begin(self.waiting.last()?.clone()),
        };
        match trial.go_on(&self.goal, has_time) {
            Trial::Ended(outcome) => {
                self.runs += 1;
                let events = outcome.as_ref().map_or(0, |outcome| outcome.session.world.event_count());
                self.events_left = self.events_left.saturating_sub(events);
                if outcome.is_some_and(|outcome| self.judge(&mut candidate, &outcome)) {
                    self.continue_with(candidate);
                } else {
                    self.waiting.pop();
                }
            }
            trial => self.current = Some((candidate, trial)),
        }
        if (self.waiting.is_empty() || self.events_left == 0) && self.remedy.is_none() {
            self.remedy = self.withholding.take();
        }
        Some(self.progress())
    }

    /// Evaluates a run of the candidate. Returns whether it can still become a remedy.
    fn judge(&mut self, candidate: &mut Candidate, outcome: &Outcome) -> bool {
        if let Some(confirming) = &mut candidate.confirming {
            if !self.survives_variation(confirming, outcome) {
                return false;
            }
        } else {
            candidate.confirming = self.propose(candidate, outcome);
        }
        // A client that could not reach the file is not helped by fewer acknowledgements. And any setting that happens
        // to block a write keeps every copy up to date.
        let is_accident = matches!(self.goal.symptom, Symptom::Copy(..))
            && candidate.changes.iter().any(|change| change.is_speculative());
        let may_withhold = self.withholding.is_none()
            && !matches!(self.goal.trouble(), Trouble::Unavailable | Trouble::Failed)
            && !is_accident;
        candidate.confirming.as_ref().is_some_and(|confirming| may_withhold || !confirming.remedy.withholds)
    }

    /// The remedy and the variations to test it in, if the changes saved the file in the original run.
    fn propose(&self, candidate: &Candidate, outcome: &Outcome) -> Option<Confirming> {
        let Candidate { changes, tried, .. } = candidate;
        // Only the changed run has names for the servers that it adds.
        let sentence = outcome.session.named(self.goal.saved(&outcome.session, outcome.is_lasting, self.responses)?);
        let with = Told::of(&outcome.session, &self.goal.file);
        let dropped = self.commands.iter().filter(|timed| self.translate(changes, timed.command.clone()).is_none());
        let commands_skipped = outcome.skipped + dropped.count();
        let price = Told::price(self.responses, with);
        let layout = self.failure.layout(changes, &outcome.session, &self.goal.file);
        let remedy = Remedy {
            changes: changes.clone(),
            settings: self.settings(changes, tried),
            withholds: price.is_some(),
            sentence: [candidates::advice(&self.scenario, changes, &outcome.session, &self.goal.file)]
                .into_iter()
                .chain(price)
                .collect::<Vec<_>>()
                .join(" "),
            evidence: Evidence { sentence, before: self.responses, with, commands_skipped },
            confirmation: outcome.session.named(self.failure.confirmation(&layout)),
        };
        let mut variations = self.failure.variations(&layout);
        if !self.is_reproducible && changes.iter().any(|change| change.is_speculative()) {
            variations.splice(0..0, self.failure.controls(&layout));
        }
        variations.reverse();
        // A setting that refuses every write, even without a fault, is no remedy.
        variations.extend((with.acknowledged == 0).then(|| self.failure.healthy()));
        Some(Confirming { remedy, layout, variations })
    }

    fn survives_variation(&mut self, confirming: &mut Confirming, outcome: &Outcome) -> bool {
        let Some(variation) = confirming.variations.pop() else { return true };
        let responses = || Told::of(&outcome.session, &self.goal.file);
        if !variation.has_change {
            self.is_reproducible = self.goal.recurs(&outcome.session, outcome.is_lasting);
            confirming.variations.retain(|other| other.has_change || !self.is_reproducible);
            let is_viable = self.is_reproducible || confirming.variations.iter().any(|other| !other.has_change);
            if !is_viable {
                // The candidate itself is the last entry in `waiting`.
                let current = self.waiting.pop();
                self.waiting.retain(|changes| !changes.iter().any(|change| change.is_speculative()));
                self.waiting.extend(current);
                self.lucky += 1;
            }
            return is_viable;
        }
        if !variation.has_faults {
            return responses().acknowledged > 0;
        }
        if self.goal.recurs(&outcome.session, outcome.is_lasting) {
            self.lucky += 1;
            return false;
        }
        // Another seed gives the workload other requests, so its counts can't be compared.
        let remedy = &mut confirming.remedy;
        if !remedy.withholds && variation.seed == self.seed && Told::price(self.responses, responses()).is_some() {
            remedy.withholds = true;
            remedy.sentence.push_str(" Some requests fail when the faults also hit the added servers or copies.");
        }
        true
    }

    /// Begins the candidate's next variation, or accepts it if none is left.
    fn continue_with(&mut self, candidate: Box<Candidate>) {
        let Some(Confirming { remedy, layout, variations }) = &candidate.confirming else { return };
        let Some(variation) = variations.last() else {
            self.waiting.pop();
            // A change that the protocol recommends removes the cause, while any other may only narrow the window for
            // it.
            if !candidate.changes.iter().any(|change| change.is_speculative()) {
                self.waiting.retain(|changes| !changes.iter().any(|change| change.is_speculative()));
            }
            *(if remedy.withholds { &mut self.withholding } else { &mut self.remedy }) = Some(remedy.clone());
            return;
        };
        let (changes, scenario) =
            if variation.has_change { (&candidate.changes[..], &candidate.tried) } else { (&[][..], &self.scenario) };
        let plan = self.translate_all(changes, &self.failure.commands(layout, *variation));
        let scenario = Arc::new(Scenario { plan, chaos: None, ..Scenario::clone(scenario) });
        let opening =
            Opening::like_until(&scenario, variation.seed, Vec::new(), self.until + variation.delay).for_experiment();
        self.current = Some((candidate, Trial::Running(Box::new(opening))));
    }

    /// The progress, in sets of changes. The search ends early if it finds a remedy.
    #[must_use]
    pub fn progress(&self) -> Progress {
        Progress { done: self.total - self.waiting.len(), total: self.total }
    }

    /// The result so far.
    #[must_use]
    pub fn finish(&self) -> RemediesFound {
        let is_complete = self.remedy.is_some() || self.waiting.is_empty();
        let prevents = format!("prevents the {}", self.goal.symptom.noun());
        let sentence = match (&self.remedy, is_complete, self.lucky) {
            (Some(remedy), ..) => remedy.sentence.clone(),
            (None, true, 0) => format!("None of the tested changes {prevents}."),
            (None, true, lucky) => format!(
                "None of the tested changes reliably {prevents}. {lucky} of them helped in this run, but not against similar failures or with other seeds."
            ),
            (None, false, _) if self.events_left == 0 => {
                let Progress { done, total } = self.progress();
                format!(
                    "The search reached its limit after testing {done} of {total} changes. None of those {prevents}."
                )
            }
            (None, false, _) => format!("None of the {} changes tested so far {prevents}.", self.progress().done),
        };
        let alternative = self.withholding.clone().filter(|_| self.remedy.is_some());
        let named = |mut remedy: Remedy| {
            for text in [&mut remedy.sentence, &mut remedy.evidence.sentence, &mut remedy.confirmation] {
                self.names.apply_to(text);
            }
            remedy
        };
        let (remedy, alternative) = (self.remedy.clone().map(named), alternative.map(named));
        RemediesFound { remedy, alternative, runs: self.runs, is_complete, sentence: self.names.apply(sentence) }
    }

    /// The equivalent command in the changed run; none if it should be dropped.
    fn translate(&self, changes: &[RemedyChange], command: Command) -> Option<Command> {
        candidates::translate(&self.scenario, changes, &self.goal.file, command)
    }

    fn translate_all(&self, changes: &[RemedyChange], commands: &[TimedCommand]) -> Vec<TimedCommand> {
        candidates::translate_all(&self.scenario, changes, &self.goal.file, commands)
    }

    /// Restarts the original run with some changes.
    fn begin(&self, changes: Vec<RemedyChange>) -> (Box<Candidate>, Trial) {
        let tried = Arc::new(candidates::changed(&self.scenario, &changes, &self.goal.file));
        let opening = Opening::like_until(&tried, self.seed, self.translate_all(&changes, &self.commands), self.until)
            .for_experiment();
        (Box::new(Candidate { changes, tried, confirming: None }), Trial::Running(Box::new(opening)))
    }

    /// The overrides that make the changes; empty if one of the user's commands would have to change too. An override
    /// takes precedence over a `SetPolicy` command for the same rule.
    fn settings(&self, changes: &[RemedyChange], tried: &Scenario) -> Vec<Override> {
        let is_kept = |timed: &TimedCommand| {
            matches!(timed.command, Command::SetPolicy { .. })
                || self.translate(changes, timed.command.clone()).as_ref() == Some(&timed.command)
        };
        if self.commands.iter().all(is_kept) {
            settings_for(changes, &self.scenario, tried, &self.goal.file)
        } else {
            Vec::new()
        }
    }
}
