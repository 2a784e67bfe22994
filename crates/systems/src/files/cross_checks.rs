//! What only the files together show, whatever their system.

use super::collector::Collector;
use super::file::{File, Priority};
use super::forms::{Extract, storage};
use super::{Origin, read_files};
use crate::configuration::Configuration;
use crate::safeguards::Safeguard;
use crate::setting::Source;
use crate::system::System;

fn is_for_server(file: &File) -> bool {
    let is_for_client =
        ["sentinel", "producer", "topic", "application"].iter().any(|word| file.base_name.contains(word));
    file.priority == Priority::File
        && !is_for_client
        && !file.text.lines().any(|line| line.starts_with("sentinel monitor"))
}

/// Reports a server's file that was applied, although the container doesn't load it.
pub(super) fn report_unloaded(files: &[&File], extracts: &[Extract], collector: &mut Collector) {
    let container = extracts.iter().find_map(|extract| Some(extract.file.at(extract.loads_no_file?)));
    if let Some(place) = container
        && let Some(file) = files.iter().find(|file| is_for_server(file))
        && collector.system() != System::Patroni
    {
        collector.gap(place, &format!("Nothing here makes the server load the settings in {}.", file.name), None);
    }
}

pub(super) fn report_temporary_folders(files: &[&File], collector: &mut Collector) {
    for file in files.iter().filter(|file| is_for_server(file)) {
        if let Some(line) = storage::temporary_folder(file.text) {
            collector.gap(
                file.at(line),
                "Many systems empty this folder when they start, so a power cut can lose all data.",
                None,
            );
        }
    }
}

/// Reports the settings that are weaker in the files than on the running server. A restart may bring those back.
pub(super) fn report_drift(given: &[File], status: &File, collector: &mut Collector) {
    let system = collector.system();
    let others = given.iter().filter(|file| file.index != status.index && is_for_server(file));
    let Some(first) = others.clone().next() else { return };
    let texts: Vec<_> = others.map(|file| (if file.is_pasted { "" } else { file.name.as_str() }, file.text)).collect();
    let written = match read_files(&texts, Some(system)) {
        Ok(written) => written,
        Err(error) => return collector.note(format!("The files were not compared with the running server: {error}.")),
    };
    let weak = |configuration: &Configuration| -> Vec<&str> {
        configuration.safeguards().into_iter().flat_map(Safeguard::settings).map(|(name, _)| name).collect()
    };
    let running = weak(&collector.configuration);
    for name in weak(&written.configuration).into_iter().filter(|name| !running.contains(name)) {
        // Only Redis has no further place where a changed setting could be saved.
        let is_stated = written.origin(name) == Origin::File || system == System::Redis;
        if is_stated && system.find(name).is_some_and(|setting| setting.source != Source::Deployment) {
            let sentence =
                format!("Here `{name}` is weaker than on the running server, and a restart may bring that back.");
            collector.file_gap(first, &sentence, Some(name));
        }
    }
}
