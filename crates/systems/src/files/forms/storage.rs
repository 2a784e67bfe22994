//! A container's mounts: whether they keep its data, and whether they bring settings that were not given.

use super::command_line::{Options, ServerOption};
use super::container::{Container, Role, program};
use super::extract::Extract;
use super::mount::{Mount, Volume, is_inside};
use crate::files::FILES_LIMIT;
use crate::files::file::File;
use crate::files::names::Names;
use crate::system::System;

/// The options that move all data, that move a part of it, and that name a file of settings.
const DATA: Names = Names("data_directory datadir dbpath dir data_dir log.dirs log.dir");
const PART_OF_DATA: Names =
    Names("wal_dir log_bin innodb_log_group_home_dir innodb_data_home_dir metadata.log.dir commitlog_directory");
const FILES: Names = Names("config config_file defaults_file defaults_extra_file include");

const INCLUDES: Names = Names("include_dir include_if_exists !include !includedir");

/// A mount below these can change how a server starts, unless its path has one of the harmless words.
const SYSTEM_FOLDERS: Names = Names("etc usr opt bin sbin lib root bitnami mnt");
const HARMLESS: Names =
    Names("localtime timezone ssl tls cert secret key passw hba ident jaas log4j logs jmx krb5 backup");

const IN_MEMORY: &str = "This keeps data in memory, so all of it is lost whenever the container stops.";
const NOT_KEPT: &str =
    "No lasting volume holds this server's data, so it is lost when the container or pod is removed.";

const MAYBE_KEPT: &str = "It is not known whether this volume keeps the data. If it has a variable, give the output of `docker compose config`.";

/// Identifies a file of settings, so that two servers can be compared.
#[derive(PartialEq)]
pub(super) struct LoadedFile {
    mount_source: String,
    name: String,
}

/// A path in the container, with the line that names it.
#[derive(Clone, Copy)]
struct PathAt<'t> {
    line: usize,
    path: &'t str,
}

fn named<'o>(options: &'o Options, keys: Names<'static>) -> impl Iterator<Item = PathAt<'o>> {
    let found = options.iter().filter(move |option| keys.contains(&option.key.to_ascii_lowercase().replace('-', "_")));
    found.map(|option| PathAt { line: option.line, path: &option.value })
}

/// The parts of the data that have a folder of their own. A relative path is inside the main folder.
fn moved_parts(options: &Options) -> impl Iterator<Item = PathAt<'_>> {
    named(options, PART_OF_DATA).filter(|part| part.path.starts_with('/'))
}

/// The lines of a server's file, in any of their formats. That is exact enough to find its folders.
pub(super) fn options_in(text: &str) -> Options {
    let option = |(line, text): (usize, &str)| {
        let (key, value) = text.trim_ascii().split_once([' ', '\t', '=', ':'])?;
        Some(ServerOption::new(line, key, value.split('#').next()?.trim_matches([' ', '\t', '=', '"', '\''])))
    };
    (1..).zip(text.lines()).filter_map(option).collect()
}

/// The line of a server's own file that puts its data into a folder which a reboot may empty.
pub(in crate::files) fn temporary_folder(text: &str) -> Option<usize> {
    let options = options_in(text);
    let is_temporary = |path| matches!(Volume::at(path), Volume::Memory | Volume::Temporary);
    named(&options, DATA).last().filter(|data| data.path.split(',').any(is_temporary)).map(|data| data.line)
}

pub(super) fn names_data_folder(options: &Options) -> bool {
    named(options, DATA).next().is_some()
}

/// Reports the options that load further files, or that put data outside the only lasting volume.
pub(super) fn check_paths(options: &Options, volume: &str, extract: &mut Extract) {
    for PathAt { line, .. } in named(options, FILES).chain(named(options, INCLUDES)) {
        extract.gap(line, "The server loads a file from here that may change any setting. Ask the server.", None);
    }
    for PathAt { line, path } in named(options, DATA).chain(moved_parts(options)) {
        if !path.split(',').all(|path| is_inside(path, volume)) {
            extract.storage_gap(line, NOT_KEPT);
        }
    }
}

/// The text of the given file with this name, or of the manifest that has it in a `ConfigMap`.
fn text_of<'t>(name: &str, given: &'t [File]) -> Option<&'t str> {
    if name.is_empty() {
        return None;
    }
    let name = name.to_ascii_lowercase();
    let has_it = |file: &&File| {
        (if name.starts_with('.') { file.base_name.ends_with(&name) } else { file.base_name == name })
            || (file.text.contains("ConfigMap") && file.text.contains(&format!("{name}:")))
            || (file.is_pasted && !file.text.contains("image"))
    };
    given.iter().find(has_it).map(|file| file.text)
}

