//! The exercise being written: its file, its errors, and importing a run from the playground.

use std::sync::Arc;

use replicarium_course::{
    EXERCISE_VERSION, Exercise, ExerciseError, Field, Kind, Manuscript, Trial, name_of, short_name,
};
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::Command;
use replicarium_scenario::{Override, Scenario, TimedCommand, command_text, exact_span};

use crate::browser::dom;

/// The draft's local storage key.
const KEY: &str = "replicarium-draft";
/// It keeps the teacher's file apart from the learners' copy, in a folder of downloads and on a server.
pub(super) const FULL_FILE_ENDING: &str = "-with-solutions.toml";
/// Replaces a missing text, so that the rest can be parsed and previewed.
const PLACEHOLDER: &str = "…";
/// The required fields, with their placeholders in TOML.
const REQUIRED: [(&str, &str); 5] =
    [("title", "\"…\""), ("summary", "\"…\""), ("goal", "\"…\""), ("text", "\"…\""), ("minutes", "5")];
/// How long before the first command a lesson asks for a prediction, so that the lead-up is visible at 1/50 speed.
const BEFORE_FIRST: Span = Span::from_millis(30);
/// The most errors to look for in a file.
const FAULTS: usize = 60;

/// The playground's current run.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LabRun {
    pub(crate) scenario: Arc<Scenario>,
    pub(crate) seed: u64,
    /// The user's commands, with times relative to the run's start.
    pub(crate) commands: Vec<TimedCommand>,
    /// The current time, relative to the run's start.
    pub(crate) now: Span,
}

/// An exercise that is being written.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Draft {
    /// The file name without its extension, which identifies the exercise in submissions.
    pub(super) name: String,
    pub(super) manuscript: Manuscript,
}

/// A parsed draft: the errors by field, and the exercise with placeholders for what is missing.
#[derive(Default)]
pub(super) struct Reading {
    pub(super) faults: Vec<(String, String)>,
    pub(super) exercise: Option<Exercise>,
}

impl Draft {
    /// An empty exercise.
    pub(super) fn new() -> Self {
        let manuscript = Manuscript::new([
            ("version", Field::Plain(EXERCISE_VERSION.to_string())),
            ("kind", Field::text(Kind::Break.word())),
            ("title", Field::text("")),
            ("summary", Field::text("")),
            ("goal", Field::text("")),
            ("minutes", Field::Plain("6".to_owned())),
            ("text", Field::text("")),
        ]);
        Self { name: "my-exercise".to_owned(), manuscript }
    }

    /// The draft stored in the browser.
    pub(super) fn stored() -> Option<Self> {
        let text = storage()?.get_item(KEY).ok().flatten()?;
        let (name, source) = text.split_once('\n')?;
        let manuscript = Manuscript::read(name, source).ok()?;
        Some(Self { name: name.to_owned(), manuscript })
    }

    /// Stores the draft in the browser; returns whether that succeeded.
    pub(super) fn store(&self) -> bool {
        let text = format!("{}\n{}", self.name, self.manuscript.text());
        storage().is_some_and(|storage| storage.set_item(KEY, &text).is_ok())
    }

    /// Opens an exercise file for editing.
    pub(super) fn open(file: &str, source: &str) -> Result<Self, String> {
        let manuscript = Manuscript::read(file, source).map_err(|error| error.to_string())?;
        if manuscript.said("kind").is_empty() {
            return Err(format!("{file} is not an exercise, because it has no kind field"));
        }
        let name = file.strip_suffix(FULL_FILE_ENDING).or(file.strip_suffix(".toml")).unwrap_or(file);
        Ok(Self { name: name.to_owned(), manuscript })
    }

    fn file(&self) -> String {
        format!("{}.toml", self.name)
    }

    /// The name of the teacher's file.
    pub(super) fn full_file(&self) -> String {
        format!("{}{FULL_FILE_ENDING}", self.name)
    }

    /// The name of the learners' copy.
    pub(super) fn copy_file(&self) -> String {
        format!("{}.toml", short_name(&self.file()))
    }

    /// The text of the learners' copy; `None` while the draft has errors.
    pub(super) fn student_copy(&self) -> Option<String> {
        Exercise::parse(&self.copy_file(), &self.manuscript.text()).and_then(|exercise| exercise.student_copy()).ok()
    }

    pub(super) fn kind(&self) -> Kind {
        let word = self.manuscript.said("kind");
        Kind::ALL.into_iter().find(|kind| kind.word() == word).unwrap_or(Kind::Break)
    }

    /// Whether it has a cluster yet.
    pub(super) fn has_run(&self) -> bool {
        self.manuscript.get("scenario").is_some()
    }

