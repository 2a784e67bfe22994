//! `replicarium lint`: finds problems in exercises.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use replicarium_course::{
    COURSE_FILE, Complaint, EXERCISE_SIZE_LIMIT_BYTES, Exercise, ExerciseError, GUESSES, GUESSING_LIMIT, Guessing,
    Kind, Lint, Outline, Practice, REVISIONS_FOLDER, revision_name, short_name,
};
use serde::Serialize;

use crate::exercises::{Catalog, folder_of, ids_beside, read_text};
use crate::host::{Host, Outcome};
use crate::text::{Lines, count, has_extension, json, list, quoted_path};

#[derive(Args)]
pub struct Arguments {
    /// Exercise files, or folders of them [default: the built-in exercises]
    files: Vec<PathBuf>,
    /// Write JSON.
    #[arg(long)]
    json: bool,
}

#[derive(Serialize)]
struct FileReport {
    file: String,
    variants: u64,
    graded: usize,
    complaints: Vec<FindingReport>,
    /// They don't affect the exit code.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<FindingReport>,
    /// Only for a build challenge.
    #[serde(skip_serializing_if = "Option::is_none")]
    designs: Option<DesignsReport>,
    /// Only for an exercise with questions.
    #[serde(skip_serializing_if = "Option::is_none")]
    guessing: Option<GuessingReport>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct GuessingReport {
    chance: f64,
    per_try: f64,
    streak: Option<u32>,
    advised_streak: Option<u32>,
}

impl From<Guessing> for GuessingReport {
    fn from(Guessing { per_try, streak, chance, advised, .. }: Guessing) -> Self {
        Self { chance, per_try, streak, advised_streak: advised }
    }
}

impl GuessingReport {
    fn sentence(&self) -> String {
        let [chance, per_try, limit] = [self.chance, self.per_try, GUESSING_LIMIT].map(|share| 100.0 * share);
        let Some(streak) = self.streak else {
            return format!("chance of guessing: {chance:.1} % at random (no streak, so only the first answer counts)");
        };
        let advice = match self.advised_streak {
            Some(advised) => format!("; set streak = {advised} to get below {limit:.0} %"),
            None if chance >= limit => "; let the right answers vary more between variants".to_owned(),
            None => String::new(),
        };
        format!(
            "chance of guessing: {chance:.1} % in {GUESSES} tries ({per_try:.0} % per try, {streak} in a row){advice}"
        )
    }
}

#[derive(Serialize)]
#[serde(untagged)]
enum DesignsReport {
    Listed { allowed: usize, passing: Vec<DesignReport> },
    Unlisted { unlisted: String },
}

#[derive(Serialize)]
struct DesignReport {
    set: Vec<String>,
    solution: bool,
}

#[derive(Serialize)]
struct FindingReport {
    part: String,
    message: String,
}

pub fn lint(host: &dyn Host, arguments: &Arguments) -> Result<Outcome> {
    let catalog = Catalog::new(host)?;
    let mut texts: Vec<(String, String)> = Vec::new();
    if arguments.files.is_empty() {
        texts.extend(catalog.built_in.iter().map(|(id, text)| (format!("{id}.toml"), text.clone())));
    }
    for path in files(host, &arguments.files)? {
        texts.push((path.display().to_string(), read_text(host, &path, EXERCISE_SIZE_LIMIT_BYTES)?));
    }
    let built_in = catalog.ids().map(str::to_owned);
    let mut known: Vec<String> = texts.iter().map(|(file, _)| short_name(file)).chain(built_in).collect();
    let referenced: Vec<String> = texts.iter().flat_map(|(file, text)| references(file, text)).collect();
    for path in arguments.files.iter().filter(|path| !host.is_folder(path)) {
        let mut beside = ids_beside(host, path);
        beside.retain(|id| !known.contains(id) && referenced.contains(id));
        if !beside.is_empty() {
            let folder = quoted_path(folder_of(path));
            host.note(&format!("to check {} too, lint the whole folder: replicarium lint {folder}", list(&beside)));
        }
        known.extend(beside);
    }
    for (file, text) in texts.iter().filter(|_| !arguments.files.is_empty()) {
        if let Ok(exercise) = Exercise::parse(file, text) {
            note_missing_revision(host, &catalog, file, &exercise);
        }
    }
    let reports = host.map(&texts, "exercises", None, |(file, text)| report(file, text, &known))?;
    host.print(&if arguments.json { json(&reports)? } else { lines(&reports) })?;
    if host.is_interrupted() {
        return Ok(Outcome::Interrupted);
    }
    Ok(if reports.iter().all(|one| one.complaints.is_empty()) { Outcome::Success } else { Outcome::Failure })
}

fn note_missing_revision(host: &dyn Host, catalog: &Catalog<'_>, file: &str, exercise: &Exercise) {
    if exercise.revision <= 1 {
        return;
    }
    let last = exercise.revision - 1;
    let earlier = catalog.earlier_revisions(file, exercise).unwrap_or_default();
    if earlier.iter().all(|one| one.revision != last) {
        let wanted = revision_name(&exercise.id, last);
        host.note(&format!("{file} has no {wanted}.toml beside it, so answers to that revision can't be graded"));
    }
}

/// The named files, and the TOML files in the named folders.
fn files(host: &dyn Host, named: &[PathBuf]) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    for path in named {
        if host.is_folder(path) {
            let before = files.len();
            collect(host, path, &mut files)?;
            ensure!(files.len() > before, "the folder {} has no .toml file", quoted_path(path));
        } else {
            files.push(path.clone());
        }
    }
    Ok(files)
}

