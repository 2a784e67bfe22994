//! Names writes by their texts, as the picture does, in place of their version numbers.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{FileId, OperationId};
use replicarium_engine::world::OperationKind;
use replicarium_session::Session;
use replicarium_stage::scene::change_label;
use replicarium_table::caption::Caption;

use super::beat::{Beat, Request};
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
pub(super) struct WriteNames(Vec<Logged>);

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
        is_whole && text.is_some() && others.all(|other| quoted(other.write, session) != text)
    }

    /// `followed` is the write whose update the beat reports, if it reports one.
    pub(super) fn name(
        &self,
        mut caption: Caption,
        beat: &Beat,
        followed: Option<OperationId>,
        session: &Session,
    ) -> Caption {
        let name = |file| short_name(session.file_name(file));
        let mut names = Vec::new();
        if let Beat::Request(Request { operation, kind: OperationKind::Write, file, .. }) = *beat
            && let Some(text) = quoted(operation, session)
        {
            names.push((format!("writes {}", name(file)), format!("writes {text} to {}", name(file))));
        }
        // A version alone belongs to the file that the caption names, if it names only one.
        let whole = caption.text();
        let is_only_one = |file| {
            let is_read = matches!(beat, Beat::Read { request, .. } if request.file == file);
            let is_subject = |other| whole.contains(&name(other)) || is_read && other == file;
            self.0.iter().all(|one| is_subject(one.file) == (one.file == file))
        };
        // Two writes can get the same number, as after a failover or at two sites.
        let is_meant = |one: &Logged| {
            let mut twins = self.0.iter().filter(|other| (other.file, other.version) == (one.file, one.version));
            followed == Some(one.write) || twins.all(|twin| twin.write == one.write)
        };
        for Logged { file, version, write, .. } in self.0.iter().filter(|one| {
            whole.contains(&one.version.to_string())
                && is_meant(one)
                && (one.is_own || self.is_known_by_text(one, session))
        }) {
            let Some(text) = quoted(*write, session) else { continue };
            names.extend(is_only_one(*file).then(|| (version.to_string(), text.clone())));
            names.push((format!("{} {version}", name(*file)), text));
        }
        caption.parts.iter_mut().for_each(|(_, text)| *text = replaced(text, &names));
        caption
    }
}

pub(super) fn quoted(write: OperationId, session: &Session) -> Option<String> {
    change_label(session, write, session.description().data_type().is_some(), TEXT_CHARACTERS)
}

/// Replaces whole words in one pass, so that nothing in a visitor's text is replaced again.
fn replaced(mut rest: &str, names: &[(String, String)]) -> String {
    let mut text = String::new();
    while let Some(letter) = rest.chars().next() {
        let starts_word = (text.is_empty() || text.ends_with(' ')) && text.rfind('“') <= text.rfind('”');
        let after = |old: &str| rest.strip_prefix(old).filter(|after| !after.starts_with(char::is_alphanumeric));
        if starts_word && let Some((new, after)) = names.iter().find_map(|(old, new)| Some((new, after(old)?))) {
            text.push_str(new);
            rest = after;
        } else {
            text.push(letter);
            rest = &rest[letter.len_utf8()..];
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_names_and_versions_are_replaced_and_only_once() {
        let names = [("a v1", "“a v2”"), ("a v2", "“B”")].map(|(old, new)| (old.to_owned(), new.to_owned()));
        assert_eq!(replaced("a v1, a v12, ba v1 and a v2.", &names), "“a v2”, a v12, ba v1 and “B”.");
    }
}
