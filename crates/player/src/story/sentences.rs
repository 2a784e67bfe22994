//! The words for each beat. Statements about the present come from the view, so they hold whatever else has happened.

use replicarium_engine::replication::{Epoch, Roles, Station, counted};
use replicarium_engine::sim::{FileId, GroupId, NodeId, ServerId};
use replicarium_engine::world::{Event, EventKind, MAIN_GROUP, OperationKind, ServerStatus, ServerView, View};
use replicarium_session::Session;
use replicarium_stage::scene::focus::{self, Focus};
use replicarium_stage::scene::primaries;
use replicarium_table::caption::{Caption, StoryClaim, Tone, Topic};
use replicarium_table::grid::service::noun;
use replicarium_table::verdicts::Verdicts;
use replicarium_table::website::WEBSITE;

use super::beat::{Beat, Failure, Request, Update};
use super::survival::{losses, outlook, restorable, summary};
use super::vocabulary::Vocabulary;
use super::words::{adjustable_name, client_subject, first_sentence, in_plain_words, list, short_name, the_client};
use super::write_names::{WriteNames, written};
use super::{answers, consensus, quorums, services, shards, sites};
use crate::action::is_service;

/// The caption for a beat of a run that is now as `view` shows it.
pub(crate) fn caption(
    beat: &Beat,
    session: &Session,
    view: &View,
    verdicts: &Verdicts,
    writes: &WriteNames,
) -> Caption {
    let focus = Focus::from_session(session);
    let view = &*focus::focused(view, focus);
    let group = focus::consensus_view(session, focus);
    let protocol = session.description();
    let mut caption = Caption { topic: beat.topic(), parts: Vec::new(), claims: Vec::new() };
    let vocabulary = Vocabulary::from_protocol(protocol);
    let is_written = match vocabulary {
        Vocabulary::Shards => shards::write(&mut caption, beat, session, view),
        Vocabulary::Sites => sites::write(&mut caption, beat, session, view, writes),
        Vocabulary::Quorums => quorums::write(&mut caption, beat, session, view, writes),
        Vocabulary::Roles => {
            group.as_ref().is_some_and(|group| consensus::write(&mut caption, beat, session, group, writes))
        }
    };
    // Services have a primary whatever protocol keeps the files.
    let roles = protocol.roles().unwrap_or(Roles::PRIMARY);
    let mut writer =
        Writer { session, view, verdicts, writes, focus, vocabulary, roles, has_elections: group.is_some(), caption };
    if !is_written {
        writer.beat(beat);
    } else if matches!(beat, Beat::Summary | Beat::Failure(..)) {
        services::write(&mut writer.caption, verdicts);
    }
    match (beat, group) {
        (Beat::Summary | Beat::Failure(..), Some(group)) => consensus::leadership(&mut writer.caption, &group, session),
        (Beat::Discarded(..), Some(_)) => writer.losses(),
        _ => {}
    }
    if matches!(beat, Beat::Summary | Beat::Failure(..)) {
        restorable(&mut writer.caption, session, view, writes);
    }
    named(writer.caption, session)
}

/// The caption with the scenario's own names for its nodes.
pub(super) fn named(mut caption: Caption, session: &Session) -> Caption {
    let names = session.names();
    caption.parts.iter_mut().for_each(|(_, text)| names.apply_to(text));
    caption
}

/// A sentence for each service that is down or overloaded.
pub(crate) fn service_troubles(session: &Session, verdicts: &Verdicts) -> Caption {
    let mut caption = Caption::empty(Topic::Summary);
    services::write_troubles(&mut caption, verdicts);
    named(caption, session)
}

struct Writer<'a> {
    session: &'a Session,
    view: &'a View,
    verdicts: &'a Verdicts,
    writes: &'a WriteNames,
    focus: Option<Focus>,
    vocabulary: Vocabulary,
    roles: Roles,
    has_elections: bool,
    caption: Caption,
}

