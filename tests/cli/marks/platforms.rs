//! Small models of the imports of Canvas and Moodle. They panic where the platform would refuse or skip something.

use std::collections::BTreeMap;

use super::class::Student;

pub struct Table {
    header: Vec<String>,
    pub rows: Vec<Vec<String>>,
}

impl Table {
    pub fn read(text: &str) -> Self {
        let records = csv::ReaderBuilder::new().has_headers(false).from_reader(text.as_bytes()).into_records();
        let mut rows = records.map(|row| row.expect("all rows are equally long").iter().map(str::to_owned).collect());
        Self { header: rows.next().expect("there is a header"), rows: rows.collect() }
    }

    pub fn column(&self, heading: &str) -> usize {
        self.header.iter().position(|cell| cell == heading).unwrap_or_else(|| panic!("no column {heading}"))
    }
}

pub fn number(cell: &str) -> f64 {
    cell.parse().unwrap_or_else(|_| panic!("{cell:?} is not a number"))
}

/// A course's gradebook.
pub struct Canvas {
    /// The possible points of each assignment, by a heading such as `Week 3 (417)`.
    pub assignments: BTreeMap<String, f64>,
}

impl Canvas {
    const COLUMNS: [&str; 5] = ["Student", "ID", "SIS User ID", "SIS Login ID", "Section"];

    pub fn export(&self, students: &[Student]) -> String {
        let mut header = Self::COLUMNS.map(str::to_owned).to_vec();
        header.extend(self.assignments.keys().cloned());
        let mut possible = vec!["    Points Possible,,,,".to_owned()];
        possible.extend(self.assignments.values().map(|points| format!("{points:.2}")));
        let mut lines = vec![header.join(","), possible.join(",")];
        let empty = ",".repeat(self.assignments.len());
        lines.extend(students.iter().map(|Student { id, name, .. }| format!("{name},{id},s{id},l{id},Lab{empty}")));
        lines.join("\n")
    }

    /// Each user's current score in percent.
    pub fn import(&self, text: &str) -> BTreeMap<u32, f64> {
        let table = Table::read(text);
        assert_eq!(table.header[..5], Self::COLUMNS);
        assert_eq!(table.rows[0][0].trim(), "Points Possible");
        let mut scores = BTreeMap::new();
        for row in &table.rows[1..] {
            let mut earned = 0.0;
            let mut possible = 0.0;
            for (column, heading) in table.header.iter().enumerate().skip(5) {
                assert!(!row[column].is_empty(), "an empty cell would erase a mark in {heading}");
                // Canvas computes the total itself.
                if heading != "Final Points" {
                    earned += number(&row[column]);
                    // An existing assignment keeps its maximum.
                    possible += self.assignments.get(heading).copied().unwrap_or(number(&table.rows[0][column]));
                }
            }
            let user = row[1].parse().expect("the row has a user's ID");
            assert!(scores.insert(user, 100.0 * earned / possible).is_none(), "{user} has two rows");
        }
        scores
    }
}

#[derive(Clone, Copy)]
pub struct Language {
    participant: &'static str,
    /// The identifier, the name, the grade, the maximum and the time of the grade.
    headings: [&'static str; 5],
}

pub const LANGUAGES: [Language; 4] = [
    Language {
        participant: "Participant ",
        headings: ["Identifier", "Full name", "Grade", "Maximum Grade", "Last modified (grade)"],
    },
    Language {
        participant: "Teilnehmer/in",
        headings: ["ID", "Vollständiger Name", "Bewertung", "Bestwertung", "Zuletzt geändert (Bewertung)"],
    },
    Language {
        participant: "Participant",
        headings: ["Identifiant", "Nom complet", "Note", "Note maximale", "Dernière modification (note)"],
    },
    Language {
        participant: "Participante ",
        headings: [
            "Identificador",
            "Nombre completo",
            "Calificación",
            "Calificación máxima",
            "Última modificación (calificación)",
        ],
    },
];

/// An assignment with a grading worksheet.
pub struct Moodle {
    pub language: Language,
    pub maximum: f64,
}

impl Moodle {
    pub fn export(&self, students: &[Student]) -> String {
        let Self { language: Language { participant, headings }, maximum } = self;
        let rows = students.iter().map(|Student { id, name, .. }| format!("{participant}{id},{name},,{maximum:.2},-"));
        [headings.join(",")].into_iter().chain(rows).collect::<Vec<_>>().join("\n")
    }

    /// Each participant's grade in percent. The file's own maximum is ignored.
    pub fn import(&self, text: &str) -> BTreeMap<u32, f64> {
        let table = Table::read(text);
        let [identifier, _, grade, _, _] = self.language.headings.map(|heading| table.column(heading));
        let mut grades = BTreeMap::new();
        for row in &table.rows {
            // Moodle cuts off as many bytes as its word for a participant has.
            let participant = row[identifier][self.language.participant.len()..].parse().expect("a number follows");
            let points = number(&row[grade]);
            assert!((0.0..=self.maximum).contains(&points), "{points} is out of range");
            assert!(grades.insert(participant, 100.0 * points / self.maximum).is_none(), "{participant} has two rows");
        }
        grades
    }
}
