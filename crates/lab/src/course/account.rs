//! The student's account on a learning platform. Files that are saved there name it, so that no other student imports them.

use replicarium_course::assigned_seed;
use replicarium_course::progress::{Learner, Progress};
use replicarium_engine::text::quoted;

/// Starts the line of a file that names the account. To other readers it is a comment.
const PREFIX: &str = "# platform account: ";

/// What the platform says about the student. It may give neither.
pub(super) struct Account {
    pub(super) id: Option<String>,
    pub(super) name: Option<String>,
}

impl Account {
    /// The text of some progress, marked as this student's.
    pub(super) fn mark(&self, text: String) -> String {
        match self.digest() {
            Some(digest) => text.replacen('\n', &format!("\n{PREFIX}{digest}\n"), 1),
            None => text,
        }
    }

    /// Why this student may not import a file, if it is someone else's. `typed` is the name that the student has typed.
    pub(super) fn refusal(&self, text: &str, file: &Progress, typed: Option<&str>) -> Option<String> {
        if let Some(digest) = text.lines().find_map(|line| line.strip_prefix(PREFIX)) {
            let is_own = self.digest().as_deref() == Some(digest.trim());
            return (!is_own).then(|| "it was saved under another student's login".to_owned());
        }
        // A file from outside the platform, or from an earlier release, has at most a name.
        let name = file.name(&Learner::new(None, file.student().map(str::to_owned)))?;
        let known: Vec<&str> = self.name.as_deref().into_iter().chain(typed).collect();
        let is_own = known.is_empty() || known.iter().any(|known| can_be_one_person(known, name));
        (!is_own).then(|| format!("it has the name {}, which is not yours on this platform", quoted(name)))
    }

    /// The ID may be an email address, which a file should not reveal.
    fn digest(&self) -> Option<String> {
        Some(format!("{:08x}", assigned_seed("platform account", self.id.as_deref()?, "")))
    }
}

/// Whether one name has all words of the other. Platforms write "Lee, Ann" for a student who types "Ann".
fn can_be_one_person(one: &str, other: &str) -> bool {
    let words = |name: &str| -> Vec<String> {
        name.split(|letter: char| !letter.is_alphanumeric())
            .filter(|word| !word.is_empty())
            .map(str::to_lowercase)
            .collect()
    };
    let one = words(one);
    let other = words(other);
    one.iter().all(|word| other.contains(word)) || other.iter().all(|word| one.contains(word))
}

#[cfg(test)]
mod tests {
    use replicarium_course::progress::StoredProgress;

    use super::*;

    fn account(id: &str, name: &str) -> Account {
        Account { id: Some(id.to_owned()), name: Some(name.to_owned()) }
    }

    fn file_of(name: &str) -> String {
        let mut progress = Progress::default();
        progress.set_name(&Learner::default(), name, 1);
        progress.text()
    }

    fn is_refused(account: &Account, text: &str, typed: Option<&str>) -> bool {
        account.refusal(text, &StoredProgress::read("a.toml", text).unwrap().progress, typed).is_some()
    }

    #[test]
    fn a_marked_file_belongs_to_its_account_whatever_name_it_has() {
        let own = account("a@school.example", "A, Student");
        let text = own.mark(file_of("Student B"));
        assert!(!text.contains("school"), "{text}");
        assert!(!is_refused(&own, &text, None));
        assert!(!is_refused(&own, &text.replace('\n', "\r\n"), None));
        assert!(is_refused(&account("b@school.example", "B, Student"), &text, Some("Student B")));
        assert!(is_refused(&Account { id: None, name: None }, &text, None));
    }

    #[test]
    fn a_file_without_a_mark_is_refused_only_for_another_name() {
        let own = account("1", "A, Student");
        for name in ["", "student a", "A"] {
            assert!(!is_refused(&own, &file_of(name), None), "{name}");
        }
        assert!(is_refused(&own, &file_of("Student B"), None));
        assert!(!is_refused(&own, &file_of("Nickname"), Some("Nickname")));
        assert!(!is_refused(&Account { id: None, name: None }, &file_of("Student B"), None));
    }
}
