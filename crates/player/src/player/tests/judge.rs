//! Compares what the page shows and claims with the servers' disks, the clients' requests and trials on a clone.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::{Content, FileId, NodeId, ServerId, Span, Time};
use replicarium_engine::world::{
    Command, CopyView, EventKind, MessageKind, OperationKind, OutcomeView, Placement, ReadFrom, ServerStatus,
    ServerView, View,
};
use replicarium_session::{Session, Subject};
use replicarium_stage::words::short_name;
use replicarium_table::Table;
use replicarium_table::caption::{Caption, DETAIL_LIMIT, HEADLINE_LIMIT};
use replicarium_table::claim::service::ServiceFact;
use replicarium_table::claim::{
    AttackFact, ClusterFact, Fate, FileFact, RequestFact, ServerFact, TableClaim, WritePhase,
};
use replicarium_table::grid::Grid;
use replicarium_table::grid::column::ServerState;
use replicarium_table::grid::row::CellState;
use replicarium_table::payload::Payload;
use replicarium_table::transfer::Place;
use replicarium_table::trial::Trial;

use super::judge_services::{check_all_clear, check_rows, holds_of_attack};
use super::visitor::Visitor;
use super::{S1, S2, S3};
use crate::free_play::Picture;
use crate::free_play::guide::Topic;

/// Checks the picture of free play. One that is behind the world was checked when it appeared.
pub(super) fn check_page(visitor: &Visitor) -> Result<(), String> {
    let Some(free_play) = visitor.player.mode().free_play().filter(|free_play| !free_play.is_picture_behind()) else {
        return Ok(());
    };
    let picture = free_play.picture();
    check_lines(&picture.caption(), &picture.advice.text)?;
    check_essentials(picture)?;
    let session = free_play.narrated_session();
    let judge = Judge { is_at_rest: free_play.is_over(), ..Judge::from_session(session) };
    if let Some(claim) = picture.claims.iter().chain(&picture.advice.claims).find(|claim| !judge.holds(claim)) {
        return Err(format!("this is false: {}", claim.sentence()));
    }
    if free_play.shows_attack() {
        for claim in &picture.claims {
            if let TableClaim::Attack(AttackFact::AllClear(all_clear)) = claim {
                check_all_clear(session, all_clear)?;
            }
            if let (TableClaim::Attack(fact), Some(attack)) = (claim, free_play.shown_attack())
                && !holds_of_attack(session, attack, fact)
            {
                return Err(format!("this is false: {}", claim.sentence()));
            }
        }
        return judge.check_attack(picture);
    }
    check_rows(session, &picture.table)?;
    judge.check_table(&picture.table.grid)?;
    judge.check_reassurances(&picture.table)?;
    if picture.topic == Topic::Finished && !session.is_followed_by_commands() {
        judge.check_congratulation()?;
    }
    session.violations().first().map_or(Ok(()), |violation| Err(format!("{violation:?}")))
}

/// A caption has a headline, and fits its two lines.
pub(super) fn check_lines(caption: &Caption, advice: &str) -> Result<(), String> {
    let headline = caption.headline().text();
    let detail = format!("{} {advice}", caption.rest().text());
    let fits =
        (1..=HEADLINE_LIMIT).contains(&headline.chars().count()) && detail.trim().chars().count() <= DETAIL_LIMIT;
    if fits { Ok(()) } else { Err(format!("this doesn't fit two lines: {headline} / {detail}")) }
}

/// No loss and no outage is left out for lack of room.
fn check_essentials(picture: &Picture) -> Result<(), String> {
    let text = picture.caption().text();
    for claim in &picture.claims {
        let signs: &[&str] = match claim {
            TableClaim::Files(_, Fate::Lost) => &["is lost", "are lost"],
            TableClaim::Files(_, Fate::WriteLost) => &["was lost", "were lost", "lost a write"],
            TableClaim::Files(_, Fate::Unavailable) => &["unavailable"],
            TableClaim::OfService(_, ServiceFact::Guide(_)) => continue,
            TableClaim::OfService(..) if claim.is_bad_news() => &["is down", "overloaded", "isitors"],
            _ => continue,
        };
        if !signs.iter().any(|sign| text.contains(sign)) {
            return Err(format!("this is left out: {}", claim.sentence()));
        }
    }
    Ok(())
}

