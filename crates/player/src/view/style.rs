//! The style sheet, which all figures of a page share.

use replicarium_stage::{history, view};
use wasm_bindgen::JsCast as _;
use web_sys::{CssStyleSheet, Element, ShadowRoot};

const STYLES: &[&str] = &[
    include_str!("player.css"),
    view::STYLES[0],
    view::STYLES[1],
    view::STYLES[2],
    include_str!("front.css"),
    include_str!("file.css"),
    include_str!("board/board.css"),
    include_str!("board/traffic.css"),
    include_str!("free_play.css"),
    include_str!("steps.css"),
    history::STYLES,
    include_str!("save.css"),
    include_str!("presenting.css"),
    include_str!("exercise_table/exercise_table.css"),
    include_str!("share/share.css"),
    include_str!("search/search.css"),
    include_str!("variables.css"),
];

thread_local! {
    static SHEET: Option<CssStyleSheet> = CssStyleSheet::new().ok().filter(|sheet| sheet.replace_sync(&STYLES.concat()).is_ok());
}

/// Applies it to the shadow tree that this element is in.
pub fn adopt(element: &Element) {
    let Ok(root) = element.get_root_node().dyn_into::<ShadowRoot>() else { return };
    let sheets = js_sys::Array::from(&root.adopted_style_sheets());
    if let Some(sheet) = SHEET.with(Clone::clone).filter(|sheet| !sheets.includes(sheet, 0)) {
        sheets.push(&sheet);
        root.set_adopted_style_sheets(&sheets);
    }
}
