//! Finds the author of each file that no platform names.
//!
//! The folders rank first, then the file's name, and then what the student typed. The first clue decides, and later
//! ones only choose among namesakes. A part of the path that may equal an ID by chance is *weak*, and ranks last.

use std::collections::BTreeMap;

use replicarium_engine::text::quoted;

use super::clues::{Clue, LONG_KEY, Source, own_words};
use super::directory::{Directory, Lines};
use super::{Work, names, platform};
use crate::intake::{Content, Upload};
use crate::text::{is_number, list};

/// An ID up to this length may also be the number of a section, a week or a try.
const SHORT_KEY: usize = 2;

/// Files, and the students who may have made them.
pub struct Attribution<'a> {
    pub work: Work<'a>,
    pub lines: Lines,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Folder<'a> {
    argument: usize,
    parts: &'a [String],
}

impl<'a> Folder<'a> {
    fn new(upload: &'a Upload, depth: usize) -> Self {
        Self { argument: upload.place.source, parts: &upload.place.parts[..=depth] }
    }
}

pub struct Attributor<'a, 'r> {
    directory: &'r Directory<'r>,
    /// For each folder that is named like a student, the other students that its files name.
    others: BTreeMap<Folder<'a>, Lines>,
}

impl<'a, 'r> Attributor<'a, 'r> {
    pub fn new(directory: &'r Directory<'r>, class: &[Work<'a>]) -> Self {
        let mut others: BTreeMap<Folder<'a>, Lines> = BTreeMap::new();
        for work in class.iter().filter(|work| work.student.platform_id().is_none()) {
            for &upload in &work.uploads {
                let path = Clue::in_path(directory, upload);
                for (index, folder) in path.iter().enumerate() {
                    let Source::Folder { depth } = folder.source else { continue };
                    let mut inner = path[index + 1..].to_vec();
                    inner.retain(|clue| clue.key.len() > SHORT_KEY);
                    if depth > 0 && !folder.is_partial && folder.key.len() >= LONG_KEY {
                        // This is no coincidence, so files that were copied from classmates don't count.
                        inner.retain(|clue| !clue.is_partial);
                    } else {
                        inner.extend(Clue::typed(directory, &[upload]));
                    }
                    let named = resolve(&inner);
                    if named.is_disjoint(&folder.lines) {
                        others.entry(Folder::new(upload, depth)).or_default().extend(named.first());
                    }
                }
            }
        }
        Self { directory, others }
    }

    /// Splits files that seemed to belong together by their authors.
    pub fn split(&self, work: &Work<'a>) -> Vec<Attribution<'a>> {
        let typed = Clue::typed(self.directory, &work.uploads);
        let mut parts: Vec<Attribution<'a>> = Vec::new();
        for &upload in &work.uploads {
            let found = self.attribute(work.label, upload, &typed);
            match parts.iter_mut().find(|part| part.lines == found.lines) {
                Some(part) => part.work.absorb(found.work),
                None => parts.push(found),
            }
        }
        // An attachment that names no single student stays with the files beside it.
        let is_attachment = |part: &Attribution<'_>| {
            part.lines.len() != 1 && part.work.uploads.iter().all(|upload| matches!(upload.content, Content::Other(_)))
        };
        if parts.len() == 2
            && let Some(index) = parts.iter().position(is_attachment)
        {
            let attachment = parts.remove(index);
            parts[0].work.uploads.extend(attachment.work.uploads);
        }
        parts
    }

    fn attribute(&self, label: &'a str, upload: &'a Upload, typed: &[Clue<'a>]) -> Attribution<'a> {
        let path = Clue::in_path(self.directory, upload);
        let typed_lines = resolve(typed);
        let is_confirmed = |clue: &Clue<'_>| !clue.lines.is_disjoint(&typed_lines);
        let has_confirmed_folder = path.iter().any(|clue| clue.is_folder() && is_confirmed(clue));
        let mut ranked = Vec::new();
        let mut weak = Vec::new();
        for clue in &path {
            let is_outvoted = clue.key.len() <= SHORT_KEY && has_confirmed_folder && !is_confirmed(clue);
            if !is_outvoted && !self.is_weak(clue, label, upload) {
                ranked.push(clue.clone());
            } else if clue.is_folder() || self.foreign_name(upload, &clue.lines).is_none() {
                weak.push(clue.clone());
            }
        }
        let is_named_by_path = resolve(&ranked).len() == 1;
        ranked.extend_from_slice(typed);
        ranked.extend(weak.into_iter().rev());
        let lines = resolve(&ranked);

        let mut notes = Vec::new();
        if lines.len() == 1 {
            let is_named_twice = lines.is_subset(&typed_lines) && path.iter().any(|clue| clue.lines == lines);
            if !is_named_by_path && !is_named_twice {
                notes.extend(deciding_clue(&ranked).map(match_note));
            }
            notes.extend(self.disagreement(upload, path, &lines));
            notes.extend(self.unlisted_name(upload, &lines));
        } else {
            notes.extend(self.ignored_number(upload));
        }
        let is_disputed = Clue::typed(self.directory, &[upload]).iter().any(|clue| clue.lines.is_disjoint(&lines));
        Attribution { work: Work { label, uploads: vec![upload], is_disputed, notes, ..Work::default() }, lines }
    }

    /// `label` is the name of the file or folder that seems to hold one student's work.
    fn is_weak(&self, clue: &Clue<'_>, label: &str, upload: &'a Upload) -> bool {
        let mut name = upload.place.name();
        if let Source::Folder { depth } = clue.source {
            let is_section = self.others.get(&Folder::new(upload, depth)).is_some_and(|others| others.len() > 1);
            if is_section || (depth == 0 && clue.is_partial) {
                return true;
            }
            name = &upload.place.parts[depth];
        }
        clue.may_be_a_year() || (clue.key.len() <= SHORT_KEY && name != label)
    }

    /// Notes on the files that a platform gives to these students, but that name another.
    pub fn check_account(&self, work: &Work<'a>, owners: &Lines) -> Vec<String> {
        let notes = work.uploads.iter().filter_map(|upload| {
            let mut path = Clue::in_path(self.directory, upload);
            // The platform's own numbers are unrelated to the roster's IDs.
            path.retain(|clue| {
                !clue.is_folder() && clue.key.len() > SHORT_KEY && !platform::is_student_file(clue.text)
            });
            self.disagreement(upload, path, owners)
        });
        notes.collect()
    }

    fn disagreement(&self, upload: &'a Upload, mut clues: Vec<Clue<'a>>, owners: &Lines) -> Option<String> {
        clues.extend(Clue::typed(self.directory, &[upload]));
        let conflicts = clues
            .iter()
            .filter(|clue| clue.lines.is_disjoint(owners) || (clue.is_contradictory && !clue.lines.is_subset(owners)));
        let conflicts: Vec<String> =
            conflicts.map(|clue| format!("{} matches {}", clue.describe(), self.students(&clue.lines))).collect();
        let file = quoted(upload.place.name());
        (!conflicts.is_empty()).then(|| format!("Check who made {file}: {}.", conflicts.join(", and ")))
    }

    /// The typed name, if it has no word in common with the name of any of these students.
    fn foreign_name(&self, upload: &'a Upload, lines: &Lines) -> Option<&'a str> {
        let typed = upload.typed_name().filter(|typed| self.directory.find(typed).is_empty())?;
        let words = names::words(typed);
        let mut listed = lines.iter().map(|line| names::words(&self.directory.roster.students[*line].name));
        let may_be_theirs = listed.any(|name| name.is_empty() || name.iter().any(|word| words.contains(word)));
        (!words.is_empty() && !may_be_theirs).then_some(typed)
    }

    fn unlisted_name(&self, upload: &'a Upload, owners: &Lines) -> Option<String> {
        let typed = quoted(self.foreign_name(upload, owners)?);
        Some(format!("Check who made {}: the typed name {typed} is not on the roster.", quoted(upload.place.name())))
    }

    fn ignored_number(&self, upload: &Upload) -> Option<String> {
        let words = own_words(upload.place.name(), upload);
        let number = words.iter().find(|word| is_number(word) && !self.directory.by_key(word).is_empty())?;
        Some(format!("If {number} in the file's name is the student's ID, put the file in a folder named {number}."))
    }

    fn students(&self, lines: &Lines) -> String {
        let students = lines.iter().map(|line| &self.directory.roster.students[*line]);
        let labels = students.map(|student| match student.distinction() {
            Some(id) if id != student.label() => format!("{} ({id})", student.label()),
            _ => student.label().to_owned(),
        });
        list(&labels.collect::<Vec<_>>())
    }
}

fn resolve(ranked: &[Clue<'_>]) -> Lines {
    let narrow = |lines: Lines, next: Lines| if lines.is_disjoint(&next) { lines } else { &lines & &next };
    ranked.iter().map(|clue| clue.lines.clone()).reduce(narrow).unwrap_or_default()
}

fn deciding_clue<'a, 'b>(ranked: &'b [Clue<'a>]) -> Option<&'b Clue<'a>> {
    let index = (0..ranked.len()).find(|last| resolve(&ranked[..=*last]).len() == 1)?;
    ranked.get(index)
}

fn match_note(clue: &Clue<'_>) -> String {
    match clue.source {
        Source::TypedName => "Matched to the roster by the name typed in the submission.".to_owned(),
        Source::TypedId => "Matched to the roster by the ID typed in the submission.".to_owned(),
        Source::Folder { .. } | Source::FileName => format!("Matched to the roster only by {}.", clue.describe()),
    }
}
