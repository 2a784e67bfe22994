//! The language of a Moodle grading worksheet. Moodle reads an upload only in the language of the download.

use std::collections::BTreeMap;

use super::names;

/// Only a worksheet has this column.
const LAST_MODIFIED: &str = "Last modified (grade)";
const IDENTIFIER: &str = "Identifier";

/// Each English heading, with its German, French and Spanish forms as [`names::key`] writes them.
const HEADINGS: [(&str, &str); 12] = [
    (IDENTIFIER, "id identifiant identificador"),
    ("Full name", "vollstandigername nomcomplet nombrecompleto"),
    ("Email address", "emailadresse adressedecourriel direcciondecorreo direccionemail"),
    ("ID number", "idnummer numerodidentification numerodeid"),
    ("Username", "anmeldename nomdutilisateur nombredeusuario"),
    ("Status", "statut estado estatus"),
    ("Group", "gruppe groupe grupo"),
    ("Grade", "bewertung note calificacion"),
    ("Maximum Grade", "bestwertung notemaximale calificacionmaxima"),
    ("Scale", "skala bareme escala"),
    (LAST_MODIFIED, "zuletztgeandertbewertung dernieremodificationnote ultimamodificacioncalificacion"),
    ("Feedback comments", "feedbackalskommentar feedbackparcommentaires comentariosderetroalimentacion"),
];
const LATE: [&str; 4] = ["late", "spat", "retard", "despues"];
const DRAFT: [&str; 8] =
    ["draft", "reopened", "entwurf", "erneutgeoffnet", "brouillon", "rouvert", "borrador", "reabierto"];
const NO_SUBMISSION: [&str; 5] = ["nosubmission", "keineabgabe", "pasdetravailremis", "sinentrega", "sinenvio"];

pub fn is_worksheet_header(line: &str) -> bool {
    line.split(',').any(|cell| cell.trim_matches('"') == LAST_MODIFIED || english(cell) == Some(LAST_MODIFIED))
}

/// How a worksheet spells its headings and identifiers.
#[derive(Debug)]
pub struct Wording {
    /// By their English forms.
    headings: BTreeMap<&'static str, String>,
    /// The text before a participant's number.
    pub participant: String,
}

impl Default for Wording {
    fn default() -> Self {
        Self { headings: BTreeMap::new(), participant: "Participant ".to_owned() }
    }
}

impl Wording {
    /// English, unless these are the first rows of a worksheet in another known language.
    pub(super) fn new(header: &[String], first_row: &[String]) -> Self {
        let headings: BTreeMap<_, _> = header.iter().filter_map(|cell| Some((english(cell)?, cell.clone()))).collect();
        let column = header.iter().position(|cell| english(cell) == Some(IDENTIFIER));
        match column.and_then(|column| first_row.get(column)) {
            Some(identifier) if headings.contains_key(LAST_MODIFIED) => {
                let participant = identifier.trim_end_matches(|letter: char| letter.is_ascii_digit()).to_owned();
                Self { headings, participant }
            }
            _ => Self::default(),
        }
    }

    pub fn heading<'a>(&'a self, english: &'a str) -> &'a str {
        self.headings.get(english).map_or(english, String::as_str)
    }

    pub(super) fn in_english<'a>(&self, heading: &'a str) -> &'a str {
        self.headings.iter().find(|(_, own)| *own == heading).map_or(heading, |(english, _)| english)
    }
}

fn english(heading: &str) -> Option<&'static str> {
    let key = names::key(heading);
    HEADINGS.iter().find(|(_, forms)| forms.split(' ').any(|form| form == key)).map(|(english, _)| *english)
}

/// Moodle joins several facts in a status, as in "Submitted for grading - 2 days late - Graded".
pub fn is_late(status: &str) -> bool {
    names::words(status).iter().any(|word| LATE.contains(&word.as_str()))
}

pub fn is_draft(status: &str) -> bool {
    begins_with(status, &DRAFT)
}

pub fn has_no_submission(status: &str) -> bool {
    begins_with(status, &NO_SUBMISSION)
}

fn begins_with(status: &str, beginnings: &[&str]) -> bool {
    let key = names::key(status);
    beginnings.iter().any(|beginning| key.starts_with(beginning))
}
