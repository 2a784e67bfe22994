//! Grades for a terminal.

use replicarium_engine::text::visible;
use unicode_width::UnicodeWidthStr as _;

use super::{Class, points, summary};
use crate::results::Row;
use crate::text::{Lines, count};

/// One student in full, or a line for each of many.
pub fn table(class: &Class<'_>) -> String {
    let exercise = class.exercise;
    let mut lines = Lines::default();
    lines.add(format_args!("{} ({}), {}", exercise.title, exercise.id, count(exercise.maximum() as usize, "point")));
    lines.add("");
    if let [row] = class.rows {
        in_full(row, &mut lines);
        return lines.finish();
    }
    let header = ["submission", "name", "points", "notes"].map(str::to_owned);
    let cells: Vec<Vec<String>> = [header].into_iter().chain(class.rows.iter().map(cells)).map(Vec::from).collect();
    align(&cells, &mut lines);
    lines.add("");
    lines.add(summary(class.rows, "passed"));
    lines.finish()
}

/// Adds rows of equal length, padded into columns.
pub(super) fn align(rows: &[Vec<String>], lines: &mut Lines) {
    let width = |cell: &str| visible(cell).width();
    let widest = |column: usize| rows.iter().map(|row| width(&row[column])).max().unwrap_or_default();
    let widths: Vec<usize> = (0..rows.first().map_or(0, Vec::len)).map(widest).collect();
    for row in rows {
        let padded = row.iter().zip(&widths).map(|(cell, widest)| cell.clone() + &" ".repeat(widest + 2 - width(cell)));
        lines.add(padded.collect::<String>().trim_end());
    }
}

fn cells(row: &Row) -> [String; 4] {
    let missed: Vec<&str> = row.missed().map(|criterion| criterion.id.as_str()).collect();
    let missed = (!missed.is_empty()).then(|| format!("Missed: {}.", missed.join(", ")));
    let problem = row.problem().map(|problem| format!("{}.", problem.trim_end_matches('.')));
    let notes: Vec<&str> = problem.iter().chain(&missed).map(String::as_str).chain(row.all_notes()).collect();
    [row.file.as_str(), row.unique_name(), &points(row), &notes.join(" ")].map(str::to_owned)
}

fn in_full(row: &Row, lines: &mut Lines) {
    match &row.grade {
        None => lines.add(format_args!("not graded: {}", row.problem().unwrap_or_default())),
        Some(grade) => match &grade.refusal {
            Some(refusal) => lines.add(refusal),
            None => {
                for criterion in &grade.criteria {
                    let mark = if criterion.passed { "met" } else { "missed" };
                    lines
                        .add(format_args!("{mark}, {} of {}: {}", criterion.score, criterion.maximum, criterion.title));
                    lines.add(format_args!("    {}", criterion.feedback));
                }
            }
        },
    }
    for note in row.all_notes() {
        lines.add(note);
    }
    if let Some(grade) = &row.grade {
        let passed = if grade.passed { "passed" } else { "not passed" };
        lines.add("");
        lines.add(format_args!("{} of {} points: {passed} (seed {})", grade.score, grade.maximum, grade.seed));
    }
}
