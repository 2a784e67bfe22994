//! What the ledger, the diagnoses, *why*, the audit and compare say about random runs of all six protocols, and of real
//! databases.
//!
//! Each claim is checked without the code that made it: by reading the disks or the events ([`truth`]), or by an
//! experiment on a copy of the world ([`experiments`]).

mod analyses;
mod evidence;
mod experiments;
mod falsified;
#[cfg(all(feature = "course", not(target_arch = "wasm32")))]
mod student;
mod systems;
mod truth;
mod why;

use replicarium_engine::check::{Claim, Statement};
use replicarium_engine::say;
use replicarium_engine::sim::{ClientId, Content, FileId, OperationId, ServerId, Span, Stream, Time};
use replicarium_engine::world::{Command, EventKind, FileRequest, Placement, ReadFrom, World};
use replicarium_session::{Session, Subject};
use wasm_bindgen_test::wasm_bindgen_test;

use self::truth::Truth;
use crate::leaderless::{FILES, OTHER_FAULTS, TRANSIENT_FAULTS};
use crate::model::{Failure, failure};
use crate::options::pick;
use crate::pace::Pace;
use crate::scripted::{Draft, Run, Scripted};
use crate::seeds::{for_each_seed, passed};
use crate::sites::{RESOLUTIONS, TOPOLOGIES};
use crate::trial::{Draw, Trial};

const CHECK: &str = "claims-hold";
const FAULTS_MS: u64 = 3_000;
/// The interval between checks of the ledger. The odd microsecond keeps them off the whole milliseconds of commands.
const STEP: Span = Span::from_micros(230_001);
const MOMENTS: u64 = 16;

/// A family whose claims are checked. It runs at the default pace, which the experiments' waits assume.
#[derive(Clone, Copy)]
pub struct Claims(pub Scripted);

impl Draw for Claims {
    fn draw(self, seed: u64) -> impl Trial {
        self.0.script(seed, Pace::DEFAULT)
    }
}

macro_rules! families {
    ($($name:ident: $draft:expr,)+) => {
        pub const ALL: [Claims; 8] = [$(Claims(Scripted {
            name: concat!("claims::", stringify!($name)),
            draft: |seed, _, stream| { let draft: fn(u64, &mut Stream) -> Draft = $draft; draft(seed, stream) },
            judge,
        })),+];
        $(
            #[wasm_bindgen_test(unsupported = test)]
            #[cfg_attr(not(target_arch = "wasm32"), ignore = "slow")]
            fn $name() {
                let family = ALL.into_iter().find(|family| family.0.name.ends_with(stringify!($name)));
                for_each_seed(family.expect("it is listed"), 12);
            }
        )+
    };
}

families! {
    primary_replica: |seed, stream| {
        let acks = pick(stream, &["\"none\"", "1", "\"all\""]);
        let when = pick(stream, &["on disk", "on disk", "in memory"]);
        let in_sync = pick(stream, &[1, 2]);
        draft(seed, &format!("servers = 3\n[protocol]\nacks = {acks}\nack_when = \"{when}\"\nmin_in_sync = {in_sync}"), stream)
    },
    chain: |seed, stream| {
        let apportioned = pick(stream, &[false, true]);
        draft(seed, &format!("servers = 3\n[protocol]\nname = \"chain\"\napportioned_reads = {apportioned}"), stream)
    },
    raft: |seed, stream| {
        let servers = pick(stream, &[3, 3, 5]);
        let no_op = pick(stream, &[true, true, false]);
        draft(seed, &format!("servers = {servers}\n[protocol]\nname = \"raft\"\nno_op_on_election = {no_op}"), stream)
    },
    quorum: |seed, stream| {
        let (write, read) = pick(stream, &[(2, 2), (2, 2), (1, 1), (3, 1), (1, 3)]);
        let cluster = format!(
            "servers = {}\n[protocol]\nname = \"quorum\"\nwrite_quorum = {write}\nread_quorum = {read}\nsloppy = {}\n\
             conflicts = \"{}\"\ntombstone_lifetime = \"{}\"\nanti_entropy_every = \"{}\"",
            pick(stream, &[3, 5]),
            pick(stream, &[false, true]),
            pick(stream, &["version vectors", "last writer wins"]),
            pick(stream, &["never", "300 ms"]),
            pick(stream, &["never", "500 ms"]),
        );
        draft(seed, &cluster, stream)
    },
    erasure: |seed, stream| {
        let (servers, data, parity) = pick(stream, &[(3, 2, 1), (4, 2, 2), (5, 2, 2), (5, 3, 2)]);
        let shards = format!("data_shards = {data}\nparity_shards = {parity}");
        draft(seed, &format!("servers = {servers}\n[protocol]\nname = \"erasure\"\n{shards}"), stream)
    },
    real_systems: systems::draft,
    multi_primary: |seed, stream| {
        let cluster = format!(
            "servers = {}\n[protocol]\nname = \"multi-primary\"\nresolution = \"{}\"\ntopology = \"{}\"\n\
             causal_delivery = {}\nduplicate_detection = {}",
            pick(stream, &[3, 4]),
            pick(stream, &RESOLUTIONS),
            pick(stream, &TOPOLOGIES),
            pick(stream, &[true, false]),
            pick(stream, &[true, false]),
        );
        draft(seed, &cluster, stream)
    },
    changing_copies: with_changing_copies,
}

