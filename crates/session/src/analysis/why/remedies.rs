//! Tests the remedies for what *why* explains: in the same run, in variations of its failure, and in the experiment.
//!
//! Fewer servers are never proposed, because the run's faults would miss the removed ones. More servers are not
//! proposed against conflicting writes, because they would only change the timing.

use std::ops::ControlFlow;
use std::sync::Arc;

use replicarium_engine::notation::Names;
use replicarium_engine::sim::{EventId, Span, Time};
use replicarium_engine::world::Command;
use replicarium_scenario::{Override, Scenario, TimedCommand};

use super::changed_run::{ChangedRun, Outcome};
use super::evidence::{Evidence, Goal, Told};
use super::symptom::Symptom;
use super::variation::{Layout, OriginalFailure, Split, Variation, elected, onset};
use super::{EVENTS_BUDGET, Explanation, WhyError};
use crate::analysis::Progress;
use crate::analysis::adjustable::holders_before;
use crate::analysis::experiment::settling::settling_time;
use crate::analysis::experiment::{self, LossSearch, Onsets};
use crate::analysis::remedy::{Design, FileCopies, Fix, Requirements, Selection, Verdict, helpful};
use crate::session::patience::client_timeout_limit;
use crate::session::{Opening, Session, Waits};

/// A change that would have saved the file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remedy {
    /// What to change.
    pub fix: Fix,
    /// The overrides that make the changes; empty if overrides alone can't.
    pub settings: Vec<Override>,
    /// Two sentences: what to change, and what that costs, including any acks or answers that clients lose.
    pub sentence: String,
    /// Whether clients lose some of the acks or answers that they got in the original run. A refusal is better than a
    /// false ack, but such a remedy is chosen only if nothing else helps.
    pub withholds: bool,
    /// The result of the same run with the changes.
    pub evidence: Evidence,
    /// Which other runs it was confirmed in: other seeds, and faults that hit what it adds. Its known limits follow.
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
    fix: Fix,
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

/// What is being run for a candidate.
#[derive(Clone, Debug)]
enum Work {
    Run(ChangedRun),
    /// The next variation up to its first fault, to learn which server leads then.
    Aiming(Box<Opening>),
    /// The changed run up to the failure, which has these commands.
    Opening(Box<Opening>, Vec<(Span, Command)>),
    Experiment(Box<LossSearch>),
}

/// A search for a remedy. Each [`Remedies::step`] makes one run, and [`Remedies::go_on`] part of one. It can be dropped
/// or finished early at any time.
#[derive(Clone, Debug)]
pub struct Remedies {
    design: Design,
    names: Names,
    seed: u64,
    requirements: Requirements,
    /// The waits between the user's commands.
    waits: Waits,
    /// The waits between the commands of `failure`, which include the planned ones.
    failure_waits: Waits,
    until: Span,
    goal: Goal,
    failure: OriginalFailure,
    /// The responses that clients received for the file in the original run.
    responses: Told,
    /// A remedy that withholds acks or answers is only its fallback.
    selection: Selection<Remedy>,
    current: Option<(Box<Candidate>, Work)>,
    runs: usize,
    events_left: u64,
    /// Whether the trouble comes back under another seed, once that is known. Only then can other seeds confirm a speculative
    /// change.
    is_reproducible: Option<bool>,
    /// How many sets of changes saved the file in the original run, but not in a variation of it.
    unconfirmed: usize,
}