fn collect(host: &dyn Host, folder: &Path, files: &mut Vec<PathBuf>) -> Result<()> {
    let mut names = host.list(folder).with_context(|| format!("the folder {} can't be read", quoted_path(folder)))?;
    names.sort();
    for name in names {
        let path = folder.join(&name);
        let name = name.to_string_lossy();
        if name == REVISIONS_FOLDER {
            host.note(&format!("skipped the earlier revisions in {}", quoted_path(&path)));
        } else if host.is_folder(&path) {
            collect(host, &path, files)?;
        } else if has_extension(&name, "toml") && !name.starts_with("._") {
            files.push(path);
        }
    }
    Ok(())
}

fn report(file: &str, text: &str, known: &[String]) -> FileReport {
    let lint = check(file, text, &|id| known.iter().any(|known| known == id)).unwrap_or_else(|error| Lint {
        complaints: vec![Complaint { part: "the file".to_owned(), message: error.to_string() }],
        ..Lint::default()
    });
    let finding = |one: Complaint| FindingReport { part: one.part, message: one.message };
    let exercise = Exercise::parse(file, text).ok();
    let task = exercise.as_ref().and_then(|exercise| exercise.plan.practice.clone());
    FileReport {
        file: file.to_owned(),
        variants: lint.variants,
        graded: lint.graded,
        complaints: lint.complaints.into_iter().map(finding).collect(),
        warnings: task.iter().flat_map(Practice::warnings).map(finding).collect(),
        designs: exercise.as_ref().filter(|exercise| exercise.kind == Kind::Build).map(designs),
        // A variant that is invalid is among the complaints.
        guessing: exercise.and_then(|exercise| exercise.guessing().ok()?).map(GuessingReport::from),
    }
}

fn designs(exercise: &Exercise) -> DesignsReport {
    match exercise.designs() {
        Ok(designs) => {
            let passing = designs.passing.iter().map(|design| DesignReport {
                set: design.overrides.iter().map(|one| format!("{} = {}", one.key, one.value)).collect(),
                solution: design.is_solution,
            });
            DesignsReport::Listed { allowed: designs.allowed, passing: passing.collect() }
        }
        Err(error) => DesignsReport::Unlisted { unlisted: error.to_string() },
    }
}

fn is_course(file: &str) -> bool {
    file.rsplit(['/', '\\']).next() == Some(COURSE_FILE)
}

/// The exercises that a file lists or links to. An invalid file has none.
fn references(file: &str, text: &str) -> Vec<String> {
    if is_course(file) {
        return Outline::read(file, text).iter().flat_map(Outline::ids).map(str::to_owned).collect();
    }
    Exercise::parse(file, text).iter().flat_map(Exercise::linked_exercises).map(str::to_owned).collect()
}

fn check(file: &str, text: &str, is_known: &dyn Fn(&str) -> bool) -> Result<Lint, ExerciseError> {
    if !is_course(file) {
        return Ok(replicarium_course::lint(&Exercise::parse(file, text)?, is_known));
    }
    let outline = Outline::read(file, text)?;
    let unknown = outline.ids().filter(|id| !is_known(id));
    let mut complaints: Vec<Complaint> = unknown
        .map(|id| Complaint { part: format!("exercise {id}"), message: format!("there is no {id}.toml") })
        .collect();
    if outline.ids().next().is_none() {
        let message = "expected at least one, as in exercises = [\"one-copy\"]".to_owned();
        complaints.push(Complaint { part: "exercises".to_owned(), message });
    }
    Ok(Lint { complaints, ..Lint::default() })
}

fn lines(reports: &[FileReport]) -> String {
    let mut lines = Lines::default();
    for FileReport { file, variants, graded, complaints, warnings, designs, guessing } in reports {
        match complaints.len() {
            0 if is_course(file) => lines.add(format_args!("{file}: no problems")),
            0 if !warnings.is_empty() => lines.add(format_args!("{file}: {}", count(warnings.len(), "warning"))),
            0 => {
                lines
                    .add(format_args!("{file}: no problems (variants checked: {variants}, attempts graded: {graded})"));
            }
            problems => lines.add(format_args!("{file}: {}", count(problems, "problem"))),
        }
        for finding in complaints {
            lines.add(format_args!("    {}: {}", finding.part, finding.message));
        }
        for warning in warnings {
            lines.add(format_args!("    warning: {}: {}", warning.part, warning.message));
        }
        if let Some(guessing) = guessing {
            lines.add(format_args!("    {}", guessing.sentence()));
        }
        match designs {
            Some(DesignsReport::Listed { allowed, passing }) => {
                lines.add(format_args!("    designs that pass: {} of {allowed}", passing.len()));
                for DesignReport { set, solution } in passing {
                    let note = if *solution { "" } else { " (not listed as a solution)" };
                    lines.add(format_args!("        {}{note}", set.join(", ")));
                }
            }
            Some(DesignsReport::Unlisted { unlisted }) => {
                lines.add(format_args!("    the designs that pass can't be listed, because {unlisted}"));
            }
            None => {}
        }
    }
    lines.finish()
}
