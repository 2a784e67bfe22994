//! Finds each student's line in the roster.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use replicarium_engine::text::quoted;

use super::attribution::{Attribution, Attributor};
use super::directory::Directory;
use super::groups::Groups;
use super::roster::{Enrollment, Roster};
use super::{Student, Work, names, platform};
use crate::text::list;

const NO_SUBMISSION: &str =
    "The worksheet says \"No submission\", but there is a file; download both again, and compare them.";

/// Lines of the roster by the keys of their names, IDs, logins and emails.
struct Index<'a> {
    roster: &'a Roster,
    directory: Directory<'a>,
    by_platform_id: BTreeMap<(&'a str, &'a str), usize>,
    groups: Groups,
}

/// The lines of the roster that a piece of work belongs to.
enum Match {
    Student(usize),
    Group(BTreeSet<usize>),
    /// It may belong to any of these, so none of them gets its grade.
    Ambiguous(BTreeSet<usize>),
    Nobody,
}

impl Match {
    fn lines(&self) -> BTreeSet<usize> {
        match self {
            Self::Student(line) => BTreeSet::from([*line]),
            Self::Group(lines) => lines.clone(),
            Self::Ambiguous(_) | Self::Nobody => BTreeSet::new(),
        }
    }
}

/// Adds the roster's details, joins the work of the same student, gives a group's work to each member, and adds the
/// students without any work.
pub fn apply<'a>(unmatched: Vec<Work<'a>>, roster: &Roster) -> Vec<Work<'a>> {
    let index = Index::new(roster);
    let attributor = Attributor::new(&index.directory, &unmatched);
    let mut class = Vec::new();
    let mut matches = Vec::new();
    for mut work in unmatched {
        if let Some(found) = index.by_platform(&mut work) {
            if matches!(found, Match::Student(_) | Match::Group(_)) {
                let notes = attributor.check_account(&work, &found.lines());
                work.notes.extend(notes);
            }
            matches.push(found);
            class.push(work);
            continue;
        }
        for Attribution { mut work, lines } in attributor.split(&work) {
            matches.push(index.student(&mut work, lines));
            class.push(work);
        }
    }
    reject_shared_lines(&mut class, &mut matches, index.is_from("Canvas"));
    let listed =
        |line: usize| Work { student: roster.students[line].clone(), roster_line: Some(line), ..Work::default() };
    let mut matched: Vec<Work<'a>> = Vec::new();
    let mut positions: BTreeMap<usize, usize> = BTreeMap::new();
    let mut candidates: BTreeMap<usize, Vec<String>> = BTreeMap::new();
    for (mut work, found) in class.into_iter().zip(matches) {
        match &found {
            Match::Group(lines) => {
                work.notes.push(format!("Submitted by the group {}.", quoted(&work.student.name)));
                work.members = lines.iter().map(|line| roster.students[*line].clone()).collect::<Arc<[_]>>();
                // The number in the path is the group's or one member's, so the members must not inherit it.
                work.student = Student::default();
            }
            Match::Ambiguous(lines) => {
                let path = work.uploads.first().map_or_default(|upload| upload.place.path.as_str());
                for line in lines {
                    candidates.entry(*line).or_default().push(path.to_owned());
                }
            }
            Match::Student(_) | Match::Nobody => {}
        }
        let lines = found.lines();
        for &line in &lines {
            let position = *positions.entry(line).or_insert(matched.len());
            if position == matched.len() {
                let Enrollment { is_late, is_draft, has_no_submission, .. } = roster.enrollments[line];
                let notes = Vec::from_iter(has_no_submission.then(|| NO_SUBMISSION.to_owned()));
                matched.push(Work { is_late, is_draft, notes, ..listed(line) });
            }
            matched[position].absorb(work.clone());
        }
        if lines.is_empty() {
            matched.push(work);
        }
    }
    for line in (0..roster.students.len()).filter(|line| !positions.contains_key(line)) {
        let note = candidates.get(&line).map(|paths| format!("May have submitted {}.", list(paths)));
        matched.push(Work { is_ambiguous: note.is_some(), notes: note.into_iter().collect(), ..listed(line) });
    }
    matched
}

