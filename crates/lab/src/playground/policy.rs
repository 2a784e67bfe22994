//! Handles the actions of the policy editor and the chaos panel.

use std::sync::Arc;

use gloo::timers::callback::Timeout;
use replicarium_engine::replication::{PolicyChange, counted};
use replicarium_engine::sim::Time;
use replicarium_engine::world::{Command, Event, EventKind, WorldSettings};
use replicarium_scenario::{TimedCommand, command_from_text};
use replicarium_session::{ChaosTally, Opening, Session};
use web_sys::Element;

use super::Playground;
use crate::act::{Act, PolicyAct, RestartAct};
use crate::browser::dom;
use crate::labels::{self, Shared};
use crate::policy::control;
use crate::policy::fit::{Fitted, fit};
use crate::spacetime::{SpaceTimeAct, View};

/// The interval between updates of the chaos tally during playback.
const TALLY_EVERY_MS: f64 = 250.0;

/// The state of the policy editor and the chaos panel.
#[derive(Default)]
pub(super) struct PolicyPanels {
    pub(super) is_open: bool,
    pub(super) chaos_is_open: bool,
    settings: Option<Shared<WorldSettings>>,
    tally: Option<Shared<ChaosTally>>,
    tallied_at_ms: f64,
    /// The element that gets the focus back when either closes.
    had_focus: Option<Element>,
    pending: Vec<(String, String)>,
}

impl PolicyPanels {
    /// The changes that the open editor shows, and that are not yet applied.
    pub(super) fn unapplied(&self) -> &[(String, String)] {
        if self.is_open { &self.pending } else { &[] }
    }
}

impl Playground {
    pub(super) fn on_policy(&mut self, act: PolicyAct) {
        match act {
            PolicyAct::Open => self.show_editor(true),
            PolicyAct::Close => self.show_editor(false),
            PolicyAct::Show(key) => {
                self.show_editor(true);
                control::show_later(&key);
            }
            PolicyAct::ToggleChaos => {
                self.panels.chaos_is_open = !self.panels.chaos_is_open;
                if self.panels.chaos_is_open {
                    self.panels.had_focus = dom::focused();
                    dom::focus_later("[data-testid=chaos-close]".to_owned());
                } else {
                    dom::focus_back_later(self.panels.had_focus.take(), "[data-testid=chaos-open]");
                }
            }
            PolicyAct::Now(changes) => {
                for command in commands(&changes) {
                    match command {
                        Ok(command) => self.apply(command),
                        Err(error_message) => self.notify(labels::sentence(&error_message), true),
                    }
                }
                let is_change = |event: &&Event| {
                    matches!(event.kind, EventKind::PolicyChanged { .. } | EventKind::WorkloadChanged { .. })
                };
                let last = self.session().events().incidents().iter().rfind(is_change);
                if let Some(description) = last.map(|event| self.session().sentence(event)) {
                    self.notify(description, false);
                }
            }
            PolicyAct::Pending(changes) => self.panels.pending = changes,
            PolicyAct::Again(changes) => self.rerun(&changes, |_| {}),
        }
    }

    fn show_editor(&mut self, is_open: bool) {
        if !is_open {
            dom::focus_back_later(self.panels.had_focus.take(), "[data-testid=policy-open]");
        } else if !self.panels.is_open {
            self.panels.had_focus = dom::focused();
            self.panels.pending.clear();
        }
        self.panels.is_open = is_open;
        self.measure_soon();
    }

    /// Measures the stage after the next render, which resizes it.
    fn measure_soon(&self) {
        let act = self.act.clone();
        Timeout::new(0, move || act.emit(Act::Measure)).forget();
    }

