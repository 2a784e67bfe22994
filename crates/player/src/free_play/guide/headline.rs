//! During the guide, the caption says one thing at a time, and names the idea that the picture shows.

use replicarium_engine::world::{Command, OperationKind};
use replicarium_session::Session;
use replicarium_table::claim::service::ServiceFact;
use replicarium_table::claim::{ClusterFact, FileFact, RequestFact, ServerFact, TableClaim};
use replicarium_table::grid::Grid;
use replicarium_table::grid::column::ServerState;
use replicarium_table::grid::row::FileRow;
use replicarium_table::origin::given;

use super::Topic;

/// Chooses among the claims of free play. No bad news is left out.
pub(crate) fn headline(mut claims: Vec<TableClaim>, topic: Topic, session: &Session, grid: &Grid) -> Vec<TableClaim> {
    if topic.is_of_website() {
        return website_claims(claims, session);
    }
    if topic.number().is_none() {
        return claims;
    }
    let bad_news: Vec<TableClaim> = claims.extract_if(.., |claim| claim.is_bad_news()).collect();
    if !bad_news.is_empty() {
        // The picture shows a kill.
        claims.retain(|claim| !matches!(claim, TableClaim::Servers(_, ServerState::Killed)));
    }
    [named(claims.into_iter().min_by_key(rank), topic, session, grid), bad_news].concat()
}

/// Where the instances run is plain from the table, unless a kill has just left that open. Some claim always stays.
fn website_claims(mut claims: Vec<TableClaim>, session: &Session) -> Vec<TableClaim> {
    let is_after_fault = given(session).next_back().is_some_and(Command::is_fault);
    let first = claims.first().cloned();
    claims.retain(|claim| match claim {
        TableClaim::OfService(_, ServiceFact::Runs { .. }) => is_after_fault,
        TableClaim::OfService(..)
        | TableClaim::Request(.., RequestFact::Pending)
        | TableClaim::Cluster(ClusterFact::WaitsForAcks(_)) => true,
        other => other.is_bad_news(),
    });
    if claims.is_empty() {
        claims.extend(first);
    }
    claims
}

/// A claim in the words of the guide's step.
fn named(claim: Option<TableClaim>, topic: Topic, session: &Session, grid: &Grid) -> Vec<TableClaim> {
    let last_action = given(session).next_back();
    let is_before_acks = topic <= Topic::Repair;
    match claim {
        Some(TableClaim::File(_, FileFact::OnlyOn(_))) if last_action.is_none() && topic == Topic::FirstLoss => {
            let world = session.world();
            vec![TableClaim::Cluster(ClusterFact::Holds {
                servers: world.servers().count(),
                files: world.files().count(),
            })]
        }
        Some(TableClaim::File(file, FileFact::StoredOn(servers)))
            if is_before_acks && servers.len() > 1 && matches!(last_action, Some(Command::SetCopies { .. })) =>
        {
            vec![TableClaim::File(file, FileFact::Redundant)]
        }
        Some(claim @ TableClaim::Cluster(ClusterFact::TookOver { .. })) if is_before_acks => {
            vec![claim, TableClaim::Cluster(ClusterFact::IsFailover)]
        }
        Some(TableClaim::Request(file, OperationKind::Write, RequestFact::Acknowledged))
            if matches!(topic, Topic::Acks | Topic::Backups) && grid.row(&file).is_some_and(is_up_to_date) =>
        {
            vec![TableClaim::File(file, FileFact::UpToDate)]
        }
        claim => claim.into_iter().collect(),
    }
}

fn is_up_to_date(row: &FileRow) -> bool {
    row.holders.len() > 1 && row.holders.len() == row.contents().count() && row.unfinished_change().is_none()
}

/// The first claim of the lowest rank is the headline.
fn rank(claim: &TableClaim) -> u8 {
    match claim {
        TableClaim::Server(_, ServerFact::Silent(_))
        | TableClaim::File(_, FileFact::Copying { .. })
        | TableClaim::Cluster(ClusterFact::Electing(_) | ClusterFact::TookOver { .. } | ClusterFact::CopyingSeveral) => {
            0
        }
        TableClaim::File(_, FileFact::StoredOn(_)) => 2,
        TableClaim::Server(_, ServerFact::Joined) => 3,
        _ => 1,
    }
}
