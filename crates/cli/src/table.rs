//! Plain-text tables with columns as narrow as possible.

use comfy_table::{Table, presets};
use replicarium_engine::text::visible;
use replicarium_report::{LedgerReport, NameReport};

use crate::lines::Lines;

/// A table with a heading for each column.
pub fn table(headings: &[&str], rows: impl IntoIterator<Item = Vec<String>>) -> Lines {
    let mut table = Table::new();
    table.load_style(presets::NOTHING).set_header(headings.iter().copied());
    for row in rows {
        // Escape before the layout, so that each cell is one line and its width is right.
        table.add_row(row.iter().map(|cell| visible(cell).into_owned()).collect::<Vec<_>>());
    }
    finish(table)
}

/// A table without headings.
pub fn rows(rows: impl IntoIterator<Item = Vec<String>>) -> Lines {
    let mut table = Table::new();
    table.load_style(presets::NOTHING);
    for row in rows {
        table.add_row(row.iter().map(|cell| visible(cell).into_owned()).collect::<Vec<_>>());
    }
    finish(table)
}

/// Labels and values, one pair a line.
pub fn pairs(rows: impl IntoIterator<Item = (String, String)>) -> Lines {
    let mut table = Table::new();
    table.load_style(presets::NOTHING);
    for (label, value) in rows {
        table.add_row([visible(&label), visible(&value)]);
    }
    finish(table)
}

/// The survival ledger.
pub fn ledger(ledger: &LedgerReport, names: &[NameReport]) -> Lines {
    let name = |id: &String| names.iter().find(|one| one.id == *id).map_or(id, |one| &one.name).clone();
    let rows = ledger.rows.iter().map(|row| {
        let copies: Vec<String> =
            row.copies.iter().map(|copy| format!("{} {}", name(&copy.server), copy.health.as_str())).collect();
        let acknowledged = row.acknowledged.map_or_else(|| "none".to_owned(), |version| format!("v{version}"));
        let [intact, reachable] = [row.intact, row.reachable].map(|is| if is { "yes" } else { "no" }.to_owned());
        let verdict = row.verdict.as_str().to_owned();
        vec![row.file.clone(), verdict, intact, reachable, acknowledged, copies.join(", "), row.reason.clone()]
    });
    table(&["file", "verdict", "intact", "reachable", "acknowledged", "copies", "reason"], rows)
}

fn finish(mut table: Table) -> Lines {
    for column in table.column_iter_mut() {
        column.set_padding((0, 2));
    }
    let mut lines = Lines::default();
    for line in table.lines() {
        lines.add(line.trim_end());
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_as_wide_as_their_widest_cell() {
        let rows = [vec!["notes.txt".to_owned(), "safe".to_owned()], vec!["a".to_owned(), "lost".to_owned()]];
        let laid_out = table(&["file", "verdict"], rows);
        assert_eq!(laid_out.as_str(), "file       verdict\nnotes.txt  safe\na          lost\n");
    }

    #[test]
    fn control_characters_in_a_cell_are_escaped() {
        let laid_out = pairs([("a\u{1b}\nb".to_owned(), "c".to_owned())]);
        assert_eq!(laid_out.as_str(), "a\\u{1b}\\nb  c\n");
    }
}
