//! Predicts which settings fit a built-in scenario's cluster, independently of the scenario's own validation.

use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::world::{Command, FileRequest, Placement};
use replicarium_scenario::{Scenario, ScenarioError};

use super::{protocol, reading};

/// The field that is blamed, and the message.
type Refusal = (String, String);

/// Sets a value, and checks that it is accepted if it fits and gets exactly the right refusal if it doesn't.
pub(crate) fn set_if_it_fits(scenario: &Scenario, key: &str, value: &str) -> Option<Scenario> {
    let set = protocol::set(scenario, key, value);
    let preset = scenario.system().zip(key.strip_prefix("system.")).map(|(mut system, name)| {
        system.set(name, value.trim_matches('"')).unwrap();
        system.preset()
    });
    let expected = match preset {
        // The stories of real systems name each of their servers in a command.
        Some(Ok(preset)) if preset.servers.len() < scenario.settings.servers.len() => {
            assert!(set.is_err_and(|error| error.field.starts_with("at[")), "{key} = {value} in {}", scenario.slug());
            return None;
        }
        Some(preset) => preset.err().map(|error| (format!("system.{}", error.name), error.message)),
        None => expected_refusal(scenario, key, value),
    };
    assert_eq!(set.as_ref().err().map(refusal), expected, "{key} = {value} in {}", scenario.slug());
    set.ok()
}

/// A real system decides its protocol, so the panel offers no other. A file on named servers needs one with a leader.
pub(crate) fn switchable() -> impl Iterator<Item = &'static std::sync::Arc<Scenario>> {
    Scenario::all().iter().filter(|scenario| scenario.system().is_none() && scenario.settings.first_servers.is_empty())
}

fn refusal(error: &ScenarioError) -> Refusal {
    (error.field.clone(), error.message.clone())
}

fn servers_text(servers: usize) -> String {
    if servers == 1 { "1 server".to_owned() } else { format!("{servers} servers") }
}

/// The numbers of copies that files and clients ask for after the change, each with its key.
fn copies(scenario: &Scenario, key: &str, value: &str) -> Vec<(String, usize)> {
    let of_files = (1..).zip(&scenario.files).map(|(number, (_, _, placement)): (usize, _)| {
        let factor = if let Placement::Ring { factor } = placement { Some(*factor) } else { None };
        (format!("files[{number}].copies"), factor)
    });
    let of_clients = (1..)
        .zip(&scenario.settings.clients)
        .map(|(number, client): (usize, _)| (format!("clients[{number}].copies"), client.replication_factor));
    let changed = |(field, factor): (String, Option<u8>)| {
        let count = if field == key { value.parse().ok() } else { factor.map(usize::from) };
        Some((field, count?))
    };
    of_files.chain(of_clients).filter_map(changed).collect()
}

