//! The form in which a visitor writes a file, or looks at one of its copies.

use gloo::file::Blob;
use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::{DataType, Property};
use replicarium_engine::sim::{Content, FileId, ServerId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, FileRequest, Placement, ReadFrom, ServerStatus};
use replicarium_stage::export::download;
use web_sys::{HtmlElement, HtmlInputElement, HtmlTextAreaElement};
use yew::prelude::*;

use super::shared_run::SharedRun;
use crate::action::{Action, new_file};
use crate::parts::part;
use crate::run::Run;

/// A bigger text can be downloaded, but not edited.
const EDITABLE_BYTES: usize = 20_000;

/// So much of it is shown.
const PREVIEW_BYTES: usize = 2_000;

/// Draws the form for a server's copy, or for a new file.
pub(super) type Form = fn(SharedRun, Option<(ServerId, FileId)>, Callback<Action>) -> Html;

part!(pub(super) FORM: Form in file = |run, copy, act| html! { <FileForm {run} {copy} {act} /> });

#[derive(PartialEq, Properties)]
struct Props {
    run: SharedRun,
    copy: Option<(ServerId, FileId)>,
    act: Callback<Action>,
}

/// The file as it was when the form opened.
#[derive(Default)]
struct Opened {
    name: String,
    /// None if the server has no whole copy.
    content: Option<Content>,
    /// What is known about the copy and the file.
    state: String,
    /// The site that takes the requests, and what the file is there.
    site: Option<(ServerId, Option<DataType>)>,
    /// In free play, a file can be deleted, and written again without a copy to start from.
    is_free_play: bool,
    /// The command that takes this copy away.
    removal: Option<Command>,
}

impl Opened {
    fn new(run: &Run) -> Self {
        match Action::Write.command(run.session(), run.view()) {
            Command::Write { file, content, .. } => {
                let text = Content::new(content.bytes().trim_ascii_end());
                // Where a story is about one file, a visitor's write goes to that file.
                let is_featured = run.scene().protocol.has(Property::AnyMemberServes);
                let name = if is_featured { file } else { new_file(run.view()) };
                Self { name, content: Some(text), ..Self::default() }
            }
            _ => Self::default(),
        }
    }

    fn of(run: &Run, server: ServerId, file: FileId) -> Self {
        let (session, view) = (run.session(), run.view());
        let holder = view.servers.iter().find(|one| one.id == server);
        let copy = holder.and_then(|holder| holder.copies.iter().find(|copy| copy.file == file));
        let is_shard = session.describe(file).is_some_and(|file| file.protocol.splits_files());
        let state = match copy {
            None if holder.is_some_and(|holder| holder.status == ServerStatus::Killed) => {
                format!("{server} lost its copy with its disk.")
            }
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
        Self {
            name: session.file_name(file).to_owned(),
            content: copy.filter(|_| !is_shard).map(|copy| copy.content.clone()),
            state: session.named(format!("{state} {reason}")),
            site,
            is_free_play: run.table().is_some(),
            removal: run.table().and_then(|table| table.board.row(session.file_name(file))?.drop_from(server)),
        }
    }

    fn text(&self) -> Option<String> {
        if self.is_free_play && self.content.is_none() {
            return Some(String::new());
        }
        let content = self.content.as_ref().filter(|content| content.bytes().len() <= EDITABLE_BYTES)?;
        let is_text = content.is_corrupt() || std::str::from_utf8(content.bytes()).is_ok();
        is_text.then(|| String::from_utf8_lossy(content.bytes()).into_owned())
    }
}

/// The beginning of a text that is too long to edit.
fn preview(content: &Content) -> Option<&str> {
    let text = std::str::from_utf8(content.bytes()).ok()?;
    (0..=PREVIEW_BYTES).rev().find_map(|end| text.get(..end))
}

#[function_component]
fn FileForm(Props { run, copy, act }: &Props) -> Html {
    let (name, text, submit) = (use_node_ref(), use_node_ref(), use_node_ref());
    let opened = use_memo(*copy, |copy| {
        run.read(|run| copy.map_or_else(|| Opened::new(run), |(server, file)| Opened::of(run, server, file)))
            .unwrap_or_default()
    });
    let (is_new, known, typed_name) = (copy.is_none(), opened.text(), use_state(|| opened.name.clone()));
    let has_file = |run: &Run| {
        run.view().ledger.rows.iter().any(|row| row.name == typed_name.trim() && row.verdict != Verdict::Deleted)
    };
    let exists = is_new && run.read(has_file) == Some(true);
    let oninput = move |event: InputEvent| typed_name.set(event.target_unchecked_into::<HtmlInputElement>().value());
    let rows = known.as_ref().map_or(0, |text| text.lines().count().max(text.len() / 60)).clamp(3, 10);
    use_effect_with(
        (name.clone(), text.clone(), opened.name.clone(), known.clone()),
        move |(name, text, file, known)| {
            name.cast::<HtmlInputElement>().into_iter().for_each(|field| field.set_value(file));
            if let Some((field, known)) = text.cast::<HtmlTextAreaElement>().zip(known.as_ref()) {
                field.set_value(known);
                field.focus().ok();
                is_new.then(|| field.select());
            }
        },
    );
    let onsubmit = {
        let (name, text, file, site) = (name.clone(), text.clone(), opened.name.clone(), opened.site);
        act.reform(move |_: SubmitEvent| {
            let name =
                name.cast::<HtmlInputElement>().map_or_else(|| file.clone(), |field| field.value().trim().to_owned());
            let text = text.cast::<HtmlTextAreaElement>().map(|field| field.value()).unwrap_or_default();
            let content = Content::new(text.as_bytes());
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
        let (data_type, file, value) = (data_type?, opened.name.clone(), known.clone().unwrap_or_default());
        let edit = act.reform(move |edit| Action::AtSite(site, FileRequest::Edit { file: file.clone(), edit }));
        (data_type != DataType::Text).then(|| html! { <super::edits::Edits {data_type} {value} {edit} /> })
    });
    let save = opened.content.clone().map(|content| {
        let name = opened.name.clone();
        Callback::from(move |_| download(&name, Blob::new(content.bytes())).unwrap_or_default())
    });
    html! {
        <>
            if !is_new { <p data-testid="copy-state">{ opened.state.clone() }</p> }
            if let Some(edits) = edits { { edits } } else if known.is_some() {
                <form method="dialog" class="file-form" {onsubmit}>
                    if is_new {
                        <label>{ "Name" }<input ref={name} required=true maxlength="60" pattern=".*\\S.*" dir="auto" data-testid="file-name" {oninput} /></label>
                        <small role="status" class="name-taken" data-testid="file-exists">{ exists.then_some("A file with this name exists. Your text becomes its new version.") }</small>
                    }
                    <label>{ "Text" }<textarea ref={text} rows={rows.to_string()} autofocus=true dir="auto" data-testid="file-text" {onkeydown} /></label>
                    <button ref={submit} class="next" data-testid="file-write">{ if is_new && !exists { "Write" } else { "Write a new version" } }</button>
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
                if opened.is_free_play { { deletions(&opened, act) } }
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
