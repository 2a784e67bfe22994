//! The captions and the stage of runs in which everything has a name.

#[path = "../../../../tests/support/naming.rs"]
mod naming;

use std::sync::Arc;

use replicarium_scenario::Scenario;

use super::Visit;

#[test]
#[ignore = "slow"]
fn captions_and_labels_have_no_ids() {
    let mut texts = Vec::new();
    let is_small = |scenario: &&Arc<Scenario>| scenario.settings.servers.len() <= 9 && scenario.names().is_empty();
    for scenario in Scenario::all().iter().filter(is_small) {
        let mut visit = Visit::from_scenario(&naming::named(&scenario.slug));
        visit.watch_to_the_end();
        let scene = visit.run.scene();
        assert!(!scene.zones.is_empty(), "named zones are drawn");
        texts.extend(scene.cards.iter().flat_map(|card| [&card.name, &card.zone_name]).cloned());
        texts.extend(scene.clients.iter().map(|client| client.name.clone()));
        texts.extend(scene.logs.iter().flat_map(|logs| &logs.rows).flat_map(|row| [&row.name, &row.state]).cloned());
        texts.extend(visit.captions.into_iter().map(|(_, text)| text));
    }
    assert!(texts.iter().any(|text| text.starts_with("app1 writes")), "a name keeps its case");
    naming::assert_no_ids(texts);
}
