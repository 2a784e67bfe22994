//! Marks the copies and reads whose values the scenario calls bad.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::{Copy, Edit};
use replicarium_engine::sim::{Content, FileId, Time};
use replicarium_engine::world::{EventKind, OperationKind, OutcomeView, View};
use replicarium_scenario::{BadValue, ValueTest};
use replicarium_session::{Session, Subject};

use super::Scene;

/// The number of acknowledged writes that are searched for a removal.
const WRITES_LIMIT: usize = 200;

pub(super) fn mark(scene: &mut Scene, session: &Session, view: &View) {
    // The first entry that matches wins.
    for bad in session.presentation().bad.iter().rev() {
        mark_one(bad, scene, session, view);
    }
}

fn mark_one(
    BadValue { file, label, test, .. }: &BadValue,
    scene: &mut Scene,
    session: &Session,
    view: &View,
) -> Option<()> {
    let file = view.ledger.rows.iter().find(|row| row.name == *file)?.file;
    let removed =
        if let ValueTest::Returns(item) = test { Some(removal(item, test, file, session, view)?) } else { None };
    let matches = |content: &Content| test.matches(content.bytes());
    let is_bad = |copy: &Copy| copy.content.as_ref().is_some_and(matches);
    let holders = session.describe(file).filter(|file| !file.protocol.splits_files())?.holders;
    for (card, server) in scene.cards.iter_mut().zip(&view.servers) {
        let Some(holder) = holders.iter().find(|holder| holder.server == card.id) else { continue };
        for chip in card.chips.iter_mut().filter(|chip| chip.file == file && !chip.versions.is_empty()) {
            let in_memory = server.copies.iter().find(|copy| copy.file == file && chip.versions == [copy.version.0]);
            // An item has not returned to a server that has yet to hear of its removal, or that keeps it as a sibling.
            let is_bad = match (removed, in_memory) {
                (Some(_), _) => holder.health == CopyHealth::Fresh && holder.copies.iter().all(is_bad),
                (None, Some(copy)) if scene.protocol.data_type().is_none() => matches(&copy.content),
                (None, _) => holder.copies.iter().any(is_bad),
            };
            if is_bad {
                chip.mark_value(label);
            }
        }
    }
    for outcome in scene.clients.iter_mut().filter_map(|client| client.outcome.as_mut()) {
        let Some(read) = view.operations.iter().find(|one| one.id == outcome.operation && one.file == file) else {
            continue;
        };
        let OutcomeView::Ok { content: Some(content), .. } = &read.outcome else { continue };
        let counts = read.kind == OperationKind::Read && Some(read.started) >= removed;
        let is_bad = if removed.is_some() {
            read.siblings.iter().all(is_bad) && matches(content)
        } else {
            read.siblings.iter().any(is_bad) || matches(content)
        };
        if counts && is_bad && session.anomaly(read).is_none() {
            outcome.status = format!("read: {label}");
            outcome.tone = "bad";
        }
    }
    Some(())
}

/// When the removal of an item was acknowledged, unless a client has asked to add it since.
fn removal(item: &str, test: &ValueTest, file: FileId, session: &Session, view: &View) -> Option<Time> {
    let adds = |write| matches!(session.edit_of(write), Some(Edit::Add(added)) if added == item);
    if view.operations.iter().any(|one| one.file == file && one.ended.is_none() && adds(one.id)) {
        return None;
    }
    // A whole value without the item removes it only if an earlier one had it.
    let mut absent_since = None;
    for event in session.events().about(Subject::Acknowledged(file)).rev().take(WRITES_LIMIT) {
        let EventKind::OperationDone { operation, kind, .. } = event.kind else { continue };
        let has_it = session.written_by(operation).map(|content| test.matches(content.bytes()));
        match session.edit_of(operation) {
            Some(Edit::Remove(removed)) if removed == item => return Some(event.at),
            Some(_) if adds(operation) => return absent_since,
            None if has_it == Some(true) && absent_since.is_some() => return absent_since,
            None if has_it == Some(false) || kind == OperationKind::Delete => absent_since = Some(event.at),
            _ => {}
        }
    }
    None
}
