//! Imports a run from the lab into an exercise.
//!
//! The run decides the cluster, the teacher's solution and the grader's faults. Any other field gets a default, which a
//! later import replaces only if the teacher hasn't changed it.

use std::collections::BTreeMap;
use std::sync::Arc;

use replicarium_course::{Exercise, Field, Kind, Manuscript, Trial, is_test, name_of};
use replicarium_engine::replication::{Policy, PolicyChange};
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::Command;
use replicarium_player::privacy::{Redaction, private_texts};
use replicarium_scenario::{Override, RUN_LIMIT, Scenario, TimedCommand, command_text, exact_span};
use replicarium_session::Session;
use replicarium_session::analysis::time_to_settle;
use serde::{Deserialize, Serialize};

use super::duration;

/// How long before the first command a lesson asks for a prediction, so that the lead-up is visible at 1/50 speed.
const BEFORE_FIRST: Span = Span::from_millis(30);
/// Commands that a new break challenge allows, so that the list doesn't give the solution away.
const USUAL: [&str; 6] = ["write", "read", "kill", "crash", "restart", "cut"];

/// The lab's current run, with filler in place of its private files, because an exercise is made for others.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LabRun {
    pub(super) scenario: Arc<Scenario>,
    pub(super) seed: u64,
    /// The user's commands, with times relative to the run's start.
    pub(super) commands: Vec<TimedCommand>,
    /// The current time, relative to the run's start.
    pub(super) now: Span,
    /// How long the cluster needs to react to a command.
    settling: Span,
    /// The names of the private files.
    pub(super) withheld: Vec<String>,
}

/// What the editor has filled in. A field that differs from this is the teacher's work.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Prefilled {
    /// By the field's path.
    values: BTreeMap<String, String>,
    duration: String,
    /// The commands and settings that were allowed because the solution uses them.
    allowed: Vec<String>,
    solution: Option<Solution>,
    /// The commands with which the grader tests a design.
    tests: Option<Vec<String>>,
}

/// A solution's settings and commands, as they are written in the file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Solution {
    set: Vec<String>,
    at: Vec<String>,
}

/// A run's settings and commands, divided by their roles in an exercise.
#[derive(Default)]
struct Roles {
    scenario_settings: Vec<Override>,
    scenario_commands: Vec<TimedCommand>,
    solution_settings: Vec<Override>,
    solution_commands: Vec<TimedCommand>,
    tests: Vec<TimedCommand>,
}

/// A demo has the user's writes in its scenario.
fn redacted(scenario: &Arc<Scenario>, redaction: &Redaction<'_>) -> Arc<Scenario> {
    let source = redaction.source(&scenario.source);
    if source == *scenario.source {
        return scenario.clone();
    }
    Scenario::parse_with(&scenario.file_name(), &source, &scenario.overrides)
        .and_then(|parsed| parsed.varied(scenario.variation))
        .map_or_else(|_| scenario.clone(), Arc::new)
}

impl LabRun {
    pub(crate) fn new(session: &Session) -> Self {
        let start = session.start();
        let commands = session.commands().iter().filter(|timed| timed.at <= session.now());
        let private = private_texts(session);
        let redaction = Redaction::new(&private);
        let imported = |timed: &TimedCommand| {
            let mut timed = TimedCommand { at: Time::ZERO + timed.at.since(start.min(timed.at)), ..timed.clone() };
            if let Some(content) = timed.command.content_mut() {
                *content = redaction.content(content);
            }
            timed
        };
        Self {
            scenario: redacted(session.scenario(), &redaction),
            seed: session.seed(),
            commands: commands.map(imported).collect(),
            withheld: private.iter().map(|file| file.name.clone()).collect(),
            now: session.now().since(start.min(session.now())),
            settling: time_to_settle(session.world()),
        }
    }

    /// The run as an attempt at an exercise; `None` if it uses another scenario or changes nothing.
    pub(super) fn attempt(&self, exercise: &Exercise) -> Option<Trial> {
        let given = &exercise.scenario;
        let roles = self.roles(exercise.kind).ok()?;
        let settings = roles.scenario_settings.into_iter().chain(roles.solution_settings);
        let overrides: Vec<Override> = settings.filter(|one| !given.overrides.contains(one)).collect();
        let commands = roles.solution_commands;
        let is_attempt = self.scenario.source == given.source && !(overrides.is_empty() && commands.is_empty());
        is_attempt.then(|| Trial {
            title: "The run in the lab".to_owned(),
            belief: None,
            overrides,
            commands,
            misses: Vec::new(),
        })
    }

