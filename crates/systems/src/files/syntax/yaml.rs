//! YAML as a tree or a flat list of keys, with the merge keys and integers of version 1.1, which the systems use.

use std::rc::Rc;

use saphyr_parser::{Event, Parser, ScalarStyle, StrInput, Tag};

use crate::files::file::{File, Place};
use crate::files::reading::FileError;

const DEPTH_LIMIT: usize = 32;
const KEYS_LIMIT: usize = 5_000;
const KEY_BYTES_LIMIT: usize = 256;
const EXPANDED_BYTES_LIMIT: usize = 4 << 20;
const TOO_LARGE: &str = "the YAML exceeds the limit of 5000 keys, 32 levels or 4 MiB with its aliases expanded";

#[derive(Clone)]
pub(in crate::files) struct Member {
    pub key: Rc<str>,
    pub line: usize,
    pub value: Node,
}

#[derive(Clone)]
pub(in crate::files) enum Node {
    Null,
    Scalar {
        text: Rc<str>,
        is_quoted: bool,
        line: usize,
    },
    Sequence(Rc<[Node]>),
    Mapping(Rc<[Member]>),
    /// Compose's `!override`: the value replaces that of earlier files.
    Override(Rc<Node>),
    /// Compose's `!reset`: the key is removed.
    Reset,
}

pub(in crate::files) struct Pair<'a> {
    pub place: Place<'a>,
    /// The enclosing keys, each followed by a slash.
    pub section: String,
    pub key: String,
    value: Node,
}

impl Pair<'_> {
    pub fn text(&self) -> Option<&str> {
        if let Node::Scalar { text, .. } = &self.value { Some(text) } else { None }
    }

    pub fn is_quoted(&self) -> bool {
        matches!(self.value, Node::Scalar { is_quoted: true, .. })
    }

    /// The value, unless it is null.
    pub fn scalar(&self) -> Result<Option<&str>, FileError> {
        match self.value {
            Node::Null | Node::Scalar { .. } => Ok(self.text()),
            _ => Err(self.place.error("this key takes a single value, not a list or further keys")),
        }
    }

    pub fn require_mapping(&self) -> Result<(), FileError> {
        match self.value {
            Node::Null | Node::Mapping(_) => Ok(()),
            _ => Err(self.place.error("this key takes indented lines of the form KEY: VALUE")),
        }
    }
}

/// A node with the line of its key. One that doesn't exist is null, and has the line of its parent.
#[derive(Clone, Copy)]
pub(in crate::files) struct Item<'n> {
    pub line: usize,
    node: Option<&'n Node>,
}

impl<'n> Item<'n> {
    pub fn root(node: &'n Node) -> Self {
        let line = match node {
            Node::Override(value) => return Self::root(value),
            Node::Scalar { line, .. } => *line,
            Node::Mapping(members) => members.first().map_or(1, |member| member.line),
            _ => 1,
        };
        Self { line, node: Some(node).filter(|node| !matches!(node, Node::Null)) }
    }

    /// The node under keys that are separated by slashes.
    pub fn get(self, path: &str) -> Self {
        path.split('/').fold(self, |item, key| {
            item.members().find(|(name, _)| *name == key).map_or(Self { node: None, ..item }, |(_, value)| value)
        })
    }

    /// The node at a path, if it exists.
    pub fn find(self, path: &str) -> Option<Self> {
        Some(self.get(path)).filter(|item| item.exists())
    }

    /// The node at the first of these paths that exists.
    pub fn first_of(self, paths: &[&str]) -> Option<Self> {
        paths.iter().find_map(|path| self.find(path))
    }

    pub fn exists(self) -> bool {
        self.node.is_some()
    }

    /// Whether it has this key, even with a null value.
    pub fn has(self, key: &str) -> bool {
        self.members().any(|(name, _)| name == key)
    }

    pub fn is_empty(self) -> bool {
        self.text().is_empty() && self.members().next().is_none() && self.items().next().is_none()
    }

    pub fn is_quoted(self) -> bool {
        matches!(self.node, Some(Node::Scalar { is_quoted: true, .. }))
    }

