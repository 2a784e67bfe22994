//! The guide overwrites and deletes only a file of its own, which the visitor has never written.

use replicarium_engine::sim::Content;
use replicarium_engine::world::{Command, Placement};
use replicarium_table::advice::Situation;
use replicarium_table::grid::row::{FileRow, SAMPLE_TEXT, Status};
use replicarium_table::origin::given;

use crate::free_play::step::Advice;

const LATER_TEXTS: [&str; 2] = ["Meet at 8\n", "Meet at 9\n"];

/// The front page opens with the first. The others take its place once the visitor has changed or lost it.
fn names(situation: &Situation<'_>) -> impl Iterator<Item = String> + use<> {
    let numbered = (2..=situation.grid.rows.len()).map(|number| format!("sample-{number}.txt"));
    ["notes.txt", "sample.txt"].map(str::to_owned).into_iter().chain(numbered)
}

fn write(file: &str, text: &str, placement: Placement) -> Command {
    Command::Write { file: file.to_owned(), content: Content::new(text.as_bytes()), placement }
}

pub(crate) fn two_writes(file: &str) -> [Command; 2] {
    LATER_TEXTS.map(|text| write(file, text, Placement::EveryServer))
}

/// A write that changes the sample's text.
pub(super) fn change(row: &FileRow) -> Command {
    let [first, second] = LATER_TEXTS;
    let has_first = row.contents().any(|content| content.bytes() == first.as_bytes());
    write(&row.name, if has_first { second } else { first }, Placement::EveryServer)
}

pub(crate) fn is_sample_text(content: &Content) -> bool {
    LATER_TEXTS.iter().chain([&SAMPLE_TEXT]).any(|text| content.bytes() == text.as_bytes())
}

/// The sample, if the cluster has one.
pub(super) fn row<'a>(situation: &Situation<'a>) -> Option<&'a FileRow> {
    let is_visitors = |row: &FileRow| {
        given(situation.session).any(|command| matches!(command, Command::Write { file, content, .. } if *file == row.name && !is_sample_text(content)))
    };
    let mut rows = names(situation).filter_map(|name| situation.grid.row(&name));
    rows.find(|row| {
        row.exists() && !matches!(row.status, Status::WriteLost | Status::NotAcknowledged) && !is_visitors(row)
    })
}

/// Offers to write a new sample.
pub(super) fn create(situation: &Situation<'_>) -> Advice {
    let name = names(situation).find(|name| situation.grid.row(name).is_none()).unwrap_or_default();
    let command = write(&name, SAMPLE_TEXT, Placement::EveryServer.adjustable());
    let reason = "This step needs a sample file.";
    match situation.grid.limit(&command) {
        Some(limit) => Advice::hint(limit).after(reason),
        None => Advice::offer(reason, format!("Write {name}"), command),
    }
}
