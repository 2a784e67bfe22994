//! Groups uploads by student when no platform names them: by folder, or else by file.

use std::collections::{BTreeMap, BTreeSet};

use super::names;
use crate::intake::{Content, Upload};

/// Splits the uploads of one argument, sorted by path, into students. Each comes with the name of its file or folder.
pub fn split<'a>(uploads: &[&'a Upload]) -> Vec<(&'a str, Vec<&'a Upload>)> {
    let mut students = Vec::new();
    split_at(uploads, 0, true, &mut students);
    students
}

/// `is_top` holds while the folders so far only wrap the whole class.
fn split_at<'a>(uploads: &[&'a Upload], depth: usize, is_top: bool, students: &mut Vec<(&'a str, Vec<&'a Upload>)>) {
    let children = children(uploads, depth);
    let is_wrapper = is_top && children.len() == 1;
    for child in children {
        let parts = &child[0].place.parts;
        if parts.len() == depth + 1 || (!is_wrapper && is_one_student(child, depth + 1)) {
            students.push((&parts[depth], child.to_vec()));
        } else {
            split_at(child, depth + 1, is_wrapper, students);
        }
    }
}

/// The uploads of each file and subfolder at this depth.
fn children<'a, 'b>(uploads: &'b [&'a Upload], depth: usize) -> Vec<&'b [&'a Upload]> {
    let folder = |upload: &'a Upload| upload.place.parts.get(depth + 1).map(|_| &upload.place.parts[depth]);
    uploads.chunk_by(|a, b| folder(a).is_some() && folder(a) == folder(b)).collect()
}

/// When in doubt, a folder holds several students: an extra row is better than a student without one.
fn is_one_student(uploads: &[&Upload], depth: usize) -> bool {
    let has_files = uploads.iter().any(|upload| upload.place.parts.len() == depth + 1);
    let is_code = |upload: &Upload| matches!(upload.content, Content::Code(_));
    let mut answers = uploads.to_vec();
    answers.retain(|upload| !matches!(upload.content, Content::Other(_)));
    // A single script is usually the source of the submission beside it.
    if answers.iter().filter(|upload| is_code(upload)).count() == 1 {
        answers.retain(|upload| !is_code(upload));
    }
    (answers.len() <= 1 || have_one_author(&answers)) && (has_files || children(uploads, depth).len() == 1)
}

/// Whether all typed names and IDs are equal, and each file without a name is the only one of its kind and was not
/// renamed.
pub fn have_one_author(uploads: &[&Upload]) -> bool {
    let names: BTreeSet<&str> = uploads.iter().filter_map(|upload| upload.typed_name()).collect();
    let mut kinds: BTreeMap<_, usize> = BTreeMap::new();
    for upload in uploads {
        *kinds.entry(Kind::from_upload(upload)).or_default() += 1;
    }
    let mut anonymous = uploads.iter().filter(|upload| upload.typed_name().is_none());
    names.len() <= 1
        && !have_several_ids(uploads)
        && anonymous.all(|upload| kinds[&Kind::from_upload(upload)] == 1 && has_default_name(upload))
}

pub fn have_several_ids(uploads: &[&Upload]) -> bool {
    uploads.iter().filter_map(|upload| upload.typed_id()).map(names::key).collect::<BTreeSet<_>>().len() > 1
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Kind<'a> {
    Submission(&'a str),
    Course,
    Code(&'a str),
}

impl<'a> Kind<'a> {
    fn from_upload(upload: &'a Upload) -> Option<Self> {
        match &upload.content {
            Content::Submission(submission) => Some(Self::Submission(&submission.exercise)),
            Content::Course(_) => Some(Self::Course),
            Content::Code(code) => code.task.as_deref().map(Self::Code),
            Content::Invalid(_) | Content::Other(_) => None,
        }
    }
}

/// Whether a file is named only after what it answers and its ID, as the page names it. Any other name may be a student's.
fn has_default_name(upload: &Upload) -> bool {
    // A browser numbers a repeated download as `name (1).toml`.
    let stem = names::key(upload.place.name().split(['.', '(']).next().unwrap_or_default());
    let id = upload.typed_id().unwrap_or_default();
    let is = |name: &str| stem == names::key(name) || stem == names::key(&format!("{name}-{id}"));
    match &upload.content {
        Content::Submission(one) => is(&one.exercise) || is(&format!("{}-{}", one.exercise, one.seed)),
        Content::Course(_) => is("replicarium-answers") || is("replicarium-progress"),
        Content::Code(code) => code.task.as_deref().is_some_and(is),
        Content::Invalid(_) | Content::Other(_) => false,
    }
}
