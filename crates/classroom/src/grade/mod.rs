//! `replicarium grade`: grades one submission or a whole class.

mod destination;
mod output;
mod recipients;

use std::path::{Path, PathBuf};

use anyhow::{Result, bail, ensure};
use clap::{Args, ValueEnum};
use replicarium_course::{SUBMISSION_SIZE_LIMIT_BYTES, Secret};

use self::output::{Exporter, Results};
use crate::course::CourseFolder;
use crate::exercises::{Catalog, read_bytes, read_text};
use crate::export::autograder::Fields;
use crate::export::{Class, html};
use crate::host::{Host, Outcome};
use crate::intake::{Collector, Intake};
use crate::results::{Gradebook, Grader, Points, Row, Rules, grade_exercise};
use crate::students::{self, ROSTER_SIZE_LIMIT_BYTES, Roster, Work};
use crate::text::{has_extension, quoted_path};

/// Where `replicarium serve` serves the site.
const LOCAL_SITE: &str = "http://127.0.0.1:8080/";

/// An error about a missing argument shows it too.
const USAGE: &str = "replicarium grade [OPTIONS] <EXERCISE> <SUBMISSIONS>...

Name the exercise or the course first, also for a file from \"Save all answers\":
  replicarium grade lose-an-ok ANSWERS.toml   one exercise
  replicarium grade exercises ANSWERS.toml    the built-in course, from the root of Replicarium's repository";

#[derive(Args)]
#[command(override_usage = USAGE)]
#[expect(clippy::struct_excessive_bools, reason = "they are flags")]
pub struct Arguments {
    /// A course's folder, an exercise file, or a built-in exercise such as lose-an-ok.
    exercise: String,
    /// Submission files, JavaScript files, folders, or the zip file from Moodle or Canvas.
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
    /// Don't grade a submission that doesn't record its tries.
    #[arg(long)]
    require_tries: bool,
    /// Say only what happened in a run, without the goal. Give no advice, and explain answers only in lessons.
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
    /// For moodle and canvas: the assignment's maximum, if the roster doesn't have it.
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
    /// The number of threads [default: one per processor; the npm package uses several only for long jobs]
    #[arg(long, value_name = "T", value_parser = clap::value_parser!(u16).range(1..=1_024))]
    threads: Option<u16>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// A table for the terminal.
    Table,
    /// Every detail, as JSON.
    Json,
    /// CSV with a row for each student and a column for each criterion, or for each exercise of a course.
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
    /// Refuses options that would have no effect, or that don't work without another.
    fn check(&self) -> Result<()> {
        let format = self.format;
        let is_gradebook = matches!(format, Format::Moodle | Format::Canvas);
        ensure!(self.points.is_none() || is_gradebook, "--points needs --format moodle or --format canvas");
        ensure!(
            self.roster.is_some() || !is_gradebook,
            "this format needs --roster, so that each mark goes to the right student; give Moodle's grading worksheet, \
             or the export of Canvas's gradebook"
        );
        ensure!(self.assignment.is_none() || format == Format::Canvas, "--assignment needs --format canvas");
        ensure!(self.site.is_none() || format == Format::Html, "--site needs --format html");
        ensure!(self.assignment_key.as_ref().is_none_or(|key| !key.trim().is_empty()), "--assignment-key is empty");
        Ok(())
    }

    fn is_for_one_student(&self) -> bool {
        matches!(self.format, Format::Gradescope | Format::Prairielearn | Format::Classroom50)
    }
}

pub fn grade(host: &dyn Host, arguments: &Arguments) -> Result<Outcome> {
    let catalog = Catalog::new(host)?;
    let course = CourseFolder::open(host, &catalog, &arguments.exercise)?;
    let names = course.as_ref().map_or(std::slice::from_ref(&arguments.exercise), |course| &course.names);
    arguments.check()?;
    let graders = graders(host, arguments, &catalog, names)?;
    let fields = Fields::read(&arguments.field)?;
    let roster = match &arguments.roster {
        Some(path) => Some(Roster::read(&quoted_path(path), &read_bytes(host, path, ROSTER_SIZE_LIMIT_BYTES)?)?),
        None => None,
    };
    for note in roster.iter().flat_map(|roster| &roster.notes) {
        host.note(note);
    }
    let own_tasks = graders.iter().filter(|grader| grader.current().is_workshop_task()).map(Grader::id);
    let tasks: Vec<String> = catalog.workshop_ids().chain(own_tasks).map(str::to_owned).collect();
    let intake = collect(host, arguments, &tasks, roster.as_ref())?;
    if let Some(path) = &arguments.to {
        destination::check(host, path)?;
    }
    let mut class = group(arguments, &intake, roster.as_ref());
    if course.is_some() {
        class = students::join_exercises(class);
    }
    if arguments.is_for_one_student() && class.len() != 1 {
        bail!("this format is for one submission, not {}; add --autograder if all are one student's", class.len());
    }
    let exporter = Exporter { host, arguments, roster: roster.unwrap_or_default(), fields, ignored: intake.ignored };
    if let Some(course) = &course {
        let book = Gradebook::grade(host, &course.outline, &graders, &class, arguments.threads)?;
        return finish(&exporter, &Results::Course(book));
    }
    let rows = grade_exercise(host, &graders[0], &class, arguments.threads)?;
    finish(&exporter, &Results::Exercise(Class { exercise: graders[0].current(), rows: &rows }))
}

