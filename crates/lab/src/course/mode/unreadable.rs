//! The notice that stored progress can't be read, with the buttons that download and delete it.

use yew::prelude::*;

use super::state::CourseState;
use crate::act::Act;
use crate::course::CourseAct;

/// The notice, if there is unreadable progress.
pub(super) fn draw(state: &CourseState, act: &Callback<Act>) -> Option<Html> {
    if state.progress_store.unreadable().is_empty() {
        return None;
    }
    let consequence = if state.progress_store.is_blocked() {
        "New progress won’t be saved until you download and delete the unreadable data."
    } else {
        "A copy has been kept for you."
    };
    let emit = |make: fn() -> CourseAct| act.reform(move |_: MouseEvent| Act::Course(make()));
    Some(html! {
        <div key="unreadable" class="notice-bar" role="status" data-testid="unreadable-progress">
            <span key="text">{ format!("Some of your saved progress can’t be read. {consequence}") }</span>
            <button key="download" data-testid="unreadable-download" onclick={emit(|| CourseAct::DownloadUnreadable)}>{ "Download it" }</button>
            if state.downloaded_unreadable == state.progress_store.unreadable().len() {
                <button key="delete" data-testid="unreadable-delete" onclick={emit(|| CourseAct::DeleteUnreadable)}>{ "Delete it" }</button>
            }
        </div>
    })
}
