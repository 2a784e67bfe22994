//! Enforces the layering: there are no import cycles, and no layer imports one above it.
//!
//! A module and its submodules may import each other. Sibling modules may not, either directly or through others.

mod arrows;
mod families;
mod protocols;
mod source;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::sync::LazyLock;

use arrows::{Arrows, arrows};
use source::Source;

/// The layers, each of which may use only those before it.
const LAYERS: [&str; 26] = [
    "consistency",
    "systems",
    "durability",
    "text",
    "sim",
    "notation",
    "replication",
    "client",
    "event",
    "check",
    "world",
    "scenario",
    "session",
    "analysis",
    "cluster",
    "course",
    "report",
    "classroom",
    "cli",
    "api",
    "stage",
    "table",
    "player",
    "lab",
    "nines",
    "bin",
];

/// The crates, and the layer that each one is, unless it has several.
const CRATES: [(&str, Option<&str>); 17] = [
    ("consistency", Some("consistency")),
    ("systems", Some("systems")),
    ("durability", Some("durability")),
    ("engine", None),
    ("scenario", Some("scenario")),
    ("session", None),
    ("cluster", Some("cluster")),
    ("course", Some("course")),
    ("report", Some("report")),
    ("classroom", Some("classroom")),
    ("cli", Some("cli")),
    ("api", Some("api")),
    ("stage", Some("stage")),
    ("table", Some("table")),
    ("player", Some("player")),
    ("lab", Some("lab")),
    ("nines", Some("nines")),
];

/// The modules of a program, by their paths.
type Sources = BTreeMap<Vec<String>, Source>;

/// Reads all files of a folder.
fn read(folder: &Path, path: &[String], sources: &mut Sources) {
    let entries = fs::read_dir(folder).expect("the folder can be read");
    for entry in entries.map(|entry| entry.expect("the entry can be read").path()) {
        let name = entry.file_stem().and_then(|name| name.to_str()).expect("names are text").to_owned();
        let below = || path.iter().cloned().chain([name.clone()]).collect::<Vec<String>>();
        if entry.is_dir() {
            read(&entry, &below(), sources);
        } else if entry.extension().is_some_and(|ending| ending == "rs") {
            let is_root = matches!(name.as_str(), "mod" | "lib") || (name == "main" && !path.is_empty());
            let text = fs::read_to_string(&entry).expect("the file can be read");
            sources.insert(if is_root { path.to_vec() } else { below() }, Source::read(&text));
        }
    }
}

fn graph_of(files: &[(&str, &str)]) -> Arrows {
    let path = |name: &str| name.split('/').filter(|part| !part.is_empty()).map(str::to_owned).collect();
    arrows(&files.iter().map(|(name, text)| (path(name), Source::read(text))).collect())
}

/// The modules of all crates as one tree with the layers at the top, without test-only modules.
fn project() -> &'static Sources {
    static SOURCES: LazyLock<Sources> = LazyLock::new(read_project);
    &SOURCES
}

fn read_project() -> Sources {
    let mut sources = Sources::new();
    let top = Path::new(env!("CARGO_MANIFEST_DIR"));
    for (name, layer) in CRATES {
        let path: Vec<String> = layer.map(str::to_owned).into_iter().collect();
        read(&top.join("crates").join(name).join("src"), &path, &mut sources);
    }
    read(&top.join("src/bin"), &["bin".to_owned()], &mut sources);
    let tests: Vec<Vec<String>> = sources.iter().flat_map(|(path, source)| source.tests_below(path)).collect();
    sources.retain(|path, _| !tests.iter().any(|test| path.starts_with(test)));
    assert!(sources.len() > 300, "only {} modules were found", sources.len());
    sources
}

#[test]
fn there_are_no_import_cycles_and_no_upward_imports() {
    let sources = project();
    let arrows = arrows(sources);
    let violations: Vec<String> = arrows.cycles().into_iter().chain(arrows.upwards(&LAYERS)).collect();
    assert!(violations.is_empty(), "\n{}", violations.join("\n"));
}

#[test]
fn xtask_has_no_import_cycle() {
    let mut sources = Sources::new();
    read(&Path::new(env!("CARGO_MANIFEST_DIR")).join("xtask/src"), &[], &mut sources);
    assert!(sources.len() > 30, "only {} modules were found", sources.len());
    let cycles = arrows(&sources).cycles();
    assert!(cycles.is_empty(), "\n{}", cycles.join("\n"));
}

#[test]
fn a_cycle_through_re_exports_is_detected() {
    let root = ("", "mod one;\nmod other;\n\npub use one::One;\npub use other::{Other, another};\n");
    let one = ("one", "use super::Other;\n\npub struct One(Other);\n");
    let other = ("other", "pub struct Other;\n\npub fn another() -> crate::One {}\n");
    let found = graph_of(&[root, one, other]).cycles();
    assert_eq!(found.len(), 2, "{found:?}");
    assert!(found[0].contains("one imports Other of other"), "{found:?}");
    let innocent =
        ("other", "/// See [`crate::One`].\npub struct Other;\n\n#[cfg(test)]\nmod tests {\n    use crate::One;\n}\n");
    assert_eq!(graph_of(&[root, one, innocent]).cycles(), Vec::<String>::new());
}

#[test]
fn importing_a_siblings_re_export_counts_as_importing_the_sibling() {
    let shared = ("shared", "pub struct Message;\n");
    let one = ("one", "pub use crate::shared::Message;\nuse crate::other;\n");
    let found = graph_of(&[shared, one, ("other/part", "use crate::one::Message;\n")]).cycles();
    assert_eq!(found.len(), 2, "{found:?}");
    assert!(found[1].contains("other::part imports Message of shared through one"), "{found:?}");
    let direct = ("other/part", "use crate::shared::Message;\n");
    assert_eq!(graph_of(&[shared, one, direct]).cycles(), Vec::<String>::new());
}

#[test]
fn a_cycle_through_a_third_module_is_detected() {
    let files = [
        ("room/a", "use super::b::B;\n"),
        ("room/b", "use crate::room::{\n    c::deep::{C, D},\n};\n"),
        ("room/c/deep", "use super::super::a::A;\n"),
        ("room/d", "use super::a::A;\n"),
    ];
    let found = graph_of(&files).cycles();
    assert_eq!(found.len(), 3, "the fourth only looks on: {found:?}");
}

#[test]
fn a_module_and_its_submodules_may_import_each_other() {
    let files =
        [("room", "mod part;\n\nuse part::Part;\n\npub struct Whole(Part);\n"), ("room/part", "use super::Whole;\n")];
    assert_eq!(graph_of(&files).cycles(), Vec::<String>::new());
}

#[test]
fn upward_imports_and_unlisted_layers_are_detected() {
    let files =
        [("low", "fn f() {\n    crate::high::part::g();\n}\n"), ("high/part", "use crate::new::New;\n"), ("new", "")];
    let found = graph_of(&files).upwards(&["low", "high"]);
    assert_eq!(found.len(), 2, "{found:?}");
    assert!(found.iter().any(|one| one.contains("low imports g of high::part")), "{found:?}");
    assert!(found.iter().any(|one| one.contains("new")), "{found:?}");
}
