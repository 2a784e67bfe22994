//! The moments at which a failure strikes: at the ack of a write, at that ack while replicas lag, and before it.
//!
//! The first trial injects the fault when one of the failing servers sends its last acknowledgement. If none of them
//! acknowledges a write, the trial uses the last acknowledgement of any server.
//!
//! A trial creates the lag by cutting the links to the lagging replicas, for about as long as two writes take. A client
//! can have its own `acks` setting, and these trials are repeated for each client that does.

use replicarium_engine::replication::Property;
use replicarium_engine::sim::{ServerId, Span};

use super::failure::{Failure, Onsets};
use super::rehearsal::Rehearsal;
use super::trial::{Action, Awaited, Request, Write};

/// The time limit of a wait for an event of a write under a steady load.
const EVENT_WAIT: Span = Span::from_millis(50);
/// Separates a response from the fault, so that a story can show one after the other.
const INSTANT: Span = Span::from_micros(1);
/// The most moments of a write at which a fault is placed.
const MOMENTS_LIMIT: usize = 12;
/// Without a steady load, the most ways to lag for one client.
const LAGS_LIMIT: usize = 4;

/// The actions from the writes under test up to the fault.
#[derive(Clone, Debug)]
pub(super) struct Onset {
    pub actions: Vec<Action>,
    pub is_lagging: bool,
    pub is_at_ack: bool,
}

pub(super) fn all(rehearsal: &Rehearsal, failure: &Failure, is_at_stake: impl Fn(&str) -> bool) -> Vec<Onset> {
    let load = &rehearsal.load;
    let first = rehearsal.start.writes.len();
    let is_at_stake =
        |request: &Request| request.file.as_deref().is_none_or(|file| is_at_stake(file) && !rehearsal.loses(file));
    let at_stake: Vec<_> = rehearsal.writes().enumerate().filter(|(_, (request, ..))| is_at_stake(request)).collect();
    let after_writes = |waits: Vec<Action>| load.writes.iter().cloned().map(Action::Write).chain(waits).collect();
    // The last ack by a server that the faults hit, or else the last of all.
    let acks =
        at_stake.iter().filter(|(_, (_, write, holders))| load.is_steady || rehearsal.is_exposed(write, holders));
    let rank = |write: &Write| write.answered.map(|(at, server)| (failure.hit.contains(&server), at));
    let last = acks.max_by_key(|(_, (_, write, _))| rank(write));
    let at_ack = last.map(|(index, _)| after_writes(ack(rehearsal, first + index, load.patience)));
    let mut onsets = Vec::from_iter(at_ack.map(|actions| Onset { actions, is_lagging: false, is_at_ack: true }));
    if failure.onsets >= Onsets::Lagging {
        let of_write = |(_, (request, write, holders)): &(_, (&Request, &Write, &[ServerId]))| {
            lagging(rehearsal, &failure.hit, request, write, holders)
        };
        // Sites may forward a write to its file's home, and then only the home can lose it.
        let is_at_hit_site = |(_, (_, write, _)): &&(_, (_, &Write, _))| {
            let world = &rehearsal.run().world;
            world.settings().policy.description().has(Property::AnswersLocally)
                && write.answered.is_some_and(|(_, site)| failure.hit.contains(&site))
        };
        onsets.extend(at_stake.iter().filter(is_at_hit_site).chain(&at_stake).find_map(of_write).unwrap_or_default());
    }
    if failure.onsets == Onsets::EveryMoment {
        let actions = |count| after_writes(vec![Action::Await(Awaited::WritePhase, EVENT_WAIT); count]);
        let counts = 1..=rehearsal.run().moments.len().min(MOMENTS_LIMIT);
        onsets.extend(counts.map(|count| Onset { actions: actions(count), is_lagging: false, is_at_ack: false }));
    }
    onsets
}

/// The wait for the ack of a write. Under a steady load, the fault strikes even if none comes.
fn ack(rehearsal: &Rehearsal, index: usize, limit: Span) -> Vec<Action> {
    if rehearsal.load.is_steady {
        vec![Action::Await(Awaited::Responses(1), EVENT_WAIT), Action::Wait(INSTANT)]
    } else {
        vec![Action::Await(Awaited::Ack(index), limit)]
    }
}

/// The write while all replicas lag, and then while each in turn keeps up, for each ack level that a client has. None
/// if no server that the faults hit can acknowledge it.
fn lagging(
    rehearsal: &Rehearsal,
    hit: &[ServerId],
    request: &Request,
    write: &Write,
    holders: &[ServerId],
) -> Option<Vec<Onset>> {
    let world = &rehearsal.run().world;
    let is_steady = rehearsal.load.is_steady;
    let (at, acknowledger) = write.answered?;
    let description = world.description(world.group_of(write.sent?.1)?);
    let has_leader = description.has_leader();
    let is_sender = |server: &ServerId| if has_leader { *server == acknowledger } else { holders.contains(server) };
    let sender = hit.iter().copied().find(is_sender)?;
    let is_replica = |holder: &ServerId| *holder != sender && !world.is_cut(sender.into(), (*holder).into());
    let (mut replicas, others): (Vec<ServerId>, Vec<ServerId>) =
        holders.iter().copied().filter(is_replica).partition(|replica| hit.contains(replica));
    replicas.extend(others);
    // All replicas lag, and then all but one.
    let mut spared: Vec<Option<ServerId>> = match replicas.len() {
        0 => Vec::new(),
        1 => vec![None],
        _ => [None].into_iter().chain(replicas.iter().copied().map(Some)).collect(),
    };
    if !is_steady {
        spared.truncate(LAGS_LIMIT);
    }
    let own_levels = world.settings().policy.clients.iter().map(|(client, _)| client);
    let clients = [request.client].into_iter().chain(own_levels.filter(|client| *client != request.client));
    // A lag for much longer than a write takes would be a fault of its own. A site waits for no other, but may be far away.
    let took = at.since(write.started);
    let limit = if description.has(Property::AnswersLocally) { rehearsal.load.patience } else { took + took };
    let wait = ack(rehearsal, rehearsal.start.writes.len(), limit);
    let onset = |(client, spared): (_, Option<ServerId>)| {
        let lag = Action::Lag(sender, replicas.iter().copied().filter(|replica| Some(*replica) != spared).collect());
        let write = Action::Write(Request { client, via: (!has_leader).then_some(sender), ..request.clone() });
        Onset { actions: [lag, write].into_iter().chain(wait.clone()).collect(), is_lagging: true, is_at_ack: true }
    };
    Some(clients.flat_map(|client| spared.iter().map(move |spared| (client, *spared))).map(onset).collect())
}
