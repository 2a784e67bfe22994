//! The notice that progress can't be read or saved, with the buttons that download and delete it.

use yew::prelude::*;

use super::state::CourseState;
use crate::act::Act;
use crate::course::CourseAct;

/// The notice, if there is unreadable or unsaved progress.
pub(super) fn draw(state: &CourseState, act: &Callback<Act>) -> Option<Html> {
    let emit = |make: fn() -> CourseAct| act.reform(move |_: MouseEvent| Act::Course(make()));
    let own = state.progress_store.unreadable(&state.progress, &state.learner());
    if own.is_empty() && state.progress_store.is_blocked() {
        return Some(html! {
            <div key="unreadable" class="notice-bar" role="status" data-testid="unreadable-progress">
                <span key="text">{ "This browser holds a student’s progress that can’t be read. New progress won’t be saved until you set it aside." }</span>
                <button key="aside" data-testid="unreadable-set-aside" onclick={emit(|| CourseAct::DeleteUnreadable)}>{ "Set it aside" }</button>
            </div>
        });
    }
    if own.is_empty() {
        return state.progress_store.has_failed().then(|| html! {
            <div key="unreadable" class="notice-bar" role="status" data-testid="unsaved-progress">
                <span key="text">{ "This browser’s storage is full or blocked, so your progress will be lost when you close this tab." }</span>
                <button key="export" onclick={emit(|| CourseAct::Export)}>{ "Export it" }</button>
            </div>
        });
    }
    let consequence = if state.progress_store.is_blocked() {
        "It has been left as it is. New progress won’t be saved until you download and delete it."
    } else {
        "A copy has been kept for you."
    };
    Some(html! {
        <div key="unreadable" class="notice-bar" role="status" data-testid="unreadable-progress">
            <span key="text">{ format!("Some of your saved progress can’t be read. {consequence}") }</span>
            <button key="download" data-testid="unreadable-download" onclick={emit(|| CourseAct::DownloadUnreadable)}>{ "Download it" }</button>
            if state.downloaded_unreadable == own {
                <button key="delete" data-testid="unreadable-delete" onclick={emit(|| CourseAct::DeleteUnreadable)}>{ "Delete it" }</button>
            }
        </div>
    })
}
