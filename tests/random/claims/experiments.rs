//! Experiments on a copy of the world, with real reads.

use replicarium_engine::check::{Claim, Oracle as _};
use replicarium_engine::client::Outcome;
use replicarium_engine::replication::Copy;
use replicarium_engine::sim::{ClientId, Content, DiskCondition, NodeId, OperationId, ServerId, Span, Time};
use replicarium_engine::world::{Command, FileRequest, Placement, ReadFrom, World};
use replicarium_session::Session;

use super::truth::Truth;
use crate::verdicts::reset_link_quality;

/// The world at time `at`, which may be before the run's start.
pub fn world_at(session: &Session, at: Time) -> World {
    if at >= session.start() {
        let mut earlier = session.clone();
        earlier.seek(at);
        return earlier.copy_of_world();
    }
    // The initial files are written 60 ms after the world starts.
    let mut world = World::new(session.scenario().settings.clone(), session.seed());
    world.advance(Time::from_millis(60));
    for command in session.scenario().opening() {
        world.apply(command).expect("the opening is sound");
    }
    world.advance(at);
    world
}

/// A copy of the world with idle clients and no slow links or disks, which a claim can't predict. Cuts remain.
fn calmed(moment: &Truth<'_>) -> World {
    let mut world = moment.world.clone();
    world.silence_clients();
    reset_link_quality(&mut world);
    for server in world.servers().collect::<Vec<_>>() {
        let _ = world.apply(Command::SetDisk { server, condition: DiskCondition::default() });
    }
    world
}

/// A client's usual way to read, and the way through each of these servers.
fn usual_and(through: &[ServerId]) -> Vec<Option<ServerId>> {
    [None].into_iter().chain(through.iter().copied().map(Some)).collect()
}

/// Makes every client read the file in each of these ways.
fn start_reads(world: &mut World, moment: &Truth<'_>, ways: &[Option<ServerId>]) -> Vec<OperationId> {
    let file = moment.world.file_name(moment.file);
    let clients: Vec<ClientId> = world.clients().collect();

    let from = |via: Option<ServerId>| match via {
        Some(server) if moment.is_on("apportioned_reads") => ReadFrom::Server(server),
        _ => ReadFrom::Primary,
    };
    let read = |(client, via)| Command::ByClient {
        client,
        via,
        request: FileRequest::Read { file: file.to_owned(), from: from(via) },
    };
    let commands = clients.iter().flat_map(|client| ways.iter().map(move |via| (*client, *via))).map(read);
    commands.filter_map(|command| world.apply(command).ok().flatten()).collect()
}

/// Whether a read returns a result that satisfies `is_enough`, in three rounds. `None` if `is_over` holds first.
fn answers(
    moment: &Truth<'_>,
    ways: &[Option<ServerId>],
    is_enough: impl Fn(Option<&Copy>) -> bool,
    is_over: impl Fn(&World) -> bool,
) -> Option<bool> {
    let mut world = calmed(moment);
    for _ in 0..3 {
        let reads = start_reads(&mut world, moment, ways);
        while reads.iter().any(|read| world.outcome_of(*read).is_none()) {
            if is_over(&world) {
                return None;
            }
            world.step();
            world.drop_events();
            if reads
                .iter()
                .any(|read| matches!(world.outcome_of(*read), Some(Outcome::Found(copy)) if is_enough(copy.as_ref())))
            {
                return Some(true);
            }
        }
    }
    Some(false)
}

/// Whether a client can read the data. `None` if the ledger's reason changes while the reads are running.
fn reads_data(moment: &Truth<'_>, may_be_corrupt: bool) -> Option<bool> {
    let reason = moment.world.ledger_reason(moment.file);
    // A server that was removed from the chain may still answer, but guarantees nothing.
    let in_sync = moment.world.group_status(moment.group()).map_or_default(|status| status.members);
    let through = match moment.is_on("apportioned_reads") {
        true => in_sync,
        // A site answers with what it has, so a client may have to ask several.
        false if moment.has_sites() => moment.world.fixed_members(moment.group()),
        false => Vec::new(),
    };
    // A later write that has displaced the data from the disks is not that data.
    let is_in_transit = reason.1.claims().any(|claim| matches!(claim, Claim::InTransit(_)));
    let is_it = |copy: &Copy| {
        if is_in_transit { moment.is_acknowledged(copy) } else { moment.may_have(std::slice::from_ref(copy)) }
    };
    let is_data = |copy: Option<&Copy>| copy.is_some_and(|copy| is_it(copy) || (copy.is_corrupt() && may_be_corrupt));
    answers(moment, &usual_and(&through), is_data, |world| world.ledger_reason(moment.file) != reason)
}

