//! The buttons that add a column or a row. Each stands where its result appears.

use replicarium_stage::style::Icon;
use yew::prelude::*;

use super::{BackupRequest, Controls};
use crate::Table;
use crate::grid::request::{ADD_SERVER, Request};

pub(super) fn columns(table: &Table, controls: Controls<'_>) -> Option<Html> {
    let add = controls.request?.reform(|_| Request::Give(ADD_SERVER));
    let zone = table.grid.new_zone().zip(controls.request).map(|(command, request)| {
        let lock = controls.lock(&command);
        let onclick = request.reform(move |_| Request::Give(command.clone()));
        html! { <button type="button" class="add-zone" aria-disabled={lock} data-testid="add-zone" {onclick}>{ Icon::Building2.draw() }{ "Add a zone" }</button> }
    });
    let backup = controls.backup.filter(|_| controls.adds_backup && table.grid.backup_place.is_none());
    Some(html! {
        <div class="table-extension">
            <div>
                <button type="button" class="table-add" aria-disabled={controls.lock(&ADD_SERVER)} data-testid="add" onclick={add}>
                    { Icon::Plus.draw() }{ "Add a server" }
                </button>
                <>{ zone }</>
                if let Some(backup) = backup {
                    <button type="button" class="back-up" data-testid="back-up" onclick={backup.reform(|_| BackupRequest::Snapshot)}>
                        { Icon::Archive.draw() }{ "Back up" }
                    </button>
                }
            </div>
        </div>
    })
}

/// Visitors take the place of the client, and so its button comes here.
pub(super) fn rows(table: &Table, controls: Controls<'_>, has_visitors: bool) -> Option<Html> {
    let request = controls.request?;
    let website = table.grid.new_website().filter(|_| controls.adds_website);
    Some(html! {
        <div class="table-below">
            if let Some(onclick) = controls.write.filter(|_| has_visitors) {
                <button type="button" aria-haspopup="dialog" data-testid="write" {onclick}>{ Icon::Pencil.draw() }{ "Write a file" }</button>
            }
            <>{ controls.services.and_then(|views| (views.add_part)(table, controls)) }</>
            if let Some(add) = website {
                <button type="button" class="add-website is-quiet" aria-disabled={controls.lock(&add)} data-testid="add-website"
                    onclick={request.reform(move |_| Request::Give(add.clone()))}>{ Icon::Plus.draw() }{ "Add a website" }</button>
            }
        </div>
    })
}
