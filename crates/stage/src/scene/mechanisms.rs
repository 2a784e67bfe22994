//! The parts of a scene that show how a protocol works: logs, quorums, shards, panels and notes.

use replicarium_engine::world::{ConsensusView, FileDescription, View};
use replicarium_session::Session;

use super::featured::Sets;
use super::panels::Panel;
use super::rebuilt::Rebuilt;
use super::topology::{Topology, has_several_groups};
use super::{Scene, annotations, bad_values, edits, focus};
use crate::logs::{Logs, uncommitted_versions};

pub(super) fn add(
    scene: &mut Scene,
    session: &Session,
    view: &View,
    featured: Option<&FileDescription>,
    before: Option<&Scene>,
) {
    let is_crowd = scene.topology == Topology::Crowd;
    let has_logs = !is_crowd || scene.focus.is_some() || !has_several_groups(view);
    let group = if has_logs { focus::consensus_view(session, scene.focus) } else { None };
    scene.logs = group.as_ref().map(|group| Logs::new(group, session));
    if is_crowd {
        return;
    }
    if let Some(group) = &group {
        scene.timers = group.servers.iter().filter_map(|server| Some((server.id, server.timer?))).collect();
        scene.waiting = None;
        mark_uncommitted(scene, group);
    }
    if let Some(file) = featured {
        scene.rebuilt = Rebuilt::new(session, view, file, before.and_then(|before| before.rebuilt.as_ref()));
        scene.sets = (scene.topology == Topology::Column).then(|| Sets::new(file, view));
    }
    scene.panels = Panel::all(session, view, before.map_or(&[], |before| &before.panels));
    // The window's panel draws the queue itself.
    if let Some(waiting) = &mut scene.waiting
        && scene.panels.iter().any(|panel| matches!(panel, Panel::Window(_)))
    {
        waiting.queue = None;
    }
    edits::add_to_cards(scene, session, view);
    bad_values::mark(scene, session, view);
    // The lab has its event log for this.
    if !scene.detail.is_full {
        scene.annotations = annotations::all(scene, session, view, group.as_ref());
    }
}

fn mark_uncommitted(scene: &mut Scene, group: &ConsensusView) {
    for card in &mut scene.cards {
        let Some(server) = group.servers.iter().find(|server| server.id == card.id) else { continue };
        for (file, version) in uncommitted_versions(group, server) {
            if let Some(chip) = card.chips.iter_mut().find(|chip| chip.file == file && chip.versions == [version.0]) {
                chip.kind = "pending";
                chip.remark = Some("pending".to_owned());
            }
        }
    }
}
