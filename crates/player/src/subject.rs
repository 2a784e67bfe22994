//! Which scenarios are best seen in the table.

use replicarium_engine::replication::Layout;
use replicarium_engine::world::Command;
use replicarium_scenario::{ScenarioView, StagePart};
use replicarium_session::Session;
use replicarium_stage::scene::Detail;

/// The built-in stories that are only about files and their copies. Saying so in their files would change their links.
pub(crate) const TABLE_STORIES: [&str; 7] =
    ["one-copy", "three-copies", "updates-and-acks", "rot-unseen", "rot-caught", "scrub", "backup-and-restore"];

pub(crate) fn is_table_story(slug: &str) -> bool {
    TABLE_STORIES.contains(&slug)
}

/// Whether a scenario's story needs what only the stage draws: links, zones, logs, several clients or the coordinator.
#[must_use]
pub fn needs_stage(session: &Session) -> bool {
    let scenario = session.scenario();
    if let Some(view) = session.presentation().view {
        return view == ScenarioView::Stage;
    }
    if is_table_story(&scenario.slug) {
        return false;
    }
    let is_about_links = |command: &Command| {
        matches!(
            command,
            Command::CutLink { .. } | Command::CutOneWay { .. } | Command::SetLink { .. } | Command::Partition { .. }
        )
    };
    if scenario.plan.iter().any(|timed| is_about_links(&timed.command)) {
        return true;
    }
    if replicarium_stage::scene::is_service(&session.view()) {
        return false;
    }
    let detail = Detail::for_story(session);
    session.description().layout() != Layout::Fan
        || detail.zones
        || detail.coordinator
        || scenario.settings.clients.len() > 1
        || session.presentation().show.iter().any(|part| *part != StagePart::Contents)
}
