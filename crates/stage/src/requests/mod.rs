//! The strip of requests: a bar for each of the clients' latest requests, as long as its wait.

mod layout;
#[cfg(test)]
mod tests;
mod view;

use replicarium_engine::check::Outage;
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{OperationKind, OperationView, OutcomeView, View};
use replicarium_scenario::StagePart;
use replicarium_session::{Anomaly, Session};

pub use self::view::draw;
use crate::reply::answered_by;
use crate::services::is_service;
use crate::words::{duration, operation_noun, short_name};

const REQUESTS_LIMIT: usize = 20;
/// So many requests can be shown waiting at once.
const LANES_LIMIT: usize = 6;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    Waiting,
    Succeeded,
    /// The client got a result, which is wrong in this way.
    Wrong(&'static str),
    Failed(&'static str),
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Request {
    start: Time,
    /// The present, while it waits.
    end: Time,
    state: State,
    kind: OperationKind,
    file: String,
    /// The name of the server that has answered it.
    server: Option<String>,
}

/// The latest requests of a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Strip {
    /// In the order of their starts. There is at least one.
    requests: Vec<Request>,
    /// Those of the whole run that reach into the strip.
    outages: Vec<Outage>,
    is_complete: bool,
}

/// What the owner of a run knows beyond its present.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Comparison {
    /// What is special about this run.
    pub title: Option<String>,
    /// The strip at the end of this run. With it, the scale stays the same while the run plays.
    pub planned: Option<Strip>,
    /// The run before the last change.
    pub earlier: Option<EarlierRun>,
}

/// The strip that stays above a new one.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct EarlierRun {
    pub title: Option<String>,
    pub strip: Strip,
}

impl Strip {
    /// None before the first request, and unless the run is about services or its scenario shows latencies.
    #[must_use]
    pub fn new(session: &Session, view: &View) -> Option<Self> {
        if !is_service(view) && !session.presentation().show.contains(&StagePart::Latencies) {
            return None;
        }
        // The writes of the initial files are no part of the story.
        let all = || view.operations.iter().filter(|operation| operation.started >= session.start());
        let has_workload = session.settings().clients.iter().any(|client| client.workload.is_some());
        // In a backlog all the newest requests are waiting, and only the finished ones show how long that takes.
        let waiting_limit = if has_workload { LANES_LIMIT / 2 } else { LANES_LIMIT };
        let mut waiting = 0;
        let shown = all().rev().filter(|operation| {
            waiting += usize::from(operation.ended.is_none());
            operation.ended.is_some() || waiting <= waiting_limit
        });
        let mut requests: Vec<Request> =
            shown.take(REQUESTS_LIMIT).map(|one| Request::new(one, session, view)).collect();
        requests.reverse();
        while most_at_once(&requests) > LANES_LIMIT {
            // The slowest request is the one that the metrics name.
            let is_slowest_first = requests[1..].iter().all(|other| other.wait() < requests[0].wait());
            requests.remove(usize::from(is_slowest_first));
        }
        let is_complete = requests.len() == all().count();
        let start = requests.first()?.start;
        let outages = session.outages().into_iter().filter(|outage| outage.end > start).collect();
        Some(Self { requests, outages, is_complete })
    }

    /// How long each outage has lasted, for a screen reader.
    pub fn outage_sentences(&self) -> impl Iterator<Item = String> {
        self.outages.iter().map(|&Outage { start, end, is_over, .. }| {
            format!("An outage {} {}.", if is_over { "lasted" } else { "has lasted" }, duration(end.since(start)))
        })
    }

    /// Leaves open which results are wrong.
    pub(crate) fn hide_anomalies(&mut self) {
        for request in self.requests.iter_mut().filter(|request| matches!(request.state, State::Wrong(_))) {
            request.state = State::Succeeded;
        }
    }

    fn end(&self) -> Time {
        self.requests.iter().map(|request| request.end).max().unwrap_or(Time::ZERO)
    }

    /// What tells a request from the others, if they aren't all alike.
    fn subject(&self, request: &Request) -> Option<String> {
        let kind = self.requests.iter().any(|other| other.kind != request.kind).then(|| operation_noun(request.kind));
        let file = self.requests.iter().any(|other| other.file != request.file).then_some(request.file.as_str());
        kind.or(file).map(str::to_owned)
    }
}

impl Request {
    fn new(operation: &OperationView, session: &Session, view: &View) -> Self {
        let state = match (&operation.outcome, session.anomaly(operation)) {
            (OutcomeView::Pending, _) => State::Waiting,
            (OutcomeView::Refused(_), _) => State::Failed("failed"),
            (OutcomeView::Unknown, _) => State::Failed("no reply"),
            (OutcomeView::Ok { .. }, None) => State::Succeeded,
            (_, Some(Anomaly::Stale)) => State::Wrong("stale"),
            (_, Some(Anomaly::Corrupt)) => State::Wrong("corrupt"),
            (_, Some(Anomaly::AppliedTwice)) => State::Wrong("applied again"),
            (_, Some(_)) => State::Wrong("lost"),
        };
        let end = operation.ended.unwrap_or(view.now);
        Self {
            start: operation.started,
            end,
            state,
            kind: operation.kind,
            file: short_name(&operation.name),
            server: answered_by(operation, session).map(|server| session.names().label(server)),
        }
    }

    fn is_answered(&self) -> bool {
        matches!(self.state, State::Succeeded | State::Wrong(_))
    }

    fn wait(&self) -> Span {
        self.end.since(self.start)
    }
}

fn most_at_once(requests: &[Request]) -> usize {
    let open_at = |at: Time| requests.iter().filter(|request| (request.start..=request.end).contains(&at)).count();
    requests.iter().map(|request| open_at(request.start)).max().unwrap_or(0)
}
