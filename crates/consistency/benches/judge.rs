//! Times the judge on generated histories of 10,000 operations, or on files.
//!
//! `cargo bench -p replicarium-consistency --features formats --bench judge -- [OPTION] [FILE…]`
//!
//! `--text` and `--svg` print each file's report instead of its time. `--save` writes the generated histories to the
//! current folder, for other checkers.

#[path = "../tests/judge/generate.rs"]
#[expect(dead_code, reason = "the tests use more workloads")]
mod generate;

use std::error::Error;
use std::time::Instant;

use generate::{Shape, Workload, generate};
use replicarium_consistency::picture::{Picture, View};
use replicarium_consistency::{Call, History, Level, Operation, Outcome, check, formats};

fn main() -> Result<(), Box<dyn Error>> {
    let (options, files): (Vec<String>, Vec<String>) =
        std::env::args().skip(1).partition(|word| word.starts_with("--"));
    let has = |name: &str| options.iter().any(|option| option == name);
    for path in &files {
        let history = formats::read(&std::fs::read(path)?).map_err(|error| format!("{path}: {error}"))?.history;
        if has("--text") {
            print!("{}", check(&history).to_text(&history));
        } else if has("--svg") {
            let report = check(&history);
            print!("{}", Picture::new(&history, report.worst_key().ok_or("no operations")?, &View::default()).to_svg());
        } else {
            measure(path, &history);
        }
    }
    // `cargo test --all-targets` runs this program without `--bench`.
    if files.is_empty() && has("--bench") {
        for (name, history) in generated()? {
            measure(&name, &history);
            if has("--save") {
                std::fs::write(format!("{name}.jsonl"), formats::write_json_lines(&history))?;
            }
        }
    }
    Ok(())
}

fn measure(name: &str, history: &History) {
    let start = Instant::now();
    let report = check(history);
    let time = start.elapsed();
    let answer = report.holds(Level::Linearizable).keyword();
    println!("{name:28} {answer:8} {time:>10.1?} {:>11} steps  {}", report.steps, report.sentence());
}

fn generated() -> Result<Vec<(String, History)>, Box<dyn Error>> {
    let mut histories = Vec::new();
    for (name, workload, unknown) in [
        ("unique", Workload::Unique, 0),
        ("deletes", Workload::Deletes, 0),
        ("cas", Workload::Cas, 0),
        ("cas-unknown", Workload::Cas, 20),
    ] {
        let history = generate(1, Shape { workload, operations: 10_000, clients: 10, unknown, wrong: 0 });
        // A violation at the very end is the hardest to find: two reads disagree after every write has ended.
        let mut broken = history.clone();
        let end =
            history.operations().iter().filter_map(|operation| operation.outcome.moment()).max().ok_or("empty")?.time;
        let written =
            history.operations().iter().rev().filter_map(|operation| match (&operation.call, &operation.outcome) {
                (Call::Write(value), Outcome::Ok(_)) => Some(value),
                _ => None,
            });
        let last = written.clone().next();
        let other = written.clone().find(|&value| Some(value) != last);
        // Each unknown write can explain one change. Ruling out every way to use them exhausts the budget.
        for (number, value) in (1..=2 + 10 * unknown as u64).zip([last, other].into_iter().cycle()) {
            let start = end + 2 * number;
            broken.push(Operation::new("C1", "x", Call::Read, start, Outcome::read(start + 1, value.cloned())))?;
        }
        histories.extend([(format!("{name}-good"), history), (format!("{name}-bad"), broken)]);
    }
    Ok(histories)
}
