//! The words for the beats of a group that elects its own leader.

use replicarium_engine::replication::{ConsensusRole, ElectionTimer, Epoch};
use replicarium_engine::sim::{GroupId, ServerId};
use replicarium_engine::world::{ConsensusServerView, ConsensusView, ServerStatus};
use replicarium_session::Session;
use replicarium_table::caption::{Caption, StoryClaim, Tone};

use super::beat::{Beat, Campaign, Trigger, Update};
use super::words::{adjustable_name, list};
use super::write_names::WriteNames;

/// Writes the caption of a beat that has its own words in such a group; returns whether it has.
pub(super) fn write(
    caption: &mut Caption,
    beat: &Beat,
    session: &Session,
    group: &ConsensusView,
    writes: &WriteNames,
) -> bool {
    // A file on one server has no followers.
    let is_logged = |update: Update| {
        session
            .describe(update.file)
            .is_some_and(|file| file.protocol.has_leader() && (file.wanted.is_none() || file.holders.len() > 1))
    };
    match *beat {
        Beat::Campaign(ref campaign) => asks(caption, campaign, session, group),
        Beat::Takeover(server, id, term) => wins(caption, (server, id, term), group, session),
        Beat::Resigned(server, ref reason) => {
            if let Some(reason) = reason {
                caption.say(&session.sentence(reason));
            }
            caption.say(&format!("{server} steps down."));
        }
        Beat::SteppedDown(server) => {
            caption.say(&format!("{server} learns of a later term, and steps down."));
        }
        Beat::Update { update: update @ Update { server, file, version, .. }, .. } if is_logged(update) => {
            caption.claim(StoryClaim::Logged { server, file, version });
            let entry = writes.update(update, session);
            caption.say(&format!("{server}, the leader, appends {entry} to its log and sends it to the followers."));
        }
        Beat::Confirmed { update: update @ Update { file, version, .. }, .. } if is_logged(update) => {
            caption.claim(StoryClaim::OnMajority { file, version });
            caption.say(&format!("A majority has {}, so ", writes.update(update, session)));
            caption.parts.push((Tone::Good, "it is committed.".to_owned()));
            caption.say(&format!("{} confirms the write.", update.server));
        }
        Beat::Discarded(server, count) => {
            let entries = if count == 1 { "1 entry".to_owned() } else { format!("{count} entries") };
            caption.say(&format!("{server} deletes {entries} from its log to match the leader's."));
        }
        Beat::Fenced { server, from } => {
            caption.say(&format!("{server} rejects a message from {from}, whose term is out of date."));
        }
        _ => return false,
    }
    true
}

fn running(group: &ConsensusView, role: ConsensusRole) -> impl Iterator<Item = &ConsensusServerView> {
    group.servers.iter().filter(move |server| server.status == ServerStatus::Up && server.role == Some(role))
}

fn asks(caption: &mut Caption, campaign: &Campaign, session: &Session, group: &ConsensusView) {
    let &Campaign { server, term, is_pre_vote, trigger, ref failed } = campaign;
    let request = if is_pre_vote { "whether it could win" } else { "for votes in" };
    let candidates = || running(group, ConsensusRole::Candidate).filter(|one| !is_pre_vote && one.term == term);
    let rivals: Vec<ServerId> = candidates().map(|other| other.id).collect();
    if let Some(failed) = failed {
        caption.say(&session.sentence(failed)).say(&format!("Now it asks {request} term {term}."));
        return;
    }
    let sentence = match trigger {
        Trigger::Transfer(from) => {
            format!(
                "{}, which asks for votes in term {term}.",
                caption.claim(StoryClaim::Transferred { from, to: server })
            )
        }
        _ if rivals.len() > 1 => format!("{} are competing for votes in term {term}.", list(&rivals, 3, "candidates")),
        Trigger::PreVote => format!("A majority would vote for {server}, so it starts the election for term {term}."),
        Trigger::Timeout => {
            format!(
                "{} times out and asks {request} term {term}.",
                caption.claim(StoryClaim::TimedOut { server, term })
            )
        }
    };
    caption.say(&sentence);
    if let Some(candidate) = candidates().find(|one| one.id == server && one.votes.len() < one.votes_needed) {
        let count = candidate.votes.len();
        let needed = candidate.votes_needed;
        let votes = caption.claim(StoryClaim::Votes { server, term, count, needed });
        caption.say(&format!("{votes}."));
    }
}

fn wins(
    caption: &mut Caption,
    (server, id, term): (ServerId, GroupId, Epoch),
    group: &ConsensusView,
    session: &Session,
) {
    let name = caption.claim(StoryClaim::TookOver { server, group: id, epoch: term });
    let leaders: Vec<_> = if group.group == id { running(group, ConsensusRole::Leader).collect() } else { Vec::new() };
    let winner = leaders.iter().find(|one| one.id == server && one.term == term);
    let mut voters = winner.map_or_default(|winner| winner.votes.clone());
    voters.retain(|voter| *voter != server);
    voters.sort_unstable();
    let by = if voters.is_empty() {
        String::new()
    } else {
        format!(", with votes from {}", caption.claim(StoryClaim::VotedFor { server, term, voters }))
    };
    let scope = adjustable_name(id, session).map_or_default(|file| format!(" of {file}"));
    caption.sentence(Tone::Good, &format!("{name} is elected leader{scope}")).then(&format!(" for term {term}{by}."));
    if let Some(rival) = leaders.iter().find(|other| other.id != server && other.term <= term) {
        deposed(caption, rival, id);
    }
}

fn deposed(caption: &mut Caption, leader: &ConsensusServerView, group: GroupId) {
    let server = caption.claim(StoryClaim::ClaimsToLead { server: leader.id, group });
    caption.sentence(Tone::Bad, &format!("{server} still believes that it leads term {}.", leader.term));
}

/// Names the leader, or explains why there is none.
pub(super) fn leadership(caption: &mut Caption, group: &ConsensusView, session: &Session) {
    let is_up = |id: &&ServerId| group.servers.iter().any(|one| one.id == **id && one.status == ServerStatus::Up);
    let up = group.status.members.iter().filter(is_up).count();
    let needed = group.status.quorum.unwrap_or(1);
    let newest = running(group, ConsensusRole::Leader).max_by_key(|leader| leader.term);
    match newest {
        _ if (1..needed).contains(&up) => {
            let voters = caption.claim(StoryClaim::NoMajority { group: group.group, running: up, needed });
            caption.sentence(Tone::Bad, "There is no majority:").then(&format!(" {voters}."));
        }
        Some(leader) if group.status.leader == Some(leader.id) => {
            let leads = caption.claim(StoryClaim::Leads { server: leader.id, group: group.group, term: leader.term });
            let scope = adjustable_name(group.group, session).map_or_default(|file| format!(" for {file}"));
            caption.say(&format!("{leads}{scope}."));
        }
        Some(leader) => deposed(caption, leader, group.group),
        None if up > 0 => {
            // An exercise turns the timers off by making them longer than its run.
            let runs_down = |timer: &ElectionTimer| timer.expires.since(timer.set) < session.scenario().until;
            caption.say(if group.servers.iter().filter_map(|server| server.timer.as_ref()).any(runs_down) {
                "Without heartbeats, the election timers run down."
            } else {
                "No server is the leader now."
            });
        }
        None => {}
    }
}
