//! *Try to break it*, *Why* and the consistency check. They work on copies of the run, in slices.

pub(crate) mod why;

use std::sync::Arc;

use replicarium_engine::world::Command;
use replicarium_player::view::search::{Place, Searched};
use replicarium_scenario::Scenario;
use replicarium_session::analysis::{Fault, WritesInFlight};
use replicarium_session::{Opening, Session};
use yew::prelude::*;

use self::why::Question;
use crate::act::{Act, AnalysisAct, BranchAct, Dialog, HistorySource, PlaybackAct};
use crate::browser::slice;
use crate::effect::{Effect, Effects, Toast};
use crate::labels::Shared;

#[derive(Default)]
pub(crate) struct Analyses {
    watched: Option<WatchedFind>,
    why: Option<Question>,
}

/// A run that a search has found, and that the user has chosen to watch.
struct WatchedFind {
    scenario: Arc<Scenario>,
    search: Searched,
}

impl Analyses {
    pub(crate) fn update(
        &mut self,
        act: AnalysisAct,
        session: &Session,
        is_playing: bool,
        place: Place,
        dialog: Option<&Dialog>,
        out: &mut Effects,
    ) {
        match act {
            AnalysisAct::TryToBreak => {
                out.pause();
                let is_shown = |find: &&WatchedFind| *find.scenario == **session.scenario() && session.given() == 0;
                let resumed = self.watched.as_ref().filter(is_shown).map(|find| find.search.clone());
                out.send(Act::Open(Dialog::Search(resumed.unwrap_or_else(|| Searched::new(session, place)))));
            }
            AnalysisAct::Watch(scenario) => {
                if let Some(Dialog::Search(search)) = dialog {
                    self.watched = Some(WatchedFind { scenario: Arc::clone(&scenario), search: search.clone() });
                }
                out.open(scenario.title(), Opening::new(&scenario, scenario.seed), |opened, out| {
                    out.push(Effect::HideDialog);
                    out.start(opened.session);
                    out.push(Effect::ShowFirstStep);
                    let toast = Toast::info("This is the run that the search found.".to_owned());
                    out.offer(toast, "Back to the result", || Act::Analysis(AnalysisAct::TryToBreak));
                });
            }
            AnalysisAct::Why(file) => {
                out.pause();
                self.why = Some(Question::new(session, &file, is_playing));
                // In a short run the causes are known before the dialog is first drawn.
                self.why_slice(out);
                out.send(Act::Open(Dialog::Why));
            }
            AnalysisAct::SeekRemedy => {
                if let Some(question) = &mut self.why {
                    question.seek_remedy(session);
                }
                // The button disappears, and the focus must stay in the dialog.
                out.focus("[data-testid='remedies']");
                out.later(Act::Analysis(AnalysisAct::WhySlice));
            }
            AnalysisAct::WhySlice => {
                if matches!(dialog, Some(Dialog::Why)) {
                    self.why_slice(out);
                }
            }
            AnalysisAct::ShowHistory => {
                out.pause();
                let mut whole = session.clone();
                whole.seek(whole.end());
                out.send(Act::Open(Dialog::History(HistorySource::Run(Shared::new(whole)))));
            }
            AnalysisAct::PlayFaults(at, faults, writes) => {
                let runs_ahead = writes.is_some();
                out.push(Effect::HideDialog);
                out.send(Act::Playback(PlaybackAct::Seek(at)));
                out.send(Act::Analysis(AnalysisAct::InjectFaults(faults, writes)));
                if runs_ahead {
                    out.send(Act::Playback(PlaybackAct::Seek(at)));
                }
                out.play();
            }
            AnalysisAct::InjectFaults(faults, writes) => inject(&faults, writes.as_ref(), session, out),
        }
    }

    fn why_slice(&mut self, out: &mut Effects) {
        if self.why.as_mut().is_some_and(|question| question.slice(slice::begin())) {
            out.later(Act::Analysis(AnalysisAct::WhySlice));
        }
    }

    pub(crate) fn forget_why(&mut self) {
        self.why = None;
    }

    #[cfg(test)]
    pub(crate) fn question(&self) -> &Question {
        self.why.as_ref().expect("the dialog is open")
    }

    pub(crate) fn why_paused_playback(&self) -> bool {
        self.why.as_ref().is_some_and(|question| question.paused_playback)
    }

    pub(crate) fn view_why(&self, act: &Callback<Act>) -> Html {
        self.why.as_ref().map_or_default(|question| why::draw(&question.shown, act))
    }
}

fn inject(faults: &[Fault], in_flight: Option<&WritesInFlight>, session: &Session, out: &mut Effects) {
    let commands: Vec<Command> = faults.iter().flat_map(|fault| fault.commands_in(session)).collect();
    let Some(in_flight) = in_flight else { return apply_on_new_branch(commands, out) };
    let fault_time = in_flight.fault_time(session);
    apply_on_new_branch(in_flight.writes().to_vec(), out);
    out.send(Act::Playback(PlaybackAct::Advance(fault_time)));
    for command in commands {
        out.send(Act::Apply(command));
    }
    for (after, repair) in in_flight.repairs() {
        out.send(Act::Playback(PlaybackAct::Advance(fault_time + *after)));
        out.send(Act::Apply(repair.clone()));
    }
}

fn apply_on_new_branch(commands: Vec<Command>, out: &mut Effects) {
    let mut commands = commands.into_iter();
    if let Some(first) = commands.next() {
        out.send(Act::Branch(BranchAct::Fork(first)));
    }
    for command in commands {
        out.send(Act::Apply(command));
    }
}