struct Judge<'a> {
    session: &'a Session,
    view: View,
    is_at_rest: bool,
}

fn copy_on<'a>(server: &'a ServerView, name: &str) -> Option<&'a CopyView> {
    server.copies.iter().find(|copy| copy.name == name)
}

impl<'a> Judge<'a> {
    fn from_session(session: &'a Session) -> Self {
        Self { session, view: session.view(), is_at_rest: false }
    }

    fn server(&self, id: ServerId) -> Option<&ServerView> {
        self.view.servers.iter().find(|server| server.id == id)
    }

    fn status(&self, server: ServerId) -> Option<ServerStatus> {
        self.server(server).map(|server| server.status)
    }

    fn is_reachable(&self, server: ServerId) -> bool {
        let mut cuts = self.view.links.iter().filter(|link| link.cut && link.first == server.into());
        // No cut separates a server from the node that runs on it.
        let has_node = self.view.coordinator.nodes.iter().any(|node| node.server == Some(server));
        let is_cut_off = cuts.any(|link| matches!(link.second, NodeId::Coordinator(_)))
            || (has_node
                && self.view.client_cuts.iter().any(|link| [link.first, link.second].contains(&server.into())));
        self.status(server) == Some(ServerStatus::Up) && !is_cut_off
    }

    /// The servers whose copy of a file is like this.
    fn with_copy(&self, name: &str, is_wanted: impl Fn(&CopyView) -> bool) -> Vec<ServerId> {
        let servers = self.view.servers.iter().filter(|server| copy_on(server, name).is_some_and(&is_wanted));
        servers.map(|server| server.id).collect()
    }

    fn anywhere(&self, name: &str) -> Vec<ServerId> {
        self.with_copy(name, |_| true)
    }

    fn on_disk(&self, name: &str) -> Vec<ServerId> {
        self.with_copy(name, |copy| copy.on_disk)
    }

    /// The servers with the acknowledged version or a later one.
    fn current(&self, name: &str) -> Vec<ServerId> {
        let acknowledged = self.view.ledger.rows.iter().find(|row| row.name == name).and_then(|row| row.acknowledged);
        self.with_copy(name, |copy| Some(copy.version) >= acknowledged && copy.health == CopyHealth::Fresh)
    }

    fn usable(&self, name: &str) -> Vec<ServerId> {
        self.current(name).into_iter().filter(|server| self.is_reachable(*server)).collect()
    }

    /// A server whose newest version is still in its memory may be named or not.
    fn is_stored_on(&self, name: &str, servers: &[ServerId]) -> bool {
        let usable = self.usable(name);
        let mut certain = self.on_disk(name).into_iter().filter(|server| usable.contains(server));
        servers.iter().all(|server| usable.contains(server)) && certain.all(|server| servers.contains(&server))
    }

    /// The files whose last acknowledged change is a write.
    fn files(&self) -> impl Iterator<Item = &str> {
        let is_written = |file| self.session.world().acknowledged(file).is_some_and(|last| !last.deletes);
        self.view.ledger.rows.iter().filter(move |row| is_written(row.file)).map(|row| row.name.as_str())
    }

    /// Whether a deletion without an answer may have removed its copies.
    fn may_be_deleted(&self, name: &str) -> bool {
        let changes =
            self.view.operations.iter().rev().filter(|one| *one.name == *name && one.kind != OperationKind::Read);
        let mut unanswered = changes.take_while(|one| !matches!(one.outcome, OutcomeView::Ok { .. }));
        unanswered.any(|one| one.kind == OperationKind::Delete)
    }

    /// These include the files whose first write has not reached a server.
    fn all_files(&self) -> impl Iterator<Item = FileId> {
        self.session.world().files().chain(self.view.operations.iter().map(|operation| operation.file))
    }

