//! What the form's controls do to a draft.

use replicarium_course::{Field, Manuscript, Trial};
use replicarium_scenario::Condition;

use super::draft::{Draft, blank_answer, blank_question};
use super::duration;
use super::import::{add_once, command_entries, command_lines, set_list, setting_line};

#[derive(Clone, Debug)]
pub(crate) enum Edit {
    /// An input's new text.
    Type(Input, String),
    /// Removes the field or entry at a path.
    Remove(String),
    /// Ticks or unticks the checkbox of the field at a path.
    Toggle(String),
    /// Allows or locks a command.
    ToggleCommand(String),
    AddCriterion {
        title: String,
        requirement: Requirement,
    },
    /// Adds a condition to the list at a path.
    AddCondition(String, Condition),
    /// Adds a question to the list at a path.
    AddQuestion(&'static str),
    /// Adds an answer to the list at a path.
    AddAnswer(String),
}

/// A control in which the teacher types. Most have the path of their field.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Input {
    Line(String),
    Area(String),
    Number(String),
    /// A list with one entry per line.
    List(String),
    Duration,
    Name,
    UploadedTo,
}

/// What a new criterion requires.
#[derive(Clone, Debug)]
pub(crate) enum Requirement {
    /// A condition, or one that is still to be chosen.
    Condition(Option<Condition>),
    Invariants,
    /// No single fault harms what this keyword names.
    Audit(&'static str),
}

impl Edit {
    pub(super) fn apply(self, draft: &mut Draft) {
        let manuscript = &mut draft.manuscript;
        match self {
            Self::Type(input, text) => input.set(draft, text),
            Self::Remove(path) => manuscript.remove(&path),
            Self::Toggle(path) if manuscript.said(&path) == "true" => manuscript.remove(&path),
            Self::Toggle(path) => manuscript.set(&path, Field::Plain("true".to_owned())),
            Self::ToggleCommand(name) => {
                match manuscript.entries("allow.commands").iter().position(|one| one.said() == name) {
                    Some(index) => manuscript.remove(&format!("allow.commands[{}]", index + 1)),
                    None => add_once(manuscript, "allow.commands", &name),
                }
            }
            Self::AddCriterion { title, requirement } => add_criterion(draft, &title, requirement),
            Self::AddCondition(path, condition) => {
                if let Some(entry) = Field::entry(&condition.text()) {
                    manuscript.push(&path, entry);
                }
            }
            Self::AddQuestion(list) => {
                let id = free_id(manuscript, list, (2..).map(|number| format!("{list}-{number}")));
                manuscript.push(list, blank_question(&id));
            }
            Self::AddAnswer(list) => {
                let id = free_id(manuscript, &list, ('a'..='z').map(String::from));
                manuscript.push(&list, blank_answer(&id));
            }
        }
    }
}

impl Input {
    pub(super) fn text(&self, draft: &Draft) -> String {
        let manuscript = &draft.manuscript;
        match self {
            Self::Line(path) | Self::Area(path) | Self::Number(path) => manuscript.said(path).to_owned(),
            Self::List(path) => manuscript.entries(path).iter().map(Field::said).collect::<Vec<_>>().join("\n"),
            Self::Duration => duration::text(manuscript).to_owned(),
            Self::Name => draft.name.clone(),
            Self::UploadedTo => draft.uploaded_to.clone(),
        }
    }

    fn set(self, draft: &mut Draft, text: String) {
        let manuscript = &mut draft.manuscript;
        match self {
            Self::Line(path) if text.trim().is_empty() && is_optional(&path) => manuscript.remove(&path),
            Self::Number(path) | Self::List(path) if text.is_empty() => manuscript.remove(&path),
            Self::Line(path) | Self::Area(path) => manuscript.set(&path, Field::Text(text)),
            // A browser accepts 007 and .5, which would make the whole file invalid TOML.
            Self::Number(path) => {
                let number = text.parse::<i64>().map(|number| Field::Plain(number.to_string()));
                manuscript.set(&path, number.unwrap_or(Field::Text(text)));
            }
            Self::List(path) => manuscript.set(&path, Field::List(text.split('\n').map(Field::text).collect())),
            Self::Duration => duration::set(manuscript, &text),
            Self::Name => draft.name = text,
            Self::UploadedTo => draft.uploaded_to = text,
        }
    }
}

/// Whether a text field is omitted from the file when empty.
fn is_optional(path: &str) -> bool {
    let name = path.rsplit('.').next().unwrap_or(path);
    path != "allow.because" && ["because", "belief", "see", "time", "speed", "challenge"].contains(&name)
}

fn add_criterion(draft: &mut Draft, title: &str, requirement: Requirement) {
    let manuscript = &mut draft.manuscript;
    let tests = draft.prefilled.tests(manuscript);
    let base = id_from_title(title);
    let numbered = (2..).map(|number| format!("{base}-{number}"));
    let id = free_id(manuscript, "criterion", core::iter::once(base.clone()).chain(numbered));
    let check = match requirement {
        Requirement::Condition(condition) => {
            let entry = condition.and_then(|condition| Field::entry(&condition.text()));
            ("expect", Field::List(entry.into_iter().collect()))
        }
        Requirement::Invariants => ("invariants", Field::Plain("true".to_owned())),
        Requirement::Audit(keeps) => {
            let keeps = Field::List(vec![Field::text(keeps)]);
            ("audit", Field::table([("keeps", keeps), ("faults", Field::Plain("1".to_owned()))]))
        }
    };
    manuscript.push("criterion", Field::table([("id", Field::Text(id)), ("title", Field::text(title)), check]));
    let number = manuscript.entries("criterion").len();
    set_list(manuscript, &format!("criterion[{number}].at"), tests);
}

pub(super) fn add_wrong_attempt(manuscript: &mut Manuscript, trial: &Trial, misses: &[String]) -> Result<(), String> {
    let commands = command_entries(&command_lines(&trial.commands)?);
    manuscript.push("wrong", Field::table([("title", Field::text(&trial.title)), ("belief", Field::text(""))]));
    let path = format!("wrong[{}]", manuscript.entries("wrong").len());
    let settings = trial.overrides.iter().map(setting_line).map(Field::Text).collect();
    set_list(manuscript, &format!("{path}.set"), settings);
    set_list(manuscript, &format!("{path}.at"), commands);
    set_list(manuscript, &format!("{path}.misses"), misses.iter().map(|id| Field::text(id)).collect());
    Ok(())
}

fn id_from_title(title: &str) -> String {
    let plain = |letter: char| if letter.is_ascii_alphanumeric() { letter.to_ascii_lowercase() } else { ' ' };
    let plain: String = title.chars().map(plain).collect();
    let words: Vec<&str> = plain.split_whitespace().take(4).collect();
    if words.is_empty() { "criterion".to_owned() } else { words.join("-").chars().take(32).collect() }
}

/// The first of the candidates that no entry of a list has.
fn free_id(manuscript: &Manuscript, list: &str, mut candidates: impl Iterator<Item = String>) -> String {
    let entries = manuscript.entries(list);
    candidates.find(|id| entries.iter().all(|one| one.get("id") != Some(&Field::text(id)))).unwrap_or_default()
}
