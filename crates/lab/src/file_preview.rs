//! Prepares a copy or a shard for preview or download.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{CopyView, View};

use crate::act::FilePreview;
use crate::labels;
use crate::pieces::{is_shard, version};

/// A copy to preview or download. A shard gets its own extension, so that no program mistakes it for the file.
pub(crate) fn file_preview(server: ServerId, copy: &CopyView, view: &View) -> FilePreview {
    let badge = labels::copy_badge(copy);
    let origin = format!("{} on {server}, {}", version(copy, view), if badge.is_empty() { "fresh" } else { badge });
    let name = if is_shard(copy, view) { format!("{}.{server}.shard", copy.name) } else { copy.name.clone() };
    FilePreview { name, origin, content: copy.content.clone() }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::Span;
    use replicarium_scenario::Scenario;
    use replicarium_session::Session;

    use super::*;

    #[test]
    fn a_shard_is_not_offered_under_the_name_of_its_file() {
        for (slug, expected) in [("erasure-any-two", "photo.svg.S1.shard"), ("first-look", "notes.txt")] {
            let scenario = Scenario::by_slug(slug).expect("a built-in scenario");
            let mut session = Session::new(scenario, scenario.seed);
            session.advance(session.start() + Span::from_millis(100));
            let view = session.view();
            assert_eq!(file_preview(view.servers[0].id, &view.servers[0].copies[0], &view).name, expected);
        }
    }
}
