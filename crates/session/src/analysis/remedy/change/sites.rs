//! The changes that only a design with tiers, a load balancer or a coordinator on servers can need.

use replicarium_engine::replication::Price;
use replicarium_engine::sim::{ServerId, TierId};
use replicarium_engine::text::listed;
use replicarium_engine::world::{Command, ServiceDescription, ServiceOption, WorldSettings};
use replicarium_scenario::{Override, Scenario};

use super::RemedyChange;
use crate::session::Session;

const COORDINATOR_NODES: u8 = 3;

/// A change of the servers that have a job.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SiteChange {
    /// Add a server in a new zone to the tier with this name.
    OneMoreServer(String),
    /// Add so many servers to this tier of a running cluster.
    AddServers(String, usize),
    /// Give the load balancer of the service with this name a standby on each of these servers.
    StandbyBalancers(String, Vec<ServerId>),
    /// Run the coordinator on three nodes. Those without one of these servers are outside all zones.
    Coordinator(Vec<ServerId>),
}

/// How many of a design's servers may hold what is kept to this tier, or to none.
pub(crate) fn server_count(settings: &WorldSettings, tier: Option<TierId>) -> usize {
    tier.map_or(settings.servers.len(), |tier| settings.tiers.servers(tier).len())
}

pub(crate) fn one_more_server(settings: &WorldSettings, tier: Option<TierId>) -> RemedyChange {
    let in_tier = |tier| RemedyChange::Site(SiteChange::OneMoreServer(settings.tiers.name(tier).to_owned()));
    tier.map_or(RemedyChange::OneMoreServer, in_tier)
}

impl SiteChange {
    /// Those of the servers that could be a standby of a service's balancer, the best first. The best are in its tier and in
    /// a zone without a balancer. The zone matters more only if there is a standby already.
    pub(crate) fn standby_servers(
        session: &Session,
        service: &ServiceDescription,
        servers: impl Iterator<Item = ServerId>,
    ) -> Vec<ServerId> {
        let view = session.view();
        let find = |id| view.servers.iter().find(|server| server.id == id);
        let present: Vec<_> = service.balancers.iter().filter_map(|balancer| find(balancer.server)).collect();
        let Some(first) = present.first() else { return Vec::new() };
        let mut free: Vec<_> = servers.filter(|server| !service.has_balancer_on(*server)).filter_map(find).collect();
        free.sort_by_key(|server| {
            let shares_zone = present.iter().any(|other| other.zone == server.zone);
            (shares_zone && present.len() > 1, server.tier != first.tier, shares_zone)
        });
        free.into_iter().map(|server| server.id).collect()
    }

    /// Three nodes in as many zones as possible, of which as few as possible move. Two zones need a witness outside both.
    pub(crate) fn spread_coordinator(settings: &WorldSettings) -> Option<Self> {
        if settings.coordinator_servers.is_empty() || settings.coordinators > COORDINATOR_NODES {
            return None;
        }
        let zone = |server: ServerId| settings.servers.get(usize::from(server.0) - 1);
        let is_one_zone = settings.servers.iter().all(|other| Some(other) == settings.servers.first());
        let all = (1..).map(ServerId).take(settings.servers.len());
        let mut hosts: Vec<ServerId> = Vec::new();
        for server in settings.coordinator_servers.iter().copied().chain(all) {
            if !hosts.iter().any(|host| *host == server || (!is_one_zone && zone(*host) == zone(server))) {
                hosts.push(server);
            }
        }
        hosts.truncate(COORDINATOR_NODES.into());
        Some(Self::Coordinator(hosts))
    }

