//! `replicarium grade`: grades one submission or a whole class.

use std::path::PathBuf;

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use clap::{Args, ValueEnum};
use replicarium_course::{SUBMISSION_SIZE_LIMIT_BYTES, Secret};
use replicarium_engine::text::quoted;

use crate::exercises::{Catalog, read_bytes, read_text};
use crate::export::autograder::{self, Fields};
use crate::export::gradebook::{self, Points};
use crate::export::{Class, csv, html, junit, table};
use crate::host::{Host, Outcome};
use crate::intake::{Collector, Intake};
use crate::results::{Grader, Row, Rules, Status, distinguish_namesakes, note_identical};
use crate::students::{self, ROSTER_SIZE_LIMIT_BYTES, Roster, Work};
use crate::text::{count, has_extension, json, list, quoted_path};

/// Where `replicarium serve` serves the site.
const LOCAL_SITE: &str = "http://127.0.0.1:8080/";

#[derive(Args)]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub struct Arguments {
    /// A built-in exercise, such as lose-an-ok, or an exercise file.
    exercise: String,
    /// Submission files, folders, or the zip file from Moodle or Canvas.
    #[arg(required = true)]
    submissions: Vec<PathBuf>,
    /// A CSV file of the students: a Moodle grading worksheet, a Canvas gradebook or group set, or your own list.
    #[arg(long, value_name = "FILE")]
    roster: Option<PathBuf>,
    /// A file with `seeds = [71, 2026]`. Criteria that use many seeds are checked with these as well.
    #[arg(long, value_name = "FILE")]
    secret: Option<PathBuf>,
    /// Grade only the variant that the link `?assignment=KEY` gives each student.
    #[arg(long, value_name = "KEY")]
    assignment_key: Option<String>,
    /// Don't grade a submission that came after a miss or a practice try, on any variant.
    #[arg(long)]
    first_try: bool,
    /// Don't grade a submission that doesn't record its tries, such as one from an earlier release.
    #[arg(long)]
    require_tries: bool,
    /// After a missed criterion, say only what happened, and give no advice.
    #[arg(long)]
    assessment: bool,
    /// Grade the files that a Moodle worksheet lists as drafts too.
    #[arg(long, requires = "roster")]
    drafts: bool,
    /// Don't grade submissions to revisions of the exercise before this one.
    #[arg(long, value_name = "N")]
    min_revision: Option<u32>,
    /// The output format.
    #[arg(long, value_enum, default_value_t = Format::Table)]
    format: Format,
    /// Write to this file instead of the standard output.
    #[arg(long, value_name = "FILE")]
    to: Option<PathBuf>,
    /// For moodle and canvas: scale scores to this maximum [default: the roster's, or else the exercise's]
    #[arg(long, value_name = "N")]
    points: Option<Points>,
    /// For canvas: the name of the assignment [default: the title of the exercise]
    #[arg(long, value_name = "NAME")]
    assignment: Option<String>,
    #[arg(long, value_name = "URL", value_parser = html::site_address)]
    #[arg(help = format!("For html: the site that opens the replay links [default: {LOCAL_SITE}]"))]
    site: Option<String>,
    /// Treat all files as one student's, and exit with 0 whenever a result was written.
    #[arg(long, conflicts_with = "roster")]
    autograder: bool,
    /// For classroom50: a field of the result, as in classroom=cs1. Can be repeated.
    #[arg(long, value_name = "KEY=VALUE")]
    field: Vec<String>,
    /// The number of threads [default: one per processor; the npm package uses several only for the workshop]
    #[arg(long, value_name = "T", value_parser = clap::value_parser!(u16).range(1..=1_024))]
    threads: Option<u16>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// A table for the terminal.
    Table,
    /// Every detail, as JSON.
    Json,
    /// CSV with a row for each student and a column for each criterion.
    Csv,
    /// The same CSV with a byte order mark, so that Excel shows accents correctly.
    Excel,
    /// CSV for Moodle's grading worksheet upload or gradebook import.
    Moodle,
    /// CSV for Canvas's gradebook import.
    Canvas,
    /// A page for the teacher, with scores, common mistakes and replay links.
    Html,
    #[value(help = "JUnit XML, for continuous integration")]
    Junit,
    /// Gradescope's results.json, for one student.
    Gradescope,
    #[value(help = "PrairieLearn's results.json, for one student")]
    Prairielearn,
    /// Classroom 50's result.json, for one student.
    Classroom50,
}

