//! A user's runs, with undo and redo. An action in the past forks a branch and keeps the original future. Changing the
//! scenario, its settings or the seed starts a new run alongside the others.
//!
//! Only the current run is a live [`Session`]. The others are stored as their inputs: scenario, seed and commands.

mod batch;
mod branch;
mod history;
mod label;
mod packed;
mod stored;
#[cfg(test)]
mod tests;
mod turn;

use std::sync::Arc;

pub use branch::{Branch, BranchId, Fork};
pub use label::label as command_label;
use replicarium_engine::sim::OperationId;
use replicarium_engine::text;
use replicarium_engine::world::{Command, CommandError};
pub use stored::StoredBranches;
pub use turn::Turn;

use self::history::History;
use super::{Opening, Run, Session, StoredError};

/// The maximum number of branches.
pub const BRANCHES_LIMIT: usize = 100;
/// The maximum length of a branch name, in characters.
/// It has room for a fix with several changes.
const NAME_LIMIT_CHARACTERS: usize = 200;

/// Why an operation on branches failed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BranchError {
    /// The command is invalid in the current state.
    #[error(transparent)]
    Command(#[from] CommandError),
    /// The limit on branches has been reached.
    #[error("the limit is {BRANCHES_LIMIT} branches; delete one first")]
    TooMany,
    /// The branch was deleted or never existed.
    #[error("there is no such branch")]
    Unknown,
    /// The current branch can't be deleted.
    #[error("you can't delete the current branch; switch to another one first")]
    Current,
    /// The name is empty.
    #[error("a branch needs a name")]
    NoName,
    /// The stored run can't be replayed.
    #[error(transparent)]
    Stored(#[from] StoredError),
    /// The opened session no longer matches the target run.
    #[error("the run changed in the meantime, so this action was cancelled")]
    Meanwhile,
}

/// What a command started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Begun {
    /// The client operation, if the command started one.
    pub operation: Option<OperationId>,
    /// The new branch, if the command was applied in the past or with [`Branches::apply_aside`].
    pub branch: Option<BranchId>,
}

/// All of a user's runs, one of which is current.
#[derive(Clone, Debug)]
pub struct Branches {
    session: Session,
    /// In order of creation. The current branch's entry may be stale; `list()` refreshes it.
    list: Vec<Branch>,
    current: BranchId,
    next: u32,
    history: History,
}

impl Branches {
    /// Starts with a single named run.
    #[must_use]
    pub fn new(session: Session, name: &str) -> Self {
        let first = BranchId(0);
        let branch =
            Branch { id: first, name: sanitize_name(name), fork: Fork::Root, run: Run::from_session(&session) };
        Self { session, list: vec![branch], current: first, next: 1, history: History::default() }
    }

    /// The current run.
    #[must_use]
    pub fn session(&self) -> &Session {
        &self.session
    }

    /// The current run, for advancing and seeking. Use [`Self::apply`] for commands, so that no future is overwritten.
    pub fn session_mut(&mut self) -> &mut Session {
        &mut self.session
    }

    /// Whether the user has done nothing worth saving yet.
    #[must_use]
    pub fn is_untouched(&self) -> bool {
        self.list.len() == 1 && self.session.commands().is_empty() && self.undo_label().is_none()
    }

    /// The ID of the current branch.
    #[must_use]
    pub fn current(&self) -> BranchId {
        self.current
    }

    /// All branches, in order of creation.
    #[must_use]
    pub fn list(&self) -> Vec<Branch> {
        let mut list = self.list.clone();
        if let Some(own) = list.iter_mut().find(|branch| branch.id == self.current) {
            own.run = Run::from_session(&self.session);
        }
        list
    }

    /// The branches that share the current branch's root, in order of creation.
    #[must_use]
    pub fn family(&self) -> Vec<Branch> {
        let root = self.root_of(self.current);
        self.list().into_iter().filter(|branch| self.root_of(branch.id) == root).collect()
    }

    /// Applies a command now. In the past, this forks a branch named after the command and keeps the original future.
    ///
    /// # Errors
    ///
    /// If the command is invalid in the current state or the branch limit is reached. Nothing changes in that case.
    pub fn apply(&mut self, command: Command) -> Result<Begun, BranchError> {
        let is_past = self.session.now() < self.session.end() || self.session.is_followed_by_commands();
        if is_past {
            return self.apply_aside(command);
        }
        let before = self.snapshot();
        let label = self.session.named(label::label(&command));
        let operation = self.session.apply(command)?;
        self.history.record(label, before);
        Ok(Begun { operation, branch: None })
    }

