//! One instance of a load balancer. It shares an address with the others as in VRRP (RFC 9568).
//!
//! **The address.** Its holder sends heartbeats to the other instances, and announces it to the visitors, who follow the
//! latest announcement. A standby takes the address after a timeout without a heartbeat. Of two holders that hear each
//! other, the later one in the list yields. No instance takes the address from a holder that it hears.
//!
//! **The targets.** Every instance checks the service's instances itself, so a standby's list is ready. If none is
//! healthy, it keeps its last list, since the fault may be in its own links.

use litemap::LiteMap;

use crate::client::{Attempt, Route};
use crate::replication::{BalancerMessage, Incarnation};
use crate::sim::{NodeId, OperationId, ServerId, Span, Time};

/// An announcement can be lost, or be overtaken by that of an instance that has yielded since.
const ANNOUNCEMENT_INTERVAL: Span = Span::from_millis(1_000);

/// What an operator has told every instance.
#[derive(Clone, Debug)]
pub(crate) struct BalancerConfig {
    /// The servers of the balancer's instances, by priority.
    pub peers: Vec<ServerId>,
    /// The servers that should run the service.
    pub placed: Vec<ServerId>,
    /// The other servers that still have an instance of it. They are targets only while no placed one is healthy.
    pub surplus: Vec<ServerId>,
    /// How long a holder or a target may be silent.
    pub timeout: Span,
    /// The time between two heartbeats, and between two checks.
    pub interval: Span,
}

impl BalancerConfig {
    fn rank(&self, server: ServerId) -> usize {
        self.peers.iter().position(|peer| *peer == server).unwrap_or(self.peers.len())
    }

