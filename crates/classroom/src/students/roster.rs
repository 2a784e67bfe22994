//! The list of students: a Moodle grading worksheet, a Canvas gradebook or group set, or any CSV with a header.

use std::collections::BTreeMap;

use anyhow::{Context as _, Result, bail, ensure};
use replicarium_engine::text::quoted;
use replicarium_scenario::decode_text;
use unicode_normalization::UnicodeNormalization as _;

use super::worksheet::{self, Wording};
use super::{Student, names};
use crate::text::{is_number, list};

pub const ROSTER_SIZE_LIMIT_BYTES: usize = 16 << 20;
const STUDENTS_LIMIT: usize = 20_000;
/// How many rows are searched for the header.
const HEADER_ROWS: usize = 20;
/// How the summary rows of a spreadsheet begin, as [`names::key`] writes it.
const SUMMARIES: [&str; 5] = ["total", "totals", "subtotal", "grandtotal", "average"];

#[derive(Clone, Copy, PartialEq, Eq)]
enum Column {
    Name,
    FirstName,
    LastName,
    Id,
    Identifier,
    SisId,
    Email,
    Login,
    Section,
    Maximum,
}

/// The headings of each column, as [`names::key`] writes them.
const HEADINGS: [(Column, &str); 10] = [
    (Column::Name, "name fullname student studentname vollstandigername nomcomplet nombrecompleto"),
    (Column::FirstName, "firstname givenname vorname prenom nombre"),
    (Column::LastName, "lastname surname familyname nachname nom nomdefamille apellido apellidos"),
    (Column::Id, "id studentid userid sid studentnumber matrikelnummer"),
    (Column::Identifier, "identifier"),
    (Column::SisId, "sisuserid idnumber"),
    (Column::Email, "email emailaddress mail emailadresse adressedecourriel courriel direcciondecorreo"),
    (Column::Login, "login loginid sisloginid username"),
    (Column::Section, "section"),
    (Column::Maximum, "maximumgrade"),
];

#[derive(Debug, Default)]
pub struct Roster {
    pub students: Vec<Student>,
    /// One for each student, in the same order.
    pub enrollments: Vec<Enrollment>,
    /// The `Maximum Grade` of a Moodle worksheet.
    pub maximum: Option<String>,
    /// The grades of the `Scale` that a Moodle worksheet has instead of a maximum, separated by commas.
    pub scale: Option<String>,
    /// The columns of a Canvas gradebook.
    pub assignments: Vec<CanvasAssignment>,
    /// The cells of each student's row.
    rows: Vec<Vec<String>>,
    pub wording: Wording,
    /// What the teacher should check in the file.
    pub notes: Vec<String>,
}

#[derive(Debug)]
pub struct CanvasAssignment {
    pub column: usize,
    /// The name and the ID, as in `Week 3 (417)`.
    pub heading: String,
    /// Its `Points Possible`.
    pub points: String,
}

impl CanvasAssignment {
    /// An assignment for extra credit is out of 0.
    pub fn has_points(&self) -> bool {
        self.points.contains(|letter| matches!(letter, '1'..='9'))
    }

    fn has_name(&self, name: &str) -> bool {
        let title = self.heading.rsplit_once(" (").map_or(self.heading.as_str(), |(title, _)| title);
        self.heading == name || title.to_lowercase() == name.to_lowercase()
    }
}

/// What the roster says about a student's part in the assignment.
#[derive(Debug)]
pub struct Enrollment {
    pub group: String,
    /// Canvas's ID of the group.
    group_id: String,
    pub is_late: bool,
    pub has_no_submission: bool,
    /// Whether the student has uploaded files in Moodle, but has not submitted them.
    pub is_draft: bool,
}

impl Enrollment {
    /// What the members of one group have in common.
    pub fn group_key(&self) -> &str {
        if self.group_id.is_empty() { &self.group } else { &self.group_id }
    }
}

struct Record {
    line: usize,
    cells: Vec<String>,
}

struct Header<'a> {
    cells: &'a [String],
    keys: Vec<String>,
    columns: Vec<Option<Column>>,
    wording: Wording,
}

