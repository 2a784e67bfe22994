//! The stage and the table, and the rows above and below them.

use replicarium_engine::replication::Roles;
use replicarium_engine::world::{OperationKind, OperationView};
use replicarium_session::Session;
use replicarium_stage::layout::Adjustments;
use yew::prelude::*;

use super::ClusterView;
use crate::act::Act;
use crate::course::locks::Locks;
use crate::stage::LabStage;
use crate::stage::ripple::{Steps, followed};
use crate::stage::service::{self, serves_only};
use crate::stage::snapshot::Snapshot;
use crate::stage::table::LabTable;
use crate::stage::tools::{self, Tools};
use crate::{faults, labels};

impl ClusterView {
    fn layout(&self, session: &Session) -> Adjustments {
        self.layouts.get(session.scenario().title()).cloned().unwrap_or_default()
    }

    pub(crate) fn view_stage(&self, session: &Session, snapshot: &Snapshot, locks: Locks, act: &Callback<Act>) -> Html {
        html! {
            <LabStage key="stage" frame={snapshot.frame()} handle={self.stage.clone()} adjustments={self.layout(session)}
                has_menus=true selected={self.selected} start={session.start()} {locks} act={act.clone()} />
        }
    }

    /// The table, if it is the current view.
    pub(crate) fn view_table(&self, snapshot: &Snapshot, locks: Locks, act: &Callback<Act>) -> Option<Html> {
        let overview = self.table.clone()?;
        Some(html! {
            <LabTable key="table" {overview} frame={snapshot.frame()} root={self.table_root.clone()} selected={self.selected} {locks} act={act.clone()} />
        })
    }

    /// The line above the stage. `can_follow` is whether playback is slow enough to follow one update.
    pub(crate) fn view_status(
        &self,
        session: &Session,
        snapshot: &Snapshot,
        can_follow: bool,
        act: &Callback<Act>,
    ) -> Html {
        let layout = self.layout(session);
        // In a large cluster, following a single update isn't useful.
        let status = tools::heat_map_toggle(&snapshot.scene, &layout, act)
            .unwrap_or_else(|| update_steps(session, snapshot, can_follow, act));
        let reset = (!layout.zones.is_empty() || !layout.offsets.is_empty()).then(|| tools::reset(act));
        html! { <>{ status }{ for reset }</> }
    }

    pub(crate) fn view_tools(&self, session: &Session, snapshot: &Snapshot, locks: Locks, act: &Callback<Act>) -> Html {
        html! {
            <Tools key="tools" can_heal={faults::is_anything_to_heal(&snapshot.last_changed)} service={service::in_place_of_files(session, &snapshot.last_changed)}
                protocol={snapshot.scene.protocol} topology={snapshot.scene.topology} is_below_table={self.table.is_some()} {locks} act={act.clone()} />
        }
    }
}

/// The steps of an update, if all updates take the same route.
fn update_steps(session: &Session, snapshot: &Snapshot, can_follow: bool, act: &Callback<Act>) -> Html {
    let view = &snapshot.live;
    // The initial writes happened before the user arrived.
    let start = session.start();
    let is_change = |one: &OperationView| matches!(one.kind, OperationKind::Write | OperationKind::Delete);
    let is_new = |one: &OperationView| one.ended.is_none_or(|ended| ended >= start);
    let has_update = view.operations.iter().any(|one| is_change(one) && is_new(one));
    let has_own_groups = snapshot.scene.focus.is_some();
    let is_shown = has_update && (has_own_groups || !labels::is_sharded(view)) && !serves_only(view);
    // Without a file, the steps would be those of the empty main group.
    let ripple = view.ripple().filter(|ripple| is_shown && (ripple.file.is_some() || !has_own_groups));
    let Some(ripple) = ripple else { return html! { <span key="no-ripple" class="grow"></span> } };
    let roles = view.policy.description().roles().unwrap_or(Roles::PRIMARY);
    html! { <Steps key="ripple" ripple={followed(ripple, view, session, can_follow)} {can_follow} {roles} act={act.clone()} /> }
}
