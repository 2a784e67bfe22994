//! The site's second program, which the front page and figures share: `dist/figure/`.

use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use sha2::{Digest as _, Sha256};

use crate::process::{command, run};
use crate::project::Project;

/// The files of `static/figure/` that are published.
const FILES: [&str; 4] = ["figure.js", "frame.css", "frame.js", "index.html"];
const WASM: &str = "program_bg.wasm";
const BINDINGS: &str = "program.js";
/// The placeholder in `index.html` for the size of the Wasm.
const UNKNOWN_SIZE: &str = "simple-size";
/// Sorting by name puts the instances of a generic function side by side, where gzip finds what they have in common.
/// Inlining them into their only callers would scatter them again.
const OPTIMIZATIONS: [&str; 4] =
    ["--one-caller-inline-max-function-size=20", "-Oz", "--reorder-functions-by-name", "--strip-debug"];

fn work(project: &Project) -> PathBuf {
    project.target().join("simple-view")
}

/// Makes the bindings for JavaScript, and optimizes the Wasm.
pub fn bind(project: &Project, wasm: &Path, is_optimized: bool) -> Result<()> {
    let work = work(project);
    let mut bindgen = command("wasm-bindgen");
    bindgen.arg(wasm).args([
        "--target",
        "web",
        "--no-typescript",
        "--omit-default-module-path",
        "--out-name",
        "program",
    ]);
    run(bindgen.arg("--out-dir").arg(&work)).context("the simple view's bindings can't be made")?;
    if is_optimized {
        let wasm = work.join(WASM);
        run(command("wasm-opt").args(OPTIMIZATIONS).arg(&wasm).arg("-o").arg(&wasm))
            .context("the simple view can't be optimized")?;
    }
    Ok(())
}

/// Puts the program and the figure's files into the built site.
///
/// The program's names carry its checksum, so that a cache can't mix two versions. The figure's own address stays.
pub fn add(project: &Project) -> Result<()> {
    let (work, folder) = (work(project), project.dist().join("figure"));
    fs::create_dir_all(&folder).with_context(|| format!("{} can't be created", folder.display()))?;
    let (wasm, bindings) = (read(&work.join(WASM))?, read(&work.join(BINDINGS))?);
    let digest = Sha256::new().chain_update(&wasm).chain_update(&bindings).finalize();
    let checksum = digest.iter().take(8).fold(0, |sum: u64, byte| sum << 8 | u64::from(*byte));
    let renamed = |name: &str| name.replacen("program", &format!("program-{checksum:016x}"), 1);
    let with_names = |path: &Path| -> Result<String> {
        let text = String::from_utf8(read(path)?).with_context(|| format!("{} is not UTF-8", path.display()))?;
        Ok([WASM, BINDINGS]
            .iter()
            .fold(text, |text, name| text.replace(&format!("/{name}"), &format!("/{}", renamed(name)))))
    };
    write(&folder.join(renamed(WASM)), &wasm)?;
    write(&folder.join(renamed(BINDINGS)), &bindings)?;
    let sources = project.root().join("static/figure");
    for name in FILES {
        let text = inline_imports(&with_names(&sources.join(name))?, |module| with_names(&sources.join(module)))?;
        write(&folder.join(name), text.as_bytes())?;
    }
    let index = project.dist().join("index.html");
    let page = with_names(&index)?;
    ensure!(page.matches(UNKNOWN_SIZE).count() == 1, "the built page has no place for the simple view's size");
    write(&index, page.replace(UNKNOWN_SIZE, &wasm.len().to_string()).as_bytes())
}

/// Replaces each `import { … } from "./module.js";` by that module, which must not import anything itself. A script
/// then needs no further request before it can fetch the program, and a cache can't mix two versions of its parts.
fn inline_imports(script: &str, module: impl Fn(&str) -> Result<String>) -> Result<String> {
    let inlined = |line: &str| {
        let import = line.strip_prefix("import {").and_then(|rest| rest.trim_end().strip_suffix("\";"));
        match import.and_then(|import| import.split_once("} from \"./")) {
            Some((_, name)) => Ok(module(name)?.replace("\nexport ", "\n")),
            None => Ok(line.to_owned()),
        }
    };
    script.split_inclusive('\n').map(inlined).collect()
}

fn read(path: &Path) -> Result<Vec<u8>> {
    fs::read(path).with_context(|| format!("{} can't be read", path.display()))
}

fn write(path: &Path, bytes: &[u8]) -> Result<()> {
    fs::write(path, bytes).with_context(|| format!("{} can't be written", path.display()))
}
