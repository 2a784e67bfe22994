//! During the guide, the caption says one thing at a time, and names the idea that the picture shows.

use replicarium_engine::world::{Command, OperationKind};
use replicarium_session::Session;

use super::{Topic, WebsiteStep};
use crate::board::Board;
use crate::board::claim::{Claim, ClusterFact, FileFact, RequestFact, ServerFact};
use crate::board::origin::given;
use crate::board::row::Row;
use crate::board::service_claim::ServiceFact;

/// Chooses among the claims of free play. No bad news is left out.
pub(crate) fn headline(mut claims: Vec<Claim>, topic: Topic, session: &Session, board: &Board) -> Vec<Claim> {
    if topic.is_of_website() {
        return of_website(claims, topic, session);
    }
    if topic.number().is_none() {
        return claims;
    }
    let bad_news: Vec<Claim> = claims.extract_if(.., |claim| claim.is_bad_news()).collect();
    if !bad_news.is_empty() {
        // The picture shows a kill.
        claims.retain(|claim| !matches!(claim, Claim::Server(_, ServerFact::Killed)));
    }
    [named(claims.into_iter().min_by_key(rank), topic, session, board), bad_news].concat()
}

/// Where the instances run is plain from the table, unless a kill has just left that open.
fn of_website(mut claims: Vec<Claim>, topic: Topic, session: &Session) -> Vec<Claim> {
    let is_after_fault = given(session).next_back().is_some_and(Command::is_fault);
    claims.retain(|claim| match claim {
        Claim::OfService(_, ServiceFact::Runs { .. }) => {
            is_after_fault && topic != Topic::Website(WebsiteStep::Consistency)
        }
        Claim::OfService(..)
        | Claim::Request(.., RequestFact::Pending)
        | Claim::Cluster(ClusterFact::WaitsForAcks(_)) => true,
        other => other.is_bad_news(),
    });
    claims
}

/// A claim in the words of the guide's step.
fn named(claim: Option<Claim>, topic: Topic, session: &Session, board: &Board) -> Vec<Claim> {
    let last_action = given(session).next_back();
    let is_before_acks = topic <= Topic::Repair;
    match claim {
        Some(Claim::File(_, FileFact::OnlyOn(_))) if last_action.is_none() && topic == Topic::FirstLoss => {
            let world = session.world();
            vec![Claim::Cluster(ClusterFact::Holds { servers: world.servers().count(), files: world.files().count() })]
        }
        Some(Claim::File(file, FileFact::StoredOn(servers)))
            if is_before_acks && servers.len() > 1 && matches!(last_action, Some(Command::SetCopies { .. })) =>
        {
            vec![Claim::File(file, FileFact::Redundant)]
        }
        Some(claim @ Claim::Cluster(ClusterFact::TookOver { .. })) if is_before_acks => {
            vec![claim, Claim::Cluster(ClusterFact::IsFailover)]
        }
        Some(Claim::Request(file, OperationKind::Write, RequestFact::Acknowledged))
            if matches!(topic, Topic::Acks | Topic::Backups) && board.row(&file).is_some_and(is_up_to_date) =>
        {
            vec![Claim::File(file, FileFact::UpToDate)]
        }
        claim => claim.into_iter().collect(),
    }
}

fn is_up_to_date(row: &Row) -> bool {
    row.holders.len() > 1 && row.holders.len() == row.contents().count() && row.unfinished_change().is_none()
}

/// The first claim of the lowest rank is the headline.
fn rank(claim: &Claim) -> u8 {
    match claim {
        Claim::Server(_, ServerFact::Silent)
        | Claim::File(_, FileFact::Copying { .. })
        | Claim::Cluster(ClusterFact::Electing | ClusterFact::TookOver { .. } | ClusterFact::CopyingSeveral) => 0,
        Claim::File(_, FileFact::StoredOn(_)) => 2,
        Claim::Server(_, ServerFact::Joined) => 3,
        _ => 1,
    }
}
