//! Why a server was suspected or replaced, or why it was not.

use replicarium_engine::check::Oracle as _;
use replicarium_engine::notation::shown;
use replicarium_engine::sim::{EventId, NodeId, ServerId, Time};
use replicarium_engine::text::{counted, listed};
use replicarium_engine::world::{Event, EventKind, LossReason, MAIN_GROUP, MessageKind, Role, ServerStatus};
use replicarium_session::Session;

use super::run::{clock, events, failure, first_sentence, leader, returned, stopped};

/// The servers that have taken over since the learner entered, each with its event.
fn takeovers(session: &Session) -> impl DoubleEndedIterator<Item = (ServerId, Event)> {
    events(session).filter(|event| event.at > session.start()).filter_map(|event| match event.kind {
        EventKind::BecamePrimary { server, .. } => Some((server, event)),
        _ => None,
    })
}

fn suspicions(session: &Session) -> impl Iterator<Item = (ServerId, Event)> {
    events(session).filter_map(|event| match event.kind {
        EventKind::Suspected { server } => Some((server, event)),
        _ => None,
    })
}

/// What kept the coordinator from hearing a server that it then suspected.
enum Silence {
    Failure(String),
    /// The server had not failed for good.
    FalseAlarm(String),
}

fn silence(session: &Session, server: ServerId, suspicion: &Event) -> Option<Silence> {
    let mut lost = Vec::new();
    let mut stop = None;
    let is_beat = |from: NodeId, to: NodeId| from == server.into() && matches!(to, NodeId::Coordinator(_));
    let mut is_heard = false;
    for event in events(session).rev().filter(|event| event.id < suspicion.id) {
        match &event.kind {
            // A heartbeat may still arrive after its sender has stopped.
            EventKind::MessageSent { from, to, .. } if is_heard && is_beat(*from, *to) => break,
            EventKind::MessageReceived { from, to, .. } if is_beat(*from, *to) => is_heard = true,
            EventKind::MessageLost { from, to, cargo, reason, .. }
                if !is_heard && is_beat(*from, *to) && cargo.kind == MessageKind::Heartbeat =>
            {
                lost.push(*reason);
            }
            _ if stopped(&event) == Some(server) => stop = Some(event),
            _ => {}
        }
    }
    let resumes = events(session).any(|event| event.kind == EventKind::ServerResumed { server });
    let beats = counted(lost.len() as u64, "lost heartbeat");
    Some(match stop {
        Some(Event { kind: EventKind::ServerPaused { .. }, .. }) if resumes && lost.is_empty() => {
            Silence::FalseAlarm(format!("a pause of {server}"))
        }
        Some(Event { kind: EventKind::ServerPaused { .. }, .. }) if resumes => {
            Silence::FalseAlarm(format!("a pause of {server} and {beats}"))
        }
        Some(stop) => Silence::Failure(failure(session, &stop)?),
        None if lost.contains(&LossReason::LinkCut) => {
            Silence::Failure(format!("{server} was cut off from the coordinator"))
        }
        None if lost.is_empty() => Silence::FalseAlarm(format!("a late heartbeat from {server}")),
        None => Silence::FalseAlarm(format!("{beats} from {server}")),
    })
}

pub(super) fn of_suspicion(session: &Session) -> Option<String> {
    let Some((server, suspicion)) = suspicions(session).next() else {
        let is_coordinated = session.settings().needs_coordinator();
        return is_coordinated
            .then(|| "No server's heartbeats stopped for long enough to raise a suspicion.".to_owned());
    };
    Some(match silence(session, server, &suspicion)? {
        Silence::Failure(failure) => format!("{failure}, so its heartbeats stopped arriving, and it was suspected."),
        Silence::FalseAlarm(cause) => {
            format!("The coordinator raised a false alarm, because {cause} looked like a crash.")
        }
    })
}

/// Why the first takeover happened, or none did.
pub(super) fn of_promotion(session: &Session) -> Option<String> {
    takeovers(session).next().map_or_else(|| of_no_promotion(session), |(_, event)| of_takeover(session, &event))
}

