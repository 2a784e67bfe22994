//! Writes the results in the format that the arguments ask for.

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use replicarium_engine::text::quoted;

use super::{Arguments, Format, LOCAL_SITE, recipients};
use crate::export::autograder::{self, Fields};
use crate::export::gradebook::{self, Assignment};
use crate::export::{Class, course, csv, html, junit, labels, table};
use crate::host::Host;
use crate::results::{Gradebook, Points, Row, Status};
use crate::students::{CanvasAssignment, Roster};
use crate::text::{count, json, list};

/// Canvas computes this column itself, so its import doesn't take it for one more assignment.
const CANVAS_TOTAL: &str = "Final Points";

pub enum Results<'a> {
    Exercise(Class<'a>),
    Course(Gradebook<'a>),
}

impl Results<'_> {
    /// Each student's overall result.
    pub fn rows(&self) -> &[Row] {
        match self {
            Self::Exercise(class) => class.rows,
            Self::Course(book) => &book.totals,
        }
    }

    fn id(&self) -> String {
        match self {
            Self::Exercise(class) => class.exercise.id.clone(),
            Self::Course(book) => book.id(),
        }
    }

    fn title(&self) -> &str {
        match self {
            Self::Exercise(class) => &class.exercise.title,
            Self::Course(book) => book.title,
        }
    }

    fn maximum(&self) -> u32 {
        match self {
            Self::Exercise(class) => class.exercise.maximum(),
            Self::Course(book) => book.maximum(),
        }
    }

    fn csv(&self) -> Result<String> {
        match self {
            Self::Exercise(class) => csv::csv(class),
            Self::Course(book) => course::csv(book),
        }
    }

    fn only_row(&self) -> Result<&Row> {
        self.rows().first().context("there is no submission")
    }
}

pub struct Exporter<'a> {
    pub host: &'a dyn Host,
    pub arguments: &'a Arguments,
    pub roster: Roster,
    pub fields: Fields,
    /// How many system files were ignored.
    pub ignored: usize,
}

