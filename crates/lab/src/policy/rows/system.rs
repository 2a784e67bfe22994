//! The settings of the real database that a scenario names.

use replicarium_scenario::{Scenario, toml_string};
use replicarium_systems::{Configuration, Support, System};

use super::{Choice, Live, Section, Setting, Widget};

const PRESET_TABLES: [&str; 4] = ["protocol.", "policy.", "cluster.", "backups["];
const PRESET_CLIENT_FIELDS: [&str; 4] = ["].time_out", "].attempt_time_out", "].attempts", "].idempotency_key"];

/// Puts the system's settings in place of those that follow from them. A change to one of those would win over the
/// preset, so that the system's own setting had no effect any more.
pub(super) fn adapt(sections: &mut Vec<Section>, scenario: &Scenario) {
    let Some(configuration) = scenario.system() else { return };
    let system = configuration.system();
    let named = scenario.named_settings();
    let is_own = |key: &str| {
        let backup = key.split_once('.').map(|(table, _)| table).filter(|table| table.starts_with("backups["));
        named.iter().any(|(name, _)| name.starts_with(backup.unwrap_or(key)))
    };
    for section in sections.iter_mut() {
        section.settings.retain(|setting| !is_preset(system, &setting.key) || is_own(&setting.key));
    }
    let section = |title: String, is_main: bool| {
        let shown = system.settings().iter().filter(|one| one.support != Support::Ignored && one.is_main == is_main);
        Section { title, is_open: is_main, settings: shown.map(|one| control(one, &configuration)).collect() }
    };
    sections.splice(
        0..0,
        [section(system.title().to_owned(), true), section(format!("More {} settings", system.title()), false)],
    );
    sections.retain(|section| !section.settings.is_empty());
}

fn is_preset(system: System, key: &str) -> bool {
    PRESET_TABLES.iter().any(|table| key.starts_with(table))
        || PRESET_CLIENT_FIELDS.iter().any(|field| key.ends_with(field))
        || (system == System::Etcd && key.ends_with("].read_from"))
        || (system == System::MongoDb && key.ends_with("].acks"))
}

fn control(setting: &replicarium_systems::Setting, configuration: &Configuration) -> Setting {
    let now = configuration.text(setting.name);
    let unlisted = if setting.choices.contains(&now) { None } else { Some(now) };
    Setting {
        key: format!("system.{}", setting.name),
        label: setting.name.to_owned(),
        help: setting.about.to_owned(),
        widget: Widget::List,
        live: Live::Beginning,
        brief: "",
        choices: setting.choices.iter().copied().chain(unlisted).map(choice).collect(),
        now: choice(now).value,
    }
}

fn choice(text: &str) -> Choice {
    let value = toml_string(text);
    Choice { value, label: if text.is_empty() { "(empty)" } else { text }.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::policy::rows::sections;

    fn shown(scenario: &Scenario) -> Vec<(String, String)> {
        let all = sections(&scenario.settings, scenario).into_iter().flat_map(|section| section.settings);
        all.map(|setting| (setting.key, setting.now)).collect()
    }

    #[test]
    fn a_choice_changes_its_own_control_and_no_other() {
        for &system in System::LIST {
            let scenario =
                Scenario::parse("t.toml", &format!("version = 2\nsystem.name = '{}'", system.name())).unwrap();
            let mut accepted = 0;
            for setting in sections(&scenario.settings, &scenario).into_iter().take(2).flat_map(|one| one.settings) {
                for Choice { value, .. } in setting.choices {
                    // Some choices need another setting to change too.
                    let Ok(changed) = scenario.set(&setting.key, &value) else { continue };
                    let mut expected = shown(&scenario);
                    expected.iter_mut().find(|(key, _)| *key == setting.key).unwrap().1 = value;
                    assert_eq!(shown(&changed), expected);
                    accepted += usize::from(setting.key.starts_with("system."));
                }
            }
            assert!(accepted > 10, "{system:?}");
        }
    }

    #[test]
    fn what_the_scenario_sets_itself_keeps_its_control() {
        let text = "version = 2\nsystem = { name = 'redis', backups = 'nightly' }\npolicy.checksums = false\nbackups = [{ name = 'vault' }]";
        let shown = shown(&Scenario::parse("t.toml", text).unwrap());
        let kept: Vec<&str> =
            shown.iter().map(|(key, _)| key.as_str()).filter(|key| is_preset(System::Redis, key)).collect();
        assert_eq!(kept, ["policy.checksums", "backups[1].every", "backups[1].keep", "backups[1].log_archive"]);
    }
}
