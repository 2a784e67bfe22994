//! Recognizes a file's form. From a form that is not a server's own, it takes what such a server would read.

mod command_line;
mod compose;
mod container;
mod environment;
mod helm;
mod kubernetes;
mod live;
mod operators;
mod replica_set;
mod servers;
mod unit;

pub(super) use self::unit::Unit;
use super::detect;
use super::file::File;
use super::ignored::among;
use super::reading::FileError;
use super::syntax::yaml::{self, Item};
use crate::system::System;

/// The start of a line, the form that it shows, and what to give instead.
const REFUSED: [(&str, &str); 9] = [
    ("resource \"", "Terraform"),
    ("module \"", "Terraform"),
    ("AWSTemplateFormatVersion", "CloudFormation"),
    ("- hosts:", "Ansible"),
    ("- name:", "Ansible"),
    ("FROM ", "a Dockerfile"),
    ("[Service]", "a unit of systemd"),
    ("#!/", "a script"),
    ("<?xml", "XML"),
];

/// What a file has for each system. None if it is a server's own file, or at least no other form.
pub(super) fn units<'a>(
    file: &'a File<'a>,
    given: &[File],
    wanted: Option<System>,
) -> Result<Option<Vec<Unit<'a>>>, FileError> {
    let top_keys: Vec<&str> =
        file.text.lines().filter_map(|line| Some(line.split_once(':')?.0.trim_matches('"'))).collect();
    let has = |keys| top_keys.iter().any(|key| among(keys, key).is_some());
    let is_manifest = has("apiVersion kind")
        || (file.text.trim_ascii_start().starts_with('{') && file.text.contains("\"apiVersion\""));
    if !is_manifest && !has("services") {
        let form =
            |(index, line): (usize, &str)| Some((index, REFUSED.iter().find(|(start, _)| line.starts_with(start))?.1));
        if let Some((index, form)) = file.text.lines().enumerate().find_map(form) {
            let cure = "give the file that the server reads, or its live settings";
            return Err(FileError {
                line: Some(index + 1),
                ..file.error(format!("this is {form}, which is not read; {cure}"))
            });
        }
        if let Some(unit) = live::unit(file, wanted)? {
            return Ok(Some(vec![unit]));
        }
        if !has("spring") && (!helm::may_be_values(&top_keys) || has("scope restapi bootstrap ttl loop_wait")) {
            return Ok(None);
        }
    }
    let documents = yaml::documents(file).map_err(|error| file.refuse_template().err().unwrap_or(error))?;
    let documents: Vec<Item> = documents.iter().map(Item::root).collect();
    if is_manifest {
        kubernetes::units(file, &documents, given).map(Some)
    } else if has("services") {
        compose::units(file, &documents, given).map(Some)
    } else if has("spring") {
        Ok(Some(vec![spring(file, &documents)]))
    } else {
        helm::units(file, &documents, wanted)
    }
}

/// Spring's `application.yml` has the same keys as its properties. Only the first document is not for a profile.
fn spring<'a>(file: &'a File<'a>, documents: &[Item]) -> Unit<'a> {
    let mut unit = Unit::new(file, System::Kafka, None);
    let mut waiting = vec![("spring.kafka".to_owned(), documents[0].get("spring/kafka"))];
    while let Some((key, item)) = waiting.pop() {
        unit.write("application.properties", item.line, &key, item.text());
        waiting.extend(item.members().map(|(name, inner)| (format!("{key}.{}", name.trim_matches(['[', ']'])), inner)));
    }
    unit
}

/// Keeps the units of one system, and returns that system if anything decides it.
pub(super) fn choose(units: &mut Vec<Unit>, own: &[File], wanted: Option<System>) -> Result<Option<System>, FileError> {
    let Some(first) = units.first().map(|unit| unit.file) else { return Ok(wanted) };
    let family = |system| match system {
        System::Patroni => System::PostgreSql,
        System::MariaDb => System::MySql,
        other => other,
    };
    let found: Vec<System> =
        System::LIST.iter().copied().filter(|system| units.iter().any(|unit| unit.system == *system)).collect();
    let titles = found.iter().map(|system| system.title()).collect::<Vec<_>>().join(" and ");
    let of_own = own.iter().find_map(detect::format_of);
    let Some(chosen) =
        wanted.or(of_own).or(Some(found[0]).filter(|one| found.iter().all(|other| family(*other) == family(*one))))
    else {
        return Err(first.error(format!("this has {titles}; name one of these systems")));
    };
    let is_in = |unit: &Unit| family(unit.system) == family(chosen);
    if let Some(unit) =
        units.iter().find(|unit| !units.iter().any(|other| other.file.index == unit.file.index && is_in(other)))
    {
        let message =
            format!("this configures {}, not {}; give the files of one system", unit.system.title(), chosen.title());
        return Err(unit.file.error(message));
    }
    units.retain(is_in);
    if let Some(refusal) = units.iter().find_map(|unit| unit.refusal.clone()) {
        return Err(refusal);
    }
    // Patroni and MariaDB are the more exact answers.
    let mut all = units.iter().map(|unit| unit.system).chain(own.iter().filter_map(detect::format_of));
    Ok(wanted.or(all.find(|system| family(*system) == family(chosen) && family(*system) != *system)).or(Some(chosen)))
}
