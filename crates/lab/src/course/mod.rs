//! The course: its map, and an exercise beside the live cluster.

mod abandoned;
mod account;
mod allowance;
pub(crate) mod ask;
pub(crate) mod assignment;
pub(crate) mod card;
mod challenge;
mod counting;
mod finding;
pub(crate) mod graded;
pub(crate) mod hand_in;
mod lesson;
pub(crate) mod load;
mod locked;
pub(crate) mod locks;
pub(crate) mod mode;
pub(crate) mod opened;
mod path;
mod platform;
pub(crate) mod progress_store;
mod sizing;
pub(crate) mod slider;
pub(crate) mod source;
mod status;
pub(crate) mod steps;
mod task;
mod task_moves;
pub(crate) mod workshop;

use replicarium_course::{Details, Entry, Kind};
use replicarium_player::run::TableDetails;

pub(crate) use crate::act::course::CourseAct;
use crate::editor;

/// The address of the map, and the prefix of each exercise's address.
pub(crate) const ADDRESS: &str = "/course";

/// Follows a challenge's address to open it in the lab.
const IN_LAB: &str = "/lab";

/// The page that a course address refers to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Place {
    Map,
    /// The exercise with this ID.
    Exercise(String),
    /// The exercise editor.
    Editor,
    Preview,
}

/// Parses a fragment; `None` if it is not a course address.
pub(crate) fn addressed(fragment: &str) -> Option<Place> {
    match fragment {
        editor::ADDRESS => return Some(Place::Editor),
        editor::PREVIEW => return Some(Place::Preview),
        _ => {}
    }
    let rest = fragment.strip_prefix(ADDRESS)?;
    match rest.strip_prefix('/') {
        Some(id) if !id.is_empty() => Some(Place::Exercise(id.strip_suffix(IN_LAB).unwrap_or(id).to_owned())),
        Some(_) => Some(Place::Map),
        None => rest.is_empty().then_some(Place::Map),
    }
}

/// Whether the page's address leads to a course.
pub(crate) fn is_addressed() -> bool {
    let fragment = crate::browser::dom::fragment();
    addressed(&fragment).is_some() || (fragment.is_empty() && source::asked().is_some())
}

/// The address of an exercise, or of the map.
pub(crate) fn address(id: Option<&str>) -> String {
    id.map_or_else(|| format!("#{ADDRESS}"), |id| format!("#{ADDRESS}/{id}"))
}

/// The text of the link to the next exercise.
pub(crate) fn next_exercise_label(entry: &Entry) -> String {
    format!("Next {}: {}", if entry.kind == Kind::Lesson { "lesson" } else { "challenge" }, entry.title)
}

/// The address of a challenge in the lab.
pub(crate) fn lab_address(id: &str) -> String {
    address(Some(id)) + IN_LAB
}

/// Whether a fragment is such an address.
pub(crate) fn is_lab_address(fragment: &str) -> bool {
    matches!(addressed(fragment), Some(Place::Exercise(id)) if lab_address(&id)[1..] == *fragment)
}

fn table_details(Details { shows_checksums, shows_disks, hides_routes, .. }: Details) -> TableDetails {
    TableDetails { shows_checksums, shows_disks, hides_routes }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_names_the_map_or_an_exercise() {
        assert_eq!(addressed("/course"), Some(Place::Map));
        assert_eq!(addressed("/course/"), Some(Place::Map));
        let lesson = Some(Place::Exercise("one-copy".to_owned()));
        assert_eq!(addressed("/course/one-copy"), lesson);
        assert_eq!(addressed("/course/one-copy/lab"), lesson);
        assert_eq!(
            ["/course/one-copy/lab", "/course/one-copy", "/course/lab"].map(is_lab_address),
            [true, false, false]
        );
        assert_eq!((addressed("/editor"), addressed("/editor/preview")), (Some(Place::Editor), Some(Place::Preview)));
        assert_eq!((addressed("/courses"), addressed("r1-abc"), addressed("")), (None, None, None));
        assert_eq!(addressed(address(Some("one-copy")).trim_start_matches('#')), lesson);
    }
}
