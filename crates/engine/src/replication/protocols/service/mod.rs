//! A redundant service: several instances that keep no data, so that one can stand in for another.
//!
//! The plainest form of failover: of two instances one fails, and the other serves. **Active–standby**: the
//! primary serves, the others wait until the coordinator names one of them. **Active–active**: every
//! instance serves, and a client that gets no answer asks another one.
//!
//! **States**: active or not. **Messages**: a client's call and its answer; memberships from the coordinator.
//! **Promises**: while one instance and the coordinator are reachable, calls are served again after the
//! failure is detected. **Does not promise** anything about data: it has none.
//!
//! A service with a queue, a file or traffic takes only its role from here. `world/runtime/calls.rs` serves its calls.

use core::convert::Infallible;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::replication::{
    Answer, ControlPolicy, Directive, Identity, MemberReport, Membership, NoFact, Note, Observed, Out, Position,
    Promises, Protocol, Rank, Request, Stored,
};
use crate::sim::{Durable, NodeId, OperationId, ServerId, Time};

/// Which instances of a service serve.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ServiceMode {
    /// The primary only; the others stand by.
    ActiveStandby,
    /// All of them.
    ActiveActive,
}

/// A service keeps nothing on disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct NoDisk;

impl Stored for NoDisk {}

impl Durable for NoDisk {
    type Record = Infallible;

    fn apply(&mut self, record: Self::Record) {
        match record {}
    }

    fn size_bytes(&self) -> u64 {
        0
    }
}

/// One instance of a service.
#[derive(Clone, Debug)]
pub struct Service {
    identity: Identity<()>,
    mode: ServiceMode,
    /// The coordinator's latest decision that has arrived. Its number and its epoch never decrease.
    membership: Arc<Membership>,
}

impl Service {
    /// The membership that this instance knows.
    #[must_use]
    pub fn membership(&self) -> &Membership {
        &self.membership
    }

    /// Whether this instance is the one that the coordinator named.
    #[must_use]
    pub fn is_primary(&self) -> bool {
        self.membership.primary == Some(self.identity.server)
    }
}

impl Protocol for Service {
    type Settings = ();
    type Variant = ServiceMode;
    type Durable = NoDisk;
    type Message = Infallible;
    type Timer = Infallible;
    type Fact = NoFact;

    const IS_MANAGED: bool = true;
    const KEEPS_FILES: bool = false;
    const SERVICES: &'static [(&'static str, ServiceMode)] =
        &[("active-standby", ServiceMode::ActiveStandby), ("active-active", ServiceMode::ActiveActive)];

    fn title(mode: ServiceMode) -> &'static str {
        match mode {
            ServiceMode::ActiveStandby => "active–standby",
            ServiceMode::ActiveActive => "active–active",
        }
    }

    fn all_answer(mode: ServiceMode) -> bool {
        mode == ServiceMode::ActiveActive
    }

    fn promises(_: &ControlPolicy, (): &()) -> Promises {
        Promises::NONE
    }

    fn rows(control: &ControlPolicy, (): &()) -> Vec<(&'static str, String)> {
        control.unusual_rows()
    }

    fn record_size_bytes(record: &Infallible) -> u64 {
        match *record {}
    }

    fn on_start(identity: Identity<()>, _: &NoDisk, _: &mut Out<Self>) -> Self {
        Self { identity, mode: ServiceMode::ActiveStandby, membership: Arc::default() }
    }

    fn set_policy(&mut self, control: ControlPolicy, (): ()) {
        self.identity.control = control;
    }

    fn with_variant(self, mode: ServiceMode) -> Self {
        Self { mode, ..self }
    }

    fn on_message(&mut self, _: Time, _: ServerId, message: Infallible, _: &mut Out<Self>) {
        match message {}
    }

    fn on_directive(&mut self, _: Time, from: NodeId, directive: Directive, out: &mut Out<Self>) {
        let incarnation = self.identity.incarnation;
        match directive {
            Directive::NewMembership(membership) if membership.number > self.membership.number => {
                let was_primary = self.is_primary();
                let old_epoch = self.membership.epoch;
                debug_assert!(membership.epoch >= old_epoch, "no later decision goes back to an earlier epoch");
                self.membership = membership;
                let epoch = self.membership.epoch;
                if self.is_primary() && !was_primary {
                    out.note(Note::BecamePrimary(epoch));
                } else if was_primary && !self.is_primary() {
                    out.note(Note::SteppedDown { epoch: old_epoch, newer: epoch });
                }
            }
            // Ignore an earlier membership that arrives late.
            Directive::NewMembership(_) => {}
            Directive::Prepare { epoch } => {
                out.report_to(from, MemberReport::Promise { epoch, incarnation, last: Position::default() });
            }
        }
    }

    fn on_client(&mut self, _: Time, client: NodeId, operation: OperationId, _: Request, out: &mut Out<Self>) {
        let serves = Self::all_answer(self.mode) || self.is_primary();
        let answer = if serves { Answer::Served } else { Answer::NotPrimary };
        out.answer(client, operation, answer);
    }

    fn on_timer(&mut self, _: Time, timer: Infallible, _: &mut Out<Self>) {
        match timer {}
    }

    fn on_synced(&mut self, _: Time, _: u64, _: &mut Out<Self>) {}

    fn membership_number(&self) -> u64 {
        self.membership.number
    }

    fn assert_sound(&self) {
        let Membership { number, epoch, primary, .. } = *self.membership;
        assert!(primary.is_none() || number > 0, "no instance is the primary before the coordinator says so");
        assert!(primary.is_none() || epoch.0 > 0, "a primary is named for an epoch");
    }
}

impl Observed for Service {
    fn rank(&self) -> Option<Rank> {
        Some(Rank { is_primary: self.is_primary(), epoch: self.membership.epoch })
    }
}
