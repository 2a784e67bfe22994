//! Decides whether a claim about what is left of a file is true.

use replicarium_engine::check::{self, Oracle as _};
use replicarium_engine::replication::{Copy, Describe as _, EntryKind, Held, Version};
use replicarium_engine::sim::{CoordinatorId, FileId, NodeId, ServerId};
use replicarium_engine::world::{Command, EventKind, ServerStatus, World};
use replicarium_table::caption::StoryClaim;

use super::evidence::{Acknowledged, Log, disks, distinct, experiment, read, recovered};
use super::judge::Judge;

impl Judge<'_> {
    pub(super) fn holds_of_file(&self, claim: &StoryClaim) -> bool {
        let on_disks = |file| disks(&self.world, file);
        match *claim {
            StoryClaim::RunningCopies { file, ref servers } => {
                let (certain, possible) = self.up_to_date(file, true);
                certain.iter().all(|one| servers.contains(one)) && servers.iter().all(|one| possible.contains(one))
            }
            StoryClaim::RunningCount { file, count, is_exact } => {
                let (certain, possible) = self.up_to_date(file, true);
                count <= self.pieces(file, &possible) && (!is_exact || count >= self.pieces(file, &certain))
            }
            StoryClaim::OnlyCopy(file) => on_disks(file).len() == 1,
            StoryClaim::NoCopyLeft(file) => on_disks(file).is_empty(),
            StoryClaim::HadOnlyCopy { file: id, server: only } => {
                let writers = self.log.kinds().filter_map(|kind| match *kind {
                    EventKind::UpdateOnDisk { server, file, .. } if file == id => Some(server),
                    _ => None,
                });
                distinct(writers) == [only]
            }
            StoryClaim::CorruptShards { file, count } => {
                let is_corrupt = |held: &Held<'_>| held.committed().iter().any(Copy::is_corrupt);
                on_disks(file).iter().filter(|(_, held)| is_corrupt(held)).count() == count
            }
            StoryClaim::NoIntactCopy(file) => self.up_to_date(file, false).0.is_empty(),
            StoryClaim::NotLost(file) => self.is_kept(file, None) || self.is_in_log(file),
            StoryClaim::Unavailable(file) => !self.is_readable_at_once(file),
            StoryClaim::Lost { file, version } => self.is_lost(file, version),
            StoryClaim::Undeleted(file) => {
                let deletion = self.log.acknowledged(file).into_iter().rfind(|write| write.deletes);
                let began = |copy: &Copy| self.log.start_of(copy.write.operation).map(|(place, ..)| place);
                let is_back =
                    |copy: &Copy| copy.content.is_some() && deletion.is_some_and(|one| began(copy) < Some(one.ended));
                self.copies(file, None).iter().any(|(_, copy)| is_back(copy))
            }
            StoryClaim::SitesAgree(file) => {
                let running = self.world.servers().filter(|server| self.log.is_up(*server));
                distinct(running.map(|site| self.contents(file, site))).len() == 1
            }
            StoryClaim::Ledger(file, ref claim) => self.holds_of_ledger(file, claim),
            _ => panic!("there is no check for {claim:?}"),
        }
    }

    fn holds_of_ledger(&self, file: FileId, claim: &check::Claim) -> bool {
        let mut running = self.world.servers().filter(|server| self.log.is_up(*server));
        match *claim {
            check::Claim::Shards { left, all } => {
                let (certain, possible) = self.up_to_date(file, false);
                all == self.design.members && (certain.len()..=possible.len()).contains(&left)
            }
            check::Claim::InTransit(ref servers) => {
                let on_disks = self.up_to_date(file, false).0;
                let is_split = disks(&self.world, file).iter().any(|(_, held)| held.shard().is_some());
                self.pieces(file, &on_disks) < if is_split { self.design.read } else { 1 }
                    && servers.iter().all(|server| self.log.status(*server) != ServerStatus::Killed)
            }
            check::Claim::Lacks(server) => !self.up_to_date(file, false).0.contains(&server),
            check::Claim::Holders(ref servers) => {
                let group = self.world.group_of(file).expect("a group");
                let newest = self.log.newest(file);
                let has_it = |server: &ServerId| {
                    let held = self.world.held_on_disk(*server, group, file);
                    let in_memory = self.world.copy_in_memory(*server, group, file);
                    held.all().iter().chain(in_memory).any(|copy| is_recent(copy, newest))
                };
                servers.iter().all(has_it)
            }
            check::Claim::Differ(difference) => {
                let [one, other] = difference.sites.map(|site| self.contents(file, site));
                one != other
            }
            check::Claim::ShardsNeeded(count) => count == self.design.read,
            check::Claim::SurvivesOneFailure => running.all(|server| self.is_readable_without(file, server, false)),
            check::Claim::CouldBlock => running.any(|server| !self.is_readable_without(file, server, true)),
            check::Claim::CouldLose => self.world.servers().any(|server| !self.is_kept(file, Some(server))),
            _ => panic!("there is no check for {claim:?}"),
        }
    }

    /// The different values of a file on a site's disk.
    fn contents(&self, file: FileId, site: ServerId) -> Vec<Vec<u8>> {
        let held = self.world.held_on_disk(site, self.world.group_of(file).expect("a group"), file);
        distinct(held.all().iter().filter_map(|copy| Some(copy.content.as_ref()?.bytes().to_vec())))
    }

    /// The servers that certainly have an up-to-date copy or shard, and those that may.
    ///
    /// They differ where the events don't say whether a later, unacknowledged write has replaced the acknowledged one.
    fn up_to_date(&self, file: FileId, only_running: bool) -> (Vec<ServerId>, Vec<ServerId>) {
        let all = disks(&self.world, file);
        let newest = self.log.newest(file);
        let mut stored = all.iter().flat_map(|(_, held)| held.all());
        let has_later = stored.any(|copy| is_recent(copy, newest) && newest.is_none_or(|newest| !newest.made(copy)));
        // Only the shards of one version count.
        let is_certain = |held: Held<'_>| self.is_complete(file, held.all()) && !(held.shard().is_some() && has_later);
        let is_possible = |held: Held<'_>| held.all().iter().any(|copy| is_recent(copy, newest));
        let servers = |keep: &dyn Fn(Held<'_>) -> bool| {
            let kept = all.iter().filter(|(server, held)| keep(*held) && (!only_running || self.log.is_up(*server)));
            kept.map(|(server, _)| *server).collect()
        };
        (servers(&is_certain), servers(&is_possible))
    }

    /// How many copies these servers have, or how many different shards.
    fn pieces(&self, file: FileId, servers: &[ServerId]) -> usize {
        let held = disks(&self.world, file).into_iter().filter(|(server, _)| servers.contains(server));
        distinct(held.map(|(server, held)| held.shard().map_or(server.0, |(index, _)| u16::from(index)))).len()
    }

    /// Every copy and shard on a disk or in memory, without those of one server. A shard comes with its index.
    fn copies(&self, file: FileId, without: Option<ServerId>) -> Vec<(Option<u8>, &Copy)> {
        let Some(group) = self.world.group_of(file) else { return Vec::new() };
        let is_split = self.world.description(group).splits_files();
        let of_server = |server| {
            let held = self.world.held_on_disk(server, group, file);
            let in_memory = if is_split {
                [None, None]
            } else {
                [self.world.copy_in_memory(server, group, file), self.world.copy_shown(server, group, file)]
            };
            let in_memory = in_memory.into_iter().flatten();
            held.all().iter().chain(in_memory).map(move |copy| (held.shard().map(|(index, _)| index), copy))
        };
        self.world.servers().filter(|server| Some(*server) != without).flat_map(of_server).collect()
    }

    /// Shards count only if there are enough of one write, and that write was acknowledged or is committed on a disk.
    fn is_kept(&self, file: FileId, without: Option<ServerId>) -> bool {
        let newest = self.log.newest(file);
        let mut copies = self.copies(file, without);
        copies.retain(|(_, copy)| is_recent(copy, newest));
        let is_committed = |copy: &Copy| {
            let mut left = disks(&self.world, file).into_iter().filter(|(server, _)| Some(*server) != without);
            newest.is_some_and(|newest| newest.made(copy))
                || left.any(|(_, held)| held.committed().iter().any(|other| other.revision() == copy.revision()))
        };
        copies.iter().any(|(index, copy)| {
            let same = copies.iter().filter(|(_, other)| other.revision() == copy.revision());
            index.is_none() || (distinct(same.map(|(index, _)| *index)).len() >= self.design.read && is_committed(copy))
        })
    }

    /// Whether a replicated log has the entry from which a server with checksums repairs its copy.
    fn is_in_log(&self, id: FileId) -> bool {
        let newest = self.log.newest(id).map(|write| write.version);
        let view = self.world.group_of(id).and_then(|group| self.world.consensus_view_of(group));
        let mut entries = view.into_iter().flat_map(|view| view.servers).flat_map(|server| server.log);
        self.world.policy().checksums
            && entries.any(|entry| matches!(entry.kind, EntryKind::Update { file, version, .. } if (file, Some(version)) == (id, newest)))
    }

    /// Whether `is_valid` accepts what any client's read returns, given the world after the read.
    fn is_readable(world: &World, file: FileId, limit_ms: u64, is_valid: impl Fn(&World, &[Copy]) -> bool) -> bool {
        let group = world.group_of(file).filter(|group| world.description(*group).waits_for_quorums());
        let members = group.map_or_default(|group| world.fixed_members(group));
        let vias: Vec<Option<ServerId>> = members.into_iter().map(Some).chain([None]).collect();
        world.clients().flat_map(|client| vias.iter().map(move |via| (client, *via))).any(|by| {
            let mut world = experiment(world);
            read(&mut world, file, by, limit_ms).is_some_and(|found| is_valid(&world, &found))
        })
    }

    /// Whether these copies certainly hold all that was acknowledged: the newest write, and any that may be its sibling.
    fn is_complete(&self, file: FileId, copies: &[Copy]) -> bool {
        let all = disks(&self.world, file);
        let has = |write: &Acknowledged| copies.iter().any(|copy| write.made(copy));
        let has_siblings = all.iter().any(|(_, held)| matches!(held, Held::Siblings(_)));
        let is_covered = |write: &Acknowledged| has(write) || self.is_replaced(file, write);
        self.log.newest(file).is_some_and(|newest| {
            // Two attempts of one write can get the same version from different leaders.
            let attempts = all.iter().flat_map(|(_, held)| held.all()).filter(|copy| newest.made(copy));
            has(&newest)
                && distinct(attempts.map(Copy::revision)).len() <= 1
                && (!has_siblings || self.log.acknowledged(file).iter().all(is_covered))
        })
    }

    /// A read that has to wait for a failover, a commit, a change of members or a repair doesn't count.
    fn is_readable_at_once(&self, file: FileId) -> bool {
        let is_recovery = |kind: &EventKind| {
            matches!(
                kind,
                EventKind::BecamePrimary { .. }
                    | EventKind::Promoted { .. }
                    | EventKind::Committed { .. }
                    | EventKind::EntryOnDisk { .. }
                    | EventKind::UpdateOnDisk { .. }
                    | EventKind::UpdateApplied { .. }
                    | EventKind::FullCopyTaken { .. }
                    | EventKind::InSyncChanged { .. }
                    | EventKind::RotRepaired { .. }
            )
        };
        let mut world = experiment(&self.world);
        // An appointed leader answers reads alone, so it can be kept as it is now by cutting it off from its peers.
        if world.group_of(file).is_some_and(|group| world.is_appointed(group)) {
            for first in self.world.servers().map(NodeId::Server) {
                for second in self.world.servers().map(NodeId::Server).chain([NodeId::Coordinator(CoordinatorId(1))]) {
                    let _ = world.apply(Command::CutLink { first, second });
                }
            }
        }
        Self::is_readable(&world, file, 60, |world, found| {
            self.is_complete(file, found) && !Log(world.fresh_events()).kinds().any(is_recovery)
        })
    }

    /// With `is_at_once`, a read that a rebuilt shard has made possible doesn't count.
    fn is_readable_without(&self, file: FileId, server: ServerId, is_at_once: bool) -> bool {
        let mut world = experiment(&self.world);
        let newest = self.log.newest(file);
        let intact = |world: &World| {
            disks(world, file).iter().filter(|(_, held)| held.all().iter().any(|copy| is_recent(copy, newest))).count()
        };
        world.apply(Command::Crash { server }).expect("the server is running");
        Self::is_readable(&world, file, 700, |after, found| {
            found.iter().any(|copy| is_recent(copy, newest)) && !(is_at_once && intact(after) > intact(&self.world))
        })
    }

    /// Whether the same client's next change replaced a write, with no other change between them and no fault before.
    fn is_replaced(&self, file: FileId, write: &Acknowledged) -> bool {
        let is_upheaval = |kind: &EventKind| {
            matches!(
                kind,
                EventKind::ServerKilled { .. }
                    | EventKind::ServerCrashed { .. }
                    | EventKind::ServerRemoved { .. }
                    | EventKind::DiskWiped { .. }
                    | EventKind::CopyRotted { .. }
                    | EventKind::ClockSkewed { .. }
                    | EventKind::Promoted { .. }
            )
        };
        let done = self.log.acknowledged(file);
        done.iter().any(|later| {
            let is_rival = |other: &Acknowledged| {
                ![write.operation, later.operation].contains(&other.operation)
                    && other.ended > write.began
                    && other.began < later.ended
            };
            later.client == write.client
                && later.began > write.ended
                && later.version > write.version
                && !done.iter().any(is_rival)
                && !Log(&self.log.0[..later.ended]).kinds().skip(self.opening).any(is_upheaval)
        })
    }

    /// Whether an acknowledged write was not replaced in good order, and is not read even after every repair.
    fn is_lost(&self, file: FileId, version: Option<Version>) -> bool {
        let mut world = recovered(&self.world);
        let client = world.clients().next().expect("a client");
        let found = read(&mut world, file, (client, None), 1_000).unwrap_or_default();
        let expiry = self.log.kinds().rposition(|kind| matches!(kind, EventKind::Protocol { fact, .. } if fact.forgets_deletion() && fact.file() == Some(file)));
        let held_at_expiry = |id| {
            Log(&self.log.0[..expiry?]).kinds().rev().find_map(|kind| match *kind {
                EventKind::UpdateOnDisk { server, file: of, version, .. } if (server, of) == (id, file) => {
                    Some(version)
                }
                _ => None,
            })
        };
        let was_dropped = |version| {
            self.log.kinds().any(|kind| matches!(kind, EventKind::Protocol { fact, .. } if fact.discards() == Some(version) && fact.file() == Some(file)))
        };
        let has_older_value = |version| {
            self.copies(file, None).iter().any(|(_, copy)| copy.content.is_some() && copy.version < version)
                || self.world.servers().filter_map(held_at_expiry).any(|held| held < version)
        };
        let has_returned = |write: &Acknowledged| {
            if write.deletes { has_older_value(write.version) } else { was_dropped(write.version) }
        };
        self.log.acknowledged(file).iter().any(|write| {
            // Once a tombstone has expired, a value that it had replaced or outranked can return. That undoes the deletion.
            let is_undone = expiry.is_some() && self.log.acknowledged(file).iter().any(|other| other.deletes);
            // A small read quorum can still find a write that the other servers have dropped.
            let is_found = found.iter().any(|copy| write.made(copy)) && !was_dropped(write.version);
            let is_gone = !is_found && !self.is_replaced(file, write);
            version.is_none_or(|version| version == write.version) && (is_gone || (is_undone && has_returned(write)))
        })
    }
}

/// Whether a copy is intact, and is of the acknowledged write or of one that may have replaced it.
fn is_recent(copy: &Copy, newest: Option<Acknowledged>) -> bool {
    !copy.is_corrupt() && newest.is_none_or(|newest| newest.made(copy) || copy.version > newest.version)
}