/// The same for the last takeover of the cluster's own primary.
pub(super) fn of_present_primary(session: &Session) -> Option<String> {
    let is_main = |event: &Event| matches!(event.kind, EventKind::BecamePrimary { group: MAIN_GROUP, .. });
    let last = takeovers(session).map(|(_, event)| event).rfind(is_main);
    last.map_or_else(|| of_no_promotion(session), |event| of_takeover(session, &event))
}

fn of_takeover(session: &Session, takeover: &Event) -> Option<String> {
    let EventKind::BecamePrimary { server: successor, epoch, .. } = takeover.kind else { return None };
    let previous = previous_takeover(session, takeover);
    let is_since = |event: &Event| previous.is_none_or(|(_, id)| id < event.id) && event.id < takeover.id;
    if session.description().has_elections() {
        let is_leaders = |event: &Event| previous.is_some_and(|(server, _)| stopped(event) == Some(server));
        return Some(match events(session).filter(is_since).rfind(is_leaders) {
            Some(stop) => format!("{}, so {successor} was elected.", failure(session, &stop)?),
            None => format!("{successor} won the election for term {epoch}."),
        });
    }
    // The suspicion of a replica causes no promotion.
    let is_replaced = |suspect: ServerId| previous.is_some_and(|(server, _)| server == suspect);
    let (server, suspicion) =
        suspicions(session).filter(|(suspect, event)| is_replaced(*suspect) && is_since(event)).last()?;
    Some(match silence(session, server, &suspicion)? {
        Silence::Failure(failure) => format!("{failure}, so {successor} took over."),
        Silence::FalseAlarm(cause) => {
            format!("A false alarm made {successor} take over, because {cause} looked like a crash.")
        }
    })
}

/// The server that last took over the same group before this takeover, and the event in which it did.
fn previous_takeover(session: &Session, takeover: &Event) -> Option<(ServerId, EventId)> {
    let EventKind::BecamePrimary { group: own, .. } = takeover.kind else { return None };
    session.events().before(takeover.id).incidents().iter().rev().find_map(|event| match event.kind {
        EventKind::BecamePrimary { server, group, .. } if group == own => Some((server, event.id)),
        _ => None,
    })
}

/// Why a server that is not in sync has left the set.
pub(super) fn of_in_sync_set(session: &Session) -> Option<String> {
    let in_sync = session.view().coordinator.in_sync;
    let (server, suspicion) = suspicions(session).filter(|(server, _)| !in_sync.contains(server)).last()?;
    Some(match silence(session, server, &suspicion)? {
        Silence::Failure(failure) => format!("{failure}, so {server} fell out of sync."),
        Silence::FalseAlarm(cause) => format!("{server} fell out of sync, because {cause} looked like a crash."),
    })
}

fn of_no_promotion(session: &Session) -> Option<String> {
    let obstacle = events(session).rev().find_map(|event| match event.kind {
        EventKind::WaitsForOperator { .. } => Some("The coordinator waited for an operator to promote a server."),
        EventKind::NoCandidate { .. } => {
            Some("Too few up-to-date servers replied to the coordinator, so it could not promote one.")
        }
        _ => None,
    });
    if let Some(obstacle) = obstacle {
        return Some(obstacle.to_owned());
    }
    let view = session.view();
    let primary = view.servers.iter().find(|server| server.role == Role::Primary)?;
    let is_trusted = primary.status == ServerStatus::Up && suspicions(session).all(|(server, _)| server != primary.id);
    (is_trusted && session.description().has_appointed_leader()).then(|| {
        format!(
            "The coordinator never suspected the {} {}, so it promoted no other server.",
            leader(session),
            primary.id
        )
    })
}