    /// Whether the author fills in this field by typing, unlike a list or a table.
    pub(super) fn takes_text(&self, path: &str) -> bool {
        match self.manuscript.get(path) {
            Some(field) => matches!(field, Field::Text(_)),
            None => REQUIRED.iter().any(|(required, _)| *required == path),
        }
    }

    /// Parses the draft and collects all errors, by replacing each invalid field with a placeholder and trying again.
    pub(super) fn read(&self) -> Reading {
        let mut reading = Reading::default();
        let mut filled = self.manuscript.clone();
        for (field, value) in REQUIRED {
            if filled.get(field).is_none() {
                reading.faults.push((field.to_owned(), "expected a text".to_owned()));
                filled.set(field, Field::Plain(value.to_owned()));
            }
        }
        if filled.get("scenario").is_none() {
            reading.faults.push(("scenario".to_owned(), "import a run from the lab".to_owned()));
            filled.set("scenario.name", Field::text("three-copies"));
        }
        for _ in 0..FAULTS {
            match Exercise::parse(&self.file(), &filled.text()) {
                Ok(exercise) => {
                    reading.exercise = Some(exercise);
                    break;
                }
                Err(ExerciseError::Text(error)) => {
                    let times = reading.faults.iter().filter(|(field, _)| *field == error.field).count();
                    let is_filled = match times {
                        0 => fill(&mut filled, &error.field),
                        // The placeholder is invalid too.
                        1 => {
                            filled.remove(&error.field);
                            true
                        }
                        _ => false,
                    };
                    reading.faults.push((error.field, error.message));
                    if !is_filled {
                        break;
                    }
                }
                Err(error) => {
                    reading.faults.push(("scenario".to_owned(), error.to_string()));
                    break;
                }
            }
        }
        let mut seen = std::collections::BTreeSet::new();
        reading.faults.retain(|(field, _)| seen.insert(field.clone()));
        reading
    }

    /// Imports a run's cluster and commands. Depending on the kind of exercise, the commands become the solution, the
    /// examiner's faults or the scenario's plan.
    pub(super) fn take(&mut self, lab_run: &LabRun) -> Result<(), String> {
        let LabRun { scenario, seed, commands, now } = lab_run;
        let done = written(commands)
            .ok_or("This run contains manually started chaos or binary files, which an exercise can’t include.")?;
        let kind = self.kind();
        let own: Vec<String> = scenario.overrides.iter().filter(|one| one.key != "until").map(line).collect();
        let lasts = exact_span(lasts(scenario, *now));
        let until = format!("until = {lasts}");
        let (set, tried) = match kind {
            Kind::Build => (Vec::new(), own.clone()),
            Kind::Break => (own.clone(), Vec::new()),
            Kind::Lesson | Kind::Diagnose | Kind::Order => {
                (own.iter().cloned().chain(planned(scenario, commands)?).collect(), Vec::new())
            }
        };
        let manuscript = &mut self.manuscript;
        let known = Scenario::by_slug(scenario.slug()).is_some_and(|known| known.source == scenario.source);
        let cluster = if known {
            ("name", Field::text(&scenario.versioned_slug()))
        } else {
            ("text", Field::text(&scenario.source))
        };
        let set = Field::List(set.into_iter().chain([until]).map(Field::Text).collect());
        manuscript.set("scenario", Field::table([cluster, ("set", set)]));
        manuscript.set("seed", Field::Plain(seed.to_string()));
        for part in ["solution", "wrong"] {
            manuscript.remove(part);
        }
        match kind {
            Kind::Break => {
                allow(manuscript, commands);
                manuscript.set("solution[1].title", Field::text("As in the teacher’s run"));
                manuscript.set("solution[1].at", Field::List(done));
            }
            Kind::Build => {
                let keys = scenario.overrides.iter().filter(|one| one.key != "until").map(|one| Field::text(&one.key));
                manuscript.set("allow.settings", Field::List(keys.collect()));
                manuscript.set("allow.because", Field::text("The rest of the cluster is fixed."));
                manuscript.set("solution[1].title", Field::text("As in the teacher’s run"));
                manuscript.set("solution[1].set", Field::List(tried.into_iter().map(Field::Text).collect()));
                examine(manuscript, &done);
            }
            Kind::Lesson => {
                let before = commands.first().map_or(Span::ZERO, |first| first.at.since(Time::ZERO + BEFORE_FIRST));
                manuscript.set("predict.time", Field::Text(exact_span(before)));
                manuscript.set("observe.until", Field::Text(lasts));
            }
            Kind::Diagnose | Kind::Order => manuscript.set("question[1].time", Field::Text(lasts)),
        }
        Ok(())
    }

