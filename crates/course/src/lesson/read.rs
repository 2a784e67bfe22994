//! Reads `show`, `hide`, `[[observe.pause]]` and `[task]`.

use std::sync::Arc;

use replicarium_engine::notation::Names;
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::text::quoted;
use replicarium_engine::world::Command;
use replicarium_scenario::embedding::{ExpectForm, Problem};
use replicarium_scenario::{Condition, Expectation, Scenario};
use replicarium_session::command_label;

use crate::exercise::lesson_plan::{Caption, Details, Goal, LessonPlan, Pause, Practice, PracticeAction};
use crate::exercise::overrides::set;
use crate::exercise::{Exercise, Kind};
use crate::format::fields::{ReadError, all, at_most, check_text, commands, expectations, overrides};
use crate::format::form::{ActionForm, CaptionForm, ExerciseForm, PauseForm, TaskForm};
use crate::id::check_id;
use crate::limits::{
    ANSWERS_LIMIT, ENTRIES_LIMIT, SENTENCE_LIMIT_CHARACTERS, TEXT_LIMIT_CHARACTERS, TITLE_LIMIT_CHARACTERS,
};

/// How long a task's run continues after the last command of a move, unless the action says otherwise.
const SETTLE_TIME: Span = Span::from_millis(1_000);
const MOVE_LIMIT: Span = Span::from_millis(60_000);

impl LessonPlan {
    pub(crate) fn read(form: &ExerciseForm, exercise: &Exercise) -> Result<Self, ReadError> {
        let details = details(form)?;
        let written = form.observe.as_ref().map_or(&[][..], |observe| &observe.pause);
        if exercise.kind != Kind::Lesson {
            let used = [
                ("observe.pause", !written.is_empty()),
                ("task", form.task.is_some()),
                ("hide", !form.hide.is_empty()),
            ];
            return match used.iter().find(|(_, is_used)| *is_used) {
                Some((field, _)) => Err(Problem::new(*field, "only a lesson can have this; remove it").into()),
                None => Ok(Self { details, ..Self::default() }),
            };
        }
        let asked_at = exercise.predict.as_ref().and_then(|question| question.at);
        let begins = asked_at.unwrap_or_default();
        let ends = exercise.observation.as_ref().map_or(exercise.scenario.until, |observation| observation.until);
        at_most("observe.pause", written.len(), ENTRIES_LIMIT)?;
        let mut pauses = all("observe.pause", written, |field, form| pause(field, form, &exercise.scenario))?;
        for (index, pause) in pauses.iter().enumerate() {
            let is_in_order = index == 0 || pauses[index - 1].stops_at() < pause.stops_at();
            if !is_in_order || pause.at < begins || pause.at > ends {
                let message = "expected a time after the previous pause, between predict.time and observe.until";
                return Err(Problem::new(format!("observe.pause[{}].time", index + 1), message).into());
            }
        }
        if written.is_empty() {
            pauses = before_faults(&exercise.scenario, begins, ends);
        }
        if pauses.last().is_none_or(|last| last.at < ends || last.action.is_some()) {
            pauses.push(Pause {
                at: ends,
                text: String::new(),
                action: None,
                commands: Vec::new(),
                expectations: Vec::new(),
            });
        }
        let first = &pauses[0];
        let starts_at = match asked_at {
            None if first.action.is_some() && !written.is_empty() => first.stops_at(),
            _ => begins.min(first.stops_at()),
        };
        let practice = form.task.as_ref().map(|task| practice(task, exercise)).transpose()?;
        Ok(Self { starts_at, pauses, has_captions: !written.is_empty(), details, practice })
    }
}

