//! The parts of an address that are neither a link to a run nor an address in the course.

use replicarium_stage::words::shortened;

use crate::act::spacetime::View;

/// How the address of a comparison begins.
pub(crate) const COMPARISON: &str = "/compare/";

/// Whether a fragment asks for the lab itself.
pub(crate) fn is_lab(fragment: &str) -> bool {
    matches!(fragment.trim_matches('/'), "" | "lab")
}

/// The error for a fragment that is meant as a page, since no link to a run begins with a slash.
pub(crate) fn unknown(fragment: &str) -> Option<String> {
    let address = shortened(fragment, 40);
    fragment.starts_with('/').then(|| format!("There is no page at #{address}. The menu at the top lists the pages."))
}

/// The view in `?view=NAME`.
pub(crate) fn view(name: &str) -> Result<View, String> {
    match name {
        "table" => Ok(View::Table),
        "stage" => Ok(View::Stage),
        "space-time" => Ok(View::SpaceTime),
        _ => Err(format!("The address has view={}, but it must be table, stage or space-time.", shortened(name, 40))),
    }
}
