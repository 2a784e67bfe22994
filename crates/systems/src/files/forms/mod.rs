//! Recognizes a file's form. From a form that is not a server's own, it takes what such a server would read.

mod command_line;
mod compose;
mod container;
mod environment;
mod extract;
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
mod strimzi;

pub(super) use self::extract::Extract;
use self::form::Form;
pub(super) use self::layers::Layers;
use super::detect;
use super::file::File;
use super::reading::FileError;
use super::syntax::yaml::{self, Item, Node};
use crate::system::System;

/// A form that is not read.
struct Refused {
    line_start: &'static str,
    name: &'static str,
}

const REFUSED: [Refused; 11] = [
    Refused { line_start: "{\"Version\"", name: "the file of SET PERSIST" },
    Refused { line_start: "{ \"Version\"", name: "the file of SET PERSIST" },
    Refused { line_start: "resource \"", name: "Terraform" },
    Refused { line_start: "module \"", name: "Terraform" },
    Refused { line_start: "AWSTemplateFormatVersion", name: "CloudFormation" },
    Refused { line_start: "- hosts:", name: "Ansible" },
    Refused { line_start: "- name:", name: "Ansible" },
    Refused { line_start: "FROM ", name: "a Dockerfile" },
    Refused { line_start: "[Service]", name: "a unit of systemd" },
    Refused { line_start: "#!/", name: "a script" },
    Refused { line_start: "<?xml", name: "XML" },
];

pub(super) const GIVE_OWN_FILE: &str = "give the file that the server reads";

/// What a file has for each system. None if it is a server's own file, or at least no other form.
pub(super) fn extracts<'a>(
    file: &'a File<'a>,
    given: &[File],
    wanted: Option<System>,
    read_output: impl Fn(&'a File<'a>, Option<System>) -> Result<Option<Extract<'a>>, FileError>,
) -> Result<Option<Vec<Extract<'a>>>, FileError> {
    let form = Form::from_file(file);
    if !matches!(form, Form::Manifest | Form::Compose) {
        refuse_other_tools(file)?;
        if let Some(extract) = read_output(file, wanted)? {
            return Ok(Some(vec![extract]));
        }
    }
    let documents = || yaml::documents(file).map_err(|error| file.refuse_template().err().unwrap_or(error));
    let extracts = match form {
        Form::Manifest => kubernetes::extracts(file, &roots(&documents()?), given, wanted)?,
        Form::Compose | Form::ComposeFragment => compose::extracts(file, &documents()?, given, wanted)?,
        Form::HelmValues => helm::extracts(file, &documents()?, wanted)?,
        Form::Spring => vec![spring(file, &roots(&documents()?))],
        Form::Variables => {
            let message = format!("these are variables for Ansible or Helm, which are not read; {GIVE_OWN_FILE}");
            return Err(file.error(message).or_ask_server());
        }
        Form::Other => return Ok(None),
    };
    Ok(Some(extracts))
}

fn refuse_other_tools(file: &File) -> Result<(), FileError> {
    for (number, line) in (1..).zip(file.text.lines()) {
        if let Some(form) = REFUSED.iter().find(|form| line.starts_with(form.line_start)) {
            let message = format!("this is {}, which is not read; {GIVE_OWN_FILE}", form.name);
            return Err(file.at(number).refusal(message).or_ask_server());
        }
    }
    Ok(())
}

fn roots(documents: &[Node]) -> Vec<Item<'_>> {
    documents.iter().map(Item::root).collect()
}

pub(super) fn refuse_second_status(extracts: &[Extract]) -> Result<(), FileError> {
    let second = extracts.iter().filter(|extract| extract.observed_version.is_some()).nth(1);
    second.map_or(Ok(()), |extract| Err(extract.file.error("this is a second server's status; check each alone")))
}

/// Spring's `application.yml` has the same keys as its properties. Only the first document is not for a profile.
fn spring<'a>(file: &'a File<'a>, documents: &[Item]) -> Extract<'a> {
    let mut extract = Extract::new(file, System::Kafka, None);
    if let Some(first) = documents.first() {
        write_properties("spring.kafka", first.get("spring/kafka"), &mut extract);
    }
    extract
}

fn write_properties(key: &str, item: Item, extract: &mut Extract) {
    extract.write("application.properties", item.line, key, item.text());
    for (name, inner) in item.members() {
        write_properties(&format!("{key}.{}", name.trim_matches(['[', ']'])), inner, extract);
    }
}

/// Keeps the extracts of one system, and returns that system if anything decides it.
pub(super) fn choose(
    extracts: &mut Vec<Extract>,
    own: &[File],
    wanted: Option<System>,
) -> Result<Option<System>, FileError> {
    let Some(first) = extracts.first().map(|extract| extract.file) else { return Ok(wanted) };
    let family = |system| match system {
        System::Patroni => System::PostgreSql,
        System::MariaDb => System::MySql,
        other => other,
    };
    let found: Vec<System> = System::LIST
        .iter()
        .copied()
        .filter(|system| extracts.iter().any(|extract| extract.system == *system))
        .collect();
    let titles = found.iter().map(|system| system.title()).collect::<Vec<_>>().join(" and ");
    let by_own_files = own.iter().find_map(detect::format_of);
    let only_family = found.first().copied().filter(|one| found.iter().all(|other| family(*other) == family(*one)));
    let Some(chosen) = wanted.or(by_own_files).or(only_family) else {
        return Err(first.error(format!("this has {titles}; name one of these systems")));
    };
    let is_chosen = |extract: &Extract| family(extract.system) == family(chosen);
    if let Some(extract) = extracts
        .iter()
        .find(|extract| !extracts.iter().any(|other| other.file.index == extract.file.index && is_chosen(other)))
    {
        let message =
            format!("this configures {}, not {}; give the files of one system", extract.system.title(), chosen.title());
        return Err(extract.file.error(message));
    }
    extracts.retain(is_chosen);
    if let Some(refusal) = extracts.iter().find_map(|extract| extract.refusal.clone()) {
        return Err(refusal);
    }
    // Patroni and MariaDB are the more exact answers.
    let mut all = extracts.iter().map(|extract| extract.system).chain(own.iter().filter_map(detect::format_of));
    Ok(wanted.or(all.find(|system| family(*system) == family(chosen) && family(*system) != *system)).or(Some(chosen)))
}