#[test]
#[ignore = "slow"]
fn seeds_that_once_found_a_false_claim() {
    let [_, chain, raft, quorum, erasure, real_systems, multi_primary, _] = ALL;
    let seeds = [
        (chain, &[320, 358, 370][..]),
        (raft, &[21, 67, 2_482_777_003]),
        (quorum, &[16, 25, 394, 2_878_940_007, 2_878_940_009]),
        (erasure, &[48, 59, 389]),
        (real_systems, &[24, 53, 88, 148, 212, 271, 515]),
        (multi_primary, &[30, 37, 94, 192]),
    ];
    crate::parallel::for_each(seeds, |(family, seeds)| {
        for seed in seeds {
            passed(&family.draw(*seed));
        }
    });
}

fn draft(seed: u64, cluster: &str, stream: &mut Stream) -> Draft {
    let failover = if cluster.contains("name =") && !cluster.contains("chain") {
        "automatic"
    } else {
        pick(stream, &["automatic", "automatic", "manual"])
    };
    let policy = format!("checksums = {}\nfailover = \"{failover}\"", pick(stream, &[true, true, false]));
    draft_of(seed, &format!("[cluster]\n{cluster}\n[policy]\n{policy}\n[[clients]]\n[[clients]]\n"), stream)
}

fn with_changing_copies(seed: u64, stream: &mut Stream) -> Draft {
    let protocol = pick(stream, &["acks = 1", "acks = 'all'", "name = 'chain'", "name = 'raft'"]);
    let mut draft = draft(seed, &format!("servers = 4\n[protocol]\n{protocol}"), stream);
    draft.sections = draft.sections.replace("[[files]]\n", "[[files]]\nadjustable = true\n");
    for _ in 0..8 {
        let command = crate::copies::draw(stream, &FILES, &[1, 2, 3, 4].map(ServerId));
        draft.commands.push((stream.below(FAULTS_MS), command));
    }
    draft
}

/// Files, requests and faults for a design with two clients and at least three servers.
fn draft_of(seed: u64, design: &str, stream: &mut Stream) -> Draft {
    let files = FILES.map(|name| format!("[[files]]\nname = \"{name}\"\ntext = \"first\"\n")).concat();
    // The planned command is refused, which shifts the numbers of all later events against those of a rerun.
    let sections = format!("{design}{files}[[at]]\ntime = \"0 ms\"\nrestart = \"S1\"\n");
    let mut commands = Vec::new();
    let mut at = 0;
    while at < FAULTS_MS {
        let client = ClientId(pick(stream, &[1, 2]));
        let file = pick(stream, &FILES).to_owned();
        let server = ServerId(pick(stream, &[1, 2, 3]));
        let request = match stream.below(8) {
            0..3 => {
                FileRequest::Read { file, from: pick(stream, &[ReadFrom::Primary, ReadFrom::Primary, ReadFrom::Any]) }
            }
            3 => FileRequest::Delete { file },
            _ => FileRequest::Write {
                file,
                content: Content::new(format!("at {at}").as_bytes()),
                placement: Placement::EveryServer,
            },
        };
        commands.push((at, Command::ByClient { client, via: (stream.below(8) == 0).then_some(server), request }));
        if seed % 2 == 1 && stream.below(5) == 0 {
            let rot = Command::Rot { server, file: pick(stream, &FILES).to_owned(), bit: stream.below(32) };
            let faults = [Command::Wipe { server }, Command::Kill { server }, Command::Restart { server }, rot];
            commands.push((at + stream.below(150), faults[usize::from(pick(stream, &[0_u8, 1, 2, 3]))].clone()));
        }
        at += 1 + stream.below(300);
    }
    let other_faults = if seed % 4 == 1 { OTHER_FAULTS } else { "" };
    Draft { sections, chaos: format!("until = \"{FAULTS_MS} ms\"{TRANSIENT_FAULTS}{other_faults}"), commands }
}

