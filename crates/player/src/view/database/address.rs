//! A configuration in the page's address: `#/database/kafka?acks=1`.

use replicarium_engine::text::quoted;
use replicarium_systems::{Configuration, FaultKind, InputState, Reading, System};

const ROUTE: &str = "#/database";
/// Says that the settings were pasted. The text itself may hold secrets and host names, so it stays out.
const INPUT_KEY: &str = "input";
/// The settings that the pasted text did not give, with commas between them.
const ASSUMED_KEY: &str = "assumed";
const INPUT_STATES: [(&str, InputState); 3] =
    [("pasted", InputState::Read), ("unread", InputState::PartlyRead), ("faulty", InputState::Faulty)];
/// The kind of fault that a pasted status showed.
const FAULT_KEY: &str = "fault";
const FAULTS: [(&str, FaultKind); 6] = [
    ("hanging-commits", FaultKind::HangingCommits),
    ("refused-writes", FaultKind::RefusedWrites),
    ("no-leader", FaultKind::NoLeader),
    ("lag", FaultKind::Lag),
    ("missing-copies", FaultKind::MissingCopies),
    ("disk-error", FaultKind::DiskError),
];
/// The version that a pasted status showed.
const SERVER_KEY: &str = "server-version";
const VERSION_CHARACTERS_LIMIT: usize = 20;
/// Present if a pasted status didn't show how far the replicas are behind.
const LAG_KEY: &str = "unknown-lag";
const UNKNOWN_LAG: &str = "The pasted status didn't show how far the replicas are behind, so a failover may lose more.";

pub(in crate::view) fn is_route(fragment: &str) -> bool {
    fragment.strip_prefix(ROUTE).is_some_and(|rest| rest.is_empty() || rest.starts_with(['/', '?']))
}

pub(super) fn write(reading: &Reading) -> String {
    let configuration = &reading.configuration;
    let input = INPUT_STATES.iter().find(|(_, state)| Some(*state) == reading.input_state());
    let pairs = configuration.changed().into_iter().chain(input.map(|(word, _)| (INPUT_KEY, *word)));
    let assumed = reading.assumed.join(",");
    let pairs = pairs.chain((input.is_some() && !assumed.is_empty()).then_some((ASSUMED_KEY, assumed.as_str())));
    let fault = FAULTS.iter().find(|(_, kind)| Some(*kind) == reading.fault_kind());
    let pairs = pairs.chain(fault.map(|(word, _)| (FAULT_KEY, *word)));
    let pairs = pairs.chain(reading.observed_version.as_deref().map(|version| (SERVER_KEY, version)));
    let lacks_lag = reading.observed_version.is_some() && reading.unknown_lag.is_some();
    let pairs = pairs.chain(lacks_lag.then_some((LAG_KEY, "true")));
    let query = form_urlencoded::Serializer::new(String::new()).extend_pairs(pairs).finish();
    let separator = if query.is_empty() { "" } else { "?" };
    format!("{ROUTE}/{}{separator}{query}", configuration.system().name())
}

pub(super) fn read(fragment: &str) -> Result<Reading, String> {
    let rest = fragment.strip_prefix(ROUTE).unwrap_or_default();
    let (path, query) = rest.split_once('?').unwrap_or((rest, ""));
    let system = match path.trim_matches('/') {
        "" => System::PostgreSql,
        name => System::from_name(name).ok_or_else(|| {
            format!("There is no model of {}. The systems are {}.", quoted(name), System::names().join(", "))
        })?,
    };
    let mut configuration = Configuration::new(system);
    let mut input = None;
    let mut assumed = Vec::new();
    let mut fault = None;
    let mut observed_version = None;
    let mut unknown_lag = None;
    for (name, value) in form_urlencoded::parse(query.as_bytes()) {
        match &*name {
            INPUT_KEY => {
                let known = INPUT_STATES.iter().find(|(word, _)| *word == value);
                input = Some(known.map_or(InputState::PartlyRead, |(_, state)| *state));
            }
            ASSUMED_KEY => assumed = value.split(',').filter_map(|name| Some(system.setting(name)?.name)).collect(),
            FAULT_KEY => fault = FAULTS.iter().find(|(word, _)| *word == value).map(|(_, kind)| *kind),
            SERVER_KEY => observed_version = is_version(&value).then(|| value.to_string()),
            LAG_KEY => unknown_lag = Some(UNKNOWN_LAG),
            _ => configuration.set(&name, &value).map_err(|error| format!("This address can't be opened: {error}"))?,
        }
    }
    let Some(state) = input else { return Ok(configuration.into()) };
    let mut reading = Reading::without_input(configuration, state);
    reading.assumed = assumed;
    if observed_version.is_some() {
        reading.unknown_lag = unknown_lag;
    }
    reading.observed_version = observed_version;
    if let Some(kind) = fault {
        reading.set_fault(kind);
    }
    Ok(reading)
}

