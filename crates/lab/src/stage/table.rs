//! The front page's table, with the lab's menu for each server.

use replicarium_engine::sim::ServerId;
use replicarium_table::Overview;
use replicarium_table::backup_task::BackupTask;
use replicarium_table::grid::request::Request;
use replicarium_table::view::overview::Handlers;
use replicarium_table::view::{BackupRequest, overview};
use yew::prelude::*;

use super::handle::Frame;
use super::popover::Popover;
use super::target::Target;
use crate::act::{Act, Dialog, Draft, RestartAct};
use crate::course::locks::Locks;
use crate::labels::Shared;
use crate::names;

#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) overview: Shared<Overview>,
    pub(crate) frame: Frame,
    /// Gets the element in which the owner moves the messages.
    pub(crate) root: NodeRef,
    /// The server whose menu is open.
    pub(crate) selected: Option<ServerId>,
    pub(crate) locks: Locks,
    pub(crate) act: Callback<Act>,
}

#[component]
pub(crate) fn LabTable(Props { overview, frame, root, selected, locks, act }: &Props) -> Html {
    // The menu that the user has reached from that of the selected server.
    let submenu = use_state_eq(|| None::<Target>);
    let go = {
        let submenu = submenu.setter();
        use_callback(act.clone(), move |target: Option<Target>, act| {
            submenu.set(target.clone());
            match target {
                None => act.emit(Act::Select(None)),
                Some(Target::Server(server)) => act.emit(Act::Select(Some(server))),
                Some(_) => {}
            }
        })
    };
    let request = use_callback((act.clone(), go.clone(), *selected), |request, (act, go, selected)| match request {
        Request::Give(command) => act.emit(Act::Apply(command)),
        Request::Redesign(redesign) => act.emit(Act::Restart(RestartAct::Redesigned(redesign))),
        Request::Explain(text) => act.emit(Act::Notify(text)),
        Request::OpenCopy(server, file) => act.emit(Act::Open(Dialog::Copy(server, file))),
        Request::OpenMenu(server) => go.emit((*selected != Some(server)).then_some(Target::Server(server))),
    });
    let backup = use_callback(act.clone(), |request, act| match request {
        BackupRequest::Snapshot => act.emit(Act::Backup(BackupTask::BackUp)),
        BackupRequest::Restore(file) => act.emit(Act::Backup(BackupTask::PreviewRestore(Some(file)))),
    });
    let is_locked = {
        let locks = locks.clone();
        Callback::from(move |command| locks.mark(&command).is_some())
    };
    let open_form = || Act::Open(Dialog::Write(Draft::default()));
    let write = locks.on(&open_form()).is_none().then(|| act.reform(move |_| open_form()));
    // An exercise's scenario can't get another backup.
    let adds_backup = locks.is_empty();
    let handlers = Handlers { request, backup, write, adds_backup, follow: act.reform(Act::Follow), is_locked };
    let open = selected.map(|server| (*submenu).clone().unwrap_or(Target::Server(server)));
    names::shown(html! {
        <>
            <div class="table-box" data-testid="table">{ overview::draw(overview, root, &handlers) }</div>
            if let Some(target) = open {
                <Popover {target} frame={frame.clone()} zones={Vec::new()} bounds={None} {go} locks={locks.clone()} act={act.clone()} />
            }
        </>
    })
}