impl Exporter<'_> {
    pub fn export(&self, results: &Results<'_>) -> Result<String> {
        let site = self.arguments.site.as_deref().unwrap_or(LOCAL_SITE);
        match (self.arguments.format, results) {
            (Format::Table, Results::Exercise(class)) => Ok(table::table(class)),
            (Format::Table, Results::Course(book)) => Ok(course::table(book)),
            (Format::Json, Results::Exercise(class)) => json(&class.rows),
            (Format::Json, Results::Course(book)) => course::json(book),
            (Format::Html, Results::Exercise(class)) => html::html(class, site, self.ignored),
            (Format::Html, Results::Course(book)) => course::html(book, site),
            (Format::Csv, _) => results.csv().inspect(|text| {
                if !text.is_ascii() {
                    self.host.note("Excel misreads accents in plain CSV; use --format excel to open the file there");
                }
            }),
            (Format::Excel, _) => Ok(csv::BYTE_ORDER_MARK.to_owned() + &results.csv()?),
            (Format::Moodle, _) => self.moodle(results),
            (Format::Canvas, _) => self.canvas(results),
            (Format::Junit, _) => junit::junit(&results.id(), results.rows()),
            (Format::Prairielearn, _) => json(&autograder::prairielearn(results.only_row()?)),
            (Format::Gradescope | Format::Classroom50, _) => self.with_score(results),
        }
    }

    fn moodle(&self, results: &Results<'_>) -> Result<String> {
        if let Some(scale) = &self.roster.scale {
            bail!(
                "the assignment uses the scale {}, so Moodle would skip grades in points; set its grade type to Point \
                 and download the worksheet again, or use --format csv and enter the grades yourself",
                quoted(scale)
            );
        }
        recipients::check_moodle(results.rows(), &self.roster)?;
        let listed = self.roster.maximum.as_deref().map(listed_points).transpose()?;
        if let Some((listed, asked)) = listed.zip(self.arguments.points) {
            ensure!(
                listed == asked,
                "the worksheet's assignment is out of {listed}, not {asked}; leave out --points, or change the maximum \
                 grade in Moodle and download the worksheet again"
            );
        }
        let points = listed.or(self.arguments.points).context(
            "the roster doesn't have the assignment's maximum grade; give the grading worksheet as --roster, or the \
             maximum as --points",
        )?;
        gradebook::moodle(results.rows(), points, &self.roster.wording)
    }

    fn canvas(&self, results: &Results<'_>) -> Result<String> {
        let rows = results.rows();
        recipients::check_canvas(rows)?;
        let name = self.arguments.assignment.as_deref().unwrap_or(results.title());
        let existing = self.roster.assignment(name)?;
        let is_one_assignment =
            existing.is_some() || self.arguments.assignment.is_some() || self.arguments.points.is_some();
        if let Results::Course(book) = results
            && !is_one_assignment
        {
            return self.canvas_by_exercise(book);
        }
        let listed = existing.filter(|existing| existing.has_points()).map(|existing| listed_points(&existing.points));
        let points = listed.transpose()?.or(self.arguments.points).with_context(|| {
            format!(
                "the roster has no assignment {} with points; name one of Canvas's gradebook with --assignment, or \
                 give the maximum as --points",
                quoted(name)
            )
        })?;
        if existing.is_none() && !self.roster.assignments.is_empty() {
            self.host.note(&format!("the roster has no assignment {}; use --assignment to name one", quoted(name)));
        }
        if self.arguments.points.is_some_and(|asked| asked != points) {
            self.host.note(&format!("scores are out of {points} despite --points, because Canvas keeps an assignment's maximum; change it there first"));
        }
        gradebook::canvas(rows, &[assignment(name, existing, points, rows)], &self.roster)
    }

    fn canvas_by_exercise(&self, book: &Gradebook<'_>) -> Result<String> {
        ensure!(
            !self.roster.assignments.is_empty(),
            "an assignment for each exercise needs the export of Canvas's gradebook as --roster, which has the existing \
             maximums and marks; to import only the total, give --assignment and --points"
        );
        self.host.note("each exercise is an assignment of its own; to import only the total, use --assignment");
        let mut assignments = Vec::new();
        for column in book.counted() {
            let title = &column.grader.current().title;
            let is_unique = book.columns.iter().filter(|other| other.grader.current().title == *title).count() == 1;
            let name = if is_unique { title } else { column.grader.id() };
            let existing = self.roster.assignment(name)?;
            let own = Points::whole(column.maximum());
            let points = existing.map_or(Ok(own), |existing| listed_points(&existing.points))?;
            if points != own {
                self.host.note(&format!(
                    "{} is out of {points} in Canvas and out of {own} in the course, so Canvas will compute another \
                     total; change its points there, or import only the total with --assignment",
                    quoted(name)
                ));
            }
            assignments.push(assignment(name, existing, points, &column.rows));
        }
        assignments.push(assignment(CANVAS_TOTAL, None, Points::whole(book.maximum()), &book.totals));
        gradebook::canvas(&book.totals, &assignments, &self.roster)
    }

    /// The result for a platform that needs a score, and can't record "not graded".
    fn with_score(&self, results: &Results<'_>) -> Result<String> {
        let row = results.only_row()?;
        ensure!(
            row.status != Status::OutOfTime,
            "no result was written, because this format would show 0 points: {}",
            row.problem().unwrap_or_default()
        );
        // A faulty file costs only the points of its own exercise.
        let row = match results {
            Results::Exercise(_) => row,
            Results::Course(book) => &book.sum(0, row.file.clone()),
        };
        if self.arguments.format == Format::Gradescope {
            return json(&autograder::gradescope(row, results.maximum()));
        }
        if self.fields.has_invalid_submission() {
            self.host.note("Classroom 50 rejects a result unless its field submission begins with submit/");
        }
        json(&autograder::classroom50(row, &results.id(), results.maximum(), &self.fields))
    }

    /// Reports on standard error what is easy to overlook in the output.
    pub fn report_omissions(&self, results: &Results<'_>) {
        let host = self.host;
        if self.ignored > 0 {
            host.note(&format!("ignored {}, such as .DS_Store or __MACOSX", count(self.ignored, "system file")));
        }
        let rows = results.rows();
        let missing = labels(rows, Status::Missing);
        if !missing.is_empty() {
            host.note(&format!("{} submitted nothing: {}", count(missing.len(), "student"), list(&missing)));
        }
        let is_course = matches!(results, Results::Course(_));
        let ungraded = [Status::Ungradable, Status::OutOfTime].map(|status| labels(rows, status)).concat();
        if is_course && !ungraded.is_empty() && !self.arguments.is_for_one_student() {
            host.note(&format!("no total, because some of their work is not graded: {}", list(&ungraded)));
        }
        // These formats have no place for errors or notes.
        let format = self.arguments.format;
        if matches!(format, Format::Moodle | Format::Canvas) || (is_course && format == Format::Junit) {
            for (student, row) in rows.iter().enumerate().filter(|(_, row)| row.status != Status::Missing) {
                let notes = match results {
                    Results::Exercise(_) => {
                        row.problem().map(str::to_owned).into_iter().chain(row.notes.clone()).collect()
                    }
                    Results::Course(book) => course::notes(book, student),
                };
                for note in notes {
                    host.note(&format!("{}: {note}", row.label()));
                }
            }
        }
    }
}

fn assignment<'a>(
    name: &'a str,
    existing: Option<&'a CanvasAssignment>,
    points: Points,
    rows: &'a [Row],
) -> Assignment<'a> {
    let heading = existing.map_or(name, |existing| &existing.heading);
    Assignment { heading, points, rows, column: existing.map(|existing| existing.column) }
}

fn listed_points(text: &str) -> Result<Points> {
    text.parse().map_err(|error: String| {
        anyhow!("the roster's maximum grade {error}; change it on the platform, and download the roster again")
    })
}
