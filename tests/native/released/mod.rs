//! Data from earlier releases still opens with the same meaning.
//! `docs/reference/compatibility.md` states the promises.

mod criteria;
mod links;
mod other_engine;
mod runs;
mod saved_runs;
mod scenarios;
mod submissions;

use std::fs;
use std::path::{Path, PathBuf};

use replicarium_engine::sim::Time;
use replicarium_engine::world::Command;
use replicarium_scenario::TimedCommand;
use replicarium_session::ENGINE_VERSION;

/// The engine that recorded the fixtures in `formats/`.
const ENGINE_OF_FORMATS: &str = "0.1.0+0096f794";

const ENGINE_OF_44D605F6: &str = "0.1.0+cbb45abf";

const ENGINE_OF_FDA7DA14: &str = "0.1.0+84600818";

const ENGINE_OF_EAB82651: &str = ENGINE_OF_FDA7DA14;

const ENGINE_OF_15777D78: &str = ENGINE_OF_FDA7DA14;

const ENGINE_OF_444882F7: &str = ENGINE_OF_FDA7DA14;

const ENGINE_OF_869D3D05: &str = "0.1.0+e9330ab3";

const ENGINE_OF_C4C281B3: &str = "0.1.0+1aa9d116";

const ENGINE_OF_3FAA378B: &str = ENGINE_OF_C4C281B3;

const ENGINE_OF_A496FD34: &str = "0.1.0+d6fe5159";

const ENGINE_OF_0_1_1: &str = "0.1.1+d6fe5159";

const EARLIER_ENGINE: &str = "An earlier engine recorded this run, so it may play differently now.";

/// The time at which every recorded run starts, after its initial files were written.
const START_MS: u64 = 400;

fn fixture(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/released").join(name)
}

fn text(name: &str) -> String {
    fs::read_to_string(fixture(name)).unwrap_or_else(|error| panic!("{name}: {error}"))
}

/// Asserts that a notice names `engine`, or that there is no notice if `engine` has the current digest.
fn assert_notice_names(notice: Option<String>, engine: &str) {
    let has_same_digest = ENGINE_VERSION.split('+').nth(1) == engine.split('+').nth(1);
    assert_eq!(notice.map(|notice| notice.contains(engine)), (!has_same_digest).then_some(true));
}

/// A moment of a recorded run, this long after its start.
fn moment(milliseconds: u64) -> Time {
    Time::from_millis(START_MS + milliseconds)
}

fn timed(milliseconds: u64, command: Command) -> TimedCommand {
    TimedCommand { at: moment(milliseconds), command }
}
