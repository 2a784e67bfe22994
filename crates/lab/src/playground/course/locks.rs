//! The page-wide effects of an exercise's locks.

use replicarium_course::Allowed;
use yew::prelude::*;

use crate::locks::Locks;
use crate::playground::Playground;

impl Playground {
    /// The CSS classes that reflect the locks.
    pub(in crate::playground) fn locks(&self) -> Classes {
        let Some(opened) = self.opened() else { return Classes::new() };
        let watched = opened.exercise.kind.is_of_questions().then(|| "locks-all".to_owned());
        let unexplained = opened.explanation_lock().map(|_| "locks-why".to_owned());
        watched.into_iter().chain(unexplained).chain(["exercising".to_owned()]).collect()
    }

    /// The current locks, for the controls that show them.
    pub(in crate::playground) fn locked(&self) -> Locks {
        Locks::new(self.opened())
    }

    /// The allowed settings and commands, if an exercise is open.
    pub(in crate::playground) fn allowed(&self) -> Option<Allowed> {
        self.opened().map(|opened| opened.exercise.allowed.clone())
    }

    /// Whether the run's explanations are still locked.
    pub(in crate::playground) fn hides_explanations(&self) -> bool {
        self.opened().is_some_and(|opened| opened.explanation_lock().is_some())
    }

    /// The note below the locked tools.
    pub(in crate::playground) fn lock_note(&self) -> Option<String> {
        let opened = self.opened()?;
        let because = opened.exercise.allowed.because.trim();
        Some(if because.is_empty() {
            "Dashed controls are locked while you watch and answer. You can use them in the lab.".to_owned()
        } else {
            format!("Dashed controls are locked. {because}")
        })
    }
}