impl Arguments {
    /// Refuses options that would have no effect.
    fn check(&self) -> Result<()> {
        let format = self.format;
        let is_gradebook = matches!(format, Format::Moodle | Format::Canvas);
        ensure!(self.points.is_none() || is_gradebook, "--points needs --format moodle or --format canvas");
        ensure!(self.assignment.is_none() || format == Format::Canvas, "--assignment needs --format canvas");
        ensure!(self.site.is_none() || format == Format::Html, "--site needs --format html");
        ensure!(self.assignment_key.as_ref().is_none_or(|key| !key.trim().is_empty()), "--assignment-key is empty");
        if let Some(to) = &self.to {
            let exercise = PathBuf::from(&self.exercise);
            let mut inputs = self.submissions.iter().chain(&self.roster).chain(&self.secret).chain([&exercise]);
            let plain = |path: &PathBuf| path.strip_prefix(".").unwrap_or(path).to_owned();
            let is_input = inputs.any(|input| plain(input) == plain(to));
            ensure!(!is_input, "--to would overwrite the input {}; choose another name", quoted_path(to));
        }
        Ok(())
    }

    fn is_for_one_student(&self) -> bool {
        matches!(self.format, Format::Gradescope | Format::Prairielearn | Format::Classroom50)
    }
}

pub fn grade(host: &dyn Host, arguments: &Arguments) -> Result<Outcome> {
    arguments.check()?;
    let catalog = Catalog::new(host)?;
    let exercise = catalog.load(&arguments.exercise)?;
    let revisions = [vec![exercise.clone()], catalog.earlier_revisions(&arguments.exercise, &exercise)?].concat();
    let secret = match &arguments.secret {
        Some(path) => Secret::read(&path.display().to_string(), &read_text(host, path, SUBMISSION_SIZE_LIMIT_BYTES)?)?,
        None => Secret::default(),
    };
    if let Some(reason) = secret.why_unused(&exercise).filter(|_| arguments.secret.is_some()) {
        host.note(&format!("--secret has no effect, because {reason}"));
    }
    let fields = Fields::read(&arguments.field)?;
    let roster = match &arguments.roster {
        Some(path) => Some(Roster::read(&quoted_path(path), &read_bytes(host, path, ROSTER_SIZE_LIMIT_BYTES)?)?),
        None => None,
    };
    for note in roster.iter().flat_map(|roster| &roster.notes) {
        host.note(note);
    }
    let rules = Rules {
        assignment_key: arguments.assignment_key.clone(),
        is_first_try_only: arguments.first_try,
        requires_tries: arguments.require_tries,
        counts_drafts: arguments.drafts,
        is_assessment: arguments.assessment,
        min_revision: arguments.min_revision,
    };
    let grader = Grader::new(&revisions, secret, rules, arguments.format == Format::Html)?;
    let collector = Collector { host, is_untrusted: arguments.autograder };
    let (mut rows, ignored) = match collector.collect(&arguments.submissions, students::is_student_file) {
        Ok(intake) => {
            let class = group(arguments, &intake, roster.as_ref())?;
            (grader.rows(host, &class, arguments.threads)?, intake.ignored)
        }
        // The input is the student's, so its problems belong in the student's result.
        Err(error) if arguments.autograder => (vec![Row::ungradable(String::new(), format!("{error:#}"))], 0),
        Err(error) => return Err(error),
    };
    distinguish_namesakes(&mut rows);
    note_identical(&mut rows);
    let class = Class { exercise: &exercise, rows: &rows };
    let is_interrupted = host.is_interrupted();
    if is_interrupted && (arguments.to.is_some() || (arguments.is_for_one_student() && rows.is_empty())) {
        host.note("grading was interrupted, so nothing was written");
        return Ok(Outcome::Interrupted);
    }
    let output = export(host, arguments, &class, &roster.unwrap_or_default(), &fields, ignored)?;
    match &arguments.to {
        Some(path) => {
            host.write(path, output.as_bytes()).with_context(|| format!("{} can't be written", quoted_path(path)))?;
        }
        None => host.print(&output)?,
    }
    report_omissions(host, arguments, &class, ignored);
    Ok(if is_interrupted {
        Outcome::Interrupted
    } else if arguments.autograder || rows.iter().all(Row::has_passed) {
        Outcome::Success
    } else {
        Outcome::Failure
    })
}

