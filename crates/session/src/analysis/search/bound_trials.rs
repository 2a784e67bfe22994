//! The schedules that leave a write on the fewest disks that its contract allows, and destroy just those.
//!
//! Such a loss takes a fault on every server of the file, in one order, so random schedules rarely find it. These
//! schedules keep to the search's kinds and limits, and don't count towards its number of schedules. The criteria of
//! exercises leave them out.
//!
//! A client can have its own `acks` setting. The search then writes through the client that waits for the fewest
//! replicas. If `policy.standbys` names the replicas whose acks count, the search destroys those.

use replicarium_engine::check::Oracle as _;
use replicarium_engine::sim::{NodeId, ServerId};
use replicarium_engine::world::{Command, Direction, World};

use super::bound::DiskBound;
use super::fault::InjectedFault;
use super::origin::Origin;
use super::role::Role;
use super::schedule::{Decision, Schedule, ScheduleEnd, ScheduledWait};
use super::settings::{SearchFault, SearchGoal};
use super::targets::Target;

/// The time for a new membership to reach the servers, after the timeouts have expired.
const MEMBERSHIP_UNITS: u64 = 4;

/// The running members, beginning with those whose acks a write can use: the leader, and then the in-sync replicas with
/// the named standbys first.
fn running_members(world: &World, target: &Target) -> Vec<ServerId> {
    let standbys = world.settings().policy.control.standbys;
    let status = world.group_status(target.group);
    let mut running = target.roles.members.clone();
    running.retain(|server| world.is_up(*server));
    running.sort_by_key(|server| {
        let is_replica = Some(*server) != target.roles.leader;
        let is_joining = status.as_ref().is_some_and(|status| status.joining.contains(server));
        let standbys_before = standbys.servers().take_while(|standby| standby != server).count();
        (is_replica, is_joining, standbys_before)
    });
    running
}

impl DiskBound {
    /// The schedules within the search's limits that leave a write on the fewest servers, and then destroy them.
    fn schedules(&self, origin: &Origin, index: usize) -> Vec<Schedule> {
        let target = &origin.targets[index];
        let members = &target.roles.members;
        let running = running_members(&origin.session.world, target);
        let Some((holders, others)) = running.split_at_checked(self.holders) else { return Vec::new() };
        if self.victims > origin.lost_disks || !origin.kinds.contains(&SearchFault::DiskLoss) {
            return Vec::new();
        }
        let role = |server: &ServerId| members.iter().position(|member| member == server).map(Role::Member);
        let inject = |servers: &[ServerId], fault: fn(Role) -> InjectedFault| -> Vec<Decision> {
            servers.iter().filter_map(role).map(fault).map(Decision::Inject).collect()
        };
        let mut isolations = Vec::new();
        if others.is_empty() || origin.kinds.contains(&SearchFault::Crash) {
            isolations.push(inject(others, InjectedFault::Crash));
        }
        if !others.is_empty() && origin.kinds.contains(&SearchFault::Partition) {
            // This is one fault for any number of servers, and leaves no spare one to take a copy.
            let outside = origin.session.world.servers().filter(|server| !holders.contains(server));
            let side = outside.map(NodeId::Server).collect();
            isolations.push(vec![Decision::Repeat(Command::Partition { side, direction: Direction::Both })]);
        }
        isolations.retain(|faults| faults.len() + self.victims <= origin.faults);

        let detection = origin.failover.as_micros().div_ceil(origin.unit.as_micros().max(1));
        let via = if target.has_leader { None } else { holders.first().and_then(role) };
        let write = Decision::Write(self.client, via);
        let until_missed = Decision::Wait(ScheduledWait::Units(detection + MEMBERSHIP_UNITS));
        // An in-sync set has to shrink first. Any other write is better made before the servers are missed.
        let prompt = if self.waits_for_all { until_missed.clone() } else { Decision::Wait(ScheduledWait::Units(0)) };
        // A leader may stop waiting for acks only after an earlier write has waited in vain.
        let preludes = [vec![prompt], vec![write.clone(), until_missed]];
        let schedule = |prelude: &[Decision], isolation: &[Decision]| {
            let mut decisions = [isolation, prelude, &[write.clone(), Decision::Wait(ScheduledWait::Answer)]].concat();
            decisions.extend(inject(holders, InjectedFault::Kill).into_iter().take(self.victims));
            let ending = ScheduleEnd::Watch(origin.session.now() + origin.failover + origin.settling);
            Schedule { target: index, decisions, ending }
        };
        let schedule = &schedule;
        preludes
            .iter()
            .flat_map(|prelude| isolations.iter().map(move |isolation| schedule(prelude, isolation)))
            .collect()
    }
}

/// The bound of a search, and its schedules that are left. The next one of each list is last.
#[derive(Default)]
pub(super) struct BoundTrials {
    /// The lowest bound of any target.
    pub bound: Option<DiskBound>,
    /// They precede the numbered schedules.
    pub opening: Vec<Schedule>,
    /// They end the search, because a design that promises nothing usually has a simpler failure.
    pub closing: Vec<Schedule>,
}

impl BoundTrials {
    pub(super) fn new(origin: &Origin) -> Self {
        let mut trials = Self::default();
        if !origin.runs_experiments || !origin.goals.contains(&SearchGoal::LostWrite) {
            return trials;
        }
        for (index, target) in origin.targets.iter().enumerate().rev() {
            let Some(bound) = target.bound(&origin.session.world) else { continue };
            let list = if bound.is_promised { &mut trials.opening } else { &mut trials.closing };
            list.extend(bound.schedules(origin, index).into_iter().rev());
            if trials.bound.as_ref().is_none_or(|lowest| bound.fatal_disks() <= lowest.fatal_disks()) {
                trials.bound = Some(bound);
            }
        }
        trials
    }
}