    /// Applies a command on a new branch. The original run stays unchanged, even if it has no future to preserve.
    ///
    /// # Errors
    ///
    /// If the command is invalid in the current state or the branch limit is reached. Nothing changes in that case.
    pub fn apply_aside(&mut self, command: Command) -> Result<Begun, BranchError> {
        let label = self.session.named(label::label(&command));
        self.check_room()?;
        let before = self.snapshot();
        let fork = Fork::At { branch: self.current, at: self.session.now() };
        let operation = self.session.apply(command)?;
        self.list.clone_from(&before.list);
        let id = self.add(self.unused_name(&label), fork);
        self.current = id;
        self.history.record(label, before);
        Ok(Begun { operation, branch: Some(id) })
    }

    /// Adds a run and switches to it. Another scenario becomes a new root. The same scenario with another setting or
    /// seed, or a failure that a search found in it, becomes a child of the current branch.
    ///
    /// # Errors
    ///
    /// If the branch limit is reached.
    pub fn begin(&mut self, session: Session, name: &str) -> Result<BranchId, BranchError> {
        self.check_room()?;
        let before = self.snapshot();
        let is_same_scenario = [&self.session.scenario().slug, &self.session.scenario().failure_slug()]
            .contains(&&session.scenario().slug);
        let fork = if is_same_scenario { Fork::Anew { branch: self.current } } else { Fork::Root };
        self.list.clone_from(&before.list);
        self.session = session;
        let name = sanitize_name(name);
        let id = self.add(self.unused_name(&name), fork);
        self.current = id;
        self.history.record(name, before);
        Ok(id)
    }

    /// Switches to another branch, at the time where the user left it.
    ///
    /// # Errors
    ///
    /// If there is no such branch, or its stored run can't be replayed.
    pub fn switch(&mut self, to: BranchId) -> Result<(), BranchError> {
        self.switch_to(to, None)
    }

    fn switch_to(&mut self, to: BranchId, opened: Option<Session>) -> Result<(), BranchError> {
        if to == self.current {
            return Ok(());
        }
        let run = self.find(to)?.run.clone();
        let before = self.snapshot();
        self.activate(&run, opened)?;
        self.list.clone_from(&before.list);
        self.current = to;
        let name = self.find(to)?.name.clone();
        self.history.record(format!("switch to {name}"), before);
        Ok(())
    }

    /// Renames a branch.
    ///
    /// # Errors
    ///
    /// If there is no such branch, or the name is empty.
    pub fn rename(&mut self, id: BranchId, name: &str) -> Result<(), BranchError> {
        let name = sanitize_name(name);
        if name.is_empty() {
            return Err(BranchError::NoName);
        }
        let before = self.snapshot();
        let found = self.list.iter_mut().find(|branch| branch.id == id).ok_or(BranchError::Unknown)?;
        let label = format!("rename {}", found.name);
        found.name = name;
        self.history.record(label, before);
        Ok(())
    }

    /// Deletes a branch. Its children are kept and reparented.
    ///
    /// # Errors
    ///
    /// If there is no such branch, or it is the current one.
    pub fn delete(&mut self, id: BranchId) -> Result<(), BranchError> {
        if id == self.current {
            return Err(BranchError::Current);
        }
        let deleted = self.find(id)?.clone();
        let before = self.snapshot();
        self.list.retain(|branch| branch.id != id);
        let successor = self.list.iter().find(|branch| branch.fork.parent() == Some(id)).map(|branch| branch.id);
        for branch in &mut self.list {
            if branch.fork.parent() == Some(id) {
                branch.fork = branch.fork.reparented(&deleted, successor.filter(|successor| *successor != branch.id));
            }
        }
        self.history.record(format!("delete {}", deleted.name), before);
        Ok(())
    }

    /// What [`Self::undo`] would undo.
    #[must_use]
    pub fn undo_label(&self) -> Option<&str> {
        self.history.undo_label()
    }

    /// What [`Self::redo`] would redo.
    #[must_use]
    pub fn redo_label(&self) -> Option<&str> {
        self.history.redo_label()
    }

    /// Undoes the last action, returns to the time of that action, and returns its label.
    ///
    /// # Errors
    ///
    /// If the stored run can't be replayed. Nothing changes in that case.
    pub fn undo(&mut self) -> Result<Option<String>, BranchError> {
        self.undo_with(None)
    }

