//! What an exercise locks, and why. The same check rejects an action and marks its controls as locked.

use replicarium_course::{Allowed, Kind};
use replicarium_engine::sim::Content;
use replicarium_engine::world::{Command, Direction, Placement};
use yew::Classes;

use crate::act::{Act, AnalysisAct, Dialog, ExportAct, ImportAct, PolicyAct, RestartAct};
use crate::course::opened::Opened;

/// The current locks. Nothing is locked unless an exercise is open.
#[derive(Clone, Default, PartialEq)]
pub(crate) struct Locks {
    opened: Option<Opened>,
}

impl Locks {
    pub(crate) fn new(opened: Option<&Opened>) -> Self {
        Self { opened: opened.cloned() }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.opened.is_none()
    }

    /// The reason why an action is locked, or `None` if it is allowed.
    pub(crate) fn on(&self, act: &Act) -> Option<String> {
        exercise_lock(self.opened.as_ref()?, act)
    }

    /// The `aria-disabled` value for a command's control, which screen readers and the style sheet use.
    pub(crate) fn mark(&self, command: &Command) -> Option<&'static str> {
        self.marks(&Act::Apply(command.clone()))
    }

    /// Like [`Self::mark`], for any action.
    pub(crate) fn marks(&self, act: &Act) -> Option<&'static str> {
        self.on(act).map(|_| "true")
    }

    /// The CSS classes that reflect the locks.
    pub(crate) fn classes(&self) -> Classes {
        let Some(opened) = self.opened.as_ref() else { return Classes::new() };
        let watched = opened.exercise.kind.is_of_questions().then(|| "locks-all".to_owned());
        let unexplained = opened.explanation_lock().map(|_| "locks-why".to_owned());
        watched.into_iter().chain(unexplained).chain(["exercising".to_owned()]).collect()
    }

    /// The allowed settings and commands, if an exercise is open.
    pub(crate) fn allowed(&self) -> Option<&Allowed> {
        self.opened.as_ref().map(|opened| &opened.exercise.allowed)
    }

    /// The note below the locked tools.
    pub(crate) fn tools_note(&self) -> Option<String> {
        let opened = self.opened.as_ref()?;
        let because = opened.exercise.allowed.because.trim();
        Some(if because.is_empty() {
            "Dashed controls are locked while you watch and answer. You can use them outside the course.".to_owned()
        } else {
            format!("Dashed controls are locked. {because}")
        })
    }

    /// The note shown beside controls of which some are locked.
    pub(crate) fn note(&self) -> Option<String> {
        self.opened.as_ref().map(|opened| opened.lock_message("Each dashed control"))
    }
}

/// Whether an action sends a command to the running cluster, or opens a dialog that does.
pub(crate) fn is_command(act: &Act) -> bool {
    matches!(
        act,
        Act::Apply(_)
            | Act::ApplyAll(..)
            | Act::OnServer(..)
            | Act::Store(..)
            | Act::Import(ImportAct::Drop(_))
            | Act::Overwrite(_)
            | Act::Open(Dialog::Write(_) | Dialog::Command | Dialog::Partition)
            | Act::Policy(PolicyAct::Now(_))
    )
}

/// The reason why the exercise locks an action, or `None` if it is allowed.
pub(super) fn exercise_lock(opened: &Opened, act: &Act) -> Option<String> {
    let setting = |keys: &[(String, String)]| keys.iter().find_map(|(key, _)| opened.setting_lock(key));
    let allowed = &opened.exercise.allowed;
    let write = || {
        opened.command_lock(&Command::Write {
            file: String::new(),
            content: Content::new(b""),
            placement: Placement::EveryServer,
        })
    };
    match act {
        Act::Apply(command) => opened.command_lock(command),
        Act::ApplyAll(commands, _) => commands.iter().find_map(|command| opened.command_lock(command)),
        Act::OnServer(server, act) => opened.command_lock(&act.command(*server)),
        Act::Store(..) | Act::Import(ImportAct::Drop(_)) | Act::Overwrite(_) | Act::Open(Dialog::Write(_)) => write(),
        Act::Open(Dialog::Partition) => {
            let direction = Direction::Both;
            opened.command_lock(&Command::Partition { side: Vec::new(), direction })
        }
        Act::Open(Dialog::Command) if allowed.commands.is_empty() && allowed.settings.is_empty() => {
            Some(opened.lock_message("The command line"))
        }
        Act::Policy(PolicyAct::Open) if allowed.settings.is_empty() && !allowed.allows_command("policy") => {
            Some(opened.lock_message("Changing the settings"))
        }
        Act::Policy(PolicyAct::ToggleChaos) => opened.command_lock(&Command::EndChaos),
        Act::Policy(PolicyAct::Now(_)) => opened.command_lock(&Command::SetPolicy { changes: Vec::new() }),
        Act::Policy(PolicyAct::Again(keys)) => setting(keys),
        Act::Restart(RestartAct::WithSetting(scenario, _)) => {
            let given = opened.exercise.scenario.overrides.len();
            scenario.overrides.iter().skip(given).find_map(|one| opened.setting_lock(&one.key))
        }
        Act::Restart(RestartAct::WithRemedy(remedy)) if remedy.settings.is_empty() => {
            Some(opened.lock_message("A rerun with other commands"))
        }
        Act::Restart(RestartAct::WithRemedy(remedy)) => {
            remedy.settings.iter().find_map(|one| opened.setting_lock(&one.key))
        }
        Act::Restart(RestartAct::Redesigned(_)) | Act::Open(Dialog::Rename(_)) => {
            Some(opened.lock_message("A rerun with another design"))
        }
        Act::Restart(RestartAct::WithCopies(..)) => Some(opened.lock_message("A rerun with other copies")),
        Act::Analysis(AnalysisAct::PlayFaults(..)) if opened.exercise.kind == Kind::Build => None,
        Act::Restart(RestartAct::Variation(_)) | Act::Analysis(AnalysisAct::PlayFaults(..) | AnalysisAct::Watch(_)) => {
            Some("In an exercise, you have to find the faults yourself.".to_owned())
        }
        Act::Analysis(AnalysisAct::TryToBreak | AnalysisAct::SeekRemedy)
            if crate::course::assignment::is_assessment() =>
        {
            Some("The audit and remedies are locked in an assessment.".to_owned())
        }
        Act::Analysis(
            AnalysisAct::TryToBreak | AnalysisAct::ShowHistory | AnalysisAct::Why(_) | AnalysisAct::SeekRemedy,
        ) => opened.explanation_lock(),
        Act::Share(_) | Act::Export(ExportAct::Start(_)) => opened.sharing_lock(),
        Act::Compare(_) => {
            Some("Comparisons are only available in the lab. Leave the exercise to compare runs.".to_owned())
        }
        _ => None,
    }
}
