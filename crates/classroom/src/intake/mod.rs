//! Collects the students' files from the files, folders and zip archives that the teacher names.

mod archive;
mod code;
mod content;
mod report;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail, ensure};
use replicarium_engine::text::quoted;

use self::archive::Archive;
use self::code::{Code, named_task};
use self::content::is_system_file;
pub use self::content::{Content, bytes_to_read};
use self::report::is_report;
use crate::host::{FileKind, Host, Metadata};
use crate::text::{has_extension, quoted_path};

const MIB: usize = 1 << 20;
/// The deepest allowed nesting of folders.
const DEPTH_LIMIT: usize = 32;

/// The limits of an archive. Those of a class also apply to all input together.
#[derive(Clone, Copy)]
struct Limits {
    archive_bytes: usize,
    entries: usize,
    read_bytes: usize,
}

impl Limits {
    fn check_read(self, bytes: u64) -> Result<()> {
        ensure!(
            bytes <= self.read_bytes as u64,
            "the files unpack to more than {} MiB, the limit",
            self.read_bytes / MIB
        );
        Ok(())
    }
}

const CLASS: Limits = Limits { archive_bytes: 512 * MIB, entries: 20_000, read_bytes: 256 * MIB };
const STUDENT: Limits = Limits { archive_bytes: 8 * MIB, entries: 200, read_bytes: 2 * MIB };

/// One file of a student, or an empty folder.
pub struct Upload {
    pub place: Place,
    pub content: Content,
    /// Whether it looks like the output of `grade`.
    pub is_report: bool,
}

#[derive(Clone)]
pub struct Place {
    /// The index of the command-line argument.
    pub source: usize,
    /// The path to show.
    pub path: String,
    /// The argument's own name, and the names below it. An empty folder ends with an empty name.
    pub parts: Vec<String>,
    /// How many of the parts lead to the student's own archive, if the file is in one.
    archive_depth: Option<usize>,
}

impl Place {
    fn join(&self, names: &[String]) -> Self {
        let path = format!("{}/{}", self.path.trim_end_matches('/'), names.join("/"));
        Self { path, parts: [self.parts.as_slice(), names].concat(), ..*self }
    }

    pub fn name(&self) -> &str {
        self.parts.last().map_or("", String::as_str)
    }

    /// The parts up to the file that the platform named, without the paths that a student chose inside an archive.
    pub fn outer_parts(&self) -> &[String] {
        &self.parts[..self.archive_depth.unwrap_or(self.parts.len())]
    }
}

impl Upload {
    /// The name that the student typed.
    pub fn typed_name(&self) -> Option<&str> {
        match &self.content {
            Content::Submission(submission) => submission.name.as_deref(),
            Content::Course(course) => course.name(),
            Content::Code(_) | Content::Invalid(_) | Content::Other(_) => None,
        }
    }

    /// The ID that the student typed for an assignment.
    pub fn typed_id(&self) -> Option<&str> {
        match &self.content {
            Content::Submission(submission) => submission.provenance.student.as_deref(),
            Content::Course(course) => course.student(),
            Content::Code(_) | Content::Invalid(_) | Content::Other(_) => None,
        }
    }

    /// The short names of the exercises that it says it answers.
    pub fn exercises(&self) -> Vec<&str> {
        match &self.content {
            Content::Submission(submission) => vec![&submission.exercise],
            Content::Course(course) => course.ids().collect(),
            Content::Code(code) => code.task.as_deref().into_iter().collect(),
            Content::Invalid(_) | Content::Other(_) => Vec::new(),
        }
    }

    pub fn solved_without_answer(&self) -> &[String] {
        if let Content::Course(course) = &self.content { course.solved_without_answer() } else { &[] }
    }

    /// Whether it may hold an answer, but doesn't say to which exercise.
    pub fn is_unclear(&self) -> bool {
        match &self.content {
            Content::Submission(..) | Content::Course(_) => false,
            Content::Code(code) => code.task.is_none(),
            Content::Invalid(_) => true,
            Content::Other(_) => {
                let name = self.place.name();
                Code::is_named(name) || ["toml", "zip", "7z", "rar", "gz"].iter().any(|end| has_extension(name, end))
            }
        }
    }
}

#[derive(Default)]
pub struct Intake {
    pub uploads: Vec<Upload>,
    /// How many system files were ignored.
    pub ignored: usize,
    /// Folders that may turn out to hold no file.
    folders: Vec<Place>,
    entries: usize,
    read_bytes: usize,
}

