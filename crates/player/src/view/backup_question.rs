//! What the front page and the lab say before a backup is restored or replaced.

use replicarium_engine::text::listed;
use replicarium_table::backup::RestorePreview;
use yew::prelude::*;

/// The title above [`restore`].
pub const RESTORE_TITLE: &str = "Restore the backup";
/// The title above [`replace`].
pub const REPLACE_TITLE: &str = "Replace the backup?";

/// Says what a restore would change.
pub fn restore(preview: &RestorePreview) -> Html {
    let line = |class: &'static str, effect: &str, files: &[String]| {
        (!files.is_empty()).then(|| html! { <p {class}>{ format!("{effect} {}.", listed(files)) }</p> })
    };
    html! {
        <>
            if preview.only.is_some() {
                <p>{ "This takes one file back to the time of the backup. The others stay as they are." }</p>
            } else {
                <p>{ "This takes every file back to the time of the backup." }</p>
            }
            if preview.is_empty() { <p>{ "There is no change to undo." }</p> }
            { line("good", "It brings back", &preview.recovered) }
            { line("bad", "It undoes your newer writes of", &preview.reverted) }
            { line("bad", "It deletes the files that are not in the backup:", &preview.removed) }
        </>
    }
}

/// Names the files that only the old backup has.
pub fn replace(files: &[String]) -> Html {
    html! {
        <>
            <p>{ "This page keeps one backup, so a new one replaces the old one." }</p>
            <p class="bad">{ format!("Only the old one has {}.", listed(files)) }</p>
        </>
    }
}