    fn leader(&self, name: &str) -> Option<ServerId> {
        let file = self.all_files().find(|file| self.session.file_name(*file) == name)?;
        self.session.describe(file)?.leader.filter(|server| self.is_reachable(*server))
    }

    fn in_backup(&self, name: &str) -> Option<Content> {
        let mut files = self.session.backups().into_iter().flat_map(|backup| backup.files);
        files.find(|(file, ..)| self.session.file_name(*file) == name).map(|(.., content)| content)
    }

    fn last_command(&self) -> Option<&Command> {
        self.session.commands()[..self.session.given()].last().map(|timed| &timed.command)
    }

    fn action_time(&self) -> Time {
        self.session.commands()[..self.session.given()].last().map_or(self.session.start(), |timed| timed.at)
    }

    fn before_action(&self) -> Session {
        let mut before = self.session.clone();
        before.seek(self.action_time() - Span::from_micros(1));
        before
    }

    fn has_happened(&self, is_wanted: impl Fn(&EventKind) -> bool) -> bool {
        let events = self.session.events().within(self.action_time(), self.view.now + Span::from_micros(1));
        events.iter().any(|event| is_wanted(&event.kind))
    }

    fn holds(&self, claim: &TableClaim) -> bool {
        match claim {
            TableClaim::Server(server, fact) => self.server_fact_holds(*server, fact),
            TableClaim::Servers(servers, state) => servers.iter().all(|server| self.has_state(*server, *state)),
            TableClaim::File(name, fact) => self.file_fact_holds(name, fact),
            TableClaim::Files(names, fate) => names.iter().all(|name| self.has_fate(name, *fate)),
            TableClaim::Request(name, kind, fact) => self.request_fact_holds(name, *kind, fact),
            TableClaim::Cluster(fact) => self.cluster_fact_holds(fact),
            TableClaim::OfService(name, fact) => super::judge_services::holds(self.session, name, fact),
            // They are about a copy of the world.
            TableClaim::Attack(_) => true,
        }
    }

    fn has_state(&self, server: ServerId, state: ServerState) -> bool {
        let status = match state {
            ServerState::Killed => ServerStatus::Killed,
            ServerState::Crashed => ServerStatus::Crashed,
            ServerState::Paused => ServerStatus::Paused,
            ServerState::CutOff | ServerState::Running => ServerStatus::Up,
        };
        self.status(server) == Some(status) && self.is_reachable(server) == (state == ServerState::Running)
    }

    fn server_fact_holds(&self, server: ServerId, fact: &ServerFact) -> bool {
        let status = self.status(server);
        let earlier_status = || Judge::from_session(&self.before_action()).status(server);
        match fact {
            ServerFact::Silent(role) => {
                !self.is_reachable(server) && self.cluster_fact_holds(&ClusterFact::Electing(role))
            }
            ServerFact::Joined => status.is_some() && earlier_status().is_none(),
            ServerFact::Leaving => status.is_some() && !self.session.is_staying(server),
            ServerFact::Removed => status.is_none(),
            ServerFact::Restarted { is_empty } => {
                earlier_status() == Some(if *is_empty { ServerStatus::Killed } else { ServerStatus::Crashed })
            }
            ServerFact::Rejoined { primary, files, .. } => {
                let mut followed = self
                    .files()
                    .filter(|name| files.as_ref().is_none_or(|files| files.iter().any(|file| file == name)));
                earlier_status() == Some(ServerStatus::Crashed)
                    && followed.all(|name| self.anywhere(name).is_empty() || self.leader(name) == Some(*primary))
            }
            ServerFact::AskedToLead => {
                matches!(self.last_command(), Some(Command::Promote { server: named } | Command::TakeOver { server: named, .. }) if *named == server)
            }
            ServerFact::Leads(_, files) => files.iter().all(|name| self.leader(name) == Some(server)),
        }
    }

