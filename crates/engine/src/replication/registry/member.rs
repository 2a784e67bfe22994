//! A protocol on a server: its durable state, and its memory while the server is up.

use super::types::Registered;
use super::{Input, InstanceEffect, Policy};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{
    ConsensusLog, Effect, Epoch, FileMap, Held, Identity, Incarnation, Out, Position, Stored as _, Version,
    VersionVector,
};
use crate::sim::{Durable as _, FileId, ServerId, Time, Volume};

/// One member of a group that runs protocol `P`.
#[derive(Clone, Debug)]
pub struct Member<P: Registered> {
    variant: P::Variant,
    volume: Volume<P::Durable>,
    state: Option<P>,
    /// Empty between inputs. It is reused to avoid an allocation per input.
    buffer: Vec<Effect<P>>,
}

/// Something that runs a protocol's own code.
pub enum Step<'a> {
    Start {
        server: ServerId,
        incarnation: Incarnation,
        policy: &'a Policy,
        members: &'a [ServerId],
        effects: &'a mut Vec<InstanceEffect>,
    },
    Handle(Time, Input<'a>, &'a mut Vec<InstanceEffect>),
    /// The oldest unsynced record reaches the disk, or the page cache.
    Sync {
        is_cached: bool,
    },
}

impl<P: Registered> Member<P> {
    #[inline]
    pub(super) fn step(&mut self, step: Step<'_>) {
        match step {
            Step::Start { server, incarnation, policy, members, effects } => {
                self.start(server, incarnation, policy, members, effects);
            }
            Step::Handle(now, input, effects) => self.handle(now, input, effects),
            Step::Sync { is_cached: false } => self.sync_one(),
            Step::Sync { is_cached: true } => self.cache_one(),
        }
    }

    pub fn new(variant: P::Variant) -> Self {
        Self { variant, volume: Volume::default(), state: None, buffer: Vec::new() }
    }

    /// The memory, while the protocol runs.
    pub fn state(&self) -> Option<&P> {
        self.state.as_ref()
    }

    pub fn start(
        &mut self,
        server: ServerId,
        incarnation: Incarnation,
        policy: &Policy,
        members: &[ServerId],
        effects: &mut Vec<InstanceEffect>,
    ) {
        let mut out = Out::new();
        let identity = Identity { server, incarnation, control: policy.control, settings: P::settings(policy) };
        let mut state = P::on_start(identity, self.volume.durable(), &mut out).with_variant(self.variant);
        if !P::IS_MANAGED {
            state.on_members(members);
        }
        self.state = Some(state);
        self.carry_out(out, effects);
    }

    pub fn handle(&mut self, now: Time, input: Input<'_>, effects: &mut Vec<InstanceEffect>) {
        let Some(state) = &mut self.state else { return };
        let mut out = Out { effects: core::mem::take(&mut self.buffer) };
        match input {
            Input::Arrival { from, message } => {
                if let Some(own) = P::own_message_of(message) {
                    state.on_arrival(from, own, &mut out);
                }
            }
            Input::Message { from, message } => {
                if let Some(own) = P::own_message(message) {
                    state.on_message(now, from, own, &mut out);
                }
            }
            Input::Directive { from, directive } => state.on_directive(now, from, directive, &mut out),
            Input::Client { from, operation, request } => state.on_client(now, from, operation, request, &mut out),
            Input::CausalClient { from, operation, request, context } => {
                state.on_causal_client(now, from, operation, request, context, &mut out);
            }
            Input::ClientWith { from, operation, request, context, options } => {
                state.on_client_with(now, from, operation, request, context, options, &mut out);
            }
            Input::FileName(file, name) => state.on_file_name(file, name),
            Input::Fallbacks(fallbacks) => state.on_fallbacks(fallbacks),
            Input::Timing(timing) => state.on_timing(timing),
            Input::Started(startup) => state.on_started(now, startup, &mut out),
            Input::Operator(request) => state.on_operator(now, request, &mut out),
            Input::Disconnected(peer) => state.on_disconnected(now, peer, &mut out),
            Input::Quiet => state.on_quiet(),
            Input::Wake => state.on_wake(now, &mut out),
            Input::Tick => state.on_tick(now, &mut out),
            Input::Timer(timer) => {
                if let Some(own) = P::own_timer(timer) {
                    state.on_timer(now, own, &mut out);
                }
            }
            Input::PolicyChanged => state.on_policy_changed(now, &mut out),
            Input::Synced => state.on_synced(now, self.volume.synced_count(), &mut out),
            Input::Members(members) => state.on_members(members),
            Input::Lease(clock) => state.on_lease(if broken(Mutation::LeaseFromArrival) { now } else { clock }),
        }
        if cfg!(debug_assertions) {
            state.assert_sound();
        }
        self.carry_out(out, effects);
    }