    pub(super) fn apply(&self, scenario: &mut Scenario) {
        let (key, servers) = match self {
            Self::AddServers(tier, count) => {
                return (0..*count).for_each(|_| Self::OneMoreServer(tier.clone()).apply(scenario));
            }
            Self::OneMoreServer(name) => {
                let Ok(tier) = scenario.settings.tiers.find(name) else { return };
                RemedyChange::OneMoreServer.apply(scenario);
                let settings = &mut scenario.settings;
                settings.tiers.join(tier, ServerId(u16::try_from(settings.servers.len()).unwrap_or(u16::MAX)));
                (format!("cluster.tiers.{name}"), settings.tiers.servers(tier).to_vec())
            }
            Self::StandbyBalancers(service, standbys) => {
                let Some(index) = scenario.services.iter().position(|one| one.name == *service) else { return };
                let Some(servers) = add_standbys(&mut scenario.services[index].options, standbys) else { return };
                (format!("services[{}].balancer", index + 1), servers)
            }
            Self::Coordinator(hosts) => {
                let nodes = core::mem::replace(&mut scenario.settings.coordinators, COORDINATOR_NODES);
                // By default the number of nodes would shrink with the list of their servers.
                if nodes == COORDINATOR_NODES && hosts.len() < scenario.settings.coordinator_servers.len() {
                    scenario
                        .overrides
                        .push(Override { key: "cluster.coordinators".to_owned(), value: nodes.to_string() });
                }
                if scenario.settings.coordinator_servers == *hosts {
                    return;
                }
                scenario.settings.coordinator_servers.clone_from(hosts);
                ("cluster.coordinator_servers".to_owned(), hosts.clone())
            }
        };
        let names: Vec<String> = servers.iter().map(|server| format!("\"{server}\"")).collect();
        scenario.overrides.push(Override { key, value: format!("[{}]", names.join(", ")) });
    }

    /// The equivalent command in the changed run; none if it should be dropped.
    pub(super) fn translate(&self, mut command: Command) -> Option<Command> {
        match (self, &mut command) {
            (Self::Coordinator(_), Command::PlaceCoordinator { .. }) => return None,
            (
                Self::StandbyBalancers(name, standbys),
                Command::AddService { service, options, .. } | Command::SetService { service, options },
            ) if service == name => drop(add_standbys(options, standbys)),
            _ => {}
        }
        Some(command)
    }

    /// The commands that make it in a running cluster. None if it takes a new run.
    pub(super) fn commands(&self, session: &Session) -> Option<Vec<Command>> {
        match self {
            Self::AddServers(tier, count) => {
                Some(vec![Command::AddServerToTier { tier: tier.clone(), zone: None }; *count])
            }
            Self::StandbyBalancers(service, standbys) => {
                let present = session.world.describe_service(service)?.balancers.into_iter().map(|one| one.server);
                let options = vec![ServiceOption::Balancer(present.chain(standbys.iter().copied()).collect())];
                Some(vec![Command::SetService { service: service.clone(), options }])
            }
            Self::OneMoreServer(_) | Self::Coordinator(_) => None,
        }
    }

    pub(super) const fn price(&self) -> (Price, u8) {
        match self {
            Self::StandbyBalancers(..) => (Price::Disks, 1),
            Self::Coordinator(hosts) if hosts.len() == COORDINATOR_NODES as usize => (Price::Disks, COORDINATOR_NODES),
            Self::OneMoreServer(_) | Self::AddServers(..) => (Price::Machines, 1),
            Self::Coordinator(_) => (Price::Machines, 2),
        }
    }

    pub(super) fn clause(&self) -> String {
        match self {
            Self::OneMoreServer(tier) => format!("add one server in a new zone to the tier {tier}"),
            Self::AddServers(tier, 1) => format!("add a server to the tier {tier}"),
            Self::AddServers(tier, count) => format!("add {count} servers to the tier {tier}"),
            Self::StandbyBalancers(_, servers) => format!("run a standby load balancer on {}", listed(servers)),
            Self::Coordinator(hosts) if hosts.len() == usize::from(COORDINATOR_NODES) => {
                format!("run the coordinator on {}", listed(hosts))
            }
            Self::Coordinator(hosts) => {
                format!("run the coordinator on three nodes, with only {} inside the zones", listed(hosts))
            }
        }
    }

    pub(super) fn cost(&self) -> &'static str {
        match self {
            Self::OneMoreServer(_) => "one more machine",
            Self::AddServers(..) => "more machines",
            Self::StandbyBalancers(..) => "more servers that run the load balancer",
            Self::Coordinator(hosts) if hosts.len() == usize::from(COORDINATOR_NODES) => {
                "more traffic between those servers"
            }
            Self::Coordinator(_) => "a further site for the coordinator",
        }
    }
}

/// Returns the balancer's servers, if the options give it any.
fn add_standbys(options: &mut [ServiceOption], standbys: &[ServerId]) -> Option<Vec<ServerId>> {
    options.iter_mut().find_map(|option| match option {
        ServiceOption::Balancer(servers) if !servers.is_empty() => {
            servers.retain(|server| !standbys.contains(server));
            servers.extend(standbys);
            Some(servers.clone())
        }
        _ => None,
    })
}