pub fn can_read(moment: &Truth<'_>) -> bool {
    reads_data(moment, !moment.world.policy().checksums) != Some(false)
}

/// Whether no read returns the intact data. Without checksums, a read may still return corrupt bytes.
pub fn cannot_read_intact(moment: &Truth<'_>) -> bool {
    reads_data(moment, false) != Some(true)
}

pub fn cannot_read(moment: &Truth<'_>) -> bool {
    reads_data(moment, !moment.world.policy().checksums) != Some(true)
}

/// Whether each client's read fails with the slow links and disks left as they are, as they are in an audit.
pub fn times_out(moment: &Truth<'_>) -> bool {
    let mut world = moment.world.clone();
    let reads = start_reads(&mut world, moment, &[None]);
    while reads.iter().any(|read| world.outcome_of(*read).is_none()) {
        world.step();
    }
    reads.iter().all(|read| !matches!(world.outcome_of(*read), Some(Outcome::Found(_))))
}

/// Whether the site that some client asks finds no such file.
pub fn is_absent_from_a_site(moment: &Truth<'_>) -> bool {
    moment.has_sites()
        && answers(moment, &[None], |copy| copy.is_none_or(|copy| copy.content.is_none()), |_| false) == Some(true)
}

/// Whether the data still exists, and a read through some member gets an answer.
pub fn gets_answer(moment: &Truth<'_>) -> bool {
    let members = moment.world.fixed_members(moment.group());
    moment.may_be_whole() && answers(moment, &usual_and(&members), |_| true, |_| false) == Some(true)
}

/// Whether reads fail to return the data, or no member that a client can reach is connected to enough copies.
pub fn is_blocked(moment: &Truth<'_>) -> bool {
    let world = &moment.world;
    let members = world.fixed_members(moment.group());
    let has_data = |member: &ServerId| {
        let asked: Vec<ServerId> =
            world.servers().filter(|other| world.is_up(*other) && moment.is_linked((*member).into(), *other)).collect();
        let asked: Vec<ServerId> = asked.into_iter().filter(|other| members.contains(other)).collect();
        world.is_up(*member)
            && world.clients().any(|client| moment.is_linked(NodeId::Client(client), *member))
            && moment.are_whole_on(&asked, moment.holders_needed())
    };
    // Repair or a membership change may unblock the file later, so only the first reads count.
    let end = world.now() + Span::from_millis(150);
    let is_data = |copy: Option<&Copy>| copy.is_some_and(|copy| moment.may_have(std::slice::from_ref(copy)));
    !members.iter().any(has_data)
        || answers(moment, &usual_and(&members), is_data, |world| world.now() > end) != Some(true)
}

/// Whether a read through this server gets no answer as long as the ledger and the server's copy stay the same.
pub fn is_not_served_at_once(moment: &Truth<'_>, server: ServerId) -> bool {
    let file = moment.file;
    let world = &moment.world;
    let outage = world.outage(file);
    let reason = world.ledger_reason(file);
    let shown = |world: &World| world.copy_shown(server, moment.group(), file).map(Copy::revision);
    let has_changed = |later: &World| {
        later.outage(file) != outage || later.ledger_reason(file) != reason || shown(later) != shown(world)
    };
    answers(moment, &[Some(server)], |_| true, has_changed) != Some(true)
}

/// Whether no leader is elected even after every server has been started and every link restored.
pub fn stays_without_leader(moment: &Truth<'_>) -> bool {
    let mut world = calmed(moment);
    for server in world.servers().collect::<Vec<_>>() {
        for command in [Command::Resume { server }, Command::Restart { server }, Command::HealAll] {
            let _ = world.apply(command);
        }
    }
    world.advance(world.now() + Span::from_millis(2_000));
    world.group_status(moment.group()).is_some_and(|status| status.leader.is_none())
}

/// Whether a server that runs and is connected stays without a write that its leader acknowledges.
pub fn misses_new_writes(moment: &Truth<'_>, server: ServerId) -> bool {
    let mut world = calmed(moment);
    let leader = |world: &World| world.group_status(moment.group()).and_then(|status| status.leader);
    let _ = world.apply(Command::HealAll);
    let file = world.file_name(moment.file).to_owned();
    let content = Content::new(b"new");
    let request = FileRequest::Write { file, content, placement: Placement::EveryServer };
    let Ok(Some(write)) = world.apply(Command::ByClient { client: ClientId(1), via: None, request }) else {
        return false;
    };
    while world.outcome_of(write).is_none() {
        world.step();
    }
    world.advance(world.now() + Span::from_millis(2_000));
    let has_it =
        world.copy_in_memory(server, moment.group(), moment.file).is_some_and(|copy| copy.write.operation == write);
    !has_it || leader(&world) != leader(&moment.world)
}
