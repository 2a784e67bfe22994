//! What a server stores for a file other than a plain copy: shards, siblings, tombstones and hints.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{CopyView, View};
use replicarium_session::Session;
use replicarium_stage::shard::shard_name;

/// Whether the bytes of a copy are a shard, and not the file. A file on one server is never split.
pub(crate) fn is_shard(copy: &CopyView, view: &View) -> bool {
    view.policy.description().splits_files()
        && view.ledger.rows.iter().any(|row| row.file == copy.file && row.copies.len() > 1)
}

/// A copy's version, as in `v2` or `shard of v2`.
pub(crate) fn version(copy: &CopyView, view: &View) -> String {
    if is_shard(copy, view) { format!("shard of {}", copy.version) } else { copy.version.to_string() }
}

/// The inspector's lines about a server's shards, siblings, tombstones and hints; none for what it doesn't have.
pub(crate) fn lines(session: &Session, view: &View, server: ServerId) -> Vec<(&'static str, String)> {
    let [mut shards, mut siblings, mut tombstones, mut hints] = [const { Vec::<String>::new() }; 4];
    for row in &view.ledger.rows {
        let Some(file) = session
            .describe(row.file)
            .filter(|file| file.protocol.waits_for_quorums() || file.protocol.keeps_concurrent_values())
        else {
            continue;
        };
        let Some(holder) = file.holders.iter().find(|one| one.server == server && !one.copies.is_empty()) else {
            continue;
        };
        let name = &row.name;
        if holder.copies.len() > 1 {
            let versions: Vec<String> = holder.copies.iter().map(|copy| copy.version.to_string()).collect();
            siblings.push(format!("{name} {}", versions.join(", ")));
        }
        if holder.copies.iter().any(|copy| copy.content.is_none()) {
            tombstones.push(name.clone());
        } else if let Some((data, shard)) = file.protocol.shards_needed().zip(holder.shard) {
            shards.push(format!("{} of {name}", shard_name(shard, data)));
        }
        hints.extend(holder.hints.iter().map(|member| format!("{name} for {member}")));
    }
    let all = [("Shards", shards), ("Siblings", siblings), ("Tombstones", tombstones), ("Hints", hints)];
    all.into_iter().filter(|(_, items)| !items.is_empty()).map(|(label, items)| (label, items.join("; "))).collect()
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::Span;
    use replicarium_scenario::Scenario;

    use super::*;

    fn start(slug: &str) -> Session {
        let scenario = Scenario::by_slug(slug).expect("a built-in scenario");
        Session::new(scenario, scenario.seed)
    }

    #[test]
    fn the_inspector_lists_shards_siblings_tombstones_and_hints() {
        for (slug, label) in [
            ("erasure-any-two", "Shards"),
            ("quorum-cart", "Siblings"),
            ("quorum-tombstone", "Tombstones"),
            ("quorum-sloppy", "Hints"),
        ] {
            let mut session = start(slug);
            let end = session.start() + session.scenario().until;
            loop {
                let view = session.view();
                let mut all = view.servers.iter().flat_map(|server| lines(&session, &view, server.id));
                if all.any(|(known, _)| known == label) {
                    break;
                }
                assert!(session.now() < end, "{slug} never shows {label}");
                session.advance(session.now() + Span::from_millis(10));
            }
        }
    }
}