    /// Whether importing this run again would leave the scenario and the seed unchanged.
    pub(super) fn has_taken(&self, lab_run: &LabRun) -> bool {
        let parts = |draft: &Self| ["scenario", "seed"].map(|part| draft.manuscript.get(part).cloned());
        let mut again = self.clone();
        again.take(lab_run).is_ok() && parts(&again) == parts(self)
    }

    /// Adds the sections that the draft's kind requires, and removes those that it can't have.
    pub(super) fn prepare(&mut self) {
        let manuscript = &mut self.manuscript;
        let kind = manuscript.said("kind").to_owned();
        let action_parts = ["criterion", "allow", "limits", "solution", "wrong"];
        let questions = ["question"];
        let lesson = ["part", "predict", "observe", "happened", "task", "hide", "challenge"];
        let is_lesson = kind == Kind::Lesson.word();
        if !is_lesson && manuscript.said("explain").is_empty() {
            manuscript.remove("explain");
        }
        let asks = is_lesson || [Kind::Diagnose, Kind::Order].iter().any(|one| one.word() == kind);
        let mut unused = Vec::new();
        if asks {
            unused.extend(action_parts);
        }
        if !is_lesson {
            unused.extend(lesson);
        }
        if !asks || is_lesson {
            unused.extend(questions);
        }
        for part in unused {
            manuscript.remove(part);
        }
        let mut need = |part: &str, make: fn() -> Field| {
            if manuscript.get(part).is_none() {
                manuscript.set(part, make());
            }
        };
        if is_lesson {
            need("part", || Field::text("Lessons"));
            need("predict", || question("predict"));
            need("observe", || Field::table([("text", Field::text("")), ("until", Field::text("1 s"))]));
            need("happened", || Field::List(vec![question("happened")]));
            need("explain", || Field::text(""));
        } else if asks {
            need("question", || Field::List(vec![question("what")]));
        }
    }

    /// Adds a wrong attempt, with the criteria that it fails.
    pub(super) fn add_wrong(&mut self, trial: &Trial, misses: &[String]) {
        let texts = |texts: Vec<String>| Field::List(texts.into_iter().map(Field::Text).collect());
        let mut entry = vec![("title".to_owned(), Field::text(&trial.title)), ("belief".to_owned(), Field::text(""))];
        if !trial.overrides.is_empty() {
            entry.push(("set".to_owned(), texts(trial.overrides.iter().map(line).collect())));
        }
        if let Some(done) = written(&trial.commands).filter(|done| !done.is_empty()) {
            entry.push(("at".to_owned(), Field::List(done)));
        }
        entry.push(("misses".to_owned(), texts(misses.to_vec())));
        self.manuscript.push("wrong", Field::Table(entry));
    }
}

/// Converts timed commands to file entries; `None` if one of them has no text form.
fn written(commands: &[TimedCommand]) -> Option<Vec<Field>> {
    let one = |timed: &TimedCommand| {
        let text = command_text(&timed.command)?;
        Field::entry(&format!("time = \"{}\", {text}", exact_span(timed.at.since(Time::ZERO))))
    };
    commands.iter().map(one).collect()
}

impl LabRun {
    /// The run as an attempt at an exercise; `None` if it uses another scenario or changes nothing.
    pub(super) fn tried(&self, exercise: &Exercise) -> Option<Trial> {
        let given = &exercise.scenario;
        let is_own = |one: &&Override| one.key != "until" && !given.overrides.contains(one);
        let overrides: Vec<Override> = self.scenario.overrides.iter().filter(is_own).cloned().collect();
        let is_of_it = self.scenario.source == given.source && !(overrides.is_empty() && self.commands.is_empty());
        is_of_it.then(|| Trial {
            title: "The run in the lab".to_owned(),
            belief: None,
            overrides,
            commands: self.commands.clone(),
            misses: Vec::new(),
        })
    }
}

/// The stored draft as an exercise, with placeholders for what is missing.
pub(super) fn preview() -> Result<Exercise, String> {
    let draft = Draft::stored().ok_or("there is no draft in this browser")?;
    let Reading { faults, exercise } = draft.read();
    exercise.ok_or_else(|| {
        let (field, message) = faults.into_iter().next_back().unwrap_or_default();
        format!("{field}: {message}")
    })
}

