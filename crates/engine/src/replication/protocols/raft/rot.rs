//! Bit rot, which the paper leaves out. It is handled as in the other protocols.

use super::leadership::Caller;
use super::{Raft, RaftOut, Record, Rpc, Settings, Timer};
use crate::replication::rot_repair::RotRepair;
use crate::replication::store::{repair, rot};
use crate::replication::{ConsensusLog as _, Copy, FileMap, Identity, Note};
use crate::sim::{FileId, ServerId};

impl Raft {
    /// Answers a read from the state machine.
    pub(super) fn read_applied(&mut self, caller: Caller, file: FileId, out: &mut RaftOut) {
        if !self.serve(caller, file, self.applied.get(&file).cloned(), out) {
            self.repair_from_log(file, out);
        }
    }

    pub(super) fn scrub_next(&mut self, out: &mut RaftOut) {
        let Some(after) = self.scrubber.go_on(&self.identity.control) else { return };
        out.set_timer(after, Timer::Scrub);
        if let Some(file) = self.scrubber.check_next(self.log.files()) {
            self.on_rot_found(file, out);
        }
    }

    pub(super) fn flip_bit(&mut self, file: FileId, bit: u64) {
        if self.applied.get(&file).map(Copy::revision) == self.log.files().get(&file).map(Copy::revision) {
            rot(self.applied.get_mut(&file), bit);
        }
        self.log.rot(file, bit);
    }
}

impl RotRepair for Raft {
    fn identity(&self) -> &Identity<Settings> {
        &self.identity
    }

    fn latest_files(&self) -> &FileMap {
        self.log.files()
    }

    fn logged_copy(&self, file: FileId) -> Option<Copy> {
        self.log.logged_copy(file)
    }

    fn fetch_good_copy(&self, file: FileId, out: &mut RaftOut) {
        for voter in self.log.voters().iter().filter(|voter| voter.server != self.identity.server) {
            out.send(voter.server, self.message(Rpc::FetchCopy(file)));
        }
    }

    fn repair_copy(&mut self, from: ServerId, file: FileId, copy: &Copy, out: &mut RaftOut) -> bool {
        let is_needed = self.log.files().get(&file).is_some_and(|own| own.write == copy.write && !own.is_sound());
        if !is_needed || !copy.is_sound() {
            return false;
        }
        repair(&mut self.applied, file, copy);
        out.note(Note::RotRepaired { file, from });
        self.persist(Record::Repair(file, copy.clone()), out);
        true
    }
}
