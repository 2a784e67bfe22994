//! Asks before a backup is restored or replaced.

use replicarium_player::view::backup_question::{REPLACE_TITLE, RESTORE_TITLE, replace, restore};
use replicarium_table::backup_task::{BackupQuestion, BackupTask};
use yew::prelude::*;

use super::modal::Modal;
use crate::act::Act;

pub(crate) fn draw(question: &BackupQuestion, act: &Callback<Act>) -> Html {
    let start = |task| act.reform(move |_: MouseEvent| Act::Backup(task));
    match question {
        BackupQuestion::Replace(files) => html! {
            <Modal key="replace" title={REPLACE_TITLE} act={act.clone()}>
                { replace(files) }
                <div class="modal-actions">
                    <button class="next" data-testid="replace-confirm" onclick={start(BackupTask::Replace)}>{ "Replace it" }</button>
                </div>
            </Modal>
        },
        BackupQuestion::Restore(preview) => {
            let command = preview.command();
            let send = act.clone();
            let onclick = move |_| {
                send.emit(Act::CloseDialog);
                send.emit(Act::Apply(command.clone()));
            };
            html! {
                <Modal key={preview.label()} title={RESTORE_TITLE} act={act.clone()}>
                    { restore(preview) }
                    <div class="modal-actions">
                        <button class="next" data-testid="restore-confirm" {onclick}>{ preview.label() }</button>
                        if preview.is_of_one_file() {
                            <button data-testid="restore-all" onclick={start(BackupTask::PreviewRestore(None))}>{ "Restore all files…" }</button>
                        }
                    </div>
                </Modal>
            }
        }
    }
}