fn details(form: &ExerciseForm) -> Result<Details, Problem> {
    for (field, words, known) in [
        ("show", &form.show, &["history", "table", "checksums", "disks"][..]),
        ("hide", &form.hide, &["roles", "ack messages", "routes"]),
    ] {
        if let Some(word) = words.iter().find(|word| !known.contains(&word.as_str())) {
            return Err(Problem::new(field, format!("expected {}, not {}", known.join(" or "), quoted(word))));
        }
    }
    let hides = |word: &str| form.hide.iter().any(|hidden| hidden == word);
    let shows = |word: &str| form.show.iter().any(|shown| shown == word);
    Ok(Details {
        hides_roles: hides("roles"),
        hides_acks: hides("ack messages"),
        shows_history: shows("history"),
        shows_table: shows("table") || shows("checksums") || shows("disks") || hides("routes"),
        shows_checksums: shows("checksums"),
        shows_disks: shows("disks"),
        hides_routes: hides("routes"),
    })
}

fn planned_at(scenario: &Scenario, at: Span) -> Vec<Command> {
    scenario.plan.iter().filter(|timed| timed.at == Time::ZERO + at).map(|timed| timed.command.clone()).collect()
}

fn pause(field: &str, form: &PauseForm, scenario: &Scenario) -> Result<Pause, ReadError> {
    let at = form.time.0;
    let mut commands = Vec::new();
    if let Some(action) = &form.action {
        check_text(&format!("{field}.action"), action, TITLE_LIMIT_CHARACTERS)?;
        commands = planned_at(scenario, at);
        if commands.is_empty() || at == Span::ZERO {
            let message =
                "expected the time of one of the scenario's actions, after 0 s, because this pause has an action";
            return Err(Problem::new(format!("{field}.time"), message).into());
        }
    }
    let text = form.text.clone().unwrap_or_default();
    if form.action.is_none() || !text.is_empty() {
        check_text(&format!("{field}.text"), &text, SENTENCE_LIMIT_CHARACTERS)?;
    }
    let mut pause = Pause { at, text, action: form.action.clone(), commands, expectations: Vec::new() };
    pause.expectations = expectations(&format!("{field}.expect"), &form.expect, pause.stops_at())?;
    Ok(pause)
}

/// A pause before each planned fault, so that the student causes it.
fn before_faults(scenario: &Scenario, begins: Span, ends: Span) -> Vec<Pause> {
    let mut pauses = Vec::<Pause>::new();
    let names = scenario.names();
    for timed in scenario.plan.iter().filter(|timed| timed.command.is_fault()) {
        let at = timed.at.since(Time::ZERO);
        if at == Span::ZERO || at <= begins || at > ends || pauses.iter().any(|pause| pause.at == at) {
            continue;
        }
        let pause = before_commands(at, planned_at(scenario, at), &names);
        pauses.insert(pauses.partition_point(|earlier| earlier.at < at), pause);
    }
    pauses
}

/// A pause whose button is named after the commands that it causes.
fn before_commands(at: Span, commands: Vec<Command>, names: &Names) -> Pause {
    let mut action = commands.iter().map(command_label).collect::<Vec<_>>().join(", ");
    if let Some(first) = action.get_mut(..1) {
        first.make_ascii_uppercase();
    }
    Pause { at, text: String::new(), action: Some(names.apply(action)), commands, expectations: Vec::new() }
}

