//! Keeps the next release compatible: nothing becomes public by accident, and new structs can gain fields.

use std::fs;
use std::path::{Path, PathBuf};

use super::text;

/// The crates whose items `replicarium` re-exports.
const PUBLIC_CRATES: [&str; 7] = ["consistency", "engine", "scenario", "session", "cluster", "course", "report"];

fn sources(folder: &Path) -> Vec<(PathBuf, String)> {
    let paths = fs::read_dir(folder).expect("it is a folder").map(|entry| entry.expect("it can be read").path());
    let read = |path: PathBuf| match path.extension() {
        Some(extension) if extension == "rs" => vec![(path.clone(), fs::read_to_string(&path).expect("it is text"))],
        // The toy protocol is compiled only into the engine's own tests.
        _ if path.is_dir() && !path.ends_with("toy") => sources(&path),
        _ => Vec::new(),
    };
    paths.flat_map(read).collect()
}

fn public_sources() -> Vec<(PathBuf, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let crates = PUBLIC_CRATES.map(|name| root.join("crates").join(name).join("src"));
    crates.iter().chain([&root.join("src")]).flat_map(|folder| sources(folder)).collect()
}

fn re_exports(source: &str) -> impl Iterator<Item = &str> {
    source.split("pub use ").skip(1).filter_map(|rest| rest.split(';').next())
}

/// The structs that a program can build with a literal. This parses line by line, and relies on rustfmt's layout.
fn exhaustive_structs(source: &str) -> Vec<&str> {
    let mut found = Vec::new();
    for (start, keyword) in source.match_indices("\npub struct ") {
        let attributes = source[..start].rsplit("\n\n").next().unwrap_or_default();
        let rest = &source[start + keyword.len()..];
        let name = rest.split(|letter: char| !letter.is_alphanumeric()).next().unwrap_or_default();
        let head = rest.lines().next().unwrap_or_default();
        let fields: Vec<&str> = match head.split_once('(') {
            Some((_, tuple)) => vec![tuple],
            None if head.ends_with(';') => Vec::new(),
            None => rest.lines().skip(1).take_while(|line| *line != "}").filter_map(field).collect(),
        };
        if !attributes.contains("#[non_exhaustive]") && fields.iter().all(|field| field.starts_with("pub ")) {
            found.push(name);
        }
    }
    found
}

fn field(line: &str) -> Option<&str> {
    line.strip_prefix("    ").filter(|field| field.starts_with(char::is_alphabetic))
}

#[test]
fn no_re_export_is_a_glob() {
    for (path, source) in public_sources() {
        assert_eq!(re_exports(&source).find(|names| names.contains('*')), None, "{}", path.display());
    }
}

#[test]
fn every_new_public_struct_can_gain_a_field() {
    let sources = public_sources();
    let released = text("api.rs");
    let words = sources.iter().flat_map(|(_, source)| re_exports(source));
    let exported: Vec<&str> = words.flat_map(|names| names.split(|letter: char| !letter.is_alphanumeric())).collect();
    // The scenario crate exports these for the other crates, but `replicarium` doesn't re-export them.
    let internal = ["Document", "Problem", "ExpectForm", "AtForm"];
    let mut structs: Vec<&str> = sources.iter().flat_map(|(_, source)| exhaustive_structs(source)).collect();
    structs.retain(|name| exported.contains(name) && !internal.contains(name));
    assert!(structs.contains(&"LedgerRow") && structs.contains(&"Epoch") && !structs.contains(&"Session"));
    structs.retain(|name| !released.contains(&format!("::{name} as _;")));
    assert!(structs.is_empty(), "{structs:?} need `#[non_exhaustive]` or a private field");
}

#[test]
fn a_struct_is_exhaustive_without_the_attribute_and_without_private_fields() {
    let source = "
pub struct Open {
    /// A field.
    pub a: u8,
}

#[non_exhaustive]
pub struct Marked {
    pub a: u8,
}

pub struct Private {
    pub a: u8,
    pub(crate) b: u8,
}

pub struct Id(pub u8);

pub struct Opaque(u8);
";
    assert_eq!(exhaustive_structs(source), ["Open", "Id"]);
}
