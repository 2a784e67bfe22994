//! The front page's form for a file, with the lab's choice of its copies and its client.

use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::text::visible;
use replicarium_engine::world::{Command, FileRequest, Placement, ServerStatus, View};
use replicarium_player::action::Action;
use replicarium_player::view::file::{FileForm, Opened};
use replicarium_session::Session;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use crate::act::{Act, Draft, ImportAct};
use crate::browser::files;
use crate::copies::placement_label;
use crate::dialogs::modal::Modal;
use crate::labels::Shared;
use crate::names;

pub(crate) fn draft_dialog(draft: &Draft, session: &Session, view: Shared<View>, act: Callback<Act>) -> Html {
    let opened = if draft.known {
        Opened::write(draft.name.clone(), draft.text.clone(), &view)
    } else {
        Opened::new_file(session, &view)
    };
    let writer = draft.client.map_or_default(|client| format!(" as {client}"));
    let upload = (*draft == Draft::default()).then(|| upload(&act));
    html! { <FileDialog key="write" title={format!("Write a file{writer}")} {opened} client={draft.client} {view} {act}>{ upload }</FileDialog> }
}

fn upload(act: &Callback<Act>) -> Html {
    let act = act.clone();
    let onchange = files::chosen(&Callback::from(move |list| {
        act.emit(Act::CloseDialog);
        act.emit(Act::Import(ImportAct::Drop(list)));
    }));
    html! {
        <label class="file-upload">
            { "Or store a file from your computer, up to 4 MiB" }
            <input type="file" multiple=true data-testid="file-input" {onchange} />
        </label>
    }
}

pub(crate) fn copy_dialog(
    server: ServerId,
    file: FileId,
    session: &Session,
    view: Shared<View>,
    act: Callback<Act>,
) -> Html {
    let title = format!("{} on {server}", visible(session.file_name(file)));
    let opened = Opened::copy(session, &view, server, file);
    html! { <FileDialog key="copy" {title} {opened} {view} {act} /> }
}

#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) title: String,
    pub(crate) opened: Opened,
    /// The client that writes, unless it is the first one.
    #[prop_or_default]
    pub(crate) client: Option<replicarium_engine::sim::ClientId>,
    pub(crate) view: Shared<View>,
    pub(crate) act: Callback<Act>,
    #[prop_or_default]
    pub(crate) children: Html,
}

#[component]
pub(crate) fn FileDialog(Props { title, opened, client, view, act, children }: &Props) -> Html {
    let chosen = use_state(|| Placement::EveryServer);
    // The list must not change under the user's choice.
    let offered = use_memo((), |()| placements(view));
    let placement = *chosen;
    let client = *client;
    let give = act.reform(move |action| match (action, client) {
        (Action::WriteFile(file, content), None) => Act::Apply(Command::Write { file, content, placement }),
        (Action::WriteFile(file, content), Some(client)) => {
            let request = FileRequest::Write { file, content, placement };
            Act::Apply(Command::ByClient { client, via: None, request })
        }
        (action, _) => Act::OnFile(action),
    });
    let view = view.clone();
    let fields = Callback::from(move |name: String| names::shown(copies_field(&name, &view, &offered, &chosen)));
    // The browser would report the closing only a frame later, when the next dialog may already be open.
    let onsubmit = act.reform(|event: SubmitEvent| {
        event.prevent_default();
        Act::CloseDialog
    });
    html! {
        <Modal title={title.clone()} act={act.clone()}>
            <div class="file-dialog" {onsubmit}><FileForm opened={opened.clone()} fields={Some(fields)} act={give} />{ children.clone() }</div>
        </Modal>
    }
}

/// Where a new file can go.
fn placements(view: &View) -> Vec<Placement> {
    let mut all = vec![Placement::EveryServer];
    if !view.policy.description().places_files() {
        let factors = [2_u8, 3].into_iter().filter(|factor| usize::from(*factor) < view.servers.len());
        all.extend(factors.map(|factor| Placement::Ring { factor }));
    }
    let running = view.servers.iter().filter(|server| server.status == ServerStatus::Up);
    all.extend(running.map(|server| Placement::OneServer(server.id)));
    all
}

fn copies_field(name: &str, view: &View, offered: &[Placement], chosen: &UseStateHandle<Placement>) -> Html {
    if let Some(row) = view.ledger.rows.iter().find(|row| row.name == name) {
        let value = names::text(&placement_label(row, view));
        return html! { <label>{ "Copies" }<input type="text" data-testid="write-placement" disabled=true {value} /></label> };
    }
    let option = |placement: &Placement| {
        let label = match placement {
            Placement::OneServer(server) => format!("One copy, on {server} only"),
            Placement::Ring { factor } => format!("{factor} copies, placed by the hash ring"),
            _ if view.policy.description().places_files() => "As the protocol places them".to_owned(),
            _ => "On every server".to_owned(),
        };
        html! { <option selected={*placement == **chosen}>{ label }</option> }
    };
    let options: Html = offered.iter().map(option).collect();
    let offered = offered.to_vec();
    let chosen = chosen.setter();
    let onchange = move |event: Event| {
        let index = event.target_unchecked_into::<HtmlSelectElement>().selected_index();
        if let Some(placement) = usize::try_from(index).ok().and_then(|index| offered.get(index)) {
            chosen.set(*placement);
        }
    };
    html! { <label>{ "Copies" }<select data-testid="write-copies" {onchange}>{ options }</select></label> }
}
