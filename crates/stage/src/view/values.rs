//! A chip that shows what its copy says: a line for each sibling, or up to two lines for a single text.

use yew::prelude::*;

use crate::excerpt::Excerpt;
use crate::layout::number;
use crate::scene::{Chip, Value};
use crate::words::safe_width;

/// The width of a letter of the smallest type, about.
const LETTER: f64 = 6.0;
/// A text of this width fits any chip.
const SHORT_TEXT: f64 = 9.0 * LETTER;
const VERSION_WIDTH: f64 = 32.0;
const TIME_WIDTH: f64 = 54.0;

/// The inside of a chip that is so wide. The only file of a card can do without its name.
pub(super) fn draw(chip: &Chip, width: f64, is_alone: bool, is_roomy: bool) -> Html {
    let shown = &chip.values[chip.values.len().saturating_sub(2)..];
    let word = if shown.len() == 1 { chip.word() } else { chip.anomaly.as_deref().unwrap_or_default() };
    // A long word gets the places of the file's name and of the version, and then a shorter form.
    let fits = |word: &str, beside: f64| {
        if is_roomy {
            safe_width(word, 12.6) + beside + 30.0 <= width
        } else {
            safe_width(word, 10.5) + beside + 8.0 <= width
        }
    };
    let word = if word.is_empty() || fits(word, 0.0) { word } else { chip.short_word() };
    let needs_versions_place = !fits(word, VERSION_WIDTH);
    let time_width = if shown.iter().any(|value| value.timestamp.is_some()) { TIME_WIDTH } else { 0.0 };
    let name_width = safe_width(&chip.name, if is_roomy { 12.0 } else { 10.0 });
    let is_name_cut = !word.is_empty() && !fits(word, VERSION_WIDTH + time_width + name_width);
    let name = if is_alone && is_name_cut { "" } else { &chip.name };
    let line = |(index, Value { version, text, excerpt, is_list, timestamp }): (usize, &Value)| {
        let room = width - 44.0 - if timestamp.is_some() { TIME_WIDTH } else { 0.0 };
        let text = text.as_deref().unwrap_or(&chip.name);
        let length = number(text.chars().count()) * LETTER;
        // A text that is short of room gets the smallest type, then the version's place, and then a second line.
        let is_dense = length > SHORT_TEXT && length * 1.5 > room;
        let is_cramped = is_dense && length > room;
        let room = if is_cramped { room + 30.0 } else { room };
        let is_long = (*is_list || is_alone) && is_cramped && length > room && word.is_empty() && shown.len() == 1;
        // Wrapping wastes some of the first line.
        let text = if *is_list { ending(text, if is_long { room * 1.85 } else { room }) } else { text.to_owned() };
        let hidden = Some(chip.values.len() - shown.len()).filter(|hidden| *hidden > 0);
        let word = hidden.map_or_else(|| word.to_owned(), |hidden| format!("{word} +{hidden}").trim_start().to_owned());
        let is_captioned = shown.len() == 1 && !is_long && text != chip.name;
        let text: Html = match excerpt.as_ref().filter(|_| !is_list) {
            Some(excerpt) if is_long => excerpt.within(letters_in(room * 1.7)).into(),
            Some(excerpt) => excerpt.draw(),
            None => text.into(),
        };
        html! {
            <div class={classes!("value", is_dense.then_some("dense"), (is_cramped || needs_versions_place).then_some("cramped"), is_long.then_some("long"))}>
                <span class="text" dir="auto">
                    if is_captioned { { captioned(name, word.clone(), text) } } else { { text } }
                </span>
                <i>{ if index == 0 && !is_captioned { word } else { String::new() } }</i>
                <time>{ timestamp.as_ref().map(|at| format!("at {at}")) }</time>
                <b>{ version.to_string() }</b>
            </div>
        }
    };
    html! { <div class="values">{ for shown.iter().enumerate().map(line) }</div> }
}

fn letters_in(width: f64) -> usize {
    (3..100).rfind(|count| number(*count) * LETTER <= width).unwrap_or(3)
}

fn captioned(caption: &str, word: String, text: Html) -> Html {
    html! { <><small><span>{ caption.to_owned() }</span><i>{ word }</i></small><span class="below">{ text }</span></> }
}

/// The inside of a chip whose copy is only in memory, with what the disk holds beside it.
pub(super) fn draw_apart(chip: &Chip, on_disk: &Value) -> Html {
    let half = |place: &'static str, version: u64, text: Option<&Excerpt>| {
        let text = text.map_or_else(|| Html::from(chip.name.clone()), Excerpt::draw);
        let caption = if version == 0 { place.to_owned() } else { format!("{place} v{version}") };
        html! { <div class={classes!("value", place)}><span class="text" dir="auto">{ captioned(&caption, String::new(), text) }</span></div> }
    };
    let text = chip.values.last().and_then(|value| value.excerpt.as_ref());
    html! { <>{ half("memory", chip.versions.last().copied().unwrap_or(0), text) }{ half("disk", on_disk.version.0, on_disk.excerpt.as_ref()) }</> }
}

/// As much of a text's end as fits a width.
fn ending(text: &str, width: f64) -> String {
    let letters = text.chars().count();
    let cut = (0..letters).find(|cut| number(letters - cut) * LETTER <= width).unwrap_or(letters);
    if cut == 0 { text.to_owned() } else { std::iter::once('…').chain(text.chars().skip(cut + 1)).collect() }
}

/// A chip's values in words.
pub(super) fn description(chip: &Chip) -> String {
    let parts = chip.values.iter().flat_map(|Value { text, timestamp, .. }| {
        [text.as_ref().map(|text| format!("“{text}”")), timestamp.as_ref().map(|at| format!("at {at}"))]
    });
    let on_disk = chip.on_disk.as_ref().map(|on_disk| match on_disk.version.0 {
        0 => "only in memory".to_owned(),
        version => format!("in memory, v{version} on disk"),
    });
    parts.flatten().chain(on_disk).collect::<Vec<_>>().join(" ")
}
