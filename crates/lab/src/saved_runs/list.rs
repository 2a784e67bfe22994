//! The list of the runs saved in this browser.

use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::act::{Act, SavedRunList, SavedRunsAct};
use crate::browser::saved_runs::Entry;

/// A longer list gets a search field.
const SHORT_LIST: usize = 6;

pub(crate) fn draw(kept: &SavedRunList, act: &Callback<Act>) -> Html {
    let body = match kept {
        SavedRunList::Loading => html! { <p key="asked" class="note">{ "Loading…" }</p> },
        SavedRunList::Unavailable(reason) => {
            html! { <p key="nothing" class="note">{ format!("This browser can't save runs: {reason}.") }</p> }
        }
        SavedRunList::List(entries, own) if entries.is_empty() => {
            html! { <p key="none" class="note" data-own={own.clone()}>{ "No saved runs yet." }</p> }
        }
        SavedRunList::List(entries, own) => {
            html! { <RunList key="list" entries={entries.clone()} own={own.clone()} act={act.clone()} /> }
        }
    };
    html! {
        <>
            { body }
            <p key="note" class="note">{ "They stay in this browser until you delete them, and are never uploaded." }</p>
        </>
    }
}

#[derive(PartialEq, Properties)]
struct Props {
    entries: Vec<Entry>,
    /// The ID of this tab's run.
    own: String,
    act: Callback<Act>,
}

#[component]
fn RunList(Props { entries, own, act }: &Props) -> Html {
    let query = use_state(String::new);
    let is_match = |entry: &&Entry| {
        let text = format!("{} {}", entry.title, entry.date()).to_lowercase();
        query.split_whitespace().all(|word| text.contains(word))
    };
    let rows: Vec<Html> = entries.iter().filter(is_match).map(|entry| row(entry, entry.id == *own, act)).collect();
    let has_field = entries.len() > SHORT_LIST || !query.is_empty();
    let count = format!("{} of {}", rows.len(), entries.len());
    let oninput =
        move |event: InputEvent| query.set(event.target_unchecked_into::<HtmlInputElement>().value().to_lowercase());
    html! {
        <>
            if has_field {
                <div class="kept-search">
                    <input type="search" aria-label="Search your runs" placeholder="Name, file or date" data-testid="run-search" {oninput} />
                    <small role="status">{ count }</small>
                </div>
            }
            <ul class="kept-runs">{ for rows.into_iter() }</ul>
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
