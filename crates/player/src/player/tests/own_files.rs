//! Nothing that the visitor wrote or uploaded changes, unless they asked for that or broke its servers.

use replicarium_engine::sim::{Content, ServerId};
use replicarium_engine::world::{Command, OutcomeView, View};
use replicarium_session::Session;
use replicarium_stage::words::short_name;
use replicarium_table::grid::request::Request;

use super::visitor::Visitor;
use crate::action::Action;
use crate::free_play::step::{Step, TableStep};
use crate::player::dialog::Sheet;
use crate::player::message::{FreePlayMessage, Message, RunMessage};

/// Each text of the random visitor begins with this, and is unique.
pub(super) const MARK: &str = "Mine ";

/// A command with which the visitor gave a text up. It counts only while the run has that command after the write.
#[derive(Clone)]
struct Consent {
    text: Content,
    command: Command,
}

#[derive(Clone, Default)]
pub(super) struct OwnFiles {
    consents: Vec<Consent>,
}

struct OwnWrite<'a> {
    index: usize,
    file: &'a str,
    text: &'a Content,
}

/// The visitor's last write of each file.
fn last_writes(session: &Session) -> Vec<OwnWrite<'_>> {
    let mut writes: Vec<OwnWrite<'_>> = Vec::new();
    for (index, timed) in session.commands()[..session.given()].iter().enumerate() {
        if let Command::Write { file, content, .. } = &timed.command
            && content.bytes().starts_with(MARK.as_bytes())
        {
            writes.retain(|write| write.file != file);
            writes.push(OwnWrite { index, file, text: content });
        }
    }
    writes
}

fn holders(view: &View, is_wanted: impl Fn(&Content) -> bool) -> Vec<ServerId> {
    let servers =
        view.servers.iter().filter(|server| server.copies.iter().any(|copy| copy.on_disk && is_wanted(&copy.content)));
    servers.map(|server| server.id).collect()
}

impl OwnFiles {
    /// Records what the visitor gives up by the message that they are about to send.
    pub(super) fn before(&mut self, visitor: &Visitor, message: &Message) {
        let Some(free_play) = visitor.player.mode().free_play() else { return };
        let view = free_play.session().view();
        for OwnWrite { file, text, .. } in last_writes(free_play.session()) {
            let holders = holders(&view, |content| content == text);
            let command = match (message, visitor.sheet()) {
                (
                    Message::Run(RunMessage::Act(Action::Give(command)))
                    | Message::Request(Request::Give(command))
                    | Message::FreePlay(FreePlayMessage::Follow(Step::Table(TableStep::Give(command)))),
                    _,
                ) => {
                    let gives_up = match command {
                        Command::Kill { server } => holders.iter().all(|holder| holder == server),
                        Command::Promote { server } => !holders.contains(server),
                        Command::Delete { file: deleted } => {
                            deleted == file
                                && (matches!(message, Message::Run(RunMessage::Act(_))) || holders.is_empty())
                        }
                        _ => false,
                    };
                    gives_up.then(|| command.clone())
                }
                (Message::Confirm, Some(Sheet::Restore(preview))) => {
                    let is_named =
                        preview.reverted.iter().chain(&preview.removed).any(|name| *name == short_name(file));
                    is_named.then(|| preview.command())
                }
                _ => None,
            };
            self.consents.extend(command.map(|command| Consent { text: text.clone(), command }));
        }
    }

    pub(super) fn check(&self, session: &Session) -> Result<(), String> {
        let view = session.view();
        for OwnWrite { index, file, text } in last_writes(session) {
            let since = &session.commands()[index..session.given()];
            let operation = view.operations.iter().rfind(|operation| operation.started == since[0].at);
            let Some(operation) = operation.filter(|operation| matches!(operation.outcome, OutcomeView::Ok { .. }))
            else {
                continue;
            };
            // Two changes that the visitor has sent at once may be applied in either order.
            let overlaps = view.operations.iter().any(|other| {
                other.file == operation.file
                    && other.id < operation.id
                    && other.ended.is_none_or(|ended| ended > operation.started)
                    && other.started >= session.commands()[0].at
            });
            let mut consents = self.consents.iter().filter(|consent| consent.text == *text);
            let is_given_up = consents.any(|consent| since.iter().any(|timed| timed.command == consent.command));
            let is_kept = view.servers.iter().flat_map(|server| &server.copies).any(|copy| copy.content == *text);
            if !is_kept && !is_given_up && !overlaps {
                return Err(format!("the visitor's text in {file} is gone"));
            }
        }
        Ok(())
    }
}
