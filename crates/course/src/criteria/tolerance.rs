//! Checks a criterion's `tolerates`.

use std::ops::ControlFlow;

use replicarium_engine::replication::counted;
use replicarium_engine::sim::{ClientId, Content, ServerId, Span, ZoneId};
use replicarium_engine::text::listed;
use replicarium_engine::world::{Command, FileRequest, OutcomeView, ServerStatus};
use replicarium_scenario::embedding::Problem;
use replicarium_session::Session;
use replicarium_session::analysis::{AuditCase, Fault, Harm, HarmDone, Mechanism};

use crate::criteria::evidence;
use crate::criteria::finding::{Finding, Remark};
use crate::criteria::result::{CriterionResult, Outcome};
use crate::exercise::criterion::harms;
use crate::exercise::depth::Depth;
use crate::exercise::tolerance::{AfterWrite, Tolerance};
use crate::format::form::ToleratesForm;

/// The most sets of servers or zones that are tried.
const CASES_LIMIT: usize = 500;
/// How long a write may take during an outage.
const WRITE_LIMIT: Span = Span::from_millis(2_000);

impl ToleratesForm {
    pub(crate) fn tolerance(&self, field: &str, until: Span) -> Result<Tolerance, Problem> {
        let wrong =
            |key: &str, expected: &str| Err(Problem::new(format!("{field}.{key}"), format!("expected {expected}")));
        let is_of_zones = match self.of.as_str() {
            "servers" => false,
            "zones" => true,
            _ => return wrong("of", "\"servers\" or \"zones\""),
        };
        let after_write = match self.after_write.as_deref() {
            None => None,
            Some("with lag") => Some(AfterWrite::WithLag(Depth::Whole.lag())),
            Some("during an outage") => Some(AfterWrite::DuringOutage),
            Some(_) => return wrong("after_write", "\"with lag\" or \"during an outage\""),
        };
        let at = self.time.map_or(until, |time| time.0);
        if at > until {
            return wrong("time", "a time up to the end of the run");
        }
        let count = self.any.0.into();
        let harms = harms(field, &self.keeps)?;
        Ok(Tolerance { count, is_of_zones, loses_disks: self.lose_disks, after_write, harms, at })
    }
}

/// Servers that fail together, and what a sentence calls them.
#[derive(Clone)]
struct Failure {
    name: String,
    servers: Vec<ServerId>,
}

/// The check of a [`Tolerance`], in progress.
pub(crate) struct ToleranceCheck {
    tolerance: Tolerance,
    session: Session,
    failures: Vec<Failure>,
    done: usize,
    /// The case in progress, and the run up to its faults.
    case: Option<(AuditCase, Session)>,
    /// The first failure whose lag kept a write from being acknowledged.
    withheld: Option<String>,
}

impl ToleranceCheck {
    /// Starts from the session's current state.
    pub fn new(tolerance: &Tolerance, session: Session) -> Self {
        let failures = tolerance.failures(&session);
        Self { tolerance: tolerance.clone(), session, failures, done: 0, case: None, withheld: None }
    }

    /// Does one slice of work. Returns the result once it is known.
    pub fn step(&mut self) -> Option<CriterionResult> {
        let tolerance = &self.tolerance;
        if self.failures.len() > CASES_LIMIT {
            let sentence = format!("The design has more than {CASES_LIMIT} such failures, which are too many to try.");
            return Some(CriterionResult::missed_because(sentence));
        }
        let Some(failure) = self.failures.get(self.done) else {
            return Some(CriterionResult::met(Finding::from_iter([Remark::check(self.success())])));
        };
        let (case, before) = self.case.get_or_insert_with(|| {
            let (before, is_withheld) = tolerance.prepared(&self.session, &failure.servers);
            if is_withheld && self.withheld.is_none() {
                self.withheld = Some(failure.name.clone());
            }
            (AuditCase::new(&before, &tolerance.faults(failure, &before)), before)
        });
        let ControlFlow::Break(harms) = case.step() else { return None };
        let Some(harms) = harms else {
            return Some(CriterionResult::missed_because(format!("{} can't fail here.", failure.name)));
        };
        if let Some(done) = tolerance.forbidden(&harms, before.ledger().rows.len()) {
            let session = evidence::run_with_harm(before.clone(), &tolerance.faults(failure, before), &done);
            let state = tolerance.state();
            let when = match tolerance.after_write {
                None => "",
                Some(AfterWrite::WithLag(_)) if failure.servers.len() == before.view().servers.len() => "",
                Some(AfterWrite::WithLag(_)) => " while the other servers lag",
                Some(AfterWrite::DuringOutage) => " after a write during an outage",
            };
            let loss = Outcome::from_harm(&session, &done);
            let sentence = match harm_without_failure(&self.session, &done) {
                Some(earlier) => format!("Even before any failure, {}.", harm_clause(&earlier)),
                // The explanation of a loss is left to *why*.
                None if loss.is_some() => {
                    format!("With {} {state}{when}, the cluster loses {}.", failure.name, listed(&done.files))
                }
                None => format!("With {} {state}{when}, {}.", failure.name, harm_clause(&done)),
            };
            let missed = CriterionResult::missed_because(sentence).with_outcome(loss);
            return Some(missed.in_run(session, tolerance.at));
        }
        (self.case, self.done) = (None, self.done + 1);
        None
    }

