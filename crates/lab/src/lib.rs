//! The Yew page. It renders a session's views and turns user input into commands.
//!
//! - `playground` routes the messages of `act` and the effects of `effect`, and lays out the page.
//! - `runs` applies commands, and keeps the branches.
//! - `playback` plays, seeks and steps, with the controls in `time`.
//! - `monitor` follows the current run, and keeps its snapshot, log and track.
//! - `restart` and `opening` choose another run, and open it in the background.
//! - `saved_runs`, `import` and `export` store runs in the browser, read the user's files, and write files.
//! - `backup` makes and restores the table's backup.
//! - `analyses` opens *Try to break it*, and runs *why*.
//! - `stage`, `spacetime`, `panes`, `card` and `policy` show the cluster, the diagram, the sidebar, the story and the
//!   policy editor.
//! - `dialogs` and `notifications` show dialogs, toasts and announcements.
//! - `course` and `compare` take over the page for the course or for a comparison.
//! - `design` writes the scenario of a new cluster.
//! - `parts` lets the optimized site download the lab's page, the grader and the editor on demand.
//! - `browser` wraps the browser's interfaces.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

mod act;
mod analyses;
mod backup;
mod browser;
mod card;
mod compare;
mod copies;
mod course;
mod design;
mod dialogs;
mod editor;
mod effect;
mod export;
mod faults;
mod file_preview;
mod glossary;
mod header;
mod import;
mod keys;
mod labels;
mod markdown;
mod monitor;
mod names;
mod notice;
mod notifications;
mod opening;
mod panes;
mod parts;
mod pieces;
mod playback;
mod playground;
mod policy;
mod restart;
mod route;
mod runs;
mod saved_runs;
mod shell;
mod spacetime;
mod stage;
mod startup;
mod time;
mod undo_history;
mod violations;
#[cfg(all(test, not(target_arch = "wasm32")))]
mod vocabulary_tests;
mod window_events;
mod workshop;

#[path = "../../../tests/support/depth.rs"]
#[cfg(test)]
mod depth;
#[path = "../../../tests/support/parallel.rs"]
#[cfg(test)]
mod parallel;

use browser::{crash, dom, tab, theme};
use replicarium_stage::{geometry, handover};
use startup::Startup;

/// Mounts the page into the element `app`, and installs a hook that reports a panic in plain words.
pub fn mount() {
    // The optimized lab shares its libraries with the front page, which gets these later.
    replicarium_engine::replication::load_protocols();
    replicarium_scenario::load_reader();
    replicarium_session::load_judge();
    replicarium_stage::interpreter::install();
    // The workshop's worker runs this program too, only for its checks.
    if web_sys::window().is_none() {
        return;
    }
    crash::install();
    theme::apply(theme::stored());
    let Some(root) = dom::document().and_then(|document| document.get_element_by_id("app")) else {
        return;
    };
    if let Some(bytes) = handover::get(&dom::fragment()) {
        return render(root, Some((browser::saved_runs::new_id(), bytes)), true);
    }
    let kept = tab::run_id();
    wasm_bindgen_futures::spawn_local(async move {
        let bytes = match &kept {
            Some(id) => match tab::runs() {
                Some(bytes) => Some(bytes),
                None => browser::saved_runs::STORE.load(id).await.ok().flatten(),
            },
            None => None,
        };
        render(root, kept.zip(bytes), false);
    });
}

fn render(root: web_sys::Element, kept: Option<(String, Vec<u8>)>, is_handed_over: bool) {
    root.set_inner_html("");
    yew::Renderer::<Startup>::with_root_and_props(root, startup::Props { kept, is_handed_over }).render();
}