    fn carry_out(&mut self, mut out: Out<P>, effects: &mut Vec<InstanceEffect>) {
        effects.extend(out.effects.drain(..).map(|effect| match effect {
            Effect::Send { to, message } => InstanceEffect::Send { to, message: P::message(message) },
            Effect::Answer { client, operation, answer } => InstanceEffect::Answer { client, operation, answer },
            Effect::Report { to, report } => InstanceEffect::Report { to, report },
            Effect::SetTimer { after, timer } => InstanceEffect::SetTimer { after, timer: P::timer(timer) },
            Effect::Note(note) => InstanceEffect::Note(note),
            Effect::Fact(fact) => InstanceEffect::Fact(P::fact(fact)),
            Effect::Write(record) => {
                let size_bytes = P::record_size_bytes(&record);
                self.volume.write(record);
                InstanceEffect::Written { size_bytes }
            }
        }));
        self.buffer = out.effects;
    }

    pub fn set_policy(&mut self, policy: &Policy) {
        if let Some(state) = &mut self.state {
            state.set_policy(policy.control, P::settings(policy));
        }
    }

    pub fn sync_one(&mut self) {
        self.volume.sync_one();
    }

    pub(super) fn cache_one(&mut self) {
        self.volume.cache_one();
    }

    pub(super) fn empty_cache(&mut self, is_flushed: bool) {
        self.volume.empty_cache(is_flushed);
    }

    pub(super) fn empty_buffer(&mut self, is_written_out: bool) {
        self.volume.empty_buffer(is_written_out);
    }

    pub(super) fn held_before_cache(&self, file: FileId) -> Option<Held<'_>> {
        Some(self.volume.before_cache()?.held(file))
    }

    pub fn has_unsynced(&self) -> bool {
        self.volume.has_unsynced()
    }

    pub fn crash(&mut self) {
        self.state = None;
        self.volume.crash();
    }

    pub fn rot(&mut self, file: FileId, bit: u64) -> bool {
        let happened = self.volume.durable_mut().rot(file, bit);
        for device in self.volume.earlier_states_mut() {
            device.rot(file, bit);
        }
        if happened && let Some(state) = self.state.as_mut() {
            state.on_rot(file, bit);
        }
        happened
    }

    #[expect(clippy::unused_self, reason = "callers don't know the member's protocol")]
    pub fn has_managed_files(&self) -> bool {
        P::IS_MANAGED && P::KEEPS_FILES
    }

    pub(super) fn files_on_disk(&self) -> Option<&FileMap> {
        self.volume.durable().files()
    }

    pub fn held_on_disk(&self, file: FileId) -> Held<'_> {
        self.volume.durable().held(file)
    }

    pub(super) fn applied_updates(&self, file: FileId) -> Option<u64> {
        self.volume.durable().applied_updates(file)
    }

    pub(super) fn counted_twice(&self, file: FileId) -> Option<crate::sim::OperationId> {
        self.volume.durable().counted_twice(file)
    }

    pub(super) fn has_replaced(&self, file: FileId, write: crate::replication::Revision) -> bool {
        self.volume.durable().has_replaced(file, write)
    }

    pub(super) fn logged_copy(&self, file: FileId) -> Option<crate::replication::Copy> {
        self.volume.durable().logged_copy(file)
    }

    pub(super) fn vector_on_disk(&self, file: FileId, version: Version) -> Option<&VersionVector> {
        self.volume.durable().vector(file, version)
    }

    pub(super) fn files(&self) -> Option<&FileMap> {
        let Some(state) = &self.state else { return self.files_on_disk() };
        state.files()
    }

    pub(super) fn files_shown(&self) -> Option<&FileMap> {
        self.state.as_ref()?.files_shown()
    }

    pub fn log_end_on_disk(&self) -> Option<Position> {
        self.volume.durable().log_end()
    }

    pub fn log_end(&self) -> Option<Position> {
        self.state.as_ref().map_or_else(|| self.log_end_on_disk(), P::log_end)
    }

    pub fn epoch_on_disk(&self) -> Epoch {
        self.volume.durable().epoch()
    }

    pub fn bytes_on_disk(&self) -> u64 {
        self.volume.durable().size_bytes()
    }

    pub fn vote_on_disk(&self) -> Option<ServerId> {
        self.volume.durable().voted_for()
    }

    pub fn consensus_log(&self) -> Option<&dyn ConsensusLog> {
        self.state.as_ref().map_or_else(|| self.volume.durable().consensus_log(), P::consensus_log)
    }
}
