//! The Yew page: it draws a session's views and turns what a person does into commands.

mod act;
mod broken;
mod browser;
mod card;
mod compare;
mod course;
mod dialogs;
mod editor;
mod entrance;
mod faults;
mod geometry;
mod glossary;
mod header;
mod keys;
mod labels;
mod locks;
mod markdown;
mod opening;
mod outside;
mod panes;
mod playground;
mod policy;
mod spacetime;
mod stage;
mod text_file;
mod time;

use browser::{crash, dom, shelf, tab, theme};
use entrance::Entrance;

/// Mounts the page into the element `app`, and sees to it that a panic is told in plain words.
pub fn mount() {
    crash::install();
    theme::apply(theme::stored());
    let Some(root) = dom::document().and_then(|document| document.get_element_by_id("app")) else {
        return;
    };
    let kept = tab::own_run();
    wasm_bindgen_futures::spawn_local(async move {
        let bytes = match &kept {
            Some(id) => match tab::runs() {
                Some(bytes) => Some(bytes),
                None => shelf::load(id).await.ok().flatten(),
            },
            None => None,
        };
        render(root, kept.zip(bytes));
    });
}

fn render(root: web_sys::Element, kept: Option<(String, Vec<u8>)>) {
    root.set_inner_html("");
    yew::Renderer::<Entrance>::with_root_and_props(root, entrance::Props { kept }).render();
}
