//! A server's card, with a chip for each copy.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::notation::Names;
use replicarium_engine::replication::{AckWhen, Contract, Property, Roles, Version};
use replicarium_engine::sim::{FileId, ServerId, Span, ZoneId};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{
    CopyView, Duty, EventKind, FileDescription, OperationView, Role, ServerStatus, ServerView, View,
};
use replicarium_session::{Session, Subject};

use super::chip::{AppliedChange, Chip};
use super::detail::Detail;
use super::focus::Focus;
use super::topology::{Topology, has_several_groups};
use super::values::{self, Value};
use super::zones::status_word;
use super::{holders, loss};
use crate::contents::short_text;
use crate::countdown::{Countdown, is_cut_off};
use crate::excerpt::Excerpt;
use crate::media::media_type;
use crate::words::{list, short_name};

/// No card has room for more chips than this.
const CHIPS_LIMIT: usize = 12;
/// With more files, a mark on each leader's copy would hide their names.
const LEADERS_LIMIT: usize = 3;
/// How long a note on an event stays.
const NOTE_TIME: Span = Span::from_millis(400);

/// The remark on an intact shard, whose bytes are not the file's.
const SHARD_REMARK: &str = "shard";

/// A server.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Card {
    pub id: ServerId,
    /// Its name, or else its ID.
    pub name: String,
    pub zone: ZoneId,
    pub zone_name: String,
    pub status: ServerStatus,
    pub is_leader: bool,
    /// Its role or status in a word, if the story has any use for it.
    pub role: &'static str,
    /// Whether its role is shown even where there is little room.
    pub is_notable: bool,
    /// "epoch 2", in full detail.
    pub epoch: Option<String>,
    /// The server's problems that no link shows, the most important first.
    pub notes: Vec<String>,
    /// How much longer the cluster waits for it.
    pub countdown: Option<Countdown>,
    /// The newest last.
    pub chips: Vec<Chip>,
    /// The last changes that reached it, of the file that was edited last.
    pub changes: Vec<AppliedChange>,
    /// How many more copies it has.
    pub more: usize,
    /// In a crowd, how many updates it is behind the newest running server.
    pub lag: u64,
    /// Whether it stores shards instead of whole copies.
    pub has_shards: bool,
}

impl Card {
    /// `up`, `paused`, `crashed` or `killed`.
    #[must_use]
    pub fn status_word(&self) -> &'static str {
        status_word(self.status)
    }

    /// The copy to show where there is room for only one.
    pub(crate) fn featured_chip(&self) -> Option<&Chip> {
        let copies = || self.chips.iter().filter(|chip| !chip.versions.is_empty());
        copies().find(|chip| chip.is_highlighted).or_else(|| copies().next_back())
    }
}

/// What all cards of a scene are made from.
pub(super) struct Cards<'a> {
    session: &'a Session,
    names: Names,
    view: &'a View,
    topology: Topology,
    focus: Option<Focus>,
    detail: Detail,
    featured: Option<&'a FileDescription>,
    /// The newest version of each file on a primary.
    newest_versions: Vec<u64>,
    newest_index: u64,
    /// The files that have lost an acknowledged write.
    lost: Vec<FileId>,
    has_several_groups: bool,
}

impl<'a> Cards<'a> {
    pub(super) fn new(
        session: &'a Session,
        view: &'a View,
        topology: Topology,
        focus: Option<Focus>,
        detail: Detail,
        featured: Option<&'a FileDescription>,
    ) -> Self {
        let mut newest_versions = Vec::new();
        for copy in view.servers.iter().flat_map(|server| &server.copies).filter(|copy| copy.is_primary) {
            let file = copy.file.0 as usize;
            newest_versions.resize(newest_versions.len().max(file + 1), 0);
            newest_versions[file] = copy.version.0.max(newest_versions[file]);
        }
        let running = view.servers.iter().filter(|server| server.status == ServerStatus::Up);
        let newest_index = running.map(|server| server.last_index).max().unwrap_or(0);
        let has_several_groups = topology == Topology::Crowd && focus.is_none() && has_several_groups(view);
        Self {
            session,
            names: session.names(),
            view,
            topology,
            focus,
            detail,
            featured,
            newest_versions,
            newest_index,
            lost: super::outcome::lost_files(view),
            has_several_groups,
        }
    }

