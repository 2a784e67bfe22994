//! The panels beside the cluster, one for each backup and for each mechanism that the scenario lists under `show`.

mod backups;
mod durability;
mod faults;
mod hash_ring;
mod settings;
#[cfg(test)]
mod tests;
mod vectors;

use std::mem::discriminant;
use std::rc::Rc;

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{FileId, ServerId, Span};
use replicarium_engine::world::{EventKind, MAIN_GROUP, ServerStatus, View};
use replicarium_scenario::StagePart;
use replicarium_session::Session;

pub use self::backups::Backup;
use self::durability::CHART_SIZE;
pub use self::durability::Durability;
pub use self::faults::Faults;
pub(crate) use self::faults::{Fault, FaultKind};
pub use self::hash_ring::{HashRing, Holding, RingFile};
pub use self::settings::Settings;
pub use self::vectors::{Tally, Vectors};
use crate::words::short_name;

/// The height of a row of the timeline, and of a setting.
pub(crate) const ROW_HEIGHT: f64 = 16.0;

/// A panel.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Panel {
    /// The consistent-hash ring.
    HashRing(HashRing),
    /// The servers that serve reads under a lease, or did until it expired.
    Leases(Vec<Lease>),
    /// The fullest window; none while no server takes writes.
    Window(Option<Window>),
    /// The in-sync set.
    InSync(InSync),
    /// A backup.
    Backup(Backup),
    /// The version vectors of one file.
    Vectors(Vectors),
    /// The timeline of faults.
    Faults(Box<Faults>),
    /// The disks of the durability model.
    Durability(Durability),
    /// The chart of nines, as SVG.
    Chart(Rc<str>),
    /// The scenario's settings.
    Settings(Settings),
}

/// A read lease, as its holder's clock measures it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Lease {
    pub server: ServerId,
    pub left: Span,
    pub length: Span,
}

/// A server's updates in flight, and the writes that wait for room.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Window {
    pub server: ServerId,
    pub size: usize,
    pub in_flight: Vec<Update>,
    pub queued: Vec<Update>,
}

/// An update in a window. A queued one has no version yet.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Update {
    pub file: FileId,
    pub name: String,
    pub version: Option<Version>,
}

/// The servers of one group, inside and outside its in-sync set, each with whether it is running.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct InSync {
    /// The file whose group this is, if that is not the group of all servers.
    pub file: Option<String>,
    pub inside: Vec<(ServerId, bool)>,
    pub outside: Vec<(ServerId, bool)>,
}

impl Panel {
    /// The scenario's panels in its order, without those that its protocol and settings have no use for.
    pub(super) fn all(session: &Session, view: &View, before: &[Self]) -> Vec<Self> {
        let show = &session.presentation().show;
        let parts = show.iter().enumerate().filter(|(index, part)| !show[..*index].contains(part));
        let has_roles = session.description().has_leader();
        let panel = |(_, part): (usize, &StagePart)| match part {
            StagePart::HashRing => {
                let before =
                    before.iter().find_map(|one| if let Self::HashRing(ring) = one { Some(ring) } else { None });
                Some(Self::HashRing(HashRing::new(session, view, before)))
            }
            StagePart::Lease if has_roles => Some(Self::Leases(leases(session, view))),
            StagePart::Window if session.description().has_appointed_leader() => {
                Some(Self::Window(window(session, view)))
            }
            StagePart::InSyncSet if has_roles => Some(Self::InSync(in_sync(session, view))),
            StagePart::VersionVectors => Vectors::new(session, view).map(Self::Vectors),
            StagePart::Faults => {
                let before =
                    before.iter().find_map(|one| if let Self::Faults(own) = one { Some(&**own) } else { None });
                Some(Self::Faults(Box::new(Faults::new(session, view, before))))
            }
            StagePart::Durability => {
                Durability::new(session, view, before.iter().find_map(Self::durability)).map(Self::Durability)
            }
            StagePart::Settings => {
                let before = before.iter().find_map(|one| if let Self::Settings(own) = one { Some(own) } else { None });
                Settings::new(session, before).map(Self::Settings)
            }
            _ => None,
        };
        let backups = session.backups().into_iter().map(|backup| Self::Backup(Backup::new(session, &backup)));
        let mut all: Vec<Self> = backups.chain(parts.filter_map(panel)).collect();
        if !show.contains(&StagePart::VersionVectors) {
            // They stay after a conflict, so that the stage doesn't jump back and forth.
            let were_shown = before.iter().any(|panel| matches!(panel, Self::Vectors(_)));
            all.extend(
                Vectors::new(session, view).filter(|vectors| were_shown || vectors.has_conflict()).map(Self::Vectors),
            );
        }
        let chart = all.iter().find_map(Self::durability).map(|own| Self::Chart(Rc::clone(&own.chart)));
        all.extend(chart);
        // A panel that a failover empties stays, so that the servers keep their places.
        all.retain(|panel| !panel.is_empty() || before.iter().any(|shown| discriminant(shown) == discriminant(panel)));
        all
    }

