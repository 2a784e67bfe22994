//! The options of a service, and their limits.

use core::fmt;
use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::error::{BALANCER_SERVERS_LIMIT, BALANCER_TIMEOUT_MIN, CALLS_PER_SECOND_LIMIT, CommandError, QUEUE_LIMIT};
use crate::client::ReadTarget;
use crate::notation::{WAIT_LIMIT, exact};
use crate::replication::{ProtocolKind, counted};
use crate::sim::{ServerId, Span};
use crate::text::listed;

/// How many calls can wait at an instance by default.
pub(crate) const DEFAULT_QUEUE: u16 = 20;

/// One option of a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub enum ServiceOption {
    /// Which instances serve, as [`ProtocolKind::service`] returns it. The default is active–standby.
    Mode(ProtocolKind),
    /// The file that each call reads and returns. By default there is none.
    Reads(Option<String>),
    /// Which copy of that file it reads. The default is the primary's.
    ReadFrom(ReadTarget),
    /// The calls per second that one instance can serve. By default there is no limit.
    Capacity(Option<u32>),
    /// How many calls can wait at an instance. The default is 20.
    Queue(u16),
    /// The name of the tier to which its instances are kept. By default they may run on any server.
    Tier(Option<String>),
    /// The servers of its load balancer, by priority. One holds the address, and the others stand by. By default there
    /// are none, and the visitors' router, which never fails, spreads the calls.
    Balancer(Vec<ServerId>),
    /// How long the balancer waits for a silent holder of the address, and for a silent instance of the service. By
    /// default that is as long as the coordinator takes to suspect a server.
    BalancerTimeout(Span),
}

impl ServiceOption {
    /// The mode in which one instance serves, and the others stand by.
    #[must_use]
    pub fn active_standby() -> Self {
        Self::Mode(ProtocolKind::service_mode(false))
    }

    /// The mode in which all instances share the load.
    #[must_use]
    pub fn active_active() -> Self {
        Self::Mode(ProtocolKind::service_mode(true))
    }

    /// Checks what doesn't depend on the cluster.
    ///
    /// # Errors
    /// If its value is out of range.
    pub fn check(&self) -> Result<(), CommandError> {
        match *self {
            Self::Mode(protocol) if protocol.keeps_files() => Err(CommandError::BadMode),
            Self::Capacity(Some(rate)) if !(1..=CALLS_PER_SECOND_LIMIT).contains(&rate) => {
                Err(CommandError::BadCapacity(rate))
            }
            Self::Balancer(ref servers)
                if servers.len() > BALANCER_SERVERS_LIMIT
                    || servers.iter().collect::<BTreeSet<_>>().len() < servers.len() =>
            {
                Err(CommandError::BadBalancerServers)
            }
            Self::BalancerTimeout(timeout) if !(BALANCER_TIMEOUT_MIN..=WAIT_LIMIT).contains(&timeout) => {
                Err(CommandError::BadBalancerTimeout)
            }
            Self::Queue(length) if length > QUEUE_LIMIT => Err(CommandError::BadQueue(length)),
            _ => Ok(()),
        }
    }
}

impl ProtocolKind {
    /// The mode of a service in which all instances answer, or the one in which only its primary does.
    #[expect(clippy::missing_panics_doc, reason = "the registry has both modes")]
    #[must_use]
    pub fn service_mode(all_answer: bool) -> Self {
        let mut modes = Self::service_words().filter_map(Self::service);
        modes.find(|mode| mode.all_answer() == all_answer).expect("the registry has both modes")
    }
}

/// What the service then does, as a predicate.
impl fmt::Display for ServiceOption {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Mode(protocol) => write!(formatter, "is {}", protocol.title()),
            Self::Reads(Some(file)) => write!(formatter, "reads {file}"),
            Self::Reads(None) => write!(formatter, "reads no file"),
            Self::Balancer(servers) if servers.is_empty() => write!(formatter, "has no load balancer"),
            Self::Balancer(servers) => write!(formatter, "has a load balancer on {}", listed(servers)),
            Self::BalancerTimeout(timeout) => write!(formatter, "has a balancer timeout of {}", exact(*timeout)),
            Self::Tier(Some(tier)) => write!(formatter, "runs in the tier {tier}"),
            Self::Tier(None) => write!(formatter, "may run on any server"),
            Self::ReadFrom(ReadTarget::Primary) => write!(formatter, "reads from the primary"),
            Self::ReadFrom(ReadTarget::Nearest) => write!(formatter, "reads the nearest copy"),
            Self::ReadFrom(ReadTarget::Any) => write!(formatter, "reads any copy"),
            Self::Capacity(Some(rate)) => {
                write!(formatter, "serves {} per second on each instance", counted(u64::from(*rate), "call"))
            }
            Self::Capacity(None) => write!(formatter, "has no limit on its calls"),
            Self::Queue(length) => {
                write!(formatter, "lets {} wait at each instance", counted(u64::from(*length), "call"))
            }
        }
    }
}
