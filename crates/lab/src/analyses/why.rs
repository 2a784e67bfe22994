//! Explains why a file is lost, stale or unavailable, with the chain of events and a change that would have saved it.

use std::rc::Rc;
use std::sync::Arc;

use replicarium_engine::sim::Time;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{CauseSearch, Explanation, Progress, Remedies, Remedy, WhyError};
use yew::prelude::*;

use crate::act::{Act, AnalysisAct, PlaybackAct, RestartAct};
use crate::dialogs::modal::Modal;
use crate::labels;

/// The search for the causes of a file's state and for a fix.
pub(crate) struct Question {
    causes: Option<CauseSearch>,
    remedies: Option<Remedies>,
    scenario: Arc<Scenario>,
    pub(crate) shown: Shown,
    /// Whether opening the dialog paused playback, which then resumes when it closes.
    pub(crate) paused_playback: bool,
}

/// What the dialog shows.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Shown {
    file: String,
    /// The visible clock's 0.
    start: Time,
    /// The explanation, or the sentence that says why there is none.
    explanation: Result<Rc<Explanation>, String>,
    /// The progress of the search for the causes of a loss, while it runs.
    testing: Option<Progress>,
    /// The progress of the search for a remedy, once it has started.
    progress: Option<Progress>,
    report: Option<Rc<Report>>,
}

/// The result of the search for a remedy.
#[derive(Debug, PartialEq)]
struct Report {
    sentence: String,
    best: Option<Offer>,
    alternative: Option<Offer>,
}

#[derive(Debug, PartialEq)]
struct Offer {
    remedy: Remedy,
    can_rerun: bool,
}

impl Report {
    fn from_remedies(remedies: &Remedies, scenario: &Arc<Scenario>) -> Self {
        let found = remedies.finish();
        let offer = |remedy: Remedy| Offer { can_rerun: remedy.fix.applied_to(scenario).is_some(), remedy };
        Self { sentence: found.sentence, best: found.remedy.map(offer), alternative: found.alternative.map(offer) }
    }
}

impl Question {
    pub(crate) fn new(session: &Session, file: &str, paused_playback: bool) -> Self {
        let causes = CauseSearch::new(session, file);
        let explanation = match &causes {
            Ok(causes) => Ok(Rc::new(causes.explanation().clone())),
            Err(WhyError::NothingWrong(_)) => Err(session.health_summary(file)),
            Err(error) => Err(error.to_string()),
        };
        let shown = Shown {
            file: file.to_owned(),
            start: session.start(),
            explanation,
            testing: None,
            progress: None,
            report: None,
        };
        Self { causes: causes.ok(), remedies: None, scenario: Arc::clone(session.scenario()), shown, paused_playback }
    }

    /// The remedy that has a button.
    #[cfg(test)]
    pub(crate) fn offered_remedy(&self) -> Option<&Remedy> {
        self.shown.report.as_ref()?.best.as_ref().filter(|offer| offer.can_rerun).map(|offer| &offer.remedy)
    }

    /// Starts the search for the cheapest change that would have saved the file.
    pub(crate) fn seek_remedy(&mut self, session: &Session) {
        if let Ok(remedies) = Remedies::new(session, &self.shown.file) {
            self.shown.progress = Some(remedies.progress());
            self.remedies = Some(remedies);
        }
    }

    /// Searches for the causes, and then for a remedy, for one time slice. Returns whether there is more to do.
    pub(crate) fn slice(&mut self, mut has_time: impl FnMut() -> bool) -> bool {
        if let Some(causes) = &mut self.causes {
            self.shown.testing = causes.go_on(&mut has_time);
            if self.shown.testing.is_none() {
                self.shown.explanation = Ok(Rc::new(causes.explanation().clone()));
                self.causes = None;
            }
            return self.causes.is_some() || self.remedies.is_some();
        }
        let Some(remedies) = &mut self.remedies else { return false };
        while self.shown.report.is_none() {
            match remedies.go_on(&mut has_time) {
                Some(progress) => self.shown.progress = Some(progress),
                None => self.shown.report = Some(Rc::new(Report::from_remedies(remedies, &self.scenario))),
            }
            if !has_time() {
                break;
            }
        }
        self.shown.report.is_none()
    }
}