    /// Long enough for everything that the teacher has watched, and for the cluster to react to the last command.
    fn duration(&self) -> Span {
        let last = self.commands.iter().chain(&self.scenario.plan).map(|timed| timed.at).max();
        let settled = last.map_or(Span::ZERO, |last| last.since(Time::ZERO) + self.settling);
        let tenth = 100_000;
        let rounded = Span::from_micros(settled.max(self.now).as_micros().div_ceil(tenth) * tenth);
        rounded.max(self.scenario.until).min(RUN_LIMIT)
    }

    fn roles(&self, kind: Kind) -> Result<Roles, String> {
        let scenario = &self.scenario;
        let (ends, commands): (Vec<_>, Vec<_>) =
            self.commands.iter().cloned().partition(|timed| timed.command == Command::EndPlan);
        if ends.iter().any(|end| scenario.chaos.is_some() || scenario.plan.iter().any(|timed| timed.at > end.at)) {
            return Err(
                "This run has stopped its scenario's script. Start the scenario in the lab and perform the actions there."
                    .to_owned(),
            );
        }
        let settings = scenario.overrides.iter().filter(|one| one.key != "until").cloned().collect();
        Ok(match kind {
            Kind::Break => Roles { scenario_settings: settings, solution_commands: commands, ..Roles::default() },
            Kind::Build => Roles::for_build(scenario, settings, &commands),
            Kind::Lesson | Kind::Diagnose | Kind::Order => {
                Roles { scenario_settings: settings, scenario_commands: commands, ..Roles::default() }
            }
        })
    }
}

impl Roles {
    /// Every change of the design belongs to the solution, whether it was made before the run or during it.
    fn for_build(scenario: &Scenario, settings: Vec<Override>, commands: &[TimedCommand]) -> Self {
        let (solution_settings, scenario_settings) = settings.into_iter().partition(is_design_setting);
        let mut roles = Self { scenario_settings, solution_settings, ..Self::default() };
        // Learners can change the copies of a file only if their own run has it.
        let is_adjusted = |name: &String| {
            commands.iter().any(|timed| matches!(&timed.command, Command::SetCopies { file, .. } if file == name))
        };
        let mut files = scenario.file_names();
        let mut design = scenario.clone();
        for timed in commands {
            match &*timed.command.plain() {
                Command::Write { file, .. } if is_adjusted(file) && !files.contains(file) => {
                    files.push(file.clone());
                    roles.scenario_commands.push(timed.clone());
                }
                // As settings, learners get these changes in the simple view, and no others with them.
                Command::SetPolicy { changes } if let Some(changed) = with_policy(&design, changes) => {
                    design = changed;
                    for setting in changes.iter().map(policy_setting) {
                        roles.solution_settings.retain(|earlier| earlier.key != setting.key);
                        roles.solution_settings.push(setting);
                    }
                }
                command if changes_design(command) => roles.solution_commands.push(timed.clone()),
                _ => roles.tests.push(timed.clone()),
            }
        }
        roles
    }
}

/// A scenario's script, random faults and load test a design, and are not part of it.
fn is_design_setting(setting: &Override) -> bool {
    let section = setting.key.split(['.', '[']).next().unwrap_or_default();
    !["variation", "at", "chaos", "seed"].contains(&section) && !setting.key.contains("workload")
}

pub(super) fn changes_design(command: &Command) -> bool {
    !is_test(command)
        || matches!(command, Command::SetCopies { .. } | Command::AddService { .. } | Command::RemoveService { .. })
}

fn policy_setting(change: &PolicyChange) -> Override {
    let mut policy = Policy::default();
    change.apply(&mut policy);
    Override { key: change.key(), value: policy.value(change.name()).map_or_default(|value| value.to_string()) }
}

