//! Plays the test of a website's puzzle. Each server or zone fails in turn in a copy of the run, until the website fails.

use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_session::Session;
use replicarium_table::Table;
use replicarium_table::claim::guide::{GuideFact, Target};
use replicarium_table::claim::service::ServiceFact;
use replicarium_table::evidence::Evidence;

use super::guide::website::{GuideFrame, Kill, OBSERVATION, with_kill};
use super::motion::Motion;
use crate::free_play::step::{Advice, Step};

/// The kills are played so many times as fast as an experiment.
const SPEED: f64 = 1.6;

#[derive(Clone)]
pub(super) struct KillTest {
    /// Only the last can have failed.
    kills: Vec<Kill>,
    passed: usize,
    session: Session,
    motion: Motion,
}

impl KillTest {
    pub(super) fn new(real: &Session, kills: Vec<Kill>) -> Option<Self> {
        let first = kills.first()?.target;
        let mut test = Self { kills, passed: 0, session: real.clone(), motion: Motion::new(real) };
        test.kill(real, first);
        Some(test)
    }

    fn kill(&mut self, real: &Session, target: Target) {
        self.session = with_kill(real, target);
        self.motion.pause_at(Some(real.now() + OBSERVATION));
    }

    pub(super) fn session(&self) -> &Session {
        &self.session
    }

    pub(super) fn kills(&self) -> Vec<Kill> {
        self.kills.clone()
    }

    pub(super) fn has_passed(&self) -> bool {
        self.passed == self.kills.len()
    }

    pub(super) fn is_playing(&self) -> bool {
        !self.motion.is_paused(self.session.now()) && self.session.check_room().is_ok()
    }

    /// Lets a frame pass, in which `table` is drawn. Returns whether a new picture is due.
    pub(super) fn tick(&mut self, real: &Session, table: &Table, frame_ms: f64) -> bool {
        if frame_ms.is_infinite() {
            while self.is_playing() {
                self.session.advance(self.motion.end());
                self.continue_after_kill(real);
            }
            return true;
        }
        if !self.is_playing() {
            return false;
        }
        let has_changed = self.motion.tick(&mut self.session, table, frame_ms * SPEED);
        if self.is_playing() {
            return has_changed;
        }
        self.continue_after_kill(real);
        true
    }

    fn continue_after_kill(&mut self, real: &Session) {
        if self.kills[self.passed].trouble.is_some() {
            return;
        }
        self.passed += 1;
        if let Some(next) = self.kills.get(self.passed) {
            self.kill(real, next.target);
        }
    }

    pub(super) fn moment(&self) -> GuideFrame {
        let Kill { target, sample, trouble } = &self.kills[self.passed];
        let mut samples: Vec<_> = self.kills[..self.passed].iter().map(|kill| kill.sample.clone()).collect();
        if self.is_playing() {
            let evidence = Evidence { samples, live: Some(sample.title.clone()), are_tests: true, stale_read: None };
            let advice = Advice::hint(match target {
                Target::Server(_) => "Each server is killed in its own copy of your cluster.",
                Target::Zone(_) => "Each zone is switched off in its own copy of your cluster.",
            });
            return GuideFrame::new(ServiceFact::Guide(GuideFact::Killing(*target)), advice, evidence);
        }
        samples.push(sample.clone());
        let fact = match trouble {
            Some(ServiceVerdict::Overloaded) => GuideFact::WouldOverload(*target),
            _ => GuideFact::WouldStop(*target),
        };
        let advice =
            Advice::with_step("This is a copy of your cluster. What does it lack?", "Try again", Step::EndAttack);
        GuideFrame::new(ServiceFact::Guide(fact), advice, Evidence { samples, are_tests: true, ..Evidence::default() })
    }
}
