//! Every setting has the effect that its mark claims, and every value gives a scenario or an error of its own.

use replicarium_systems::{Configuration, Kind, Preset, Support, System};

use super::{played, scenario};

/// Settings under which others begin to matter.
const ENABLING: [(&str, &str); 11] = [
    ("j", "false"),
    ("rpl_semi_sync_master_timeout", "4294967295"),
    ("rpl_semi_sync_master_enabled", "ON"),
    ("backups", "nightly"),
    ("archive_mode", "on"),
    ("archive_timeout", "60"),
    ("synchronous_mode", "on"),
    ("default.replication.factor", "3"),
    ("appendonly", "yes"),
    ("min-replicas-to-write", "1"),
    ("synchronous_standby_names", "ANY 1 (*)"),
];

fn with(mut configuration: Configuration, name: &str, value: &str) -> Configuration {
    configuration.set(name, value).unwrap_or_else(|error| panic!("{value}: {error}"));
    configuration
}

fn bases(system: System) -> Vec<Configuration> {
    let own = ENABLING.iter().filter(|(name, _)| system.setting(name).is_some());
    let enabled = own.fold(Configuration::new(system), |base, (name, value)| with(base, name, value));
    // The binary log is needed, and so always on, only with replicas.
    let alone = (system == System::MariaDb).then(|| with(Configuration::new(system), "replicas", "0"));
    [Configuration::new(system), enabled].into_iter().chain(alone).collect()
}

#[test]
fn a_setting_changes_the_preset_unless_it_is_marked_as_ignored() {
    let mut wrong = Vec::new();
    for &system in System::LIST {
        for setting in system.settings() {
            let has_effect = bases(system).iter().any(|base| {
                let mut presets =
                    setting.choices.iter().filter_map(|value| with(base.clone(), setting.name, value).preset().ok());
                let effect = |preset: Preset| (preset.to_toml(), preset.zones, preset.is_on_one_machine);
                presets.any(|preset| effect(preset) != effect(base.preset().unwrap()))
            });
            // These only bound another setting, so their effect is an error.
            let is_bound = ["brokers", "nodes", "max_wal_senders", "wal_level", "log_bin"].contains(&setting.name)
                && setting
                    .choices
                    .iter()
                    .any(|value| with(bases(system)[1].clone(), setting.name, value).preset().is_err())
                && setting.support == Support::Approximated;
            if (has_effect || is_bound) == (setting.support == Support::Ignored) {
                wrong.push((system, setting.name));
            }
        }
    }
    assert_eq!(wrong, []);
}

#[test]
fn every_offered_value_acknowledges_writes_and_every_extreme_is_a_valid_scenario() {
    let write = "until = '1 s'\nat = [{ time = '100 ms', write = { file = 'a', text = '1' } }]\nexpect = [{ file = 'a', acknowledged = 1 }]\n";
    for base in System::LIST.iter().copied().flat_map(bases) {
        for setting in base.system().settings() {
            let offered = setting.choices.iter().map(|value| with(base.clone(), setting.name, value));
            for configuration in offered.filter(|one| one.preset().is_ok()) {
                played(scenario(&format!("{write}{}", configuration.to_toml())));
            }
            let (Kind::Number { min, max } | Kind::Duration { min, max, .. }) = setting.kind else { continue };
            for value in [min.to_string(), max.to_string(), format!("{min}ms"), format!("{max}ms")] {
                let mut configuration = base.clone();
                if let Ok(preset) = configuration.set(setting.name, &value).and_then(|()| configuration.preset()) {
                    let named = scenario(&configuration.to_toml()).settings;
                    let mut mapped = scenario(&preset.to_toml()).settings;
                    // Only `[system]` changes the words.
                    mapped.policy.role_words = named.policy.role_words;
                    mapped.policy.coordinator_word = named.policy.coordinator_word;
                    assert_eq!(named, mapped);
                }
            }
        }
    }
}

#[test]
fn standbys_take_their_names_from_the_list_where_a_scenario_allows_them() {
    for (list, expected) in [
        ("ANY 1 (east, west)", "pg1 east west"),
        ("FIRST 1 (s1, S2)", "pg1 pg-s1 pg-S2"),
        ("a, primary", "pg1 pg-a pg-primary"),
        ("pg1, PG1, *", "pg2 pg1 pg3"),
        ("ANY 2 (db1, db2, db3, db4)", "db1 db2 db3"),
        ("\"a \"\"b\", a_name_that_is_much_too_long_for_a_card", "pg1 pg2 pg3"),
    ] {
        let configuration = with(Configuration::new(System::PostgreSql), "synchronous_standby_names", list);
        let names = scenario(&configuration.to_toml()).names();
        assert_eq!(names.iter().map(|(_, name)| name).collect::<Vec<_>>().join(" "), expected);
    }
}

#[test]
fn an_idle_minute_has_few_events_and_a_stream_of_writes_does_not_queue() {
    for &system in System::LIST {
        let text = bases(system)[1].to_toml();
        let events = played(scenario(&format!("until = '1 min'\n{text}"))).events().len();
        assert!(events < if system == System::Etcd { 5_500 } else { 1_500 }, "{system:?}: {events}");
        played(scenario(&format!(
            "until = '500 ms'\nclients = [{{ workload = {{ rate = 1000, read_percent = 0, files = 1000 }} }}]\n\
             expect = [{{ latency = 'writes', percentile = 99, most = '20 ms' }}]\n{text}"
        )));
    }
}
