//! Quorums and erasure coding under random faults, judged by the invariants and by models of what clients saw.

pub mod erasure;
#[cfg(feature = "mutations")]
mod mutations;
pub mod quorum;

use replicarium_engine::sim::{ClientId, ServerId, Stream, Time};
use replicarium_engine::world::{Command, FileRequest, OperationView, OutcomeView, ReadFrom};

use super::model::Failure;
use super::options::pick;
use super::pace::Pace;
use super::scripted::{Draft, Run, Scripted, none_of};
use super::seeds::inspect_each_seed;

/// How long new faults keep starting.
const FAULTS_MS: u64 = 5_000;
pub const FILES: [&str; 2] = ["a.txt", "b.txt"];

/// Faults that lose nothing from a disk and duplicate no request.
pub const TRANSIENT_FAULTS: &str = r#"
crash = { per_minute = 8, lasts = "300 ms" }
pause = { per_minute = 4, lasts = "300 ms" }
slow_disk = { per_minute = 8, lasts = "600 ms" }
full_disk = { per_minute = 2, lasts = "400 ms" }
cut = { per_minute = 8, lasts = "500 ms" }
one_way_cut = { per_minute = 8, lasts = "500 ms" }
loss = { per_minute = 15, lasts = "600 ms" }
slow_link = { per_minute = 15, lasts = "600 ms" }
partition = { per_minute = 6, lasts = "500 ms" }
zone_outage = { per_minute = 2, lasts = "300 ms" }
clock_skew = { per_minute = 4, lasts = "1 s" }
"#;
pub const OTHER_FAULTS: &str = r#"
kill = { per_minute = 1.5, lasts = "600 ms" }
wipe = { per_minute = 1.5, lasts = "500 ms" }
rot = { per_minute = 5, lasts = "1 s" }
bad_link = { per_minute = 15, lasts = "1 s" }
"#;

/// An operation that succeeded, as its client saw it.
struct Success {
    operation: replicarium_engine::sim::OperationId,
    request: FileRequest,
    started: Time,
    ended: Time,
    /// The bytes of every value that a read returned.
    values: Vec<Vec<u8>>,
}

/// Whether disks are lost, bits rot, requests are duplicated, and servers come and go.
pub fn has_all_faults(seed: u64) -> bool {
    seed % 2 == 1
}

/// `[cluster]` and `[protocol]`, followed by three clients with `attempts` attempts each, and the files.
pub fn sections(cluster: &str, attempts: u8, pace: Pace) -> String {
    let time_out = pace.time(800);
    let attempt = pace.time(300);
    let client = |zone| {
        format!(
            "[[clients]]\nzone = \"{zone}\"\nattempts = {attempts}\ntime_out = {time_out}\nattempt_time_out = {attempt}\n"
        )
    };
    format!(
        "{cluster}\n{}scrub_every = {}\nrepair_after = {}\n{}{}",
        pace.sections(),
        pace.time(200),
        pace.time(300),
        ["A", "B", "B"].map(client).concat(),
        FILES.map(|name| format!("[[files]]\nname = \"{name}\"\ntext = \"first\"\n")).concat(),
    )
}

/// Clients work while faults come and go. `change` makes a write.
pub fn draft(
    seed: u64,
    sections: String,
    stream: &mut Stream,
    step_ms: u64,
    change: impl Fn(&mut Stream, String, u64) -> FileRequest,
) -> Draft {
    let mut commands = Vec::new();
    let mut at = 0;
    for step in 0..FAULTS_MS / step_ms {
        let client = ClientId(pick(stream, &[1, 2, 3]));
        let file = pick(stream, &FILES).to_owned();
        let is_read = stream.below(5) < 3;
        let request =
            if is_read { FileRequest::Read { file, from: ReadFrom::Primary } } else { change(stream, file, step) };
        commands.push((at, Command::ByClient { client, via: None, request }));
        if has_all_faults(seed) && stream.below(1_500 / step_ms) == 0 {
            let server = ServerId(pick(stream, &[1, 2, 3, 4]));
            let is_added = stream.below(2) == 0;
            commands.push((
                at,
                if is_added { Command::AddServer { zone: None } } else { Command::RemoveServer { server } },
            ));
        }
        at += stream.below(2 * step_ms);
    }
    let other_faults = if has_all_faults(seed) { OTHER_FAULTS } else { "" };
    Draft { sections, chaos: format!("until = \"{FAULTS_MS} ms\"{TRANSIENT_FAULTS}{other_faults}"), commands }
}

impl Run {
    fn ask(&mut self, request: FileRequest) {
        self.give(Command::ByClient { client: ClientId(1), via: None, request });
    }

    /// The operations on a file that succeeded, in the order of their requests. The world remembers the last 200.
    fn successes(&self, file: &str) -> Vec<Success> {
        let operations = self.session.view().operations;
        let success = |(id, request): &(_, FileRequest)| {
            let found = operations.iter().find(|found| found.id == *id).expect("it is recent");
            let OutcomeView::Ok { content, .. } = &found.outcome else { return None };
            let siblings = self.session.siblings(*id).into_iter().filter_map(|copy| copy.content);
            let values = content.clone().into_iter().chain(siblings).map(Vec::from).collect();
            Some(Success {
                operation: *id,
                request: request.clone(),
                started: found.started,
                ended: found.ended?,
                values,
            })
        };
        self.requests.iter().filter(|(_, request)| request.file() == file).filter_map(success).collect()
    }

    /// What the first client reads of a file now; none if it gets no answer.
    fn read(&mut self, file: &str) -> Option<Vec<Vec<u8>>> {
        let now = self.session.now();
        self.ask(FileRequest::Read { file: file.to_owned(), from: ReadFrom::Primary });
        self.wait(900);
        self.successes(file).pop().filter(|read| read.started >= now).map(|read| read.values)
    }

    /// Checks the engine's own invariants: those of every step, and those that hold once the faults have stopped.
    pub fn check_invariants(&self) -> Result<(), Failure> {
        none_of(self.session.violations())?;
        none_of(&self.session.check_settled())
    }

    /// Whether the ledger says that an acknowledged write of a file is lost.
    pub fn is_lost(&self, file: &str) -> bool {
        self.session.ledger().rows.iter().any(|row| row.name == file && !row.verdict.is_intact())
    }
}

/// Runs the seeds, and makes sure that enough operations succeeded for the checks to mean something.
fn check_seeds(family: Scripted, count: u64) {
    let mut succeeded = 0;
    let mut all = 0;
    inspect_each_seed(family, crate::depth::count(count.min(30), count), |session| {
        let operations = session.view().operations;
        let is_ok = |operation: &&OperationView| matches!(operation.outcome, OutcomeView::Ok { .. });
        succeeded += operations.iter().filter(is_ok).count();
        all += operations.len();
    });
    assert!(2 * succeeded >= all, "only {succeeded} of {all} operations succeeded");
}
