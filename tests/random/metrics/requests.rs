//! Outcomes, availability, throughput, latency, gaps, and stale and corrupt reads.

use replicarium_engine::check::{Metrics, Operations};
use replicarium_engine::sim::{FileId, NodeId, Span, Time};
use replicarium_engine::world::{Event, EventKind, OperationKind};

use super::{Checked, Trace, same, same_times};

struct Request<'a> {
    client: NodeId,
    kind: OperationKind,
    file: FileId,
    start: &'a Event,
    end: Option<&'a Event>,
}

impl Request<'_> {
    fn is_refused(&self) -> bool {
        self.end.is_some_and(|end| matches!(end.kind, EventKind::OperationRefused { .. }))
    }

    fn is_unknown(&self) -> bool {
        self.end.is_some_and(|end| matches!(end.kind, EventKind::OperationUnknown { .. }))
    }

    fn succeeded_at(&self) -> Option<Time> {
        if self.is_refused() || self.is_unknown() { None } else { Some(self.end?.at) }
    }
}

fn request<'a>(events: &'a [Event], start: &'a Event) -> Option<Request<'a>> {
    let EventKind::OperationStarted { operation: id, client, kind, file } = start.kind else { return None };
    let end = events.iter().find(|event| match event.kind {
        EventKind::OperationDone { operation, .. }
        | EventKind::OperationFound { operation, .. }
        | EventKind::OperationRefused { operation, .. }
        | EventKind::OperationUnknown { operation, .. } => operation == id,
        _ => false,
    });
    Some(Request { client, kind, file, start, end })
}

pub(super) fn check(trace: &Trace<'_>, metrics: &Metrics) -> Checked {
    let requests = trace.measured.iter().filter_map(|event| request(trace.measured, event));
    let (reads, writes): (Vec<_>, Vec<_>) = requests.partition(|request| request.kind == OperationKind::Read);
    check_kind(trace, &writes, &metrics.writes)?;
    check_kind(trace, &reads, &metrics.reads)?;
    let corrupt =
        trace.measured.iter().filter(|one| matches!(one.kind, EventKind::OperationFound { corrupt: true, .. }));
    same("corrupt reads", &metrics.corrupt_reads, &(corrupt.count() as u64))?;
    let mut stale = 0;
    for read in &reads {
        let Some(EventKind::OperationFound { operation, .. }) = read.end.map(|end| &end.kind) else { continue };
        let reported = trace.session.missed_by(*operation).is_some();
        stale += u64::from(reported);
        if let Some(expected) = is_stale(trace, read) {
            same(&format!("whether {operation:?} is stale"), &reported, &expected)?;
        }
    }
    same("stale reads", &metrics.stale_reads, &stale)
}

fn check_kind(trace: &Trace<'_>, requests: &[Request<'_>], reported: &Operations) -> Checked {
    let now = trace.session.now();
    let count = |predicate: &dyn Fn(&Request<'_>) -> bool| requests.iter().filter(|one| predicate(one)).count() as u64;
    let latencies: Vec<Span> =
        requests.iter().filter_map(|one| Some(one.succeeded_at()?.since(one.start.at))).collect();
    let ok = latencies.len() as u64;
    same("ok", &reported.ok, &ok)?;
    same("refused", &reported.refused, &count(&|one| one.is_refused()))?;
    same("outcome unknown", &reported.unknown, &count(&|one| one.is_unknown()))?;
    same("still waiting", &reported.pending(), &count(&|one| one.end.is_none()))?;

    let hangs = |wait: Span| wait > Span::from_millis(1_000) && latencies.iter().all(|latency| wait > *latency);
    let decided = count(&|one| one.end.is_some() || hangs(now.since(one.start.at)));
    same("availability", &reported.availability_hundredths, &(ok * 10_000).checked_div(decided))?;
    let throughput = (ok * 100_000_000).checked_div(now.since(trace.session.start()).as_micros());
    same("throughput", &reported.per_second_hundredths, &throughput.unwrap_or(0))?;
    let gaps = requests.iter().map(|request| longest_gap(requests, request, now));
    same("longest gap", &reported.longest_gap, &gaps.max().unwrap_or(Span::ZERO))?;
    same_times("latency", &reported.latency, latencies)
}

/// The longest time without a success for the request's client that begins while the request is open.
fn longest_gap(requests: &[Request<'_>], request: &Request<'_>, now: Time) -> Span {
    let of_client = || requests.iter().filter(|other| other.client == request.client);
    let successes = || of_client().filter(|one| one.succeeded_at().is_some()).filter_map(|one| one.end);
    let last_wait = of_client().map(|one| one.end.map_or(now, |end| end.at)).max().unwrap_or(now);
    let is_open = |event: &&Event| request.start.id < event.id && request.end.is_none_or(|end| event.id < end.id);
    let gap = |from: &Event| {
        let next = successes().filter(|success| success.id > from.id).map(|success| success.at).min();
        next.unwrap_or(last_wait).since(from.at)
    };
    successes().filter(is_open).map(gap).fold(gap(request.start), Span::max)
}

/// `None` where version numbers can't decide it: without a single log, after a rollback, or if no file was found. The
/// test `observer` judges those reads by their values.
fn is_stale(trace: &Trace<'_>, read: &Request<'_>) -> Option<bool> {
    let EventKind::OperationFound { version: Some(found), .. } = read.end?.kind else { return None };
    let logged = trace.all.iter().filter_map(|event| match event.kind {
        EventKind::UpdateLogged { file, version, .. } if file == read.file => Some(version),
        _ => None,
    });
    if !trace.session.description().has_leader() || !logged.is_sorted_by(|earlier, later| earlier < later) {
        return None;
    }
    let mut before = trace.all.iter().take_while(|event| event.id < read.start.id);
    Some(before.any(|event| {
        matches!(event.kind, EventKind::OperationDone { file, version, .. } if file == read.file && version > found)
    }))
}
