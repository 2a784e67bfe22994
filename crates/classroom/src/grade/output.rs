//! Writes the results in the format that the arguments ask for.

use anyhow::{Context as _, Result, anyhow, ensure};
use replicarium_engine::text::quoted;

use super::{Arguments, Format, LOCAL_SITE};
use crate::export::autograder::{self, Fields};
use crate::export::gradebook::{self, Assignment};
use crate::export::{Class, course, csv, html, junit, labels, table};
use crate::host::Host;
use crate::results::{Column, Gradebook, Points, Row, Status};
use crate::students::Roster;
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

    fn columns(&self) -> &[Column<'_>] {
        match self {
            Self::Exercise(_) => &[],
            Self::Course(book) => &book.columns,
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
        let rows = results.rows();
        gradebook::check_moodle(rows, &self.roster)?;
        if gradebook::has_unconfirmed_participants(rows, &self.roster) {
            self.host.note(
                "if students submitted in groups, don't upload these grades, because they would go to the wrong \
                 students; give the grading worksheet as --roster, which also shows what is only a draft",
            );
        }
        let exercises = results.columns().iter().map(|column| Assignment {
            heading: column.grader.id().to_owned(),
            points: Points::whole(column.maximum()),
            rows: &column.rows,
            totals: (column.weight > 0).then_some(rows),
        });
        let points = self.scale(results, self.roster.maximum.as_deref())?;
        if let Some(listed) = self.roster.maximum.as_deref().and_then(|text| text.parse::<Points>().ok())
            && listed != points
        {
            self.host.note(&format!(
                "scores are out of {points}, but the worksheet's assignment is out of {listed}, so it would show wrong \
                 marks; leave out --points, or change the maximum grade in Moodle before you upload"
            ));
        }
        gradebook::moodle(rows, points, &exercises.collect::<Vec<_>>(), &self.roster.wording)
    }

    fn canvas(&self, results: &Results<'_>) -> Result<String> {
        let rows = results.rows();
        gradebook::check_canvas(rows)?;
        let name = self.arguments.assignment.as_deref().unwrap_or(results.title());
        let column = gradebook::canvas_column(&self.roster, name)?;
        let is_one_assignment =
            column.is_some() || self.arguments.assignment.is_some() || self.arguments.points.is_some();
        if let Results::Course(book) = results
            && !is_one_assignment
        {
            return self.canvas_by_exercise(book);
        }
        if column.is_none() && !self.roster.assignments.is_empty() {
            self.host.note(&format!("the roster has no assignment {}; use --assignment to name one", quoted(name)));
        }
        let (heading, listed) = column.unzip();
        let points = match listed.and_then(|text| text.parse().ok()) {
            Some(existing) => existing,
            None => self.scale(results, listed)?,
        };
        if self.arguments.points.is_some_and(|asked| asked != points) {
            self.host.note(&format!("scores are out of {points} despite --points, because Canvas keeps an assignment's maximum; change it there first"));
        }
        gradebook::canvas(
            rows,
            &[Assignment { heading: heading.unwrap_or(name).to_owned(), points, rows, totals: None }],
        )
    }

    fn canvas_by_exercise(&self, book: &Gradebook<'_>) -> Result<String> {
        self.host.note("each exercise is an assignment of its own; to import only the total, use --assignment");
        let mut assignments = Vec::new();
        for column in &book.columns {
            let title = &column.grader.current().title;
            let is_unique = book.columns.iter().filter(|other| other.grader.current().title == *title).count() == 1;
            let name = if is_unique { title } else { column.grader.id() };
            let (heading, listed) = gradebook::canvas_column(&self.roster, name)?.unzip();
            let points = match listed {
                Some(text) if column.weight > 0 => listed_points(text)?,
                _ => listed.and_then(|text| text.parse().ok()).unwrap_or(Points::whole(column.maximum())),
            };
            if points != Points::whole(column.maximum()) {
                self.host.note(&format!(
                    "{} is out of {points} in Canvas and out of {} in the course, so Canvas will compute another \
                     total; change its points there, or import only the total with --assignment",
                    quoted(name),
                    column.maximum()
                ));
            }
            assignments.push(Assignment {
                heading: heading.unwrap_or(name).to_owned(),
                points,
                rows: &column.rows,
                totals: (column.weight > 0).then_some(&book.totals),
            });
        }
        let points = Points::whole(book.maximum());
        assignments.push(Assignment { heading: CANVAS_TOTAL.to_owned(), points, rows: &book.totals, totals: None });
        gradebook::canvas(&book.totals, &assignments)
    }

    fn scale(&self, results: &Results<'_>, listed: Option<&str>) -> Result<Points> {
        match (self.arguments.points, listed) {
            (Some(points), _) => Ok(points),
            (None, Some(text)) => listed_points(text),
            (None, None) => {
                let maximum = results.maximum();
                self.host
                    .note(&format!("scores are out of {maximum}; if the assignment has another maximum, use --points"));
                Ok(Points::whole(maximum))
            }
        }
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
            return json(&autograder::gradescope(row));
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

fn listed_points(text: &str) -> Result<Points> {
    text.parse().map_err(|error: String| anyhow!("the roster's maximum grade {error}; give one with --points"))
}
