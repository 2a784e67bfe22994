//! Grades as CSV: a row for each student and a column for each criterion.

use anyhow::Result;
use replicarium_engine::text::visible;

use super::Class;
use crate::results::Points;

/// Excel reads a CSV file as UTF-8 only if it begins with this.
pub const BYTE_ORDER_MARK: &str = "\u{feff}";

pub fn csv(class: &Class<'_>) -> Result<String> {
    let ids: Vec<&str> = class.criteria().into_iter().map(|(id, _)| id).collect();
    // A criterion's ID has no underscore, so it can't be the name of one of the last columns.
    let last =
        ["error", "notes", "student_name", "student_id", "student_email", "submission_status", "submission_tries"];
    let header = [&["submission", "name", "seed", "score", "maximum", "passed"], ids.as_slice(), &last].concat();
    let mut records = vec![header.into_iter().map(str::to_owned).collect()];
    // An earlier revision may have another maximum.
    let maximum = Points::whole(class.exercise.maximum());
    for row in class.rows {
        let mut record = vec![row.file.clone(), row.typed_name().to_owned()];
        if let Some(grade) = &row.grade {
            let scaled = |points: u32| row.scaled(Points::whole(points), maximum).to_string();
            let score = |id: &&str| grade.criteria.iter().find(|one| one.id == *id).map(|one| scaled(one.score));
            record.push(grade.seed.clone());
            record.extend([scaled(grade.score), maximum.to_string(), grade.passed.to_string()]);
            record.extend(ids.iter().map(|id| score(id).unwrap_or_default()));
        }
        record.resize(6 + ids.len(), String::new());
        let student = &row.student;
        let notes = row.all_notes().collect::<Vec<_>>().join(" ");
        let problem = row.problem().unwrap_or_default();
        let tries = row.tries.map_or_default(|tries| tries.to_string());
        let rest = [problem, &notes, &student.name, row.student_id(), &student.email, row.status.into(), &tries];
        record.extend(rest.map(str::to_owned));
        records.push(record);
    }
    write(&records)
}

/// The records as CSV in which no cell is a formula.
pub(super) fn write(records: &[Vec<String>]) -> Result<String> {
    // The writer puts quotes around any cell that contains its comment character.
    let mut writer = csv::WriterBuilder::new().comment(Some(b';')).from_writer(Vec::new());
    for record in records {
        writer.write_record(record.iter().map(|cell| without_formulas(cell)))?;
    }
    Ok(String::from_utf8(writer.into_inner()?)?)
}

/// Puts an apostrophe before anything that would start a formula. A spreadsheet that splits at semicolons ignores
/// quotes in the middle of its cell, so each semicolon may start a cell too.
fn without_formulas(cell: &str) -> String {
    let cell = visible(cell);
    let pieces = cell.split(';').map(|piece| {
        let start = piece.trim_start_matches(|letter: char| letter.is_whitespace() || letter == '"');
        let is_formula = start.starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠']);
        if is_formula { format!("'{piece}") } else { piece.to_owned() }
    });
    pieces.collect::<Vec<_>>().join(";")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_cell_is_a_formula_with_commas_or_semicolons() {
        let cells = ["=1+1", " -2", "x;=1+1", "x;\"@a", "x\t=1\n=2", "Sample-Smith, Zoë"].map(str::to_owned);
        let expected = "'=1+1,' -2,\"x;'=1+1\",\"x;'\"\"@a\",x\\t=1\\n=2,\"Sample-Smith, Zoë\"\n";
        assert_eq!(write(&[cells.to_vec()]).unwrap(), expected);
    }
}
