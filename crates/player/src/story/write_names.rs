//! Names writes by their texts, as the picture does, in place of their version numbers.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{FileId, OperationId};
use replicarium_session::Session;
use replicarium_stage::scene::change_label;

use super::beat::{Request, Update};
use super::words::short_name;

const TEXT_CHARACTERS: usize = 24;
/// The number of recently logged versions that are remembered.
const VERSIONS_LIMIT: usize = 64;

#[derive(Clone)]
struct Logged {
    file: FileId,
    version: Version,
    write: OperationId,
    is_own: bool,
}

#[derive(Clone, Default)]
pub(crate) struct WriteNames(Vec<Logged>);

impl WriteNames {
    pub(super) fn add(&mut self, file: FileId, version: Version, write: OperationId, is_own: bool) {
        if self.0.iter().any(|one| (one.write, one.version) == (write, version)) {
            return;
        }
        if self.0.len() == VERSIONS_LIMIT {
            self.0.remove(0);
        }
        self.0.push(Logged { file, version, write, is_own });
    }

    /// An edit is not the whole value of its version, and two versions with the same text would read alike.
    fn is_known_by_text(&self, logged: &Logged, session: &Session) -> bool {
        let is_whole = !session.is_edited(logged.file) && session.description().data_type().is_none();
        let text = quoted(logged.write, session);
        let mut others = self.0.iter().filter(|other| other.file == logged.file && other.version != logged.version);
        is_whole && others.all(|other| quoted(other.write, session) != text)
    }

    /// Two writes can get the same number, as after a failover or at two sites. Only `write` tells those apart.
    fn text(&self, file: FileId, version: Version, write: Option<OperationId>, session: &Session) -> Option<String> {
        let is_meant =
            |one: &&Logged| (one.file, one.version) == (file, version) && write.is_none_or(|id| id == one.write);
        let mut meant = self.0.iter().filter(is_meant);
        let (Some(only), None) = (meant.next(), meant.next()) else { return None };
        quoted(only.write, session).filter(|_| only.is_own || self.is_known_by_text(only, session))
    }

    /// The text of a version, if it is known by that.
    pub(super) fn version(&self, file: FileId, version: Version, session: &Session) -> Option<String> {
        self.text(file, version, None, session)
    }

    /// “Hello”, or else `notes.txt v2`.
    pub(super) fn write(&self, file: FileId, version: Version, session: &Session) -> String {
        self.version(file, version, session).unwrap_or_else(|| numbered(file, version, session))
    }

    pub(super) fn update(&self, Update { file, version, write, .. }: Update, session: &Session) -> String {
        self.text(file, version, Some(write), session).unwrap_or_else(|| numbered(file, version, session))
    }

    /// Draws the IDs of versions in a text of the engine, as `with_labels` draws those of clients. A version that
    /// doesn't follow its file's name belongs to the only file in the text.
    pub(crate) fn with_labels(&self, text: &str, session: &Session) -> String {
        let name = |file| session.file_name(file);
        let files = || session.world().files();
        let named: Vec<FileId> = files().filter(|file| text.contains(name(*file))).collect();
        // Each name is its own label, so that nothing in it counts as a version.
        let mut labels: Vec<_> = named.iter().map(|file| (name(*file).to_owned(), name(*file).to_owned())).collect();
        for &Logged { file, version, .. } in self.0.iter().filter(|one| named.contains(&one.file)) {
            let Some(label) = self.version(file, version, session) else { continue };
            // A name without a dot may be just a word of the text.
            let is_subject = named == [file] && (name(file).contains('.') || files().count() == 1);
            labels.extend(is_subject.then(|| (version.to_string(), label.clone())));
            labels.push((format!("{} {version}", name(file)), label));
        }
        labelled(text, &labels)
    }
}

fn numbered(file: FileId, version: Version, session: &Session) -> String {
    format!("{} {version}", short_name(session.file_name(file)))
}

pub(super) fn quoted(write: OperationId, session: &Session) -> Option<String> {
    change_label(session, write, session.description().data_type().is_some(), TEXT_CHARACTERS)
}

/// What a client writes: `“Hello” to notes.txt`, or else `notes.txt`.
pub(super) fn written(Request { operation, file, .. }: Request, session: &Session) -> String {
    let text = quoted(operation, session).map_or_default(|text| format!("{text} to "));
    text + &short_name(session.file_name(file))
}

/// Puts each label in place of its ID, and the longest ID wins. It keeps quoted contents.
fn labelled(mut rest: &str, labels: &[(String, String)]) -> String {
    let mut text = String::new();
    while let Some(letter) = rest.chars().next() {
        let starts_word = (text.is_empty() || text.ends_with(' ')) && text.rfind('“') <= text.rfind('”');
        let after = |id: &str| rest.strip_prefix(id).filter(|after| !after.starts_with(char::is_alphanumeric));
        let found = labels.iter().filter_map(|(id, label)| Some((label, after(id)?)));
        if starts_word && let Some((label, after)) = found.min_by_key(|(_, after)| after.len()) {
            text.push_str(label);
            rest = after;
        } else {
            text.push(letter);
            rest = &rest[letter.len_utf8()..];
        }
    }
    text
}