    pub(super) fn card(&self, server: &ServerView) -> Card {
        let (role, is_leader) = self.role(server);
        let is_crowd = self.topology == Topology::Crowd;
        let (mut chips, more) = match self.featured {
            _ if is_crowd => (Vec::new(), server.copies.len()),
            Some(file) => {
                let others = server.copies.iter().filter(|copy| copy.file != file.file).count();
                (holders::chip(self.session, self.view, file, server).into_iter().collect(), others)
            }
            None if server.status == ServerStatus::Killed => self.lost_copies(server.id),
            None if self.view.policy.description().has(Property::CanDiverge) => {
                let rows = &self.view.ledger.rows;
                let more = server.copies.len().saturating_sub(CHIPS_LIMIT);
                let files = rows[rows.len().saturating_sub(CHIPS_LIMIT)..]
                    .iter()
                    .filter_map(|row| self.session.describe(row.file));
                (files.filter_map(|file| holders::chip(self.session, self.view, &file, server)).collect(), more)
            }
            None => self.copies(server),
        };
        for chip in chips.iter_mut().filter(|chip| !chip.versions.is_empty() && self.lost.contains(&chip.file)) {
            loss::mark(chip, server.id, self.session);
        }
        for chip in chips.iter_mut().filter(|chip| chip.anomaly.is_none()) {
            // A write that is yet to be acknowledged is newer than the last one that was.
            let is_held =
                |one: &OperationView| one.ended.is_none() && self.session.holds_write(server.id, chip.file, one.id);
            if chip.state == "stale" && self.view.operations.iter().any(is_held) {
                chip.state = "behind";
            }
            let difference = self.session.site_difference(chip.file);
            let has_diverged = difference.is_some_and(|one| one.has_same_updates && one.sites.contains(&server.id));
            chip.anomaly = has_diverged.then(|| "diverged".to_owned());
        }
        if self.topology == Topology::Mesh
            && server.status == ServerStatus::Up
            && self.view.ledger.rows.len() <= LEADERS_LIMIT
        {
            self.mark_leaders(server, &mut chips);
        }
        // Without the lab's ledger, nothing else would show that a file is gone.
        if self.featured.is_none() && server.status != ServerStatus::Killed && !self.detail.is_full && !is_crowd {
            let is_gone = |row: &&LedgerRow| {
                let is_missing = row.copies.contains(&(server.id, CopyHealth::Missing));
                row.verdict == Verdict::LostAcknowledged
                    && !row.is_deletion
                    && is_missing
                    && !loss::is_pending(self.session, row.file)
                    && chips.iter().all(|chip| chip.file != row.file)
            };
            let gone = self.view.ledger.rows.iter().filter(is_gone).take(CHIPS_LIMIT.saturating_sub(chips.len()));
            let gone: Vec<Chip> = gone.map(|row| Chip::new(row.file, short_name(&row.name), "lost")).collect();
            chips.extend(gone);
        }
        if self.topology != Topology::Pair && !is_crowd {
            chips.extend(self.instances(server.id));
        }
        chips.iter_mut().filter_map(|chip| chip.remark.as_mut()).for_each(|remark| self.names.apply_to(remark));
        let is_tail = server.station.is_some_and(|station| station.next.is_none());
        let has_epoch = !self.is_outside_focus(server)
            && self.detail.is_full
            && server.status == ServerStatus::Up
            && !role.is_empty()
            && !is_crowd;
        let epoch =
            if has_epoch && self.topology != Topology::Pair { self.view.policy.description().roles() } else { None };
        Card {
            id: server.id,
            name: self.names.label(server.id),
            zone: server.zone,
            zone_name: self.names.label(server.zone),
            status: server.status,
            is_leader,
            role,
            is_notable: !role.is_empty() && (is_leader || is_tail || server.role == Role::Joining),
            epoch: epoch.map(|roles| format!("{} {}", roles.epoch, server.epoch)),
            notes: self.notes(server, &chips),
            countdown: if is_crowd || self.is_annotated_as_replaced(server) {
                None
            } else {
                // The lab draws the heartbeats themselves, and a bar on every server would only be clutter.
                Countdown::new(server, self.session, self.view, self.detail.coordinator && !self.detail.is_full)
            },
            chips,
            changes: Vec::new(),
            more,
            has_shards: self.view.policy.description().splits_files(),
            lag: if is_crowd && !self.is_outside_focus(server) && !role.is_empty() {
                self.newest_index.saturating_sub(server.last_index)
            } else {
                0
            },
        }
    }

