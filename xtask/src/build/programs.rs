//! The site's three Wasm programs, and the steps from what cargo builds to what a browser loads.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};

use crate::build::parts;
use crate::project::{Optimized, Project};
use crate::setup;
use crate::system::files;
use crate::system::process::{command, output, quietly, run};

/// A Wasm program with its scripts.
pub struct Program {
    pub title: &'static str,
    /// Its folder in `static/` and in the site.
    pub folder: &'static str,
    /// The start of the names of its files.
    pub stem: &'static str,
    /// The files in `static/` that name the program's files, or belong to those that do.
    pub scripts: &'static [&'static str],
    /// The cargo arguments that select it.
    pub target: [&'static str; 2],
    /// The package and features for building it alone.
    pub alone: &'static [&'static str],
    /// The file that cargo builds.
    pub built: &'static str,
    /// The cargo feature that marks its parts, if some are downloaded on demand.
    pub split_feature: Option<&'static str>,
}

/// The program that the front page and figures share.
pub const SIMPLE_VIEW: Program = Program {
    title: "the front page",
    folder: "figure",
    stem: "program",
    scripts: &["figure.js", "frame.css", "frame.js", "index.html"],
    target: ["--example", "figure"],
    alone: &["--package", "replicarium-player", "--features", "program,shared-build"],
    built: "examples/figure.wasm",
    split_feature: Some("split"),
};

pub const LAB: Program = Program {
    title: "the lab",
    folder: "",
    stem: "playground",
    scripts: &[],
    target: ["--bin", "playground"],
    alone: &[
        "--package",
        "replicarium",
        "--no-default-features",
        "--features",
        "playground,replicarium-engine/on-demand",
    ],
    built: "playground.wasm",
    split_feature: Some("replicarium-lab/split"),
};

pub const NINES: Program = Program {
    title: "the durability calculator",
    folder: "nines",
    stem: "program",
    scripts: &["nines.js", "page.css", "page.js", "worker.js", "index.html"],
    target: ["--example", "nines"],
    alone: &["--package", "replicarium-nines"],
    built: "examples/nines.wasm",
    split_feature: None,
};

/// Sorting by name puts the instances of a generic function side by side, where gzip finds what they have in common.
/// Inlining them into their only callers would scatter them again.
/// The lowest kilobyte of memory is the far end of the stack, so offsets may be folded into loads and stores.
/// The skipped passes remove repetitions that gzip encodes in fewer bytes.
const OPTIMIZATIONS: [&str; 6] = [
    "--one-caller-inline-max-function-size=20",
    "--always-inline-max-function-size=6",
    "--low-memory-unused",
    "--skip-pass=merge-similar-functions",
    "--skip-pass=local-cse",
    "-Oz",
];
const LAST_PASSES: [&str; 4] =
    ["--reorder-functions-by-name", "--strip-debug", "--strip-producers", "--strip-target-features"];

/// The folder with a program's files, under names without a checksum.
pub fn folder(project: &Project, program: &Program) -> PathBuf {
    let build = match project.optimized() {
        Optimized::All => "dist",
        Optimized::FrontPage if program.folder == SIMPLE_VIEW.folder => "dist",
        Optimized::FrontPage if program.folder == LAB.folder => "split",
        Optimized::FrontPage | Optimized::Nothing => "site",
    };
    project.target().join("programs").join(build).join(program.target[1])
}

/// Makes the program's files from the Wasm that cargo has `built`, unless they were made from that same file.
pub fn bind(
    project: &Project,
    program: &Program,
    built: &Path,
    is_split: bool,
    optimizer: Option<&Path>,
) -> Result<()> {
    let folder = folder(project, program);
    // `serve` and the tests may get here at the same time. The second one then finds the files ready.
    let _lock = lock(&folder.with_extension("lock"))?;
    let modified = fs::metadata(built).and_then(|file| file.modified());
    let modified = modified.with_context(|| format!("{} can't be read", built.display()))?;
    let stamp = folder.with_extension("source");
    let version = optimizer.and_then(|optimizer| output(command(optimizer).arg("--version")));
    let source = format!("{} {modified:?} {version:?}", built.display());
    if folder.is_dir() && fs::read_to_string(&stamp).is_ok_and(|known| known == source) {
        return Ok(());
    }
    files::write(&stamp, "")?;
    files::empty(&folder)?;
    let main = if is_split {
        parts::split(built, &folder, program.stem).with_context(|| format!("{} can't be split", program.title))?
    } else {
        built.to_owned()
    };
    let mut bindgen = setup::bindgen(project)?;
    bindgen.arg(&main).args(["--target", "web", "--no-typescript", "--omit-default-module-path"]);
    // The functions' names would be a third of the download. A panic still names its line, and wasm-opt sorts by them.
    if optimizer.is_none() {
        bindgen.args(setup::WITHOUT_NAMES);
    }
    // The parts import what only the linker's exports keep alive.
    bindgen.args(is_split.then_some("--keep-lld-exports")).args(["--out-name", program.stem, "--out-dir"]).arg(&folder);
    run(&mut bindgen).with_context(|| format!("the bindings of {} can't be made", program.title))?;
    if is_split {
        fs::remove_file(&main).with_context(|| format!("{} can't be removed", main.display()))?;
    }
    if let Some(optimizer) = optimizer {
        optimize(optimizer, &folder).with_context(|| format!("{} can't be optimized", program.title))?;
    }
    if is_split {
        parts::bundle_small_chunks(&folder)?;
    }
    files::write(&stamp, source)
}

fn optimize(optimizer: &Path, folder: &Path) -> Result<()> {
    for name in files::below(folder)?.iter().filter(|name| files::has_extension(name, "wasm")) {
        let wasm = folder.join(name);
        quietly(command(optimizer).args(OPTIMIZATIONS).args(LAST_PASSES).arg(&wasm).arg("-o").arg(&wasm), None)?;
    }
    Ok(())
}

/// Waits until no other process has the file at `path`, and keeps it until the result is dropped.
fn lock(path: &Path) -> Result<File> {
    let open = || {
        fs::create_dir_all(path.parent().unwrap_or(path))?;
        let file = File::options().create(true).append(true).read(true).open(path)?;
        file.lock().map(|()| file)
    };
    open().with_context(|| format!("{} can't be locked", path.display()))
}