impl Remedies {
    /// A search for what would have saved a file from what [`Session::why`] explains.
    ///
    /// # Errors
    /// If there is no such file, or nothing is wrong with it.
    pub fn new(session: &Session, file: &str) -> Result<Self, WhyError> {
        let subject = super::symptom::subject(session, file);
        let symptom = Symptom::for_file(session, subject)?;
        let design = Design::new(session, Arc::clone(session.scenario()), session.commands_since_entry(), subject);
        // The faults are aimed at the copies of a service's file.
        let file = design.file.as_str();
        let explanation = Explanation { file: file.to_owned(), ..session.explain_symptom(subject, &symptom) };
        let trouble = explanation.trouble;
        let mut copies = FileCopies::new(&design);
        if let Some(holders) = holders_before(session, file, onset(session, &explanation)) {
            copies.now = u8::try_from(holders.len()).ok();
        }
        let since = explanation.steps.first().map_or(EventId(0), |step| step.event);
        let failure = OriginalFailure::new(session, &explanation, copies.now);
        let settling = settling_time(&session.world);
        let patience = settling + client_timeout_limit(&session.world);
        Ok(Self {
            waits: Waits::new(session, &design.commands, patience),
            failure_waits: Waits::new(session, &failure.commands, patience),
            names: session.names(),
            seed: session.seed(),
            until: session.now().since(session.start()),
            goal: Goal { file: subject.to_owned(), symptom, settling },
            failure,
            responses: Told::new(session, file),
            requirements: Requirements::new(&design, &session.world),
            selection: Selection::new(helpful(&design, session, trouble, copies, since)),
            design,
            current: None,
            runs: 0,
            events_left: EVENTS_BUDGET,
            is_reproducible: None,
            unconfirmed: 0,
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
    pub fn go_on(&mut self, mut has_time: impl FnMut() -> bool) -> Option<Progress> {
        if self.events_left == 0 {
            return None;
        }
        let changes = self.selection.current()?;
        let (mut candidate, mut work) =
            self.current.take().unwrap_or_else(|| self.begin(self.design.fix_from_start(changes)));
        loop {
            work = match work {
                Work::Run(ChangedRun::Ended(outcome)) => {
                    self.runs += 1;
                    let events = outcome.as_ref().map_or(0, |outcome| outcome.session.world.event_count());
                    self.events_left = self.events_left.saturating_sub(events);
                    if outcome.is_some_and(|outcome| self.judge(&mut candidate, &outcome)) {
                        self.continue_with(candidate);
                    } else {
                        self.selection.conclude(Verdict::Fails);
                    }
                    if self.is_reproducible == Some(false) {
                        self.selection.drop_speculative();
                    }
                    break;
                }
                Work::Run(run) => Work::Run(run.step(&self.goal)),
                Work::Aiming(mut opening) => match opening.go_on(|| false) {
                    Ok(None) => Work::Aiming(opening),
                    opened => {
                        let leader = opened
                            .ok()
                            .flatten()
                            .and_then(|opened| elected(&opened.session, &self.design.file, opened.session.now()));
                        let next =
                            candidate.confirming.as_mut().and_then(|confirming| confirming.variations.last_mut());
                        if let Some(variation) = next {
                            variation.leader = leader.or(self.failure.leader);
                        }
                        break self.continue_with(candidate);
                    }
                },
                Work::Opening(mut opening, faults) => match opening.go_on(|| false) {
                    Ok(None) => Work::Opening(opening, faults),
                    Ok(Some(opened)) => {
                        let mut world = opened.session.world;
                        world.silence_clients();
                        let failure = experiment::Failure::from_commands(&world, faults, Onsets::Lagging);
                        Work::Experiment(Box::new(LossSearch::new(&world, &self.goal.file, vec![failure])))
                    }
                    Err(_) => break self.accept(*candidate, false),
                },
                Work::Experiment(mut search) => match search.step(|_| true) {
                    ControlFlow::Break(loss) => break self.accept(*candidate, loss.is_some()),
                    ControlFlow::Continue(()) => Work::Experiment(search),
                },
            };
            if !has_time() {
                self.current = Some((candidate, work));
                break;
            }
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
        let is_accident = matches!(self.goal.symptom, Symptom::Copy(..)) && candidate.fix.is_speculative();
        let may_withhold =
            self.selection.fallback.is_none() && !self.goal.trouble().is_about_availability() && !is_accident;
        candidate.confirming.as_ref().is_some_and(|confirming| may_withhold || !confirming.remedy.withholds)
    }

    /// The remedy and the variations to test it in, if the changes saved the file in the original run.
    fn propose(&self, candidate: &Candidate, outcome: &Outcome) -> Option<Confirming> {
        let fix = &candidate.fix;
        // The faults would hit another share of a smaller cluster, or servers that it lacks.
        if candidate.tried.settings.servers.len() < self.design.scenario.settings.servers.len() {
            return None;
        }
        // Only the changed run has names for the servers that it adds.
        let sentence = outcome.session.named(self.goal.saved(&outcome.session, outcome.is_lasting, self.responses)?);
        let with = Told::new(&outcome.session, &self.design.file);
        let commands_skipped =
            outcome.skipped + self.design.commands.len() - fix.translate(&self.design.commands).len();
        let cost = Told::cost(self.responses, with);
        let layout = self.failure.layout(fix, &outcome.session, &self.design.file);
        if layout.evades_faults || !self.requirements.are_met(&outcome.session.world) {
            return None;
        }
        let remedy = Remedy {
            fix: fix.clone(),
            settings: self.settings(fix).unwrap_or_default(),
            withholds: cost.is_some(),
            sentence: fix.advice(cost.as_deref()),
            evidence: Evidence { sentence, before: self.responses, with, commands_skipped },
            confirmation: outcome.session.named(self.failure.confirmation(&layout)),
        };
        let mut variations = self.failure.variations(&layout);
        if fix.is_speculative() {
            variations.extend(self.failure.rotations());
            if self.is_reproducible.is_none() {
                variations.splice(0..0, self.failure.controls(&layout));
            }
        }
        variations.reverse();
        // A setting that refuses every write, even without a fault, is no remedy.
        variations.extend((with.acknowledged == 0 && self.design.has_file()).then(|| self.failure.healthy()));
        Some(Confirming { remedy, layout, variations })
    }

    fn survives_variation(&mut self, confirming: &mut Confirming, outcome: &Outcome) -> bool {
        let Some(variation) = confirming.variations.pop() else { return true };
        let responses = || Told::new(&outcome.session, &self.design.file);
        if !variation.has_change {
            let recurs = self.goal.recurs(&outcome.session, outcome.is_lasting);
            confirming.variations.retain(|other| other.has_change || !recurs);
            let is_last = confirming.variations.iter().all(|other| other.has_change);
            self.is_reproducible = is_last.then_some(recurs);
            self.unconfirmed += usize::from(is_last && !recurs);
            return recurs || !is_last;
        }
        if !variation.has_faults {
            return responses().acknowledged > 0;
        }
        if self.goal.recurs(&outcome.session, outcome.is_lasting) {
            self.unconfirmed += 1;
            return false;
        }
        // Another seed gives the workload other requests, so its counts can't be compared.
        let is_comparable = variation.seed == self.seed && variation.rotation == 0;
        let remedy = &mut confirming.remedy;
        if !remedy.withholds && is_comparable && Told::cost(self.responses, responses()).is_some() {
            remedy.withholds = true;
            let cost = "failed requests when the faults also hit the added servers or copies";
            remedy.sentence = remedy.fix.advice(Some(cost));
        }
        true
    }

    /// Begins the candidate's next variation, or else its experiment.
    fn continue_with(&mut self, candidate: Box<Candidate>) {
        let Some(Confirming { layout, variations, .. }) = &candidate.confirming else { return };
        let variation = variations.last().copied().unwrap_or(self.failure.original());
        let plan = self.failure.commands(layout, variation);
        let (plan, scenario) = if variation.has_change {
            (candidate.fix.translate(&plan), &candidate.tried)
        } else {
            (plan, &self.design.scenario)
        };
        let opening = |plan, until| Box::new(self.open_variation(scenario, variation.seed, plan, until));
        let work = if variations.is_empty() {
            let is_experiment_due = self.failure.is_loss_to_faults(&plan);
            let Some(Split { before, onset, faults }) = self.failure.split(plan) else {
                let mut candidate = *candidate;
                if is_experiment_due && let Some(Confirming { remedy, .. }) = &mut candidate.confirming {
                    remedy.confirmation.push_str(" Writes at other moments were not tried, and may still be lost.");
                }
                return self.accept(candidate, false);
            };
            Work::Opening(opening(before, onset), faults)
        } else if let Some(first_fault) = self.failure.aims_at_leader(layout, variation) {
            Work::Aiming(opening(plan, first_fault))
        } else {
            Work::Run(ChangedRun::Running(opening(plan, self.until + variation.delay)))
        };
        self.current = Some((candidate, work));
    }

    /// Opens a variation with these commands in place of the scenario's own.
    fn open_variation(&self, scenario: &Scenario, seed: u64, mut commands: Vec<TimedCommand>, until: Span) -> Opening {
        // A plan has fixed times, so it can't wait.
        let plan = if self.failure_waits.is_empty() { std::mem::take(&mut commands) } else { Vec::new() };
        commands.retain(|timed| timed.at <= Time::ZERO + until);
        let scenario = Arc::new(Scenario { plan, chaos: None, ..scenario.clone() });
        Opening::like_until(&scenario, seed, commands, until).with_waits(self.failure_waits.clone()).for_experiment()
    }

    /// `loses_in_flight` is whether the experiment has lost another write to the same faults.
    fn accept(&mut self, candidate: Candidate, loses_in_flight: bool) {
        let Some(Confirming { mut remedy, .. }) = candidate.confirming else { return };
        if loses_in_flight {
            remedy
                .confirmation
                .push_str(" The same faults can still lose a write that is acknowledged just before them.");
        }
        self.selection.conclude(if remedy.withholds { Verdict::Helps(remedy) } else { Verdict::Works(remedy) });
    }

    /// The progress, in sets of changes. The search ends early if it finds a remedy.
    #[must_use]
    pub fn progress(&self) -> Progress {
        self.selection.progress()
    }

    /// The result so far.
    #[must_use]
    pub fn finish(&self) -> RemediesFound {
        let Selection { best, fallback, .. } = &self.selection;
        let has_ended = self.selection.current().is_none();
        let remedy =
            if has_ended || self.events_left == 0 { best.as_ref().or(fallback.as_ref()) } else { best.as_ref() };
        let is_complete = remedy.is_some() || has_ended;
        let prevents = format!("prevents the {}", self.goal.symptom.kind().noun());
        let sentence = match (remedy, is_complete, self.unconfirmed) {
            (Some(remedy), ..) => remedy.sentence.clone(),
            (None, true, 0) => format!("None of the tested changes {prevents}."),
            (None, true, unconfirmed) => format!(
                "None of the tested changes reliably {prevents}. {unconfirmed} of them helped in this run, but other seeds or similar failures did not confirm that."
            ),
            (None, false, _) if self.events_left == 0 => {
                let Progress { done, total } = self.progress();
                format!(
                    "The search reached its limit after testing {done} of {total} changes. None of those {prevents}."
                )
            }
            (None, false, _) => format!("None of the {} changes tested so far {prevents}.", self.progress().done),
        };
        let alternative = if best.is_some() { fallback.clone() } else { None };
        let named = |mut remedy: Remedy| {
            for text in [&mut remedy.sentence, &mut remedy.evidence.sentence, &mut remedy.confirmation] {
                self.names.apply_to(text);
            }
            remedy
        };
        let remedy = remedy.cloned().map(named);
        let alternative = alternative.map(named);
        RemediesFound { remedy, alternative, runs: self.runs, is_complete, sentence: self.names.apply(sentence) }
    }

    /// Restarts the original run with some changes.
    fn begin(&self, fix: Fix) -> (Box<Candidate>, Work) {
        let tried = Arc::new(fix.changed(&self.design.scenario));
        let opening = Opening::like_until(&tried, self.seed, fix.translate(&self.design.commands), self.until)
            .with_waits(self.waits.clone())
            .for_experiment();
        (Box::new(Candidate { fix, tried, confirming: None }), Work::Run(ChangedRun::Running(Box::new(opening))))
    }

    /// None if one of the user's commands would have to change too. An override takes precedence over a `SetPolicy`
    /// command for the same rule.
    fn settings(&self, fix: &Fix) -> Option<Vec<Override>> {
        let mut commands = self.design.commands.clone();
        commands.retain(|timed| !matches!(timed.command, Command::SetPolicy { .. }));
        if fix.translate(&commands) == commands { fix.overrides(&self.design.scenario) } else { None }
    }
}
