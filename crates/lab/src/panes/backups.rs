//! The backups below the ledger, with their actions and the result of the last restore.

use replicarium_engine::world::{BackupAction, BackupStatus, BackupView, Command, Recovery};
use replicarium_session::{Session, command_label};
use yew::prelude::*;

use crate::act::Act;
use crate::course::locks::Locks;
use crate::labels;

#[derive(Clone, Default, PartialEq)]
pub(crate) struct Backups {
    rows: Vec<BackupRow>,
    last_restore: Option<String>,
}

#[derive(Clone, PartialEq)]
struct BackupRow {
    name: String,
    state: String,
    actions: Vec<(&'static str, Command)>,
}

impl Backups {
    pub(crate) fn from_session(session: &Session) -> Self {
        let suggested = session.suggested_restore();
        let row = |BackupView { settings, status, .. }: BackupView| {
            let name = settings.name;
            let own =
                suggested.clone().filter(|one| matches!(one, Command::Restore { backup: Some(of), .. } if *of == name));
            let restore = own.unwrap_or_else(|| Command::Restore { backup: Some(name.clone()), to: None });
            let command = |action| Command::Backup { backup: name.clone(), action };
            let mut actions = vec![("Back up", command(BackupAction::Snapshot))];
            if status != BackupStatus::Empty {
                actions.extend([("Restore", restore), ("Destroy", command(BackupAction::Destroy))]);
            }
            BackupRow { state: format!("{}, {}", settings.place, status.as_str()), name, actions }
        };
        Self {
            rows: session.backups().into_iter().map(row).collect(),
            last_restore: session.recoveries().last().map(Recovery::sentence),
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    pub(super) fn draw(&self, locks: &Locks, act: &Callback<Act>) -> Html {
        let row = |BackupRow { name, state, actions }: &BackupRow| {
            let buttons = actions.iter().cloned().map(|(label, command)| {
                let title = labels::sentence(&command_label(&command));
                let locked = locks.mark(&command);
                let onclick = act.reform(move |_: MouseEvent| Act::Apply(command.clone()));
                let id = format!("{}-{name}", label.to_lowercase().replace(' ', "-"));
                html! { <button key={label} class="is-quiet" data-testid={id} aria-disabled={locked} {title} {onclick}>{ label }</button> }
            });
            html! {
                <div key={name.clone()}>
                    <dl><div><dt>{ name }</dt><dd>{ state }</dd></div></dl>
                    <div class="row-actions">{ for buttons }</div>
                </div>
            }
        };
        html! {
            <>
                <h2>{ "Backups" }</h2>
                <div>{ for self.rows.iter().map(row) }</div>
                if let Some(sentence) = &self.last_restore {
                    <p class="pane-note" data-testid="recovery">{ sentence }</p>
                }
            </>
        }
    }
}
