//! Every claim of every caption in random runs of all protocols, checked against disks, events and experiments.
//!
//! `REPLICARIUM_SEEDS` sets the number of runs, and `REPLICARIUM_SEED` chooses a single one.

#[cfg(not(target_arch = "wasm32"))]
mod challenges;
mod copies;
mod evidence;
mod files;
mod judge;
pub(super) mod runs;

use std::collections::BTreeSet;
use std::fmt::Write as _;

use replicarium_engine::check;
use replicarium_engine::replication::{Epoch, Held, Version};
use replicarium_engine::sim::{NodeId, ServerId, Span};
use replicarium_engine::world::{Command, Event, EventKind, MAIN_GROUP, MessageKind};
use replicarium_session::Session;
use replicarium_table::caption::{Caption, StoryClaim};
use replicarium_table::verdicts::Verdicts;

use self::evidence::Log;
use self::judge::Judge;
use self::runs::{Design, Random};
use crate::story::{Beat, Narrator, caption, outcome};

const SEEDS: u64 = 240;
const COMMANDS: usize = 24;
const STEP: Span = Span::from_millis(4);

/// Plays a random run, and shows `inspect` each caption as it appears, and the summary before each command.
///
/// Returns the transcript up to the first caption that `inspect` finds wrong.
fn play(seed: u64, inspect: &mut dyn FnMut(&Judge<'_>) -> Result<(), String>) -> Result<(), String> {
    let mut random = Random::new(seed);
    let (scenario, design) = random.cluster(seed);
    let mut prelude = random.prelude().into_iter();
    let mut next = |session: &Session| {
        let planned = prelude.next().map(|command| (command, 200));
        planned.unwrap_or_else(|| (random.command(&session.view()), random.pick(&[1, 4, 15, 15, 40, 120])))
    };
    play_in(Session::new(&scenario, seed), design, COMMANDS, &mut next, inspect)
}

/// Checks the captions of a run of any cluster. `next` gives each command, and how many steps follow it.
fn play_in(
    mut session: Session,
    design: Design,
    commands: usize,
    next: &mut dyn FnMut(&Session) -> (Command, u64),
    inspect: &mut dyn FnMut(&Judge<'_>) -> Result<(), String>,
) -> Result<(), String> {
    let scenario = session.scenario().clone();
    let seed = session.seed();
    session.stop_saving_worlds();
    let mut narrator = Narrator::new(&session);
    let is_heartbeat = |event: &Event| {
        matches!(event.kind, EventKind::MessageSent { cargo, .. } | EventKind::MessageReceived { cargo, .. }
            if cargo.kind == MessageKind::Heartbeat)
    };
    let mut events: Vec<Event> = session.events().iter().filter(|event| !is_heartbeat(event)).collect();
    let opening = events.len();
    let mut read = session.events().len();
    let mut transcript = format!("{}{:?}\n", scenario.source, scenario.overrides);
    let mut shown = 0;
    let mut verdicts = Verdicts::default();
    let mut check_caption = |session: &Session, caption: Caption, transcript: &mut String| {
        events.extend(session.events().skip(read).iter().filter(|event| !is_heartbeat(event)));
        read = session.events().len();
        let _ = writeln!(transcript, "{}   {}", session.now(), caption.text());
        if caption.claims().is_empty() {
            return Ok(());
        }
        let judge = Judge {
            session,
            world: session.copy_of_world(),
            log: Log(&events),
            opening,
            design,
            claims: caption.claims(),
        };
        inspect(&judge).map_err(|claim| {
            let describe = |row: replicarium_engine::world::ledger::LedgerRow| {
                let copies = |held: Held<'_>| {
                    held.all().iter().map(|copy| (copy.version.0, copy.write.operation.0)).collect::<Vec<_>>()
                };
                let disks = evidence::disks(&judge.world, row.file)
                    .into_iter()
                    .map(|(id, held)| format!("{id} {:?}", copies(held)));
                format!("{} On disk: {}", row.reason, disks.collect::<Vec<_>>().join(", "))
            };
            let reasons: Vec<String> = session.ledger().rows.into_iter().map(describe).collect();
            format!("{transcript}{reasons:?}\nseed {seed}: {claim} is false")
        })
    };
    for _ in 0..commands {
        let (command, steps) = next(&session);
        let note = format!("{} {command:?}", session.now());
        let _ = writeln!(transcript, "{note}{}", if session.apply(command).is_ok() { "" } else { " (refused)" });
        for step in 0..=steps {
            if step > 0 {
                session.advance(session.now() + STEP);
            }
            narrator.read(&session);
            if std::mem::replace(&mut shown, narrator.number()) != narrator.number() {
                let view = session.view();
                verdicts = verdicts.updated(&session, &view);
                check_caption(
                    &session,
                    caption(narrator.beat(), &session, &view, &verdicts, narrator.write_names()),
                    &mut transcript,
                )?;
            }
        }
        let view = session.view();
        verdicts = verdicts.updated(&session, &view);
        let summary = caption(&Beat::Summary, &session, &view, &verdicts, narrator.write_names());
        for caption in [summary].into_iter().chain(outcome(&session, &view)) {
            check_caption(&session, caption, &mut transcript)?;
        }
    }
    Ok(())
}

/// Later seeds that have found a false claim.
const FAILED_SEEDS: [u64; 8] = [344, 580, 1_280, 1_539, 2_029, 2_038, 3_454, 3_898];

fn seeds() -> Vec<u64> {
    let number = |name| std::env::var(name).ok().map(|text| text.parse::<u64>().expect("a number"));
    let all = || (0..number("REPLICARIUM_SEEDS").unwrap_or(SEEDS)).chain(FAILED_SEEDS).collect();
    number("REPLICARIUM_SEED").map_or_else(all, |seed| vec![seed])
}

#[test]
#[ignore = "slow"]
fn every_claim_of_every_caption_is_true() {
    let mut checked = 0;
    let mut inspect = |judge: &Judge<'_>| {
        checked += judge.claims.len();
        judge.claims.iter().find(|claim| !judge.holds(claim)).map_or(Ok(()), |claim| Err(format!("{claim:?}")))
    };
    let failures: Vec<String> = seeds().into_iter().filter_map(|seed| play(seed, &mut inspect).err()).collect();
    let last_lines: Vec<&str> = failures.iter().filter_map(|failure| failure.lines().last()).collect();
    assert!(failures.is_empty(), "{}\n\n{}", failures[0], last_lines.join("\n"));
    println!("{checked} claims hold");
}

