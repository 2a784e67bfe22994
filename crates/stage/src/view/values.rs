//! A chip that shows what its copy says: a line for each sibling, or up to two lines for a single text.

use yew::prelude::*;

use crate::layout::number;
use crate::scene::{Chip, Value};

/// The width of a letter of the smallest type, about.
const LETTER: f64 = 6.0;

/// The inside of a chip that is so wide. Its file's name is shown only if there is room to spare.
pub(super) fn draw(chip: &Chip, width: f64) -> Html {
    let shown = &chip.values[chip.values.len().saturating_sub(2)..];
    let line = |(index, Value { version, text, timestamp }): (usize, &Value)| {
        let room = width - 44.0 - if timestamp.is_some() { 54.0 } else { 0.0 };
        let text = text.as_deref().unwrap_or(&chip.name);
        let is_long = number(text.chars().count()) * LETTER * 1.6 > room;
        // Wrapping wastes some of the first line.
        let text = ending(text, if shown.len() == 1 { room * 1.4 } else { room });
        let hidden = Some(chip.values.len() - shown.len()).filter(|hidden| index == 0 && *hidden > 0);
        html! {
            <div class={classes!("value", is_long.then_some("long"))}>
                <span class="text" dir="auto">
                    if shown.len() == 1 && !is_long && text != chip.name {
                        <small>{ chip.name.clone() }</small><span class="below">{ text }</span>
                    } else {
                        { text }
                    }
                </span>
                <i>{ hidden.map(|hidden| format!("+{hidden}")) }</i>
                <time>{ timestamp.as_ref().map(|at| format!("at {at}")) }</time>
                <b>{ version.to_string() }</b>
            </div>
        }
    };
    html! { <div class="values">{ for shown.iter().enumerate().map(line) }</div> }
}

/// As much of a text's end as fits a width.
fn ending(text: &str, width: f64) -> String {
    let letters = text.chars().count();
    let cut = (0..letters).find(|cut| number(letters - cut) * LETTER <= width).unwrap_or(letters);
    if cut == 0 { text.to_owned() } else { std::iter::once('…').chain(text.chars().skip(cut + 1)).collect() }
}

/// The same in words.
pub(super) fn description(chip: &Chip) -> String {
    let parts = chip.values.iter().flat_map(|Value { text, timestamp, .. }| {
        [text.as_ref().map(|text| format!("“{text}”")), timestamp.as_ref().map(|at| format!("at {at}"))]
    });
    parts.flatten().collect::<Vec<_>>().join(" ")
}
