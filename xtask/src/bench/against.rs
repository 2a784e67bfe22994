//! `cargo xtask bench --against`: the working tree's rates beside those of an earlier commit.

use std::path::Path;
use std::process::Command;

use anyhow::{Context as _, Result};

use crate::bench::export::Export;
use crate::bench::rates::{self, Rate};
use crate::project::Project;
use crate::setup::{self, Need};
use crate::system::headings::under;
use crate::test::native;
use crate::test::wasm_tests::wasm;

/// How often each side runs. The two take turns, so that a change in the machine's speed affects both.
const ROUNDS: u32 = 3;
/// A ratio below this is marked. Smaller differences may be noise.
const SLOWDOWN: f64 = 0.8;

/// Where the benchmark runs.
struct Platform<'a> {
    name: &'static str,
    cargo_test: &'a dyn Fn() -> Command,
    target: &'a Path,
}

/// The two source folders.
struct Sides<'a> {
    checkout: &'a Path,
    earlier: &'a Export,
}

/// Which benchmarks the earlier commit runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Benchmarks {
    Current,
    Own,
}

/// The best values of one rate.
struct Row {
    name: String,
    unit: String,
    earlier: Option<f64>,
    current: Option<f64>,
}

/// Builds both sides, measures them in turns, and prints the ratios.
pub fn compare(project: &Project, commit: &str) -> Result<()> {
    let target = project.target();
    let earlier = Export::create(project.root(), commit, &target)?;
    let id = &earlier.id;
    let ready = setup::setup(project, &[Need::TestRunner])?;
    let wasm_target = ready.toolchain.target(project);
    let natively = Platform { name: "natively", cargo_test: &|| native::cargo_test(project), target: &target };
    let in_node = Platform { name: "in Node", cargo_test: &|| wasm(project, &ready), target: &wasm_target };
    // The test runner accepts only the Wasm of its own version.
    let keeps_libraries = earlier.locks("wasm-bindgen", &project.locked_version("wasm-bindgen")?)?;
    if !keeps_libraries {
        earlier.use_lock_of(project.root())?;
    }
    let platforms = [natively, in_node];

    let sides = Sides { checkout: project.root(), earlier: &earlier };
    let benchmarks = sides.build(&platforms)?;
    let results: Vec<_> = platforms.iter().map(|platform| sides.measure(platform)).collect();
    for (platform, rows) in platforms.iter().zip(results) {
        println!("\n{:<48} {id:>12} {:>12} {:>7}", platform.name, "working tree", "ratio");
        for row in rows? {
            println!("{}", row.text());
        }
    }
    println!("\nEach rate is the best of {ROUNDS} runs. A ratio above 1 means that the working tree is faster.");
    if benchmarks == Benchmarks::Own {
        println!("{id} ran its own benches/, because today's don't compile there. The workloads may differ.");
    }
    if !keeps_libraries {
        println!("{id} has another wasm-bindgen, so it was built with today's libraries, as far as it accepts them.");
    }
    Ok(())
}

impl Platform<'_> {
    fn cargo_test_in(&self, root: &Path) -> Command {
        let mut cargo = (self.cargo_test)();
        cargo.current_dir(root).env("CARGO_TARGET_DIR", self.target);
        cargo
    }

    fn build(&self, root: &Path, side: &str) -> Result<()> {
        let heading = format!("build {side} to run {}", self.name);
        let (built, _) = under(&heading, || rates::build(&mut self.cargo_test_in(root)));
        built.with_context(|| format!("the benchmark of {side} can't be built"))
    }
}

impl Sides<'_> {
    /// Builds everything, so that no compiler runs during a measurement.
    fn build(&self, platforms: &[Platform<'_>]) -> Result<Benchmarks> {
        let Export { id, root } = self.earlier;
        platforms.iter().try_for_each(|platform| platform.build(self.checkout, "the working tree"))?;
        let build_earlier = || platforms.iter().try_for_each(|platform| platform.build(root, id));
        self.earlier.use_benches_of(self.checkout)?;
        if build_earlier().is_ok() {
            return Ok(Benchmarks::Current);
        }
        println!("\nToday's benchmarks don't compile for {id}, so it gets its own.");
        self.earlier.use_own_benches()?;
        build_earlier()?;
        Ok(Benchmarks::Own)
    }

    fn measure(&self, platform: &Platform<'_>) -> Result<Vec<Row>> {
        let Export { id, root } = self.earlier;
        let mut current = Vec::new();
        let mut earlier = Vec::new();
        for round in 1..=ROUNDS {
            let run = |root: &Path, side: &str| {
                let heading = format!("{side} {}, run {round} of {ROUNDS}", platform.name);
                under(&heading, || rates::measure(&mut platform.cargo_test_in(root))).0.context(heading)
            };
            current.extend(run(self.checkout, "the working tree")?);
            earlier.extend(run(root, id)?);
        }
        Ok(rows(&earlier, &current))
    }
}