/// Two accounts on a platform are two students or two groups, so they can't share a line. But Canvas names a group's
/// file after any member, and its roster shows that two such files are the same group's.
fn reject_shared_lines(class: &mut [Work<'_>], matches: &mut [Match], is_canvas_roster: bool) {
    let mut accounts: BTreeMap<usize, usize> = BTreeMap::new();
    let mut canvas_groups = BTreeSet::new();
    for (found, work) in matches.iter().zip(&*class).filter(|(_, work)| work.student.platform_id().is_some()) {
        let is_canvas_group =
            is_canvas_roster && !work.student.canvas_id.is_empty() && matches!(found, Match::Group(_));
        if is_canvas_group && !canvas_groups.insert(found.lines()) {
            continue;
        }
        for line in found.lines() {
            *accounts.entry(line).or_default() += 1;
        }
    }
    for (work, found) in class.iter_mut().zip(matches) {
        let lines = found.lines();
        if lines.iter().any(|line| accounts.get(line).is_some_and(|count| *count > 1)) {
            if matches!(found, Match::Group(_)) {
                work.withhold(format!("Several submissions match the group {}.", quoted(&work.student.name)));
            } else {
                work.notes.push("Several accounts have this name, so the roster was not used.".to_owned());
            }
            *found = Match::Ambiguous(lines);
        }
    }
}

impl<'a> Index<'a> {
    fn new(roster: &'a Roster) -> Self {
        let groups = Groups::new(&roster.enrollments);
        let mut index = Self { roster, directory: Directory::new(roster), by_platform_id: BTreeMap::new(), groups };
        for (line, student) in roster.students.iter().enumerate() {
            if let Some(id) = student.platform_id() {
                index.by_platform_id.insert(id, line);
            }
        }
        index
    }

    fn is_from(&self, platform: &str) -> bool {
        self.by_platform_id.keys().next().is_some_and(|(listed, _)| *listed == platform)
    }

    /// `None` if no platform has named the files.
    fn by_platform(&self, work: &mut Work<'_>) -> Option<Match> {
        let Some(lines) = self.by_account(&work.student) else { return self.default_group(work) };
        Some(self.group(work).unwrap_or_else(|| self.student(work, lines)))
    }

    /// In Moodle, all students without a group share one submission, usually by accident.
    fn default_group(&self, work: &mut Work<'_>) -> Option<Match> {
        let parts = work.uploads.first()?.place.outer_parts();
        let lines = parts.iter().find_map(|part| self.groups.members("Moodle", platform::moodle_prefix(part)?))?;
        work.notes.push("All students without a group share the default group, so the author is unknown.".to_owned());
        Some(Match::Ambiguous(lines))
    }

    fn group(&self, work: &mut Work<'_>) -> Option<Match> {
        let (platform, id) = work.student.platform_id()?;
        let mut lines = self.groups.members(platform, &work.student.name)?;
        // Only a Moodle worksheet proves that the assignment is for groups. Otherwise a student's name comes first.
        let is_worksheet = platform == "Moodle" && self.is_from(platform);
        if !is_worksheet && !self.directory.find(&work.student.name).is_empty() {
            return None;
        }
        let enrollments = &self.roster.enrollments;
        let group_of = |line: &usize| enrollments[*line].group_key();
        if platform == "Canvas" && self.is_from(platform) {
            // Canvas pairs the group's name with one member's ID.
            let member = self.by_platform_id.get(&(platform, id)).filter(|line| lines.contains(line))?;
            lines.retain(|line| group_of(line) == group_of(member));
        }
        // A Moodle group has one status. Different ones mean that two groups have the same name.
        if lines.iter().any(|line| !enrollments[*line].has_no_submission) {
            lines.retain(|line| !enrollments[*line].has_no_submission);
        }
        if lines.iter().map(group_of).collect::<BTreeSet<_>>().len() > 1 {
            work.withhold(format!("Several groups on the roster match {}.", quoted(&work.student.name)));
            return Some(Match::Ambiguous(lines));
        }
        let own = lines.first().map(|line| &enrollments[*line].group);
        let similar = self.groups.similar(&work.student.name).filter(|line| !lines.contains(line));
        if let Some(other) = similar.map(|line| &enrollments[line].group).find(|group| Some(*group) != own) {
            work.notes.push(format!("The roster also has a group {}, which doesn't get this grade.", quoted(other)));
        }
        Some(Match::Group(lines))
    }

    /// Adds a note if there is no match, or if the teacher should check it.
    fn student(&self, work: &mut Work<'_>, lines: BTreeSet<usize>) -> Match {
        if lines.len() > 1 {
            work.notes.push("Matches several students on the roster.".to_owned());
            return Match::Ambiguous(lines);
        }
        let found = work.student.name.clone();
        let is_moodle = !work.student.moodle_id.is_empty();
        let listed = lines.first().map(|line| (*line, self.roster.students[*line].name.as_str()));
        let is_named = listed.is_some_and(|(_, name)| names::contains(&found, name));
        if is_moodle && !is_named && !self.groups.is_empty() && self.is_from("Moodle") {
            work.withhold(format!("The worksheet has no group {}.", quoted(&found)));
            return Match::Nobody;
        }
        let Some((line, name)) = listed else {
            work.notes.push("Not on the roster.".to_owned());
            return Match::Nobody;
        };
        // With anonymous submissions, Moodle calls everyone "Participant".
        let is_anonymous = is_moodle && names::key(&found) == names::key(&self.roster.wording.participant);
        if is_named || found.is_empty() || name.is_empty() || is_anonymous {
            return Match::Student(line);
        }
        if is_moodle && self.is_from("Moodle") {
            work.withhold(format!(
                "The worksheet gives the number of {} to {}, so it may be another assignment's worksheet.",
                quoted(&found),
                quoted(name)
            ));
            return Match::Ambiguous(lines);
        }
        let hint = if is_moodle { "" } else { " If that is a group, use the group set's CSV file as the roster." };
        work.notes.push(format!("The download calls this student {}.{hint}", quoted(&found)));
        Match::Student(line)
    }

    fn by_account(&self, account: &Student) -> Option<BTreeSet<usize>> {
        let (platform, id) = account.platform_id()?;
        if self.is_from(platform) {
            return Some(self.by_platform_id.get(&(platform, id)).into_iter().copied().collect());
        }
        // The roster's own IDs may be unrelated to the platform's, so they only decide between equal names.
        // Moodle's numbers belong to one assignment, so an equal ID would be a coincidence.
        let lines = self.directory.find(&account.name);
        let same_id = lines.iter().copied().find(|line| platform == "Canvas" && self.roster.students[*line].id == id);
        Some(same_id.map_or(lines, |line| BTreeSet::from([line])))
    }
}