    fn durability(&self) -> Option<&Durability> {
        if let Self::Durability(own) = self { Some(own) } else { None }
    }

    fn is_empty(&self) -> bool {
        match self {
            Self::Leases(all) => all.is_empty(),
            Self::Window(window) => window.is_none(),
            Self::Faults(faults) => faults.periods.is_empty() && faults.exposures.is_empty(),
            Self::Settings(settings) => settings.lines.is_empty(),
            _ => false,
        }
    }

    /// Its width and height before it is scaled.
    #[must_use]
    pub fn size(&self) -> (f64, f64) {
        match self {
            Self::HashRing(_) => (350.0, 256.0),
            Self::Vectors(vectors) => {
                (300.0, vectors.rows.iter().fold(30.0, |height, _| height + vectors.row_height()))
            }
            Self::Faults(faults) => (380.0, (0..faults.rows()).fold(37.0, |height, _| height + ROW_HEIGHT)),
            Self::Settings(settings) => (350.0, settings.lines.iter().fold(27.0, |height, _| height + ROW_HEIGHT)),
            Self::Durability(_) => (330.0, 94.0),
            Self::Chart(_) => (CHART_SIZE.0.into(), CHART_SIZE.1.into()),
            Self::Window(_) => (290.0, 92.0),
            Self::Leases(_) | Self::InSync(_) | Self::Backup(_) => (290.0, 72.0),
        }
    }

    /// Whether it gives away which server leads.
    pub(super) fn shows_roles(&self) -> bool {
        matches!(self, Self::Leases(_) | Self::Window(_))
    }
}

fn leases(session: &Session, view: &View) -> Vec<Lease> {
    let lease = |server: ServerId| {
        let lease = session.lease(server)?;
        Some(Lease { server, left: lease.end.since(session.clock(server)?), length: lease.end.since(lease.start) })
    };
    view.servers.iter().filter_map(|server| lease(server.id)).collect()
}

fn window(session: &Session, view: &View) -> Option<Window> {
    let windows = view.servers.iter().filter_map(|server| Some((server, session.window(server.id)?)));
    let (server, window) =
        windows.max_by_key(|(server, window)| (window.in_flight.len() + window.queued.len(), server.epoch))?;
    let update = |file, version| Update { file, name: short_name(session.file_name(file)), version };
    Some(Window {
        server: server.id,
        size: window.size,
        in_flight: window.in_flight.iter().map(|(file, version)| update(*file, Some(*version))).collect(),
        queued: window.queued.iter().map(|file| update(*file, None)).collect(),
    })
}

/// The set of the group whose file was used last.
fn in_sync(session: &Session, view: &View) -> InSync {
    let file = view.operations.last().map(|operation| operation.file);
    let copy = view.servers.iter().flat_map(|server| &server.copies).find(|copy| Some(copy.file) == file);
    let group = copy.and_then(|copy| view.coordinator.groups.iter().find(|group| group.id == copy.group));
    let group = group.filter(|group| group.id != MAIN_GROUP);
    // During an election the view still has the set of the last epoch.
    let id = group.map_or(MAIN_GROUP, |group| group.id);
    let announced = session.events().incidents().iter().rev().find_map(|event| match &event.kind {
        EventKind::InSyncChanged { group, servers } if *group == id => Some(servers),
        _ => None,
    });
    let decided = group.map_or(&view.coordinator.in_sync, |group| &group.in_sync);
    let members = if view.coordinator.electing { announced.unwrap_or(decided) } else { decided };
    let servers = view.servers.iter().map(|server| (server.id, server.status == ServerStatus::Up));
    let is_outside = |id: &ServerId| !members.contains(id) && group.is_none_or(|group| group.joining.contains(id));
    InSync {
        file: group.and(copy).map(|copy| short_name(&copy.name)),
        inside: servers.clone().filter(|(id, _)| members.contains(id)).collect(),
        outside: servers.filter(|(id, _)| is_outside(id)).collect(),
    }
}