    fn success(&self) -> String {
        let Tolerance { count, is_of_zones, loses_disks, .. } = &self.tolerance;
        let noun = if *is_of_zones { "zone" } else { "server" };
        let cases = self.failures.len();
        let subject = match count {
            1 => format!("Each {noun}"),
            _ => format!("Each of the {cases} sets of {count} {noun}s"),
        };
        let verb = if *loses_disks { "destroyed" } else { "taken down" };
        let kept = self.tolerance.kept(&self.session);
        let sentence = format!("{subject} was {verb} in turn, and {kept}.");
        if let Some(name) = &self.withheld {
            return format!(
                "{sentence} While updates couldn't pass from {name} to the other servers, the write was not acknowledged."
            );
        }
        match self.failures.iter().rev().max_by_key(|failure| failure.servers.len()) {
            Some(largest) if *is_of_zones => {
                let all = counted(self.session.view().servers.len() as u64, "server");
                format!("{sentence} The largest failure, of {}, hit {} of {all}.", largest.name, largest.servers.len())
            }
            _ => sentence,
        }
    }
}

/// A service as people call it: "the website", but "the clock service".
fn service_name(name: &str) -> String {
    if name.ends_with("site") || name.ends_with("service") {
        format!("the {name}")
    } else {
        format!("the {name} service")
    }
}

/// The same harm in a trial without the failure, which is then not to blame for it.
fn harm_without_failure(session: &Session, done: &HarmDone) -> Option<HarmDone> {
    let mut case = AuditCase::new(session, &[]);
    loop {
        if let ControlFlow::Break(harms) = case.step() {
            return harms?
                .into_iter()
                .find(|one| (one.harm, &one.files, one.client) == (done.harm, &done.files, done.client));
        }
    }
}

fn harm_clause(done: &HarmDone) -> String {
    match (done.harm, done.files.as_slice()) {
        (Harm::StopsService, [name]) => format!("{} is down because {}", service_name(name), done.reason),
        (Harm::OverloadsService, [name]) => format!("{} is overloaded because {}", service_name(name), done.reason),
        _ => format!("the cluster {}", done.describe()),
    }
}

impl Tolerance {
    pub fn keeps_data(&self) -> bool {
        self.harms.contains(&Harm::LosesData)
    }

