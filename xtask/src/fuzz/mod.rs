//! The fuzz targets under libFuzzer, which keeps an input if it reaches code that no other did.
//!
//! `cargo bolero` does the same, but compiles all tests of the package for it.

pub mod corpus;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context as _, Result};

use crate::bench::host_triple;
use crate::project::Project;
use crate::system::headings::under;
use crate::system::process::{command, output, run};
use crate::test::native;

/// Coverage instrumentation, which works on stable Rust. Comparisons are not traced: the engine makes too many, and the
/// dictionary has the parsers' keywords.
const FLAGS: &str = "--cfg fuzzing --cfg fuzzing_libfuzzer -Cpasses=sancov-module \
    -Cllvm-args=-sanitizer-coverage-inline-8bit-counters -Cllvm-args=-sanitizer-coverage-level=3 \
    -Cllvm-args=-sanitizer-coverage-pc-table";

/// The tests leave most dependencies unoptimized, and libFuzzer is one of them.
const OPTIMIZED: &str = r#"profile.test.package."*".opt-level=2"#;

/// The longest input, in bytes.
const LENGTH_LIMIT: u32 = 8_192;

/// A fuzz target, as its test program lists it.
struct Target {
    program: String,
    test: String,
    /// The folder that has its corpus.
    folder: String,
}

impl Target {
    /// Reads the line that bolero prints for a target.
    fn from_line(line: &str) -> Option<Self> {
        let target: serde_json::Value = serde_json::from_str(&line[line.find('{')?..]).ok()?;
        let field = |name: &str| target[name].as_str().map(str::to_owned);
        Some(Self { program: field("exe")?, test: field("test_name")?, folder: field("work_dir")? })
    }

    fn fuzzer(&self, project: &Project, arguments: &str) -> Command {
        let mut command = command(&self.program);
        command
            .current_dir(project.root())
            .args([&self.test, "--exact", "--nocapture", "--quiet", "--test-threads", "1"])
            .env("BOLERO_TEST_NAME", &self.test)
            .env("BOLERO_LIBTEST_HARNESS", "1")
            .env("BOLERO_LIBFUZZER_ARGS", arguments);
        command
    }

    /// Unpacks the corpus, fuzzes for `seconds`, and packs the smallest set of inputs with the same coverage. After a
    /// crash, the archive is left unchanged.
    fn run(&self, project: &Project, words: &Path, seconds: u32) -> Result<()> {
        let folder = Path::new(&self.folder);
        let name = folder.file_name().context("a target has a folder")?;
        let [examples, known, found, minimized] =
            ["examples", "known", "found", "minimized"].map(|made| project.target().join("fuzz").join(made).join(name));
        let archive = folder.join("corpus.zip");
        let crashes = folder.join("crashes");
        for folder in [&known, &minimized].into_iter().filter(|folder| folder.exists()) {
            fs::remove_dir_all(folder).with_context(|| format!("{} can't be emptied", folder.display()))?;
        }
        for folder in [&examples, &known, &found, &minimized, &crashes] {
            fs::create_dir_all(folder).with_context(|| format!("{} can't be created", folder.display()))?;
        }
        // A new target has no archive yet.
        if archive.exists() {
            corpus::unpack(&archive, &known)?;
        }
        let before = fs::read_dir(&known)?.count();
        // libFuzzer saves new inputs in the first folder.
        let inputs = format!("{} {} {}", found.display(), known.display(), examples.display());
        let artifacts = format!("-artifact_prefix={}/", crashes.display());
        // To libFuzzer, a time of 0 means no limit.
        let duration = if seconds == 0 { "-runs=0".to_owned() } else { format!("-max_total_time={seconds}") };
        // The entropic schedule searches a list for each feature that an input covers, and a run covers thousands.
        let search = format!("-entropic=0 {duration} -max_len={LENGTH_LIMIT} -timeout=10 -dict={}", words.display());
        run(&mut self.fuzzer(project, &format!("{inputs} {search} {artifacts}")))?;
        // Hit counts guide the search, but would make the corpus several times as big.
        let merge = format!("-set_cover_merge=1 -use_counters=0 {artifacts} {} {inputs}", minimized.display());
        run(&mut self.fuzzer(project, &merge))?;
        let after = corpus::pack(&minimized, &archive)?;
        println!("{}: {before} inputs before, {after} now", archive.display());
        Ok(())
    }
}

/// Writes the scenario format's keywords as a libFuzzer dictionary, so that it needn't find them letter by letter.
fn write_words(project: &Project) -> Result<PathBuf> {
    let schema = fs::read_to_string(project.root().join("scenarios/schema.json"))?;
    let is_word =
        |text: &&str| !text.is_empty() && text.bytes().all(|byte| b"abcdefghijklmnopqrstuvwxyz_-".contains(&byte));
    let words: BTreeSet<&str> = schema.split('"').filter(is_word).collect();
    let file = project.target().join("fuzz/words");
    let quoted: Vec<String> = words.into_iter().map(|word| format!("\"{word}\"")).collect();
    fs::write(&file, quoted.join("\n"))?;
    Ok(file)
}

/// Runs each fuzz target whose name contains `filter`. Returns whether all inputs passed.
pub fn fuzz(project: &Project, filter: &str, seconds: u32) -> Result<bool> {
    let host = host_triple().context("rustc does not tell its host")?;
    let mut cargo = native::cargo_test(project);
    cargo
        .args(["--config", OPTIMIZED])
        .args([
            "--package",
            "replicarium",
            "--no-default-features",
            "--test",
            "fuzz",
            "--target",
            &host,
            "--target-dir",
        ])
        .arg(project.target().join("fuzz"))
        .args(["--", "--nocapture", "--test-threads", "1", "--skip", "corpus::"])
        .env("RUSTFLAGS", FLAGS)
        .env("REPLICARIUM_FUZZ_EXAMPLES", project.target().join("fuzz/examples"))
        .env("CARGO_BOLERO_SELECT", "all");
    let text = under("compile the targets", || output(&mut cargo)).0.context("the targets can't be compiled")?;
    let words = write_words(project)?;
    let mut passes = true;
    for target in text.lines().filter_map(Target::from_line).filter(|target| target.test.contains(filter)) {
        let (outcome, _) = under(&target.test, || target.run(project, &words, seconds));
        if let Err(error) = outcome {
            eprintln!("error: {error:#}");
            passes = false;
        }
    }
    Ok(passes)
}
