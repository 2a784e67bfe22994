//! A container's mounts: whether they keep its data, and whether they bring settings that were not given.

use super::command_line::Options;
use super::container::{Container, program};
use super::mount::{Mount, Volume, is_inside};
use super::unit::Unit;
use crate::files::FILES_LIMIT;
use crate::files::file::File;
use crate::files::ignored::among;
use crate::system::System;

/// The options that move all data, that move a part of it, and that name a file of settings.
const DATA: &str = "data_directory datadir dbpath dir data_dir log.dirs log.dir";
const PART_OF_DATA: &str =
    "wal_dir log_bin innodb_log_group_home_dir innodb_data_home_dir metadata.log.dir commitlog_directory";
const FILES: &str = "config config_file defaults_file defaults_extra_file include";

/// A mount below these can change how a server starts, unless its path has one of the harmless words.
const SYSTEM_FOLDERS: &str = "etc usr opt bin sbin lib root bitnami mnt";
const HARMLESS: &str = "localtime timezone ssl tls cert secret key passw hba ident jaas log4j logs jmx krb5 backup";

const IN_MEMORY: &str = "This keeps data in memory, so all of it is lost whenever the container stops.";
const NOT_KEPT: &str =
    "No lasting volume holds this server's data, so it is lost when the container or pod is removed.";

fn named<'o>(options: &'o Options, keys: &'static str) -> impl Iterator<Item = (usize, &'o str)> {
    let is_it = move |key: &str| among(keys, &key.to_ascii_lowercase().replace('-', "_")).is_some();
    options.iter().filter(move |(_, key, _)| is_it(key)).map(|(line, _, value)| (*line, value.as_str()))
}

/// The lines of a server's file, in any of their formats. That is exact enough to find its folders.
pub(super) fn options_in(text: &str) -> Options {
    let option = |(line, text): (usize, &str)| {
        let (key, value) = text.trim_ascii().split_once([' ', '\t', '=', ':'])?;
        Some((line, key.to_owned(), value.split('#').next()?.trim_matches([' ', '\t', '=', '"', '\'']).to_owned()))
    };
    (1..).zip(text.lines()).filter_map(option).collect()
}

/// The line of a server's own file that puts its data into a folder which a reboot may empty.
pub(in crate::files) fn temporary_folder(text: &str) -> Option<usize> {
    let options = options_in(text);
    let is_temporary = |path| matches!(Volume::at(path), Volume::Memory | Volume::Temporary);
    named(&options, DATA).last().filter(|(_, paths)| paths.split(',').any(is_temporary)).map(|(line, _)| line)
}

pub(super) fn names_data_folder(options: &Options) -> bool {
    named(options, DATA).next().is_some()
}

/// Reports the options that load further files, or that put data outside the only lasting volume.
pub(super) fn check_paths(options: &Options, volume: &str, unit: &mut Unit) {
    for (line, _) in named(options, FILES).chain(named(options, "include_dir include_if_exists !include !includedir")) {
        unit.gap(line, "The server loads a file from here that may change any setting. Ask the server.", None);
    }
    let parts = named(options, PART_OF_DATA).filter(|(_, path)| path.starts_with('/'));
    for (line, paths) in named(options, DATA).chain(parts) {
        if !paths.split(',').all(|path| is_inside(path, volume)) {
            unit.storage_gap(line, NOT_KEPT);
        }
    }
}

/// The text of the given file with this name, or of the manifest that has it in a `ConfigMap`.
fn text_of<'t>(name: &str, given: &'t [File]) -> Option<&'t str> {
    let name = name.to_ascii_lowercase();
    let has_it = |file: &&File| {
        (if name.starts_with('.') { file.base_name.ends_with(&name) } else { file.base_name == name })
            || (file.text.contains("ConfigMap") && file.text.contains(&format!("{name}:")))
            || (file.name == "pasted text" && !file.text.contains("image"))
    };
    given.iter().find(has_it).filter(|_| !name.is_empty()).map(|file| file.text)
}

