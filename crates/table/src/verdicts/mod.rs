//! The engine's verdict on each service. Every row, caption, mark and piece of advice about a service comes from here.
//!
//! A verdict takes trials, which take longer than a frame. So it is kept while its basis stays the same.

mod basis;
mod cure;

use std::cell::RefCell;
use std::rc::Rc;

use replicarium_engine::sim::{ServerId, Span, Time};
use replicarium_engine::world::ledger::{ServiceRecovery, ServiceRow, ServiceVerdict, SinglePoint};
use replicarium_engine::world::{Advice, BalancerView, Command, Duty, ServerStatus, View};
use replicarium_session::Session;

use self::basis::Basis;
use crate::callers::{is_cut_from_callers, is_cut_from_visitors};

/// Queues drain and routers learn after a change of the basis. So a verdict is tried again after this time, and then
/// ever more rarely, but at least after the longest.
const SHORTEST_LIFE: Span = Span::from_millis(250);
const LONGEST_LIFE: Span = Span::from_millis(4_000);

/// Why a service is down, as far as a picture can show it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outage {
    /// It has just been added.
    Starting,
    /// A standby is going to end it.
    FailingOver,
    /// The active instances can't read its file, except for these.
    LacksFile {
        answering: Vec<ServerId>,
    },
    /// The visitors can't reach these active instances.
    CutOff(Vec<ServerId>),
    /// No instance of its load balancer is running.
    NoBalancer,
    Other,
}

/// The verdict on one service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Verdict {
    pub row: ServiceRow,
    /// None unless it is down.
    pub outage: Option<Outage>,
    /// The active instances that its visitors can reach.
    pub active: Vec<ServerId>,
    pub standbys: Vec<ServerId>,
    /// The engine's advice against an outage or an overload. If there are several steps, they help only together.
    pub cure: Vec<Advice>,
}

/// The verdicts on the services of a run at one moment.
#[derive(Clone, Debug, Default)]
pub struct Verdicts(Option<Rc<Tried>>);

#[derive(Debug)]
struct Tried {
    all: Vec<Verdict>,
    basis: Basis,
    /// Since when the basis is known to be the same.
    since: Time,
    at: Time,
    /// The commands that were tried against a single point of failure.
    reliefs: RefCell<Vec<Relief>>,
}

#[derive(Debug)]
struct Relief {
    command: Command,
    server: ServerId,
    helps: bool,
}

impl PartialEq for Verdicts {
    fn eq(&self, other: &Self) -> bool {
        self.all() == other.all()
    }
}

impl Eq for Verdicts {}

impl Verdicts {
    /// The verdicts of a run that is now as `view` shows it.
    #[must_use]
    pub fn new(session: &Session, view: &View) -> Self {
        Self::default().updated(session, view)
    }

    /// The same, but without new trials if these verdicts still hold.
    #[must_use]
    pub fn updated(&self, session: &Session, view: &View) -> Self {
        if view.services.is_empty() {
            return Self::default();
        }
        let now = session.now();
        let basis = Basis::new(session, view);
        let since = match &self.0 {
            Some(earlier) if earlier.basis == basis && earlier.at <= now => {
                if !earlier.has_expired(now) && !earlier.is_overtaken(session) {
                    return self.clone();
                }
                earlier.since
            }
            _ => now,
        };
        let all = session.service_rows().into_iter().map(|row| Verdict::new(row, session, view)).collect();
        Self(Some(Rc::new(Tried { all, basis, since, at: now, reliefs: RefCell::default() })))
    }

    /// Whether [`Self::updated`] would run no trial.
    pub fn are_current(&self, session: &Session) -> bool {
        if session.world().service_names().next().is_none() {
            return true;
        }
        let Some(tried) = &self.0 else { return false };
        let now = session.now();
        tried.at <= now
            && !tried.has_expired(now)
            && !tried.basis.has_race()
            && tried.basis == Basis::new(session, &session.view())
    }

    /// Whether they are due to be tried again, even if the cluster has not changed.
    pub fn have_expired(&self, now: Time) -> bool {
        self.0.as_ref().is_some_and(|tried| tried.has_expired(now) || tried.is_about_to_recover())
    }

    /// Each service's line in the ledger.
    pub fn rows(&self) -> impl Iterator<Item = &ServiceRow> {
        self.all().iter().map(|verdict| &verdict.row)
    }

    pub fn all(&self) -> &[Verdict] {
        self.0.as_ref().map_or(&[], |tried| &tried.all)
    }

    pub fn get(&self, service: &str) -> Option<&Verdict> {
        self.all().iter().find(|verdict| verdict.row.name == service)
    }