impl Roster {
    pub fn read(file: &str, bytes: &[u8]) -> Result<Self> {
        let text =
            decode_text(file, bytes).map_err(|error| anyhow::anyhow!("{error}, which Excel calls “CSV UTF-8”"))?;
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        let (delimiter, at) = find_header(&text).with_context(|| {
            format!(
                "{file} has no header row; begin the roster with the names of its columns, such as name,id,email, \
                 or download Moodle's worksheet in English"
            )
        })?;
        let records = records(&text, delimiter, at + STUDENTS_LIMIT + HEADER_ROWS);
        let first_row = records.get(at + 1).map_or_default(|record| record.cells.as_slice());
        let header = Header::new(&records[at].cells, first_row);
        header.check().with_context(|| format!("{file}, line {}", records[at].line))?;
        let mut roster = Self::default();
        let mut seen: BTreeMap<(&str, String), usize> = BTreeMap::new();
        let mut groups: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for record in roster.without_markdown(file, &records, at) {
            let place = || format!("{file}, line {}", record.line);
            if record.cells.iter().any(|cell| cell == "Points Possible") {
                let columns = header.cells.iter().cloned().zip(record.cells.iter().cloned()).enumerate();
                roster.assignments =
                    columns.map(|(column, (heading, points))| CanvasAssignment { column, heading, points }).collect();
                continue;
            }
            if let Some(label) = record.summary_label() {
                roster.notes.push(format!("{}: skipped the row {}, which is not a student", place(), quoted(label)));
                continue;
            }
            let Some(student) = header.student(&record.cells).with_context(place)? else { continue };
            let ids = [("ID", &student.id), ("email", &student.email), ("platform ID", &student.moodle_id)];
            for (kind, id) in ids.into_iter().chain([("platform ID", &student.canvas_id)]).filter(|id| !id.1.is_empty())
            {
                if let Some(line) = seen.insert((kind, id.to_lowercase()), record.line) {
                    bail!("{}: the {kind} {} is also in line {line}; list each student once", place(), quoted(id));
                }
            }
            let maximum = header.cell(&record.cells, Column::Maximum);
            roster.maximum =
                roster.maximum.or_else(|| (!maximum.is_empty()).then(|| without_extra_zeros(maximum).to_owned()));
            let scale = header.extra(&record.cells, &["scale"]);
            if roster.scale.is_none() && !scale.is_empty() && !student.moodle_id.is_empty() {
                roster.scale = Some(scale.lines().map(str::trim).collect::<Vec<_>>().join(", "));
            }
            let enrollment = header.enrollment(&record.cells, &student);
            let spellings = groups.entry(enrollment.group.nfkc().collect()).or_default();
            let spelling: String = enrollment.group.nfc().collect();
            if !spellings.contains(&spelling) {
                roster.notes.extend(spellings.first().map(|other| {
                    format!(
                        "{}: the group {} differs from {} only in the form of its characters, such as full-width \
                         letters; if they are one group, spell them alike",
                        place(),
                        quoted(&spelling),
                        quoted(other)
                    )
                }));
                spellings.push(spelling);
            }
            roster.enrollments.push(enrollment);
            roster.students.push(student);
            roster.rows.push(record.cells.clone());
        }
        ensure!(!roster.students.is_empty(), "{file} lists no students below its header");
        let is_cut_off = records.len() == at + STUDENTS_LIMIT + HEADER_ROWS;
        ensure!(
            !is_cut_off && roster.students.len() <= STUDENTS_LIMIT,
            "{file} lists more than {STUDENTS_LIMIT} students, the limit"
        );
        Ok(Self { wording: header.wording, ..roster })
    }

    pub fn is_worksheet(&self) -> bool {
        self.students.iter().any(|student| !student.moodle_id.is_empty())
    }

    /// The assignment of this name in a Canvas gradebook.
    pub fn assignment(&self, name: &str) -> Result<Option<&CanvasAssignment>> {
        let found: Vec<_> = self.assignments.iter().filter(|assignment| assignment.has_name(name)).collect();
        let headings: Vec<String> = found.iter().map(|assignment| quoted(&assignment.heading)).collect();
        ensure!(found.len() <= 1, "the roster has the assignments {}; choose one with --assignment", list(&headings));
        Ok(found.first().copied())
    }

    /// A student's cell in a column, unless it is empty.
    pub fn cell(&self, line: usize, column: usize) -> Option<&str> {
        self.rows[line].get(column).map(String::as_str).filter(|cell| !cell.is_empty())
    }

    /// The rows below the header. If the header is in a Markdown code block, only those in code blocks count.
    fn without_markdown<'a>(&mut self, file: &str, records: &'a [Record], header: usize) -> Vec<&'a Record> {
        let is_fenced = records[..header].iter().filter(|record| record.is_fence()).count() % 2 == 1;
        let mut is_outside = false;
        let mut rows = Vec::new();
        for record in &records[header + 1..] {
            if record.is_fence() {
                is_outside = is_fenced && !is_outside;
            } else if is_outside {
                self.notes.push(format!("{file}, line {}: skipped the text outside the code block", record.line));
            } else if !record.is_rule() {
                rows.push(record);
            }
        }
        rows
    }
}

impl Record {
    fn is_fence(&self) -> bool {
        self.cells.first().is_some_and(|cell| cell.starts_with("```") || cell.starts_with("~~~"))
    }

    /// Whether it is a line such as `|---|---|`.
    fn is_rule(&self) -> bool {
        self.cells.iter().flat_map(|cell| cell.chars()).all(|letter| "-=:+ ".contains(letter))
    }