/// `None` if a run can't start with these changes, for example because they need a server that is added later.
fn with_policy(scenario: &Scenario, changes: &[PolicyChange]) -> Option<Scenario> {
    let overrides: Vec<Override> =
        scenario.overrides.iter().cloned().chain(changes.iter().map(policy_setting)).collect();
    Scenario::parse_with(&scenario.file_name(), &scenario.source, &overrides).ok()
}

impl Prefilled {
    /// Imports a run. After an error, nothing has changed.
    pub(super) fn import(&mut self, manuscript: &mut Manuscript, kind: Kind, run: &LabRun) -> Result<(), String> {
        let roles = run.roles(kind)?;
        let plan = plan_settings(&run.scenario, &roles.scenario_commands)?;
        let solution = Solution {
            set: roles.solution_settings.iter().map(setting_line).collect(),
            at: command_lines(&roles.solution_commands)?,
        };
        let tests = command_lines(&roles.tests)?;

        let settings = roles.scenario_settings.iter().map(setting_line).chain(plan).collect();
        self.set_scenario(manuscript, run, settings);
        self.fill(manuscript, "seed", Field::Plain(run.seed.to_string()));
        let end = Field::Text(exact_span(run.duration()));
        match kind {
            Kind::Break => {
                if self.solution.is_none() && manuscript.get("solution").is_none() {
                    for name in USUAL {
                        add_once(manuscript, "allow.commands", name);
                    }
                }
                let faults = roles.solution_commands.iter().filter(|timed| timed.command.is_fault()).count();
                self.fill(manuscript, "limits.faults", Field::Plain(faults.max(1).to_string()));
                self.fill(manuscript, "allow.because", Field::text("The cluster’s settings are fixed."));
                self.allow(manuscript, &roles);
                self.set_solution(manuscript, solution);
            }
            Kind::Build => {
                self.fill(manuscript, "allow.because", Field::text("The rest of the cluster is fixed."));
                self.allow(manuscript, &roles);
                self.set_solution(manuscript, solution);
                self.set_tests(manuscript, tests);
            }
            Kind::Lesson => {
                let first = roles.scenario_commands.first();
                let before = first.map_or(Span::ZERO, |first| first.at.since(Time::ZERO + BEFORE_FIRST));
                self.fill(manuscript, "predict.time", Field::Text(exact_span(before)));
                self.fill(manuscript, "observe.until", end);
            }
            Kind::Diagnose | Kind::Order => self.fill(manuscript, "question[1].time", end),
        }
        Ok(())
    }

    /// Sets a field's default, unless the teacher has changed the field.
    pub(super) fn fill(&mut self, manuscript: &mut Manuscript, path: &str, default: Field) {
        let earlier = self.values.insert(path.to_owned(), default.said().to_owned());
        if manuscript.said(path) == earlier.unwrap_or_default() {
            manuscript.set(path, default);
        }
    }

    /// The part that describes the cluster, which a new type of exercise inherits.
    pub(super) fn cluster(&self) -> Self {
        let mut values = self.values.clone();
        values.retain(|path, _| path == "seed");
        Self { values, duration: self.duration.clone(), ..Self::default() }
    }

    /// The commands that the grader runs for a new criterion.
    pub(super) fn tests(&self, manuscript: &Manuscript) -> Vec<Field> {
        if manuscript.entries("criterion").is_empty() {
            command_entries(self.tests.as_deref().unwrap_or_default())
        } else {
            manuscript.entries("criterion[1].at").to_vec()
        }
    }

    fn set_scenario(&mut self, manuscript: &mut Manuscript, run: &LabRun, settings: Vec<String>) {
        let scenario = &run.scenario;
        let shown = duration::text(manuscript).to_owned();
        let earlier = core::mem::replace(&mut self.duration, exact_span(run.duration()));
        let is_built_in = Scenario::by_slug(scenario.slug()).is_some_and(|known| known.source == scenario.source);
        let cluster = if is_built_in {
            ("name", Field::text(&scenario.versioned_slug()))
        } else {
            ("text", Field::text(&scenario.source))
        };
        manuscript.set("scenario", Field::table([cluster]));
        set_list(manuscript, "scenario.set", settings.into_iter().map(Field::Text).collect());
        duration::set(manuscript, if shown == earlier { &self.duration } else { &shown });
    }