/// One row for each rate that either side has. Other work on the machine can only lower a rate, so the best one counts.
fn rows(earlier: &[Rate], current: &[Rate]) -> Vec<Row> {
    let mut rows: Vec<Row> = Vec::new();
    for Rate { name, unit, .. } in current.iter().chain(earlier) {
        if rows.iter().any(|row| row.name == *name && row.unit == *unit) {
            continue;
        }
        let best = |rates: &[Rate]| {
            let same = rates.iter().filter(|rate| rate.name == *name && rate.unit == *unit);
            same.map(|rate| rate.per_second).reduce(f64::max)
        };
        rows.push(Row { name: name.clone(), unit: unit.clone(), earlier: best(earlier), current: best(current) });
    }
    rows
}

impl Row {
    fn text(&self) -> String {
        let Self { name, unit, earlier, current } = self;
        let ratio = current.zip(*earlier).map(|(current, earlier)| current / earlier);
        let remark = match ratio {
            Some(ratio) if ratio < SLOWDOWN => format!("  SLOWER: it takes {:.1} times as long", ratio.recip()),
            Some(_) => String::new(),
            None if current.is_some() => "  (only in the working tree)".to_owned(),
            None => "  (only in the earlier commit)".to_owned(),
        };
        format!("{name:<48} {:>12} {:>12} {:>7}  {unit}{remark}", cell(*earlier, 1), cell(*current, 1), cell(ratio, 2))
    }
}

fn cell(value: Option<f64>, decimals: usize) -> String {
    value.map_or_else(|| "-".to_owned(), |value| format!("{value:.decimals$}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::system::files;
    use crate::system::process::{command, find, quietly};

    const MANIFEST: &str = r#"
[workspace.package]
version = "0.1.0"
[package]
name = "replicarium"
version.workspace = true
edition = "2024"
[dependencies]
engine = { version = "=0.1.0", path = "engine" }
[[bench]]
name = "rates"
harness = false
[profile.release-fast]
inherits = "dev"
"#;

    fn words(rows: &[Row]) -> Vec<String> {
        rows.iter().map(|row| row.text().split_whitespace().collect::<Vec<_>>().join(" ")).collect()
    }

    #[test]
    fn the_best_runs_are_compared_and_only_a_clear_slowdown_is_marked() {
        let rate = |name: &str, per_second| Rate { name: name.to_owned(), per_second, unit: "x/s".to_owned() };
        let earlier = [rate("a", 70.0), rate("b", 10.0), rate("old", 1.0), rate("a", 20.0)];
        let current = [rate("a", 5.0), rate("b", 9.0), rate("new", 2.0), rate("a", 10.0)];
        let expected = [
            "a 70.0 10.0 0.14 x/s SLOWER: it takes 7.0 times as long",
            "b 10.0 9.0 0.90 x/s",
            "new - 2.0 - x/s (only in the working tree)",
            "old 1.0 - - x/s (only in the earlier commit)",
        ];
        assert_eq!(words(&rows(&earlier, &current)), expected);
    }

    #[test]
    fn each_side_runs_its_own_crates_in_the_shared_target_folder() {
        if find("git").is_none() {
            eprintln!("skipped: git is not installed");
            return;
        }
        let folder = tempfile::tempdir().unwrap();
        let checkout = folder.path();
        let write = |name: &str, text: &str| files::write(&checkout.join(name), text).unwrap();
        let write_bench = |name: &str, constant: &str| {
            write("benches/rates.rs", &format!("fn main() {{ println!(\"rate: {name} = {{}} x/s\", {constant}); }}"));
        };
        write("Cargo.toml", MANIFEST);
        write("src/lib.rs", "");
        write("engine/Cargo.toml", "[package]\nname = 'engine'\nversion.workspace = true\nedition = '2024'\n");
        write("engine/src/lib.rs", "pub const SPEED: u8 = 1;");
        write_bench("own", "engine::SPEED");
        for arguments in ["init", "add .", "-c user.name=test -c user.email= -c commit.gpgsign=false commit -m first"] {
            quietly(command("git").current_dir(checkout).args(arguments.split(' ')), None).unwrap();
        }
        write("engine/src/lib.rs", "pub const SPEED: u8 = 2; pub const NEW: u8 = 3;");

        let target = checkout.join("target");
        let unknown = Export::create(checkout, "nothing", &target).err().unwrap().to_string();
        assert!(unknown.contains("no commit \"nothing\""), "{unknown}");
        let earlier = Export::create(checkout, "HEAD", &target).unwrap();
        let sides = Sides { checkout, earlier: &earlier };
        let cargo_test = || {
            let mut cargo = command("cargo");
            cargo.arg("test");
            cargo
        };
        let platforms = [Platform { name: "natively", cargo_test: &cargo_test, target: &target }];

        write_bench("today", "engine::SPEED");
        assert_eq!(sides.build(&platforms).unwrap(), Benchmarks::Current);
        assert_eq!(words(&sides.measure(&platforms[0]).unwrap()), ["today 1.0 2.0 2.00 x/s"]);

        write_bench("today", "engine::NEW");
        assert_eq!(sides.build(&platforms).unwrap(), Benchmarks::Own);
        let expected = ["today - 3.0 - x/s (only in the working tree)", "own 1.0 - - x/s (only in the earlier commit)"];
        assert_eq!(words(&sides.measure(&platforms[0]).unwrap()), expected);
    }
}