fn practice(form: &TaskForm, exercise: &Exercise) -> Result<Practice, ReadError> {
    check_text("task.text", &form.text, TEXT_LIMIT_CHARACTERS)?;
    check_text("task.success", &form.success, SENTENCE_LIMIT_CHARACTERS)?;
    at_most("task.action", form.action.len(), ANSWERS_LIMIT)?;
    for (field, is_empty) in [("task.goal", form.goal.is_empty()), ("task.action", form.action.is_empty())] {
        if is_empty {
            return Err(Problem::new(field, "expected at least one entry").into());
        }
    }
    let own = form.scenario.as_ref().map(|text| Scenario::parse("task.toml", text)).transpose();
    let own = own.map_err(|error| Problem::new("task.scenario", error.to_string()))?;
    let common = overrides("task.set", &form.set)?;
    let cluster = |more: &[_]| -> Result<Arc<Scenario>, ReadError> {
        let mut scenario =
            set(&exercise.file, own.as_ref().unwrap_or(&exercise.scenario), &[&common[..], more].concat())?;
        if own.is_none() {
            // The lesson's story is over, but what it set up at the start still describes the cluster.
            scenario.plan.retain(|timed| timed.at == Time::ZERO);
        }
        Ok(Arc::new(scenario))
    };
    let actions = all("task.action", &form.action, |field, form| {
        let design = form.set.as_ref().map(|lines| cluster(&overrides(&format!("{field}.set"), lines)?));
        action(field, form, design.transpose()?, &own.as_ref().unwrap_or(&exercise.scenario).names())
    })?;
    at_most("task.caption", form.caption.len(), ENTRIES_LIMIT)?;
    let captions = all("task.caption", &form.caption, |field, form| caption(field, form, &actions))?;
    let goal = untimed("task.goal", "a goal", &form.goal)?;
    Ok(Practice {
        text: form.text.clone(),
        scenario: cluster(&[])?,
        seed: exercise.first_seed,
        actions,
        titled_goals: Goal::all(&goal),
        goal: conditions(goal),
        success: form.success.clone(),
        hint: form.hint.clone(),
        captions,
    })
}

fn caption(field: &str, form: &CaptionForm, actions: &[PracticeAction]) -> Result<Caption, ReadError> {
    check_text(&format!("{field}.text"), &form.text, SENTENCE_LIMIT_CHARACTERS)?;
    let ids: Vec<&str> = actions.iter().map(|action| action.id.as_str()).collect();
    if form.after.is_empty() || form.after.iter().any(|id| !ids.contains(&id.as_str())) {
        let message = format!("expected some of the actions {}", ids.join(", "));
        return Err(Problem::new(format!("{field}.after"), message).into());
    }
    let when = conditions(untimed(&format!("{field}.when"), "a caption", &form.when)?);
    Ok(Caption { after: form.after.clone(), when, text: form.text.clone() })
}

/// Conditions that are checked after each move.
fn untimed(field: &str, subject: &str, forms: &[ExpectForm]) -> Result<Vec<Expectation>, Problem> {
    expectations(field, forms, Span::ZERO).map_err(|problem| match problem.field.strip_suffix(".time") {
        Some(_) => Problem::new(problem.field, format!("{subject} is checked after each move, so remove its time")),
        None => problem,
    })
}

fn conditions(expectations: Vec<Expectation>) -> Vec<Condition> {
    expectations.into_iter().map(|expectation| expectation.condition).collect()
}

fn action(
    field: &str,
    form: &ActionForm,
    design: Option<Arc<Scenario>>,
    names: &Names,
) -> Result<PracticeAction, ReadError> {
    check_id(field, &form.id)?;
    check_text(&format!("{field}.label"), &form.label, TITLE_LIMIT_CHARACTERS)?;
    let mut commands = commands(&format!("{field}.at"), &form.at)?;
    commands.sort_by_key(|timed| timed.at);
    let last = commands.last().map_or(Span::ZERO, |timed| timed.at.since(Time::ZERO));
    let planned = if commands.is_empty() { design.as_ref().map(|scenario| scenario.until) } else { None };
    let runs = form.runs.map(|runs| runs.0).or(planned).unwrap_or(last + SETTLE_TIME);
    if runs <= last || runs > MOVE_LIMIT {
        return Err(Problem::new(format!("{field}.runs"), "expected a time after its last command, up to 60 s").into());
    }
    let pause = form.pause_at.map(|at| {
        let due = commands.iter().filter(|timed| timed.at == Time::ZERO + at.0);
        before_commands(at.0, due.map(|timed| timed.command.clone()).collect(), names)
    });
    if pause.as_ref().is_some_and(|pause| pause.commands.is_empty() || pause.at == Span::ZERO) {
        let message = "expected the time of one of this action's commands, after 0 s";
        return Err(Problem::new(format!("{field}.pause_at"), message).into());
    }
    Ok(PracticeAction {
        pause,
        id: form.id.clone(),
        label: form.label.clone(),
        design,
        commands,
        runs,
        feedback: form.feedback.clone(),
    })
}
