//! The words for a cluster in which each site accepts writes by itself.

use replicarium_engine::check::{self, CopyHealth};
use replicarium_engine::replication::Property;
use replicarium_engine::sim::NodeId;
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Direction, Event, EventKind, ServerStatus, View};
use replicarium_session::Session;
use replicarium_table::caption::{Caption, StoryClaim, Tone};

use super::beat::{Beat, Update};
use super::survival::losses;
use super::words::{client_subject, short_name};
use super::write_names::WriteNames;

/// Writes the caption of a beat that has its own words here; returns whether it has.
pub(super) fn write(caption: &mut Caption, beat: &Beat, session: &Session, view: &View, writes: &WriteNames) -> bool {
    let name = |file| short_name(session.file_name(file));
    match *beat {
        Beat::Confirmed { update: update @ Update { server, file, version, .. }, acks } => {
            caption.claim(StoryClaim::Acks { server, file, version, count: acks });
            caption.say(&format!(
                "{server} acknowledges {} without waiting for another site.",
                writes.update(update, session)
            ));
        }
        Beat::Read { request, .. } if session.siblings(request.operation).len() > 1 => {
            let read = request.operation;
            let client = client_subject(request.client, session, view);
            let count = caption.claim(StoryClaim::Siblings { read, count: session.siblings(read).len() });
            caption.say(&format!("{client} reads {} and gets", name(request.file)));
            caption.sentence(Tone::Strong, &format!("{count} siblings.")).say(&format!("{client} must merge them."));
        }
        Beat::Other(Event { kind: EventKind::Partitioned { ref side, direction: Direction::Both }, .. }) => {
            let mut sites = side.iter().filter(|node| !matches!(node, NodeId::Client(_)));
            let (Some(NodeId::Server(site)), None) = (sites.next(), sites.next()) else { return false };
            caption.say(&format!("{site} goes offline: it can't reach the other sites."));
        }
        Beat::Summary => {
            let mut rows = view.ledger.rows.iter();
            let Some((row, difference)) = rows.find_map(|row| Some((row, session.site_difference(row.file)?))) else {
                return agreement(caption, session, view, writes).is_some();
            };
            let sites = caption.claim(StoryClaim::Ledger(row.file, check::Claim::Differ(difference)));
            let name = name(row.file);
            if difference.has_same_updates {
                caption.sentence(Tone::Bad, &format!("{sites} have diverged:"));
                caption.say(&format!("they have the same updates of {name}, but different contents."));
            } else {
                caption.say(&format!("{sites} have different contents of {name}."));
            }
            losses(caption, session, view, writes, false);
        }
        _ => return false,
    }
    true
}

/// The summary for sites that don't differ. None if a failure or a deletion is the bigger news.
fn agreement(caption: &mut Caption, session: &Session, view: &View, writes: &WriteNames) -> Option<()> {
    let row = view.ledger.rows.last().filter(|row| row.verdict != Verdict::Deleted)?;
    let has = |health| row.copies.iter().any(|(_, own)| *own == health);
    let are_up = view.servers.iter().all(|server| server.status == ServerStatus::Up);
    let can_diverge = session.describe(row.file)?.protocol.has(Property::CanDiverge);
    if !can_diverge || !are_up || row.copies.len() < 2 || has(CopyHealth::Corrupt) || has(CopyHealth::Missing) {
        return None;
    }
    caption.claim(StoryClaim::SitesAgree(row.file));
    let name = short_name(&row.name);
    if has(CopyHealth::Stale) && row.verdict.is_intact() {
        caption.say(&format!("The sites have the same contents of {name}, but some still lack an update."));
    } else if has_siblings(session, view) {
        caption.say(&format!("All sites keep the concurrent writes of {name} as siblings."));
    } else {
        caption.sentence(Tone::Good, "All sites agree").then(&format!(" on {name}."));
    }
    losses(caption, session, view, writes, false);
    Some(())
}

/// Whether every site has several values of the last file, which a client has to merge.
pub(crate) fn has_siblings(session: &Session, view: &View) -> bool {
    view.ledger.rows.last().and_then(|row| session.describe(row.file)).is_some_and(|file| {
        file.protocol.keeps_concurrent_values() && file.holders.iter().all(|holder| holder.copies.len() > 1)
    })
}
