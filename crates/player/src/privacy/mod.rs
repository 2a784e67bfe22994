//! The contents that enter a link or a file for others only if the user chooses that: files from their disk, and deleted files.

pub mod disk_files;
mod redaction;

use replicarium_engine::sim::Content;
use replicarium_engine::world::Command;
use replicarium_scenario::TimedCommand;
use replicarium_session::{STAND_IN_ABOVE_BYTES, Session};

pub use self::redaction::{Redaction, redacted_link};
use crate::demo::is_own;

/// Why contents are private.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Reason {
    /// They came from the user's disk, or are a later version of such a file.
    FromDisk,
    /// The file was deleted, and not restored.
    Deleted,
}

/// The versions of one file that are private for one reason.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PrivateFile {
    /// The file's name.
    pub name: String,
    pub(crate) reason: Reason,
    contents: Vec<Content>,
}

/// The private files that the links of these runs would hold.
#[must_use]
pub fn private_files(sessions: &[&Session]) -> Vec<PrivateFile> {
    // A link has only the size of a large file that a command wrote.
    let fits_link = |content: &Content| content.size_bytes() <= STAND_IN_ABOVE_BYTES;
    by_file(sessions.iter().flat_map(|session| private_writes(session, fits_link)))
}

/// The private text files of a run, whatever their size.
#[must_use]
pub fn private_texts(session: &Session) -> Vec<PrivateFile> {
    by_file(private_writes(session, |content| str::from_utf8(content.bytes()).is_ok()).into_iter())
}

fn by_file(writes: impl Iterator<Item = Write>) -> Vec<PrivateFile> {
    let mut files: Vec<PrivateFile> = Vec::new();
    for write in writes {
        let Some(reason) = write.reason else { continue };
        match files.iter_mut().find(|file| file.name == write.file && file.reason == reason) {
            Some(file) if file.contents.contains(&write.content) => {}
            Some(file) => file.contents.push(write.content),
            None => files.push(PrivateFile { name: write.file, reason, contents: vec![write.content] }),
        }
    }
    files
}

struct Write {
    file: String,
    content: Content,
    reason: Option<Reason>,
}

/// A demo and a search's finding have the user's writes in their scenario, and a demo's undone runs in its variations.
fn private_writes(session: &Session, is_carried: fn(&Content) -> bool) -> Vec<Write> {
    let scenario = session.scenario();
    let has_own_text = !scenario.is_built_in() && is_own(scenario);
    let plan = if has_own_text { scenario.plan.as_slice() } else { &[] };
    let mut writes = classified_writes(plan.iter().chain(&session.commands()[..session.given()]));
    let planned = classified_writes(plan.iter()).len();
    let mut given = writes.split_off(planned);
    given.retain(|write| is_carried(&write.content));
    writes.append(&mut given);
    for number in (1..=scenario.tries.len()).filter(|_| has_own_text) {
        let Ok(varied) = scenario.varied(Some(number)) else { continue };
        let undone = classified_writes(varied.plan.iter()).into_iter();
        writes.extend(undone.filter(|write| disk_files::contains(&write.content)));
    }
    // A text that the user has typed again is no secret.
    let public: Vec<Content> =
        writes.iter().filter(|write| write.reason.is_none()).map(|write| write.content.clone()).collect();
    writes.retain(|write| write.content.size_bytes() > 0 && !public.contains(&write.content));
    writes
}

fn classified_writes<'a>(commands: impl Iterator<Item = &'a TimedCommand>) -> Vec<Write> {
    struct Entry {
        write: Write,
        is_deleted: bool,
    }
    let mut entries: Vec<Entry> = Vec::new();
    for timed in commands {
        let mut command = timed.command.clone();
        let has_content = command.content_mut().is_some();
        match command.plain().into_owned() {
            Command::Write { file, content, .. } if has_content => {
                let previous = entries.iter().rfind(|entry| entry.write.file == file);
                let is_edit = previous.is_some_and(|entry| !entry.is_deleted && entry.write.reason.is_some());
                let reason = (is_edit || disk_files::contains(&content)).then_some(Reason::FromDisk);
                entries.push(Entry { write: Write { file, content, reason }, is_deleted: false });
            }
            Command::Delete { file } => {
                entries.iter_mut().filter(|entry| entry.write.file == file).for_each(|entry| entry.is_deleted = true);
            }
            Command::RestoreFile { file, .. } => {
                entries.iter_mut().filter(|entry| entry.write.file == file).for_each(|entry| entry.is_deleted = false);
            }
            Command::Restore { .. } => entries.iter_mut().for_each(|entry| entry.is_deleted = false),
            _ => {}
        }
    }
    let classified = |Entry { write, is_deleted }| {
        if is_deleted { Write { reason: Some(Reason::Deleted), ..write } } else { write }
    };
    entries.into_iter().map(classified).collect()
}
