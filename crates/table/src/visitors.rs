//! What a service's visitors get: the last page, how long each one waited, and the calls under way.

use std::collections::BTreeMap;

use replicarium_engine::client::Outcome;
use replicarium_engine::replication::{Epoch, Version};
use replicarium_engine::sim::{Content, NodeId, ServerId, Span, Time};
use replicarium_engine::world::{CallView, Command, MessageKind, MessageView, ServiceOption};
use replicarium_scenario::TimedCommand;
use replicarium_session::Session;

use crate::grid::service::{InstanceState, Service};
use crate::transfer::Transfer;
use crate::verdicts::Verdict;

/// The chart has room for so many calls. At most a quarter of them are still waiting.
pub const BARS: usize = 60;
const WAITING_BARS: usize = BARS / 4;
/// The waits that the chart names are those of so many answers.
const LATEST: usize = 12;
const DOTS_LIMIT: usize = 40;
/// The summary is only as exact as its text, so that it doesn't change with every call.
const WAIT_UNIT: Span = Span::from_millis(10);
const OUTAGE_UNIT: Span = Span::from_millis(100);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    Waiting,
    Served,
    /// It was served a text that an answer or an ack had replaced before its read began.
    Old,
    Failed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bar {
    pub wait: Span,
    pub answer: Answer,
    pub is_in_outage: bool,
}

/// What the last visitor got.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Page {
    Nothing,
    /// The service has stopped answering, and no call has failed yet.
    Loading,
    Failed,
    /// A service that reads no file has no content.
    Served {
        content: Option<Content>,
        is_old: bool,
    },
}

/// What the chart shows, in one statement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Summary {
    NoVisitors,
    NoAnswerYet,
    IsDown(Span),
    WasDown(Span),
    /// The service has only just stopped, so the last answers say nothing about the next.
    Stalled,
    /// No call has been answered for this long, but none has failed yet, or the service is just back.
    IsSilent(Span),
    /// An outage that every call has outlasted.
    WasSilent(Span),
    SomeFail {
        failed: usize,
        of: usize,
    },
    /// Similar waits are given as one, with `least` equal to `most`.
    Wait {
        least: Span,
        most: Span,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Visitors {
    pub page: Page,
    pub bars: Vec<Bar>,
    pub summary: Summary,
}

/// How many calls an instance holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Queue {
    pub server: ServerId,
    pub calls: usize,
}

pub(crate) fn served_at(call: &CallView) -> Option<Time> {
    call.ended.as_ref().filter(|(_, outcome)| *outcome == Outcome::Served).map(|(at, _)| *at)
}

/// The calls that have ended lately, and those that are under way.
struct Calls {
    all: Vec<CallView>,
    /// When each version of the present file was first served. Versions of different files can't be compared.
    first_served: BTreeMap<(Epoch, Version), Time>,
}

pub(crate) fn version(call: &CallView) -> Option<(Epoch, Version)> {
    call.copy.as_ref().map(|copy| (copy.epoch, copy.version))
}

impl Calls {
    fn new(service: &Service, session: &Session) -> Self {
        let all = session.world().traffic(service.id);
        let changes_file = |timed: &&TimedCommand| match &timed.command {
            Command::SetService { options, .. } => options.iter().any(|one| matches!(one, ServiceOption::Reads(_))),
            _ => false,
        };
        let last_change = session.commands()[..session.given()].iter().rfind(changes_file);
        let same_file_since = last_change.map_or(Time::ZERO, |timed| timed.at);
        let mut first_served = BTreeMap::new();
        for call in all.iter().filter(|call| call.started >= same_file_since) {
            if let Some((version, at)) = version(call).zip(served_at(call)) {
                let first = first_served.entry(version).or_insert(at);
                *first = at.min(*first);
            }
        }
        Self { all, first_served }
    }

    fn answer(&self, call: &CallView) -> Answer {
        let is_earlier_and_newer =
            |(other, at): (&(Epoch, Version), &Time)| Some(*other) > version(call) && Some(*at) <= call.read_started;
        match call.ended {
            None => Answer::Waiting,
            Some(_) if served_at(call).is_none() => Answer::Failed,
            Some(_) if call.is_stale => Answer::Old,
            Some(_) if self.first_served.iter().any(is_earlier_and_newer) => Answer::Old,
            Some(_) => Answer::Served,
        }
    }
}

