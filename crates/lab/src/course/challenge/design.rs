//! The settings that a challenge allows, and the student's choice of them.

use std::sync::Arc;

use replicarium_course::Exercise;
use replicarium_engine::sim::ZoneId;
use replicarium_scenario::Scenario;

use crate::course::sizing;
use crate::labels;
use crate::policy::fit::fit;
use crate::policy::rows::{self, Setting};
use crate::policy::{control, protocol};

pub(super) struct Design {
    /// The last design that could run.
    pub(super) scenario: Arc<Scenario>,
    /// Its allowed settings.
    pub(super) settings: Vec<Setting>,
    /// The changes since then, which may become valid only together with a further change.
    pending: Vec<(String, String)>,
    /// Why they can't run.
    pub(super) conflict: Option<String>,
    /// The zones that exist, if the exercise lists them.
    pub(super) zones: Vec<ZoneId>,
}

pub(super) fn settings(exercise: &Exercise, scenario: &Scenario) -> Vec<Setting> {
    let all = rows::sections(&scenario.settings, scenario).into_iter().flat_map(|section| section.settings);
    let all = all.chain(sizing::settings(scenario));
    let mut own: Vec<Setting> = all.filter(|setting| exercise.allowed.allows_setting(&setting.key)).collect();
    // In the author's order. Another protocol is rarely the answer, unless the author names that setting.
    own.sort_by_key(|setting| {
        let place = exercise.allowed.settings.iter().position(|key| setting.key == *key);
        (place.unwrap_or(usize::MAX), setting.key == protocol::KEY)
    });
    for setting in own.iter_mut().filter(|setting| setting.key.starts_with("files[")) {
        setting.label = format!("Copies of {}", setting.label);
    }
    own
}

impl Design {
    pub(super) fn new(exercise: &Exercise, scenario: &Arc<Scenario>) -> Self {
        let mut design = Self {
            scenario: Arc::clone(scenario),
            settings: settings(exercise, scenario),
            pending: Vec::new(),
            conflict: None,
            zones: exercise.zones.clone(),
        };
        design.omit_refused_protocols(exercise);
        design
    }

    /// Unlike another refused value, a refused protocol doesn't become valid through a further change.
    fn omit_refused_protocols(&mut self, exercise: &Exercise) {
        let Some(place) = self.settings.iter().position(|setting| setting.key == protocol::KEY) else { return };
        let mut choices = self.settings[place].choices.clone();
        choices.retain(|choice| {
            self.pending = vec![(protocol::KEY.to_owned(), choice.value.clone())];
            self.with_pending(exercise).is_ok()
        });
        self.pending.clear();
        if choices.len() > 1 {
            self.settings[place].choices = choices;
        } else {
            self.settings.remove(place);
        }
    }

    pub(super) fn pending(&self, key: &str) -> Option<&String> {
        self.pending.iter().find(|(pending, _)| pending == key).map(|(_, value)| value)
    }

    /// The allowed settings that have no control here.
    pub(super) fn only_in_lab(&self, exercise: &Exercise) -> Vec<String> {
        let has_control = |key: &&String| self.settings.iter().any(|setting| setting.key.starts_with(key.as_str()));
        let others = exercise.allowed.settings.iter().filter(|key| !has_control(key) && *key != "policy");
        others.cloned().collect()
    }

    /// Chooses a value; returns whether that gives a design that can run.
    pub(super) fn change(&mut self, exercise: &Exercise, key: String, value: String) -> bool {
        self.pending.retain(|(pending, _)| *pending != key);
        self.pending.push((key, value));
        match self.with_pending(exercise) {
            Ok(scenario) => *self = Self::new(exercise, &Arc::new(scenario)),
            Err(conflict) => self.conflict = Some(conflict),
        }
        self.conflict.is_none()
    }

    fn with_pending(&self, exercise: &Exercise) -> Result<Scenario, String> {
        let original = settings(exercise, &exercise.scenario);
        let given = exercise.scenario.overrides.len();
        let mut changes: Vec<(String, String)> =
            self.scenario.overrides.iter().skip(given).map(|one| (one.key.clone(), one.value.clone())).collect();
        for (key, value) in &self.pending {
            // The rules of one protocol mean nothing to another.
            changes.retain(|(other, _)| other != key && !(key == protocol::KEY && other.starts_with("protocol.")));
            let is_original = original.iter().any(|setting| setting.key == *key && setting.now == *value);
            let setting = if is_original { None } else { self.settings.iter().find(|setting| setting.key == *key) };
            changes.extend(setting.map(|setting| (key.clone(), control::written(setting, value))));
        }
        let scenario = fit(&exercise.scenario, &changes, &|key| exercise.allowed.allows_setting(key))?.scenario;
        let overrides = scenario.overrides.get(given..).unwrap_or_default();
        let checked = exercise.check_attempt(&scenario, overrides, &[]);
        checked.map_err(|refusal| labels::sentence(&refusal.0))?;
        Ok(scenario)
    }
}
