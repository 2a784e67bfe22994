//! A configuration in the page's address: `#/database/kafka?acks=1`.

use replicarium_engine::text::quoted;
use replicarium_systems::{Configuration, InputState, Reading, System};

const ROUTE: &str = "#/database";
/// Says that the settings were pasted. The text itself may hold secrets and host names, so it stays out.
const INPUT_KEY: &str = "input";
/// The settings that the pasted text did not give, with commas between them.
const ASSUMED_KEY: &str = "assumed";
const INPUT_STATES: [(&str, InputState); 3] =
    [("pasted", InputState::Read), ("unread", InputState::PartlyRead), ("faulty", InputState::Faulty)];

pub(in crate::view) fn is_route(fragment: &str) -> bool {
    fragment.strip_prefix(ROUTE).is_some_and(|rest| rest.is_empty() || rest.starts_with(['/', '?']))
}

pub(super) fn write(reading: &Reading) -> String {
    let configuration = &reading.configuration;
    let input = INPUT_STATES.iter().find(|(_, state)| Some(*state) == reading.input_state());
    let pairs = configuration.changed().into_iter().chain(input.map(|(word, _)| (INPUT_KEY, *word)));
    let assumed = reading.assumed.join(",");
    let pairs = pairs.chain((input.is_some() && !assumed.is_empty()).then_some((ASSUMED_KEY, assumed.as_str())));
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
    for (name, value) in form_urlencoded::parse(query.as_bytes()) {
        if name == INPUT_KEY {
            let known = INPUT_STATES.iter().find(|(word, _)| *word == value);
            input = Some(known.map_or(InputState::PartlyRead, |(_, state)| *state));
            continue;
        }
        if name == ASSUMED_KEY {
            assumed = value.split(',').filter_map(|name| Some(system.setting(name)?.name)).collect();
            continue;
        }
        configuration.set(&name, &value).map_err(|error| format!("This address can't be opened: {error}"))?;
    }
    Ok(match input {
        Some(state) => {
            let mut reading = Reading::without_input(configuration, state);
            reading.assumed = assumed;
            reading
        }
        None => configuration.into(),
    })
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
            assert!(reloaded.notes[0].contains("Paste it again"));
            assert_eq!(reloaded.assumed, pasted.assumed);
            assert_eq!(write(&reloaded), address);
        }
        assert!(read("#/database/redis?input=faulty").unwrap().present_fault.is_some());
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
