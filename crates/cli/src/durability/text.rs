//! The report as text and as CSV.

use anyhow::Result;
use replicarium_durability::{Point, Report, format};

use super::flags::flag;
use crate::lines::Lines;
use crate::table;

pub fn lines(report: &Report) -> Lines {
    let Report { summary, any_loss, textbook, .. } = report;
    let mut lines = Lines::default();
    lines.add(format_args!("Durability of {}", summary.design));
    lines.blank();
    lines.add(&summary.sentence);
    if let Some(goal) = &report.goal {
        lines.add(&goal.sentence);
    }
    lines.blank();
    lines.append(&table::pairs(summary.rows(Some(any_loss))));

    lines.blank();
    let headings = ["design", "storage", "per TB a year", "nines", "if independent", "nines of availability"];
    lines.append(&table::table(&headings, report.designs.iter().map(design_row)));

    if summary.file_loss <= summary.independent_file_loss {
        lines.head("Yearly chance of losing a given file, by method:");
        let methods = [
            ("Markov chain, parallel repairs (used above)", textbook.parallel_chain),
            ("Markov chain, one repair at a time", textbook.serial_chain),
            ("Closed formula", textbook.closed_formula),
            ("Fixed windows (Backblaze)", textbook.fixed_windows),
        ];
        lines.append(&table::pairs(methods.map(|(name, chance)| (format!("  {name}"), format::probability(chance)))));
    }

    lines.head("Inputs:");
    let inputs = report.inputs.iter();
    lines.append(&table::rows(
        inputs.map(|input| vec![format!("  {}", flag(&input.name)), input.value.clone(), input.source.clone()]),
    ));
    if !summary.notes.is_empty() {
        lines.head("Notes:");
        for note in &summary.notes {
            lines.add(format_args!("  {note}"));
        }
    }
    lines
}

fn design_row(point: &Point) -> Vec<String> {
    let mut row =
        vec![point.design.to_string(), format!("{:.2}×", point.overhead), format::dollars(point.price_per_terabyte)];
    row.extend([point.nines, point.independent_nines, point.availability_nines].map(|nines| format!("{nines:.1}")));
    row
}

/// A header, and a row for each design.
pub fn csv(report: &Report) -> Result<String> {
    let mut writer = csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(Vec::new());
    for (index, point) in report.designs.iter().enumerate() {
        let (names, values): (Vec<&str>, Vec<String>) = cells(report, point).into_iter().unzip();
        if index == 0 {
            writer.write_record(names)?;
        }
        writer.write_record(values)?;
    }
    Ok(String::from_utf8(writer.into_inner()?)?)
}

fn cells(report: &Report, point: &Point) -> Vec<(&'static str, String)> {
    let Report { summary, any_loss, goal, .. } = report;
    let number = |value: f64| format!("{value:?}");
    let if_current = |value: String| if point.is_current { value } else { String::new() };
    vec![
        ("design", point.design.to_string()),
        ("data", point.design.data.to_string()),
        ("parity", point.design.parity.to_string()),
        ("is_current", point.is_current.to_string()),
        ("meets_goal", goal.as_ref().map_or_default(|goal| goal.target.is_met_by(point).to_string())),
        ("overhead", number(point.overhead)),
        ("price_per_terabyte", number(point.price_per_terabyte)),
        ("file_loss", number(point.file_loss)),
        ("nines", number(point.nines)),
        ("independent_file_loss", number(point.independent_file_loss)),
        ("independent_nines", number(point.independent_nines)),
        ("availability_nines", number(point.availability_nines)),
        ("bytes_lost", if_current(number(summary.bytes_lost))),
        ("repair_bytes", if_current(number(summary.cost.repair_bytes))),
        ("any_loss", if_current(any_loss.probability.map_or_default(number))),
        ("any_loss_low", if_current(number(any_loss.low))),
        ("any_loss_high", if_current(number(any_loss.high))),
        ("any_loss_converged", if_current(any_loss.is_converged.to_string())),
    ]
}