    /// Whether the kill of a service's single point of failure would do less harm after a command.
    pub fn is_relief(&self, session: &Session, service: &str, point: &SinglePoint, command: &Command) -> bool {
        let Some(tried) = &self.0 else { return false };
        let mut reliefs = tried.reliefs.borrow_mut();
        if let Some(known) = reliefs.iter().find(|known| known.command == *command && known.server == point.server) {
            return known.helps;
        }
        let helps = cure::is_relief(session, service, point, command);
        reliefs.push(Relief { command: command.clone(), server: point.server, helps });
        helps
    }

    pub fn tried_at(&self) -> Option<Time> {
        self.0.as_ref().map(|tried| tried.at)
    }
}

impl Tried {
    /// Only the calls are tried again, which is much quicker than the kills and the repairs.
    fn is_overtaken(&self, session: &Session) -> bool {
        let has_changed = |verdict: &Verdict| match session.world().service_trouble(&verdict.row.name) {
            Some(trouble) => trouble.verdict != verdict.row.verdict,
            None => !verdict.serves_all(),
        };
        self.basis.has_race() && self.all.iter().any(has_changed)
    }

    /// An outage that a racing request will end is over before any event shows it.
    fn is_about_to_recover(&self) -> bool {
        self.basis.has_race() && self.all.iter().any(|verdict| verdict.row.recovery == Some(ServiceRecovery::ByItself))
    }

    fn has_expired(&self, now: Time) -> bool {
        let age = self.at.since(self.since);
        now >= self.at + (age + age + age).clamp(SHORTEST_LIFE, LONGEST_LIFE)
    }
}

impl Verdict {
    fn new(row: ServiceRow, session: &Session, view: &View) -> Self {
        let world = session.world();
        let service = world.describe_service(&row.name).expect("a row is about a service");
        let (unreachable, active): (Vec<ServerId>, Vec<ServerId>) =
            service.active.iter().partition(|server| is_cut_from_callers(**server, &service, view));
        // A lone instance that replaces a killed one is no standby, although it begins as one.
        let standbys = if service.wanted == Some(1) { Vec::new() } else { standbys(&row.name, view) };
        let is_running = |balancer: &BalancerView| {
            view.servers.iter().any(|one| one.id == balancer.server && one.status == ServerStatus::Up)
        };
        let is_reached = |balancer: &BalancerView| {
            balancer.holds_address && balancer.has_visitors && !is_cut_from_visitors(balancer.server, view)
        };
        let lacks_address = !service.balancers.is_empty() && !service.balancers.iter().any(is_reached);
        let is_ended_by_failover =
            || world.lasting_service_trouble(&row.name).is_none_or(|trouble| trouble.verdict != ServiceVerdict::Down);
        let outage = if row.verdict != ServiceVerdict::Down {
            None
        } else if row.recovery == Some(ServiceRecovery::ByItself) && world.is_service_starting(&row.name) {
            Some(Outage::Starting)
        } else if !service.balancers.is_empty() && !service.balancers.iter().any(is_running) {
            Some(Outage::NoBalancer)
        } else if ((active.is_empty() && !standbys.is_empty()) || lacks_address) && is_ended_by_failover() {
            Some(Outage::FailingOver)
        } else if !active.is_empty() && world.service_trouble(&row.name).is_some_and(|trouble| trouble.lacks_file) {
            let mut answering = world.answering_instances(&service);
            // If all of them answer now, the outage is yet to come.
            if active.iter().all(|server| answering.contains(server)) {
                answering.clear();
            }
            Some(Outage::LacksFile { answering })
        } else if unreachable.is_empty() {
            Some(Outage::Other)
        } else {
            Some(Outage::CutOff(unreachable))
        };
        Self { cure: cure::steps(&row), row, outage, active, standbys }
    }

    /// Whether the instance on this server fails its calls for lack of the file.
    pub fn lacks_file_on(&self, server: ServerId) -> bool {
        matches!(&self.outage, Some(Outage::LacksFile { answering }) if !answering.contains(&server))
    }

    /// Whether it is down, but some instances still answer.
    pub fn is_partly_down(&self) -> bool {
        matches!(&self.outage, Some(Outage::LacksFile { answering }) if !answering.is_empty())
    }

    pub fn is_down(&self) -> bool {
        self.row.verdict == ServiceVerdict::Down
    }

    pub fn is_overloaded(&self) -> bool {
        self.row.verdict == ServiceVerdict::Overloaded
    }

    /// Whether every visitor gets a page.
    pub fn serves_all(&self) -> bool {
        self.row.verdict < ServiceVerdict::Overloaded
    }
}

fn standbys(service: &str, view: &View) -> Vec<ServerId> {
    let is_suspected = |id: ServerId| view.servers.iter().any(|server| server.id == id && server.suspected);
    let instances = view.services.iter().filter(|one| one.name == service).flat_map(|one| &one.instances);
    let waiting = instances.filter(|instance| instance.duty == Duty::StandsBy).map(|instance| instance.server);
    waiting.filter(|server| !is_suspected(*server) && !is_cut_from_visitors(*server, view)).collect()
}
