//! The import graph. An import depends on the module that its path names, and on the module that defines the item.
//! The two differ if the item is re-exported.

use core::fmt;
use std::collections::{BTreeMap, BTreeSet};

use super::{CRATES, Sources};

/// For each parent module, the imports between its children, each with an example.
pub struct Arrows(BTreeMap<Vec<String>, BTreeMap<(String, String), String>>);

/// One item that a module uses.
pub struct Use<'a> {
    pub by: &'a [String],
    pub name: &'a str,
    /// The module that defines it.
    pub of: Vec<String>,
    /// The module that its path names.
    through: Vec<String>,
}

impl fmt::Display for Use<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} imports {} of {}", self.by.join("::"), self.name, self.of.join("::"))?;
        if self.through != self.of && !self.through.is_empty() {
            write!(formatter, " through {}", self.through.join("::"))?;
        }
        Ok(())
    }
}

/// Resolves every import of every module.
pub fn uses(sources: &Sources) -> impl Iterator<Item = Use<'_>> {
    sources.iter().flat_map(move |(by, source)| {
        let imported = source.imports.iter().filter(|import| !import.is_public || source.mentions(&import.name));
        let imported = imported.map(|import| &import.path);
        let written = source.paths.iter().filter(|path| path.len() > 1);
        imported.chain(written).filter_map(move |path| {
            let of = definition(sources, by, path, 0)?;
            let (through, _) = named_module(sources, by, path)?;
            Some(Use { by, name: path.last().map_or("", String::as_str), of, through })
        })
    })
}

/// Builds the graph of imports between sibling modules.
pub fn arrows(sources: &Sources) -> Arrows {
    let mut found: BTreeMap<Vec<String>, BTreeMap<(String, String), String>> = BTreeMap::new();
    for one in uses(sources) {
        for (from, to) in [(one.by, &one.of), (one.by, &one.through)] {
            let shared = from.iter().zip(to).take_while(|(one, other)| one == other).count();
            if let (Some(sibling), Some(other)) = (from.get(shared), to.get(shared)) {
                let siblings = found.entry(from[..shared].to_vec()).or_default();
                siblings.entry((sibling.clone(), other.clone())).or_insert_with(|| one.to_string());
            }
        }
    }
    Arrows(found)
}

/// The innermost module that `path` names, and the rest of the path; `None` for items of external crates.
fn named_module<'a>(sources: &Sources, from: &[String], path: &'a [String]) -> Option<(Vec<String>, &'a [String])> {
    let (first, rest) = path.split_first()?;
    let (mut module, mut rest) = match first.as_str() {
        // The command line is a separate crate.
        "crate" if from.first().is_some_and(|first| first == "bin") => (from[..2].to_vec(), rest),
        "crate" => (from.iter().take(1).filter(|layer| is_crate(layer)).cloned().collect(), rest),
        "replicarium" | "replicarium_engine" => (Vec::new(), rest),
        "replicarium_session" if rest.first().is_some_and(|next| next == "analysis") => (Vec::new(), rest),
        name if name.starts_with("replicarium_") => (vec![name.replace("replicarium_", "")], rest),
        "self" => (from.to_vec(), rest),
        "super" => {
            let up = path.iter().take_while(|part| *part == "super").count();
            (from[..from.len().checked_sub(up)?].to_vec(), &path[up..])
        }
        _ if is_module(sources, &below(from, first)) => (from.to_vec(), path),
        _ => return None,
    };
    while let Some((next, after)) = rest.split_first().filter(|(next, _)| is_module(sources, &below(&module, next))) {
        module = below(&module, next);
        rest = after;
    }
    Some((module, rest))
}

/// The module that defines the item at `path`; `None` for items of external crates.
fn definition(sources: &Sources, from: &[String], path: &[String], depth: usize) -> Option<Vec<String>> {
    let (module, rest) = named_module(sources, from, path)?;
    let Some((name, after)) = rest.split_first() else { return Some(module) };
    // Follow re-exports. No real chain of them reaches the depth limit.
    let re_export = sources.get(&module).into_iter().flat_map(|source| &source.imports);
    let re_export = re_export.filter(|import| import.name == *name && depth < 10).find_map(|import| {
        let path: Vec<String> = import.path.iter().chain(after).cloned().collect();
        definition(sources, &module, &path, depth + 1)
    });
    Some(re_export.unwrap_or(module))
}

/// Whether a layer is a crate by itself.
fn is_crate(layer: &str) -> bool {
    CRATES.iter().any(|(_, known)| *known == Some(layer))
}

/// Whether a module exists, as a file or as a folder that is only known by its files.
fn is_module(sources: &Sources, path: &[String]) -> bool {
    sources.range(path.to_vec()..).next().is_some_and(|(found, _)| found.starts_with(path))
}

fn below(module: &[String], name: &str) -> Vec<String> {
    module.iter().cloned().chain([name.to_owned()]).collect()
}

impl Arrows {
    /// An example of each import that is part of a cycle.
    pub fn cycles(&self) -> Vec<String> {
        self.0.values().flat_map(cycle).collect()
    }

    /// An example of each import of a higher layer, and of each import that involves an unlisted layer.
    pub fn upwards(&self, layers: &[&str]) -> Vec<String> {
        let place = |layer: &str| layers.iter().position(|known| *known == layer);
        let goes_up = |(from, to): &(String, String)| match (place(from), place(to)) {
            (Some(from), Some(to)) => from < to,
            _ => true,
        };
        let siblings = self.0.get(&Vec::new()).into_iter().flatten();
        siblings.filter(|(siblings, _)| goes_up(siblings)).map(|(_, example)| format!("upwards: {example}")).collect()
    }
}

/// The imports that remain after repeatedly removing the modules that import nothing or that nothing imports.
fn cycle(siblings: &BTreeMap<(String, String), String>) -> Vec<String> {
    let mut left: BTreeMap<&(String, String), &String> = siblings.iter().collect();
    loop {
        let importing: BTreeSet<&String> = left.keys().copied().map(|(from, _)| from).collect();
        let imported: BTreeSet<&String> = left.keys().copied().map(|(_, to)| to).collect();
        let before = left.len();
        left.retain(|(from, to), _| imported.contains(from) && importing.contains(to));
        if left.len() == before {
            return left.into_values().map(|example| format!("in a circle: {example}")).collect();
        }
    }
}