pub(crate) fn draw(shown: &Shown, act: &Callback<Act>) -> Html {
    html! {
        <Modal key="why" title={format!("Why? {}", shown.file)} act={act.clone()} wide=true>
            { match &shown.explanation {
                Ok(explanation) => explained(explanation, shown, act),
                Err(sentence) => html! { <p data-testid="why-summary">{ sentence }</p> },
            } }
        </Modal>
    }
}

fn explained(explanation: &Explanation, shown: &Shown, act: &Callback<Act>) -> Html {
    let steps = explanation.steps.iter().map(|step| {
        let act = act.clone();
        let at = step.at;
        let onclick = Callback::from(move |_: MouseEvent| {
            act.emit(Act::CloseDialog);
            act.emit(Act::Playback(PlaybackAct::Seek(at)));
        });
        html! {
            <li key={step.event.0.to_string()}>
                <button class="is-quiet" title="Go to this moment" {onclick}>{ if step.at < shown.start { "setup".to_owned() } else { labels::clock(step.at, shown.start) } }</button>
                <span>{ &step.sentence }</span>
            </li>
        }
    });
    html! {
        <>
            <p class="why-summary" data-testid="why-summary">{ &explanation.summary }</p>
            <ol class="why-steps" data-testid="why-steps">{ for steps }</ol>
            if let Some(causes) = &explanation.causes {
                <p class="pane-note" data-testid="why-causes">{ &causes.sentence }</p>
            } else if let Some(Progress { done, total }) = shown.testing {
                <p class="pane-note" data-testid="why-testing">{ format!("Repeating the run with fewer faults. Tested {done} of {total}.") }</p>
            }
            <h3>{ "How to prevent it" }</h3>
            <div class="remedies" tabindex="-1" data-testid="remedies">{ remedy(shown, act) }</div>
        </>
    }
}

fn remedy(shown: &Shown, act: &Callback<Act>) -> Html {
    if let Some(report) = &shown.report {
        return html! {
            <div data-testid="remedy">
                <p><b>{ &report.sentence }</b></p>
                if let Some(best) = &report.best {
                    { evidence(best, act) }
                }
                if let Some(alternative) = &report.alternative {
                    <p>{ format!("A cheaper alternative: {}", alternative.remedy.sentence) }</p>
                    { evidence(alternative, act) }
                }
            </div>
        };
    }
    if let Some(Progress { done, total }) = shown.progress {
        return html! {
            <label class="progress">
                <progress max={total.to_string()} value={done.to_string()}></progress>
                <span>{ format!("{done} of {total} changes") }</span>
            </label>
        };
    }
    let act = act.clone();
    let onclick = Callback::from(move |_: MouseEvent| act.emit(Act::Analysis(AnalysisAct::SeekRemedy)));
    html! {
        <>
            <p class="pane-note">{ "The search repeats the run with other settings. A fix must also work with other seeds." }</p>
            <button class="next" data-testid="seek-remedy" {onclick}>{ "Find the cheapest fix" }</button>
        </>
    }
}

/// The evidence for a remedy, its settings, and the button that applies it.
fn evidence(Offer { remedy, can_rerun }: &Offer, act: &Callback<Act>) -> Html {
    let lines: Vec<String> = remedy.settings.iter().map(ToString::to_string).collect();
    let offered = Box::new(remedy.clone());
    let onclick = act.reform(move |_| Act::Restart(RestartAct::WithRemedy(offered.clone())));
    html! {
        <>
            <p class="pane-note">{ format!("{} {}", remedy.evidence.sentence, remedy.confirmation) }</p>
            if !lines.is_empty() {
                <pre class="settings" title="You can type this line as a command" data-testid="remedy-settings">{ lines.join("\n") }</pre>
            }
            if *can_rerun {
                <button class="next" data-testid="run-remedy" {onclick}>{ "Rerun with this fix" }</button>
            }
        </>
    }
}
