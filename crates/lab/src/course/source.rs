//! The source of a course: built in, a URL, the user's files, or the editor's draft.

use replicarium_course::{COURSE_FILE, Course, Exercise, Manuscript, Outline, short_name};
use wasm_bindgen::JsValue;
use web_sys::Url;

use crate::act::course::LoadedCourse;
pub(crate) use crate::act::course::Source;
use crate::act::load_error::LoadError;
use crate::browser::dom;
use crate::course::load;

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
            // One host may serve several courses.
            Self::BuiltIn if is_course_site() => {
                let path = dom::window()?.location().pathname().ok()?;
                Some(format!("{PROGRESS}:{}", path.trim_end_matches("index.html")))
            }
            Self::BuiltIn => Some(PROGRESS.to_owned()),
            Self::Address(address) => Some(format!("{PROGRESS}:{address}")),
            Self::Files(folder, _) => Some(format!("{PROGRESS}:files:{folder}")),
            Self::Draft => None,
        }
    }

    /// What keeps this course's workshop drafts apart from those of other courses; `None` for the built-in course.
    pub(crate) fn drafts_scope(&self) -> Option<String> {
        let Some(key) = self.progress_key() else { return Some("editor".to_owned()) };
        key.split_once(':').map(|(_, course)| course.to_owned())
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
    pub(crate) async fn map(&self) -> Result<LoadedCourse, LoadError> {
        match self {
            Self::BuiltIn | Self::Draft => self.read(COURSE_FILE, &load::text(COURSE_FILE).await?).await,
            Self::Files(folder, files) => gather(folder, files),
            Self::Address(address) => {
                let text = load::foreign(address).await?;
                self.read(file_of(address), &text).await
            }
        }
    }

    /// The text of an exercise, by its ID or the name of an earlier revision.
    ///
    /// # Errors
    /// If it can't be fetched.
    pub(crate) async fn text(&self, id: &str) -> Result<String, LoadError> {
        let file = format!("{id}.toml");
        let own = match self {
            Self::BuiltIn | Self::Draft => return load::text(&file).await,
            Self::Files(_, files) => {
                let found = files.iter().find(|(name, _)| short_name(name) == id);
                found.map(|(_, text)| text.clone()).ok_or_else(|| LoadError::missing(&file))
            }
            Self::Address(address) => {
                let beside =
                    Url::new_with_base(&file, address).map_err(|_| format!("{file} is not a valid address"))?;
                load::foreign(&beside.href()).await
            }
        };
        load::or_built_in(own, &file).await
    }

    /// Parses a course map, or wraps a single exercise in one. A map that only lists its exercises needs their files.
    async fn read(&self, file: &str, text: &str) -> Result<LoadedCourse, LoadError> {
        if Manuscript::read(file, text)?.get("kind").is_some() {
            let exercise = Exercise::parse(file, text)?;
            return Ok(LoadedCourse {
                map: Course::new(&exercise.title.clone(), &[exercise]),
                outline: Outline::default(),
            });
        }
        let outline = Outline::read(file, text)?;
        let mut exercises = Vec::new();
        if !outline.is_complete() {
            for id in outline.ids() {
                exercises.push(Exercise::parse(&format!("{id}.toml"), &self.text(id).await?)?);
            }
        }
        Ok(LoadedCourse { map: outline.course(&exercises)?, outline })
    }
}

fn gather(folder: &str, files: &[(String, String)]) -> Result<LoadedCourse, LoadError> {
    let map = Course::gather(folder, files)?;
    let outline = match files.iter().find(|(name, _)| name == COURSE_FILE) {
        Some((name, text)) => Outline::read(name, text)?,
        None => Outline::default(),
    };
    Ok(LoadedCourse { map, outline })
}

/// A folder's files, together with the built-in exercises that its map lists.
pub(crate) async fn with_built_in(mut files: Vec<(String, String)>) -> Result<Vec<(String, String)>, String> {
    let Some((_, map)) = files.iter().find(|(name, _)| name == COURSE_FILE) else { return Ok(files) };
    let outline = Outline::read(COURSE_FILE, map).map_err(|error| error.to_string())?;
    for id in outline.ids() {
        if !files.iter().any(|(name, _)| short_name(name) == id) {
            let file = format!("{id}.toml");
            let text = load::or_built_in(Err(LoadError::missing(&file)), &file).await?;
            files.push((file, text));
        }
    }
    Ok(files)
}

/// Whether `replicarium site --course` or `package` has made this site for one course.
pub(crate) fn is_course_site() -> bool {
    dom::exists("html[data-course]")
}

/// Whether neither the address nor this tab has a course of its own.
pub(crate) fn is_built_in() -> bool {
    asked().is_none() && storage().is_none_or(|storage| !matches!(storage.get_item(FILES), Ok(Some(_))))
}

/// The name of the file at an address.
fn file_of(address: &str) -> &str {
    let path = address.split(['?', '#']).next().unwrap_or(address);
    path.rsplit('/').next().unwrap_or(path)
}

/// The value of `?course=` in the page's address.
pub(crate) fn asked() -> Option<String> {
    dom::parameter("course")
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_weights_are_read_from_a_folder_and_from_its_site() {
        let exercise = include_str!("../../../../exercises/lose-an-ok.toml");
        let index = "version = 1\ntitle = 'T'\nexercises = ['a']\n[weights]\na = 3";
        let files = [(COURSE_FILE.to_owned(), index.to_owned()), ("a.toml".to_owned(), exercise.to_owned())];
        assert_eq!(gather("folder", &files[1..]).unwrap().outline.weight("a"), 1);
        let outline = gather("folder", &files).unwrap().outline;
        assert_eq!(outline.weight("a"), 3);
        let published = outline.published(&[Exercise::parse("a.toml", exercise).unwrap()]).unwrap();
        assert_eq!(Outline::read(COURSE_FILE, &published).unwrap().weight("a"), 3);
    }
}