    /// Empty unless it is a scalar.
    pub fn text(self) -> &'n str {
        if let Some(Node::Scalar { text, .. }) = self.node { text } else { "" }
    }

    /// The line on which a scalar's text begins.
    pub fn first_line(self) -> usize {
        self.node.map_or(self.line, |node| Self::root(node).line.max(self.line))
    }

    pub fn members(self) -> impl Iterator<Item = (&'n str, Self)> {
        let members = if let Some(Node::Mapping(members)) = self.node { &members[..] } else { &[] };
        let kept = members.iter().filter(|member| !matches!(member.value, Node::Reset));
        kept.map(|member| (&*member.key, Self { line: member.line, ..Self::root(&member.value) }))
    }

    pub fn items(self) -> impl Iterator<Item = Self> {
        if let Some(Node::Sequence(items)) = self.node { &items[..] } else { &[] }.iter().map(Self::root)
    }
}

/// The documents that are not empty.
pub(in crate::files) fn documents(file: &File) -> Result<Vec<Node>, FileError> {
    let mut loader =
        Loader { file, parser: Parser::new_from_str(file.text), anchors: Vec::new(), line: 1, keys: 0, bytes: 0 };
    let mut documents = Vec::new();
    while let Some(document) = loader.node(0)? {
        loader.keys += 1;
        if !matches!(document, Node::Null) {
            documents.push(document);
        }
    }
    Ok(documents)
}

/// The keys at all levels. Of a repeated key only the last counts, with everything under it.
pub(in crate::files) fn pairs<'a>(file: &'a File<'a>) -> Result<Vec<Pair<'a>>, FileError> {
    let mut pairs = Vec::new();
    for document in documents(file)? {
        match document {
            Node::Mapping(_) if pairs.is_empty() => flatten(file, &document, "", &mut pairs)?,
            _ => return Err(file.error("expected one YAML document with lines of the form KEY: VALUE")),
        }
    }
    Ok(pairs)
}

fn flatten<'a>(file: &'a File<'a>, node: &Node, section: &str, pairs: &mut Vec<Pair<'a>>) -> Result<(), FileError> {
    if section.matches('/').count() > DEPTH_LIMIT {
        return Err(file.error(TOO_LARGE));
    }
    match node {
        Node::Mapping(members) => members.iter().try_for_each(|Member { key, line, value }| {
            pairs.push(Pair {
                place: file.at(*line),
                section: section.to_owned(),
                key: key.to_string(),
                value: value.clone(),
            });
            flatten(file, value, &format!("{section}{}/", key.replace('/', " ")), pairs)
        }),
        Node::Override(value) => flatten(file, value, section, pairs),
        Node::Sequence(items) => items.iter().try_for_each(|item| flatten(file, item, &format!("{section}-/"), pairs)),
        _ => Ok(()),
    }
}

/// An anchored node, with the keys and bytes that each alias of it adds.
struct Anchor {
    id: usize,
    node: Node,
    keys: usize,
    bytes: usize,
}

struct Loader<'a> {
    file: &'a File<'a>,
    parser: Parser<'a, StrInput<'a>>,
    anchors: Vec<Anchor>,
    line: usize,
    /// The keys and list items so far.
    keys: usize,
    bytes: usize,
}

impl<'a> Loader<'a> {
    fn error(&self, message: &str) -> FileError {
        self.file.at(self.line).error(message)
    }