    fn file_fact_holds(&self, name: &str, fact: &FileFact) -> bool {
        match fact {
            FileFact::StoredOn(servers) | FileFact::ShardsOn(servers) => self.is_stored_on(name, servers),
            FileFact::OfflineOn(servers) => {
                self.is_stored_on(name, &[]) && servers.iter().all(|server| self.current(name).contains(server))
            }
            FileFact::Redundant => self.usable(name).len() > 1,
            FileFact::UpToDate => self.current(name).len() > 1 && self.current(name) == self.anywhere(name),
            FileFact::OnlyOn(server) => {
                self.is_stored_on(name, &[*server]) && self.on_disk(name).iter().all(|other| other == server)
            }
            FileFact::SurvivesUnacknowledged(servers) => {
                self.is_stored_on(name, servers) && self.files().all(|file| file != name)
            }
            FileFact::InBackup => self.in_backup(name).is_some(),
            FileFact::Corrupt(count) => self.with_copy(name, |copy| copy.health == CopyHealth::Corrupt).len() == *count,
            FileFact::Differs(difference) => {
                let [one, other] = difference.sites.map(|site| Some(&copy_on(self.server(site)?, name)?.content));
                one != other
            }
            FileFact::HadLastCopy(server) => {
                let had_it = Judge::from_session(&self.before_action()).anywhere(name).contains(server);
                had_it && self.anywhere(name).is_empty() && self.in_backup(name).is_none()
            }
            FileFact::SavedByCopy => {
                let earlier = Judge::from_session(&self.before_action()).anywhere(name);
                let was_hit = matches!(self.last_command(), Some(Command::Kill { server }) if earlier.contains(server));
                was_hit && !self.usable(name).is_empty()
            }
            FileFact::Exposed => !self.is_at_rest && self.on_disk(name).len() <= 1,
            FileFact::Copying { from, to } => {
                let are_reachable = to.iter().chain([from]).all(|server| self.is_reachable(*server));
                !self.is_at_rest && are_reachable && self.anywhere(name).contains(from)
            }
            FileFact::WrittenTwice { primary, phase } => {
                let is_queued = self.server(*primary).is_some_and(|server| server.waiting.is_some());
                let is_sending = self
                    .view
                    .messages
                    .iter()
                    .any(|one| one.kind == MessageKind::Update && one.from == (*primary).into());
                let is_in_phase = match phase {
                    WritePhase::Requested => !self.is_at_rest,
                    WritePhase::Replicating => is_queued && is_sending,
                    WritePhase::AwaitingAcks => is_queued,
                    WritePhase::Answered => self.has_happened(|kind| matches!(kind, EventKind::UpdateAnswered { .. })),
                };
                is_in_phase && self.leader(name) == Some(*primary)
            }
        }
    }

    fn has_fate(&self, name: &str, fate: Fate) -> bool {
        let world = self.session.world();
        match fate {
            Fate::Lost => self.anywhere(name).is_empty(),
            Fate::WriteLost => {
                world.files().any(|file| world.file_name(file) == name && world.lost_write(file).is_some())
            }
            Fate::Unavailable => self.is_stored_on(name, &[]) || !self.serves(name),
        }
    }

    /// Whether a read and a write would both succeed.
    fn serves(&self, name: &str) -> bool {
        let file = || name.to_owned();
        let read = Command::Read { file: file(), from: ReadFrom::Primary };
        let write = Command::Write { file: file(), content: Content::new(b"probe"), placement: Placement::EveryServer };
        let mut session = self.session.clone();
        let probes: Vec<_> = [read, write].into_iter().filter_map(|probe| session.apply(probe).unwrap()).collect();
        session.advance(session.now() + Span::from_millis(100));
        let operations = session.view().operations;
        operations.iter().all(|one| !probes.contains(&one.id) || matches!(one.outcome, OutcomeView::Ok { .. }))
    }