    /// Allows what the solution uses, except what the teacher has locked since the last import.
    fn allow(&mut self, manuscript: &mut Manuscript, roles: &Roles) {
        let commands = roles.solution_commands.iter().map(|timed| ("allow.commands", name_of(&timed.command)));
        let settings = roles.solution_settings.iter().map(|one| ("allow.settings", one.key.clone()));
        let earlier = core::mem::take(&mut self.allowed);
        for (list, name) in commands.chain(settings) {
            if !earlier.contains(&name) {
                add_once(manuscript, list, &name);
            }
            self.allowed.push(name);
        }
    }

    /// Replaces the solution of the last import, and keeps any others.
    fn set_solution(&mut self, manuscript: &mut Manuscript, solution: Solution) {
        let number = |wanted: &Solution| {
            (1..=manuscript.entries("solution").len()).find(|number| {
                let settings = manuscript.entries(&format!("solution[{number}].set"));
                let commands = manuscript.entries(&format!("solution[{number}].at"));
                settings.iter().map(Field::said).eq(&wanted.set) && commands == command_entries(&wanted.at)
            })
        };
        if number(&solution).is_none() {
            let number = self.solution.as_ref().and_then(number).unwrap_or_else(|| {
                manuscript.push_front("solution", Field::table([("title", Field::text("As in the teacher’s run"))]));
                1
            });
            let settings = solution.set.iter().map(|line| Field::text(line)).collect();
            set_list(manuscript, &format!("solution[{number}].set"), settings);
            set_list(manuscript, &format!("solution[{number}].at"), command_entries(&solution.at));
        }
        self.solution = Some(solution);
    }

    /// Replaces the grader's commands in each criterion that has none of its own.
    fn set_tests(&mut self, manuscript: &mut Manuscript, tests: Vec<String>) {
        let earlier = self.tests.as_deref().map_or_else(|| self.tests(manuscript), command_entries);
        for number in 1..=manuscript.entries("criterion").len() {
            let path = format!("criterion[{number}].at");
            if manuscript.entries(&path) == earlier {
                set_list(manuscript, &path, command_entries(&tests));
            }
        }
        self.tests = Some(tests);
    }
}

/// An empty list is left out of the file.
pub(super) fn set_list(manuscript: &mut Manuscript, path: &str, entries: Vec<Field>) {
    if entries.is_empty() {
        manuscript.remove(path);
    } else {
        manuscript.set(path, Field::List(entries));
    }
}

pub(super) fn add_once(manuscript: &mut Manuscript, list: &str, name: &str) {
    if !manuscript.entries(list).contains(&Field::text(name)) {
        manuscript.push(list, Field::text(name));
    }
}

pub(super) fn setting_line(setting: &Override) -> String {
    format!("{} = {}", setting.key, setting.value)
}

/// The contents of each command's inline table.
pub(super) fn command_lines(commands: &[TimedCommand]) -> Result<Vec<String>, String> {
    let line = |timed: &TimedCommand| {
        let text = command_text(&timed.command)?;
        Some(format!("time = \"{}\", {text}", exact_span(timed.at.since(Time::ZERO))))
    };
    let lines: Option<Vec<String>> = commands.iter().map(line).collect();
    lines.ok_or_else(|| {
        "This run contains manually started chaos or binary files, which an exercise can’t include.".to_owned()
    })
}

pub(super) fn command_entries(lines: &[String]) -> Vec<Field> {
    lines.iter().filter_map(|line| Field::entry(line)).collect()
}

/// The settings that merge these commands into a scenario's plan, which must stay sorted by time.
fn plan_settings(scenario: &Scenario, commands: &[TimedCommand]) -> Result<Vec<String>, String> {
    if scenario.variation.is_some() && !commands.is_empty() {
        return Err(
            "This run is a variation of its scenario. Start the original scenario and perform the actions yourself."
                .to_owned(),
        );
    }
    let mut all = [scenario.plan.as_slice(), commands].concat();
    all.sort_by_key(|timed| timed.at);
    let same = all.iter().zip(&scenario.plan).take_while(|(one, other)| one == other).count();
    let lines = command_lines(&all[same..])?;
    Ok((same + 1..).zip(lines).map(|(number, line)| format!("at[{number}] = {{ {line} }}")).collect())
}