/// The name of a claim's variant, with that of the engine's claim inside it.
fn kind(claim: &StoryClaim) -> String {
    let name = |text: String| text.chars().take_while(char::is_ascii_alphabetic).collect::<String>();
    match claim {
        StoryClaim::Ledger(_, inner) | StoryClaim::Failure(_, inner) => name(format!("{inner:?}")),
        _ => name(format!("{claim:?}")),
    }
}

/// Claims that are false, or likely to be, where this one is true.
fn contradictions(claim: &StoryClaim, judge: &Judge<'_>) -> Vec<StoryClaim> {
    let next = |server: ServerId| ServerId(server.0 % judge.design.servers + 1);
    let mut changed = claim.clone();
    match &mut changed {
        StoryClaim::RunningCopies { file, servers } => {
            let file = *file;
            let only = servers.pop().expect("a server");
            let server = next(only);
            let version = None;
            let mut all =
                vec![changed, StoryClaim::OnlyCopy(file), StoryClaim::NoCopyLeft(file), StoryClaim::Unavailable(file)];
            all.extend([
                StoryClaim::Lost { file, version },
                StoryClaim::HadOnlyCopy { file, server },
                StoryClaim::Undeleted(file),
            ]);
            all.extend([StoryClaim::UnderWay(file), StoryClaim::Unacknowledged(file)]);
            all.extend([StoryClaim::NoIntactCopy(file), StoryClaim::Ledger(file, check::Claim::InTransit(vec![only]))]);
            return all;
        }
        StoryClaim::Done { operation, version } => {
            return vec![
                StoryClaim::Pending(*operation),
                StoryClaim::Done { operation: *operation, version: Version(version.0 + 1) },
            ];
        }
        StoryClaim::Ledger(file, check::Claim::Lacks(server)) => {
            return vec![StoryClaim::Ledger(*file, check::Claim::Holders(vec![*server]))];
        }
        StoryClaim::Ledger(file, check::Claim::Holders(servers)) => {
            return vec![StoryClaim::Ledger(*file, check::Claim::Lacks(servers[0]))];
        }
        StoryClaim::NoCopyLeft(file) => return vec![StoryClaim::NotLost(*file)],
        StoryClaim::Missed { read, version } => return vec![StoryClaim::Concurrent { read: *read, version: *version }],
        StoryClaim::Concurrent { read, version } => return vec![StoryClaim::Missed { read: *read, version: *version }],
        StoryClaim::TimedOut { server, .. } => {
            return vec![StoryClaim::Transferred { from: next(*server), to: *server }];
        }
        StoryClaim::Transferred { to: server, .. } => {
            let group = MAIN_GROUP;
            let state = check::Oracle::consensus_state(&judge.world, *server, group);
            return state.map(|state| StoryClaim::TimedOut { server: *server, term: state.term }).into_iter().collect();
        }
        StoryClaim::Ledger(file, check::Claim::SurvivesOneFailure) => {
            return [check::Claim::CouldLose, check::Claim::CouldBlock]
                .map(|claim| StoryClaim::Ledger(*file, claim))
                .into();
        }
        StoryClaim::Ledger(_, inner @ check::Claim::CouldLose) => *inner = check::Claim::SurvivesOneFailure,
        StoryClaim::Failure(operation, inner) => {
            let others = other_failures(inner, next(ServerId(1)), judge.log.start_of(*operation).expect("a start").1);
            return others.into_iter().map(|other| StoryClaim::Failure(*operation, other)).collect();
        }
        StoryClaim::RunningCount { count, .. }
        | StoryClaim::CorruptShards { count, .. }
        | StoryClaim::Members(count)
        | StoryClaim::QuorumSize { count, .. }
        | StoryClaim::Acks { count, .. }
        | StoryClaim::Siblings { count, .. }
        | StoryClaim::Votes { count, .. }
        | StoryClaim::NoMajority { needed: count, .. }
        | StoryClaim::Ledger(_, check::Claim::Shards { left: count, .. } | check::Claim::ShardsNeeded(count)) => {
            *count += 1;
        }
        StoryClaim::Fencing(flag) | StoryClaim::Running { is_up: flag, .. } => *flag = !*flag,
        StoryClaim::Logged { version, .. } | StoryClaim::OnMajority { version, .. } => version.0 += 1,
        StoryClaim::Found { version, .. } => *version = Some(Version(version.map_or(1, |version| version.0 + 1))),
        StoryClaim::Sent { to: servers, .. }
        | StoryClaim::WriteQuorum { servers, .. }
        | StoryClaim::ReadQuorum { servers, .. }
        | StoryClaim::Overlap(servers)
        | StoryClaim::VotedFor { voters: servers, .. } => servers.extend((1..=judge.design.servers).map(ServerId)),
        StoryClaim::TookOver { server, .. }
        | StoryClaim::ClaimsToLead { server, .. }
        | StoryClaim::NotElected { server, .. }
        | StoryClaim::RefusedVote { voter: server, .. } => *server = next(*server),
        StoryClaim::Leads { term, .. } => *term = Epoch(term.0 + 1),
        _ => return Vec::new(),
    }
    vec![changed]
}