/// Reports what the mounts hide, and returns the sources of the files that the server loads.
pub(super) fn read(
    container: &Container,
    options: &Options,
    given: &[File],
    keeps_data: bool,
    unit: &mut Unit,
) -> Vec<String> {
    let mounts = &container.mounts;
    let image = container.image;
    let mut loaded: Vec<(usize, &str)> = named(options, FILES).collect();
    if let Some((line, _)) = loaded.get(FILES_LIMIT) {
        unit.refuse(*line, &format!("this exceeds the limit of {FILES_LIMIT} files"));
        return Vec::new();
    }
    loaded.extend(mounts.iter().filter(|mount| image.loads(mount.target)).map(|mount| (mount.line, mount.target)));
    let mut sources = Vec::new();
    let mut all = Options::new();
    for &(line, path) in &loaded {
        let mount = mounts.iter().filter(|mount| is_inside(path, mount.target)).max_by_key(|mount| mount.target.len());
        let own = mount.filter(|mount| mount.target == path).map_or("", |mount| program(mount.source));
        let name = if program(path).ends_with("conf.d") { ".cnf" } else { program(path) };
        match text_of(own, given).or(text_of(name, given)).filter(|_| mount.is_some()) {
            Some(text) => all.extend(options_in(text)),
            None => unit.gap(line, "The server loads a file from here that may change any setting. Give it too.", None),
        }
        sources.push(format!("{}:{name}", mount.map_or("", |mount| mount.source)));
    }
    all.extend(options.iter().cloned());
    let (defaults, own_volume) = image.data(unit.system);
    let moved = named(&all, DATA).last().map(|(_, path)| path).filter(|path| !matches!(*path, "." | "./"));
    let holder = |path: &str| {
        // The image's own volume hides one that is mounted above it.
        let is_hidden = |mount: &Mount| {
            !own_volume.is_empty() && is_inside(path, own_volume) && !is_inside(mount.target, own_volume)
        };
        mounts
            .iter()
            .filter(|mount| is_inside(path, mount.target) && !is_hidden(mount))
            .max_by_key(|mount| mount.target.len())
    };
    let default = defaults.iter().find(|path| holder(path).is_some()).unwrap_or(&defaults[0]);
    let parts = named(&all, PART_OF_DATA).map(|(_, path)| path).filter(|path| path.starts_with('/'));
    let folders: Vec<&str> = moved.unwrap_or(default).split(',').chain(parts).filter(|path| !path.is_empty()).collect();
    for folder in folders.iter().filter(|_| keeps_data) {
        if holder(folder).is_none() {
            // No message quotes a file, so only the image's own folder is named.
            let place =
                if *folder == default.as_str() { default.trim_end_matches("/18/docker") } else { "its data folder" };
            unit.storage_gap(container.line, &format!("{NOT_KEPT} Mount a volume at {place}."));
        }
    }
    for mount in mounts {
        let holds_data = |folder: &&str| {
            is_inside(mount.target, folder) || holder(folder).is_some_and(|holder| std::ptr::eq(holder, mount))
        };
        let path = mount.target.to_ascii_lowercase();
        let top = path.split('/').nth(1).unwrap_or_default();
        let is_script = path.contains("entrypoint") && !(unit.system == System::MongoDb && path.contains("initdb"));
        let is_sensitive =
            (among(SYSTEM_FOLDERS, top).is_some() || is_script || path.contains('$') || !path.starts_with('/'))
                && (is_script || !HARMLESS.split(' ').any(|word| path.contains(word)));
        match mount.volume {
            _ if loaded.iter().any(|(_, path)| *path == mount.target) => {}
            Volume::Lasting if folders.iter().any(holds_data) => {}
            volume if keeps_data && folders.iter().any(holds_data) => unit.storage_gap(mount.line, match volume {
                Volume::Memory => IN_MEMORY,
                Volume::Temporary => NOT_KEPT,
                _ => "It is not known whether this volume keeps the data. If it has a variable, give the output of `docker compose config`.",
            }),
            _ if is_sensitive && !loaded.iter().any(|(_, path)| is_inside(path, mount.target)) => {
                unit.gap(mount.line, "This mounts files that were not read, and that may change any setting.", None);
            }
            _ => {}
        }
    }
    sources
}
