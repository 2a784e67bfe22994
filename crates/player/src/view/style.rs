//! The style sheet, which all figures of a page share. The first download has only what free play needs.

use std::cell::Cell;

use replicarium_stage::{history, style, view};
use wasm_bindgen::JsCast as _;
use web_sys::{CssStyleSheet, Element, ShadowRoot};

/// A later rule overrides an earlier one, so the styles that arrive on demand go between these.
static FIRST: [&str; 4] = [
    include_str!("player.css"),
    concat!(include_str!("front.css"), include_str!("file.css")),
    concat!(include_str!("free_play.css"), include_str!("steps.css")),
    concat!(include_str!("save.css"), include_str!("presenting.css"), include_str!("variables.css")),
];

thread_local! {
    static SHEET: Option<CssStyleSheet> = CssStyleSheet::new().ok().filter(|sheet| sheet.replace_sync(&text("", "")).is_ok());
    static IS_COMPLETE: Cell<bool> = const { Cell::new(false) };
}

fn text(stage: &str, other_views: &str) -> String {
    let [player, front, free_play, last] = FIRST;
    let table = replicarium_table::view::STYLES;
    [style::STYLES, player, view::SHARED_STYLES, stage, front, table, free_play, other_views, last].concat()
}

/// Makes a part bring the styles of the stage and of the dialogs.
pub(crate) fn with_styles<T>(table: T) -> T {
    if !IS_COMPLETE.replace(true) {
        let other_views = [
            history::STYLES,
            include_str!("exercise_table/exercise_table.css"),
            include_str!("share/share.css"),
            include_str!("search/search.css"),
        ];
        let text = text(&view::STYLES.concat(), &other_views.concat());
        SHEET.with(|sheet| sheet.as_ref().and_then(|sheet| sheet.replace_sync(&text).ok()));
    }
    table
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