    fn request_fact_holds(&self, name: &str, kind: OperationKind, fact: &RequestFact) -> bool {
        let mut operations = self.view.operations.iter().filter(|one| one.started == self.action_time());
        let Some(operation) = operations.rfind(|one| *one.name == *name && one.kind == kind) else { return false };
        match (fact, &operation.outcome) {
            (RequestFact::Pending, OutcomeView::Pending)
            | (RequestFact::Acknowledged, OutcomeView::Ok { .. })
            | (RequestFact::TimedOut, OutcomeView::Unknown) => true,
            (RequestFact::Took(span), OutcomeView::Ok { .. }) => operation.ended == Some(operation.started + *span),
            (RequestFact::NoServerAnswers, OutcomeView::Pending) => self.leader(name).is_none(),
            (RequestFact::Returned(claimed), OutcomeView::Ok { content, .. }) => claimed == content,
            (RequestFact::Stale, OutcomeView::Ok { .. }) => self.session.missed_by(operation.id).is_some(),
            (RequestFact::Deleted { has_backup }, OutcomeView::Ok { .. }) => {
                !has_backup || self.in_backup(name).is_some()
            }
            (RequestFact::Refused(claimed), OutcomeView::Refused(refusal)) => claimed == refusal,
            _ => false,
        }
    }

    fn cluster_fact_holds(&self, fact: &ClusterFact) -> bool {
        let names = || self.view.ledger.rows.iter().map(|row| row.name.as_str());
        let recovery = self.session.recoveries().last();
        match fact {
            ClusterFact::Holds { servers, files } => {
                *servers == self.view.servers.len() && *files == self.files().count()
            }
            ClusterFact::IsFailover => self.has_happened(|kind| matches!(kind, EventKind::Promoted { .. })),
            ClusterFact::WouldLose(trial) => {
                let is_kept = |name: &String| {
                    let mut latest = self.current(name).into_iter().filter_map(|one| copy_on(self.server(one)?, name));
                    self.in_backup(name)
                        .is_some_and(|kept| self.current(name).is_empty() || latest.any(|copy| copy.content == kept))
                };
                trial.lost.iter().all(|name| !self.outlasts(name, trial)) && trial.restorable.iter().all(is_kept)
            }
            ClusterFact::SurvivesAnyPair => self.check_congratulation().is_ok(),
            ClusterFact::LinksCut(count) => {
                self.view.links.iter().chain(&self.view.client_cuts).filter(|link| link.cut).count() == *count
            }
            ClusterFact::ZoneWithoutPower(zone) => {
                let added = self.session.copy_of_world().apply(Command::AddServer { zone: Some(*zone) });
                added.err() == Some(replicarium_engine::world::CommandError::NoPower(*zone))
            }
            ClusterFact::ZoneCutOff(zone) => {
                self.view.servers.iter().all(|server| server.zone != *zone || !self.is_reachable(server.id))
            }
            ClusterFact::NoMajority { is_down } => {
                let nodes = &self.view.coordinator.nodes;
                let running = nodes.iter().filter(|node| node.is_up).count();
                let is_between_nodes = |end: NodeId| matches!(end, NodeId::Coordinator(_));
                let is_split = self
                    .view
                    .links
                    .iter()
                    .any(|link| link.cut && is_between_nodes(link.first) && is_between_nodes(link.second));
                (2 * running <= nodes.len() || is_split) && *is_down == (running == 0)
            }
            ClusterFact::Healed => self.view.links.iter().all(|link| !link.cut),
            ClusterFact::Electing(_) => !self.is_at_rest && names().any(|name| self.leader(name).is_none()),
            ClusterFact::TookOver { servers, files, .. } => {
                let was_promoted = |one: &ServerId| {
                    let is_of_file =
                        |group| self.all_files().any(|file| self.session.world().group_of(file) == Some(group));
                    self.has_happened(|kind| matches!(kind, EventKind::Promoted { server, group, .. } if server == one && is_of_file(*group)))
                };
                let is_led = |name: &String| self.leader(name).is_some_and(|leader| servers.contains(&leader));
                servers.iter().all(|server| self.is_reachable(*server) && was_promoted(server))
                    && files.iter().flatten().all(is_led)
            }
            ClusterFact::CopyingSeveral | ClusterFact::TryingPairs => !self.is_at_rest,
            ClusterFact::SafeFiles { safe, .. } => {
                *safe <= names().filter(|name| self.current(name).len() > 1 || self.may_be_deleted(name)).count()
            }
            ClusterFact::NoFiles => names().all(|name| self.is_stored_on(name, &[])),
            ClusterFact::WriteUnanswered => self.view.operations.iter().any(|one| one.outcome == OutcomeView::Unknown),
            ClusterFact::BackedUp => {
                self.session.backups()[0].point == Some(self.action_time().since(self.session.start()))
            }
            ClusterFact::BackedUpExcept(files) => {
                let missing = self.session.backups().remove(0).missing;
                files.iter().all(|name| missing.iter().any(|file| self.session.file_name(*file) == name))
            }
            ClusterFact::Restoring => recovery.is_some_and(|last| last.finished.is_none() && last.failure.is_none()),
            ClusterFact::WriteWaits { with_acks, without_acks } => without_acks < with_acks,
            ClusterFact::WaitsForAcks(waits) => (self.view.policy.acks_needed(2) > 0) == *waits,
            ClusterFact::RestoreFailed => recovery.is_some_and(|last| last.failure.is_some()),
            ClusterFact::Restored(only) => {
                names().filter(|name| only.as_ref().is_none_or(|only| only == *name)).all(|name| {
                    let served = self.leader(name).and_then(|leader| copy_on(self.server(leader)?, name));
                    let is_skipped = self
                        .session
                        .backups()
                        .iter()
                        .flat_map(|backup| &backup.missing)
                        .any(|file| self.session.file_name(*file) == name);
                    self.leader(name).is_none()
                        || (is_skipped && self.in_backup(name).is_none())
                        || served.map(|copy| copy.content.clone()) == self.in_backup(name)
                })
            }
        }
    }

