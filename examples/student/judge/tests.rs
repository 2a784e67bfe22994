//! The judge's verdict on `server.rs`, story by story.

use wasm_bindgen_test::wasm_bindgen_test;

use super::STORIES;

/// The number of seeds per story, unless `SEEDS` is set.
const SEEDS: u64 = if cfg!(target_arch = "wasm32") { 20 } else { 100 };
/// A story is only judged once the earlier ones pass with the seeds below this.
const EARLIER_SEEDS: u64 = 10;

fn judge(number: usize) {
    let (story, earlier) = STORIES[..number].split_last().expect("there is such a story");
    if let Some(first) = earlier.iter().find(|story| story.judge("student", 1..EARLIER_SEEDS).is_err()) {
        panic!("\n\nFix {} first: it violates a guarantee.\n", first.name);
    }
    let seeds = std::env::var("SEEDS").ok().and_then(|seeds| seeds.parse().ok()).unwrap_or(SEEDS);
    if let Err(broken) = story.judge("student", 1..seeds + 1) {
        panic!("\n\n{broken}\n{}", saved(story.name, &broken.scenario));
    }
}

/// Saves a run, and returns the instructions for replaying it.
#[cfg(not(target_arch = "wasm32"))]
fn saved(name: &str, scenario: &str) -> String {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("broken");
    std::fs::create_dir_all(&folder).expect("the folder can be written to");
    std::fs::write(folder.join(format!("{name}.toml")), scenario).expect("the folder can be written to");
    let command = "cargo run -p replicarium --no-default-features --features cli,student -- run";
    format!("The run was saved. To replay it:\n\n    {command} examples/student/broken/{name}.toml\n")
}

/// There are no files in a browser.
#[cfg(target_arch = "wasm32")]
fn saved(_: &str, _: &str) -> String {
    String::new()
}

#[wasm_bindgen_test(unsupported = test)]
#[cfg_attr(feature = "ignore-tests", ignore = "run `cargo test -p student`")]
fn story_1_nothing_fails() {
    judge(1);
}

#[wasm_bindgen_test(unsupported = test)]
#[cfg_attr(feature = "ignore-tests", ignore = "run `cargo test -p student`")]
fn story_2_servers_crash() {
    judge(2);
}

#[wasm_bindgen_test(unsupported = test)]
#[cfg_attr(feature = "ignore-tests", ignore = "run `cargo test -p student`")]
fn story_3_the_power_fails() {
    judge(3);
}

#[wasm_bindgen_test(unsupported = test)]
#[cfg_attr(feature = "ignore-tests", ignore = "run `cargo test -p student`")]
fn story_4_messages_get_lost() {
    judge(4);
}

#[wasm_bindgen_test(unsupported = test)]
#[cfg_attr(feature = "ignore-tests", ignore = "run `cargo test -p student`")]
fn story_5_the_network_splits() {
    judge(5);
}

#[wasm_bindgen_test(unsupported = test)]
#[cfg_attr(feature = "ignore-tests", ignore = "run `cargo test -p student`")]
fn story_6_storm() {
    judge(6);
}
