//! Recognizes a file's form. From a form that is not a server's own, it takes what such a server would read.

mod command_line;
mod compose;
mod container;
mod environment;
mod form;
mod helm;
mod image;
mod kubernetes;
mod layers;
pub(super) mod live;
mod merge;
mod mount;
mod operators;
pub(super) mod replica_set;
mod servers;
pub(super) mod storage;
mod unit;

use self::form::Form;
pub(super) use self::layers::Layers;
pub(super) use self::unit::Unit;
use super::detect;
use super::file::File;
use super::reading::FileError;
use super::syntax::yaml::{self, Item, Node};
use crate::system::System;

/// The start of a line, and the form that it shows.
const REFUSED: [(&str, &str); 11] = [
    ("{\"Version\"", "the file of SET PERSIST"),
    ("{ \"Version\"", "the file of SET PERSIST"),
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

pub(super) const ASK_INSTEAD: &str = "give the file that the server reads, or ask the server";

/// What a file has for each system. None if it is a server's own file, or at least no other form.
pub(super) fn units<'a>(
    file: &'a File<'a>,
    given: &[File],
    wanted: Option<System>,
    read_status: impl Fn(&'a File<'a>, Option<System>) -> Option<Unit<'a>>,
) -> Result<Option<Vec<Unit<'a>>>, FileError> {
    let form = Form::of(file);
    if !matches!(form, Form::Manifest | Form::Compose) {
        let refused =
            |(index, line): (usize, &str)| Some((index, REFUSED.iter().find(|(start, _)| line.starts_with(start))?.1));
        if let Some((index, form)) = file.text.lines().enumerate().find_map(refused) {
            return Err(FileError {
                line: Some(index + 1),
                ..file.error(format!("this is {form}, which is not read; {ASK_INSTEAD}"))
            });
        }
        if let Some(unit) = read_status(file, wanted).map_or_else(|| live::unit(file, wanted), |unit| Ok(Some(unit)))? {
            return Ok(Some(vec![unit]));
        }
    }
    let documents = || yaml::documents(file).map_err(|error| file.refuse_template().err().unwrap_or(error));
    let units = match form {
        Form::Manifest => kubernetes::units(file, &roots(&documents()?), given, wanted)?,
        Form::Compose | Form::ComposeFragment => compose::units(file, &documents()?, given, wanted)?,
        Form::HelmValues => helm::units(file, &documents()?, wanted)?,
        Form::Spring => vec![spring(file, &roots(&documents()?))],
        Form::Variables => {
            return Err(
                file.error(format!("these are variables for Ansible or Helm, which are not read; {ASK_INSTEAD}"))
            );
        }
        Form::Other => return Ok(None),
    };
    Ok(Some(units))
}

fn roots(documents: &[Node]) -> Vec<Item<'_>> {
    documents.iter().map(Item::root).collect()
}

pub(super) fn refuse_second_status(units: &[Unit]) -> Result<(), FileError> {
    let second = units.iter().filter(|unit| unit.observed_version.is_some()).nth(1);
    second.map_or(Ok(()), |unit| Err(unit.file.error("this is a second server's status; check each alone")))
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
