//! What the caption says about a service.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{Command, EventKind, ServiceOption};
use replicarium_session::Session;
use replicarium_stage::words::short_name;

use super::guide::GuideFact;
use super::{full_or, server_names};
use crate::grid::service::{InstanceState, Service, title};
use crate::origin::given;
use crate::verdicts::{Outage, Verdict};
use crate::website::WEBSITE;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ServiceFact {
    Down,
    AwaitsFailover {
        has_visitors: bool,
    },
    Starting,
    NoBalancer,
    LacksFile(String),
    /// The active instances on these servers can't read the file, and the others can.
    PartlyLacksFile(String, Vec<ServerId>),
    /// The visitors can't reach these active instances.
    CutOff(Vec<ServerId>),
    Overloaded {
        active: Vec<ServerId>,
        has_standby: bool,
    },
    /// It was a standby when the last action struck the active instance.
    TookOver(ServerId),
    /// It has started since the last action struck the active instance.
    Replaced(ServerId),
    /// The last action has made these share the load.
    Shared(Vec<ServerId>),
    Reads(ReadTarget),
    /// No instance is active while one hands over to another, and the calls wait.
    HandsOver,
    Runs {
        active: Vec<ServerId>,
        standbys: Vec<ServerId>,
    },
    Guide(GuideFact),
}

impl ServiceFact {
    pub fn new(service: &Service, verdict: &Verdict, session: &Session) -> Self {
        let active = service.servers(InstanceState::Active);
        let standbys = service.servers(InstanceState::Standby);
        match &verdict.outage {
            Some(Outage::Starting) => Self::Starting,
            Some(Outage::NoBalancer) => Self::NoBalancer,
            Some(Outage::Other) => Self::Down,
            Some(Outage::FailingOver) => Self::AwaitsFailover { has_visitors: service.calls_per_second > 0 },
            Some(Outage::LacksFile { .. }) if verdict.is_partly_down() => {
                let failing = verdict.active.iter().copied().filter(|server| verdict.lacks_file_on(*server));
                Self::PartlyLacksFile(service.reads.clone().unwrap_or_default(), failing.collect())
            }
            Some(Outage::LacksFile { .. }) => Self::LacksFile(service.reads.clone().unwrap_or_default()),
            Some(Outage::CutOff(servers)) => Self::CutOff(servers.clone()),
            None if verdict.is_overloaded() => Self::Overloaded { active, has_standby: !standbys.is_empty() },
            None if active.is_empty() => Self::HandsOver,
            None => match given(session).next_back() {
                Some(Command::SetService { service: name, options }) if *name == service.name => match options[..] {
                    [ServiceOption::ReadFrom(_)] => Self::Reads(service.read_from),
                    [ServiceOption::Mode(_)] if active.len() > 1 => Self::Shared(active),
                    _ => Self::Runs { active, standbys },
                },
                _ => Self::succession(service, session).unwrap_or(Self::Runs { active, standbys }),
            },
        }
    }

    /// Who has taken the place of an active instance that the last action has struck.
    pub fn succession(service: &Service, session: &Session) -> Option<Self> {
        let last = session.commands()[..session.given()].last().filter(|last| last.command.is_fault())?;
        let [active] = service.servers(InstanceState::Active)[..] else { return None };
        let own_group = session.world().group_of(service.id).filter(|_| !service.shares_load)?;
        let incidents = session.events().incidents();
        let mut is_new = false;
        for event in &incidents[incidents.partition_point(|event| event.at < last.at)..] {
            match event.kind {
                EventKind::InstancesPlaced { file, .. } if file == service.id => is_new = true,
                EventKind::Promoted { server, group, .. } if group == own_group && server == active => {
                    return Some(if is_new { Self::Replaced(active) } else { Self::TookOver(active) });
                }
                _ => {}
            }
        }
        None
    }

    pub(super) fn is_trouble(&self) -> bool {
        match self {
            Self::Guide(fact) => fact.is_trouble(),
            _ => matches!(
                self,
                Self::Down
                    | Self::NoBalancer
                    | Self::LacksFile(_)
                    | Self::PartlyLacksFile(..)
                    | Self::CutOff(_)
                    | Self::Overloaded { .. }
            ),
        }
    }

    /// Whether no visitor gets a page, if only for a moment.
    pub(super) fn is_outage(&self) -> bool {
        matches!(
            self,
            Self::Down
                | Self::NoBalancer
                | Self::LacksFile(_)
                | Self::CutOff(_)
                | Self::AwaitsFailover { .. }
                | Self::Starting
        )
    }

    pub(super) fn words(&self, name: &str) -> String {
        let subject = title(name);
        match self {
            Self::Guide(fact) => fact.words(),
            Self::Starting => format!("{subject} is starting."),
            Self::Down => format!("{subject} is down."),
            Self::NoBalancer => format!("{subject} is down.\nNo load balancer is running."),
            Self::AwaitsFailover { has_visitors: true } => "Visitors wait until the silence is noticed.".to_owned(),
            Self::AwaitsFailover { .. } => "The standby takes over once the silence is noticed.".to_owned(),
            Self::LacksFile(file) => full_or(
                format!("{subject} is down, because it can't read {}.", short_name(file)),
                format!("{subject} is down.\nIt can't read its file."),
            ),
            Self::PartlyLacksFile(file, servers) => {
                format!("Some visitors get no page.\n{} can't read {}.", server_names(servers), short_name(file))
            }
            Self::CutOff(servers) => full_or(
                format!("{subject} is down for its visitors, who can't reach {}.", server_names(servers)),
                format!("{subject} is down for its visitors.\nThey can't reach it."),
            ),
            // No instance is active while one hands over to another.
            Self::Overloaded { active, .. } if name != WEBSITE || active.is_empty() => {
                format!("{subject} is overloaded.")
            }
            Self::Overloaded { active, has_standby: true } if active.len() == 1 => {
                format!("Visitors queue at {}, while the standby does nothing.", active[0])
            }
            Self::Overloaded { active, .. } => format!("More visitors come than {} can serve.", server_names(active)),
            Self::TookOver(server) => format!("The standby on {server} took over.\nThat is a failover."),
            Self::Replaced(server) => full_or(
                format!("{subject} was down until a new instance started on {server}."),
                format!("{subject} was down.\nA new instance runs on {server}."),
            ),
            Self::Shared(servers) => {
                format!("{} share the visitors.\nThat is redundancy for speed.", server_names(servers))
            }
            Self::Reads(ReadTarget::Primary) => "Each instance reads from the primary.".to_owned(),
            Self::Reads(ReadTarget::Nearest) => "Each instance reads the nearest copy.".to_owned(),
            Self::Reads(ReadTarget::Any) => "Each instance reads any copy.".to_owned(),
            Self::HandsOver => format!("{subject} is moving to another server."),
            Self::Runs { active, standbys } => {
                let runs = format!("{subject} runs on {}", server_names(active));
                match standbys.len() {
                    0 => format!("{runs}."),
                    1 => full_or(format!("{runs}, and {} stands by.", standbys[0]), format!("{runs}.")),
                    _ => full_or(format!("{runs}, and {} stand by.", server_names(standbys)), format!("{runs}.")),
                }
            }
        }
    }
}