    /// Restarts with other settings, but the same seed, plan and user commands.
    pub(super) fn rerun(&mut self, changes: &[(String, String)], then: fn(&mut Self)) {
        let allowed = self.allowed();
        let may_set = |key: &str| allowed.as_ref().is_none_or(|allowed| allowed.allows_setting(key));
        let Fitted { scenario, added_servers, .. } = match fit(self.session().scenario(), changes, &may_set) {
            Ok(fitted) => fitted,
            Err(conflict) => return self.notify(conflict, true),
        };
        let mut description: Vec<String> = changes.iter().map(|(key, value)| format!("{key} = {value}")).collect();
        description.extend((added_servers > 0).then(|| counted(added_servers as u64, "more server")));
        let scenario = Arc::new(scenario);
        // Switching the protocol can move other settings, which an exercise may have locked.
        if let Some(reason) =
            self.locked().on(&Act::Restart(RestartAct::WithSetting(Arc::clone(&scenario), String::new())))
        {
            return self.notify(reason, true);
        }
        let opening = Opening::like(
            &scenario,
            self.session().seed(),
            commands_to_replay(self.session(), self.session().commands(), changes),
        );
        let description = description.join(" and ");
        self.open_run(&format!("the scenario with {description}"), opening, move |page, opened| {
            page.panels.is_open = false;
            let yours = match (opened.given, opened.refused) {
                (0, 0) => String::new(),
                (1, 0) => " Your action will be replayed at the same time.".to_owned(),
                (given, 0) => format!(" Your {given} actions will be replayed at the same times."),
                (given, refused) => format!(" {refused} of your {} actions can't be replayed.", given + refused),
            };
            let topology = page.scene.scene.topology;
            page.start(opened.session);
            let text = format!("Restarted the run with {description} and the same seed.{yours}");
            // Another protocol's stage may draw logs or quorums in place of the files.
            if page.scene.scene.topology != topology && page.can_show_table() && !page.table.is_preferred {
                page.offer(text, false, "Show all files", || Act::SpaceTime(SpaceTimeAct::Show(View::Table)));
            } else {
                page.notify(text, false);
            }
            then(page);
        });
    }

    /// The cluster's current settings.
    pub(super) fn settings_now(&self) -> Shared<WorldSettings> {
        let known = self.panels.settings.as_ref().filter(|known| ***known == *self.session().settings());
        known.cloned().unwrap_or_else(|| Shared::new(self.session().settings().clone()))
    }

    /// Syncs the editor and the panel with the run. The tally is throttled during playback.
    pub(super) fn update_panels(&mut self) {
        self.panels.settings = Some(self.settings_now());
        let now_ms = dom::now_ms();
        if now_ms - self.panels.tallied_at_ms >= TALLY_EVERY_MS || self.panels.tally.is_none() || !self.playing {
            self.panels.tallied_at_ms = now_ms;
            let tally = self.session().chaos();
            if self.panels.tally.as_ref().is_none_or(|known| **known != tally) {
                if self.panels.tally.as_ref().is_some_and(|known| known.began.is_some() != tally.began.is_some()) {
                    self.measure_soon();
                }
                self.panels.tally = Some(Shared::new(tally));
            }
        }
    }

    /// Whether random faults are still being injected.
    pub(super) fn is_in_chaos(&self) -> bool {
        self.tally().until.is_some_and(|until| self.session().now() < until)
    }

    pub(super) fn tally(&self) -> Shared<ChaosTally> {
        self.panels.tally.clone().unwrap_or_else(|| Shared::new(ChaosTally::default()))
    }
}

/// The commands that apply these changes to a running cluster.
fn commands(changes: &[(String, String)]) -> Vec<Result<Command, String>> {
    let rules: Vec<String> = changes
        .iter()
        .filter_map(|(key, value)| {
            let key = key.strip_prefix("policy.").or_else(|| key.strip_prefix("protocol."))?;
            let is_time = value.chars().next().is_some_and(|letter| letter.is_ascii_digit()) && value.contains(' ');
            let value = if is_time || value == "never" { format!("\"{value}\"") } else { value.clone() };
            Some(format!("{key} = {value}"))
        })
        .collect();
    let mut commands = Vec::new();
    if !rules.is_empty() {
        commands.push(command_from_text(&format!("policy = {{ {} }}", rules.join(", ")), 0));
    }
    for (key, value) in changes {
        let client = key.strip_prefix("clients[").and_then(|key| key.split_once("].workload."));
        if let Some((number, field)) = client {
            let text = format!("workload = {{ client = \"client {number}\", {field} = {value} }}");
            commands.push(command_from_text(&text, 0));
        }
    }
    commands
}

