//! Collects the names of servers, zones and clients. This comes first, because any other field may use them.

use std::borrow::Cow;

use replicarium_engine::notation::{Named, Names};
use replicarium_engine::sim::{ClientId, SERVERS_LIMIT, ServerId, ZoneId};
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use crate::error::Problem;
use crate::limits::CLIENTS_LIMIT;

/// The entries of a list in `[cluster]`.
fn cluster_list<'t, 's>(root: &'t DeTable<'s>, key: &str) -> &'t [Spanned<DeValue<'s>>] {
    let list = root.get("cluster").and_then(|cluster| cluster.get_ref().get(key)?.get_ref().as_array());
    list.map_or(&[], |list| list)
}

/// The entries of `cluster.zones`. One that is not a string is reported later, and counts as the first zone here.
pub(crate) fn zones(root: &DeTable<'_>) -> Vec<String> {
    let entries = cluster_list(root, "zones").iter();
    entries.map(|zone| zone.get_ref().as_str().unwrap_or("A").to_owned()).collect()
}

fn is_letter(zone: &str) -> bool {
    matches!(zone.as_bytes(), [b'A'..=b'Z'])
}

/// An override that only rearranges the zones, by name or by letter, keeps their names.
fn kept_zone_names(zones: &[String], written_zones: &[String]) -> Option<Names> {
    let is_rearranged = zones.iter().all(|zone| is_letter(zone) || written_zones.contains(zone));
    zone_names(written_zones).ok().filter(|_| is_rearranged)
}

/// Writes rearranged zones as letters with `zone_names`, since their new order would give them other letters.
pub(crate) fn pin_zones(root: &mut DeTable<'_>, written_zones: &[String]) {
    let zones = zones(root);
    let kept = kept_zone_names(&zones, written_zones).filter(|names| !names.is_empty() && zones != written_zones);
    let Some(names) = kept else { return };
    let Some(DeValue::Table(cluster)) = root.get_mut("cluster").map(Spanned::get_mut) else { return };
    let key = |text: &str| Spanned::new(0..0, Cow::Owned(text.to_owned()));
    let string = |text: &str| Spanned::new(0..0, DeValue::String(Cow::Owned(text.to_owned())));
    let named =
        || ('A'..='Z').zip(0..).filter_map(|(letter, zone)| Some((letter.to_string(), names.get(ZoneId(zone))?)));
    if let Some(list) = cluster.get_mut("zones") {
        let letter =
            |zone: &String| named().find(|(_, name)| name == zone).map_or_else(|| zone.clone(), |(letter, _)| letter);
        *list.get_mut() = DeValue::Array(zones.iter().map(|zone| string(&letter(zone))).collect());
    }
    let by_letter = cluster.entry(key("zone_names")).or_insert(Spanned::new(0..0, DeValue::Table(DeTable::new())));
    if let DeValue::Table(by_letter) = by_letter.get_mut() {
        by_letter.extend(named().map(|(letter, name)| (key(&letter), string(name))));
    }
}

/// The names in a document. `written_zones` are its zones before any override.
pub(crate) fn read(root: &DeTable<'_>, written_zones: &[String]) -> Result<Names, Problem> {
    let zones = zones(root);
    let mut names = kept_zone_names(&zones, written_zones).map_or_else(|| zone_names(&zones), Ok)?;
    let by_letter = root.get("cluster").and_then(|cluster| cluster.get_ref().get("zone_names")?.get_ref().as_table());
    for (letter, name) in by_letter.into_iter().flatten() {
        let letter = letter.get_ref();
        let field = format!("cluster.zone_names.{letter}");
        let zone = is_letter(letter).then(|| ZoneId(letter.as_bytes()[0] - b'A'));
        let Some(zone) = zone.filter(|zone| names.get(*zone).is_none()) else {
            return Err(Problem::new(
                field,
                "expected the letter of a zone that has no name yet, as in A = \"Frankfurt\"",
            ));
        };
        insert(&mut names, zone.into(), name, field)?;
    }
    let servers = cluster_list(root, "names");
    if servers.len() > SERVERS_LIMIT {
        let message = format!("expected at most {SERVERS_LIMIT} names, not {}", servers.len());
        return Err(Problem::new("cluster.names", message));
    }
    for (number, name) in (1..).zip(servers) {
        insert(&mut names, ServerId(number).into(), name, format!("cluster.names[{number}]"))?;
    }
    let clients = root.get("clients").and_then(|clients| clients.get_ref().as_array());
    for (number, client) in (1..).zip(clients.into_iter().flatten().take(CLIENTS_LIMIT)) {
        if let Some(name) = client.get_ref().get("name") {
            insert(&mut names, ClientId(number).into(), name, format!("clients[{number}].name"))?;
        }
    }
    Ok(names)
}

fn insert(names: &mut Names, id: Named, name: &Spanned<DeValue<'_>>, field: String) -> Result<(), Problem> {
    let inserted = match name.get_ref().as_str() {
        // Its own ID holds the place of a server that has no name.
        Some(name) if name == id.to_string() => Ok(()),
        Some(name) => names.insert(id, name),
        None => Err("expected a quoted name, such as \"db-east\"".to_owned()),
    };
    inserted.map_err(|message| Problem::new(field, message))
}

/// Each new name takes the first letter that the list doesn't use.
fn zone_names(zones: &[String]) -> Result<Names, Problem> {
    let mut names = Names::default();
    let mut free = (b'A'..=b'Z').filter(|letter| !zones.iter().any(|zone| zone.as_bytes() == [*letter]));
    for (number, zone) in (1_usize..).zip(zones) {
        if is_letter(zone) || names.iter().any(|(_, name)| name == zone) {
            continue;
        }
        let inserted = match free.next() {
            Some(letter) => names.insert(ZoneId(letter - b'A').into(), zone),
            None => Err("expected at most 26 different zones".to_owned()),
        };
        inserted.map_err(|message| Problem::new(format!("cluster.zones[{number}]"), message))?;
    }
    Ok(names)
}
