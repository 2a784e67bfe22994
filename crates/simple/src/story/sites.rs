//! The words for a cluster in which each site accepts writes by itself.

use replicarium_engine::check::{self, Verdict};
use replicarium_engine::world::View;
use replicarium_session::Session;

use super::beat::{Beat, Update};
use super::survival::losses;
use super::words::{client_subject, short_name};
use super::{Caption, Claim, Tone};

/// Writes the caption of a beat that has its own words here; returns whether it has.
pub(super) fn write(caption: &mut Caption, beat: &Beat, session: &Session, view: &View) -> bool {
    let name = |file| short_name(session.file_name(file));
    match *beat {
        Beat::Confirmed { update: Update { server, file, version }, acks } => {
            caption.claim(Claim::Acks { server, file, version, count: acks });
            caption.say(&format!("{server} acknowledges {} {version} without waiting for another site.", name(file)));
        }
        Beat::Read { request, .. } if session.siblings(request.operation).len() > 1 => {
            let (read, client) = (request.operation, client_subject(request.client, view));
            let count = caption.claim(Claim::Siblings { read, count: session.siblings(read).len() });
            caption.say(&format!("{client} reads {} and gets", name(request.file)));
            caption.sentence(Tone::Strong, &format!("{count} siblings.")).say("The client must merge them.");
        }
        Beat::Summary => {
            let mut rows = view.ledger.rows.iter();
            let Some((row, difference)) = rows.find_map(|row| Some((row, session.site_difference(row.file)?))) else {
                return false;
            };
            let (sites, name) =
                (caption.claim(Claim::Ledger(row.file, check::Claim::Differ(difference))), name(row.file));
            if difference.has_same_updates {
                caption.sentence(Tone::Bad, &format!("{sites} have diverged:"));
                caption.say(&format!("they have the same updates of {name}, but different contents."));
            } else {
                caption.sentence(Tone::Strong, &format!("{sites} have different contents of {name}."));
            }
            if view.ledger.rows.iter().any(|row| row.verdict == Verdict::LostAcknowledged) {
                losses(caption, session, view, false);
            }
        }
        _ => return false,
    }
    true
}
