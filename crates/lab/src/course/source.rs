//! The source of a course: built in, a URL, the user's files, or the editor's draft.

use replicarium_course::{COURSE_FILE, Course, Exercise, Manuscript};
use wasm_bindgen::JsValue;
use web_sys::Url;

pub(crate) use crate::act::course::Source;
use crate::browser::dom;
use crate::course::{assignment, load};

/// The session storage key for the files that were opened as a course.
const FILES: &str = "replicarium-course-files";
/// The local storage key for the progress in the built-in course.
const PROGRESS: &str = "replicarium-course";

impl Source {
    /// The course named in the page's address, or else the files that this tab has opened, or else the built-in course.
    ///
    /// # Errors
    /// If the course's address is invalid.
    pub(crate) fn present() -> Result<Self, String> {
        if let Some(asked) = asked() {
            return address(&asked).map(Self::Address);
        }
        let kept = storage().and_then(|storage| storage.get_item(FILES).ok().flatten());
        let kept = kept.and_then(|text| serde_json::from_str(&text).ok());
        Ok(kept.map_or(Self::BuiltIn, |(folder, files)| Self::Files(folder, files)))
    }

    /// Stores a course's files in the tab, so that they survive a reload.
    pub(crate) fn keep(&self) {
        let Some(storage) = storage() else { return };
        match self {
            Self::Files(folder, files) => {
                let text = serde_json::to_string(&(folder, files)).unwrap_or_default();
                // If this fails, the only effect is that a reload forgets the course.
                storage.set_item(FILES, &text).ok();
            }
            Self::BuiltIn | Self::Address(_) | Self::Draft => {
                storage.remove_item(FILES).ok();
            }
        }
    }

    /// The storage key of the course's progress; `None` for a draft.
    pub(crate) fn progress_key(&self) -> Option<String> {
        match self {
            Self::BuiltIn => Some(PROGRESS.to_owned()),
            Self::Address(address) => Some(format!("{PROGRESS}:{address}")),
            Self::Files(folder, _) => Some(format!("{PROGRESS}:files:{folder}")),
            Self::Draft => None,
        }
    }

    /// A description of the source, unless it is built in.
    pub(crate) fn origin(&self) -> Option<String> {
        match self {
            Self::BuiltIn => None,
            Self::Address(address) => Some(address.clone()),
            Self::Files(folder, _) => Some(format!("{folder}, on your computer")),
            Self::Draft => Some("your own draft".to_owned()),
        }
    }

    /// The map of the course.
    ///
    /// # Errors
    /// If it can't be fetched or is invalid.
    pub(crate) async fn map(&self) -> Result<Course, String> {
        match self {
            Self::BuiltIn | Self::Draft => read(COURSE_FILE, &load::text(COURSE_FILE).await?),
            Self::Files(folder, files) => Course::gather(folder, files).map_err(|error| error.to_string()),
            Self::Address(address) => {
                let text = load::foreign(address).await?;
                read(file_of(address), &text)
            }
        }
    }

    /// The text of an exercise, by its ID or the name of an earlier revision.
    ///
    /// # Errors
    /// If it can't be fetched.
    pub(crate) async fn text(&self, id: &str) -> Result<String, String> {
        let file = format!("{id}.toml");
        match self {
            Self::BuiltIn | Self::Draft => load::text(&file).await,
            Self::Files(_, files) => {
                let found = files.iter().find(|(name, _)| replicarium_course::short_name(name) == id);
                found.map(|(_, text)| text.clone()).ok_or_else(|| format!("there is no {file} in this course"))
            }
            Self::Address(address) => {
                let beside =
                    Url::new_with_base(&file, address).map_err(|_| format!("{file} is not a valid address"))?;
                load::foreign(&beside.href()).await
            }
        }
    }
}

/// Parses a course map, or wraps a single exercise in one.
fn read(file: &str, text: &str) -> Result<Course, String> {
    let manuscript = Manuscript::read(file, text).map_err(|error| error.to_string())?;
    let read = if manuscript.get("kind").is_some() {
        Exercise::parse(file, text).map(|exercise| Course::of(&exercise.title.clone(), &[exercise]))
    } else {
        Course::read(file, text)
    };
    read.map_err(|error| error.to_string())
}

/// The name of the file at an address.
fn file_of(address: &str) -> &str {
    let path = address.split(['?', '#']).next().unwrap_or(address);
    path.rsplit('/').next().unwrap_or(path)
}

/// The value of `?course=` in the page's address.
pub(crate) fn asked() -> Option<String> {
    assignment::parameter("course")
}

/// Resolves a course's address relative to the page. A folder resolves to its map file.
fn address(asked: &str) -> Result<String, String> {
    let page = dom::window().and_then(|window| window.location().href().ok()).unwrap_or_default();
    let wrong = |_: JsValue| format!("{} is not a valid course address", replicarium_engine::text::quoted(asked));
    let found = Url::new_with_base(asked.trim(), &page).map_err(wrong)?;
    if !matches!(found.protocol().as_str(), "https:" | "http:") {
        return Err(format!(
            "a course address must start with https://, not {}",
            replicarium_engine::text::quoted(asked)
        ));
    }
    let href = found.href();
    Ok(if href.ends_with('/') { format!("{href}{COURSE_FILE}") } else { href })
}

fn storage() -> Option<web_sys::Storage> {
    dom::window()?.session_storage().ok().flatten()
}

/// The page's address without its query, which opens the built-in course.
pub(crate) fn without_course() -> String {
    let location = dom::window().map(|window| window.location());
    let path = location.and_then(|location| location.pathname().ok()).unwrap_or_default();
    format!("{path}#{}", crate::course::ADDRESS)
}
