//! Carries out the front page's *Back up* and *Restore* in the lab.

use replicarium_engine::world::CommandError;
use replicarium_session::Session;
use replicarium_table::backup::{opening, snapshot};
use replicarium_table::backup_task::{BackupDecision, BackupTask, decide};

use crate::act::{Act, Dialog};
use crate::effect::{Effect, Effects};
use crate::labels::sentence;

pub(crate) fn update(task: BackupTask, session: &Session, out: &mut Effects) {
    out.push(Effect::HideDialog);
    // The preview of a second restore would count the writes of the first as the user's.
    if session.world().is_restoring() {
        return out.error(sentence(&CommandError::Restoring.to_string()));
    }
    match opening(session) {
        Ok(None) => carry_out(decide(task, session), out),
        // A backup is a setting of the scenario, so the first one continues the run on a new branch.
        Ok(Some(opening)) => out.open("the run with a backup", opening, move |opened, out| {
            let decision = decide(task, &opened.session);
            if decision.is_ok() {
                out.start(opened.session);
            }
            carry_out(decision, out);
        }),
        Err(refusal) => out.error(refusal),
    }
}

fn carry_out(decision: Result<BackupDecision, String>, out: &mut Effects) {
    match decision {
        Ok(BackupDecision::Ask(question)) => out.send(Act::Open(Dialog::Backup(question))),
        Ok(BackupDecision::BackUp(session)) => out.push(Effect::SendAsUser(Act::Apply(snapshot(&session)))),
        Ok(BackupDecision::Restore(preview)) => out.push(Effect::SendAsUser(Act::Apply(preview.command()))),
        Err(refusal) => out.error(refusal),
    }
}
