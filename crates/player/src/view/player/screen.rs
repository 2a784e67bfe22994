//! What the player's views draw from, and the pieces that they share.

use replicarium_stage::style::Icon;
use replicarium_table::grid::request::Request;
use replicarium_table::view::BackupRequest;
use replicarium_table::{Table, view};
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use super::Input;
use crate::parts::Part;
use crate::player::Player;
use crate::player::message::{Control, Message};
use crate::view::loading;
use crate::view::shared_run::SharedRun;

#[derive(Default)]
pub(super) struct Nodes {
    pub(super) root: NodeRef,
    pub(super) grid: NodeRef,
    pub(super) timeline: NodeRef,
}

/// Created once, so that the properties of unchanged rows compare equal.
pub(super) struct Callbacks {
    pub(super) input: Callback<Input>,
    request: Callback<Request>,
    backup: Callback<BackupRequest>,
    write: Callback<MouseEvent>,
}

impl Callbacks {
    pub(super) fn new(input: Callback<Input>) -> Self {
        let backup = input.reform(|request| match request {
            BackupRequest::Snapshot => Message::BackUp.into(),
            BackupRequest::Restore(file) => Message::PreviewRestore(Some(file)).into(),
        });
        let request = input.reform(|request| Message::Request(request).into());
        Self { request, backup, write: input.reform(|_| Message::NewFile.into()), input }
    }
}

pub(super) struct Screen<'a> {
    pub(super) player: &'a Player,
    pub(super) run: &'a SharedRun,
    pub(super) nodes: &'a Nodes,
    pub(super) callbacks: &'a Callbacks,
    pub(super) services: Option<view::ServiceViews>,
}

/// A list from which one option is chosen.
pub(super) struct Choice<'a> {
    pub(super) id: &'static str,
    pub(super) label: &'static str,
    pub(super) options: Vec<&'a str>,
    pub(super) chosen: usize,
    pub(super) message: fn(usize) -> Message,
}

impl Screen<'_> {
    pub(super) fn callback<T, M: Into<Message>>(&self, message: impl Fn(T) -> M + 'static) -> Callback<T> {
        self.callbacks.input.reform(move |value| Input::Message(message(value).into()))
    }

    pub(super) fn sends<T>(&self, message: impl Into<Message>) -> Callback<T> {
        let message: Message = message.into();
        self.callback(move |_| message.clone())
    }

    pub(super) fn wait_for<T: Copy>(&self, part: &'static Part<T>) -> Html {
        loading::wait_for(part, self.sends(Message::Refresh))
    }

    pub(super) fn table(&self, table: &Table, has_backup_controls: bool) -> Html {
        let is_free_play = self.player.mode().free_play().is_some();
        let guided = self.player.mode().free_play().filter(|_| !self.player.shows_all_controls());
        view::draw(
            table,
            &self.nodes.grid,
            view::Controls {
                request: Some(&self.callbacks.request),
                backup: has_backup_controls.then_some(&self.callbacks.backup),
                write: is_free_play.then_some(&self.callbacks.write),
                services: self.services,
                adds_backup: is_free_play,
                adds_website: is_free_play,
                redesigns: is_free_play,
                scope: guided.map_or(view::ControlScope::All, |free_play| free_play.picture().controls),
                ..view::Controls::default()
            },
        )
    }

    pub(super) fn write_rules(&self, table: &Table) -> Option<Html> {
        Some(view::write_rules(table.grid.write_rules.as_ref()?, &self.callbacks.request))
    }

    pub(super) fn notice(&self) -> Option<Html> {
        self.player.notice().map(|text| html! { <p data-testid="notice">{ text.to_owned() }</p> })
    }

    /// `is_next` marks the control that the caption suggests.
    pub(super) fn button(&self, Control { id, label, message }: Control, is_next: bool) -> Html {
        let class = classes!(id, is_next.then_some("next"));
        html! { <button type="button" {class} data-testid={id} onclick={self.sends(message)}>{ label }</button> }
    }

    pub(super) fn upload_button(&self, label: &'static str, is_next: bool) -> Html {
        let onchange = self.callbacks.input.reform(|event: Event| {
            let field: HtmlInputElement = event.target_unchecked_into();
            let input = Input::files(field.files());
            field.set_value("");
            input
        });
        html! {
            <label class={classes!("button", "picture", is_next.then_some("next"))}>
                { Icon::Upload.draw() }{ label }<input class="unseen" type="file" data-testid="picture" {onchange} />
            </label>
        }
    }

    pub(super) fn select(&self, Choice { id, label, options, chosen, message }: Choice<'_>, is_next: bool) -> Html {
        let onchange = self.callback(move |event: Event| {
            message(usize::try_from(event.target_unchecked_into::<HtmlSelectElement>().selected_index()).unwrap_or(0))
        });
        let option =
            |(index, text): (usize, &str)| html! { <option selected={index == chosen}>{ text.to_owned() }</option> };
        html! {
            <select class={classes!(id, is_next.then_some("next"))} aria-label={label} data-testid={id} {onchange}>
                { for options.into_iter().enumerate().map(option) }
            </select>
        }
    }
}
