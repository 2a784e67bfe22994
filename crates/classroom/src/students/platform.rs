//! The names that Moodle and Canvas give to the files in a download.

use std::collections::{BTreeMap, BTreeSet};

use super::{Roster, Student, names};
use crate::intake::Upload;
use crate::text::is_number;

/// The student that a platform names in a path.
#[derive(Debug, PartialEq, Eq)]
pub struct Owner {
    pub student: Student,
    pub is_late: bool,
}

/// Whether a platform made this name for one student's file.
pub fn is_student_file(name: &str) -> bool {
    moodle(name).is_some() || canvas(name).is_some()
}

pub fn is_moodle_path(path: &str) -> bool {
    moodle_prefix(path).is_some()
}

/// The owner of each upload, where its path names one.
pub fn owners(uploads: &[Upload], roster: Option<&Roster>) -> Vec<Option<Owner>> {
    let groups = roster.iter().flat_map(|roster| &roster.enrollments).map(|enrollment| enrollment.group.as_str());
    let canvas_users = roster.iter().flat_map(|roster| &roster.students).filter(|one| !one.canvas_id.is_empty());
    let canvas_names: BTreeSet<String> = canvas_users.flat_map(|student| names::keys(&student.name)).collect();
    // In `team_1_17_900_a.toml`, only the roster can tell that 1 is a part of the group's name and not a user's ID.
    let prefix = |group: &str| group.to_lowercase().replace(|one: char| !one.is_alphanumeric() && one != '_', "") + "_";
    let prefixes: BTreeSet<String> = groups.filter(|group| group.contains('_')).map(prefix).collect();
    // Files named one by one, as by `*` in a shell, are judged together.
    let download = |upload: &Upload| (upload.place.outer_parts().len() > 1).then_some(upload.place.source);
    let mut downloads: BTreeMap<Option<usize>, BTreeSet<&[String]>> = BTreeMap::new();
    for upload in uploads {
        downloads.entry(download(upload)).or_default().insert(upload.place.outer_parts());
    }
    downloads.retain(|_, files| is_canvas_download(files, &prefixes));
    let owner = |upload: &Upload| {
        let parts = upload.place.outer_parts();
        if downloads.contains_key(&download(upload)) {
            canvas_with_groups(parts.last()?, &prefixes).map(|(owner, _)| owner)
        } else {
            // Among other files too, a Canvas user's name with an ID must not be matched by the name alone.
            let listed = || {
                let (owner, _) = canvas(parts.last()?)?;
                canvas_names.contains(&names::key(&owner.student.name)).then_some(owner)
            };
            parts.iter().find_map(|part| moodle(part)).or_else(listed)
        }
    };
    uploads.iter().map(owner).collect()
}

/// The part of a Moodle name that says whose submission it is.
pub fn moodle_prefix(part: &str) -> Option<&str> {
    Some(part.split_once("_assignsubmission_")?.0)
}

/// `Full Name_123_assignsubmission_file`, as a folder or as the beginning of a file name. A group's name and ID look
/// the same.
fn moodle(part: &str) -> Option<Owner> {
    let (name, id) = moodle_prefix(part)?.rsplit_once('_')?;
    let student = Student { name: name.to_owned(), moodle_id: id.to_owned(), ..Student::default() };
    is_number(id).then_some(Owner { student, is_late: false })
}

/// `lastfirst_LATE_123_456_name.toml` or `lastfirst_123_text.html`. Also returns the attachment's ID, 456.
fn canvas(file: &str) -> Option<(Owner, Option<&str>)> {
    canvas_after(file, 1)
}

/// Like [`canvas`], but the longest of these prefixes that the file has belongs to the name.
fn canvas_with_groups<'a>(file: &'a str, prefixes: &BTreeSet<String>) -> Option<(Owner, Option<&'a str>)> {
    let mut known = prefixes.iter().rev().filter(|prefix| file.starts_with(prefix.as_str()));
    known.find_map(|prefix| canvas_after(file, prefix.matches('_').count())).or_else(|| canvas(file))
}

fn canvas_after(file: &str, name_parts: usize) -> Option<(Owner, Option<&str>)> {
    let parts: Vec<&str> = file.split('_').collect();
    let at = name_parts + parts.iter().skip(name_parts).position(|part| is_number(part))?;
    let attachment = match parts[at + 1..] {
        ["text.html" | "link.html"] => None,
        [attachment, _, ..] if is_number(attachment) => Some(attachment),
        _ => return None,
    };
    let is_late = at > 1 && parts[at - 1].eq_ignore_ascii_case("late");
    let name = parts[..at - usize::from(is_late)].join("_");
    // With anonymous grading, the number after `anon` is not a user's ID.
    if name == "anon" || name.contains(|letter: char| letter.is_uppercase() || letter.is_whitespace()) {
        return None;
    }
    let student = Student { name, canvas_id: parts[at].to_owned(), ..Student::default() };
    Some((Owner { student, is_late }, attachment))
}

/// A name like `hw_1_2_final.toml` fits Canvas's pattern by chance. In a real download most files fit it, they are all
/// in one folder, and a user has one name. An attachment repeats only for the members of a group.
fn is_canvas_download(files: &BTreeSet<&[String]>, prefixes: &BTreeSet<String>) -> bool {
    let mut folders = BTreeSet::new();
    let mut attachments = BTreeSet::new();
    let mut users = BTreeMap::new();
    let mut matches = 0;
    for (name, folder) in files.iter().filter_map(|parts| parts.split_last()) {
        let found = canvas_with_groups(name, prefixes);
        if let Some((owner, attachment)) = found
            && !folder.iter().any(|part| moodle(part).is_some())
        {
            let Student { name, canvas_id, .. } = owner.student;
            folders.insert(folder);
            matches += usize::from(attachment.is_none_or(|id| attachments.insert((name.clone(), id))));
            if *users.entry(canvas_id).or_insert_with(|| name.clone()) != name {
                return false;
            }
        }
    }
    folders.len() == 1 && 2 * matches > files.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn moodle_names_a_student_in_a_folder_or_a_file() {
        for part in ["Zoë Sample_17_assignsubmission_file", "Zoë Sample_17_assignsubmission_file_a_1_b.toml"] {
            let student = moodle(part).unwrap().student;
            assert_eq!((student.name.as_str(), student.moodle_id.as_str()), ("Zoë Sample", "17"));
        }
        assert_eq!(moodle("Default group_assignsubmission_file"), None);
    }

    #[test]
    fn canvas_names_a_student_and_marks_late_work() {
        let read = |file| canvas(file).map(|(owner, _)| (owner.student.name, owner.student.canvas_id, owner.is_late));
        assert_eq!(read("samplezoë_LATE_17_900_a_1.toml"), Some(("samplezoë".into(), "17".into(), true)));
        assert_eq!(read("late_17_text.html"), Some(("late".into(), "17".into(), false)));
        for other in ["week_3.toml", "week_3_final.toml", "anon_12345_900_a.toml", "Week_3_1_a.toml"] {
            assert_eq!(read(other), None, "{other}");
        }
    }
}
