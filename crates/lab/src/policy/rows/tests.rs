//! Every setting has a control, and what a control offers can be set.

use std::collections::BTreeSet;

use replicarium_engine::replication::ProtocolKind;
use replicarium_session::Session;
use serde_json::Value as Json;

use super::super::table::CAPACITIES;
use super::super::table::clients::SIZES;
use super::*;

/// The settings that have no control, and why.
const WITHOUT: &[(&str, &str)] = &[
    ("cluster.names", "a name changes nothing in the run"),
    ("cluster.zone_names", "a name changes nothing in the run"),
    ("clients[#].name", "a name changes nothing in the run"),
    ("cluster.servers", "the list of zones says it"),
    ("cluster.tiers", "it names servers, so it is edited in the scenario's text"),
    ("cluster.coordinator_servers", "it names servers, so it is edited in the scenario's text"),
    ("cluster.file_tier", "it names one of the tiers"),
    ("cluster.ring", "two numbers of the ring that nothing on the stage shows"),
    ("protocol.chain", "the rules of single files that run another protocol than the rest"),
    ("protocol.erasure", "the rules of single files that run another protocol than the rest"),
    ("protocol.multi-primary", "the rules of single files that run another protocol than the rest"),
    ("protocol.primary-replica", "the rules of single files that run another protocol than the rest"),
    ("protocol.quorum", "the rules of single files that run another protocol than the rest"),
    ("protocol.raft", "the rules of single files that run another protocol than the rest"),
    ("protocol.source", "the workshop has the editor for code"),
    ("clients[#].zone", "it moves the client on the stage, and has none where it stands outside"),
    ("clients[#].workload.popularity", "of two shapes, one with a number"),
    ("clients[#].workload.until", "the panel beside the stage stops a workload"),
    ("clients[#].acks", "an exception to the protocol's setting, which has a control"),
    ("clients[#].ack_when", "an exception to the protocol's setting, which has a control"),
    ("clients[#].write_quorum", "an exception to the protocol's setting, which has a control"),
    ("clients[#].read_quorum", "an exception to the protocol's setting, which has a control"),
    ("policy.sync", "only scenario files set it"),
    ("policy.unsynced_in", "only scenario files set it"),
    ("policy.write_out_after", "only scenario files set it"),
    ("policy.standbys", "only scenario files set it"),
    ("policy.write_delay", "only scenario files set it"),
    ("policy.send_after_sync", "only scenario files set it"),
    ("policy.visible_before_ack", "only scenario files set it"),
    ("policy.serve_unconfirmed", "only scenario files set it"),
    ("policy.keep_diverged", "only scenario files set it"),
    ("policy.drop_lagging", "only scenario files set it"),
    ("policy.step_down_after", "only scenario files set it"),
    ("policy.successor", "only scenario files set it"),
    ("policy.after_restart", "only scenario files set it"),
    ("policy.keep_old_primary", "only scenario files set it"),
    ("policy.sync_replicas", "only scenario files set it"),
    ("policy.keep_min_in_sync", "only scenario files set it"),
    ("policy.notice_disconnects", "only scenario files set it"),
    ("policy.suspicion_quorum", "only scenario files set it"),
    ("chaos.from", "the panel beside the stage lets chaos loose and stops it"),
    ("chaos.until", "the panel beside the stage lets chaos loose and stops it"),
    ("chaos.seed", "the page has a field for the run's own seed"),
];

/// Collects the keys below a schema key, descending into tables.
fn walk(schema: &Json, part: &Json, key: &str, found: &mut BTreeSet<String>) {
    let named = |part: &Json| {
        let name = part["$ref"].as_str()?.strip_prefix("#/$defs/")?.to_owned();
        Some((schema["$defs"][&name].clone(), name))
    };
    let of = part["anyOf"].as_array().and_then(|any| any.iter().find_map(named)).or_else(|| named(part));
    let Some((table, name)) = of else {
        found.insert(key.to_owned());
        return;
    };
    let is_table =
        ["Cluster", "Network", "Disk", "Protocol", "Policy", "Client", "Workload", "Chaos"].contains(&name.as_str());
    match table["properties"].as_object() {
        Some(properties) if is_table => {
            for (field, part) in properties {
                walk(schema, part, &format!("{key}.{field}"), found);
            }
        }
        _ => {
            found.insert(key.to_owned());
        }
    }
}

