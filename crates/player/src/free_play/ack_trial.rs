//! Plays the price of both sides of *Writes wait for acks*: the two waits, and the write that is lost without acks.

use replicarium_engine::sim::{Span, Time};
use replicarium_session::Session;
use replicarium_table::Table;
use replicarium_table::claim::{ClusterFact, Fate, TableClaim};

use super::motion::Motion;
use super::step::{Advice, Step};

#[derive(Clone)]
pub(crate) struct AckTrial {
    /// A copy of the cluster that replays the side without acks.
    session: Session,
    motion: Motion,
    file: String,
    waits: ClusterFact,
}

impl AckTrial {
    /// `session` has played that side to its end.
    pub(super) fn new(mut session: Session, written: Time, file: String, [with_acks, without_acks]: [Span; 2]) -> Self {
        let mut motion = Motion::new(&session);
        motion.stop_at(session.now());
        session.seek(written);
        session.advance(written);
        Self { session, motion, file, waits: ClusterFact::WriteWaits { with_acks, without_acks } }
    }

    pub(super) fn session(&self) -> &Session {
        &self.session
    }

    pub(super) fn is_playing(&self) -> bool {
        self.session.now() < self.motion.end() && self.session.check_room().is_ok()
    }

    /// Lets a frame pass, in which `table` is drawn. Returns whether a new picture is due.
    pub(super) fn tick(&mut self, table: &Table, frame_ms: f64) -> bool {
        if frame_ms.is_infinite() {
            self.session.advance(self.motion.end());
            return true;
        }
        self.is_playing() && (self.motion.tick(&mut self.session, table, frame_ms) || !self.is_playing())
    }

    pub(super) fn claims(&self) -> Vec<TableClaim> {
        let waits = TableClaim::Cluster(self.waits.clone());
        if self.is_playing() {
            return vec![waits];
        }
        vec![TableClaim::Files(vec![self.file.clone()], Fate::WriteLost), waits]
    }

    pub(super) fn advice(&self) -> Advice {
        if self.is_playing() {
            return Advice::hint(
                "This copy of your cluster acknowledges two writes early, and then loses its primary.",
            );
        }
        Advice::with_step("With acks, the write survives the same kill.", "Back to your cluster", Step::EndAttack)
    }
}