impl Writer<'_> {
    fn say(&mut self, text: &str) {
        self.caption.say(text);
    }

    fn file(&self, file: FileId) -> String {
        short_name(self.session.file_name(file))
    }

    fn gained_file(&self, group: Option<GroupId>) -> Option<String> {
        adjustable_name(group?, self.session)
    }

    fn server(&self, id: ServerId) -> Option<&ServerView> {
        self.view.servers.iter().find(|server| server.id == id)
    }

    fn station(&self, id: ServerId) -> Option<Station> {
        self.server(id)?.station
    }

    /// A client at the start of a sentence.
    fn client(&self, node: NodeId) -> String {
        client_subject(node, self.session, self.view)
    }

    /// What is left of an erasure-coded file, or else what `of_copies` says. The services follow.
    fn survival(&mut self, of_copies: fn(&mut Caption, &Session, &View, &WriteNames)) {
        let is_split = self.session.description().splits_files();
        if !(is_split && shards::survival(&mut self.caption, self.session, self.view, self.writes)) {
            of_copies(&mut self.caption, self.session, self.view, self.writes);
        }
        services::write(&mut self.caption, self.verdicts);
    }

    fn losses(&mut self) {
        losses(&mut self.caption, self.session, self.view, self.writes, false);
    }

    /// A scenario's story is true only of the scenario as it is written.
    fn opening(&mut self) {
        let scenario = self.session.scenario();
        let is_structural =
            |key: &str| ["protocol", "policy", "cluster", "files", "backups"].iter().any(|part| key.starts_with(part));
        let is_changed = scenario.overrides.iter().any(|one| is_structural(&one.key));
        match scenario.tried() {
            Some(tried) if !is_changed => {
                self.say(&format!("Variation: {}.", tried.title.trim_end_matches('.')));
                if !tried.note.is_empty() {
                    self.say(first_sentence(&tried.note));
                }
            }
            None if !is_changed && !scenario.story.is_empty() => self.say(first_sentence(&scenario.story)),
            _ => self.survival(summary),
        }
    }

    fn is_replicated(&self, file: FileId) -> bool {
        self.view.ledger.rows.iter().any(|row| row.file == file && row.copies.len() > 1)
    }

    fn beat(&mut self, beat: &Beat) {
        match *beat {
            Beat::Opening => self.opening(),
            Beat::Summary => self.survival(summary),
            Beat::Request(request) => self.request(request),
            Beat::Update { update, ref to, after_ack } => self.update(update, to, after_ack),
            Beat::Ack { update, to } => {
                let write = self.writes.update(update, self.session);
                self.say(&format!("{} has received {write} and sends an ack back to {to}.", update.server));
            }
            Beat::Confirmed { update, acks } => self.confirmed(update, acks),
            Beat::Read { request, found, acknowledged, is_corrupt, .. } => {
                let versions = answers::Versions { found, acknowledged };
                answers::read(&mut self.caption, self.session, self.view, self.writes, request, versions, is_corrupt);
            }
            Beat::Served { by: Some(server), .. } => self.say(&format!("{server} has answered the call.")),
            Beat::Served { by: None, .. } => self.say("The service has answered the call."),
            Beat::Refused(request, refusal) => {
                answers::failure(&mut self.caption, self.session, self.view, request, Some(refusal));
            }
            Beat::Unanswered(request) => answers::failure(&mut self.caption, self.session, self.view, request, None),
            Beat::Failure(ref servers, failure) => self.failure(servers, failure),
            Beat::ZoneOutage(ref zones) => {
                self.say(&format!(
                    "{} {} power.",
                    list(zones, 2, "zones"),
                    if zones.len() == 1 { "loses" } else { "lose" }
                ));
                self.survival(outlook);
            }
            Beat::Links { count, are_cut } => {
                self.say(&format!("{count} network links are {}.", if are_cut { "cut" } else { "restored" }));
            }
            Beat::Suspected(server) => self.suspected(server),
            Beat::Takeover(server, group, epoch) => self.takeover(server, group, epoch),
            // These occur only where `consensus`, `quorums` or `shards` has the words.
            Beat::Campaign(_) | Beat::Resigned(..) | Beat::Stored { .. } => {}
            Beat::NoCandidate if is_service(self.view) => self.survival(summary),
            Beat::NoCandidate => {
                self.say("No server can take over yet. The coordinator hasn't heard from enough up-to-date servers.");
            }
            Beat::WaitsForOperator => self.say("No server takes over automatically. An operator has to promote one."),
            Beat::SteppedDown(server) => {
                self.say(&format!("{server} learns of the failover, and steps down."));
                self.losses();
            }
            Beat::Fenced { server, from } => self.fenced(server, from),
            Beat::Discarded(server, count) => {
                let updates = counted(count, "update");
                let leader = self.roles.leader;
                self.say(&format!("{server} discards {updates} that the {leader} doesn't have."));
                self.losses();
            }
            Beat::Added(server) => self.say(&format!("{server} joins the cluster with an empty disk.")),
            Beat::Restarted { server, is_empty: true } => self.say(&format!("{server} restarts with an empty disk.")),
            Beat::Restarted { server, is_empty: false } => {
                self.say(&format!("{server} restarts with the data on its disk."));
            }
            Beat::CatchingUp { server, from, group } => self.say(&match self.gained_file(group) {
                Some(file) => format!("{from} sends {server} a copy of {file}."),
                None => format!("{from} sends {server} the data that it is missing."),
            }),
            Beat::CaughtUp { server, group } => self.say(&match self.gained_file(group) {
                Some(file) => format!("{server}'s copy of {file} is now in sync."),
                None => format!("{server} has caught up."),
            }),
            Beat::Other(ref event) => self.other(event),
        }
    }

    fn failure(&mut self, servers: &[ServerId], failure: Failure) {
        let names = list(servers, 3, "servers");
        self.say(&match (failure, servers.len() == 1) {
            (Failure::Killed, true) => format!("{names} is gone."),
            (Failure::Killed, false) => format!("{names} are gone."),
            (Failure::Crashed, true) => format!("{names} crashes, but its disk is kept."),
            (Failure::Crashed, false) => format!("{names} crash, but their disks are kept."),
            (Failure::Paused, true) => format!("{names} freezes and stops answering."),
            (Failure::Paused, false) => format!("{names} freeze and stop answering."),
            (Failure::Wiped, true) => format!("{names}'s disk is wiped."),
            (Failure::Wiped, false) => format!("The disks of {names} are wiped."),
        });
        if self.has_elections {
            losses(&mut self.caption, self.session, self.view, self.writes, true);
        } else {
            self.survival(outlook);
        }
    }

    fn other(&mut self, event: &Event) {
        let coordinators = self.view.coordinator.nodes.len();
        if matches!(event.kind, EventKind::CoordinatorCrashed { .. }) {
            return self.say(&if coordinators > 1 {
                format!("One of the {coordinators} coordinators crashes.")
            } else {
                format!("The coordinator crashes. Its job is to detect failures and choose the {}.", self.roles.leader)
            });
        }
        if let EventKind::CopiesPlaced { file, copies, servers } = &event.kind {
            let servers = list(servers, 3, "servers");
            return self.say(&format!("{} should have {copies}, so it belongs on {servers}.", self.file(*file)));
        }
        self.say(&self.writes.with_labels(&in_plain_words(&self.session.sentence(event), self.view), self.session));
        if matches!(event.kind, EventKind::CopyRotted { .. }) {
            self.losses();
        }
    }

    fn request(&mut self, request @ Request { client, kind, file, .. }: Request) {
        let client = self.client(client);
        let file = self.file(file);
        self.say(&match kind {
            OperationKind::Write => format!("{client} writes {}.", written(request, self.session)),
            OperationKind::Read => format!("{client} asks for {file}."),
            OperationKind::Delete => format!("{client} deletes {file}."),
            OperationKind::Call if file == WEBSITE => "A visitor calls the website.".to_owned(),
            OperationKind::Call => format!("{client} calls the service."),
        });
    }

    fn update(&mut self, update @ Update { server, file: id, version, .. }: Update, to: &[ServerId], after_ack: bool) {
        let write = self.writes.update(update, self.session);
        let leader = self.roles.leader;
        let receivers = self.caption.claim(StoryClaim::Sent { server, file: id, version, to: to.to_vec() });
        self.caption.claim(StoryClaim::Logged { server, file: id, version });
        let replicas = match to.len() {
            1 => format!("its {}, {receivers}", self.roles.follower),
            2 | 3 => format!("its {}, {receivers}", self.roles.followers()),
            _ => self.roles.reword(&receivers),
        };
        self.say(&match to {
            _ if self.station(server).is_some() && self.is_replicated(id) => {
                format!("{server}, the {leader}, stores {write} and passes it down the chain.")
            }
            _ if self.vocabulary == Vocabulary::Sites => format!("{server} accepts {write} at once."),
            [] if self.is_replicated(id) || self.view.servers.len() == 1 => {
                format!("{server} stores {write}.")
            }
            [] => format!("{server} stores {write}. No other server gets a copy."),
            _ if after_ack => {
                format!("The ack that {server} was waiting for allows the next update: {write}.")
            }
            _ => format!("{server}, the {leader}, sends {write} to {replicas}."),
        });
    }

    fn confirmed(&mut self, update @ Update { server, file: id, version, .. }: Update, count: usize) {
        let write = self.writes.update(update, self.session);
        if self.station(server).is_some() && self.is_replicated(id) {
            return self.say(&format!("{write} has reached the end of the chain, so {server} confirms the write."));
        }
        let acks = self.caption.claim(StoryClaim::Acks { server, file: id, version, count });
        self.say(&match count {
            0 if self.is_replicated(id) => {
                format!("{server} confirms {write} without an ack from any {}.", self.roles.follower)
            }
            0 => format!("{server} confirms {write} to {}.", the_client(self.session, self.view)),
            1 => format!("{server} has the ack it needs. It confirms the write and may send the next update."),
            _ => format!("{server} has the {acks} acks it needs. It confirms the write and may send the next update."),
        });
    }

    fn suspected(&mut self, server: ServerId) {
        let is_up = self.server(server).is_some_and(|one| one.status == ServerStatus::Up);
        let server = self.caption.claim(StoryClaim::Running { server, is_up });
        self.say(&if is_up {
            format!("{server}'s heartbeats don't arrive, so it is declared failed. In fact it is still running.")
        } else {
            format!("{server}'s heartbeats have stopped, so the cluster declares it failed.")
        });
    }

    /// Without fencing, only the new leader rejects the messages of the old one.
    fn fenced(&mut self, server: ServerId, from: NodeId) {
        let is_fenced = self.view.policy.promises().acks.is_fenced;
        self.caption.claim(StoryClaim::Fencing(is_fenced));
        self.say(&format!("{server} rejects a message from {from}, which has been replaced."));
        if is_fenced {
            self.say("This is fencing.");
        } else {
            self.say(&format!("Fencing is off, so a {} would have accepted it.", self.roles.follower));
        }
    }

    /// The files that a new leader has, if they have their own groups and it doesn't get all that are replicated.
    fn partial_takeover(&self, server: ServerId, group: GroupId) -> Vec<String> {
        if self.focus.is_none() {
            return Vec::new();
        }
        let is_led = |id: GroupId| {
            id == group || self.view.coordinator.groups.iter().any(|one| one.id == id && one.primary == Some(server))
        };
        let files = self.view.ledger.rows.iter().filter_map(|row| self.session.describe(row.file));
        let (led, others): (Vec<_>, Vec<_>) = files.partition(|file| is_led(file.group));
        if others.iter().any(|file| self.is_replicated(file.file)) {
            led.iter().map(|file| self.file(file.file)).collect()
        } else {
            Vec::new()
        }
    }

    fn service_of(&self, group: GroupId) -> Option<String> {
        let world = self.session.world();
        let mut services = world.service_names().filter_map(|name| world.describe_service(name));
        services.find(|service| world.group_of(service.id) == Some(group)).map(|service| service.name)
    }

    fn takeover(&mut self, server: ServerId, group: GroupId, epoch: Epoch) {
        let name = self.caption.claim(StoryClaim::TookOver { server, group, epoch });
        if let Some(service) = self.service_of(group).filter(|_| !is_service(self.view)) {
            return self.say(&format!("Failover: {name} takes over {}.", noun(&service)));
        }
        let leader = self.roles.leader;
        let files = self.partial_takeover(server, group);
        let of_files = format!(" of {}", list(&files, 2, "files"));
        let scope = match self.station(server) {
            _ if is_service(self.view) => return self.say(&format!("Failover: {name} takes over the service.")),
            _ if !files.is_empty() => &of_files,
            _ if self.focus.is_none() && group != MAIN_GROUP => " for some of the files",
            Some(_) => " of the chain",
            None => "",
        };
        self.say(&format!("Failover: {name} takes over as the {leader}{scope}."));
        if let Some(rival) = primaries(group, self.view).into_iter().find(|other| *other != server) {
            let rival = self.caption.claim(StoryClaim::ClaimsToLead { server: rival, group });
            self.caption.sentence(Tone::Bad, &format!("{rival} still believes that it is the {leader}."));
        }
    }
}
