//! The search finds nothing outside the contract of a design that the product makes by default.
//!
//! These are the designs of the lab's *New cluster*, of `Cluster` and of the front page, with their own clients and
//! placements. Each seed has other latencies and other random schedules.

use std::collections::BTreeMap;
use std::sync::Arc;

use replicarium::Cluster;
use replicarium::cluster::Builder;
use replicarium_engine::check::Oracle as _;
use replicarium_engine::replication::{ControlPolicy, Keeps, Policy, PolicyRemedy, Property, ProtocolKind, WriteOrder};
use replicarium_engine::world::EventKind;
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{Counterexample, Search, SearchGoal, SearchResult, SearchSettings};
use replicarium_systems::System;

use crate::seeds::number_from_environment;
use crate::{depth, parallel};

const FILE: &str = "notes.txt";
/// The registry of a test build also has the student's unfinished protocols.
const PROTOCOLS: [&str; 6] = ["primary-replica", "chain", "raft", "quorum", "erasure", "multi-primary"];
/// The number of servers and of zones that *New cluster* proposes.
const USUAL: usize = 3;
/// What turns the front page's scenario into the website's.
const WEBSITE: [(&str, &str); 8] = [
    ("try", "[]"),
    ("expect", "[]"),
    ("at", "[]"),
    ("files", "[{ name = 'notes.txt', text = 'Meet at 7', adjustable = true }]"),
    (
        "services",
        "[{ name = 'website', instances = 1, servers = ['S2'], reads = 'notes.txt', capacity = 100, traffic = 30 }]",
    ),
    ("clients", "[{ time_out = '600 ms', attempt_time_out = '200 ms' }]"),
    ("network.outside_zones", "'10 ms'"),
    ("network.between_zones", "'50 ms'"),
];

enum Origin {
    /// The user writes one file.
    Empty(Builder),
    FrontPage(Arc<Scenario>),
}

struct Design {
    name: String,
    origin: Origin,
}

impl Design {
    fn from_builder(name: String, builder: Builder) -> Self {
        Self { name, origin: Origin::Empty(builder) }
    }

    fn session(&self, seed: u64) -> Session {
        match &self.origin {
            Origin::Empty(builder) => {
                let mut cluster = builder.clone().seed(seed).build().expect("the design is valid");
                cluster.write(FILE, "one").expect("a healthy cluster takes a write");
                cluster.session().clone()
            }
            Origin::FrontPage(scenario) => {
                let mut session = Session::new(scenario, seed);
                session.advance(session.start() + scenario.until);
                session
            }
        }
    }
}

/// As in the lab, neighbours share a zone.
fn in_usual_zones(servers: usize) -> Builder {
    Cluster::builder().zones((0..servers).map(|index| ["A", "B", "C"][index * USUAL / servers]))
}

fn protocol_designs(word: &str) -> Vec<Design> {
    let protocol = ProtocolKind::for_files(word).expect("it is listed").description(&Policy::default());
    let servers = protocol.servers().unwrap_or(1).max(USUAL);
    let in_lab = |servers| {
        let builder = in_usual_zones(servers).protocol(word).adjustable(protocol.has_leader());
        Design::from_builder(format!("{word} on {servers} servers in the lab"), builder)
    };
    let mut designs = vec![in_lab(servers)];
    if protocol.has_elections() {
        designs.push(in_lab(5));
    }
    // With a leader, `Cluster` makes the same design as the lab.
    if !protocol.has_leader() {
        let builder = Cluster::builder().protocol(word).servers(servers);
        designs.push(Design::from_builder(format!("{word} in a test"), builder));
    }
    designs
}

fn database_designs(system: System) -> Vec<Design> {
    let name = system.name();
    let in_lab = Design::from_builder(format!("{name} in the lab"), in_usual_zones(USUAL).preset(name));
    let in_test = Design::from_builder(format!("{name} in a test"), Cluster::builder().preset(name));
    if in_lab.session(0).settings() == in_test.session(0).settings() { vec![in_lab] } else { vec![in_lab, in_test] }
}

fn front_page_designs() -> Vec<Design> {
    let files = Scenario::by_slug("free-play").expect("it is built in");
    let set = |scenario: Scenario, (key, value)| scenario.set(key, value).expect("the setting exists");
    let website = Arc::new(WEBSITE.into_iter().fold(Scenario::clone(files), set));
    vec![
        Design { name: "the front page".to_owned(), origin: Origin::FrontPage(Arc::clone(files)) },
        Design { name: "the website".to_owned(), origin: Origin::FrontPage(website) },
    ]
}

fn designs() -> Vec<Design> {
    let protocols = PROTOCOLS.into_iter().flat_map(protocol_designs);
    let databases = System::LIST.iter().copied().flat_map(database_designs);
    protocols.chain(databases).chain(front_page_designs()).collect()
}