/// Reports what the mounts hide, and returns the files that the server loads.
pub(super) fn read(
    container: &Container,
    options: &Options,
    given: &[File],
    role: Role,
    extract: &mut Extract,
) -> Vec<LoadedFile> {
    let mut loaded: Vec<PathAt> = named(options, FILES).collect();
    if let Some(excess) = loaded.get(FILES_LIMIT) {
        extract.refuse(excess.line, &format!("this exceeds the limit of {FILES_LIMIT} files"));
        return Vec::new();
    }
    let by_default = container.mounts.iter().filter(|mount| container.image.loads(mount.target));
    loaded.extend(by_default.map(|mount| PathAt { line: mount.line, path: mount.target }));
    let mut files = Vec::new();
    let mut all_options = Options::new();
    for &PathAt { line, path } in &loaded {
        let mount = innermost_mount(&container.mounts, path);
        let name = if program(path).ends_with("conf.d") { ".cnf" } else { program(path) };
        let text = match mount {
            Some(mount) if mount.target == path => text_of(program(mount.source), given).or(text_of(name, given)),
            Some(_) => text_of(name, given),
            None => None,
        };
        match text {
            Some(text) => all_options.extend(options_in(text)),
            None => {
                extract.gap(line, "The server loads a file from here that may change any setting. Give it too.", None);
            }
        }
        files.push(LoadedFile {
            mount_source: mount.map_or("", |mount| mount.source).to_owned(),
            name: name.to_owned(),
        });
    }
    all_options.extend_from_slice(options);
    check_mounts(container, &all_options, &loaded, role, extract);
    files
}

fn innermost_mount<'m>(mounts: &'m [Mount], path: &str) -> Option<&'m Mount<'m>> {
    mounts.iter().filter(|mount| is_inside(path, mount.target)).max_by_key(|mount| mount.target.len())
}

fn check_mounts(container: &Container, options: &Options, loaded: &[PathAt], role: Role, extract: &mut Extract) {
    let keeps_data = role != Role::Voter;
    let defaults = container.image.data(extract.system);
    let holder = |path: &str| {
        let mount = innermost_mount(&container.mounts, path)?;
        // The image's own volume hides one that is mounted above it.
        let is_hidden = defaults.own_volume.is_some_and(|own| is_inside(path, own) && !is_inside(mount.target, own));
        if is_hidden { None } else { Some(mount) }
    };
    let default = match defaults.older {
        Some(older) if holder(&defaults.current).is_none() && holder(older).is_some() => older,
        _ => &defaults.current,
    };
    let folders = data_folders(options, default);
    for &folder in &folders {
        if keeps_data && holder(folder).is_none() {
            // No message quotes a file, so only the image's own folder is named.
            let place = if folder == default { default.trim_end_matches("/18/docker") } else { "its data folder" };
            extract.storage_gap(container.line, &format!("{NOT_KEPT} Mount a volume at {place}."));
        }
    }
    for mount in container.mounts.iter().filter(|mount| loaded.iter().all(|file| file.path != mount.target)) {
        let holds_data = folders.iter().any(|folder| {
            is_inside(mount.target, folder) || holder(folder).is_some_and(|holder| std::ptr::eq(holder, mount))
        });
        let holds_loaded_file = loaded.iter().any(|file| is_inside(file.path, mount.target));
        if holds_data && (keeps_data || mount.volume == Volume::Lasting) {
            match mount.volume {
                Volume::Lasting => {}
                Volume::Memory => extract.storage_gap(mount.line, IN_MEMORY),
                Volume::Temporary => extract.storage_gap(mount.line, NOT_KEPT),
                Volume::Unknown => extract.storage_gap(mount.line, MAYBE_KEPT),
            }
        } else if !holds_loaded_file && may_change_settings(mount, extract.system) {
            extract.gap(mount.line, "This mounts files that were not read, and that may change any setting.", None);
        }
    }
}

fn data_folders<'o>(options: &'o Options, default: &'o str) -> Vec<&'o str> {
    let moved = named(options, DATA).last().map(|data| data.path).filter(|path| !matches!(*path, "." | "./"));
    let parts = moved_parts(options).map(|part| part.path);
    moved.unwrap_or(default).split(',').chain(parts).filter(|path| !path.is_empty()).collect()
}

fn may_change_settings(mount: &Mount, system: System) -> bool {
    let path = mount.target.to_ascii_lowercase();
    let is_script = path.contains("entrypoint") && !(system == System::MongoDb && path.contains("initdb"));
    let is_in_system = SYSTEM_FOLDERS.contains(path.split('/').nth(1).unwrap_or_default());
    let may_be_anywhere = path.contains('$') || !path.starts_with('/');
    is_script || ((is_in_system || may_be_anywhere) && !HARMLESS.occur_in(&path))
}
