//! The options on a server's command line.

use super::unit::Unit;
use crate::files::file::Priority;
use crate::system::System;

/// `number` tells the brokers apart.
pub(super) fn flags(words: &[(usize, String)], number: usize, unit: &mut Unit) {
    let mut words = words.iter().peekable();
    while let Some((line, word)) = words.next() {
        let mut next =
            || words.next_if(|(_, next)| !next.starts_with("--") && next != "-c").map(|(_, next)| next.as_str());
        let option = match (unit.system, word.as_str()) {
            (System::PostgreSql, "-F") => "fsync=off",
            (System::PostgreSql, "-c") | (System::Kafka, "--override") => next().unwrap_or_default(),
            (System::PostgreSql, _) if word.starts_with("-c") => word[2..].trim_ascii_start(),
            _ if word.starts_with('-') => word.trim_start_matches('-'),
            _ => continue,
        };
        let (key, attached) = option.split_once(['=', ' ']).map_or((option, None), |(key, value)| (key, Some(value)));
        let line = unit.locate(*line, key);
        match unit.system {
            System::PostgreSql => {
                unit.set(line, &key.to_ascii_lowercase().replace('-', "_"), attached.unwrap_or_default());
            }
            System::Kafka => unit.write(&format!("server{number}.properties"), line, key, attached.unwrap_or_default()),
            System::Redis => {
                let values: Vec<&str> = attached.into_iter().chain(std::iter::from_fn(next)).collect();
                unit.set(line, key, values.join(" ").trim_matches(['"', '\'']));
            }
            System::Etcd => unit.set(line, key, attached.or_else(next).unwrap_or("true")),
            System::MongoDb if key == "journalCommitInterval" => {
                unit.give(line, "commitIntervalMs", "commitIntervalMs", attached.or_else(next).unwrap_or_default());
            }
            System::MongoDb if key == "nojournal" || word.contains("inMemory") => {
                unit.refuse(line, "a server without a journal has no model");
            }
            System::MySql | System::MariaDb
                if key.bytes().all(|letter| letter.is_ascii_alphanumeric() || b"-_".contains(&letter)) =>
            {
                let value = attached.or_else(next).map(|value| format!("={value}")).unwrap_or_default();
                unit.push("options", Priority::Option, line, &format!("{key}{value}"));
            }
            _ => {}
        }
    }
}
