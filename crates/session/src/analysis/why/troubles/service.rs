//! A service that is down or overloaded, and a call that failed, returned stale data or was slow.

use replicarium_engine::check::{Oracle as _, Statement};
use replicarium_engine::say;
use replicarium_engine::sim::{FileId, NodeId, OperationId, Span};
use replicarium_engine::world::ledger::{ServiceTrouble, ServiceVerdict};
use replicarium_engine::world::{Event, EventKind, OperationKind, ServiceDescription};
use replicarium_scenario::shown_span;

use super::ending::{Ending, ended, slow_after, trouble_of};
use super::failure::stops;
use super::{Kind, Sought};
use crate::analysis::Trouble;
use crate::analysis::why::attribution::Attribution;
use crate::analysis::why::builder::Steps;
use crate::session::events::leads;
use crate::session::{Session, Subject};

pub(in crate::analysis) const SOUGHT: Sought = Sought {
    name: "overload",
    noun: "service overload",
    trouble: Trouble::Overloaded,
    outcome: "{file} is overloaded",
    expectation: Some("service = {file}\nverdict = \"overloaded\""),
};

/// A service that is down or overloaded now.
#[derive(Clone, Debug)]
pub(crate) struct Unserved {
    pub trouble: ServiceTrouble,
    /// False if a failover is about to end it.
    is_lasting: bool,
}

impl Unserved {
    pub fn new(session: &Session, name: &str) -> Option<Self> {
        let trouble = session.world.service_trouble(name)?;
        Some(Self { trouble, is_lasting: session.world.lasting_service_trouble(name).is_some() })
    }

    /// What is wrong with the service in another run, by the same measure.
    pub fn trouble_in(&self, run: &Session, name: &str) -> Option<ServiceTrouble> {
        if self.is_lasting { run.world.lasting_service_trouble(name) } else { run.world.service_trouble(name) }
    }

    fn is_overload(&self) -> bool {
        self.trouble.verdict == ServiceVerdict::Overloaded
    }
}

impl Kind for Unserved {
    fn trouble(&self) -> Trouble {
        if self.is_overload() { Trouble::Overloaded } else { Trouble::Unavailable }
    }

    fn noun(&self) -> &'static str {
        if self.is_overload() { "overload" } else { "outage" }
    }

    fn is_in(&self, run: &Session, name: &str) -> Option<bool> {
        Some(self.trouble_in(run, name).is_some_and(|found| found.verdict >= self.trouble.verdict))
    }

    fn explain(&self, steps: &mut Steps<'_>, session: &Session, name: &str, _: &Attribution) -> Option<Statement> {
        let service = session.world.describe_service(name)?;
        let events = session.events();
        let last = |is_it: &dyn Fn(&EventKind) -> bool| {
            events.incidents().iter().rfind(|event| is_it(&event.kind)).map(|event| event.id)
        };
        steps.list_all(last(&|kind| matches!(kind, EventKind::InstancesPlaced { file, .. } if *file == service.id)));
        if self.is_overload() {
            steps.list_all(last(&|kind| matches!(kind, EventKind::TrafficChanged { file, .. } if *file == service.id)));
        }
        if !self.trouble.lacks_file {
            let balancers = service.balancers.iter().map(|balancer| &balancer.server);
            let stopped = service.servers.iter().chain(balancers).filter(|server| !session.world.is_up(**server));
            steps.list_all(stopped.filter_map(|server| stops(events, *server).next_back()));
        }
        steps.list_all(failed_calls(session, service.id).next_back().map(|event| event.id));
        let ServiceTrouble { verdict, cause, .. } = &self.trouble;
        steps.set_headline(Statement::quote(format!("{name} is {verdict}: {cause}.")));
        Some(Statement::quote(session.world.service_row(name)?.reason))
    }
}

/// The events that end a service's failed calls.
pub(crate) fn failed_calls(session: &Session, service: FileId) -> impl DoubleEndedIterator<Item = Event> {
    let failures = session.events().about(Subject::Failure);
    failures.filter(move |event| ended(&event.kind).is_some_and(|(_, file)| file == service))
}

/// The reads of a service's instances that returned stale or corrupt data.
pub(crate) fn bad_reads<'a>(
    session: &'a Session,
    service: &'a ServiceDescription,
) -> impl DoubleEndedIterator<Item = OperationId> + 'a {
    let of_file = service.reads.into_iter().flat_map(|file| session.events().about(Subject::File(file)));
    of_file.filter_map(|event| match event.kind {
        EventKind::OperationFound { operation, client: NodeId::Server(_), .. } => {
            let is_bad = trouble_of(session, &event.kind).is_some() && is_read_for(session, operation, service.id);
            is_bad.then_some(operation)
        }
        _ => None,
    })
}

