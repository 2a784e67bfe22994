//! The parts of a scene that the front page's own story doesn't need. A split program has them only after [`load`].

use std::sync::OnceLock;

use replicarium_engine::replication::IS_SPLIT;
use replicarium_engine::world::{FileDescription, View};
use replicarium_session::Session;

use super::featured::Sets;
use super::panels::Panel;
use super::rebuilt::Rebuilt;
use super::topology::{Topology, has_several_groups};
use super::{Scene, annotations, bad_values, edits};
use crate::logs::Logs;

type Add = fn(&mut Scene, &Session, &View, Option<&FileDescription>, Option<&Scene>);

static LOADED: OnceLock<Add> = OnceLock::new();

/// Gives them to the scenes that are made from now on.
pub fn load() {
    LOADED.get_or_init(|| add_all);
}

pub(super) fn add(
    scene: &mut Scene,
    session: &Session,
    view: &View,
    featured: Option<&FileDescription>,
    before: Option<&Scene>,
) {
    if let Some(add) = if IS_SPLIT { LOADED.get().copied() } else { Some(add_all as Add) } {
        add(scene, session, view, featured, before);
    }
}

fn add_all(
    scene: &mut Scene,
    session: &Session,
    view: &View,
    featured: Option<&FileDescription>,
    before: Option<&Scene>,
) {
    let is_crowd = scene.topology == Topology::Crowd;
    let group = session.consensus_view().filter(|_| !is_crowd || !has_several_groups(view));
    scene.logs = group.as_ref().map(|group| Logs::of(group, session));
    if is_crowd {
        return;
    }
    if let Some(group) = &group {
        scene.timers = group.servers.iter().filter_map(|server| Some((server.id, server.timer?))).collect();
        scene.waiting = None;
    }
    if let Some(file) = featured {
        scene.rebuilt = Rebuilt::of(session, view, file, before.and_then(|before| before.rebuilt.as_ref()));
        scene.sets = (scene.topology == Topology::Column).then(|| Sets::of(file, view));
    }
    scene.panels = Panel::all(session, view, before.map_or(&[], |before| &before.panels));
    edits::add_to_cards(scene, session, view);
    bad_values::mark(scene, session, view);
    // The lab has its event log for this.
    if !scene.detail.is_full {
        scene.annotations = annotations::all(scene, session, view, group.as_ref());
    }
}
