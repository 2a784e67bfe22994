//! Takes the place of the browser: one tab with the editor and the lab, and its storage.

use replicarium_course::{Exercise, Manuscript};
use replicarium_engine::sim::Span;
use replicarium_scenario::{Scenario, command_from_text};
use replicarium_session::Session;

use crate::editor::edit::{Edit, Input, Requirement};
use crate::editor::history::History;
use crate::editor::import::LabRun;
use crate::editor::state::{EditorState, Effect, Message};
use crate::editor::storage::StoredDraft;

pub(super) struct Teacher {
    pub(super) editor: EditorState,
    pub(super) lab: Session,
    pub(super) stored: Option<StoredDraft>,
}

/// A run that is paused at 0.5 s, like the one with which the lab opens.
pub(super) fn paused_run(slug: &str) -> Session {
    let mut session = Session::new(Scenario::by_slug(slug).unwrap(), 61);
    play(&mut session, 500);
    session
}

pub(super) fn play(session: &mut Session, milliseconds: u64) {
    session.advance(session.now() + Span::from_millis(milliseconds));
}

/// Returns whether the cluster has accepted the command.
pub(super) fn give(session: &mut Session, command: &str) -> bool {
    session.apply(command_from_text(command, 1).unwrap()).is_ok()
}

impl Teacher {
    pub(super) fn new(slug: &str) -> Self {
        let lab = paused_run(slug);
        Self { editor: EditorState::new(None, LabRun::new(&lab), Vec::new()), lab, stored: None }
    }

    /// A copy of the tab, whose background jobs haven't run.
    pub(super) fn fork(&self) -> Self {
        let editor = EditorState::new(Some(self.editor.history.clone()), LabRun::new(&self.lab), Vec::new());
        Self { editor, lab: self.lab.clone(), stored: self.stored.clone() }
    }

    /// Presses a control, and waits for the editor. Returns the text of the download, if there is one.
    pub(super) fn press(&mut self, message: Message) -> Option<String> {
        self.editor.update(message);
        self.wait()
    }

    fn wait(&mut self) -> Option<String> {
        let mut download = None;
        loop {
            while self.editor.is_working() {
                self.editor.work_on();
            }
            if self.editor.effects.is_empty() {
                return download;
            }
            for effect in core::mem::take(&mut self.editor.effects) {
                match effect {
                    Effect::StoreDraft => self.stored = Some(StoredDraft::new(self.editor.draft())),
                    Effect::AwaitPause => self.editor.update(Message::Paused),
                    Effect::Download { text, .. } => download = Some(text),
                    Effect::StoreHistory | Effect::FocusFindings => {}
                }
            }
        }
    }

    /// Leaves the editor, and comes back.
    pub(super) fn visit_lab(&mut self, act: impl FnOnce(&mut Session)) {
        act(&mut self.lab);
        self.enter(self.stored.is_some().then(|| self.editor.history.clone()));
    }

    /// Opens the editor in a new tab, which has only what the browser stores.
    pub(super) fn reopen(&mut self) {
        self.enter(self.stored.as_ref().map(|stored| History::new(stored.open().expect("the stored draft opens"))));
    }

    fn enter(&mut self, history: Option<History>) {
        self.editor = EditorState::new(history, LabRun::new(&self.lab), Vec::new());
        self.wait();
    }

    pub(super) fn type_in(&mut self, input: Input, text: &str) {
        self.press(Message::Edit(Edit::Type(input, text.to_owned())));
    }

    pub(super) fn write(&mut self, path: &str, text: &str) {
        self.type_in(Input::Line(path.to_owned()), text);
    }

    pub(super) fn write_texts(&mut self) {
        for path in ["title", "summary", "goal", "text"] {
            self.editor.update(Message::Edit(Edit::Type(Input::Line(path.to_owned()), "A text".to_owned())));
        }
        self.wait();
    }

    pub(super) fn suggestions(&self) -> Vec<Message> {
        let add = |condition: &replicarium_scenario::Condition| {
            let requirement = Requirement::Condition(Some(condition.clone()));
            Message::Edit(Edit::AddCriterion { title: condition.says(), requirement })
        };
        self.editor.suggestions().into_iter().map(add).collect()
    }

    pub(super) fn manuscript(&self) -> &Manuscript {
        &self.editor.draft().manuscript
    }

    pub(super) fn file(&self) -> String {
        self.manuscript().text()
    }

    /// The downloaded learners' copy, or the reason that the editor shows instead.
    pub(super) fn save_copy(&mut self) -> Result<Exercise, String> {
        let text = self.press(Message::SaveCopy).ok_or_else(|| self.editor.copy_notice.clone().unwrap().text)?;
        Ok(Exercise::parse(&self.editor.draft().copy_file(), &text).expect("the saved copy opens"))
    }
}
