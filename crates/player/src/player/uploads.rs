//! Gives a file from the visitor's computer a valid name, and asks before it replaces another.

use replicarium_stage::words::short_name;

use super::Player;
use super::dialog::{Dialog, Sheet};
use super::message::{RunMessage, Upload};
use super::response::{Outcome, Response};
use super::story::Story;
use crate::dropped::{free_name, is_taken, valid_name};

impl Upload {
    pub(super) fn make_name_valid(&mut self) {
        let name = valid_name(&self.name);
        if name != self.name {
            let earlier = self.notice.take().map_or_default(|text| text + " ");
            self.notice = Some(format!("{earlier}The name of {} was shortened.", short_name(&self.name)));
            self.name = name;
        }
    }
}

impl Player {
    pub(super) fn would_overwrite(&self, upload: &Upload) -> bool {
        // An erasure code starts again with each file.
        !self.mode.story().is_some_and(Story::is_erasure_coded)
            && self.mode.session().is_some_and(|session| is_taken(&upload.name, &session.view()))
    }

    /// The files of one drop arrive one by one, and share the question.
    pub(super) fn ask_to_overwrite(&mut self, upload: Upload) -> Response {
        let mut uploads = self.take_uploads();
        uploads.push(upload);
        Response::Show(Dialog::Sheet(Sheet::Overwrite(uploads)))
    }

    pub(super) fn overwrite(&mut self, uploads: Vec<Upload>) -> Outcome {
        for upload in uploads {
            self.update_run(RunMessage::Uploaded(upload))?;
        }
        Ok(Response::Acted)
    }

    pub(super) fn keep_both(&mut self) -> Outcome {
        for mut upload in self.take_uploads() {
            if let Some(session) = self.mode.session() {
                upload.name = free_name(&upload.name, &session.view());
            }
            self.update_run(RunMessage::Uploaded(upload))?;
        }
        Ok(Response::Acted)
    }

    fn take_uploads(&mut self) -> Vec<Upload> {
        match self.dialog.take() {
            Some(Dialog::Sheet(Sheet::Overwrite(uploads))) => uploads,
            _ => Vec::new(),
        }
    }
}
