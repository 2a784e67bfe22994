//! Several commands that count as one action.

use replicarium_engine::sim::OperationId;
use replicarium_engine::world::Command;

use super::{Begun, BranchError, Branches, sanitize_name};

impl Branches {
    /// Applies several commands as one named action, which a single undo reverts. Commands that are invalid in the
    /// current state are skipped. Returns what each applied command started; only the first can start a branch.
    ///
    /// # Errors
    ///
    /// If no command can be applied, returns the first command's error and changes nothing.
    pub fn apply_all(&mut self, commands: Vec<Command>, name: &str) -> Result<Vec<Begun>, BranchError> {
        let mut commands = commands.into_iter();
        let mut refusal = None;
        let first =
            commands.find_map(|command| self.apply(command).map_err(|error| _ = refusal.get_or_insert(error)).ok());
        let Some(first) = first else { return refusal.map_or(Ok(Vec::new()), Err) };
        let begun = |operation: Option<OperationId>| Begun { operation, branch: None };
        let rest = commands.filter_map(|command| self.session.apply(command).ok().map(begun));
        let all = [first].into_iter().chain(rest).collect();
        let name = sanitize_name(name);
        let unused = self.unused_name(&name);
        if let Some(branch) = self.list.iter_mut().find(|branch| Some(branch.id) == first.branch) {
            branch.name = unused;
        }
        self.history.relabel(name);
        Ok(all)
    }
}