    /// The first cell of a row such as `Total,60`. A row with an email address is a student's, whatever the name.
    fn summary_label(&self) -> Option<&str> {
        let first = self.cells.iter().find(|cell| !cell.is_empty())?;
        let has_email = self.cells.iter().any(|cell| cell.contains('@'));
        (SUMMARIES.contains(&names::key(first).as_str()) && !has_email).then_some(first)
    }
}

/// Moodle writes up to five decimals and no thousands separator, so `100.000` is one hundred.
fn without_extra_zeros(number: &str) -> &str {
    match number.split_once(['.', ',']) {
        Some((whole, fraction)) if is_number(fraction) && fraction.bytes().skip(2).all(|digit| digit == b'0') => {
            &number[..whole.len() + 1 + fraction.len().min(2)]
        }
        _ => number,
    }
}

/// The delimiter and the row with the most known headings.
fn find_header(text: &str) -> Option<(u8, usize)> {
    let mut best = (0, None);
    for delimiter in *b",;\t|" {
        for (index, record) in records(text, delimiter, HEADER_ROWS).iter().enumerate() {
            let known = Header::new(&record.cells, &record.cells).columns.iter().flatten().count();
            if known > best.0 {
                best = (known, Some((delimiter, index)));
            }
        }
    }
    best.1
}

/// The first rows that are not blank, with their cells trimmed.
fn records(text: &str, delimiter: u8, limit: usize) -> Vec<Record> {
    let mut builder = csv::ReaderBuilder::new();
    let reader = builder.delimiter(delimiter).has_headers(false).flexible(true).from_reader(text.as_bytes());
    // With flexible rows, reading valid UTF-8 from memory can't fail.
    let records = reader.into_records().flatten().map(|record| {
        // The position is that of the blank lines before the row, if there are any.
        let (line, byte) = record.position().map_or((0, 0), |position| (position.line(), position.byte()));
        let [line, byte] = [line, byte].map(|number| usize::try_from(number).unwrap_or_default());
        let blank = text.as_bytes().iter().skip(byte).take_while(|byte| **byte == b'\n').count();
        Record { line: line + blank, cells: record.iter().map(clean).collect() }
    });
    records.filter(|record| record.cells.iter().any(|cell| !cell.is_empty())).take(limit).collect()
}

/// A cell without padding, and without the quotes that remain after a padded delimiter or in Excel's `="007"`.
fn clean(cell: &str) -> String {
    let cell = cell.trim_matches(|letter: char| letter.is_whitespace() || matches!(letter, '\u{200b}' | '\u{feff}'));
    let quoted = cell.strip_prefix('=').unwrap_or(cell).strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
    quoted.unwrap_or(cell).to_owned()
}

impl<'a> Header<'a> {
    fn new(cells: &'a [String], first_row: &[String]) -> Self {
        let wording = Wording::new(cells, first_row);
        let keys: Vec<String> = cells.iter().map(|cell| names::key(wording.in_english(cell))).collect();
        let column = |key: &String| {
            HEADINGS.iter().find(|(_, headings)| headings.split(' ').any(|known| known == key)).map(|known| known.0)
        };
        Self { cells, columns: keys.iter().map(column).collect(), keys, wording }
    }

    fn check(&self) -> Result<()> {
        for (index, column) in self.columns.iter().enumerate().filter(|(_, column)| column.is_some()) {
            if let Some(earlier) = self.columns[..index].iter().position(|earlier| earlier == column) {
                let first = quoted(&self.cells[earlier]);
                let second = quoted(&self.cells[index]);
                bail!("the columns {first} and {second} mean the same; rename or remove one of them");
            }
        }
        Ok(())
    }