/// A time without a served call.
#[derive(Clone, Copy)]
struct Downtime {
    start: Time,
    end: Time,
    is_over: bool,
}

impl Downtime {
    fn length(self) -> Span {
        rounded(self.end.since(self.start), OUTAGE_UNIT)
    }
}

fn rounded(span: Span, unit: Span) -> Span {
    let unit = unit.as_micros();
    Span::from_micros((span.as_micros() + unit / 2) / unit * unit)
}

pub(crate) fn rounded_wait(wait: Span) -> Span {
    rounded(wait, WAIT_UNIT).max(WAIT_UNIT)
}

/// The calls that had not ended before a time, up to the first that still waits. Later ones would count only if they were refused at once.
pub(crate) fn ended_since(since: Time, service: &Service, session: &Session) -> Vec<Bar> {
    let recent = Calls::new(service, session);
    let mut bars = Vec::new();
    let mut is_past_waiting = false;
    for call in recent.all.iter().filter(|call| call.ended.as_ref().is_none_or(|(at, _)| *at >= since)) {
        let answer = recent.answer(call);
        match &call.ended {
            None => is_past_waiting = true,
            // The guide pauses on an old text, which may overtake another answer.
            Some(_) if is_past_waiting && answer != Answer::Old => {}
            Some((at, _)) => bars.push(Bar { wait: at.since(call.started), answer, is_in_outage: false }),
        }
    }
    bars
}

/// The engine's last outage. A write that succeeds ends that too, so those with no served call between them are one.
fn last_downtime(session: &Session, calls: &[CallView]) -> Option<Downtime> {
    let mut outages = session.outages();
    let last = outages.pop()?;
    let known_since = calls.first()?.started;
    let served = || calls.iter().filter_map(served_at);
    if served().any(|at| last.start < at && at < last.end) {
        return None;
    }
    let mut start = last.start;
    for replicarium_engine::check::Outage { start: earlier, end, .. } in outages.into_iter().rev() {
        if served().any(|at| end <= at && at <= start) || (end < known_since && served().next().is_some()) {
            break;
        }
        start = earlier;
    }
    let recovery = if last.end < known_since && served().next().is_some() {
        Some(last.end)
    } else {
        served().filter(|at| *at >= last.end && *at > last.start).min()
    };
    Some(Downtime { start, end: recovery.unwrap_or(session.now()), is_over: recovery.is_some() })
}