/// The commands to replay under other settings, with times relative to the run's start. Policy changes to the keys in
/// `changes` are dropped, because the new values apply from the start.
pub(super) fn commands_to_replay(
    old: &Session,
    given: &[TimedCommand],
    changes: &[(String, String)],
) -> Vec<TimedCommand> {
    let is_new = |rule: &PolicyChange| changes.iter().any(|(key, _)| *key == rule.key());
    let again = |timed: &TimedCommand| {
        let command = match timed.command.clone() {
            Command::SetPolicy { changes } => {
                let changes: Vec<PolicyChange> = changes.into_iter().filter(|rule| !is_new(rule)).collect();
                if changes.is_empty() {
                    return None;
                }
                Command::SetPolicy { changes }
            }
            command => command,
        };
        Some(TimedCommand { at: Time::ZERO + timed.at.since(old.start()), command })
    };
    given.iter().filter_map(again).collect()
}

#[cfg(test)]
mod tests {
    use replicarium_scenario::Scenario;

    use super::*;
    use crate::policy::fit_tests::set_if_it_fits;
    use crate::policy::rows::{self, Live, Widget};

    fn pair(key: &str, value: &str) -> (String, String) {
        (key.to_owned(), value.to_owned())
    }

    #[test]
    fn commands_are_replayed_under_other_settings() {
        let mut old = Session::new(&Scenario::all()[0], 61);
        old.advance(old.start() + replicarium_engine::sim::Span::from_millis(500));
        old.apply(Command::Kill { server: replicarium_engine::sim::ServerId(1) }).unwrap();
        old.advance(old.start() + replicarium_engine::sim::Span::from_millis(900));
        let rule = command_from_text("policy = { acks = 2, fencing = false }", 0).unwrap();
        old.apply(rule).unwrap();
        let scenario = Arc::new(old.scenario().set("protocol.acks", "1").unwrap());
        let commands = commands_to_replay(&old, old.commands(), &[pair("protocol.acks", "1")]);
        assert_eq!(commands.len(), 2);
        assert!(matches!(&commands[1].command, Command::SetPolicy { changes } if changes.len() == 1));
        let opened = Opening::like(&scenario, old.seed(), commands).go_on(|| true).unwrap().unwrap();
        assert_eq!((opened.given, opened.refused), (2, 0));
        assert_eq!((opened.session.now(), opened.session.commands().len()), (opened.session.start(), 2));
    }

    #[test]
    #[ignore = "slow"]
    fn every_choice_can_be_set_and_every_live_setting_has_a_command() {
        crate::parallel::for_each(crate::depth::sample(Scenario::all(), 15), |scenario| {
            for setting in rows::sections(&scenario.settings, scenario).into_iter().flat_map(|one| one.settings) {
                assert!(!setting.help.is_empty() && !setting.label.is_empty(), "{}", setting.key);
                let has_now = setting.choices.iter().any(|choice| choice.value == setting.now);
                assert!(
                    has_now || setting.widget == Widget::Text,
                    "{}: {} of {}",
                    setting.key,
                    setting.now,
                    scenario.slug()
                );
                for choice in &setting.choices {
                    if let Some(set) = &set_if_it_fits(scenario, &setting.key, &choice.value) {
                        let shown = rows::sections(&set.settings, set).into_iter().flat_map(|one| one.settings);
                        let now = shown.into_iter().find(|one| one.key == setting.key).map(|one| one.now);
                        assert_eq!(now.as_deref(), Some(choice.value.as_str()), "{}", setting.key);
                    }
                    if setting.live != Live::Beginning {
                        let given = commands(&[pair(&setting.key, &choice.value)]);
                        assert!(matches!(given.as_slice(), [Ok(_)]), "{} = {}: {given:?}", setting.key, choice.value);
                    }
                }
            }
        });
    }
}