fn expected_refusal(scenario: &Scenario, key: &str, value: &str) -> Option<Refusal> {
    let mut settings = scenario.settings.clone();
    if key == protocol::KEY {
        settings.policy.files = ProtocolKind::for_files(value).unwrap();
    }
    if settings.first_servers.keys().any(|file| !settings.can_adjust_copies(file)) {
        let message = "a protocol without a leader chooses its servers; give the file a tier";
        return Some(("files[1].servers".to_owned(), message.to_owned()));
    }
    for (number, (file, ..)) in (1_usize..).zip(&scenario.files) {
        let named = settings.first_servers.get(file).map_or(0, Vec::len);
        if key == format!("files[{number}].copies") && value.parse().is_ok_and(|copies: usize| copies < named) {
            return Some((
                key.to_owned(),
                format!("expected a number of at least {named}, since servers names that many"),
            ));
        }
    }
    let hosted = settings.coordinator_servers.len();
    if key == "cluster.coordinators" && value.parse::<usize>().unwrap() < hosted {
        return Some((
            key.to_owned(),
            format!("expected at least {hosted}, because coordinator_servers names that many"),
        ));
    }
    let rule = |name: &str| {
        let asked = format!("protocol.{name}");
        if asked == key { value.to_owned() } else { reading::value(&asked, &settings).value }
    };
    let numbers = |names: [&str; 3]| names.map(|name| rule(name).parse::<usize>().unwrap());
    let servers = settings.servers.len();
    let copies = copies(scenario, key, value);
    match protocol::name(settings.policy.files) {
        "erasure" => shards_refusal(numbers(["data_shards", "parity_shards", "extra_shards"]), servers, copies),
        "quorum" => quorums_refusal(numbers(["replication_factor", "write_quorum", "read_quorum"]), servers, copies),
        "primary-replica" if rule("when_short") == "\"wait\"" => {
            let acks = rule("acks").parse::<usize>().ok()?;
            let tiers = &settings.tiers;
            if let Some(tier) = tiers.files.values().find(|tier| tiers.servers(**tier).len() <= acks) {
                let message =
                    format!("expected at least {} servers, because a write waits for {acks} replicas", acks + 1);
                return Some((format!("cluster.tiers.{}", tiers.name(*tier)), message));
            }
            let grows = scenario.plan.iter().any(|timed| matches!(timed.command, Command::AddServer { .. }));
            // A client without a workload writes nothing that would wait for acks.
            let idle = (1..).zip(&settings.clients).filter(|(_, client)| client.workload.is_none());
            let idle: Vec<String> = idle.map(|(number, _): (usize, _)| format!("clients[{number}].copies")).collect();
            let copies = copies.into_iter().filter(|(field, _)| !idle.contains(field)).collect();
            acks_refusal(acks, (!grows).then_some(servers), copies)
        }
        "multi-primary" => edits_refusal(scenario, rule("resolution").trim_matches('"')),
        _ => None,
    }
}

fn edits_refusal(scenario: &Scenario, resolution: &str) -> Option<Refusal> {
    (1..).zip(&scenario.plan).find_map(|(number, timed): (usize, _)| {
        let Command::ByClient { request: FileRequest::Edit { edit, .. }, .. } = &timed.command else { return None };
        let needed = edit.data_type().noun();
        let message = format!("expected an edit for a {resolution}, which this file is, not for a {needed}");
        let is_wrong = ["counter", "set", "text"].contains(&resolution) && resolution != needed;
        is_wrong.then(|| (format!("at[{number}].edit"), message))
    })
}

fn shards_refusal([data, parity, extra]: [usize; 3], servers: usize, copies: Vec<(String, usize)>) -> Option<Refusal> {
    let shards = data + parity;
    if extra > parity {
        let message = format!("no write can store {data} + {extra} of {shards} shards; lower extra_shards to {parity}");
        return Some(("protocol.extra_shards".to_owned(), message));
    }
    if shards > servers {
        let cure = format!("use {shards} servers, or lower data_shards or parity_shards");
        let message = format!("{data} + {parity} shards don't fit on {}; {cure}", servers_text(servers));
        return Some(("protocol.data_shards".to_owned(), message));
    }
    let (field, count) = copies.into_iter().find(|(_, count)| *count != shards)?;
    Some((field, format!("a file in {data} + {parity} shards can't have copies = {count}; leave out its copies")))
}

fn quorums_refusal([factor, write, read]: [usize; 3], servers: usize, copies: Vec<(String, usize)>) -> Option<Refusal> {
    let misfit = |replicas: usize, source: &str| {
        let above = |letter: char, count: usize, name: &'static str| {
            let message = format!("{letter} = {count} is above N = {replicas}; lower {name} or raise {source}");
            (count > replicas).then_some((name, message))
        };
        let has = servers_text(servers);
        let too_many = format!("N = {replicas} replicas don't fit on {has}; use more servers or lower {source}");
        above('W', write, "write_quorum")
            .or_else(|| above('R', read, "read_quorum"))
            .or_else(|| (replicas > servers).then_some(("replication_factor", too_many)))
    };
    if let Some((name, message)) = misfit(factor, "replication_factor") {
        return Some((format!("protocol.{name}"), message));
    }
    copies.into_iter().find_map(|(field, count)| Some((field, misfit(count, "the file's copies")?.1)))
}

