//! What the visitor has written in a story, and which messages would discard it.

use replicarium_engine::world::{Command, FileRequest};
use replicarium_stage::words::short_name;

use super::Story;
use crate::action::Action;
use crate::player::context::Context;
use crate::player::effect::{Effect, StoryRun};
use crate::player::message::{Message, Move, RunMessage, SearchMessage, StoryMessage};
use crate::source;

/// A write of the visitor's own text or file. A figure's *Write* sends a sample text, which is no loss.
pub(super) struct OwnWrite {
    /// Its name, as a sentence shows it.
    file: String,
    action: Action,
    command: Command,
}

fn own_file(action: &Action) -> Option<String> {
    match action {
        Action::WriteFile(file, _)
        | Action::Store(file, _)
        | Action::AtSite(_, FileRequest::Write { file, .. } | FileRequest::Edit { file, .. }) => Some(short_name(file)),
        _ => None,
    }
}

impl Story {
    /// The writes that are part of the present run.
    fn own_writes(&self) -> impl Iterator<Item = &OwnWrite> {
        let commands = self.run.session().commands();
        self.written.iter().filter(|write| commands.iter().any(|timed| timed.command == write.command))
    }

    /// Notes the action that was just carried out. The front page saves a run that has the visitor's files.
    pub(super) fn keep_own_files(&mut self, action: Action, context: &mut Context) {
        let session = self.run.session();
        if let Some((file, timed)) = own_file(&action).zip(session.commands().last()) {
            let command = timed.command.clone();
            // Each replay of an erasure code repeats the write of the visitor's file, which is saved already.
            let is_repeated = self.written.iter().any(|write| write.command == command);
            if is_repeated && self.own_file.as_ref() == Some(&action) {
                return;
            }
            self.written.push(OwnWrite { file, action, command });
        }
        let writes: Vec<Command> = self.own_writes().map(|write| write.command.clone()).collect();
        if context.options.is_front && !writes.is_empty() {
            // An action in the past discards later writes, which then only the saved run has.
            let is_new = self.saved_writes.is_empty() || self.saved_writes.iter().any(|saved| !writes.contains(saved));
            self.saved_writes = writes;
            let title = session.scenario().title.clone();
            context.effects.push(Effect::SaveStory(StoryRun { title, bytes: source::saved(session), is_new }));
        }
    }

    pub(super) fn find_discarded(&self, message: &Message) -> Vec<String> {
        // The file of an erasure code is written again in each replay, until the visitor chooses another.
        let exempt = match message {
            Message::Run(RunMessage::Replay) | Message::Story(StoryMessage::Vary(_) | StoryMessage::Set(_)) => {
                self.own_file.as_ref()
            }
            Message::Run(RunMessage::Uploaded(_)) if self.is_erasure_coded() => self.own_file.as_ref(),
            Message::Story(StoryMessage::Go(to)) if self.steps.is_some() && !matches!(to, Move::Leave) => None,
            Message::Search(SearchMessage::Watch(_) | SearchMessage::LeaveFailure) => None,
            _ => return Vec::new(),
        };
        // *Start over* asks only about typed text, because the visitor's computer still has any other file.
        let starts_over = matches!(message, Message::Run(RunMessage::Replay));
        let is_exempt =
            |action: &Action| Some(action) == exempt || (starts_over && matches!(action, Action::Store(..)));
        let mut files = Vec::new();
        for write in self.own_writes().filter(|write| !is_exempt(&write.action)) {
            if !files.contains(&write.file) {
                files.push(write.file.clone());
            }
        }
        files
    }
}
