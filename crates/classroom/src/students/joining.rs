//! Joins a student's files for the different exercises of a course, where no platform or roster names the student.

use std::collections::{BTreeMap, BTreeSet};

use super::{Work, folders, names};
use crate::intake::Upload;

const JOINED_BY_NAME: &str = "These files were joined because the same name was typed into them. If two students have \
                              that name, put each one's files in a folder.";

/// What the files of one student may have in common.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Clue<'a> {
    Folder(&'a str),
    TypedId(String),
    /// Two students may have the same name, so it doesn't join folders whose own names differ.
    TypedName {
        name: String,
        folder: Option<&'a str>,
    },
}

pub fn join_exercises<'a>(class: Vec<Work<'a>>) -> Vec<Work<'a>> {
    let in_folder = |work: &Work<'a>| {
        let place = &work.uploads.first()?.place;
        place.path.strip_suffix(place.name()).map(Clue::Folder)
    };
    let class = join_by(class, in_folder, |uploads| {
        let answers: Vec<_> = uploads.iter().copied().filter(|upload| !upload.exercises().is_empty()).collect();
        answers.len() > 1 && folders::have_one_author(&answers)
    });
    let id = |work: &Work<'a>| work.uploads.iter().find_map(|upload| upload.typed_id()).map(names::key);
    let class = join_by(class, |work| id(work).map(Clue::TypedId), answer_different_exercises);
    let name = |work: &Work<'a>| work.uploads.iter().find_map(|upload| upload.typed_name()).map(names::key);
    let folder =
        |work: &Work<'a>| work.uploads.iter().all(|upload| upload.place.name() != work.label).then_some(work.label);
    join_by(
        class,
        |work| name(work).map(|name| Clue::TypedName { name, folder: folder(work) }),
        answer_different_exercises,
    )
}

/// Two answers to one exercise may come from two students with the same name, or from a copied file.
fn answer_different_exercises(uploads: &[&Upload]) -> bool {
    let mut seen = BTreeSet::new();
    uploads.iter().flat_map(|upload| upload.exercises()).all(|id| seen.insert(id))
}

fn join_by<'a>(
    class: Vec<Work<'a>>,
    clue: impl Fn(&Work<'a>) -> Option<Clue<'a>>,
    is_one_student: impl Fn(&[&Upload]) -> bool,
) -> Vec<Work<'a>> {
    let mut groups: Vec<Vec<Work<'a>>> = Vec::new();
    let mut positions = BTreeMap::new();
    for work in class {
        let position = match clue(&work) {
            Some(clue) if work.student.label().is_empty() => *positions.entry(clue).or_insert(groups.len()),
            _ => groups.len(),
        };
        match groups.get_mut(position) {
            Some(group) => group.push(work),
            None => groups.push(vec![work]),
        }
    }
    for (clue, position) in positions {
        let group = &mut groups[position];
        let uploads: Vec<&Upload> = group.iter().flat_map(|work| &work.uploads).copied().collect();
        if is_one_student(&uploads) && !folders::have_several_ids(&uploads) {
            if group.len() > 1 && matches!(clue, Clue::TypedName { folder: None, .. }) {
                group[0].notes.push(JOINED_BY_NAME.to_owned());
            }
            for other in group.split_off(1) {
                group[0].absorb(other);
            }
        }
    }
    groups.into_iter().flatten().collect()
}
