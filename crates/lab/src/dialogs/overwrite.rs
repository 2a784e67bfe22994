//! Asks before a dropped file replaces another.

use replicarium_player::view::overwrite_question::{self, TITLE};
use yew::prelude::*;

use super::modal::Modal;
use crate::act::{Act, DroppedFile, ImportAct};

pub(crate) fn draw(files: &[DroppedFile], act: &Callback<Act>) -> Html {
    let answer = |store: fn(DroppedFile) -> Act| {
        let files = files.to_vec();
        let act = act.clone();
        Callback::from(move |_: MouseEvent| {
            act.emit(Act::CloseDialog);
            for file in &files {
                act.emit(store(file.clone()));
            }
        })
    };
    let keep_both = answer(|file| Act::Import(ImportAct::KeepBoth(file)));
    let replace = answer(|file| Act::Store(file.name, file.content));
    html! {
        <Modal key="overwrite" title={TITLE} act={act.clone()}>
            { overwrite_question::draw(files.iter().map(|file| file.name.as_str())) }
            <div class="modal-actions">
                <button data-testid="overwrite-keep" onclick={keep_both}>{ "Keep both" }</button>
                <button data-testid="overwrite-confirm" onclick={replace}>{ "Replace" }</button>
            </div>
        </Modal>
    }
}
