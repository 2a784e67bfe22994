//! A configuration in the page's address: `#/database/kafka?acks=1`.

use replicarium_engine::text::quoted;
use replicarium_systems::{Configuration, System};

const ROUTE: &str = "#/database";

pub(in crate::view) fn is_route(fragment: &str) -> bool {
    fragment.strip_prefix(ROUTE).is_some_and(|rest| rest.is_empty() || rest.starts_with(['/', '?']))
}

pub(super) fn write(configuration: &Configuration) -> String {
    let query = form_urlencoded::Serializer::new(String::new()).extend_pairs(configuration.changed()).finish();
    let separator = if query.is_empty() { "" } else { "?" };
    format!("{ROUTE}/{}{separator}{query}", configuration.system().name())
}

pub(super) fn read(fragment: &str) -> Result<Configuration, String> {
    let rest = fragment.strip_prefix(ROUTE).unwrap_or_default();
    let (path, query) = rest.split_once('?').unwrap_or((rest, ""));
    let system = match path.trim_matches('/') {
        "" => System::PostgreSql,
        name => System::from_name(name).ok_or_else(|| {
            format!("There is no model of {}. The systems are {}.", quoted(name), System::names().join(", "))
        })?,
    };
    let mut configuration = Configuration::new(system);
    for (name, value) in form_urlencoded::parse(query.as_bytes()) {
        configuration.set(&name, &value).map_err(|error| format!("This address can't be opened: {error}"))?;
    }
    Ok(configuration)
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
                    assert!(is_route(&write(&configuration)));
                    assert_eq!(read(&write(&configuration)), Ok(configuration));
                }
            }
        }
    }

    #[test]
    fn a_wrong_address_is_refused() {
        assert!(read("#/database/oracle").unwrap_err().contains("postgresql, patroni"));
        assert!(read("#/database/kafka?acks=2").unwrap_err().contains("`acks` must be"));
        assert!(!is_route("#/databases"));
    }

    #[test]
    fn released_addresses_keep_their_meaning() {
        let configuration = read("#/database/postgresql?synchronous_standby_names=ANY+1+%28*%29&standbys=3").unwrap();
        assert_eq!(configuration.changed(), [("synchronous_standby_names", "ANY 1 (*)"), ("standbys", "3")]);
    }
}
