//! For the tests of several crates: names everything in a scenario, and finds the IDs that a text still has.

use std::sync::Arc;

use replicarium_scenario::{Override, Scenario};

/// The settings that name every server, zone and client of a scenario, and some servers that it may add.
pub fn settings(scenario: &Scenario) -> Vec<Override> {
    let set = |key: &str, value: String| Override { key: key.to_owned(), value };
    let list = |names: Vec<String>| format!("{names:?}");
    let settings = &scenario.settings;
    let servers = (1..=settings.servers.len() + 20).map(|number| format!("db-{number}"));
    let zones: Vec<String> =
        ('A'..='Z').zip(0..).map(|(letter, index)| format!("{letter} = \"Site no. {index}\"")).collect();
    let clients =
        (1..=settings.clients.len()).map(|number| set(&format!("clients[{number}].name"), format!("app{number}")));
    let cluster = [
        set("cluster.names", list(servers.collect())),
        set("cluster.zone_names", format!("{{ {} }}", zones.join(", "))),
    ];
    cluster.into_iter().chain(clients).collect()
}

/// A built-in scenario in which everything has a name.
pub fn named(slug: &str) -> Arc<Scenario> {
    let scenario = Scenario::by_slug(slug).unwrap_or_else(|| panic!("there is no scenario {slug}"));
    Arc::new(Scenario::parse_with(slug, &scenario.source, &settings(scenario)).expect("the names are valid"))
}

/// Whether a text has a word such as `S1`, `C1`, `client 1` or `Zone A`.
pub fn has_id(text: &str) -> bool {
    let is_number = |word: &str| word.parse::<u16>().is_ok();
    let words: Vec<&str> = text.split(|letter: char| !letter.is_alphanumeric()).collect();
    let is_pair = |pair: &[&str]| match pair[0] {
        "client" | "Client" => is_number(pair[1]),
        "Zone" | "zone" => matches!(pair[1].as_bytes(), [b'A'..=b'Z']),
        _ => false,
    };
    words.iter().any(|word| word.strip_prefix(['S', 'C']).is_some_and(is_number)) || words.windows(2).any(is_pair)
}

/// Fails with the texts that have an ID, one of each form.
#[track_caller]
pub fn assert_no_ids(texts: impl IntoIterator<Item = String>) {
    let texts: Vec<String> = texts.into_iter().collect();
    assert!(texts.iter().any(|text| text.contains("db-1")), "no text has a name");
    let form = |text: &String| text.replace(|letter: char| letter.is_ascii_digit(), "#");
    let mut found: Vec<String> = texts.iter().filter(|text| has_id(text)).map(form).collect();
    found.sort();
    found.dedup();
    assert!(found.is_empty(), "\n{}", found.join("\n"));
}