fn collect(host: &dyn Host, arguments: &Arguments, tasks: &[String], roster: Option<&Roster>) -> Result<Intake> {
    let collector =
        Collector { host, is_untrusted: arguments.autograder, tasks, is_worksheet: students::is_worksheet_header };
    let collected = collector.collect(&arguments.submissions, students::is_student_file).and_then(|mut intake| {
        for report in students::take_reports(&mut intake.uploads, roster) {
            let path = Path::new(&report.place.path);
            host.mark_unused(path);
            host.note(&format!("skipped {}, which is a report or a gradebook", quoted_path(path)));
        }
        ensure!(!intake.uploads.is_empty(), "there are only reports, and no submissions");
        Ok(intake)
    });
    match collected {
        // The input is the student's, so its problems belong in the student's result.
        Err(error) if arguments.autograder => Ok(Intake::failed(&error)),
        result => result,
    }
}

fn graders(host: &dyn Host, arguments: &Arguments, catalog: &Catalog<'_>, names: &[String]) -> Result<Vec<Grader>> {
    let secret = match &arguments.secret {
        Some(path) => Secret::read(&path.display().to_string(), &read_text(host, path, SUBMISSION_SIZE_LIMIT_BYTES)?)?,
        None => Secret::default(),
    };
    let mut graders = Vec::new();
    for name in names {
        let exercise = catalog.load(name)?;
        // The exercises of a course are at different revisions.
        let newest = if names.len() > 1 { exercise.revision } else { u32::MAX };
        let rules = Rules {
            assignment_key: arguments.assignment_key.clone(),
            is_first_try_only: arguments.first_try,
            requires_tries: arguments.require_tries,
            counts_drafts: arguments.drafts,
            is_assessment: arguments.assessment,
            min_revision: arguments.min_revision.map(|least| least.min(newest)),
        };
        if arguments.first_try && exercise.is_workshop_task() {
            host.note(&format!("--first-try has no effect on {}, because the workshop counts no tries", exercise.id));
        }
        let earlier = catalog.earlier_revisions(name, &exercise)?;
        let revisions = [vec![exercise], earlier].concat();
        graders.push(Grader::new(&revisions, secret.clone(), rules, arguments.format == Format::Html)?);
    }
    if arguments.secret.is_some() {
        let reasons: Option<Vec<&str>> = graders.iter().map(|grader| secret.why_unused(grader.current())).collect();
        match reasons.as_deref() {
            Some([reason]) => host.note(&format!("--secret has no effect, because {reason}")),
            Some(_) => host.note("--secret has no effect, because it adds to no criterion's `seeds` in this course"),
            None => {}
        }
    }
    Ok(graders)
}

fn group<'a>(arguments: &Arguments, intake: &'a Intake, roster: Option<&Roster>) -> Vec<Work<'a>> {
    let uploads = &intake.uploads;
    let toml_files = uploads.iter().filter(|upload| has_extension(upload.place.name(), "toml")).count();
    if arguments.autograder || (arguments.is_for_one_student() && toml_files == 1) {
        return vec![Work::from_uploads(uploads)];
    }
    students::group(uploads, roster)
}

fn finish(exporter: &Exporter<'_>, results: &Results<'_>) -> Result<Outcome> {
    let Exporter { host, arguments, .. } = *exporter;
    let rows = results.rows();
    let is_interrupted = host.is_interrupted();
    if is_interrupted && (arguments.to.is_some() || (arguments.is_for_one_student() && rows.is_empty())) {
        host.note("grading was interrupted, so nothing was written");
        return Ok(Outcome::Interrupted);
    }
    let output = exporter.export(results)?;
    let written = match &arguments.to {
        Some(path) => destination::write(host, path, &output),
        None => host.print(&output),
    };
    exporter.report_omissions(results);
    written?;
    Ok(if is_interrupted {
        Outcome::Interrupted
    } else if arguments.autograder || rows.iter().all(Row::has_passed) {
        Outcome::Success
    } else {
        Outcome::Failure
    })
}