/// Replaces an invalid field with a placeholder; returns whether that was possible.
fn fill(manuscript: &mut Manuscript, field: &str) -> bool {
    let last = field.rsplit('.').next().unwrap_or_default();
    let entry = |text: &str| Field::entry(text).unwrap_or(Field::List(Vec::new()));
    match (manuscript.get(field), last) {
        (_, "id") => return false,
        (Some(Field::Text(_)), _) | (None, "explain" | "part") => manuscript.set(field, Field::text(PLACEHOLDER)),
        (_, "expect") => manuscript.push(field, entry("verdict = \"safe\"")),
        (None, "criterion") => {
            manuscript.push(field, entry("id = \"still-to-come\", title = \"…\", invariants = true"));
        }
        (None, "allow") => manuscript.set(field, entry("because = \"…\", commands = [\"write\"]")),
        (None, "predict") => manuscript.set(field, question("still-to-predict")),
        (None, "happened" | "question") => manuscript.push(field, question("still-to-ask")),
        (Some(Field::Table(_)), criterion) if criterion.starts_with("criterion[") => {
            manuscript.set(&format!("{field}.invariants"), Field::Plain("true".to_owned()));
        }
        (Some(_), _) => manuscript.remove(field),
        (None, _) => return false,
    }
    true
}

/// A blank question with two answers.
pub(super) fn question(id: &str) -> Field {
    let answer = |id| Field::table([("id", Field::text(id)), ("text", Field::text("")), ("because", Field::text(""))]);
    Field::table([
        ("id", Field::text(id)),
        ("ask", Field::text("")),
        ("answer", Field::List(vec![answer("a"), answer("b")])),
    ])
}

/// The duration of the exercise's run. It is at least the scenario's own, since the teacher may have left the
/// playground before the commands took effect.
fn lasts(scenario: &Scenario, now: Span) -> Span {
    let tenth = 100_000;
    let now = Span::from_micros(now.as_micros().div_ceil(tenth).max(1) * tenth);
    now.max(scenario.until)
}

fn line(one: &Override) -> String {
    format!("{} = {}", one.key, one.value)
}

/// The overrides that merge these commands into a scenario's plan, which must stay sorted by time.
fn planned(scenario: &Scenario, commands: &[TimedCommand]) -> Result<Vec<String>, String> {
    if scenario.variation.is_some() && !commands.is_empty() {
        return Err(
            "This run is a variation of its scenario. Start the original scenario and perform the actions yourself."
                .to_owned(),
        );
    }
    let (ends, commands): (Vec<_>, Vec<_>) = commands.iter().partition(|timed| timed.command == Command::EndPlan);
    if ends.iter().any(|end| scenario.chaos.is_some() || scenario.plan.iter().any(|timed| timed.at > end.at)) {
        return Err(
            "This run has stopped its scenario's script. Start the scenario in the lab and perform the actions there."
                .to_owned(),
        );
    }
    let mut all: Vec<&TimedCommand> = scenario.plan.iter().chain(commands).collect();
    all.sort_by_key(|timed| timed.at);
    let same = all.iter().zip(&scenario.plan).take_while(|(one, other)| **one == *other).count();
    let entries = all.iter().enumerate().skip(same).map(|(index, timed)| {
        let at = exact_span(timed.at.since(Time::ZERO));
        let text = command_text(&timed.command).unwrap_or_default();
        format!("at[{}] = {{ time = \"{at}\", {text} }}", index + 1)
    });
    Ok(entries.collect())
}

/// Commands that are always allowed, so that the list doesn't give the solution away.
const USUAL: [&str; 6] = ["write", "read", "kill", "crash", "restart", "cut"];

/// Allows the usual commands and the solution's, and as many faults as the solution needs.
fn allow(manuscript: &mut Manuscript, commands: &[TimedCommand]) {
    let mut names: Vec<String> = USUAL.map(str::to_owned).to_vec();
    for name in commands.iter().map(|timed| name_of(&timed.command)) {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    manuscript.set("allow.commands", Field::List(names.into_iter().map(Field::Text).collect()));
    manuscript.set("allow.because", Field::text("The cluster’s settings are fixed."));
    let faults = commands.iter().filter(|timed| timed.command.is_fault()).count();
    manuscript.set("limits.faults", Field::Plain(faults.max(1).to_string()));
}

/// Sets these commands as the examiner's in every criterion, adding a default criterion if there is none.
fn examine(manuscript: &mut Manuscript, done: &[Field]) {
    if manuscript.entries("criterion").is_empty() {
        manuscript.push(
            "criterion",
            Field::table([
                ("id", Field::text("kept")),
                ("title", Field::text("No acknowledged file is lost")),
                (
                    "expect",
                    Field::List(
                        Field::entry("count = \"files lost after they were acknowledged\", at_most = 0")
                            .into_iter()
                            .collect(),
                    ),
                ),
            ]),
        );
    }
    for number in 1..=manuscript.entries("criterion").len() {
        let path = format!("criterion[{number}].at");
        if done.is_empty() {
            manuscript.remove(&path);
        } else {
            manuscript.set(&path, Field::List(done.to_vec()));
        }
    }
}

fn storage() -> Option<web_sys::Storage> {
    dom::window()?.local_storage().ok().flatten()
}
