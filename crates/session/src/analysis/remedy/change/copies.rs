//! A file's placement and commands with more copies.

use replicarium_engine::replication::{CopyCount, Policy};
use replicarium_engine::world::{Command, FileRequest, FirstCopies, Placement, WorldSettings};

/// How many servers must have a file, so that it takes writes.
pub(crate) fn servers_needed(policy: &Policy) -> u8 {
    let needed = (policy.files.replicas_needed(policy) + 1).max(policy.promises().acks.in_sync_min);
    u8::try_from(needed).unwrap_or(u8::MAX)
}

pub(crate) fn number(copies: CopyCount) -> Option<u8> {
    match copies {
        CopyCount::EveryServer => None,
        CopyCount::Exactly(count) => Some(count),
    }
}

/// The placement with at least so many copies, of which the first stay where they are.
fn raised(old: Placement, copies: u8) -> Placement {
    let Placement::Adjustable(first) = old.adjustable() else { return old };
    match (first.named_server(), old) {
        _ if number(old.copies()).is_none_or(|count| count >= copies) => old,
        (Some(server), _) => Placement::Adjustable(FirstCopies::Including(server, copies)),
        (None, Placement::Adjustable(_)) => Placement::Adjustable(FirstCopies::Count(copies)),
        (None, _) => Placement::Ring { factor: copies },
    }
}

/// Like `raised`, for an initial file. One that can't change its copies joins the files that are on every server.
pub(super) fn raised_initial(old: Placement, copies: u8, settings: &WorldSettings) -> Placement {
    let fills_cluster = usize::from(copies) >= settings.servers.len() && !matches!(old, Placement::Adjustable(_));
    // Where the protocol places the files, "every server" would mean its own number of copies.
    if fills_cluster && !settings.policy.description().places_files() {
        Placement::EveryServer
    } else {
        raised(old, copies)
    }
}

/// The command in a run in which these files always have so many copies.
pub(super) fn translate(mut command: Command, files: &[String], least: u8) -> Command {
    match &mut command {
        Command::Write { file, placement, .. }
        | Command::ByClient { request: FileRequest::Write { file, placement, .. }, .. }
        | Command::WithOptions { request: FileRequest::Write { file, placement, .. }, .. }
            if files.contains(file) =>
        {
            *placement = raised(*placement, least);
        }
        Command::SetCopies { file, copies, server } if files.contains(file) => {
            if let CopyCount::Exactly(count) = copies {
                *count = least.max(*count);
            }
            // The server that was to gain a copy may have one by now, and would lose it.
            *server = None;
        }
        _ => {}
    }
    command
}