/// Other reasons why an operation might have failed.
fn other_failures(claim: &check::Claim, server: ServerId, client: NodeId) -> Vec<check::Claim> {
    use check::Claim as Reason;
    let mut all = vec![Reason::NoLeader, Reason::Undetected, Reason::CoordinatorDown, Reason::WaitsForOperator];
    all.extend([Reason::Received(server), Reason::Answered(server), Reason::NotDelivered { client, server }]);
    all.push(Reason::FailoverIsManual);
    all.extend([Reason::NothingSent(client), Reason::CutFromCoordinator(client), Reason::Cut(client, server.into())]);
    all.extend([Reason::Stopped { server, is_paused: false }, Reason::Voters { needed: 2, running: 1 }]);
    all.extend([Reason::DiskFull(server), Reason::VotersLost, Reason::Obstacle(check::Obstacle::NoQuorum(server))]);
    if let Reason::Waited { wait, .. } = claim {
        all.push(Reason::Waited { server, wait: wait.clone() });
    }
    all
}

#[test]
#[ignore = "slow"]
fn each_kind_of_claim_is_made_and_is_rejected_when_it_is_false() {
    let mut made = BTreeSet::new();
    let mut rejected = BTreeSet::new();
    let mut inspect = |judge: &Judge<'_>| {
        for claim in judge.claims {
            made.insert(kind(claim));
            for wrong in contradictions(claim, judge) {
                if !rejected.contains(&kind(&wrong)) && !judge.holds(&wrong) {
                    rejected.insert(kind(&wrong));
                }
            }
        }
        Ok(())
    };
    for seed in 0..SEEDS {
        assert_eq!(play(seed, &mut inspect), Ok(()));
    }
    assert_eq!(made, rejected);
}
