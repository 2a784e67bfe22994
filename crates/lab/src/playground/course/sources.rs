//! Selects the course: the built-in one, one from a URL or from files, or the editor's draft.

use replicarium_course::{Course, CourseSubmission};

use super::begin::InitialState;
use crate::act::Act;
use crate::act::course::LoadedCourse;
use crate::act::load_error::LoadError;
use crate::browser::{dom, files};
use crate::course::source::{Source, with_built_in};
use crate::course::state::CourseState;
use crate::course::{CourseAct, address};
use crate::editor;
use crate::labels::Shared;
use crate::playground::Playground;

impl Playground {
    /// Opens a course if none is open, or when switching to or from the draft.
    pub(super) fn enter_course(&mut self, is_draft: bool) {
        let was_draft = self.course.as_ref().map(|course| course.source == Source::Draft);
        if was_draft != Some(is_draft) {
            self.close_exercise();
            self.course = Some(CourseState::new(is_draft.then_some(Source::Draft)));
        }
    }

    /// Fetches the map unless it is already loaded.
    pub(super) fn fetch_map(&self) {
        let Some(course) = self.course.as_ref().filter(|course| course.map.is_none()) else { return };
        let source = course.source.clone();
        let act = self.act.clone();
        wasm_bindgen_futures::spawn_local(async move {
            let result = source.map().await;
            act.emit(Act::Course(CourseAct::MapLoaded(Box::new((source, result)))));
        });
    }

    /// Fetches an exercise's text; `name` is its ID, or the name of an earlier revision.
    pub(super) fn fetch_text(&self, id: String, name: String) {
        let Some(course) = &self.course else { return };
        let source = course.source.clone();
        let act = self.act.clone();
        wasm_bindgen_futures::spawn_local(async move {
            let result = source.text(&name).await;
            act.emit(Act::Course(CourseAct::TextLoaded(id, result)));
        });
    }

    pub(super) fn map_loaded(&mut self, (source, result): (Source, Result<LoadedCourse, LoadError>)) {
        self.with_course(|course| match result {
            _ if course.source != source => {}
            Ok(LoadedCourse { map, outline }) => {
                course.map = Some(Shared::new(map));
                course.outline = outline;
            }
            Err(failure) => {
                course.failed = Some(failure.map_message(|error| format!("The course can't be opened: {error}.")));
            }
        });
        if self.course.as_ref().is_some_and(|course| course.opened.is_none() && course.awaited.is_none()) {
            dom::focus_later(super::MAP_HEADING.to_owned());
        }
    }

    /// Opens the draft of the editor as a learner would see it.
    pub(super) fn preview(&mut self) {
        match editor::preview() {
            Ok(exercise) => self.begin_exercise(exercise, InitialState::Fresh),
            Err(error) => {
                self.notify(format!("The draft can't be tried yet: {error}."), true);
                self.go_to_map();
            }
        }
    }

    /// Reads files to open them as a course.
    pub(super) fn open_files(&mut self, folder: Option<String>, list: Vec<web_sys::File>) {
        let mut list = list;
        list.retain(|file| file.name().to_ascii_lowercase().ends_with(".toml"));
        let folder = folder.unwrap_or_else(|| match list.as_slice() {
            [one] => one.name(),
            _ => "your files".to_owned(),
        });
        if let Some(refusal) = list.iter().find_map(|file| files::refusal(&file.name(), file.size())) {
            self.notify(refusal, true);
            return;
        }
        let act = self.act.clone();
        wasm_bindgen_futures::spawn_local(async move {
            let mut read = Ok(Vec::new());
            for file in list {
                let name = file.name();
                let text = gloo::file::futures::read_as_bytes(&gloo::file::Blob::from(file)).await;
                let text = text.map_err(|error| format!("{name} could not be read: {error}"));
                let text = text.and_then(|bytes| crate::text_file::decode(&name, &bytes)).map(|decoded| decoded.text);
                read = match (read, text) {
                    (Ok(mut texts), Ok(text)) => {
                        texts.push((name, text));
                        Ok(texts)
                    }
                    (Err(error), _) | (_, Err(error)) => Err(error),
                };
            }
            if let Ok(texts) = read {
                read = with_built_in(texts).await;
            }
            act.emit(Act::Course(CourseAct::FilesRead(folder, read)));
        });
    }

    /// Opens files as a course. If they are invalid, it reports the error and changes nothing.
    pub(super) fn files_read(&mut self, folder: String, read: Result<Vec<(String, String)>, String>) {
        if let Ok([(name, text)]) = read.as_deref()
            && self.open_submission(name, text)
        {
            return;
        }
        if let Ok([(name, text)]) = read.as_deref()
            && CourseSubmission::read(name, text).is_ok()
        {
            let advice = "This file has the answers to a whole course. To continue with them, use Import on the map.";
            return self.notify(advice.to_owned(), true);
        }
        let gathered = read.and_then(|texts| match Course::gather(&folder, &texts) {
            Ok(_) => Ok(texts),
            Err(error) => Err(error.to_string()),
        });
        match gathered {
            Ok(texts) => self.change_course(Source::Files(folder, texts)),
            Err(error) => self.notify(format!("This course can't be opened: {error}."), true),
        }
    }

    /// Switches to another course, which the tab remembers across reloads.
    pub(super) fn change_course(&mut self, source: Source) {
        self.close_exercise();
        // Any error was about the previous course.
        self.toast = None;
        source.keep();
        self.course = Some(CourseState::new(Some(source)));
        self.fetch_map();
    }

    /// Navigates to the map, or to the editor during a preview. The page follows on the `hashchange` event.
    pub(in crate::playground) fn go_to_map(&self) {
        let is_draft = self.course.as_ref().is_some_and(|course| course.source == Source::Draft);
        let to = if is_draft { format!("#{}", editor::ADDRESS) } else { address(None) };
        if let Some(window) = dom::window() {
            window.location().set_hash(&to).ok();
        }
    }
}