    fn event(&mut self) -> Result<Option<Event<'a>>, FileError> {
        for result in self.parser.by_ref() {
            // The parser's message can quote a character of a password.
            let message = "this is not valid YAML; check the indentation, colons and quotes";
            let (event, span) = result.map_err(|error| self.file.at(error.marker().line()).error(message))?;
            self.line = span.start.line();
            if !matches!(event, Event::StreamStart | Event::DocumentStart(_) | Event::DocumentEnd) {
                return Ok(Some(event));
            }
        }
        Ok(None)
    }

    /// The next node, or nothing at the end of its parent.
    fn node(&mut self, depth: usize) -> Result<Option<Node>, FileError> {
        let keys = self.keys;
        let bytes = self.bytes;
        if depth > DEPTH_LIMIT || keys > KEYS_LIMIT || bytes > EXPANDED_BYTES_LIMIT {
            return Err(self.error(TOO_LARGE));
        }
        let (anchor, node) = match self.event()? {
            Some(Event::Scalar(text, style, anchor, tag)) => {
                let is_below = matches!(style, ScalarStyle::Literal | ScalarStyle::Folded);
                let node = scalar(&text, style != ScalarStyle::Plain, self.line + usize::from(is_below));
                self.bytes += text.len();
                (anchor, tagged(node, tag.as_deref()))
            }
            Some(Event::Alias(id)) => {
                let Some(anchor) = self.anchors.iter().find(|anchor| anchor.id == id) else {
                    return Err(self.error("an alias must not be inside its own anchor"));
                };
                self.keys += anchor.keys;
                self.bytes += anchor.bytes;
                return Ok(Some(anchor.node.clone()));
            }
            Some(Event::SequenceStart(anchor, tag)) => {
                let mut items = Vec::new();
                while let Some(item) = self.node(depth + 1)? {
                    self.keys += 1;
                    items.push(item);
                }
                (anchor, tagged(Node::Sequence(items.into()), tag.as_deref()))
            }
            Some(Event::MappingStart(anchor, tag)) => (anchor, tagged(self.mapping(depth + 1)?, tag.as_deref())),
            _ => return Ok(None),
        };
        if anchor != 0 {
            self.anchors.push(Anchor {
                id: anchor,
                node: node.clone(),
                keys: self.keys - keys,
                bytes: self.bytes - bytes,
            });
        }
        Ok(Some(node))
    }

    fn mapping(&mut self, depth: usize) -> Result<Node, FileError> {
        let mut members: Vec<Member> = Vec::new();
        while let Some(key) = self.node(depth)? {
            let key = match key {
                Node::Scalar { text, .. } if text.len() <= KEY_BYTES_LIMIT => text,
                _ => return Err(self.error("a key must be a short text")),
            };
            if key.contains('\u{a0}') {
                return Err(self.error("this line has a non-breaking space; replace it with a plain one"));
            }
            self.keys += 1;
            let line = self.line;
            let value = self.node(depth)?.unwrap_or(Node::Null);
            if &*key != "<<" {
                members.retain(|member| member.key != key);
                members.push(Member { key, line, value });
                continue;
            }
            for merged in if let Node::Sequence(items) = &value { items } else { std::slice::from_ref(&value) } {
                let Node::Mapping(merged) = merged else {
                    return Err(self.error("<< takes a mapping or a list of mappings"));
                };
                for member in merged.iter() {
                    if members.iter().all(|earlier| earlier.key != member.key) {
                        members.push(member.clone());
                    }
                }
            }
        }
        Ok(Node::Mapping(members.into()))
    }
}

fn tagged(node: Node, tag: Option<&Tag>) -> Node {
    match tag.map(|tag| tag.suffix.as_str()) {
        Some("override") => Node::Override(Rc::new(node)),
        Some("reset") => Node::Reset,
        _ => node,
    }
}

fn scalar(text: &str, is_quoted: bool, line: usize) -> Node {
    if !is_quoted && matches!(text, "" | "~" | "null" | "Null" | "NULL") {
        return Node::Null;
    }
    let integer = if is_quoted { None } else { integer(text) };
    Node::Scalar { text: integer.map_or_else(|| text.into(), |number| number.to_string().into()), is_quoted, line }
}

fn integer(text: &str) -> Option<i64> {
    let (radix, digits) = match text.as_bytes() {
        [b'0', b'x', ..] => (16, &text[2..]),
        [b'0', ..] => (8, text),
        [b'1'..=b'9', ..] => (10, text.strip_suffix(".0").unwrap_or(text)),
        _ => return None,
    };
    i64::from_str_radix(&digits.replace('_', ""), radix).ok()
}
