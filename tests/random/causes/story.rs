//! The story of a seed: a file with backups, a service that reads it, and faults, accidents and repairs.

use std::sync::Arc;

use fastrand::Rng;
use replicarium_engine::sim::Span;
use replicarium_scenario::Scenario;
use replicarium_session::Session;

pub const FILE: &str = "page";
pub const SERVICE: &str = "web";

const PROTOCOLS: [&str; 6] =
    ["acks = 'all'", "acks = 'all'", "acks = 'none'", "name = 'raft'", "name = 'chain'", "name = 'quorum'"];
const BACKUPS: [&str; 4] = [
    "every = '1 s'",
    "every = '24 h', keep = 1",
    "every = '24 h', log_archive = '200 ms'",
    "every = '1 s', server = 'S1'",
];
/// The time after the last entry. It is longer than a failover, a restore and a client's timeout.
const QUIET_MILLIS: u64 = 4_000;

#[derive(Clone)]
pub struct Entry {
    /// No two entries have the same time.
    pub at: Span,
    pub command: String,
    pub is_fault: bool,
}

#[derive(Clone)]
pub struct Story {
    design: String,
    pub entries: Vec<Entry>,
}

impl Story {
    pub fn new(seed: u64) -> Self {
        let mut rng = Rng::with_seed(seed);
        let servers = pick(&mut rng, &[1, 1, 2, 3]);
        let protocol = pick(&mut rng, &PROTOCOLS[..if servers == 3 { PROTOCOLS.len() } else { 3 }]);
        let mut commands: Vec<Drawn> = Vec::new();
        for _ in 0..rng.usize(2..=5) {
            commands.extend(episode(&mut rng, servers));
        }
        let mut millis = 0;
        let mut entries = Vec::new();
        for drawn in commands {
            millis += pick(&mut rng, &[13, 310, 1_310]);
            let is_fault = matches!(drawn, Drawn::Fault(_));
            let (Drawn::Fault(command) | Drawn::Action(command)) = drawn;
            entries.push(Entry { at: Span::from_millis(millis), command, is_fault });
        }
        let design = format!(
            "version = 2\nseed = {seed}\nuntil = '{} ms'\ncluster.servers = {servers}\nprotocol = {{ {protocol} }}\n\
             files = [{{ name = '{FILE}', text = 'Hello' }}]\nbackups = [{{ name = 'vault', {} }}]\n\
             services = [{{ name = '{SERVICE}', instances = {}, mode = '{}', reads = '{FILE}', read_from = '{}', \
             traffic = 5 }}]",
            millis + QUIET_MILLIS,
            pick(&mut rng, &BACKUPS),
            rng.usize(1..=servers),
            pick(&mut rng, &["active-standby", "active-active"]),
            pick(&mut rng, &["primary", "nearest"]),
        );
        Self { design, entries }
    }

    /// The same story with only some of its entries.
    pub fn keeping(&self, keeps: impl Fn(&Entry) -> bool) -> Self {
        Self {
            design: self.design.clone(),
            entries: self.entries.iter().filter(|entry| keeps(entry)).cloned().collect(),
        }
    }

    pub fn text(&self) -> String {
        let line = |entry: &Entry| format!("  {{ time = '{} us', {} }},", entry.at.as_micros(), entry.command);
        format!("{}\nat = [\n{}\n]\n", self.design, self.entries.iter().map(line).collect::<Vec<_>>().join("\n"))
    }

    pub fn run(&self) -> Session {
        let text = self.text();
        let scenario = Arc::new(Scenario::parse("story.toml", &text).unwrap_or_else(|error| panic!("{error}\n{text}")));
        let mut session = Session::new(&scenario, scenario.seed);
        session.advance(session.start() + scenario.until);
        session
    }
}

enum Drawn {
    Fault(String),
    Action(String),
}

fn pick<T: Copy>(rng: &mut Rng, options: &[T]) -> T {
    options[rng.usize(..options.len())]
}

/// One command, or a few that belong together.
fn episode(rng: &mut Rng, servers: usize) -> Vec<Drawn> {
    let server = format!("'S{}'", rng.usize(1..=servers));
    let fault = |command: &str, target: &str| Drawn::Fault(format!("{command} = {target}"));
    let action = |command: &str, target: &str| Drawn::Action(format!("{command} = {target}"));
    let write = action("write", &format!("{{ file = '{FILE}', text = 'Text {}' }}", rng.u32(..)));
    match rng.u8(..16) {
        0 | 1 => vec![write],
        2 | 3 => vec![fault("break_backup", "'vault'"), write],
        4 => vec![fault("destroy_backup", "'vault'")],
        5 => vec![action("snapshot", "'vault'")],
        6 => vec![action("delete", &format!("'{FILE}'"))],
        7 => vec![action("restore", pick(rng, &["{}", "{ file = 'page' }"]))],
        8 | 9 => vec![fault("kill", &server), action("restart", &server), action("restore", "{}")],
        10 => vec![fault("kill", &server)],
        11 => vec![fault("wipe", &server)],
        12 => vec![fault("crash", &server), write, action("restart", &server)],
        13 => vec![fault("partition", &format!("[{server}]"))],
        14 => vec![fault("cut", &format!("[{server}, 'coordinator']"))],
        _ => vec![action("promote", &server)],
    }
}
