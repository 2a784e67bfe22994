//! The backups, and what each holds.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{Content, FileId};
use replicarium_engine::world::{BackupStatus, BackupView};
use replicarium_scenario::StagePart;
use replicarium_session::Session;

use crate::scene::values::{is_shown, text};
use crate::words::{seconds, short_name};

/// The number of files that fit side by side. If there are more, the last place shows their count.
const PLACES: usize = 3;

/// A backup's panel.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Backup {
    /// Its name and its place.
    pub title: String,
    /// Its state.
    pub status: BackupStatus,
    /// What kind of backup it is, and the moment that its files are from.
    pub summary: String,
    /// The first files, each with its label.
    pub files: Vec<(FileId, String)>,
    /// The number of other files.
    pub more: usize,
}

impl Backup {
    pub(super) fn new(session: &Session, backup: &BackupView) -> Self {
        let settings = &backup.settings;
        let count = backup.files.len();
        let kind = match (settings.delay, settings.log_archive) {
            (Some(_), _) => "Delayed copy",
            (None, Some(_)) => "Snapshot and log",
            (None, None) => "Snapshot",
        };
        let summary = match backup.point.zip(backup.ranges.first()) {
            Some((point, (oldest, _))) if *oldest < point => {
                format!("{kind} as of {}, oldest {}", seconds(point), seconds(*oldest))
            }
            Some((point, _)) if point.as_micros() == 0 => format!("{kind} from the start"),
            Some((point, _)) => format!("{kind} as of {}", seconds(point)),
            None => "Nothing to restore".to_owned(),
        };
        let has_text = count == 1 && is_shown(session, StagePart::Contents);
        let label = |(file, version, content): &(FileId, Version, Content)| {
            let text = if has_text { text(content).map(|text| format!(": {text}")) } else { None };
            (*file, format!("{} {version}{}", short_name(session.file_name(*file)), text.unwrap_or_default()))
        };
        let shown = if count > PLACES { PLACES - 1 } else { count };
        let kind = if settings.delay.is_some() { "Delayed replica" } else { "Backup" };
        let name =
            if settings.name.eq_ignore_ascii_case(kind) { String::new() } else { format!(": {}", settings.name) };
        Self {
            title: format!("{kind}{name}, {}", session.named(settings.place.to_string())),
            status: backup.status,
            summary,
            files: backup.files[..shown].iter().map(label).collect(),
            more: count - shown,
        }
    }
}