/// `servers` is none if the scenario adds some later.
fn acks_refusal(acks: usize, servers: Option<usize>, copies: Vec<(String, usize)>) -> Option<Refusal> {
    if let Some(servers) = servers.filter(|servers| *servers <= acks) {
        let cluster = if servers == 1 { "a single server".to_owned() } else { servers_text(servers) };
        let reason = format!("a cluster of {cluster} has no more replicas than that");
        return Some((
            "protocol.acks".to_owned(),
            format!("expected at most {}, not {acks}, because {reason}", servers - 1),
        ));
    }
    let (field, _) = copies.into_iter().find(|(_, count)| *count <= acks)?;
    Some((field, format!("expected at least {} copies, including the primary's, to satisfy protocol.acks", acks + 1)))
}

fn assert_switches_back(scenario: &Scenario, switched: &Scenario, word: &str) -> Scenario {
    assert_eq!(protocol::name(switched.settings.policy.files), word);
    let back = protocol::set(switched, protocol::KEY, protocol::name(scenario.settings.policy.files));
    back.unwrap_or_else(|error| panic!("{word} and back: {error}"))
}

#[test]
fn every_scenario_switches_to_every_protocol_that_fits_and_back_without_losing_a_rule() {
    for scenario in switchable() {
        for word in ProtocolKind::file_words() {
            if let Some(switched) = set_if_it_fits(scenario, protocol::KEY, word) {
                let back = assert_switches_back(scenario, &switched, word);
                assert_eq!(back.settings, scenario.settings, "{} by way of {word}", scenario.slug());
            }
        }
    }
}

#[test]
fn every_scenario_with_two_servers_switches_to_shards_that_are_chosen_to_fit_and_back() {
    for scenario in switchable().filter(|scenario| scenario.settings.servers.len() > 1) {
        let asked = copies(scenario, "", "");
        let shards = asked.first().map_or(scenario.settings.servers.len().min(6), |(_, count)| *count);
        if shards == 1 {
            // No code fits a file that must stay on one server.
            continue;
        }
        let mut changes = vec![(protocol::KEY.to_owned(), "erasure".to_owned())];
        let rules = [("data_shards", shards - 1), ("parity_shards", 1), ("extra_shards", 1)];
        changes.extend(rules.map(|(name, count)| (format!("protocol.{name}"), count.to_string())));
        let switched = protocol::set_all(scenario, &changes);
        let switched = switched.unwrap_or_else(|error| panic!("{}: {error}", scenario.slug()));
        let shown =
            ["protocol.data_shards", "protocol.parity_shards"].map(|key| reading::value(key, &switched.settings).value);
        assert_eq!(shown, [(shards - 1).to_string(), "1".to_owned()], "{}", scenario.slug());

        // The shard settings are kept for the next switch. Everything else is unchanged.
        let mut expected = scenario.settings.clone();
        expected.policy.erasure = switched.settings.policy.erasure;
        assert_eq!(assert_switches_back(scenario, &switched, "erasure").settings, expected, "{}", scenario.slug());
    }
}

#[test]
fn the_default_shards_are_refused_on_three_servers() {
    let error = protocol::set(Scenario::by_slug("three-copies").unwrap(), protocol::KEY, "erasure").unwrap_err();
    assert_eq!(error.field, "protocol.data_shards");
    assert_eq!(
        error.message,
        "4 + 2 shards don't fit on 3 servers; use 6 servers, or lower data_shards or parity_shards"
    );
}

#[test]
fn settings_that_are_possible_only_together_can_be_set_at_once() {
    let scenario = Scenario::by_slug("quorum-overlap").unwrap();
    let keys = scenario.settings.policy.files.key_settings();
    let ones: Vec<_> = keys.iter().map(|key| (format!("protocol.{}", key.name), "1".to_owned())).collect();
    let error = protocol::set_all(scenario, &ones[..1]).unwrap_err();
    assert_eq!(error.message, "W = 2 is above N = 1; lower write_quorum or raise replication_factor");
    assert!(protocol::set_all(scenario, &ones).is_ok());
}