    fn undo_with(&mut self, opened: Option<Session>) -> Result<Option<String>, BranchError> {
        let now = self.snapshot();
        let Some(step) = self.history.last_done() else { return Ok(None) };
        self.restore(&step.before, opened)?;
        self.history.undone(now);
        Ok(Some(step.label))
    }

    /// Redoes the last undone action and returns its label.
    ///
    /// # Errors
    ///
    /// If the stored run can't be replayed. Nothing changes in that case.
    pub fn redo(&mut self) -> Result<Option<String>, BranchError> {
        self.redo_with(None)
    }

    fn redo_with(&mut self, opened: Option<Session>) -> Result<Option<String>, BranchError> {
        let now = self.snapshot();
        let Some(step) = self.history.last_undone() else { return Ok(None) };
        self.restore(&step.before, opened)?;
        self.history.redone(now);
        Ok(Some(step.label))
    }

    fn restore(&mut self, to: &history::Snapshot, opened: Option<Session>) -> Result<(), BranchError> {
        self.activate(to.run()?, opened)?;
        self.list.clone_from(&to.list);
        self.current = to.current;
        Ok(())
    }

    /// Makes a run the current one. It uses `opened` if given, and otherwise replays the run synchronously. If scenario
    /// and seed are the same, it replays only the part that differs.
    fn activate(&mut self, run: &Arc<Run>, opened: Option<Session>) -> Result<(), BranchError> {
        if let Some(session) = opened {
            if !run.is_open_in(&session) {
                return Err(BranchError::Meanwhile);
            }
            self.session = session;
        } else if self.has_same_inputs(run) {
            self.session.retrace(&run.commands, run.now, run.end);
            self.session.seek_to_command(run.given);
        } else {
            let opened = Opening::from_run(run, Some(run.now)).finish::<StoredError>()?;
            self.session = opened.session;
        }
        Ok(())
    }

    /// Whether the run can reuse the current session's common prefix.
    fn has_same_inputs(&self, run: &Run) -> bool {
        run.is_validated && run.scenario == *self.session.scenario() && run.seed == self.session.seed()
    }

    fn find(&self, id: BranchId) -> Result<&Branch, BranchError> {
        self.list.iter().find(|branch| branch.id == id).ok_or(BranchError::Unknown)
    }

    fn root_of(&self, id: BranchId) -> BranchId {
        let mut at = id;
        // A parent is older than its children, so this loop terminates.
        while let Some(parent) = self.find(at).ok().and_then(|branch| branch.fork.parent()) {
            at = parent;
        }
        at
    }

    fn check_room(&self) -> Result<(), BranchError> {
        if self.list.len() < BRANCHES_LIMIT { Ok(()) } else { Err(BranchError::TooMany) }
    }

    /// The state of all branches, with the current run up to date.
    fn snapshot(&self) -> history::Snapshot {
        history::Snapshot { list: self.list(), current: self.current }
    }

    fn add(&mut self, name: String, fork: Fork) -> BranchId {
        let id = BranchId(self.next);
        self.next += 1;
        self.list.push(Branch { id, name, fork, run: Run::from_session(&self.session) });
        id
    }

    /// The name, with the lowest number appended that makes it unique, if it is taken.
    fn unused_name(&self, name: &str) -> String {
        let is_used = |name: &str| self.list.iter().any(|branch| branch.name == name);
        if !is_used(name) {
            return name.to_owned();
        }
        let numbered = (2..=BRANCHES_LIMIT + 1).map(|number| format!("{name} ({number})"));
        numbered.into_iter().find(|numbered| !is_used(numbered)).unwrap_or_else(|| name.to_owned())
    }

    /// The up-to-date run of a branch.
    ///
    /// # Errors
    ///
    /// If there is no such branch.
    pub fn run(&self, id: BranchId) -> Result<Arc<Run>, BranchError> {
        if id == self.current {
            return Ok(Run::from_session(&self.session));
        }
        self.find(id).map(|branch| Arc::clone(&branch.run))
    }
}

/// Collapses whitespace, strips invisible and bidirectional control characters, and truncates to the length limit.
fn sanitize_name(name: &str) -> String {
    let harmless: String = name.chars().filter(|letter| letter.is_whitespace() || text::is_harmless(*letter)).collect();
    let words: Vec<&str> = harmless.split_whitespace().collect();
    words.join(" ").chars().take(NAME_LIMIT_CHARACTERS).collect()
}
