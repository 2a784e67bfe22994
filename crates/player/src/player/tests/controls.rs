//! The controls that are on the screen at one frame. The views draw the same lists.

use replicarium_engine::sim::Content;
use replicarium_engine::world::Command;
use replicarium_table::grid::Grid;
use replicarium_table::grid::request::Request;

use super::visitor::Visitor;
use crate::action::Action;
use crate::player::dialog::Dialog;
use crate::player::free_play::attack_controls;
use crate::player::message::{Control, FreePlayMessage, Message, RunMessage, SearchMessage, Upload};

/// What the visitor would enter in any field.
pub(super) struct Entry {
    pub(super) name: String,
    pub(super) content: Content,
    /// A place on the timeline.
    pub(super) share: f64,
}

fn control(id: &'static str, message: impl Into<Message>) -> Control {
    Control::new(id, "", message)
}

fn give(id: &'static str, command: Command) -> Control {
    control(id, RunMessage::Act(Action::Give(command)))
}

pub(super) fn on_screen(visitor: &Visitor, entry: &Entry) -> Vec<Control> {
    let player = &visitor.player;
    let grid = &player.mode().table().expect("the front page shows a table").grid;
    if let Some(dialog) = player.dialog() {
        let mut controls = dialog_controls(dialog, grid, entry);
        controls.push(control("close", Message::Close));
        return controls;
    }
    let mut controls: Vec<Control> = grid.requests().into_iter().map(table_control).collect();
    let upload = Upload { name: entry.name.clone(), content: entry.content.clone(), notice: None };
    controls.push(control("picture", RunMessage::Uploaded(upload)));
    controls.extend(player.mode().can_undo().then(|| control("undo", RunMessage::Undo)));
    controls.extend(player.mode().can_redo().then(|| control("redo", RunMessage::Redo)));
    let free_play = visitor.free_play();
    controls.extend(attack_controls(free_play));
    let offer = visitor.advice().offer.clone();
    controls.extend(offer.map(|offer| Control::new("offer", &offer.label, FreePlayMessage::Follow(offer.step))));
    controls.extend(free_play.picture().has_hints().then(|| control("guide-hint", FreePlayMessage::Hint)));
    controls.extend(visitor.topic().number().map(|_| control("guide-step", FreePlayMessage::ShowSteps)));
    controls.extend(visitor.topic().number().map(|_| control("guide-skip", FreePlayMessage::SkipGuide)));
    controls.extend(
        grid.rows
            .iter()
            .filter(|row| row.backup.is_some())
            .map(|row| control("backup", Message::PreviewRestore(Some(row.file)))),
    );
    controls.extend([
        control("write", Message::NewFile),
        control("compare-acks", FreePlayMessage::CompareAcks),
        control("back-up", Message::BackUp),
        control("search", SearchMessage::Begin),
        control("play", RunMessage::Play(!player.is_playing())),
        control("timeline", RunMessage::Seek(entry.share)),
        control("replay", RunMessage::Replay),
        control("caption", RunMessage::Captioned(free_play.session().now())),
    ]);
    controls
}

fn table_control(request: Request) -> Control {
    let id = match request {
        Request::Give(Command::AddServer { .. }) => "add",
        Request::Give(Command::SetCopies { .. }) | Request::Explain(_) => "copies",
        Request::Give(Command::SetPolicy { .. }) => "rule",
        Request::Give(ref command) if command.service().is_some() => "service",
        Request::Give(_) => "server",
        Request::OpenCopy(..) => "copy",
        Request::OpenMenu(_) => "menu",
        Request::Redesign(_) => "redesign",
    };
    Control::new(id, &format!("{request:?}"), Message::Request(request))
}

fn dialog_controls(dialog: &Dialog, grid: &Grid, entry: &Entry) -> Vec<Control> {
    let write =
        |name: &str| control("file-write", RunMessage::Act(Action::WriteFile(name.to_owned(), entry.content.clone())));
    match dialog {
        Dialog::NewFile => vec![write(&entry.name)],
        Dialog::Copy(server, file) => {
            let row = grid.rows.iter().find(|row| row.file == *file).expect("the file has a row");
            let mut controls = vec![
                write(&row.name),
                control("file-read", RunMessage::Act(Action::ReadFile(row.name.clone()))),
                give("file-delete", Command::Delete { file: row.name.clone() }),
            ];
            controls.extend(row.drop_from(*server).map(|command| give("copy-remove", command)));
            controls
        }
        Dialog::Menu(server) => {
            let menu = grid.column(*server).expect("the server has a column").menu;
            let possible = menu.basic_items().filter(|item| item.is_possible);
            possible.map(|item| give(item.label, item.action.command(*server))).collect()
        }
        Dialog::Sheet(sheet) => sheet.controls(),
        Dialog::Search(_) | Dialog::Report(_) | Dialog::Why(_) => Vec::new(),
    }
}