    fn state(&self) -> &'static str {
        if self.loses_disks { "destroyed" } else { "down" }
    }

    /// What a design that passes has kept, as a clause.
    fn kept(&self, session: &Session) -> String {
        let harms = &self.harms;
        let services = match session.scenario().declared_services().as_slice() {
            [only] => service_name(only),
            _ => "every service".to_owned(),
        };
        let kept = |harm: &Harm| match harm {
            Harm::LosesData => "the files stored until then survived".to_owned(),
            Harm::StopsReads => "reads continued".to_owned(),
            Harm::StopsWrites => "writes continued".to_owned(),
            Harm::StopsService => format!("{services} still answered"),
            Harm::OverloadsService if harms.ends_with(&[Harm::StopsService, *harm]) => {
                "kept up with its traffic".to_owned()
            }
            Harm::OverloadsService => format!("{services} kept up with its traffic"),
        };
        listed(&harms.iter().map(kept).collect::<Vec<_>>())
    }

    /// The run of the largest failure in a design that passes, with a request that succeeds, and a sentence about it.
    pub fn withstood(&self, session: &Session) -> Option<(Session, String)> {
        let failure = self.failures(session).into_iter().rev().max_by_key(|failure| failure.servers.len())?;
        let (before, _) = self.prepared(session, &failure.servers);
        let harm = *self.harms.last()?;
        let scenario = session.scenario();
        let files = match harm {
            Harm::StopsService | Harm::OverloadsService => scenario.declared_services(),
            _ => scenario.files.iter().map(|(name, ..)| name.clone()).collect(),
        };
        let faults = self.faults(&failure, &before);
        let run = evidence::run_with_harm(
            before,
            &faults,
            &HarmDone { harm, files, client: None, reason: String::new(), mechanism: Mechanism::Faults },
        );
        Some((run, format!("With {} {}, {}.", failure.name, self.state(), self.kept(session))))
    }

    /// Every set of `count` servers or zones, or all of them if the design has fewer. It stops just past the limit.
    fn failures(&self, session: &Session) -> Vec<Failure> {
        let servers = session.view().servers;
        let mut zones: Vec<ZoneId> = servers.iter().map(|server| server.zone).collect();
        zones.sort_unstable();
        zones.dedup();
        let in_zone = |zone: ZoneId| servers.iter().filter(|one| one.zone == zone).map(|one| one.id).collect();
        let units: Vec<Failure> = if self.is_of_zones {
            zones.into_iter().map(|zone| Failure { name: zone.to_string(), servers: in_zone(zone) }).collect()
        } else {
            servers.iter().map(|one| Failure { name: one.id.to_string(), servers: vec![one.id] }).collect()
        };
        let all = units.len();
        let count = self.count.min(units.len());
        let mut sets: Vec<Vec<usize>> = vec![Vec::new()];
        for place in 0..count {
            let longer = |set: &Vec<usize>| {
                let set = set.clone();
                let first = set.last().map_or(0, |last| last + 1);
                (first..=all - count + place).map(move |next| [set.as_slice(), &[next]].concat())
            };
            sets = sets.iter().flat_map(longer).take(CASES_LIMIT + 1).collect();
        }
        let failure = |set: Vec<usize>| Failure {
            name: listed(&set.iter().map(|index| &units[*index].name).collect::<Vec<_>>()),
            servers: set.iter().flat_map(|index| units[*index].servers.clone()).collect(),
        };
        sets.into_iter().map(failure).collect()
    }

    /// A server that has stopped already can only lose its disk.
    fn faults(&self, failure: &Failure, session: &Session) -> Vec<Fault> {
        let servers = session.view().servers.into_iter().filter(|one| failure.servers.contains(&one.id));
        let fault = |(server, status)| match status {
            ServerStatus::Killed => None,
            _ if self.loses_disks => Some(Fault::Kill { server }),
            ServerStatus::Crashed => None,
            _ => Some(Fault::Crash { server }),
        };
        servers.map(|one| (one.id, one.status)).filter_map(fault).collect()
    }

    /// The first forbidden harm. A lost file can't be read either. It doesn't count against `writes` while another file
    /// survives, so that one mistake costs one criterion.
    fn forbidden(&self, harms: &[HarmDone], files: usize) -> Option<HarmDone> {
        let lost: Vec<&String> =
            harms.iter().filter(|done| done.harm == Harm::LosesData).flat_map(|done| &done.files).collect();
        let counts = |done: &&HarmDone| match done.harm {
            _ if done.client.is_some() => false,
            Harm::LosesData if self.harms.contains(&Harm::StopsReads) => true,
            Harm::StopsWrites if lost.len() < files && done.files.iter().all(|file| lost.contains(&file)) => false,
            harm => self.harms.contains(&harm),
        };
        harms.iter().find(counts).cloned()
    }

    /// The run up to the failure of these servers, and whether their lag has kept a write from being acknowledged.
    fn prepared(&self, session: &Session, failing: &[ServerId]) -> (Session, bool) {
        let mut session = session.clone();
        let others: Vec<ServerId> =
            session.view().servers.iter().map(|one| one.id).filter(|id| !failing.contains(id)).collect();
        match self.after_write {
            None => {}
            Some(AfterWrite::WithLag(lag)) => {
                for (first, second) in failing.iter().flat_map(|one| others.iter().map(move |other| (*one, *other))) {
                    // A link that was already cut must stay cut.
                    session.apply(Command::CutLink { first: first.into(), second: second.into() }).ok();
                }
                let is_acknowledged = write_all(&mut session, None, lag);
                return (session, !is_acknowledged);
            }
            Some(AfterWrite::DuringOutage) => {
                for server in others {
                    let mut worse = session.clone();
                    let has_crashed = worse.apply(Command::Crash { server }).is_ok();
                    if has_crashed && write_all(&mut worse, failing.first().copied(), WRITE_LIMIT) {
                        session = worse;
                    }
                }
            }
        }
        (session, false)
    }
}

/// Writes each initial file, and waits for the answers, at most for `limit`. Returns whether all were acknowledged.
fn write_all(session: &mut Session, via: Option<ServerId>, limit: Span) -> bool {
    let scenario = session.scenario().clone();
    // The time makes each text differ from the one before.
    let bus = session.now().since(session.start()).as_micros() / 1_000;
    let content = Content::new(format!("Meet at 9, bus {bus}").as_bytes());
    for (file, _, placement) in &scenario.files {
        let request = FileRequest::Write { file: file.clone(), content: content.clone(), placement: *placement };
        if session.apply(Command::ByClient { client: ClientId(1), via, request }).is_err() {
            return false;
        }
    }
    let outcomes = evidence::await_answers(session, limit);
    outcomes.iter().all(|outcome| matches!(outcome, OutcomeView::Ok { .. }))
}