/// The same run, rewound to its start, with snapshots for seeking.
fn from_the_start(played: &Session) -> Session {
    let mut session = Session::new(played.scenario(), played.seed());
    for timed in played.commands() {
        session.advance(timed.at);
        session.apply(timed.command.clone()).expect("it was accepted before");
    }
    session.advance(session.now().max(session.start() + Span::from_millis(FAULTS_MS + 1_000)));
    session.seek(session.start());
    session
}

fn moments(session: &Session) -> impl Iterator<Item = Time> + use<> {
    let start = session.start();
    (1..=MOMENTS).map(move |step| start + Span::from_micros(step * STEP.as_micros()))
}

fn judge(run: &mut Run) -> Result<(), Failure> {
    let mut session = from_the_start(&run.session);
    for (place, at) in (0..).zip(moments(&session)) {
        session.seek(at);
        for (moment, statement) in ledger_statements(&session) {
            verify(&moment, statement.claims(), &statement)?;
        }
        if (place + run.seed) % 4 == 3 {
            why::check(&session, (place + run.seed) % 32 == 3)?;
        }
        if (place + run.seed) % 32 == 7 {
            analyses::check_audit(&session)?;
        }
    }
    for (moment, statement) in diagnoses(&session) {
        verify(&moment, statement.claims(), &statement)?;
    }
    analyses::check_compare(&session)
}

/// The ledger's reason, the risk and the outage of each file, and what the headline says of it.
fn ledger_statements(session: &Session) -> Vec<(Truth<'_>, Statement)> {
    let (_, headline, detail) = session.ledger().headline_statements();
    let of_file = |file: FileId| {
        let world = session.copy_of_world();
        let said = headline.claims_by_file().chain(detail.claims_by_file()).filter(|(of, _)| *of == file);
        let said = said
            .fold(say![Statement::quote(format!("{headline} {detail}"))], |all, (_, claim)| all.then(claim.clone()));
        let all = [Some(session.ledger_reason(file).1), session.risk(file), world.outage(file), Some(said)];
        all.into_iter().flatten().map(move |statement| (Truth::new(session, world.clone(), file), statement))
    };
    session.ledger().rows.into_iter().flat_map(|row| of_file(row.file)).collect()
}

/// The diagnosis of each failed operation, with the world as it was at the end of that operation.
fn diagnoses(session: &Session) -> Vec<(Truth<'_>, Statement)> {
    let mut earlier = session.clone();
    let diagnosis = |event: replicarium_engine::world::Event| {
        let (EventKind::OperationRefused { operation, file, .. } | EventKind::OperationUnknown { operation, file, .. }) =
            event.kind
        else {
            return None;
        };
        let world = world_at_end(&mut earlier, operation, event.at)?;
        let statement = world.failure(operation).expect("every failure has a diagnosis").clone();
        Some((Truth { operation: Some(operation), ..Truth::new(session, world, file) }, statement))
    };
    session.events().about(Subject::Failure).filter_map(diagnosis).collect()
}

fn world_at_end(session: &mut Session, operation: OperationId, at: Time) -> Option<World> {
    session.seek(Some(at).filter(|at| *at > session.start())?);
    // A restore refuses a write as soon as a command asks for it.
    if session.events().about(Subject::Operation(operation)).next()?.at == at {
        return Some(session.copy_of_world());
    }
    session.seek(at - Span::from_micros(1));
    let mut world = session.copy_of_world();
    while world.outcome_of(operation).is_none() {
        world.step();
    }
    Some(world)
}

fn verify<'a>(
    moment: &Truth<'_>,
    mut claims: impl Iterator<Item = &'a Claim>,
    text: &impl std::fmt::Display,
) -> Result<(), Failure> {
    let Some(claim) = claims.find(|claim| !moment.confirms(claim)) else { return Ok(()) };
    let at = moment.world.now().since(moment.session.start());
    let name = moment.world.file_name(moment.file);
    failure(CHECK, format!("after {} µs, \"{text}\" says of {name}: {claim:?}, which is false", at.as_micros()))
}