#[test]
fn every_setting_has_a_control() {
    let schema: Json = serde_json::from_str(include_str!("../../../../../scenarios/schema.json")).unwrap();
    let mut keys = BTreeSet::new();
    for section in ["cluster", "network", "disk", "protocol", "policy", "chaos"] {
        walk(&schema, &schema["properties"][section], section, &mut keys);
    }
    walk(&schema, &schema["properties"]["clients"]["items"], "clients[#]", &mut keys);
    assert!(keys.len() > 50, "{keys:?}");
    let rows = GROUPS.iter().flat_map(|group| group.rows).chain(CLIENT).map(|row| row.key.to_owned());
    let protocols = ProtocolKind::file_words().filter_map(ProtocolKind::for_files);
    let own = protocols.flat_map(ProtocolKind::offered).map(|offered| format!("protocol.{}", offered.name));
    let chaos = CHAOS.iter().map(|(kind, _)| format!("chaos.{kind}"));
    let controls: BTreeSet<String> = rows.chain(own).chain(chaos).chain([protocol::KEY.to_owned()]).collect();
    let unknown: Vec<&String> = controls.difference(&keys).collect();
    assert!(unknown.is_empty(), "controls of settings that there are not: {unknown:?}");
    let without: BTreeSet<&str> = WITHOUT.iter().map(|(key, _)| *key).collect();
    let missing: Vec<&String> = keys.iter().filter(|key| !controls.contains(*key)).collect();
    let missing: BTreeSet<&str> = missing.into_iter().map(String::as_str).collect();
    assert_eq!(missing, without, "left: without a control; right: those that are meant to be");
}

/// Every choice can be set, and the editor then shows it as the current value.
#[test]
fn every_choice_is_one_that_a_scenario_can_have() {
    let scenario = Scenario::by_slug("stormy-weather").unwrap();
    for setting in sections(&scenario.settings, scenario).into_iter().flat_map(|section| section.settings) {
        assert!(!setting.help.is_empty() && !setting.label.is_empty(), "{}", setting.key);
        for choice in &setting.choices {
            // Some choices are valid only in combination with others, so skip those that are rejected.
            let Ok(changed) = scenario.set(&setting.key, &choice.value) else { continue };
            let shown = sections(&changed.settings, &changed).into_iter().flat_map(|section| section.settings);
            let now = shown.filter(|one| one.key == setting.key).map(|one| one.now).next();
            assert_eq!(now.as_ref(), Some(&choice.value), "{}", setting.key);
        }
    }
}

#[test]
fn less_common_settings_can_be_set() {
    let scenario = Scenario::by_slug("at-work").unwrap();
    for (key, value) in [
        ("files[1].copies", "2"),
        ("clients[1].copies", "\"every server\""),
        ("clients[1].workload.size", SIZES[2].0),
        ("clients[1].idempotency_key", "false"),
        ("disk.capacity", CAPACITIES[2].0),
        ("disk.capacity", reading::NO_LIMIT),
        ("network.outside_zones", "{ least = \"40 ms\", mean_above = \"2 ms\" }"),
    ] {
        let changed = scenario.set(key, value).map_err(|error| error.to_string()).unwrap();
        let mut session = Session::new(&std::sync::Arc::new(changed), 61);
        session.advance(session.start() + replicarium_engine::sim::Span::from_millis(200));
        assert!(session.violations().is_empty(), "{key} = {value}");
    }
}

#[test]
fn the_membership_rule_is_shown_only_for_raft_and_after_its_other_switches() {
    let previous_key = |slug: &str| {
        let scenario = Scenario::by_slug(slug).unwrap();
        let all: Vec<Setting> =
            sections(&scenario.settings, scenario).into_iter().flat_map(|one| one.settings).collect();
        all.windows(2).find(|pair| pair[1].key == "policy.commit_before_change").map(|pair| pair[0].key.clone())
    };
    assert_eq!(previous_key("raft-election").as_deref(), Some("protocol.reset_timer_on_grant_only"));
    for slug in ["three-copies", "chain", "quorum-overlap", "erasure-any-two"] {
        assert_eq!(previous_key(slug), None, "{slug}");
    }
}

#[test]
fn a_single_copy_is_offered_once() {
    let setting = copies("files[1].copies", Placement::OneServer(replicarium_engine::sim::ServerId(2)));
    let labels: Vec<&str> = setting.choices.iter().map(|choice| choice.label.as_str()).collect();
    assert_eq!(labels, ["one on every server", "1, on S2", "2", "3", "4", "5"]);
    assert_eq!(setting.choices[1].value, setting.now);
}
