//! The kinds of failure that a database is put through.

use replicarium_systems::Preset;

/// A kind of failure, which is one row of the answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum DatabaseFailure {
    /// The primary's process crashes, and restarts at once or much later.
    ProcessCrash,
    /// The primary loses its disk, and is replaced by an empty machine.
    PrimaryDestroyed,
    /// A replica loses its disk, and is replaced by an empty machine.
    ReplicaDestroyed,
    /// A network partition isolates the primary.
    Partition,
    /// All replicas are cut off for long, and then the primary is destroyed.
    LastCopyDestroyed,
    /// One replica is cut off for long, and is back just when the processes of all other servers crash.
    StaleReplica,
    /// All machines lose power at once.
    PowerCut,
    /// All machines lose their disks at once.
    AllDestroyed,
    /// A client deletes everything.
    Deletion,
    /// Whatever appoints the primary is down for long.
    CoordinatorDown,
    /// The primary's zone is destroyed, with everything in it.
    ZoneDestroyed,
}

impl DatabaseFailure {
    /// All kinds, in the order of the rows.
    pub const ALL: &[Self] = &[
        Self::ProcessCrash,
        Self::PrimaryDestroyed,
        Self::ReplicaDestroyed,
        Self::Partition,
        Self::LastCopyDestroyed,
        Self::StaleReplica,
        Self::CoordinatorDown,
        Self::PowerCut,
        Self::ZoneDestroyed,
        Self::AllDestroyed,
        Self::Deletion,
    ];

    /// Its name on the command line and in JSON.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::ProcessCrash => "process-crash",
            Self::PrimaryDestroyed => "primary-destroyed",
            Self::ReplicaDestroyed => "replica-destroyed",
            Self::Partition => "partition",
            Self::LastCopyDestroyed => "last-copy-destroyed",
            Self::StaleReplica => "stale-replica",
            Self::PowerCut => "power-cut",
            Self::AllDestroyed => "all-destroyed",
            Self::Deletion => "deletion",
            Self::CoordinatorDown => "coordinator-down",
            Self::ZoneDestroyed => "zone-destroyed",
        }
    }

    /// Whether only a backup can help.
    #[must_use]
    pub const fn needs_backup(self) -> bool {
        matches!(self, Self::AllDestroyed | Self::Deletion)
    }

    /// Whether it destroys the machine that several servers share.
    pub(super) fn destroys_all_servers(self, preset: &Preset) -> bool {
        let destroys_one = matches!(
            self,
            Self::PrimaryDestroyed | Self::ReplicaDestroyed | Self::LastCopyDestroyed | Self::ZoneDestroyed
        );
        destroys_one && preset.is_on_one_machine && preset.servers.len() > 1
    }

    /// Whether it hits only one machine or its network link.
    pub(super) fn is_single(self, preset: &Preset) -> bool {
        match self {
            Self::ProcessCrash | Self::PrimaryDestroyed | Self::ReplicaDestroyed | Self::Partition => true,
            Self::PowerCut => preset.servers.len() == 1 || preset.is_on_one_machine,
            _ => false,
        }
    }

    /// Whether the primary's whole machine becomes unreachable while other machines keep running.
    #[must_use]
    pub fn takes_primary_machine(self) -> bool {
        matches!(self, Self::PrimaryDestroyed | Self::Partition | Self::LastCopyDestroyed | Self::ZoneDestroyed)
    }

    /// 0 for the failure of one part, 1 for rarer ones, and 2 for those that only a backup survives.
    pub(super) fn rarity(self) -> u8 {
        match self {
            Self::ProcessCrash | Self::PrimaryDestroyed | Self::ReplicaDestroyed | Self::PowerCut => 0,
            _ => 1 + u8::from(self.needs_backup()),
        }
    }

    pub(super) fn applies_to(self, preset: &Preset) -> bool {
        let is_replicated = preset.servers.len() > 1;
        match self {
            Self::ProcessCrash | Self::PrimaryDestroyed | Self::PowerCut | Self::Deletion => true,
            Self::ReplicaDestroyed => is_replicated && !preset.words.leader.is_empty(),
            Self::StaleReplica => Self::ReplicaDestroyed.applies_to(preset) && !preset.is_failover_manual,
            Self::Partition | Self::LastCopyDestroyed | Self::ZoneDestroyed | Self::AllDestroyed => is_replicated,
            Self::CoordinatorDown => {
                Self::StaleReplica.applies_to(preset) && preset.voters.is_none() && !preset.words.coordinator.is_empty()
            }
        }
    }

    /// Where the real system can do worse in this failure than the model, in a sentence or not at all.
    pub(super) fn caveat(self, preset: &Preset, has_loss: bool) -> &'static str {
        let fails_over = match self {
            Self::ProcessCrash | Self::PowerCut => !preset.is_failover_manual,
            _ => self.takes_primary_machine(),
        };
        match self {
            _ if fails_over && !has_loss && preset.servers.len() > 1 => preset.failover_caveat,
            Self::LastCopyDestroyed | Self::StaleReplica => preset.lag_caveat,
            _ => "",
        }
    }

    /// What happens, as a clause in the system's words.
    pub(super) fn clause(self, preset: &Preset) -> String {
        let words = &preset.words;
        let servers = preset.servers.len();
        let follower = words.follower;
        let has_leader = !words.leader.is_empty();
        let is_shared = preset.is_on_one_machine && servers > 1;
        let victim = if has_leader { format!("the {}", words.leader) } else { format!("a {}", words.server) };
        match self {
            Self::ProcessCrash => format!("{victim}'s process crashes"),
            Self::PrimaryDestroyed if is_shared => "the shared machine is destroyed".to_owned(),
            Self::PrimaryDestroyed if servers == 1 => "the machine is destroyed".to_owned(),
            Self::PrimaryDestroyed => format!("{victim}'s machine is destroyed"),
            Self::ReplicaDestroyed => format!("a {follower}'s machine is destroyed"),
            Self::Partition if preset.is_failover_manual => {
                format!("{victim} is cut off, and a {follower} is promoted")
            }
            Self::Partition => format!("the network cuts {victim} off"),
            Self::LastCopyDestroyed => format!("{victim} is cut off from the others, then destroyed"),
            Self::StaleReplica if preset.voters > Some(servers) => {
                format!("all with data crash except a {follower} that was cut off")
            }
            Self::StaleReplica => format!("all crash except a {follower} that was cut off"),
            Self::PowerCut if servers == 1 || is_shared => "the machine loses power".to_owned(),
            Self::PowerCut => "all machines lose power".to_owned(),
            Self::CoordinatorDown if words.coordinator == "DCS" => "the DCS is down".to_owned(),
            Self::CoordinatorDown => format!("all {}s are down", words.coordinator),
            Self::ZoneDestroyed if preset.zones == 1 => "the only zone is destroyed".to_owned(),
            Self::ZoneDestroyed if has_leader => format!("{victim}'s zone, one of {}, is destroyed", preset.zones),
            Self::ZoneDestroyed => format!("one of {} zones is destroyed", preset.zones),
            Self::AllDestroyed => "all machines are destroyed".to_owned(),
            Self::Deletion => "someone deletes the data".to_owned(),
        }
    }
}