/// How many lost disks every file survives by its contract. None if a write may be lost without any.
fn disks_survived(session: &Session) -> Option<usize> {
    let world = session.world();
    let of_file = |file| {
        let contract = world.contract(world.group_of(file).expect("a file has a group"));
        if contract.promises.keeps == Keeps::Nothing || contract.writes == WriteOrder::LastWriterWins {
            return None;
        }
        let mut settings = SearchSettings::default();
        settings.file = Some(world.file_name(file).to_owned());
        settings.goals = vec![SearchGoal::LostWrite];
        settings.faults = 0;
        settings.schedules = 1;
        session.search(settings).expect("it runs").coverage.fatal_disks()?.checked_sub(1)
    };
    world.files().map(of_file).min().flatten()
}

/// Odd seeds lose only as many disks as the contract allows, and must keep every write. Even seeds lose at least one.
fn settings(session: &Session, seed: u64) -> SearchSettings {
    let survived = disks_survived(session);
    let mut settings = SearchSettings::default();
    settings.seed = seed;
    settings.lost_disks = survived.unwrap_or(1).max(usize::from(seed.is_multiple_of(2)));
    settings.goals = vec![SearchGoal::Invariant];
    if survived >= Some(settings.lost_disks) {
        settings.goals.push(SearchGoal::LostWrite);
    }
    if session.description().has_elections() {
        settings.goals.push(SearchGoal::Linearizability);
    }
    settings
}

/// Tries every `stride`-th schedule of a search of the usual size.
fn search(design: &Design, seed: u64, stride: u64) -> SearchResult {
    let session = design.session(seed);
    let settings = settings(&session, seed);
    let mut first = seed % stride;
    loop {
        let search = Search::new(&session, settings.clone()).expect("the settings fit");
        let result = search.with_shard(first, stride).finish().expect("it runs");
        match &result.counterexample {
            Some(found) if found.schedule >= first && is_deletion_undone_by_retry(found) => {
                first = found.schedule + stride;
            }
            _ => return result,
        }
    }
}

/// The contract of sites allows this, because a deletion removes only the attempts that its site has seen.
fn is_deletion_undone_by_retry(found: &Counterexample) -> bool {
    let mut session = found.session();
    session.advance(session.start() + found.scenario.until);
    let mut first_sites = BTreeMap::new();
    let has_two_sites = session.events().iter().any(|event| match event.kind {
        EventKind::UpdateLogged { operation, server, .. } => *first_sites.entry(operation).or_insert(server) != server,
        _ => false,
    });
    let is_undone = |row: &LedgerRow| row.is_deletion && row.verdict == Verdict::LostAcknowledged;
    found.goal == SearchGoal::LostWrite
        && session.description().has(Property::CanDiverge)
        && has_two_sites
        && session.ledger().rows.iter().any(|row| row.name == found.file && is_undone(row))
}

/// `REPLICARIUM_SEEDS` and `REPLICARIUM_DEEP_FROM` choose the seeds, and `REPLICARIUM_DESIGN` the designs by name.
#[test]
#[ignore = "slow"]
fn keep_their_contracts() {
    let first = number_from_environment("REPLICARIUM_DEEP_FROM").unwrap_or(0);
    let count = number_from_environment("REPLICARIUM_SEEDS").unwrap_or(depth::count(2, 20));
    let stride = depth::count(41, 7);
    let wanted = std::env::var("REPLICARIUM_DESIGN").unwrap_or_default();
    let mut designs = designs();
    designs.retain(|design| design.name.contains(&wanted));
    assert!(!designs.is_empty(), "no design has {wanted:?} in its name");
    let cases = (first..first + count).flat_map(|seed| designs.iter().map(move |design| (design, seed)));
    let failures = parallel::map(cases, |(design, seed)| {
        let result = search(design, seed, stride);
        let Some(found) = result.counterexample else {
            assert!(result.coverage.walks > 0, "{} had no random schedules", design.name);
            return None;
        };
        let path = format!("{}/defaults-{}-{seed}.toml", env!("CARGO_TARGET_TMPDIR"), design.name.replace(' ', "-"));
        std::fs::write(&path, found.scenario.to_toml()).expect("the file can be written");
        Some(format!("{}, seed {seed}: {} {} See {path}", design.name, found.sentence, found.why))
    });
    println!("{count} seeds from {first} on, of each of {} designs, with 1 in {stride} schedules", designs.len());
    let failures: Vec<String> = failures.into_iter().flatten().collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Such a setting could prevent a failure only by shifting the timing.
#[test]
fn no_remedy_is_a_setting_that_the_protocol_ignores() {
    let control = ControlPolicy { unclean_election: true, commit_before_change: false, ..ControlPolicy::default() };
    let offered = |word| {
        let files = ProtocolKind::for_files(word).expect("it is a protocol");
        let remedies = Policy { control, files, ..Policy::default() }.remedies(USUAL, false);
        let names = remedies.into_iter().map(PolicyRemedy::name);
        names
            .filter(|name| ["commit_before_change", "read_lease", "unclean_election"].contains(name))
            .collect::<Vec<_>>()
    };
    for word in ["primary-replica", "chain"] {
        assert_eq!(offered(word), ["read_lease", "unclean_election"], "{word}");
    }
    assert_eq!(offered("raft"), ["commit_before_change"]);
    for word in ["quorum", "erasure", "multi-primary"] {
        assert_eq!(offered(word), [""; 0], "{word}");
    }
}