impl Visitors {
    pub fn new(service: &Service, verdict: &Verdict, session: &Session) -> Self {
        let recent = Calls::new(service, session);
        let calls = &recent.all;
        let downtime = last_downtime(session, calls);
        let bar = |call: &CallView| Bar {
            wait: call.ended.as_ref().map_or(session.now(), |(at, _)| *at).since(call.started),
            answer: recent.answer(call),
            is_in_outage: downtime.is_some_and(|down| {
                let ended = call.ended.as_ref().map_or(session.now(), |(at, _)| *at);
                call.started <= down.end && ended > down.start
            }),
        };
        let last_ended = calls.iter().rposition(|call| call.ended.is_some()).map_or(0, |index| index + 1);
        let shown = &calls[..calls.len().min(last_ended + WAITING_BARS)];
        let shown = &shown[shown.len().saturating_sub(BARS)..];
        let bars: Vec<Bar> = shown.iter().map(bar).collect();
        let last_action = session.commands()[..session.given()].last().map_or(session.start(), |timed| timed.at);
        let has_lost_calls = downtime.is_some_and(|down| {
            let is_lost = |call: &CallView| {
                call.started <= down.end
                    && call.ended.as_ref().is_some_and(|(at, outcome)| *at > down.start && *outcome != Outcome::Served)
            };
            calls.iter().any(is_lost)
        });
        let summary = match downtime {
            _ if service.calls_per_second == 0 => Summary::NoVisitors,
            Some(down) if !down.is_over && verdict.is_down() && has_lost_calls => Summary::IsDown(down.length()),
            Some(down) if !down.is_over => Summary::IsSilent(down.length()),
            Some(down) if down.end >= last_action && bars.iter().any(|bar| bar.is_in_outage) => {
                // An outage that is over must not hide that calls still fail.
                let still_fails =
                    bars.iter().rev().take_while(|bar| !bar.is_in_outage).any(|bar| bar.answer == Answer::Failed);
                match (still_fails, has_lost_calls) {
                    (true, _) => summarize(calls, &bars),
                    (_, true) => Summary::WasDown(down.length()),
                    _ => Summary::WasSilent(down.length()),
                }
            }
            _ => summarize(calls, &bars),
        };
        let summary = match summary {
            Summary::Wait { .. } if verdict.is_down() => Summary::Stalled,
            other => other,
        };
        let last =
            calls.iter().filter(|call| call.ended.is_some()).max_by_key(|call| call.ended.as_ref().map(|end| end.0));
        let page = match last.map(|call| (call, recent.answer(call))) {
            None => Page::Nothing,
            Some((_, Answer::Failed)) => Page::Failed,
            Some(_) if matches!(summary, Summary::IsDown(_) | Summary::IsSilent(_) | Summary::Stalled) => Page::Loading,
            Some((call, answer)) => Page::Served {
                content: call.copy.as_ref().and_then(|copy| copy.content.clone()),
                is_old: answer == Answer::Old,
            },
        };
        Self { page, bars, summary }
    }

    /// Whether no call is answered, and some have failed.
    pub fn is_outage_felt(&self) -> bool {
        matches!(self.summary, Summary::IsDown(_))
    }

    /// Whether calls get no answer, although none has failed yet.
    pub fn are_waiting(&self) -> bool {
        matches!(self.summary, Summary::IsSilent(_) | Summary::Stalled)
    }

    /// How many visitors in the chart got an old text.
    pub fn old_texts(&self) -> usize {
        self.bars.iter().filter(|bar| bar.answer == Answer::Old).count()
    }

    pub(crate) fn has_same_text(&self, other: &Self) -> bool {
        self.page == other.page && self.summary == other.summary && self.old_texts() == other.old_texts()
    }
}

fn summarize(calls: &[CallView], bars: &[Bar]) -> Summary {
    let failed = bars.iter().filter(|bar| bar.answer == Answer::Failed).count();
    if failed > 0 {
        return Summary::SomeFail { failed, of: bars.len() };
    }
    // The calls that began last and have ended are only the quick ones.
    let mut ended: Vec<&CallView> = calls.iter().filter(|call| call.ended.is_some()).collect();
    ended.sort_by_key(|call| call.ended.as_ref().map(|(at, _)| *at));
    let waits = || ended.iter().rev().take(LATEST).filter_map(|call| Some(served_at(call)?.since(call.started)));
    let Some(extremes) = waits().min().zip(waits().max()) else { return Summary::NoAnswerYet };
    let [least, most] = <[Span; 2]>::from(extremes).map(rounded_wait);
    let is_range = 2 * most.as_micros() > 3 * least.as_micros();
    Summary::Wait { least: if is_range { least } else { most }, most }
}

pub fn queues(service: &Service, session: &Session) -> Vec<Queue> {
    let queue = |server| Queue { server, calls: session.world().queued_calls(service.id, server) };
    service.servers(InstanceState::Active).into_iter().map(queue).collect()
}

/// The traffic's calls, their answers, and the reads that they cause.
pub fn dots(session: &Session) -> Vec<Transfer> {
    let is_dot = |message: &MessageView| {
        matches!(message.kind, MessageKind::Request | MessageKind::Answer)
            && message.from != message.to
            && ![message.from, message.to].iter().any(|end| matches!(end, NodeId::Coordinator(_)))
            && session.world().carries_traffic(message.id)
    };
    session
        .messages()
        .into_iter()
        .filter(is_dot)
        .take(DOTS_LIMIT)
        .map(|message| Transfer::from_call(&message))
        .collect()
}
