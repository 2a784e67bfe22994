//! What in a run comes from the front page: its scenario, the visitor's commands and the visitor's backup.

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{BackupAction, Command};
use replicarium_scenario::{Override, Scenario};
use replicarium_session::Session;

use crate::website::WebsiteGuide;

/// *Add a server* is offered until the cluster has this many.
pub const ADDED_SERVERS_LIMIT: usize = 8;
/// The slug of the front page's scenario.
pub const SLUG: &str = "free-play";

/// Whether the table can show a run. A link from the lab may have another protocol, or more servers.
pub fn suits(session: &Session) -> bool {
    session.scenario().slug == SLUG
        && session.scenario().variation.is_none()
        && session.settings().policy.files == replicarium_engine::replication::Policy::default().files
        && session.view().servers.len() <= ADDED_SERVERS_LIMIT
}

/// Whether the visitor has changed nothing.
pub fn is_untouched(session: &Session) -> bool {
    let overrides = &session.scenario().overrides;
    let opens_guide = || WebsiteGuide::ALL.iter().any(|guide| guide.released_settings().contains(overrides));
    session.commands().is_empty() && (overrides.is_empty() || opens_guide())
}

/// The guide with whose website the run began.
pub fn website_guide(session: &Session) -> Option<WebsiteGuide> {
    let Scenario { slug, overrides, .. } = &**session.scenario();
    // Naming a zone replaces a setting of the cluster.
    let begins_with = |settings: &Vec<Override>| {
        let lasting = settings.iter().take_while(|setting| !setting.key.starts_with("cluster.")).count();
        overrides.starts_with(&settings[..lasting])
    };
    let has_begun = |guide: &WebsiteGuide| guide.released_settings().iter().any(begins_with);
    WebsiteGuide::ALL.into_iter().filter(|_| slug == SLUG).find(has_begun)
}

/// The beginning of the names of a run's saved pictures and data.
pub fn file_stem(session: &Session) -> &str {
    website_guide(session).map_or(session.scenario().slug(), |guide| guide.slug())
}

/// Where a replay begins. A visitor who acted on the front page's still picture never saw the writes that led to it.
pub fn replay_start(session: &Session) -> Time {
    let still = session.start() + session.scenario().until;
    let began_there =
        session.scenario().slug == SLUG && session.commands().first().is_some_and(|first| first.at > still);
    if began_there { still } else { session.start() }
}

/// The visitor's commands until now.
pub fn given(session: &Session) -> impl DoubleEndedIterator<Item = &Command> {
    let commands = session.commands()[..session.given()].iter().map(|timed| &timed.command);
    commands.filter(|command| **command != Command::EndPlan)
}

pub(super) const BACKUP_NAME: &str = "backup";

/// Whether the run's only backup is the one of free play, as it also is in a demo that was made there.
pub fn has_visitors_backup(session: &Session) -> bool {
    let scenario = session.scenario();
    let is_made_by_hand = scenario.slug == SLUG
        || scenario.overrides.iter().any(|setting| setting.key == "backups")
        || scenario.plan.iter().any(|timed| matches!(timed.command, Command::Backup { .. }));
    is_made_by_hand
        && matches!(&session.backups()[..], [only] if only.settings.name == BACKUP_NAME && only.settings.keep == 1)
}

/// The visitor's backup exists only once the visitor has made it, although in older runs it begins with a snapshot.
pub fn is_before_backup(session: &Session) -> bool {
    has_visitors_backup(session)
        && session.backups().iter().all(|backup| match backup.point {
            None => backup.settings.starts_empty,
            Some(point) => point == Span::ZERO && !is_backed_up_at_start(session),
        })
}

/// A snapshot that is taken before the clock has moved has the same time as the engine's first one.
fn is_backed_up_at_start(session: &Session) -> bool {
    let given = session.commands()[..session.given()].iter().take_while(|timed| timed.at == session.start());
    let planned = session.scenario().plan.iter().take_while(|timed| timed.at == Time::ZERO);
    given.chain(planned).any(|timed| matches!(timed.command, Command::Backup { action: BackupAction::Snapshot, .. }))
}

pub fn has_workload(session: &Session) -> bool {
    session.settings().clients.iter().any(|client| client.workload.is_some())
}

/// Whether this is the front page's scenario, perhaps with other settings.
#[must_use]
pub fn is_free_play(scenario: &Scenario) -> bool {
    scenario.slug == SLUG && scenario.variation.is_none()
}