fn is_version(text: &str) -> bool {
    (1..=VERSION_CHARACTERS_LIMIT).contains(&text.len())
        && text.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_choice_survives_the_address() {
        for &system in System::LIST {
            for setting in system.settings() {
                for choice in setting.choices {
                    let mut configuration = Configuration::new(system);
                    configuration.set(setting.name, choice).unwrap();
                    let address = write(&configuration.clone().into());
                    assert!(is_route(&address));
                    assert_eq!(read(&address), Ok(configuration.into()));
                }
            }
        }
    }

    #[test]
    fn an_address_is_no_more_reassuring_than_the_pasted_text() {
        for (text, word) in [("fsync = on\n", "pasted"), ("fsync = on\ninclude 'secret-host.conf'\n", "unread")] {
            let pasted = replicarium_systems::read_files(&[("postgresql.conf", text)], None).unwrap();
            let address = write(&pasted);
            assert!(
                address.starts_with(&format!("#/database/postgresql?standbys=0&input={word}&assumed=")),
                "{address}"
            );
            let reloaded = read(&address).unwrap();
            assert_eq!(reloaded.may_hide_a_loss(), pasted.may_hide_a_loss());
            assert!(reloaded.unknown_lag.is_some());
            assert!(reloaded.notes[0].contains("Paste it again"));
            assert_eq!(reloaded.assumed, pasted.assumed);
            assert_eq!(write(&reloaded), address);
        }
        assert!(read("#/database/redis?input=faulty").unwrap().present_fault.is_some());
    }

    #[test]
    fn a_reload_keeps_the_version_the_assumptions_and_the_kind_of_fault() {
        let statuses = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/fixtures/released/15777d78/statuses");
        for entry in std::fs::read_dir(statuses).unwrap() {
            let text = std::fs::read_to_string(entry.unwrap().path()).unwrap();
            let mut pasted = replicarium_systems::read_files(&[("status.txt", &text)], None).unwrap();
            assert!(pasted.observed_version.is_some());
            assert_eq!(read(&write(&pasted)).unwrap().assumptions(), pasted.assumptions());
            assert_eq!(read(&write(&pasted)).unwrap().unknown_lag.is_some(), pasted.unknown_lag.is_some());
            for (_, kind) in FAULTS {
                pasted.set_fault(kind);
                let reloaded = read(&write(&pasted)).unwrap();
                assert_eq!(reloaded.present_fault, pasted.present_fault);
                assert_eq!(reloaded.observed_version, pasted.observed_version);
                assert_eq!(write(&reloaded), write(&pasted));
            }
        }
        assert_eq!(read("#/database/redis?input=pasted&server-version=new").unwrap().observed_version, None);
    }

    #[test]
    fn a_wrong_address_is_refused() {
        assert!(read("#/database/oracle").unwrap_err().contains("postgresql, patroni"));
        assert!(read("#/database/kafka?acks=2").unwrap_err().contains("`acks` must be"));
        assert!(!is_route("#/databases"));
    }

    #[test]
    fn released_addresses_keep_their_meaning() {
        let configuration =
            read("#/database/postgresql?synchronous_standby_names=ANY+1+%28*%29&standbys=3").unwrap().configuration;
        assert_eq!(configuration.changed(), [("synchronous_standby_names", "ANY 1 (*)"), ("standbys", "3")]);
    }
}