pub struct Collector<'a> {
    pub host: &'a dyn Host,
    /// Whether students control the folders. Symbolic links are then not followed.
    pub is_untrusted: bool,
    /// The short names of the workshop tasks that a JavaScript file may be named after.
    pub tasks: &'a [String],
    /// Recognizes the header of a Moodle worksheet.
    pub is_worksheet: fn(&str) -> bool,
}

impl Collector<'_> {
    pub fn collect(&self, paths: &[PathBuf], is_student_file: fn(&str) -> bool) -> Result<Intake> {
        let mut intake = Intake::default();
        for (source, path) in paths.iter().enumerate() {
            let shown = path.display().to_string();
            let name = shown.trim_end_matches(['/', '\\']).rsplit(['/', '\\']).next().unwrap_or_default().to_owned();
            let is_class_archive = has_extension(&name, "zip") && !is_student_file(&name) && !self.is_untrusted;
            let place = Place { source, path: shown, parts: vec![name], archive_depth: None };
            let before = intake.uploads.len();
            match self.host.metadata(path) {
                Ok(metadata) if metadata.kind == FileKind::Folder => self.folder(&mut intake, path, &place)?,
                Ok(metadata) if is_class_archive => {
                    let read = |limit| self.host.read(path, limit);
                    let result = self.archive(&mut intake, &place, metadata.size, CLASS, read);
                    result.with_context(|| {
                        format!("{} can't be used (download it again, or split it)", quoted_path(path))
                    })?;
                }
                Ok(metadata) => {
                    self.file(&mut intake, place, metadata.size, &mut |limit| self.host.read(path, limit))?;
                }
                Err(error) => intake.unreadable(place, &error),
            }
            intake.add_empty_folders(before);
            ensure!(intake.uploads.len() > before, "{} has no submissions in it", quoted_path(path));
        }
        Ok(intake)
    }

    fn folder(&self, intake: &mut Intake, folder: &Path, place: &Place) -> Result<()> {
        ensure!(
            place.parts.len() <= DEPTH_LIMIT,
            "{} is nested more than {DEPTH_LIMIT} folders deep",
            quoted_path(folder)
        );
        let mut names = match self.host.list(folder) {
            Ok(names) => names,
            Err(error) if place.parts.len() == 1 => bail!("the folder {} can't be read: {error}", quoted_path(folder)),
            Err(error) => {
                intake.unreadable(place.clone(), &error);
                return Ok(());
            }
        };
        intake.count(names.len(), 0, CLASS)?;
        intake.folders.push(place.clone());
        names.sort();
        for name in names {
            let path = folder.join(&name);
            let place = place.join(&[name.to_string_lossy().into_owned()]);
            if is_system_file(place.name()) {
                intake.ignored += 1;
                continue;
            }
            match self.host.metadata(&path).and_then(|metadata| self.check(metadata)) {
                Ok(metadata) if metadata.kind == FileKind::Folder => self.folder(intake, &path, &place)?,
                Ok(metadata) => {
                    self.file(intake, place, metadata.size, &mut |limit| self.host.read(&path, limit))?;
                    if metadata.size == 0 {
                        self.host.mark_unused(&path);
                    }
                }
                Err(error) => intake.unreadable(place, &error),
            }
        }
        Ok(())
    }

    fn check(&self, metadata: Metadata) -> Result<Metadata> {
        ensure!(!(metadata.is_link && self.is_untrusted), "it is a symbolic link; submit the file itself");
        ensure!(metadata.kind != FileKind::Other, "it is not a regular file");
        Ok(metadata)
    }

    /// Adds a file. A problem with it affects only its student; the error is for the limits of the whole class.
    fn file(
        &self,
        intake: &mut Intake,
        place: Place,
        size: u64,
        read: &mut dyn FnMut(usize) -> Result<Vec<u8>>,
    ) -> Result<()> {
        if has_extension(place.name(), "zip") && place.archive_depth.is_none() {
            let inside = Place { archive_depth: Some(place.parts.len()), ..place.clone() };
            let mut own = Intake::default();
            let result = self.archive(&mut own, &inside, size, STUDENT, read);
            match result.and_then(|()| if own.uploads.is_empty() { bail!("it has no files") } else { Ok(()) }) {
                Ok(()) => intake.uploads.append(&mut own.uploads),
                Err(error) => intake.unreadable(place, &error),
            }
            intake.ignored += own.ignored;
            return intake.count(own.entries, own.read_bytes, CLASS);
        }
        let limits = if place.archive_depth.is_some() { STUDENT } else { CLASS };
        match read(bytes_to_read(size)) {
            Ok(bytes) => {
                intake.count(0, bytes.len(), limits)?;
                let mut content = Content::read(place.name(), size, &bytes);
                if let Content::Code(code) = &mut content {
                    code.task = named_task(&place.parts, self.tasks);
                }
                let is_report = matches!(content, Content::Other(_)) && is_report(&bytes, self.is_worksheet);
                intake.uploads.push(Upload { place, content, is_report });
            }
            Err(error) => intake.unreadable(place, &error),
        }
        Ok(())
    }

    fn archive(
        &self,
        intake: &mut Intake,
        place: &Place,
        size: u64,
        limits: Limits,
        read: impl FnOnce(usize) -> Result<Vec<u8>>,
    ) -> Result<()> {
        ensure!(
            size <= limits.archive_bytes as u64,
            "it is larger than the limit of {} MiB",
            limits.archive_bytes / MIB
        );
        let bytes = read(limits.archive_bytes)?;
        if place.archive_depth.is_none() {
            return self.entries(intake, place, &bytes, limits);
        }
        let result = self.entries(intake, place, &bytes, limits);
        // The student's archive itself counts towards the limit too.
        intake.read_bytes += bytes.len();
        result
    }

    fn entries(&self, intake: &mut Intake, place: &Place, bytes: &[u8], limits: Limits) -> Result<()> {
        let mut archive = Archive::open(bytes, CLASS.entries)?;
        let entries = archive.entries()?;
        let used = || entries.iter().filter(|entry| !entry.parts.iter().any(|part| is_system_file(part)));
        let count = used().count();
        ensure!(count <= limits.entries, "it has {count} entries, and the limit is {}", limits.entries);
        intake.count(count, 0, limits)?;
        // Check the declared sizes first, so that an oversized archive is rejected before anything is unpacked.
        limits.check_read(used().map(|entry| entry.size.min(bytes_to_read(entry.size) as u64)).sum())?;
        for entry in entries {
            let parts = &entry.parts;
            if let Some(depth) = parts.iter().position(|part| is_system_file(part)) {
                intake.ignored += usize::from(!entry.is_folder);
                intake.folders.push(place.join(&parts[..depth.min(DEPTH_LIMIT)]));
            } else if parts.len() > DEPTH_LIMIT {
                bail!("{} is nested more than {DEPTH_LIMIT} folders deep", quoted(&parts.join("/")));
            } else if entry.is_folder {
                intake.folders.push(place.join(parts));
            } else {
                self.file(intake, place.join(parts), entry.size, &mut |limit| archive.read(&entry, limit))?;
            }
        }
        Ok(())
    }
}

