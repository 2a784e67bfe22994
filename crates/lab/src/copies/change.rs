//! Reports on a change of a file's copies, and offers a rerun where they are fixed.

use replicarium_engine::replication::GroupPlacement;
use replicarium_engine::world::{Command, CommandError, CopyCount, View};
use replicarium_session::{BranchError, Session};
use replicarium_stage::words::list;

use super::{NewFile, are_adjustable, rerun};
use crate::act::{Act, PolicyAct, RestartAct};
use crate::effect::{Effects, Toast};
use crate::labels;

/// Makes a new file adjustable where the scenario's files are. Elsewhere it has to share their log and their window.
pub(crate) fn adapt_new_file(command: &mut Command, session: &Session, view: &View) {
    if are_adjustable(session)
        && let Some(new) = NewFile::from_command(command)
        && view.ledger.rows.iter().all(|row| row.name != new.name)
    {
        *new.placement = new.placement.adjustable();
    }
}

pub(crate) struct CopyChange {
    file: String,
    copies: CopyCount,
}

impl CopyChange {
    pub(crate) fn from_command(command: &Command) -> Option<Self> {
        let Command::SetCopies { file, copies, .. } = command else { return None };
        Some(Self { file: file.clone(), copies: *copies })
    }

    pub(crate) fn refusal(&self) -> Option<String> {
        (self.copies == CopyCount::Exactly(0))
            .then(|| format!("A file needs at least one copy. To remove the last one, delete {}.", self.file))
    }

    pub(crate) fn confirm(self, session: &Session, view: &View, is_playing: bool, out: &mut Effects) {
        let Self { file, copies } = self;
        let row = view.ledger.rows.iter().find(|row| row.name == file);
        let placement = row.and_then(|row| session.describe(row.file)).map(|file| file.placement);
        let Some(GroupPlacement::Adjustable(mut servers)) = placement else { return };
        if matches!(copies, CopyCount::Exactly(count) if usize::from(count) > servers.len()) {
            let text = format!("{file} should have {copies}, but no other running server is free.");
            return out.offer(Toast::info(text), "Add a server", || Act::Apply(Command::AddServer { zone: None }));
        }
        servers.sort_unstable();
        let advice = if is_playing { "" } else { " Play or step to see what happens." };
        out.info(format!("{file} now belongs on {}.{advice}", list(&servers, 5, "servers")));
    }

    pub(crate) fn explain(self, error: BranchError, session: &Session, is_exercise: bool, out: &mut Effects) {
        let Self { file, copies } = self;
        let reason = match error {
            BranchError::Command(CommandError::NotAdjustable(_)) => {
                format!("In this scenario, the copies of {file} were fixed when it was created.")
            }
            BranchError::Command(CommandError::FixedMembers(_)) => {
                format!("The protocol of {file} has no leader that could add or remove a copy while it runs.")
            }
            // It begins with the file's name, which keeps its case.
            BranchError::Command(error @ CommandError::TooFewCopies { .. }) => {
                return offer_policy(format!("{error}."), out);
            }
            error => return out.error(labels::sentence(&error.to_string())),
        };
        if is_exercise {
            out.error(reason);
        } else if rerun::with_copies(session, &file, copies).is_some() {
            let restart = move || Act::Restart(RestartAct::WithCopies(file.clone(), copies));
            out.offer(Toast::error(reason), &format!("Rerun with {copies}"), restart);
        } else {
            offer_policy(format!("{reason} A rerun with {copies} needs other settings."), out);
        }
    }
}

fn offer_policy(text: String, out: &mut Effects) {
    out.offer(Toast::error(text), "Open the settings", || Act::Policy(PolicyAct::Open));
}
