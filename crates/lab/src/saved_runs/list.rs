//! The list of the runs saved in this browser.

use yew::prelude::*;

use crate::act::{Act, SavedRunList, SavedRunsAct};
use crate::browser::saved_runs::Entry;

pub(crate) fn draw(kept: &SavedRunList, act: &Callback<Act>) -> Html {
    let body = match kept {
        SavedRunList::Loading => html! { <p key="asked" class="note">{ "Loading…" }</p> },
        SavedRunList::Unavailable(reason) => {
            html! { <p key="nothing" class="note">{ format!("This browser can't save runs: {reason}.") }</p> }
        }
        SavedRunList::List(entries, own) if entries.is_empty() => {
            html! { <p key="none" class="note" data-own={own.clone()}>{ "No saved runs yet." }</p> }
        }
        SavedRunList::List(entries, own) => html! {
            <ul key="list" class="kept-runs">
                { for entries.iter().map(|entry| row(entry, entry.id == *own, act)) }
            </ul>
        },
    };
    html! {
        <>
            { body }
            <p key="note" class="note">{ "They are saved in this browser, and never uploaded. Each cluster of your own has an entry. Examples are branches of one entry, until you start afresh." }</p>
        </>
    }
}

fn row(entry: &Entry, is_own: bool, act: &Callback<Act>) -> Html {
    let branches = if entry.branches == 1 { "1 branch".to_owned() } else { format!("{} branches", entry.branches) };
    let at = entry.date();
    let open = {
        let act = act.clone();
        let id = entry.id.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::SavedRuns(SavedRunsAct::Open(id.clone()))))
    };
    let forget = {
        let act = act.clone();
        let id = entry.id.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::SavedRuns(SavedRunsAct::Forget(id.clone()))))
    };
    let download = {
        let id = entry.id.clone();
        act.reform(move |_: MouseEvent| Act::SavedRuns(SavedRunsAct::Download(id.clone())))
    };
    let about =
        if entry.is_unreadable { "This run can’t be read.".to_owned() } else { format!("{branches} · {at}") };
    html! {
        <li key={entry.id.clone()}>
            <span class="kept-title"><b dir="auto">{ &entry.title }</b><small>{ about }</small></span>
            if is_own {
                <span class="note">{ "currently open" }</span>
            } else {
                <button onclick={open} aria-label={format!("Open {}", entry.title)}>{ "Open" }</button>
                if entry.is_unreadable {
                    <button data-testid="run-download" onclick={download} aria-label={format!("Download {}", entry.title)}>{ "Download" }</button>
                }
                <details class="kept-delete">
                    <summary class="button is-quiet" aria-label={format!("Delete {}", entry.title)}>{ "Delete" }</summary>
                    <span class="note">{ "You can't undo that. " }</span>
                    <button data-testid="run-delete" onclick={forget}>{ "Delete it for good" }</button>
                </details>
            }
        </li>
    }
}