/// A read begins with the arrival of its call, whose message names the service's group.
fn is_read_for(session: &Session, read: OperationId, service: FileId) -> bool {
    let events = session.events();
    let arrival = events.about(Subject::Operation(read)).next().and_then(|started| events.find(started.cause?));
    arrival.is_some_and(|arrival| {
        matches!(arrival.kind, EventKind::MessageReceived { cargo, .. } if cargo.group == session.world.group_of(service))
    })
}

/// The call that took longest, if it was slow.
pub(crate) fn slowest_call(session: &Session, service: FileId) -> Option<OperationId> {
    let mut starts = std::collections::BTreeMap::new();
    let mut slowest: Option<(Span, Event)> = None;
    for event in session.events().about(Subject::File(service)) {
        let Some((operation, _)) = ended(&event.kind) else {
            if let EventKind::OperationStarted { operation, kind: OperationKind::Call, .. } = event.kind {
                starts.insert(operation, event.at);
            }
            continue;
        };
        let took = starts.remove(&operation).map_or(Span::ZERO, |start| event.at.since(start));
        if matches!(event.kind, EventKind::OperationServed { .. })
            && slowest.as_ref().is_none_or(|(most, _)| took > *most)
        {
            slowest = Some((took, event));
        }
    }
    let (took, end) = slowest?;
    ended(&end.kind).filter(|_| slow_after(session, &end.kind).is_some_and(|limit| took > limit)).map(|(call, _)| call)
}

#[derive(Clone, Debug)]
pub(crate) struct SlowCall(pub Box<Ending>);

impl Kind for SlowCall {
    fn trouble(&self) -> Trouble {
        Trouble::Slow
    }

    fn noun(&self) -> &'static str {
        "wait"
    }

    fn is_in(&self, run: &Session, _: &str) -> Option<bool> {
        self.0.recurs_in(run)
    }

    fn explain(&self, steps: &mut Steps<'_>, session: &Session, name: &str, _: &Attribution) -> Option<Statement> {
        let Ending { started, ended: end, .. } = &*self.0;
        steps.list_all([started.id, end.id]);
        let took = shown_span(end.at.since(started.at));
        let wait = self.longest_wait(steps, session).map_or_default(|wait| format!(" {wait}"));
        Some(say![Statement::quote(format!("The call to {name} took {took}.{wait}"))])
    }
}

impl SlowCall {
    /// The longest of a call's parts: the way to an instance, its queue, its read, and the way back.
    fn longest_wait(&self, steps: &mut Steps<'_>, session: &Session) -> Option<String> {
        let Ending { operation, started, ended: end, .. } = &*self.0;
        let events = session.events();
        let cause = |event: &Event| events.find(event.cause?);
        let mut then = session.clone();
        then.seek(end.at);
        let call = then.world.call_view(*operation)?;
        let server = call.server?;
        let of_read = || call.read.into_iter().flat_map(|read| events.about(Subject::Operation(read)));
        let dequeued = of_read().next().or_else(|| cause(&cause(end)?))?;
        let read_end = of_read().find_map(|event| Some((event.at, ended(&event.kind)?.1)));
        let is_arrival = |event: &Event| matches!(event.kind, EventKind::MessageReceived { to: NodeId::Server(to), .. } if to == server);
        let arrival = cause(&dequeued).filter(is_arrival)?;
        let answered_at = read_end.map_or(dequeued.at, |(at, _)| at);
        let waits = [
            arrival.at.since(started.at),
            dequeued.at.since(arrival.at),
            answered_at.since(dequeued.at),
            end.at.since(answered_at),
        ];
        let [to_instance, in_queue, for_read, _] = waits;
        let longest = waits.into_iter().max()?;
        let mut list_decisions = |file: FileId| {
            let group = session.world.group_of(file);
            let during = events.after(started.id).up_to(end.id).incidents().iter();
            steps.list_all(during.filter(|event| group.is_some() && leads(&event.kind) == group).map(|event| event.id));
        };
        let wait = shown_span(longest);
        Some(match read_end {
            _ if longest == to_instance => {
                if session
                    .world
                    .describe_service(session.file_name(ended(&end.kind)?.1))
                    .is_some_and(|service| !service.shares_load)
                {
                    list_decisions(ended(&end.kind)?.1);
                }
                format!("It waited {wait} until the instance on {server} accepted it.")
            }
            _ if longest == in_queue => format!("It spent {wait} in the queue of the instance on {server}."),
            Some((_, file)) if longest == for_read => {
                list_decisions(file);
                format!("The instance on {server} waited {wait} for {}.", session.file_name(file))
            }
            _ => format!("The answer from {server} needed {wait} to arrive."),
        })
    }
}
