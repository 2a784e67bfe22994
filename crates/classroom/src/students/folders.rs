//! Groups uploads by student when no platform names them: by folder, or else by file.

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
    let submissions = uploads.iter().filter(|upload| !matches!(upload.content, Content::Other(_)));
    let names: Vec<_> = submissions.map(|upload| upload.submission().and_then(|one| one.name.as_ref())).collect();
    let is_same_person = names.windows(2).all(|pair| pair[0].is_some() && pair[0] == pair[1]);
    is_same_person && (has_files || children(uploads, depth).len() == 1)
}
