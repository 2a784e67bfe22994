//! Which files and services a search uses, and which it leaves out.
//!
//! One file stands for all that fail alike. The search has room for three, and prefers those whose writes can be on the
//! fewest disks. A file that is already lost can't show a new loss. If no other is left, the search writes one.

use replicarium_engine::check::{Omission, Oracle as _};
use replicarium_engine::sim::{Content, FileId, GroupId, ServerId};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Command, EventKind, MAIN_GROUP, Placement, World};

use super::bound::DiskBound;
use super::role::Roles;
use super::settings::{SearchError, SearchGoal, SearchSettings};
use crate::analysis::adjustable::wanted_copies;
use crate::analysis::why::troubles::anomaly::Anomaly;
use crate::session::Session;
use crate::session::patience::client_timeout;

/// The most files or services that a search uses.
const TARGETS_LIMIT: usize = 3;
/// The name of the file that the search writes if the run has none.
const NEW_FILE: &str = "search.txt";
/// The name of the second file of loads.
pub(super) const OTHER_FILE: &str = "other.txt";

/// A file or a service that clients use.
#[derive(Clone, Debug)]
pub(super) struct Target {
    pub name: String,
    /// None for a service.
    pub file: Option<FileId>,
    pub group: GroupId,
    pub roles: Roles,
    pub has_leader: bool,
    /// Whether loads use [`OTHER_FILE`] too.
    pub has_other_file: bool,
    /// Whether it had an anomaly before the search, or its sites had diverged. It can then show no new one.
    pub is_inconsistent: bool,
}

impl Target {
    pub(super) fn new(world: &World, name: String) -> Option<Self> {
        let group = world.group_named(&name)?;
        let file = world.files().find(|file| world.file_name(*file) == name);
        let status = world.group_status(group);
        let holders = file.and_then(|file| world.describe(file)).into_iter().flat_map(|file| file.holders);
        let mut members: Vec<ServerId> =
            holders.filter(|holder| holder.is_member).map(|holder| holder.server).collect();
        if members.is_empty() || world.fixed_servers(group).is_some() {
            members = world.fixed_servers(group).map_or_else(|| world.servers().collect(), <[ServerId]>::to_vec);
        }
        // A service fails with its file, its load balancer and the coordinator, so faults hit their servers too.
        let mut involved = world.servers_of_service(&name);
        involved.retain(|server| !members.contains(server));
        members.extend(involved);
        let roles = Roles::new(members, status.and_then(|status| status.leader));
        let has_leader = world.description(group).has_leader();
        Some(Self { name, file, group, roles, has_leader, has_other_file: false, is_inconsistent: false })
    }

    /// A service has none.
    pub(super) fn bound(&self, world: &World) -> Option<DiskBound> {
        self.file.and_then(|_| DiskBound::new(world, &self.name, self.group, self.roles.members.len()))
    }

    /// The target for its other file, once that exists.
    pub(super) fn other(&self, world: &World) -> Option<Self> {
        let file = world.files().find(|file| self.has_other_file && world.file_name(*file) == OTHER_FILE)?;
        Some(Self { name: OTHER_FILE.to_owned(), file: Some(file), is_inconsistent: false, ..self.clone() })
    }

    /// Each adjustable file has its own group, but those with the same protocol, servers and leader fail alike.
    fn fails_like(&self, other: &Self, world: &World) -> bool {
        let design = |target: &Self| {
            let wanted = wanted_copies(world, target.file?)?;
            Some((wanted, world.contract(target.group), target.roles.members.clone(), target.roles.leader))
        };
        self.group == other.group || design(self).is_some_and(|own| Some(own) == design(other))
    }
}

/// The targets of a search, and every file and service for which none of them stands. `planned` are the files that the
/// run's scenario would have written.
pub(super) fn choose(
    session: &mut Session,
    settings: &SearchSettings,
    planned: &[(String, Placement)],
) -> Result<(Vec<Target>, Vec<Omission>), SearchError> {
    let rows = session.world.ledger().rows;
    let candidates = candidates(session, &rows, settings, planned)?;
    let world = &session.world;
    let mut targets: Vec<Target> = Vec::new();
    for candidate in &candidates {
        if !targets.iter().any(|target| target.fails_like(candidate, world)) {
            targets.push(candidate.clone());
        }
    }
    if settings.runs_experiments && targets.len() > TARGETS_LIMIT {
        // The verdict must cover the file that is easiest to lose.
        targets.sort_by_cached_key(|target| {
            target.bound(world).map_or((usize::MAX, 0), |bound| (bound.fatal_disks(), target.roles.members.len()))
        });
    }
    targets.truncate(TARGETS_LIMIT);
    // The one with the fewest copies is the most likely to fail.
    targets.sort_by_key(|target| target.roles.members.len());
    // A new file on every server must be of the design that was asked about.
    let is_free = settings.file.is_none() && world.group_named(OTHER_FILE).is_none();
    for target in &mut targets {
        target.has_other_file = is_free && target.group == MAIN_GROUP && target.file.is_some();
    }
    let examined = candidates.iter().filter(|one| targets.iter().any(|target| target.fails_like(one, world)));
    let groups: Vec<GroupId> = examined.map(|one| one.group).collect();
    let is_examined = |name: &str| world.group_named(name).is_some_and(|group| groups.contains(&group));

    let stored = rows.iter().filter(|row| !matches!(row.verdict, Verdict::Deleted | Verdict::LostUnacknowledged));
    let files = stored.filter(|row| row.verdict == Verdict::LostAcknowledged || !is_examined(&row.name));
    let mut omissions: Vec<Omission> = files.map(|row| Omission::File(row.name.clone())).collect();
    if settings.goals.iter().any(|goal| goal.is_inconsistency()) {
        let inconsistent = targets.iter().filter(|target| target.is_inconsistent);
        omissions.extend(inconsistent.map(|target| Omission::Cases(format!("further anomalies of {}", target.name))));
    }
    if settings.goals.iter().any(|goal| matches!(goal, SearchGoal::Outage | SearchGoal::Overload)) {
        let services = world.service_names().filter(|name| !is_examined(name));
        omissions.extend(services.map(|name| Omission::NamedService(name.to_owned())));
        // A lone instance or load balancer is back once its fault has ended, which is when outages are judged.
        if targets.iter().any(|target| target.file.is_none()) {
            omissions.push(Omission::Cases("outages during a fault".to_owned()));
        }
        omissions.extend(world.has_routed_service().then_some(Omission::Router));
        let is_hit = |server| targets.iter().any(|target| target.roles.members.contains(server));
        if !world.settings().coordinator_servers.iter().all(is_hit) {
            omissions.push(Omission::Cases("the servers that only run the coordinator".to_owned()));
        }
    }
    Ok((targets, omissions))
}

