//! Opens the user's files as a course.

use gloo::file::Blob;
use gloo::file::futures::read_as_bytes;
use replicarium_course::{Course, CourseSubmission};
use replicarium_player::view::update::{self, Retry};

use crate::act::Act;
use crate::browser::files;
use crate::course::CourseAct;
use crate::course::source::{Source, with_built_in};
use crate::effect::Effects;
use crate::import;

pub(super) fn read(folder: Option<String>, mut list: Vec<web_sys::File>, out: &mut Effects) {
    list.retain(|file| file.name().to_ascii_lowercase().ends_with(".toml"));
    let folder = folder.unwrap_or_else(|| match list.as_slice() {
        [one] => one.name(),
        _ => "your files".to_owned(),
    });
    if let Some(refusal) = list.iter().find_map(|file| files::refusal(&file.name(), file.size())) {
        out.error(refusal);
        return;
    }
    out.spawn(async { Act::Course(CourseAct::FilesRead(folder, read_texts(list).await)) });
}

async fn read_texts(list: Vec<web_sys::File>) -> Result<Vec<(String, String)>, String> {
    let mut texts = Vec::new();
    for file in list {
        let name = file.name();
        let bytes =
            read_as_bytes(&Blob::from(file)).await.map_err(|error| format!("{name} could not be read: {error}"))?;
        let text = replicarium_scenario::decode_text(&name, &bytes).map_err(|error| error.to_string())?;
        texts.push((name, text));
    }
    with_built_in(texts).await
}

/// The course in these files. A submission is opened instead, and an error is reported.
pub(super) fn source(folder: String, read: Result<Vec<(String, String)>, String>, out: &mut Effects) -> Option<Source> {
    if let Ok([(name, text)]) = read.as_deref() {
        if import::is_submission(text) {
            out.send(Act::Course(CourseAct::OpenSubmission { name: name.clone(), text: text.clone() }));
            return None;
        }
        if CourseSubmission::read(name, text).is_ok() {
            out.error("This file has the answers to a whole course. To continue with them, use Import on the map.");
            return None;
        }
    }
    let source = read.and_then(|texts| {
        Course::gather(&folder, &texts).map_err(|error| error.to_string())?;
        Ok(Source::Files(folder, texts))
    });
    if source.is_err() {
        update::request(Retry::Choice);
    }
    source.map_err(|error| out.error(format!("This course can't be opened: {error}."))).ok()
}