    fn cell<'b>(&self, cells: &'b [String], column: Column) -> &'b str {
        let index = self.columns.iter().position(|known| *known == Some(column));
        index.and_then(|index| cells.get(index)).map_or("", String::as_str)
    }

    /// The cell below the first of these headings that exists. Such columns don't identify a header, and may repeat.
    fn extra<'b>(&self, cells: &'b [String], headings: &[&str]) -> &'b str {
        let index = headings.iter().find_map(|heading| self.keys.iter().position(|key| key == heading));
        index.and_then(|index| cells.get(index)).map_or("", String::as_str)
    }

    fn enrollment(&self, cells: &[String], student: &Student) -> Enrollment {
        let status = if student.moodle_id.is_empty() { "" } else { self.extra(cells, &["status"]) };
        Enrollment {
            group: self.extra(cells, &["groupname", "group"]).to_owned(),
            group_id: self.extra(cells, &["canvasgroupid"]).to_owned(),
            is_late: worksheet::is_late(status),
            is_draft: worksheet::is_draft(status),
            has_no_submission: worksheet::has_no_submission(status),
        }
    }

    fn is_canvas(&self) -> bool {
        let has = |heading: &str| self.cells.iter().any(|cell| cell == heading);
        (has("Student") || has("LastName")) && has("ID") && has("Section")
    }

    /// The student in a row. None for a repeated header, and for a row that has only other columns filled in.
    fn student(&self, cells: &[String]) -> Result<Option<Student>> {
        if cells == self.cells {
            return Ok(None);
        }
        ensure!(
            cells.iter().skip(self.cells.len()).all(String::is_empty),
            "the row has more cells than the header; put quotes around a cell that contains the delimiter"
        );
        for (cell, _) in cells.iter().zip(&self.columns).filter(|(_, column)| column.is_some()) {
            ensure!(!cell.contains('\n'), "{} spans several lines; check for a missing quote", quoted(cell));
            let is_rounded = cell
                .split_once("E+")
                .is_some_and(|(digits, power)| is_number(&digits.replace(['.', ','], "")) && is_number(power));
            ensure!(!is_rounded, "a spreadsheet has rounded {}; format the column as text", quoted(cell));
        }
        // Data tools write the ID 17 as 17.0.
        let plain = |cell: &str| cell.strip_suffix(".0").filter(|whole| is_number(whole)).unwrap_or(cell).to_owned();
        let cell = |column| plain(self.cell(cells, column));
        let either = |first: String, second: String| if first.is_empty() { second } else { first };
        let first = cell(Column::FirstName);
        let last = cell(Column::LastName);
        let name = cell(Column::Name);
        // Beside a column of first names, "Name" may be the family name.
        let last = either(last, if name.contains(&first) { String::new() } else { name.clone() });
        let name = if first.is_empty() || last.is_empty() {
            either(name, either(first, last))
        } else {
            format!("{first} {last}")
        };
        let mut student = Student {
            name,
            id: cell(Column::SisId),
            email: cell(Column::Email),
            login: cell(Column::Login),
            section: either(cell(Column::Section), plain(self.extra(cells, &["sections"]))),
            canvas_id: plain(self.extra(cells, &["canvasuserid"])),
            ..Student::default()
        };
        let id = cell(Column::Id);
        let identifier = cell(Column::Identifier);
        match identifier.strip_prefix(self.wording.participant.trim_end()).map(str::trim) {
            Some(number) if is_number(number) => number.clone_into(&mut student.moodle_id),
            _ => student.id = either(student.id, identifier),
        }
        if self.is_canvas() {
            student.canvas_id = id;
        } else {
            student.id = either(student.id, id);
        }
        let id = &student.canvas_id;
        ensure!(id.is_empty() || is_number(id), "the Canvas ID {} is not a whole number", quoted(id));
        Ok((!student.label().is_empty()).then_some(student))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<Roster> {
        Roster::read("roster.csv", text.as_bytes())
    }

    #[test]
    fn a_roster_reads_the_same_however_it_is_saved() {
        let expected = [Student { name: "Zoë Sample".into(), id: "007".into(), ..Student::default() }];
        for text in [
            "name,id\nZoë Sample,007\n",
            "name,id\nZoë Sample,007.0\n",
            "\u{feff}sep=;\r\nClass list;;\r\n\r\nStudent ID;Full Name;\r\n007;Zoë Sample;\r\n;;\r\n",
            "First name\tLast name\tID number\rZoë\tSample\t=\"007\"",
            "Name, Vorname, Matrikelnummer\nSample, \"Zoë\", 007\nName, Vorname, Matrikelnummer\n",
        ] {
            assert_eq!(read(text).unwrap().students, expected, "{text:?}");
        }
        let error = Roster::read("roster.csv", b"name,id\nZo\xeb Sample,007").err().unwrap().to_string();
        assert!(error.contains("line 2") && error.contains("CSV UTF-8"), "{error}");
    }

    #[test]
    fn an_ambiguous_roster_is_refused_with_the_line() {
        for (text, message) in [
            ("Zoë Sample,007\n", "has no header row"),
            ("name,id\n", "lists no students"),
            ("name,id\nA,1\n\nB,1\n", "line 4: the ID \"1\" is also in line 2"),
            ("name,id\nSample, Zoë,1\n", "line 2: the row has more cells"),
            ("name,id\n\"A,1\nB,2\n", "line 2: \"A,1\\nB,2\" spans several lines"),
            ("name,id\nA,1.23E+11\n", "line 2: a spreadsheet has rounded"),
            ("name,id,student id\nA,1,2\n", "line 1: the columns \"id\" and \"student id\""),
            (&format!("name\n{}", "A\n".repeat(STUDENTS_LIMIT + 1)), "more than 20000 students"),
        ] {
            let error = format!("{:#}", read(text).unwrap_err());
            assert!(error.contains(message), "{error}");
        }
    }
}
