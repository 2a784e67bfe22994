//! Runs that show a learner what an audit or the durability model has found.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::{ClientId, Content, ServerId, Span};
use replicarium_engine::text::listed;
use replicarium_engine::world::{Command, OutcomeView, Placement, ReadFrom};
use replicarium_session::Session;
use replicarium_session::analysis::{Fault, Harm, HarmDone, WritesInFlight};

/// The time for a failover before a client tries the cluster.
const SETTLING: Span = Span::from_millis(1_500);
/// How long that client's request may take.
const REQUEST_LIMIT: Span = Span::from_millis(30_000);
/// The interval at which a request is checked for its answer.
const POLL: Span = Span::from_millis(2);

/// The run with these faults, followed by a request that meets the harm.
pub(crate) fn run_with_harm(mut session: Session, faults: &[Fault], done: &HarmDone) -> Session {
    let commands: Vec<Command> = faults.iter().flat_map(|fault| fault.commands_in(&session)).collect();
    for command in commands {
        // The audit has already applied the same command.
        session.apply(command).ok();
    }
    let Some(name) = done.files.first().cloned() else { return session };
    let request = match done.harm {
        _ if done.client.is_some() => None,
        Harm::LosesData => None,
        Harm::StopsReads => Some(Command::Read { file: name, from: ReadFrom::Primary }),
        Harm::StopsWrites => {
            let content = Content::new(b"Meet at 10");
            Some(Command::Write { file: name, content, placement: Placement::EveryServer })
        }
        Harm::StopsService | Harm::OverloadsService => Some(Command::Call { service: name }),
    };
    session.advance(session.now() + SETTLING);
    if request.is_some_and(|request| session.apply(request).is_ok()) {
        await_answers(&mut session, REQUEST_LIMIT);
    }
    session
}

/// The run in which these faults lose a write that is in flight.
pub(crate) fn run_with_lost_write(mut session: Session, faults: &[Fault], writes: &WritesInFlight) -> Session {
    let fault_time = writes.fault_time(&session);
    let faults: Vec<Command> = faults.iter().flat_map(|fault| fault.commands_in(&session)).collect();
    let first = writes.writes().iter().map(|write| (session.now(), write.clone()));
    let repairs = writes.repairs().iter().map(|(after, repair)| (fault_time + *after, repair.clone()));
    let commands: Vec<_> = first.chain(faults.into_iter().map(|fault| (fault_time, fault))).chain(repairs).collect();
    for (at, command) in commands {
        session.advance(at);
        // The audit has already applied the same command.
        session.apply(command).ok();
    }
    session.advance(session.now() + SETTLING);
    session
}

/// Runs until the requests that the first client has just made are answered, at most for `limit`.
pub(crate) fn await_answers(session: &mut Session, limit: Span) -> Vec<OutcomeView> {
    let began = session.now();
    loop {
        let own = session.view().operations.into_iter().filter(|one| (one.started, one.client) == (began, ClientId(1)));
        let outcomes: Vec<OutcomeView> = own.map(|one| one.outcome).collect();
        let waited = session.now().since(began);
        if !outcomes.contains(&OutcomeView::Pending) || waited >= limit || session.check_room().is_err() {
            return outcomes;
        }
        // A long wait is for a timeout, which needs no exact stop.
        session.advance((session.now() + POLL.max(Span::from_micros(waited.as_micros() / 8))).min(began + limit));
    }
}

/// The servers with a fresh copy of the first file, and how many of them it can lose at once.
struct Holders {
    file: String,
    servers: Vec<ServerId>,
    spare: usize,
}

impl Holders {
    fn new(session: &Session) -> Option<Self> {
        let row = session.ledger().rows.into_iter().next()?;
        let fresh = row.copies.iter().filter(|(_, health)| *health == CopyHealth::Fresh);
        let servers: Vec<ServerId> = fresh.map(|(server, _)| *server).collect();
        let is_survived = |count: &usize| session.world().try_kills(&servers[..*count]).keeps(row.file);
        let spare = (1..=servers.len()).take_while(is_survived).count();
        Some(Self { file: row.name, servers, spare })
    }
}

fn run_with_kills(mut session: Session, servers: &[ServerId]) -> Option<Session> {
    for &server in servers {
        session.apply(Command::Kill { server }).ok()?;
    }
    session.advance(session.now() + POLL);
    Some(session)
}

/// Destroys as many disks with the first file as it survives. Returns that run, and a sentence about it.
pub(crate) fn run_with_survived_disks(session: Session) -> Option<(Session, String)> {
    let Holders { file, servers, spare } = Holders::new(&session).filter(|holders| holders.spare > 0)?;
    let destroyed = &servers[..spare];
    let sentence = format!("With {} destroyed at once, {file} is still intact.", listed(destroyed));
    Some((run_with_kills(session, destroyed)?, sentence))
}

/// Destroys disks with the first file until it is lost. Returns that run, and a sentence on what it took.
pub(crate) fn run_with_loss(session: Session) -> Option<(Session, String)> {
    let Holders { file, servers, spare } = Holders::new(&session)?;
    let pieces = if session.description().splits_files() { "shards" } else { "copies" };
    let sentence = match spare {
        0 => format!("{file} has no redundancy, so one failed disk can lose it."),
        _ => format!(
            "{file} can spare only {spare} of its {} {pieces}, so {} disks that fail together can lose it.",
            servers.len(),
            spare + 1
        ),
    };
    Some((run_with_kills(session, servers.get(..=spare)?)?, sentence))
}
