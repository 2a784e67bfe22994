//! Explains a problem from the events at once, and adds its causes when the reruns have found them.

use replicarium_engine::check::Claim;
use replicarium_engine::sim::{OperationId, Time};
use replicarium_engine::world::EventKind;

use super::attribution::Attribution;
use super::builder::Account;
use super::minimal::Fate;
use super::omissions::{Omissions, SearchEnd};
use super::rerun::Judge;
use super::symptom::{Symptom, subject};
use super::{Explanation, WhyError, mechanism};
use crate::analysis::Progress;
use crate::session::Session;

/// The reruns of a longer run stop soon after its loss, or a few of them would use up the budget.
const WHOLE_RUN_LIMIT_EVENTS: usize = 60_000;
const EVENTS_AFTER_LOSS: usize = 20_000;

/// An incremental [`Session::why`]. It can be dropped at any time.
#[derive(Clone, Debug)]
pub struct CauseSearch {
    problem: Problem,
    account: Account,
    omissions: Option<Box<Omissions>>,
}

/// What is wrong with one file or service.
#[derive(Clone, Debug)]
struct Problem {
    name: String,
    symptom: Symptom,
    /// False if requests for this name failed, and none of them created it.
    exists: bool,
}

impl CauseSearch {
    /// Starts to explain what is wrong with a file or a service now.
    ///
    /// # Errors
    /// If there is no such file, or nothing is wrong with it.
    pub fn new(session: &Session, file: &str) -> Result<Self, WhyError> {
        let name = subject(session, file);
        Ok(Self::for_symptom(session, name, Symptom::for_file(session, name)?))
    }

    /// Starts to explain why an operation failed, or why a read was stale or corrupt.
    ///
    /// # Errors
    ///
    /// If there is no such operation, or it succeeded or is still pending.
    pub fn for_operation(session: &Session, operation: OperationId) -> Result<Self, WhyError> {
        let symptom = Symptom::for_operation(session, operation)?;
        let Some(ending) = symptom.ending() else { return Err(WhyError::NoSuchOperation(operation)) };
        let EventKind::OperationStarted { file, .. } = ending.started.kind else {
            return Err(WhyError::NoSuchOperation(operation));
        };
        Ok(Self::for_symptom(session, session.file_name(file), symptom))
    }

    fn for_symptom(session: &Session, name: &str, symptom: Symptom) -> Self {
        let account = mechanism::explain(session, name, &symptom, &Attribution::default());
        let end = end_of_reruns(session, &symptom, &account.explanation);
        let omissions = omissions_until(session, end, &account.explanation);
        let problem = Problem { name: name.to_owned(), symptom, exists: session.world.group_named(name).is_some() };
        Self { problem, account, omissions: Some(Box::new(omissions)) }
    }

    /// Stops the search once its reruns have simulated this many events. The default is six million.
    #[must_use]
    pub fn with_limit(mut self, events: u64) -> Self {
        if let Some(omissions) = &mut self.omissions {
            omissions.events_left = events;
        }
        self
    }

    /// Works while `has_time` returns true, and always makes some progress. Returns none once the search has ended.
    pub fn go_on(&mut self, mut has_time: impl FnMut() -> bool) -> Option<Progress> {
        let omissions = self.omissions.as_deref_mut()?;
        loop {
            match omissions.step(&self.problem) {
                // The problem needs something that came after the last step of the explanation.
                Some(SearchEnd::NotReproduced) if omissions.end < omissions.original.now() => {
                    let run = &omissions.original;
                    let mut whole = omissions_until(run, run.now(), &self.account.explanation);
                    whole.events_left = omissions.events_left;
                    *omissions = whole;
                }
                Some(end) => {
                    self.account = self.problem.account(omissions, end);
                    self.omissions = None;
                    return None;
                }
                None => {}
            }
            if !has_time() {
                return Some(omissions.progress());
            }
        }
    }

    /// The explanation. Until the search has ended, it is only what the events of the run show, without `causes`.
    #[must_use]
    pub fn explanation(&self) -> &Explanation {
        &self.account.explanation
    }

    /// What the explanation says beyond the sentences of its events. For a failed operation, the claims are about the
    /// moment at which it ended.
    #[must_use]
    pub fn claims(&self) -> &[Claim] {
        &self.account.claims
    }

    pub(super) fn finish(mut self) -> Explanation {
        while self.go_on(|| true).is_some() {}
        self.account.explanation
    }
}

fn omissions_until(session: &Session, end: Time, explanation: &Explanation) -> Omissions {
    Omissions::new(session, end, explanation.steps.iter().map(|step| step.event).collect())
}

fn end_of_reruns(session: &Session, symptom: &Symptom, explanation: &Explanation) -> Time {
    let events = session.events();
    let end = match (symptom.ending(), explanation.steps.last()) {
        (Some(ending), _) => Some(ending.ended.at),
        (None, Some(last)) if symptom.trouble().is_loss() && events.len() > WHOLE_RUN_LIMIT_EVENTS => {
            events.after(last.event).get(EVENTS_AFTER_LOSS).map(|event| event.at)
        }
        _ => None,
    };
    end.unwrap_or(session.now())
}

impl Problem {
    fn account(&self, omissions: &Omissions, end: SearchEnd) -> Account {
        let session = &omissions.original;
        let attribution = Attribution {
            causes: omissions.causes(),
            irrelevant: omissions.irrelevant_faults(),
            progress: Some(omissions.progress()),
            end,
            skips_later_commands: self.symptom.ending().is_none() && omissions.has_later_commands(),
        };
        mechanism::explain(session, &self.name, &self.symptom, &attribution)
    }
}

impl Judge for Problem {
    fn fate(&self, rerun: &Session) -> Option<Fate> {
        if self.exists && rerun.world.group_named(&self.name).is_none() {
            return Some(Fate::Moot);
        }
        Some(if self.symptom.kind().is_in(rerun, &self.name)? { Fate::Recurs } else { Fate::Prevented })
    }

    fn may_come_later(&self) -> bool {
        self.symptom.trouble().is_loss()
    }
}
