//! Follows the include directives of PostgreSQL and Redis among the given files.

use super::collector::Collector;
use super::file::{File, Place};
use super::reading::FileError;

pub(super) const DEPTH_LIMIT: usize = 10;
const LINES_LIMIT: usize = 5_000;
pub(super) const INCLUDES_LIMIT: usize = 100;

/// A line that is not empty or a comment.
#[derive(Clone)]
pub(super) struct Directive<'a> {
    pub place: Place<'a>,
    /// In lower case.
    pub key: String,
    pub arguments: std::rc::Rc<[String]>,
    included: Option<Vec<usize>>,
}

/// A file that no other includes, with all its lines. An include directive comes after the lines that it includes.
pub(super) struct Root<'a> {
    pub file: &'a File<'a>,
    pub directives: Vec<Directive<'a>>,
}

/// Splits a line into a key and its arguments.
type Lexer = fn(&str) -> Result<Vec<String>, &'static str>;

pub(super) fn expand<'a>(
    files: &[&'a File<'a>],
    lexer: Lexer,
    collector: &mut Collector,
) -> Result<Vec<Root<'a>>, FileError> {
    let parsed = files.iter().map(|file| parse(file, files, lexer, collector)).collect::<Result<Vec<_>, _>>()?;
    let included: Vec<usize> = parsed.iter().flatten().filter_map(|line| line.included.clone()).flatten().collect();
    let mut roots = Vec::new();
    for (index, file) in files.iter().enumerate() {
        // Included files are expanded too, since a cycle has no root.
        let mut lines = Vec::new();
        append(&parsed, index, 0, &mut lines)?;
        if !included.contains(&index) {
            roots.push(Root { file, directives: lines });
        }
    }
    Ok(roots)
}

fn parse<'a>(
    file: &'a File<'a>,
    files: &[&File],
    lexer: Lexer,
    collector: &mut Collector,
) -> Result<Vec<Directive<'a>>, FileError> {
    if file.has_byte_order_mark {
        return Err(file.at(1).error("the server rejects a byte order mark; save the file as UTF-8 without BOM"));
    }
    file.refuse_lone_returns()?;
    let mut directives = Vec::new();
    let mut includes = 0;
    for (index, line) in file.text.lines().enumerate() {
        let place = file.at(index + 1);
        let words = lexer(line).map_err(|message| place.error(message))?;
        let Some((key, arguments)) = words.split_first() else { continue };
        let key = key.to_ascii_lowercase();
        let included = match (key.as_str(), arguments) {
            ("include" | "include_if_exists", [path]) => Some(resolve(place, path, files)?),
            ("include_dir", [path]) => Some(resolve(place, &format!("{path}/*.conf"), files)?),
            ("include", _) => return Err(place.error("`include` takes one path")),
            _ => None,
        };
        includes += usize::from(included.is_some());
        if includes > INCLUDES_LIMIT {
            return Err(place.error(format!("the file has more than the limit of {INCLUDES_LIMIT} includes")));
        }
        if included.as_ref().is_some_and(Vec::is_empty) {
            collector.gap(
                place,
                &format!("`{key}` names files that were not given. They may change any setting, so add them, or ask the server."),
                None,
            );
        }
        directives.push(Directive { place, key, arguments: arguments.into(), included });
    }
    Ok(directives)
}

fn append<'a>(
    parsed: &[Vec<Directive<'a>>],
    index: usize,
    depth: usize,
    lines: &mut Vec<Directive<'a>>,
) -> Result<(), FileError> {
    for directive in &parsed[index] {
        if lines.len() >= LINES_LIMIT {
            return Err(directive.place.error(format!("the files have more than the limit of {LINES_LIMIT} keys")));
        }
        for included in directive.included.iter().flatten() {
            if depth == DEPTH_LIMIT {
                return Err(directive
                    .place
                    .error(format!("includes form a cycle, or nest more than {DEPTH_LIMIT} deep")));
            }
            append(parsed, *included, depth + 1, lines)?;
        }
        lines.push(directive.clone());
    }
    Ok(())
}

/// The parts of a path, from the last.
fn parts(path: &str) -> impl Iterator<Item = &str> {
    path.rsplit(['/', '\\']).filter(|part| !matches!(*part, "" | "."))
}

/// The given files that a path names, in the order of their names. They are copies, so only the end of a path counts.
pub(super) fn resolve(place: Place, path: &str, files: &[&File]) -> Result<Vec<usize>, FileError> {
    let wanted = parts(path).next().unwrap_or_default();
    let folder = parts(path).nth(1);
    let name = |index: usize| parts(&files[index].name).next().unwrap_or_default();
    let parent = |index: usize| parts(&files[index].name).nth(1);
    let others = (0..files.len()).filter(|index| files[*index].index != place.file.index);
    let Some((prefix, suffix)) = wanted.split_once('*') else {
        let mut found: Vec<usize> = others.filter(|index| name(*index) == wanted).collect();
        if found.len() > 1 {
            found.retain(|index| parent(*index) == folder.or(parts(&place.file.name).nth(1)));
            if found.len() != 1 {
                return Err(place.error("several of the files have the name that this line includes; give only one"));
            }
        }
        return Ok(found);
    };
    let mut found: Vec<usize> = Vec::new();
    for index in others {
        // A browser gives names without folders.
        let is_main =
            ["postgresql.", "recovery.", "redis.", "sentinel."].iter().any(|main| name(index).starts_with(main))
                || files[index].text.lines().any(|line| line.starts_with("!includedir"));
        let is_inside = if parent(index).is_some() { parent(index) == folder } else { !is_main };
        if is_inside
            && !name(index).starts_with('.')
            && name(index).strip_prefix(prefix).is_some_and(|rest| rest.ends_with(suffix))
        {
            found.push(index);
        }
    }
    found.sort_by_key(|index| name(*index));
    Ok(found)
}