    /// A server's role in a word, and whether it leads.
    fn role(&self, server: &ServerView) -> (&'static str, bool) {
        let view = self.view;
        let mut instances = view.services.iter().flat_map(|service| &service.instances);
        let roles = view.policy.description().roles();
        let replicates = || view.ledger.rows.is_empty() || view.ledger.rows.iter().any(|row| row.copies.len() > 1);
        let Roles { leader, follower, .. } = roles.unwrap_or(Roles::PRIMARY);
        match self.topology {
            _ if server.status != ServerStatus::Up => (status_word(server.status), false),
            Topology::Pair => match instances.find(|instance| instance.server == server.id) {
                Some(instance) => (duty_word(instance.duty), instance.duty == Duty::Serves),
                None => ("", false),
            },
            Topology::Mesh => ("", false),
            Topology::Crowd if self.has_several_groups => ("", false),
            _ if self.is_outside_focus(server)
                && server.copies.iter().all(|copy| copy.is_primary)
                && server.role != Role::Joining =>
            {
                ("", false)
            }
            _ if roles.is_none() => ("", false),
            Topology::Fan | Topology::Line if !self.detail.is_full && (view.servers.len() == 1 || !replicates()) => {
                ("", false)
            }
            _ => match (server.station, server.role) {
                (Some(station), role) => (station.title, role == Role::Primary),
                (None, Role::Primary) => (leader, true),
                (None, Role::Joining | Role::Down) if server.copies.is_empty() => ("joining", false),
                (None, Role::Joining) if self.detail.is_full => ("out of sync", false),
                (None, _) => (follower, false),
            },
        }
    }

    /// A story says beside an old primary that another took over. The timeout that led there is no news then.
    fn is_annotated_as_replaced(&self, server: &ServerView) -> bool {
        !self.detail.is_full && self.topology != Topology::Mesh && successor(server, self.view).is_some()
    }

    fn is_outside_focus(&self, server: &ServerView) -> bool {
        self.focus.is_some_and(|focus| server.groups.iter().all(|own| own.group != focus.group))
    }

    /// "primary of a.txt", where a server leads replicated files although its card has another role.
    fn other_leadership(&self, server: &ServerView) -> Option<String> {
        if self.focus.is_none() || server.status != ServerStatus::Up || server.role == Role::Primary {
            return None;
        }
        let leader = self.view.policy.description().roles()?.leader;
        let is_replicated =
            |file: FileId| self.view.ledger.rows.iter().any(|row| row.file == file && row.copies.len() > 1);
        let led = server.copies.iter().filter(|copy| copy.is_primary && is_replicated(copy.file));
        let names: Vec<String> = led.map(|copy| short_name(&copy.name)).collect();
        (!names.is_empty()).then(|| format!("{leader} of {}", list(&names, 1, "files")))
    }

    fn notes(&self, server: &ServerView, chips: &[Chip]) -> Vec<String> {
        let is_up = server.status == ServerStatus::Up;
        // A shard has no room for its state, and a circle or a box none for its copies.
        let shard = chips.iter().find(|chip| ["data", "parity"].contains(&chip.kind)).map(|chip| chip.state);
        let hides_copies = matches!(self.topology, Topology::Ring | Topology::Crowd);
        let is_corrupt = hides_copies && server.copies.iter().any(|copy| copy.health == CopyHealth::Corrupt);
        let clock =
            if is_up && self.topology != Topology::Crowd { values::clock(self.session, server.id) } else { None };
        let drift = if is_up && clock.is_none() { server.clock_drift_ppm } else { 0 };
        let all = [
            (is_corrupt || shard == Some("corrupt"), "corrupt"),
            (shard == Some("stale"), "stale"),
            (is_up && server.disk.full, "disk full"),
            (is_up && server.disk.slow_factor > 1, if server.disk.is_stalled() { "disk stalled" } else { "slow disk" }),
            (is_up && !self.detail.coordinator && is_cut_off(server.id, self.view), "heartbeats blocked"),
            (drift < 0, "slow clock"),
            (drift > 0, "fast clock"),
        ];
        let replaced = if self.detail.is_full && self.topology != Topology::Mesh && !self.has_several_groups {
            successor(server, self.view)
        } else {
            None
        };
        let mut notes = Vec::new();
        notes.extend(replaced.map(|by| format!("replaced by {}", self.names.label(by))));
        notes.extend(all.into_iter().filter(|(applies, _)| *applies).map(|(_, note)| note.to_owned()));
        if is_up && clock.is_none() && !self.detail.is_full && self.topology == Topology::Fan {
            notes.extend(self.position(server));
        }
        if is_up && self.topology == Topology::Ring {
            notes.extend(self.overwritten(server));
        }
        notes.extend(clock.into_iter().flatten());
        if is_up && self.detail.coordinator && server.suspected && !self.is_annotated_as_replaced(server) {
            notes.push("suspected".to_owned());
        }
        notes.extend(self.other_leadership(server));
        notes
    }

