//! The form in which a visitor writes a file, or looks at one of its copies. The lab uses it too.

use gloo::file::Blob;
use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::{DataType, Property};
use replicarium_engine::sim::{Content, FileId, ServerId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, FILE_NAME_LIMIT, FileRequest, Placement, ReadFrom, View};
use replicarium_session::Session;
use replicarium_stage::export::download;
use replicarium_table::grid::Grid;
use replicarium_table::grid::row::{CellState, Status};
use web_sys::{HtmlElement, HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use super::file_draft::{self, Fields};
use crate::action::{Action, new_file};
use crate::dropped::SCALED_SUFFIX;
use crate::parts::part;
use crate::player::mode::Mode;

/// A bigger text can be downloaded, but not edited.
const EDITABLE_BYTES: usize = 20_000;

/// The length of the preview of a file that is too long to edit.
const PREVIEW_BYTES: usize = 2_000;

/// Draws the form for a server's copy, or for a new file.
pub(super) type Form = fn(&Mode, Option<(ServerId, FileId)>, Callback<Action>) -> Html;

part!(pub(super) FORM: Form in file = |mode, copy, act| {
    Opened::in_player(mode, copy).map_or_default(|opened| html! { <FileForm {opened} {act} /> })
});

/// The properties of a [`FileForm`].
#[derive(PartialEq, Properties)]
pub struct Props {
    /// The file. A later value leaves the fields alone, since the user may be typing.
    pub opened: Opened,
    /// Draws further fields for the file with this name.
    #[prop_or_default]
    pub fields: Option<Callback<String, Html>>,
    /// Gets what the user has chosen to do.
    pub act: Callback<Action>,
}

/// The file as it was when the form opened.
#[derive(Clone, Default, PartialEq)]
pub struct Opened {
    name: String,
    /// None if the server has no whole copy.
    content: Option<Content>,
    /// The text to start from. None if the copy can't be edited.
    text: Option<String>,
    /// The files that a write would replace.
    existing: Vec<String>,
    /// What is known about the copy and the file. None unless the form is about one copy.
    state: Option<String>,
    /// The site that takes the requests, and the file's data type there.
    site: Option<(ServerId, Option<DataType>)>,
    can_delete: bool,
    /// Why no further file can be created.
    no_room: Option<String>,
    /// The command that takes this copy away.
    removal: Option<Command>,
}

impl Opened {
    /// A write that starts with this name and text.
    #[must_use]
    pub fn write(name: String, text: String, view: &View) -> Self {
        let rows = view.ledger.rows.iter().filter(|row| row.verdict != Verdict::Deleted);
        Self { name, text: Some(text), existing: rows.map(|row| row.name.clone()).collect(), ..Self::default() }
    }

    /// A write that proposes a text, and a name that no file has.
    #[must_use]
    pub fn new_file(session: &Session, view: &View) -> Self {
        Self { name: new_file(view), ..Self::next_write(session, view) }
    }

    /// A copy in the lab's table.
    #[must_use]
    pub fn copy(session: &Session, view: &View, server: ServerId, file: FileId) -> Self {
        Self::new(session, view, Some(&Grid::new(session, view)), server, file)
    }

    fn in_player(mode: &Mode, copy: Option<(ServerId, FileId)>) -> Option<Self> {
        let session = mode.session()?;
        let view = &session.view();
        let grid = mode.free_play().map(|_| Grid::new(session, view));
        // Where a story is about one file, a visitor's write goes to that file.
        let has_one_file =
            mode.story().is_some_and(|story| story.run().scene().protocol.has(Property::AnyMemberServes));
        let opened = match copy {
            Some((server, file)) => Self::new(session, view, grid.as_ref(), server, file),
            None if has_one_file => Self::next_write(session, view),
            None => Self::new_file(session, view),
        };
        let new_file = Action::WriteFile(String::new(), Content::new(&[])).command(session, view);
        Some(Self { no_room: grid.and_then(|grid| grid.limit(&new_file)), ..opened })
    }

    /// Why a new file can't have this name. The form says so before it closes, which would lose the text.
    fn refusal(&self, name: &str, exists: bool) -> Option<String> {
        let length = name.chars().count();
        if exists || self.state.is_some() {
            None
        } else if length > FILE_NAME_LIMIT {
            Some(format!("The name has {length} characters. Shorten it to {FILE_NAME_LIMIT}."))
        } else if name.contains(char::is_control) {
            Some("A name can't have tabs or other control characters.".to_owned())
        } else {
            self.no_room.clone()
        }
    }

    fn next_write(session: &Session, view: &View) -> Self {
        match Action::Write.command(session, view) {
            Command::Write { file, content, .. } => {
                Self::write(file, String::from_utf8_lossy(content.bytes().trim_ascii_end()).into_owned(), view)
            }
            _ => Self::write(String::new(), String::new(), view),
        }
    }

    /// In a table, a file can be deleted, and written again without a copy to start from.
    fn new(session: &Session, view: &View, grid: Option<&Grid>, server: ServerId, file: FileId) -> Self {
        let holder = view.servers.iter().find(|one| one.id == server);
        let copy = holder.and_then(|holder| holder.copies.iter().find(|copy| copy.file == file));
        let is_shard = session.describe(file).is_some_and(|file| file.protocol.splits_files());
        let own_grid = Grid::new(session, view);
        let row = own_grid.row(session.file_name(file));
        let mut cells = row.iter().flat_map(|row| &row.cells);
        let is_gone = cells.any(|cell| cell.server == server && cell.state == CellState::Gone);
        let is_unstored = !is_gone && row.is_some_and(|row| row.status == Status::NotStored);
        let failed_write = view.operations.iter().rfind(|one| is_unstored && one.file == file);
        let unstored_text = failed_write.and_then(|write| editable_text(session.written_by(write.id)?));
        let state = match copy {
            None if is_unstored => "Its write failed, so no server has this file.".to_owned(),
            None if is_gone => format!("{server} lost its copy with its disk."),
            None => format!("{server} has no copy."),
            Some(_) if is_shard => format!("{server} has only one shard of this file."),
            Some(copy) => {
                let flaw = match copy.health {
                    CopyHealth::Corrupt => ", which is corrupt",
                    CopyHealth::Stale | CopyHealth::Missing | CopyHealth::Diverged => {
                        ", which lacks an acknowledged write"
                    }
                    CopyHealth::Fresh => "",
                };
                format!("{server} has {}{}{flaw}.", copy.version, if copy.on_disk { "" } else { " in memory" })
            }
        };
        let reason = view.ledger.rows.iter().find(|row| row.file == file).map_or("", |row| &row.reason);
        let protocol = session.description();
        let site = protocol.has(Property::AnswersLocally).then_some((server, protocol.data_type()));
        let reason = if site.is_some() { "Your change goes to this site first." } else { reason };
        let is_scaled = session.file_name(file).ends_with(SCALED_SUFFIX);
        let scaled = if is_scaled { " This picture was scaled down, so it is not your original." } else { "" };
        let content = if is_shard { None } else { copy.map(|copy| copy.content.clone()) };
        Self {
            name: session.file_name(file).to_owned(),
            text: content.as_ref().map_or_else(|| grid.map(|_| unstored_text.unwrap_or_default()), editable_text),
            content,
            existing: Vec::new(),
            state: Some(session.named(format!("{state} {reason}{scaled}").trim_end().to_owned())),
            site,
            no_room: None,
            can_delete: grid.is_some() || session.describe(file).is_some_and(|file| file.wanted.is_some()),
            removal: grid.and_then(|grid| grid.row(session.file_name(file))?.drop_from(server)),
        }
    }
}

fn editable_text(content: &Content) -> Option<String> {
    let bytes = content.bytes();
    let is_editable = bytes.len() <= EDITABLE_BYTES && (content.is_corrupt() || std::str::from_utf8(bytes).is_ok());
    is_editable.then(|| String::from_utf8_lossy(bytes).into_owned())
}

/// The beginning of a text that is too long to edit.
fn preview(content: &Content) -> Option<&str> {
    let text = std::str::from_utf8(content.bytes()).ok()?;
    (0..=PREVIEW_BYTES).rev().find_map(|end| text.get(..end))
}

/// The form. It belongs in a dialog, which each of its actions closes.
#[function_component]
pub fn FileForm(Props { opened, fields, act }: &Props) -> Html {
    let name = use_node_ref();
    let text = use_node_ref();
    let submit = use_node_ref();
    let existing = &opened.existing;
    let opened = use_memo((), |()| opened.clone());
    let is_new = opened.state.is_none();
    let known = opened.text.clone();
    let proposed = Fields { name: opened.name.clone(), text: known.clone().unwrap_or_default() };
    let first = use_state(|| file_draft::resume(&proposed));
    let typed_name = use_state(|| first.name.clone());
    let draft_note = file_draft::note(&proposed, &first, typed_name.setter());
    let exists = existing.iter().any(|name| name == typed_name.trim());
    let refusal = opened.refusal(typed_name.trim(), exists);
    let remark = refusal
        .clone()
        .or(exists.then(|| "A file with this name exists. Your text becomes its new version.".to_owned()));
    let fields = fields.as_ref().map(|fields| fields.emit(typed_name.trim().to_owned()));
    let oninput = move |event: InputEvent| typed_name.set(event.target_unchecked_into::<HtmlInputElement>().value());
    let is_resumed = draft_note.is_some();
    let keep_draft = file_draft::keeper(proposed, name.clone(), text.clone());
    let rows = known.as_ref().map_or(0, |text| text.lines().count().max(text.len() / 60)).clamp(3, 10);
    use_effect_with(
        (name.clone(), text.clone(), first.name.clone(), known.as_ref().map(|_| first.text.clone())),
        move |(name, text, file, known)| {
            name.cast::<HtmlInputElement>().into_iter().for_each(|field| field.set_value(file));
            if let Some((field, known)) = text.cast::<HtmlTextAreaElement>().zip(known.as_ref()) {
                field.set_value(known);
                field.focus().ok();
                (is_new && !exists && !is_resumed).then(|| field.select());
            }
        },
    );
    let onsubmit = {
        let name = name.clone();
        let text = text.clone();
        let file = opened.name.clone();
        let site = opened.site;
        act.reform(move |_: SubmitEvent| {
            let name =
                name.cast::<HtmlInputElement>().map_or_else(|| file.clone(), |field| field.value().trim().to_owned());
            let text = text.cast::<HtmlTextAreaElement>().map_or_default(|field| field.value());
            let content = Content::new(text.as_bytes());
            file_draft::discard();
            match site {
                Some((site, _)) => {
                    Action::AtSite(site, FileRequest::Write { file: name, content, placement: Placement::EveryServer })
                }
                None => Action::WriteFile(name, content),
            }
        })
    };
    let onkeydown = {
        let submit = submit.clone();
        move |event: KeyboardEvent| {
            if event.key() == "Enter" && !event.shift_key() && !event.is_composing() {
                event.prevent_default();
                submit.cast::<HtmlElement>().into_iter().for_each(|button| button.click());
            }
        }
    };
    let file = opened.name.clone();
    let site = opened.site;
    let read = act.reform(move |_: SubmitEvent| match site {
        Some((site, _)) => Action::AtSite(site, FileRequest::Read { file: file.clone(), from: ReadFrom::Primary }),
        None => Action::ReadFile(file.clone()),
    });
    let edits = site.and_then(|(site, data_type)| {
        let data_type = data_type?;
        let file = opened.name.clone();
        let value = known.clone().unwrap_or_default();
        let edit = act.reform(move |edit| Action::AtSite(site, FileRequest::Edit { file: file.clone(), edit }));
        (data_type != DataType::Text).then(|| html! { <super::edits::Edits {data_type} {value} {edit} /> })
    });
    let save = opened.content.clone().map(|content| {
        let name = opened.name.clone();
        Callback::from(move |_| download(&name, Blob::new(content.bytes())).unwrap_or_default())
    });
    html! {
        <>
            if let Some(state) = opened.state.clone() { <p data-testid="copy-state">{ state }</p> }
            if let Some(edits) = edits { { edits } } else if known.is_some() {
                <form method="dialog" class="file-form" {onsubmit} oninput={keep_draft}>
                    <>{ draft_note }</>
                    if is_new {
                        <label>{ "Name" }<input ref={name} required=true autocomplete="off" spellcheck="false" pattern=".*\\S.*" dir="auto" data-testid="file-name" {oninput} /></label>
                        <small role="status" class="name-taken" data-testid="file-exists">{ remark }</small>
                    }
                    <label>{ "Text" }<textarea ref={text} rows={rows.to_string()} autofocus=true dir="auto" data-testid="file-text" {onkeydown} /></label>
                    { fields }
                    <button ref={submit} disabled={refusal.is_some()} class="next" data-testid="file-write">{ if is_new && !exists { "Write" } else { "Write a new version" } }</button>
                    <small>{ "Enter writes it. Shift+Enter starts a new line." }</small>
                </form>
            } else if let Some(text) = opened.content.as_ref().and_then(preview) {
                <div class="file-form">
                    <label>{ "The text is too long to edit here. This is its beginning:" }<textarea readonly=true rows="10" dir="auto" value={text.to_owned()} data-testid="file-preview" /></label>
                </div>
            }
            if !is_new {
                <form method="dialog" class="actions" onsubmit={read}>
                    <button data-testid="file-read">{ "Read it through the client" }</button>
                    if let Some(onclick) = save { <button type="button" data-testid="file-download" {onclick}>{ "Download this copy" }</button> }
                </form>
                if opened.can_delete { { deletions(&opened, act) } }
            }
        </>
    }
}

fn deletions(opened: &Opened, act: &Callback<Action>) -> Html {
    let give = |command: Command| act.reform(move |_| Action::Give(command.clone()));
    html! {
        <form method="dialog" class="actions">
            if let Some(removal) = opened.removal.clone() {
                <button data-testid="copy-remove" onclick={give(removal)}>{ "Remove this copy" }</button>
            }
            <button data-testid="file-delete" onclick={give(Command::Delete { file: opened.name.clone() })}>{ "Delete the file" }</button>
        </form>
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replicarium_engine::sim::Span;
    use replicarium_scenario::Scenario;

    use super::*;

    #[test]
    fn a_killed_server_has_lost_only_the_files_that_it_had() {
        let mut session = Session::new(&Arc::new(Scenario::free_play()), 61);
        let kills = [1, 2, 3].map(|number| Command::Kill { server: ServerId(number) });
        let placement = Placement::EveryServer.adjustable();
        let write = Command::Write { file: "letter.txt".to_owned(), content: Content::new(b"Dear Bob"), placement };
        for command in [Command::EndPlan].into_iter().chain(kills).chain([write]) {
            session.apply(command).unwrap();
        }
        session.advance(session.now() + Span::from_millis(5_000));
        let view = session.view();
        let on_first_server =
            |name| Opened::copy(&session, &view, ServerId(1), Grid::now(&session).row(name).unwrap().file);
        assert!(on_first_server("draft.txt").state.unwrap().starts_with("S1 lost its copy"));
        let letter = on_first_server("letter.txt");
        assert!(letter.state.unwrap().starts_with("Its write failed, so no server has this file."));
        assert_eq!(letter.text.as_deref(), Some("Dear Bob"));
    }
}
