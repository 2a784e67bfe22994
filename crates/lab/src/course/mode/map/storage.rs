//! Where the progress is stored, and the buttons that back it up, import it and erase it.

use yew::prelude::*;

use crate::act::Act;
use crate::browser::{dom, files};
use crate::course::mode::state::CourseState;
use crate::course::{CourseAct, platform, progress_store};

pub(super) fn draw(state: &CourseState, act: &Callback<Act>) -> Html {
    let emit = |make: fn() -> CourseAct| act.reform(move |_: MouseEvent| Act::Course(make()));
    let taken = |list: Vec<web_sys::File>| Act::Course(CourseAct::Import(list));
    html! {
        <div key="storage" class="course-row">
            <span key="where"><b>{ "Your progress" }</b>{ " " }<small data-testid="storage-note">{ storage_note(state) }</small></span>
            <button key="export" class="is-quiet" data-testid="progress-export" onclick={emit(|| CourseAct::Export)}>{ "Save a backup" }</button>
            <label key="import" class="button is-quiet">{ "Import" }
                <input class="hidden" type="file" data-testid="progress-import" onchange={files::on_chosen(act, taken)} /></label>
            if state.confirms_erase {
                <button key="sure" class="danger" data-testid="progress-erase-sure" onclick={emit(|| CourseAct::Erase(true))}>{ "Erase my progress" }</button>
                // It takes the place of the button just clicked, so that a double click does no harm.
                <button key="keep" class="is-quiet" data-testid="progress-keep" onclick={emit(|| CourseAct::Erase(false))}>{ "Cancel" }</button>
            } else if !platform::is_present() {
                <button key="erase" class="is-quiet" data-testid="progress-erase" onclick={emit(|| CourseAct::Erase(false))}>{ "Erase…" }</button>
            }
        </div>
    }
}

fn storage_note(state: &CourseState) -> &'static str {
    if progress_store::is_held() {
        ""
    } else if state.progress_store.has_failed() || state.progress_store.is_blocked() || is_storage_refused() {
        "Not being saved. Save a backup before you close this tab."
    } else if is_in_frame_of_another_origin() {
        "Saved only for this embedded page. Safari erases that when it quits, so save a backup."
    } else if state.progress.has_work() {
        "Saved in this browser only, which may erase it after a week away. Save a backup."
    } else {
        "Saved in this browser only."
    }
}

fn is_storage_refused() -> bool {
    dom::window().is_some_and(|window| !matches!(window.local_storage(), Ok(Some(_))))
}

fn is_in_frame_of_another_origin() -> bool {
    dom::exists("html[data-embedded]")
        && dom::window().is_some_and(|window| !matches!(window.frame_element(), Ok(Some(_))))
}