    /// Each standby waits longer than the one before it, so that it hears of that one's takeover in time.
    pub fn takeover_time(&self, server: ServerId) -> Span {
        self.timeout + self.interval.times(2 * self.rank(server).saturating_sub(1) as u64)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum BalancerEffect {
    Send {
        to: ServerId,
        message: BalancerMessage,
    },
    /// Tell every visitor that the address is here.
    Announce,
    TookAddress,
    Yielded {
        to: ServerId,
    },
    TargetsChanged(Vec<ServerId>),
}

#[derive(Clone, Copy, Debug)]
enum Role {
    Holder { announced_at: Time },
    Standby { heard_at: Time },
}

/// A call from a visitor.
#[derive(Clone, Copy, Debug)]
pub(crate) struct IncomingCall {
    pub operation: OperationId,
    pub client: NodeId,
    /// When its client gives up.
    pub deadline: Time,
    /// How long an instance may have it without being in doubt.
    pub patience: Span,
}

#[derive(Clone, Copy, Debug)]
struct ForwardedCall {
    client: NodeId,
    deadline: Time,
    target: ServerId,
    /// When that target first got it.
    since: Time,
}

#[derive(Clone, Debug)]
pub(crate) struct Balancer {
    server: ServerId,
    pub incarnation: Incarnation,
    /// When its next tick is due. An earlier timer is that of a former instance on its server.
    pub next_tick: Time,
    role: Role,
    /// When each active instance of the service last passed a check.
    healthy: LiteMap<ServerId, Time>,
    targets: Vec<ServerId>,
    route: Route,
    calls: LiteMap<OperationId, ForwardedCall>,
}

impl Balancer {
    /// A standby, which uses these targets until its checks have found others.
    pub fn new(now: Time, server: ServerId, incarnation: Incarnation, mut targets: Vec<ServerId>) -> Self {
        targets.sort_unstable();
        Self {
            server,
            incarnation,
            next_tick: now,
            role: Role::Standby { heard_at: now },
            healthy: LiteMap::new(),
            targets,
            route: Route::default(),
            calls: LiteMap::new(),
        }
    }

    pub fn holds_address(&self) -> bool {
        matches!(self.role, Role::Holder { .. })
    }

    pub fn targets(&self) -> &[ServerId] {
        &self.targets
    }

    pub fn take_address(&mut self, now: Time, effects: &mut Vec<BalancerEffect>) {
        effects.push(BalancerEffect::TookAddress);
        self.announce(now, effects);
    }

    fn announce(&mut self, now: Time, effects: &mut Vec<BalancerEffect>) {
        self.role = Role::Holder { announced_at: now };
        effects.push(BalancerEffect::Announce);
    }

    pub fn on_tick(&mut self, now: Time, config: &BalancerConfig, effects: &mut Vec<BalancerEffect>) {
        let is_alone = config.peers.len() == 1;
        match self.role {
            Role::Standby { heard_at } if is_alone || now.since(heard_at) >= config.takeover_time(self.server) => {
                self.take_address(now, effects);
            }
            Role::Holder { announced_at } if now.since(announced_at) >= ANNOUNCEMENT_INTERVAL => {
                self.announce(now, effects);
            }
            Role::Standby { .. } | Role::Holder { .. } => {}
        }
        if self.holds_address() {
            let others = config.peers.iter().filter(|peer| **peer != self.server);
            effects.extend(others.map(|&to| BalancerEffect::Send { to, message: BalancerMessage::Heartbeat }));
        }
        let checked = config.placed.iter().chain(&config.surplus);
        effects.extend(checked.map(|&to| BalancerEffect::Send { to, message: BalancerMessage::HealthCheck }));
        self.healthy.retain(|_, passed_at| now.since(*passed_at) < config.timeout);
        self.update_targets(config, effects);
        self.calls.retain(|_, call| now <= call.deadline);
    }

    pub fn on_message(
        &mut self,
        now: Time,
        from: ServerId,
        message: BalancerMessage,
        config: &BalancerConfig,
        effects: &mut Vec<BalancerEffect>,
    ) {
        let is_from_peer = config.peers.contains(&from);
        match (message, self.role) {
            (BalancerMessage::Heartbeat, Role::Standby { .. }) if is_from_peer => {
                self.role = Role::Standby { heard_at: now };
            }
            (BalancerMessage::Heartbeat, Role::Holder { .. }) if config.rank(from) < config.rank(self.server) => {
                self.role = Role::Standby { heard_at: now };
                effects.push(BalancerEffect::Yielded { to: from });
                effects.push(BalancerEffect::Send { to: from, message: BalancerMessage::Yielded });
            }
            (BalancerMessage::Heartbeat | BalancerMessage::Yielded, Role::Holder { .. }) => self.announce(now, effects),
            (BalancerMessage::HealthReport { takes_calls: true }, _) => {
                self.healthy.insert(from, now);
            }
            (BalancerMessage::HealthReport { takes_calls: false }, _) => {
                self.healthy.remove(&from);
            }
            _ => {}
        }
    }

    fn update_targets(&mut self, config: &BalancerConfig, effects: &mut Vec<BalancerEffect>) {
        let mut targets: Vec<ServerId> = self.healthy.keys().copied().collect();
        if targets.iter().any(|server| config.placed.contains(server)) {
            targets.retain(|server| config.placed.contains(server));
        }
        if !targets.is_empty() && targets != self.targets {
            self.targets.clone_from(&targets);
            effects.push(BalancerEffect::TargetsChanged(targets));
        }
    }

    /// The instance to which a call goes. None if the address is not here, so that the call gets no answer.
    pub fn forward(&mut self, now: Time, call: IncomingCall) -> Option<ServerId> {
        if !self.holds_address() {
            return None;
        }
        let earlier = self.calls.get(&call.operation).copied();
        let target = match earlier {
            Some(ForwardedCall { target, since, .. }) => {
                let last = Attempt { server: target, may_be_queued: now.since(since) < call.patience };
                Route::retry(&self.targets, call.operation, last)
            }
            None => self.route.first(&self.targets),
        }?;
        let since = earlier.filter(|earlier| earlier.target == target).map_or(now, |earlier| earlier.since);
        self.calls
            .insert(call.operation, ForwardedCall { client: call.client, deadline: call.deadline, target, since });
        Some(target)
    }

    /// The client that waits for an answer, unless that has had one through this instance.
    pub fn on_answer(&mut self, call: OperationId) -> Option<NodeId> {
        self.calls.remove(&call).map(|call| call.client)
    }

    /// The client of a call that a standby instance has turned away. Its next attempt goes to another target.
    pub fn on_refusal(&mut self, call: OperationId) -> Option<NodeId> {
        let call = self.calls.get_mut(&call)?;
        call.since = Time::ZERO;
        Some(call.client)
    }
}