fn group<'a>(arguments: &Arguments, intake: &'a Intake, roster: Option<&Roster>) -> Result<Vec<Work<'a>>> {
    let uploads = &intake.uploads;
    let toml_files = uploads.iter().filter(|upload| has_extension(upload.place.name(), "toml")).count();
    if arguments.autograder || (arguments.is_for_one_student() && toml_files == 1) {
        return Ok(vec![Work::of_all(uploads)]);
    }
    let class = students::group(uploads, roster);
    if arguments.is_for_one_student() && class.len() != 1 {
        bail!("this format is for one submission, not {}; add --autograder if all are one student's", class.len());
    }
    Ok(class)
}

fn export(
    host: &dyn Host,
    arguments: &Arguments,
    class: &Class<'_>,
    roster: &Roster,
    fields: &Fields,
    ignored: usize,
) -> Result<String> {
    let exercise = class.exercise;
    let scale = |listed: Option<&str>| match (arguments.points, listed) {
        (Some(points), _) => Ok(points),
        (None, Some(text)) => {
            text.parse().map_err(|error: String| anyhow!("the roster's maximum grade {error}; give one with --points"))
        }
        (None, None) => {
            let maximum = exercise.maximum();
            host.note(&format!("scores are out of {maximum}; if the assignment has another maximum, use --points"));
            Ok(Points::whole(maximum))
        }
    };
    let only_row = || class.rows.first().context("there is no submission");
    match arguments.format {
        Format::Table => Ok(table::table(class)),
        Format::Json => json(&class.rows),
        Format::Csv => csv::csv(class).inspect(|text| {
            if !text.is_ascii() {
                host.note("Excel misreads accents in plain CSV; use --format excel to open the file there");
            }
        }),
        Format::Excel => Ok(csv::BYTE_ORDER_MARK.to_owned() + &csv::csv(class)?),
        Format::Moodle => {
            gradebook::check_moodle(class, roster)?;
            if gradebook::has_unconfirmed_participants(class, roster) {
                host.note(
                    "if students submitted in groups, don't upload these grades, because they would go to the wrong \
                     students; give the grading worksheet as --roster, which also shows what is only a draft",
                );
            }
            gradebook::moodle(class, scale(roster.maximum.as_deref())?)
        }
        Format::Canvas => {
            gradebook::check_canvas(class)?;
            let name = arguments.assignment.as_deref().unwrap_or(&exercise.title);
            let column = gradebook::canvas_column(roster, name)?;
            if column.is_none() && !roster.assignments.is_empty() {
                host.note(&format!("the roster has no assignment {}; use --assignment to name one", quoted(name)));
            }
            let (heading, listed) = column.unzip();
            gradebook::canvas(class, heading.unwrap_or(name), scale(listed)?)
        }
        Format::Html => html::html(class, arguments.site.as_deref().unwrap_or(LOCAL_SITE), ignored),
        Format::Junit => junit::junit(class),
        Format::Gradescope => json(&autograder::gradescope(only_row()?)),
        Format::Prairielearn => json(&autograder::prairielearn(only_row()?)),
        Format::Classroom50 => {
            if fields.has_invalid_submission() {
                host.note("Classroom 50 rejects a result unless its field submission begins with submit/");
            }
            json(&autograder::classroom50(only_row()?, exercise, fields))
        }
    }
}

/// Reports on standard error what is easy to overlook in the output.
fn report_omissions(host: &dyn Host, arguments: &Arguments, class: &Class<'_>, ignored: usize) {
    if ignored > 0 {
        host.note(&format!("ignored {}, such as .DS_Store or __MACOSX", count(ignored, "system file")));
    }
    let missing = class.labels(Status::Missing);
    if !missing.is_empty() {
        host.note(&format!("{} submitted nothing: {}", count(missing.len(), "student"), list(&missing)));
    }
    // A gradebook has no column for errors or notes.
    if matches!(arguments.format, Format::Moodle | Format::Canvas) {
        for row in class.rows.iter().filter(|row| row.status != Status::Missing) {
            for text in row.problem().into_iter().chain(row.notes.iter().map(String::as_str)) {
                host.note(&format!("{}: {text}", row.label()));
            }
        }
    }
}
