//! The notice that the current run comes from another engine and may play differently, or began without its files.

use yew::prelude::*;

use super::Playground;
use crate::act::Act;

/// The notice of the current run, and the last one that the user dismissed.
#[derive(Default)]
pub(super) struct EngineNotice {
    current: Option<String>,
    dismissed: Option<String>,
}

impl Playground {
    /// Takes the notice from the current run, or from the submission that it replays.
    pub(super) fn refresh_engine_notice(&mut self) {
        let opened = self.course.as_ref().and_then(|course| course.opened.as_ref());
        let of_submission = opened.and_then(|opened| opened.submitted.as_ref()?.engine_notice());
        self.engine_notice.current =
            of_submission.or_else(|| self.session().engine_notice()).or_else(|| self.session().opening_notice());
    }

    pub(super) fn dismiss_engine_notice(&mut self) {
        self.engine_notice.dismissed.clone_from(&self.engine_notice.current);
    }

    pub(super) fn view_engine_notice(&self) -> Option<Html> {
        let EngineNotice { current, dismissed } = &self.engine_notice;
        if current == dismissed {
            return None;
        }
        let text = current.as_ref()?;
        let onclick = self.act.reform(|_: MouseEvent| Act::DismissEngineNotice);
        Some(html! {
            <div key="engine-notice" class="notice-bar" role="status" data-testid="engine-notice">
                <span>{ text }</span>
                <button class="icon quiet" aria-label="Dismiss the notice" data-testid="engine-notice-dismiss" {onclick}>{ "✕" }</button>
            </div>
        })
    }
}
