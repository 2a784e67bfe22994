//! Changes a file's copies, or offers a rerun where they are fixed.

use replicarium_engine::replication::GroupPlacement;
use replicarium_engine::world::{Command, CommandError, CopyCount};
use replicarium_session::BranchError;
use replicarium_stage::scene::focus::has_adjustable_files;
use replicarium_stage::words::list;

use super::Playground;
use crate::act::{Act, PolicyAct, RestartAct};
use crate::copies::{NewFile, rerun};
use crate::labels;

impl Playground {
    /// Makes a new file adjustable where the scenario's files are. Elsewhere it has to share their log and their window.
    pub(super) fn adapt_new_file(&self, command: &mut Command) {
        if self.locked().is_empty()
            && has_adjustable_files(self.session().scenario())
            && let Some(new) = NewFile::of(command)
            && self.scene.live.ledger.rows.iter().all(|row| row.name != new.name)
        {
            *new.placement = new.placement.adjustable();
        }
    }

    /// Applies a command that gives a file this many copies.
    pub(super) fn set_copies(&mut self, command: Command, file: &str, copies: CopyCount) {
        if copies == CopyCount::Exactly(0) {
            return self
                .notify(format!("A file needs at least one copy. To remove the last one, delete {file}."), true);
        }
        match self.try_give(|runs| runs.apply(command).map(|begun| vec![begun])) {
            Ok(()) => self.confirm_copies(file, copies),
            Err(BranchError::Command(CommandError::NotAdjustable(_))) => {
                self.offer_rerun(
                    format!("In this scenario, the copies of {file} were fixed when it was created."),
                    file,
                    copies,
                );
            }
            Err(BranchError::Command(CommandError::FixedMembers(_))) => {
                let reason =
                    format!("The protocol of {file} has no leader that could add or remove a copy while it runs.");
                self.offer_rerun(reason, file, copies);
            }
            // It begins with the file's name, which keeps its case.
            Err(BranchError::Command(error @ CommandError::TooFewCopies { .. })) => {
                self.offer_policy(format!("{error}."));
            }
            Err(error) => self.notify(labels::sentence(&error.to_string()), true),
        }
    }

    fn confirm_copies(&mut self, file: &str, copies: CopyCount) {
        let row = self.scene.live.ledger.rows.iter().find(|row| row.name == file);
        let placement = row.and_then(|row| self.session().describe(row.file)).map(|file| file.placement);
        let Some(GroupPlacement::Adjustable(mut servers)) = placement else { return };
        if matches!(copies, CopyCount::Exactly(count) if usize::from(count) > servers.len()) {
            let text = format!("{file} should have {copies}, but no other running server is free.");
            return self.offer(text, false, "Add a server", || Act::Apply(Command::AddServer { zone: None }));
        }
        servers.sort_unstable();
        let advice = if self.playing { "" } else { " Play or step to see what happens." };
        self.notify(format!("{file} now belongs on {}.{advice}", list(&servers, 5, "servers")), false);
    }

    fn offer_rerun(&mut self, reason: String, file: &str, copies: CopyCount) {
        if !self.locked().is_empty() {
            self.notify(reason, true);
        } else if rerun::with_copies(self.session(), file, copies).is_some() {
            let file = file.to_owned();
            self.offer(reason, true, &format!("Rerun with {copies}"), move || {
                Act::Restart(RestartAct::WithCopies(file.clone(), copies))
            });
        } else {
            self.offer_policy(format!("{reason} A rerun with {copies} needs other settings."));
        }
    }

    fn offer_policy(&mut self, text: String) {
        self.offer(text, true, "Open the policy", || Act::Policy(PolicyAct::Open));
    }

    pub(super) fn rerun_with_copies(&mut self, file: &str, copies: CopyCount) {
        let Some(opening) = rerun::with_copies(self.session(), file, copies) else { return };
        let change = format!("{copies} for {file}");
        self.open_run(&format!("the scenario with {change}"), opening, move |page, opened| {
            let actions = match (opened.given, opened.refused) {
                (0, 0) => String::new(),
                (_, 0) => " Your actions will be replayed at the same times.".to_owned(),
                (_, refused) => format!(" {refused} of your actions can't be replayed."),
            };
            page.start(opened.session);
            page.notify(format!("Restarted the run with {change}.{actions}"), false);
        });
    }
}
