//! The moments of a group that elects its own leader: campaigns, refused votes, and what its protocol reports.

use replicarium_engine::replication::{Describe as _, Epoch, Importance, Topic};
use replicarium_engine::sim::{NodeId, ServerId, Time};
use replicarium_engine::world::{Event, EventKind, MessageKind};

use super::beat::{Beat, Campaign, Trigger};

/// A cluster that can't elect anybody would be narrated forever, so only this many beats follow each fault.
const BEATS_LIMIT: usize = 14;

#[derive(Clone, Copy, PartialEq)]
struct CampaignId {
    server: ServerId,
    term: Epoch,
    is_pre_vote: bool,
}

#[derive(Clone, Copy)]
struct ReceivedTrigger {
    server: ServerId,
    at: Time,
    kind: Trigger,
}

/// What has been reported since the last fault.
#[derive(Clone, Default)]
pub(super) struct Elections {
    beats: usize,
    /// The campaigns that have been reported.
    campaigns: Vec<CampaignId>,
    is_refusal_due: bool,
    /// The labels of the facts that were reported.
    labels: Vec<String>,
    /// Each server's last fact, which explains what it does next.
    facts: Vec<(ServerId, Event)>,
    /// The last message that can make its receiver start an election.
    trigger: Option<ReceivedTrigger>,
}

impl Elections {
    pub(super) fn read(&mut self, event: &Event) -> Option<Beat> {
        let beat = self.beat(event)?;
        if self.beats >= BEATS_LIMIT {
            return None;
        }
        self.beats += 1;
        Some(beat)
    }

    fn beat(&mut self, event: &Event) -> Option<Beat> {
        match event.kind {
            EventKind::Protocol { server, ref fact, .. } => {
                let is_news = match fact.importance() {
                    Importance::Routine => return None,
                    Importance::Notable => fact.topic() == Topic::Copying,
                    _ => true,
                };
                // Why an election failed outlasts the start of the next one.
                if is_news || self.fact_now(server, event).is_none() {
                    self.facts.retain(|(other, _)| *other != server);
                    self.facts.push((server, event.clone()));
                }
                // An achievement outdates the one before, so a repeated one is news too.
                let is_repeated = fact.importance() != Importance::Good && self.labels.contains(&fact.label());
                let is_first = is_news && !is_repeated;
                self.labels.extend(is_first.then(|| fact.label()));
                is_first.then(|| Beat::Other(event.clone()))
            }
            EventKind::BecameCandidate { server, epoch, .. } => {
                self.campaign(CampaignId { server, term: epoch, is_pre_vote: false }, event)
            }
            EventKind::MessageSent { from: NodeId::Server(server), cargo, .. } => match cargo.kind {
                MessageKind::VoteRequest if cargo.count > 0 => {
                    self.campaign(CampaignId { server, term: cargo.epoch?, is_pre_vote: true }, event)
                }
                MessageKind::VoteRefused if std::mem::take(&mut self.is_refusal_due) => {
                    self.facts.iter().find(|(other, _)| *other == server).map(|(_, fact)| Beat::Other(fact.clone()))
                }
                _ => None,
            },
            EventKind::MessageReceived { from: NodeId::Server(from), to: NodeId::Server(to), cargo, .. } => {
                let trigger = match cargo.kind {
                    MessageKind::Election => Trigger::Transfer(from),
                    MessageKind::VoteGranted => Trigger::PreVote,
                    _ => return None,
                };
                self.trigger = Some(ReceivedTrigger { server: to, at: event.at, kind: trigger });
                None
            }
            EventKind::BecamePrimary { server, group, epoch } => Some(Beat::Takeover(server, group, epoch)),
            EventKind::SteppedDown { server, epoch, newer, .. } if epoch == newer => {
                Some(Beat::Resigned(server, self.fact_now(server, event).cloned()))
            }
            EventKind::SteppedDown { server, .. } => Some(Beat::SteppedDown(server)),
            _ => None,
        }
    }

    /// What the server reported at the time of this event.
    fn fact_now(&self, server: ServerId, event: &Event) -> Option<&Event> {
        self.facts.iter().find(|(other, fact)| *other == server && fact.at == event.at).map(|(_, fact)| fact)
    }

    fn campaign(&mut self, campaign: CampaignId, event: &Event) -> Option<Beat> {
        if self.campaigns.contains(&campaign) {
            return None;
        }
        let CampaignId { server, term, is_pre_vote } = campaign;
        let trigger = match self.trigger {
            Some(received) if received.server == server && received.at == event.at && !is_pre_vote => received.kind,
            _ => Trigger::Timeout,
        };
        self.campaigns.push(campaign);
        self.is_refusal_due = true;
        let failed = self.fact_now(server, event).filter(|fact| fact.importance() == Importance::Waiting);
        Some(Beat::Campaign(Campaign { server, term, is_pre_vote, trigger, failed: failed.cloned() }))
    }
}