impl Intake {
    /// Input that could not be collected, as one file that can't be graded.
    pub fn failed(error: &anyhow::Error) -> Self {
        let place = Place { source: 0, path: String::new(), parts: Vec::new(), archive_depth: None };
        Self {
            uploads: vec![Upload { place, content: Content::Other(format!("{error:#}")), is_report: false }],
            ..Self::default()
        }
    }

    fn count(&mut self, entries: usize, bytes: usize, limits: Limits) -> Result<()> {
        self.entries += entries;
        self.read_bytes += bytes;
        ensure!(self.entries <= limits.entries, "there are more than {} files and folders, the limit", limits.entries);
        limits.check_read(self.read_bytes as u64)
    }

    fn unreadable(&mut self, place: Place, error: &anyhow::Error) {
        let content = Content::Other(format!("{} can't be read: {error:#}", quoted(place.name())));
        self.uploads.push(Upload { place, content, is_report: false });
    }

    /// Adds the folders that hold no upload from `first` on, so that their students get a row too.
    fn add_empty_folders(&mut self, first: usize) {
        let prefixes = |parts: &[String]| (1..=parts.len()).map(|end| parts[..end].to_vec()).collect::<Vec<_>>();
        let mut used: BTreeSet<_> = self.uploads[first..].iter().flat_map(|one| prefixes(&one.place.parts)).collect();
        // A folder comes before its subfolders, and the innermost one is reported.
        while let Some(folder) = self.folders.pop() {
            if folder.parts.len() > 1 && !used.contains(&folder.parts) {
                used.extend(prefixes(&folder.parts));
                let content = Content::Other(format!("the folder {} has no file to grade", quoted(folder.name())));
                self.uploads.push(Upload { place: folder.join(&[String::new()]), content, is_report: false });
            }
        }
        self.uploads[first..].sort_by(|a, b| a.place.parts.cmp(&b.place.parts));
    }
}
