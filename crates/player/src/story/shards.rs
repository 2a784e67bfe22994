//! The words for an erasure-coded file.

use replicarium_engine::check::{self, CopyHealth, Statement};
use replicarium_engine::replication::{Description, counted};
use replicarium_engine::sim::FileId;
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{FileDescription, OperationKind, View};
use replicarium_session::Session;
use replicarium_table::caption::{Caption, StoryClaim, Tone};

use super::beat::{Beat, Request};
use super::survival::{losses, unavailable};
use super::words::{client_subject, short_name};
use super::write_names::{WriteNames, written};
use crate::settings;
use replicarium_stage::scene::featured::{featured, shards_online};

/// How many shards rebuild a file, and how many it has.
fn code(protocol: Description) -> Option<(usize, usize)> {
    protocol.shards_needed().zip(protocol.servers())
}

/// Claims a code, and returns its shards as in "4 data and 2 parity shards".
fn claim_code(caption: &mut Caption, (data, all): (usize, usize)) -> String {
    caption.claim(StoryClaim::Members(all));
    let parity = counted(all.saturating_sub(data) as u64, "parity shard");
    format!("{} data and {parity}", caption.claim(StoryClaim::QuorumSize { is_write: false, count: data }))
}

/// Writes the caption of a beat that has its own words under an erasure code; returns whether it has.
pub(super) fn write(caption: &mut Caption, beat: &Beat, session: &Session, view: &View) -> bool {
    let name = |file| short_name(session.file_name(file));
    match *beat {
        Beat::Opening if settings::is_changed(session.scenario()) => {
            let Some(code @ (data, _)) = code(session.description()) else { return false };
            let shards = claim_code(caption, code);
            caption.say(&format!("The same story with {shards}. Any {data} of them can rebuild the file."));
        }
        Beat::Request(request @ Request { client, kind: OperationKind::Write, file, .. }) => {
            let Some(code) = session.describe(file).and_then(|file| code(file.protocol)) else { return false };
            let client = client_subject(client, session, view);
            let shards = claim_code(caption, code);
            caption.say(&format!("{client} writes {}. One server turns it into {shards}.", written(request, session)));
        }
        Beat::Stored { server, file, version, ref servers } => {
            caption.claim(StoryClaim::WriteQuorum { file, version, servers: servers.clone() });
            let count = servers.len();
            let file = name(file);
            caption
                .say(&format!("{count} servers have stored their shards of {file}, so {server} confirms the write."));
        }
        Beat::Read {
            request,
            found: found @ Some(_),
            acknowledged,
            is_corrupt: false,
            gathered: Some(ref gathered),
        } if found >= acknowledged => {
            let servers =
                caption.claim(StoryClaim::ReadQuorum { read: request.operation, servers: gathered.sets.read.clone() });
            let client = client_subject(request.client, session, view);
            caption.say(&format!("{client} reads {}, rebuilt from the shards on {servers}.", name(request.file)));
        }
        _ => return false,
    }
    true
}

/// Describes the remaining shards of the featured file, or else of another erasure-coded file. Returns whether there is
/// such a file.
pub(super) fn survival(caption: &mut Caption, session: &Session, view: &View, writes: &WriteNames) -> bool {
    let others = view.ledger.rows.iter().filter_map(|row| session.describe(row.file));
    featured(session, view).into_iter().chain(others).any(|file| {
        let row = view.ledger.rows.iter().find(|row| row.file == file.file);
        let (Some(row), Some(code)) = (row, code(file.protocol)) else { return false };
        if row.verdict == Verdict::LostAcknowledged {
            return too_few_left(caption, session, row);
        }
        let is_intact = matches!(row.verdict, Verdict::Safe | Verdict::AtRisk | Verdict::Unavailable);
        if is_intact {
            intact(caption, session, view, (&file, row), code);
            losses(caption, session, view, writes, false);
        }
        is_intact
    })
}

/// Returns whether a lack of shards is why the file is lost. A later write may have restored all of them.
fn too_few_left(caption: &mut Caption, session: &Session, row: &LedgerRow) -> bool {
    let file = row.file;
    let (_, reason) = session.ledger_reason(row.file);
    let mut counts =
        reason.claims().filter(|claim| matches!(claim, check::Claim::Shards { .. } | check::Claim::ShardsNeeded(_)));
    let (Some(left), Some(needed)) = (counts.next(), counts.next()) else { return false };
    let verb = if matches!(left, check::Claim::Shards { left: 1, .. }) { "is" } else { "are" };
    let [left, needed] = [left, needed].map(|claim| caption.claim(StoryClaim::Ledger(file, claim.clone())));
    caption.claim(StoryClaim::Lost { file, version: None });
    caption.sentence(Tone::Bad, &format!("{} is lost:", short_name(&row.name)));
    caption.then(&format!(" {left} {verb} left, and it takes {needed}."));
    true
}

fn intact(
    caption: &mut Caption,
    session: &Session,
    view: &View,
    (description, row): (&FileDescription, &LedgerRow),
    (needed, all): (usize, usize),
) {
    let file = row.file;
    let name = short_name(&row.name);
    let count = shards_online(description, view);
    let corrupt = description.holders.iter().filter(|holder| holder.health == CopyHealth::Corrupt).count();
    let online = caption.claim(StoryClaim::RunningCount { file, count, is_exact: true });
    let total = caption.claim(StoryClaim::Members(all));
    let enough = caption.claim(StoryClaim::Ledger(file, check::Claim::ShardsNeeded(needed)));
    let verb = |count: usize| if count == 1 { "is" } else { "are" };
    if row.verdict == Verdict::Unavailable {
        unavailable(caption, session, &[row]);
        if count < needed {
            caption.say(&format!("{online} of its {total} shards {} online, and it takes {enough}.", verb(count)));
        }
    } else if corrupt > 0 && !view.policy.control.checksums {
        let rotten = caption.claim(StoryClaim::CorruptShards { file, count: corrupt });
        caption.sentence(Tone::Bad, &format!("{rotten} of {name}'s {total} shards {} corrupt,", verb(corrupt)));
        caption.then(" and without checksums a read can't tell.");
    } else {
        caption.claim(StoryClaim::NotLost(file));
        let left = if count < all { format!(", and {online} {} usable", verb(count)) } else { String::new() };
        caption.sentence(Tone::Good, &format!("{name} is intact:"));
        caption.then(&format!(" any {enough} of its {total} shards are enough{left}."));
        // The shards of an unfinished write make the margin uncertain.
        let mut shards = description.holders.iter().flat_map(|holder| &holder.copies);
        if count < all && shards.all(|shard| Some(shard.version) <= row.acknowledged) {
            margin(caption, session, file);
        }
    }
}

/// What one more failure would do, as far as the ledger has established it.
fn margin(caption: &mut Caption, session: &Session, file: FileId) {
    let statement: Statement = session.risk(file).unwrap_or_else(|| session.ledger_reason(file).1);
    for claim in statement.claims() {
        caption.say(match claim {
            check::Claim::SurvivesOneFailure => "It survives one more failure.",
            check::Claim::CouldLose => "One more failure could lose it.",
            check::Claim::CouldBlock => "One more failure could make it unreadable.",
            _ => continue,
        });
        caption.claim(StoryClaim::Ledger(file, claim.clone()));
    }
}