    /// Each cell shows what its server has, and each file that one failure could lose is named below the table.
    fn check_table(&self, grid: &Grid) -> Result<(), String> {
        let mut servers: Vec<&ServerView> = self.view.servers.iter().collect();
        if !grid.zones.is_empty() {
            servers.sort_by_key(|server| server.zone);
        }
        if !grid.columns.iter().map(|column| column.id).eq(servers.iter().map(|server| server.id)) {
            return Err("the columns are not the servers".to_owned());
        }
        for row in grid.shown_rows() {
            for (cell, server) in row.cells.iter().zip(&servers) {
                let copy = copy_on(server, &row.name);
                let is_right = match &cell.state {
                    CellState::Copy { content, .. } => copy.is_some_and(|copy| copy.content == *content),
                    _ => copy.is_none_or(|copy| !copy.on_disk),
                };
                if !is_right {
                    return Err(format!("{} on {} is shown as {:?}", row.name, server.id, cell.state));
                }
            }
        }
        let is_seeking = grid.failovers.iter().any(|failover| failover.successor().is_none());
        if is_seeking && grid.columns.iter().any(|column| column.is_running() && grid.is_primary(column.id)) {
            return Err("a server has the badge while a new primary is sought".to_owned());
        }
        let warnings = grid.warnings();
        let mut exposed = self.files().filter(|name| self.current(name).len() < 2 && !self.may_be_deleted(name));
        exposed
            .find(|name| !warnings.contains(&short_name(name)))
            .map_or(Ok(()), |name| Err(format!("{name} is not named in: {warnings}")))
    }

    /// An attack strikes this very cluster, and its verdicts agree with the copies that it shows.
    fn check_attack(&self, picture: &Picture) -> Result<(), String> {
        let Some(trial) = &picture.table.trials.current else { return Ok(()) };
        let mut struck = trial.killed.iter().chain(trial.disturbed.iter().map(|(server, _)| server));
        if let Some(server) = struck.find(|server| self.status(**server).is_none()) {
            return Err(format!("the attack strikes {server}, which isn't there"));
        }
        for row in picture.table.grid.files() {
            let is_left = row
                .cells
                .iter()
                .any(|cell| !trial.killed.contains(&cell.server) && row.content_on(cell.server).is_some());
            let is_wrong = if is_left { trial.lost.contains(&row.name) } else { trial.surviving.contains(&row.name) };
            if is_wrong {
                return Err(format!("the verdict on {} contradicts its copies: {trial:?}", row.name));
            }
        }
        Ok(())
    }