/// A file or service of each group. It writes a file if there is none.
fn candidates(
    session: &mut Session,
    rows: &[LedgerRow],
    settings: &SearchSettings,
    planned: &[(String, Placement)],
) -> Result<Vec<Target>, SearchError> {
    let judged = session.consistency().report;
    let has_diverged = |row: &LedgerRow| session.site_difference(row.file).is_some_and(|one| one.has_same_updates);
    let inconsistent = rows.iter().filter(|row| Anomaly::is_proved(&judged, &row.name) || has_diverged(row));
    let inconsistent: Vec<&String> = inconsistent.map(|row| &row.name).collect();
    let seeks_more = !settings.goals.iter().all(|goal| goal.is_inconsistency());
    let can_fail = |row: &LedgerRow| {
        row.verdict != Verdict::LostAcknowledged && (seeks_more || !inconsistent.contains(&&row.name))
    };

    let mut names = Vec::new();
    if let Some(name) = &settings.file {
        if rows.iter().any(|row| row.name == *name && !can_fail(row)) {
            return Err(SearchError::AlreadyFailed(name.clone()));
        }
        if session.world.group_named(name).is_none() {
            let Some((_, placement)) = planned.iter().find(|(planned, _)| planned == name) else {
                let known = rows.iter().map(|row| row.name.as_str()).chain(session.world.service_names());
                let known = known.chain(planned.first().map(|(name, _)| name.as_str())).next();
                return Err(SearchError::NoSuchFile(name.clone(), known.map(str::to_owned)));
            };
            create(session, name, *placement)?;
        }
        names.push(name.clone());
    } else {
        let world = &session.world;
        let mut files: Vec<&LedgerRow> =
            rows.iter().filter(|row| row.acknowledged.is_some() && can_fail(row)).collect();
        // No other file will ever use the group of a deleted adjustable file.
        files.retain(|row| row.verdict != Verdict::Deleted || wanted_copies(world, row.file).is_none());
        // A consistent file can show more kinds of failure.
        files.sort_by_key(|row| inconsistent.contains(&&row.name));
        let mut groups = Vec::new();
        let services = session.settings().services.iter().map(|service| &service.name);
        for name in files.iter().map(|row| &row.name).chain(services) {
            let group = world.group_named(name);
            if !groups.contains(&group) {
                names.push(name.clone());
                groups.push(group);
            }
        }
    }
    if names.is_empty() {
        let (name, placement) = new_file(session, planned);
        create(session, &name, placement)?;
        names.push(name);
    }
    let targets = names.into_iter().filter_map(|name| Target::new(&session.world, name));
    Ok(targets.map(|target| Target { is_inconsistent: inconsistent.contains(&&target.name), ..target }).collect())
}

/// A file that the plan would have written, or else one that is placed like the others.
fn new_file(session: &Session, planned: &[(String, Placement)]) -> (String, Placement) {
    let is_new = |name: &str| session.world.group_named(name).is_none();
    let factor = session.settings().clients.first().and_then(|client| client.replication_factor);
    let usual = factor.map_or(Placement::EveryServer, |factor| Placement::Ring { factor });
    let like_others = planned.first().map(|(_, placement)| *placement);
    let like_others = like_others.or(session.scenario().files.first().map(|(.., placement)| *placement));
    let numbered = |number| if number == 1 { NEW_FILE.to_owned() } else { format!("{number}-{NEW_FILE}") };
    let unused = (1..=usize::MAX).map(numbered).find(|name| is_new(name)).unwrap_or_default();
    planned.iter().find(|(name, _)| is_new(name)).cloned().unwrap_or((unused, like_others.unwrap_or(usual)))
}

/// Writes a new file, and waits for the response.
fn create(session: &mut Session, name: &str, placement: Placement) -> Result<(), SearchError> {
    let write = Command::Write { file: name.to_owned(), content: Content::new(b"The first version.\n"), placement };
    let written = session.apply(write).map_err(|error| SearchError::NoFile(error.to_string()))?;
    let limit = session.now() + client_timeout(session.settings().clients.first());
    let is_done =
        |kind: &EventKind| matches!(kind, EventKind::OperationDone { operation, .. } if Some(*operation) == written);
    session.run_until(limit, usize::MAX, is_done);
    let world = &session.world;
    if world.files().any(|file| world.file_name(file) == name) {
        return Ok(());
    }
    Err(SearchError::NoFile("no server takes a write now; search from an earlier moment".to_owned()))
}