    /// The first log entry that it has just had to discard.
    fn overwritten(&self, server: &ServerView) -> Option<String> {
        let recent = self.session.events().incidents().iter().rev();
        recent.take_while(|event| self.view.now.since(event.at) < NOTE_TIME).find_map(|event| match event.kind {
            EventKind::Truncated { server: id, from_index, .. } if id == server.id => {
                Some(format!("#{from_index} overwritten"))
            }
            _ => None,
        })
    }

    /// Where each file has its own leader, the leader's copy says so.
    fn mark_leaders(&self, server: &ServerView, chips: &mut [Chip]) {
        let Some(roles) = self.view.policy.description().roles() else { return };
        for chip in chips.iter_mut().filter(|chip| chip.state == "fresh" && chip.remark.is_none()) {
            let group = server.copies.iter().find(|copy| copy.file == chip.file).map(|copy| copy.group);
            if server.groups.iter().any(|one| Some(one.group) == group && one.role == Role::Primary) {
                chip.remark = Some(roles.leader.to_owned());
            }
        }
    }

    /// The sequence number of its last update where links lose messages, or else its epoch where failovers are shown.
    fn position(&self, server: &ServerView) -> Option<String> {
        let roles = self.view.policy.description().roles()?;
        if self.view.links.iter().any(|link| link.quality.loss_per_mille > 0) && !self.detail.coordinator {
            return Some(format!("has updates up to #{}", server.last_index));
        }
        let has_failed_over = self.view.servers.iter().any(|other| other.epoch.0 > 1);
        (self.detail.coordinator && has_failed_over).then(|| format!("{} {}", roles.epoch, server.epoch))
    }

    /// What the disk holds of a copy that is only in memory. A sync that every ack waits for is too brief to be shown.
    fn on_disk(&self, server: &ServerView, copy: &CopyView) -> Option<Value> {
        let acks_early =
            |contract: &Contract| matches!(contract.promises.acks.when, AckWhen::Received | AckWhen::InMemory);
        if copy.on_disk || !(server.disk.slow_factor > 1 || self.view.contracts.iter().any(acks_early)) {
            return None;
        }
        let durable = self.session.durable_copy(server.id, copy.file);
        let text =
            durable.and_then(|copy| copy.content.as_ref()).map_or_else(|| Some("nothing".to_owned()), short_text);
        let excerpt = durable.and_then(|old| Excerpt::new(old.content.as_ref()?, std::slice::from_ref(&copy.content)));
        let excerpt = excerpt.or_else(|| text.clone().map(Excerpt::whole));
        Some(Value {
            version: durable.map_or(Version(0), |copy| copy.version),
            text,
            excerpt,
            is_list: false,
            timestamp: None,
        })
    }

    /// Corrupt copies come last, where they keep their names.
    fn copies(&self, server: &ServerView) -> (Vec<Chip>, usize) {
        let is_corrupt = |copy: &&CopyView| copy.health == CopyHealth::Corrupt;
        let intact = server.copies.iter().filter(|copy| !is_corrupt(copy));
        let more = server.copies.len().saturating_sub(CHIPS_LIMIT);
        let shown = intact.chain(server.copies.iter().filter(is_corrupt)).skip(more);
        (shown.map(|copy| Chip { on_disk: self.on_disk(server, copy), ..self.chip(server.id, copy) }).collect(), more)
    }