    fn outlasts(&self, name: &str, trial: &Trial) -> bool {
        self.current(name).iter().any(|server| !trial.killed.contains(server))
    }

    /// Whether an ack of a file's newest update has left this replica, as far as its disk can tell.
    fn may_have_acked(&self, replica: ServerId, primary: ServerId, file: FileId) -> bool {
        let stored = self.session.events().about(Subject::File(file));
        let logged = stored.rev().find_map(|event| match event.kind {
            EventKind::UpdateLogged { server, version, .. } if server == primary => Some(version),
            _ => None,
        });
        self.session.durable_copy(replica, file).is_none_or(|copy| Some(copy.version) >= logged)
    }

    /// Checks each "survives", "would survive", filled slot and file that enters or leaves the backup.
    fn check_reassurances(&self, table: &Table) -> Result<(), String> {
        for row in table.grid.files() {
            if row.has_survived && self.usable(&row.name).len() < row.holders.len() {
                return Err(format!("this is false of {}: {}", row.name, row.verdict()));
            }
            let mut trials = table.trials.passed.iter().chain(&table.trials.current);
            let is_wrong = |trial: &Trial| !trial.lost.contains(&row.name) && !self.outlasts(&row.name, trial);
            if trials.any(is_wrong) && !self.may_be_deleted(&row.name) {
                return Err(format!("{} would not survive", row.name));
            }
        }
        for panel in &table.acks {
            let Some(update) = &panel.current else { continue };
            let mut senders = update.slots.iter().filter(|slot| slot.is_filled).map(|slot| slot.server);
            if !senders.all(|sender| sender.is_none_or(|one| self.may_have_acked(one, panel.server, update.file))) {
                return Err(format!("a slot is filled too early: {panel:?}"));
            }
        }
        for transfer in table.transfers.iter().filter(|one| [one.from, one.to].contains(&Place::Backup)) {
            let kept = transfer.file.and_then(|file| self.in_backup(self.session.file_name(file)));
            if kept.map(Payload::Content).as_ref() != Some(&transfer.payload) {
                return Err(format!("the backup doesn't have this: {transfer:?}"));
            }
        }
        Ok(())
    }

    /// Only a file on three servers survives any two kills.
    fn check_congratulation(&self) -> Result<(), String> {
        if self.view.servers.iter().all(|server| server.copies.is_empty()) {
            return Err("the guide is finished without any file".to_owned());
        }
        match self.files().find(|name| self.current(name).len() < 3 && !self.may_be_deleted(name)) {
            Some(name) => Err(format!("the guide is finished, but {name} is on {:?}", self.current(name))),
            None => Ok(()),
        }
    }
}

#[test]
fn the_judge_notices_false_claims() {
    let visitor = Visitor::after_opening();
    let judge = Judge::from_session(visitor.session());
    let draft = || "draft.txt".to_owned();
    let notes = || "notes.txt".to_owned();
    for claim in [
        TableClaim::File(draft(), FileFact::StoredOn(vec![S1, S2])),
        TableClaim::File(notes(), FileFact::StoredOn(vec![S1, S2])),
        TableClaim::File(notes(), FileFact::OnlyOn(S1)),
        TableClaim::File(draft(), FileFact::Copying { from: S2, to: vec![S3] }),
        TableClaim::Files(vec![notes()], Fate::Lost),
        TableClaim::Files(vec![notes()], Fate::WriteLost),
        TableClaim::Files(vec![draft()], Fate::Unavailable),
        TableClaim::Servers(vec![S1], ServerState::Killed),
        TableClaim::Servers(vec![S1], ServerState::CutOff),
        TableClaim::Server(S2, ServerFact::Leads("primary", vec![notes()])),
        TableClaim::Request(notes(), OperationKind::Write, RequestFact::TimedOut),
        TableClaim::Cluster(ClusterFact::SafeFiles { safe: 2, total: 2 }),
        TableClaim::Cluster(ClusterFact::Electing("primary")),
        TableClaim::Cluster(ClusterFact::Restored(None)),
    ] {
        assert!(!judge.holds(&claim), "{claim:?}");
    }
    assert!(judge.check_congratulation().is_err());
}
