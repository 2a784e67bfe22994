//! Tests a change of a running cluster in short steps: it makes the change, repeats the attack, and judges the result.

use std::ops::ControlFlow;

use replicarium_engine::sim::{FileId, ServerId, Span, Time};

use super::running::{Goal, RunningCluster, existing_files};
use super::{Fix, Requirements, serving};
use crate::analysis::write_probe::refuses_writes;
use crate::session::Session;

/// Long enough for new servers to get their copies, and for a loss to show.
const SETTLING: Span = Span::from_millis(3_000);
/// One step simulates at most this long.
const STEP: Span = Span::from_millis(100);

/// What is left of a test.
enum Task {
    WaitUntil(Time),
    /// The change is complete, and the attack begins.
    KeepChanged,
    /// The index of one of the attack's commands.
    Attack(usize),
    JudgeAttack,
    /// The service must also survive this kill alone.
    Kill(ServerId),
}

/// The test of one candidate.
pub(crate) struct RunningTest {
    /// The files that must take writes afterwards.
    changed_files: Vec<FileId>,
    session: Session,
    /// The cluster with the changes, before the attack.
    changed: Session,
    /// The next one is last.
    tasks: Vec<Task>,
}

impl RunningTest {
    /// None if the changes can't be made.
    pub fn new(cluster: &RunningCluster, fix: &Fix) -> Option<Self> {
        let mut session = cluster.session.clone();
        for command in fix.commands(&cluster.session)? {
            session.apply(command).ok()?;
        }
        let start = session.now() + SETTLING;
        let mut tasks = vec![Task::WaitUntil(start), Task::KeepChanged];
        let mut end = start;
        for (index, timed) in cluster.attack.iter().enumerate() {
            end = start + timed.at.since(Time::ZERO);
            tasks.extend([Task::WaitUntil(end), Task::Attack(index)]);
        }
        // A service's verdict waits for the failover itself, and for no replacement.
        if matches!(cluster.goal, Goal::Writes(_)) {
            tasks.push(Task::WaitUntil(end + SETTLING));
        }
        tasks.push(Task::JudgeAttack);
        tasks.reverse();
        let has_rule = fix.changes().iter().any(|change| change.rule().is_some());
        let changed_files = if has_rule { existing_files(&cluster.session) } else { cluster.lost_files() };
        Some(Self { changed_files, changed: session.clone(), session, tasks })
    }

    /// Ends with the changed cluster if that has passed the test.
    pub fn step(&mut self, cluster: &RunningCluster, requirements: &Requirements) -> ControlFlow<Option<Session>> {
        let Some(task) = self.tasks.pop() else { return ControlFlow::Break(Some(self.changed.clone())) };
        if self.passes(&task, cluster, requirements) { ControlFlow::Continue(()) } else { ControlFlow::Break(None) }
    }

    fn passes(&mut self, task: &Task, cluster: &RunningCluster, requirements: &Requirements) -> bool {
        match (task, &cluster.goal) {
            (Task::WaitUntil(until), _) => {
                let next = (self.session.now() + STEP).min(*until);
                self.session.advance(next);
                if next < *until {
                    self.tasks.push(Task::WaitUntil(*until));
                }
                self.session.check_room().is_ok()
            }
            (Task::KeepChanged, _) => {
                self.changed = self.session.clone();
                requirements.are_met(&self.changed.world)
            }
            // A refused command would make a survival meaningless.
            (Task::Attack(index), _) => self.session.apply(cluster.attack[*index].command.clone()).is_ok(),
            (Task::JudgeAttack, Goal::Writes(_)) => self.has_lost_nothing() && self.takes_writes(),
            (Task::JudgeAttack, Goal::Calls(name)) => {
                self.tasks.extend(self.changed.world.servers_of_service(name).into_iter().map(Task::Kill));
                serving(&self.session.world, name).is_some()
            }
            (Task::Kill(server), Goal::Calls(name)) => self.changed.world.single_point(name, *server).is_none(),
            (Task::Kill(_), Goal::Writes(_)) => unreachable!("only a service is tested with further kills"),
        }
    }

    fn has_lost_nothing(&self) -> bool {
        let is_known =
            |file| self.session.lost_writes(file).iter().all(|lost| self.changed.lost_writes(file).contains(lost));
        existing_files(&self.changed).into_iter().all(is_known)
    }

    /// Whether the changed files take writes while a server is down.
    fn takes_writes(&self) -> bool {
        let world = self.changed.copy_of_world();
        let is_available = |file: FileId| !refuses_writes(&world, &world.ledger_row(file), 1);
        self.changed_files.iter().copied().all(is_available)
    }
}
