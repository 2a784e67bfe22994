//! The state of the policy editor and the chaos panel.

use replicarium_course::Allowed;
use replicarium_engine::world::{Event, EventKind, WorldSettings};
use replicarium_session::{ChaosTally, Session};
use web_sys::Element;
use yew::{Callback, Html, html};

use super::chaos::ChaosPanel;
use super::control;
use super::drawer::Drawer;
use super::live::commands;
use crate::act::{Act, PolicyAct, RestartAct};
use crate::browser::dom;
use crate::effect::Effects;
use crate::labels::{self, Shared};

/// The interval between updates of the chaos tally during playback.
const TALLY_EVERY_MS: f64 = 250.0;

#[derive(Default)]
pub(crate) struct PolicyPanels {
    is_editor_open: bool,
    is_chaos_open: bool,
    settings: Option<Shared<WorldSettings>>,
    tally: Option<Shared<ChaosTally>>,
    tallied_at_ms: f64,
    /// The element that gets the focus back when either closes.
    previous_focus: Option<Element>,
    pending: Vec<(String, String)>,
}

impl PolicyPanels {
    pub(crate) fn is_editor_open(&self) -> bool {
        self.is_editor_open
    }

    /// The changes that the open editor shows, and that are not yet applied.
    pub(crate) fn unapplied(&self) -> &[(String, String)] {
        if self.is_editor_open { &self.pending } else { &[] }
    }

    pub(crate) fn hide_editor(&mut self) {
        self.is_editor_open = false;
    }

    pub(crate) fn update(&mut self, act: PolicyAct, session: &Session, out: &mut Effects) {
        match act {
            PolicyAct::Open => self.open_editor(out),
            PolicyAct::Close => {
                self.restore_focus("[data-testid=policy-open]", out);
                self.is_editor_open = false;
                measure_soon(out);
            }
            PolicyAct::Show(key) => {
                self.open_editor(out);
                out.dom(move || control::show_later(&key));
            }
            PolicyAct::ToggleChaos => {
                self.is_chaos_open = !self.is_chaos_open;
                if self.is_chaos_open {
                    self.previous_focus = dom::focused();
                    out.focus("[data-testid=chaos-close]");
                } else {
                    self.restore_focus("[data-testid=chaos-open]", out);
                }
            }
            PolicyAct::Now(changes) => {
                for command in commands(&changes) {
                    match command {
                        Ok(command) => out.send(Act::Apply(command)),
                        Err(error_message) => out.error(labels::sentence(&error_message)),
                    }
                }
                out.send(Act::Policy(PolicyAct::Applied));
            }
            PolicyAct::Applied => {
                let is_change = |event: &&Event| {
                    matches!(event.kind, EventKind::PolicyChanged { .. } | EventKind::WorkloadChanged { .. })
                };
                if let Some(event) = session.events().incidents().iter().rfind(is_change) {
                    out.info(session.sentence(event));
                }
            }
            PolicyAct::Pending(changes) => self.pending = changes,
            PolicyAct::Again(changes) => out.send(Act::Restart(RestartAct::WithPolicy { changes, then: None })),
        }
    }

    fn open_editor(&mut self, out: &mut Effects) {
        if !self.is_editor_open {
            self.previous_focus = dom::focused();
            self.pending.clear();
        }
        self.is_editor_open = true;
        measure_soon(out);
    }

    fn restore_focus(&mut self, otherwise: &'static str, out: &mut Effects) {
        let element = self.previous_focus.take();
        out.dom(move || dom::focus_back_later(element, otherwise));
    }

    fn settings(&self, session: &Session) -> Shared<WorldSettings> {
        let known = self.settings.as_ref().filter(|known| ***known == *session.settings());
        known.cloned().unwrap_or_else(|| Shared::new(session.settings().clone()))
    }

    /// Follows the run. The tally is throttled during playback.
    pub(crate) fn sync(&mut self, session: &Session, is_playing: bool, out: &mut Effects) {
        self.settings = Some(self.settings(session));
        let now_ms = dom::now_ms();
        if now_ms - self.tallied_at_ms >= TALLY_EVERY_MS || self.tally.is_none() || !is_playing {
            self.tallied_at_ms = now_ms;
            let tally = session.chaos();
            if self.tally.as_ref().is_none_or(|known| **known != tally) {
                if self.tally.as_ref().is_some_and(|known| known.began.is_some() != tally.began.is_some()) {
                    measure_soon(out);
                }
                self.tally = Some(Shared::new(tally));
            }
        }
    }

    pub(crate) fn view_editor(&self, session: &Session, allowed: Option<&Allowed>, act: &Callback<Act>) -> Html {
        html! { <Drawer key="policy" scenario={session.scenario().clone()} settings={self.settings(session)} allowed={allowed.cloned()} act={act.clone()} /> }
    }

    pub(crate) fn view_chaos(&self, session: &Session, speed: usize, act: &Callback<Act>) -> Html {
        let tally = self.tally.clone().unwrap_or_else(|| Shared::new(ChaosTally::default()));
        let runs = tally.until.is_some_and(|until| session.now() < until);
        html! {
            <ChaosPanel key="chaos" {tally} settings={self.settings(session)} {runs}
                start={session.start()} is_open={self.is_chaos_open} {speed} act={act.clone()} />
        }
    }
}

/// Measures the stage after the next render, which resizes it.
fn measure_soon(out: &mut Effects) {
    out.after(0, Act::Measure);
}