    fn chip(&self, server: ServerId, copy: &CopyView) -> Chip {
        // A replica looks behind as soon as its primary has a newer version, before that is acknowledged.
        let is_behind = self.newest_versions.get(copy.file.0 as usize).is_some_and(|newest| *newest > copy.version.0);
        let state = match copy.health {
            CopyHealth::Corrupt => "corrupt",
            CopyHealth::Stale | CopyHealth::Missing | CopyHealth::Diverged => "stale",
            CopyHealth::Fresh if is_behind => "behind",
            CopyHealth::Fresh => "fresh",
        };
        let is_shard = || {
            let file = if self.view.contracts.len() > 1 { self.session.describe(copy.file) } else { None };
            file.is_some_and(|file| file.protocol.splits_files())
        };
        let leader = self.view.policy.description().roles().map(|roles| roles.leader);
        let (kind, remark) = match copy.health {
            CopyHealth::Fresh if is_shard() => ("", Some(SHARD_REMARK)),
            CopyHealth::Fresh if is_unapplied(copy, server, self.session) => ("pending", Some("not applied")),
            CopyHealth::Fresh if self.detail.is_full && !copy.on_disk => ("pending", Some("arriving")),
            CopyHealth::Fresh if copy.is_dirty => ("pending", Some("dirty")),
            CopyHealth::Fresh if self.detail.is_full && self.topology == Topology::Mesh && copy.is_primary => {
                ("leading", leader)
            }
            _ => ("", None),
        };
        let is_picture =
            state != "corrupt" && remark != Some(SHARD_REMARK) && media_type(copy.content.bytes()).is_some();
        let content = if remark == Some(SHARD_REMARK) { None } else { Some(&copy.content) };
        Chip {
            values: Value::new(self.session, self.view, server, copy.file, copy.version, content).into_iter().collect(),
            versions: vec![copy.version.0],
            kind,
            remark: remark.map(str::to_owned),
            picture: is_picture.then(|| copy.content.clone()),
            ..Chip::new(copy.file, short_name(&copy.name), state)
        }
    }

    /// The files that existed when the server was killed, and that it should have. Lost ones come last, where they keep
    /// their names.
    fn lost_copies(&self, server: ServerId) -> (Vec<Chip>, usize) {
        let events = self.session.events();
        let is_kill =
            |kind: &EventKind| matches!(kind, EventKind::ServerKilled { server: killed } if *killed == server);
        let Some(kill) = events.incidents().iter().rfind(|event| is_kill(&event.kind)) else { return (Vec::new(), 0) };
        // Files are numbered in the order of their first use.
        let files: Vec<u32> = (0..=self.view.ledger.rows.iter().map(|row| row.file.0).max().unwrap_or(0)).collect();
        let is_older = |file: &u32| events.before(kill.id).about(Subject::File(FileId(*file))).next().is_some();
        let existing = files.partition_point(is_older);
        let was_here = |row: &&LedgerRow| {
            let is_member = row.copies.iter().any(|(id, _)| *id == server);
            is_member
                && ![Verdict::Deleted, Verdict::Pending].contains(&row.verdict)
                && (row.file.0 as usize) < existing
        };
        let is_left = |row: &LedgerRow| row.copies.iter().any(|(_, health)| *health != CopyHealth::Missing);
        let chip =
            |row: &LedgerRow| Chip::new(row.file, short_name(&row.name), if is_left(row) { "gone" } else { "lost" });
        let rows = self.view.ledger.rows.iter().filter(was_here);
        let more = rows.clone().count().saturating_sub(CHIPS_LIMIT);
        let lost = rows.clone().filter(|row| !is_left(row));
        (rows.filter(|row| is_left(row)).chain(lost).skip(more).map(chip).collect(), more)
    }

    fn instances(&self, server: ServerId) -> impl Iterator<Item = Chip> {
        self.view.services.iter().filter_map(move |service| {
            let duty = service.instances.iter().find(|instance| instance.server == server)?.duty;
            let chip =
                Chip::new(FileId(0), short_name(&service.name), if duty == Duty::Serves { "fresh" } else { "behind" });
            Some(Chip { kind: "instance", remark: Some(duty_word(duty).to_owned()), ..chip })
        })
    }
}

/// What an instance of a service does, in a word.
#[must_use]
pub fn duty_word(duty: Duty) -> &'static str {
    match duty {
        Duty::Serves => "active",
        Duty::StandsBy => "standby",
        Duty::Joins => "joining",
        Duty::Down => "stopped",
    }
}

/// The newer leader, if this server still believes that it leads.
#[must_use]
pub fn successor(server: &ServerView, view: &View) -> Option<ServerId> {
    let leads = |server: &&ServerView| server.status == ServerStatus::Up && server.role == Role::Primary;
    let server = Some(server).filter(leads)?;
    let newer = view.servers.iter().filter(leads).filter(|other| other.epoch > server.epoch);
    newer.max_by_key(|other| other.epoch).map(|other| other.id)
}

/// Whether a replica has a copy on disk that its readers can't see yet. Where the servers elect their leader, their logs
/// show that instead.
#[must_use]
pub fn is_unapplied(copy: &CopyView, server: ServerId, session: &Session) -> bool {
    let is_stored = session.description().has_appointed_leader() && copy.on_disk && !copy.is_primary && !copy.is_dirty;
    is_stored && session.visible_version(server, copy.file).is_some_and(|shown| shown < copy.version)
}