pub(super) fn of_primaries(session: &Session) -> Option<String> {
    let Some((successor, takeover)) = takeovers(session).next_back() else { return of_no_promotion(session) };
    let view = session.view();
    let role = leader(session);
    let replaced = previous_takeover(session, &takeover).map(|(server, _)| server).filter(|old| *old != successor);
    if let Some(old) = view.servers.iter().find(|server| server.role == Role::Primary && Some(server.id) == replaced) {
        return Some(format!("{successor} became {role}, and {} never learned that it was replaced.", old.id));
    }
    let stepped_down = events(session).rev().find_map(|event| match event.kind {
        EventKind::SteppedDown { server, .. } => Some((server, event)),
        _ => None,
    });
    let Some((old, event)) = stepped_down else { return of_present_primary(session) };
    let source = match event.cause.and_then(|cause| session.events().find(cause)).map(|cause| cause.kind) {
        Some(EventKind::MessageReceived { from, .. }) => format!(" from {from}"),
        _ => String::new(),
    };
    Some(format!("{old} learned{source} that it was replaced, and stepped down at {}.", clock(session, event.at)))
}

/// What requests had to wait for after the first lasting failure of a server that they needed.
pub(super) fn of_wait(session: &Session) -> Option<String> {
    if !session.settings().needs_coordinator() {
        return None;
    }
    let stops = events(session).filter_map(|event| Some((stopped(&event)?, event)));
    let mut needed = stops.filter(|(server, stop)| takes_requests(session, *server, stop.at));
    needed.find_map(|(server, stop)| {
        let failure = failure(session, &stop)?;
        let ends = |event: &Event| event.kind == EventKind::Suspected { server } || returned(event) == Some(server);
        let Some(end) = events(session).find(|event| event.id > stop.id && ends(event)) else {
            return Some(format!("{failure}, and the coordinator never noticed."));
        };
        let delay = shown(end.at.since(stop.at));
        let sentence =
            format!("The coordinator needed {delay} to notice that {failure}, and requests had to wait for that.");
        returned(&end).is_none().then_some(sentence)
    })
}

/// Whether a server was the primary of a file or an active instance of a service at this time.
fn takes_requests(session: &Session, server: ServerId, at: Time) -> bool {
    let mut then = session.clone();
    then.seek(at);
    let world = then.world();
    let mut services = world.service_names().filter_map(|name| world.describe_service(name));
    let leads = |id| world.group_of(id).and_then(|group| world.group_status(group)?.leader) == Some(server);
    world.files().any(leads)
        || services
            .any(|service| if service.shares_load { service.servers.contains(&server) } else { leads(service.id) })
}

/// The first violation of an invariant, or else what became of the elections.
pub(super) fn of_violation(session: &Session) -> Option<String> {
    if let Some(violation) = session.violations().first() {
        let mut sentence = first_sentence(&violation.sentence).to_owned();
        if sentence.starts_with("the ") || sentence.starts_with("a ") {
            sentence[..1].make_ascii_uppercase();
        }
        return Some(format!("{sentence}."));
    }
    if !session.description().has_elections() {
        return None;
    }
    let role = leader(session);
    let candidacy = events(session).rev().find_map(|event| match event.kind {
        EventKind::BecameCandidate { server, .. } => Some((server, event.id)),
        _ => None,
    });
    let Some((candidate, began)) = candidacy else {
        return Some(format!("No server started an election, so the {role} never changed."));
    };
    if takeovers(session).any(|(server, event)| server == candidate && event.id > began) {
        return Some(format!("{candidate} won its election with every committed entry in its log."));
    }
    let refusal = |event: Event| match event.kind {
        EventKind::MessageSent { from, to, cargo, .. } if to == candidate.into() && event.id > began => {
            (cargo.kind == MessageKind::VoteRefused).then_some(from)
        }
        _ => None,
    };
    let refusers: Vec<NodeId> = events(session).filter_map(refusal).collect();
    Some(if refusers.is_empty() {
        format!("{candidate} got too few votes to become {role}.")
    } else {
        format!("{} refused to vote for {candidate}, so it did not become {role}.", listed(&refusers))
    })
}
