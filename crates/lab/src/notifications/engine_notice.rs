//! The notice that the current run comes from another engine and may play differently, or began without its files.

use replicarium_course::Submission;
use replicarium_session::Session;
use replicarium_stage::style::Icon;
use yew::prelude::*;

use crate::act::Act;

#[derive(Default)]
pub(crate) struct EngineNotice {
    current: Option<String>,
    dismissed: Option<String>,
}

impl EngineNotice {
    /// Takes the notice from the current run, or from the submission that it replays.
    pub(crate) fn refresh(&mut self, session: &Session, submission: Option<&Submission>) {
        let of_submission = submission.and_then(Submission::engine_notice);
        self.current = of_submission.or_else(|| session.engine_notice()).or_else(|| session.opening_notice());
    }

    pub(crate) fn dismiss(&mut self) {
        self.dismissed.clone_from(&self.current);
    }

    pub(crate) fn text(&self) -> Option<&str> {
        if self.current == self.dismissed { None } else { self.current.as_deref() }
    }

    pub(crate) fn view(&self, act: &Callback<Act>) -> Option<Html> {
        let text = self.text()?;
        let onclick = act.reform(|_: MouseEvent| Act::DismissEngineNotice);
        Some(html! {
            <div key="engine-notice" class="notice-bar" role="status" data-testid="engine-notice">
                <span>{ text }</span>
                <button class="is-icon is-quiet" aria-label="Dismiss the notice" data-testid="engine-notice-dismiss" {onclick}>{ Icon::X.draw() }</button>
            </div>
        })
    }
}
