//! Changes of the policy while the cluster runs.

use replicarium_engine::world::Command;
use replicarium_scenario::command_from_text;

/// The commands that apply these changes to a running cluster.
pub(super) fn commands(changes: &[(String, String)]) -> Vec<Result<Command, String>> {
    let rules: Vec<String> = changes
        .iter()
        .filter_map(|(key, value)| {
            let key = key.strip_prefix("policy.").or_else(|| key.strip_prefix("protocol."))?;
            let is_time = value.chars().next().is_some_and(|letter| letter.is_ascii_digit()) && value.contains(' ');
            let value = if is_time || value == "never" { format!("\"{value}\"") } else { value.clone() };
            Some(format!("{key} = {value}"))
        })
        .collect();
    let mut commands = Vec::new();
    if !rules.is_empty() {
        commands.push(command_from_text(&format!("policy = {{ {} }}", rules.join(", ")), 0));
    }
    for (key, value) in changes {
        let client = key.strip_prefix("clients[").and_then(|key| key.split_once("].workload."));
        if let Some((number, field)) = client {
            let text = format!("workload = {{ client = \"client {number}\", {field} = {value} }}");
            commands.push(command_from_text(&text, 0));
        }
    }
    commands
}

#[cfg(test)]
mod tests {
    use replicarium_scenario::Scenario;

    use super::*;
    use crate::policy::fit_tests::set_if_it_fits;
    use crate::policy::rows::{self, Live, Widget};

    fn pair(key: &str, value: &str) -> (String, String) {
        (key.to_owned(), value.to_owned())
    }

    #[test]
    #[ignore = "slow"]
    fn every_choice_can_be_set_and_every_live_setting_has_a_command() {
        crate::parallel::for_each(crate::depth::sample(Scenario::all(), 15), |scenario| {
            for setting in rows::sections(&scenario.settings, scenario).into_iter().flat_map(|one| one.settings) {
                assert!(!setting.help.is_empty() && !setting.label.is_empty(), "{}", setting.key);
                let has_now = setting.choices.iter().any(|choice| choice.value == setting.now);
                assert!(
                    has_now || setting.widget == Widget::Text,
                    "{}: {} of {}",
                    setting.key,
                    setting.now,
                    scenario.slug()
                );
                for choice in &setting.choices {
                    if let Some(set) = &set_if_it_fits(scenario, &setting.key, &choice.value) {
                        let shown = rows::sections(&set.settings, set).into_iter().flat_map(|one| one.settings);
                        let now = shown.into_iter().find(|one| one.key == setting.key).map(|one| one.now);
                        assert_eq!(now.as_deref(), Some(choice.value.as_str()), "{}", setting.key);
                    }
                    if setting.live != Live::Beginning {
                        let given = commands(&[pair(&setting.key, &choice.value)]);
                        assert!(matches!(given.as_slice(), [Ok(_)]), "{} = {}: {given:?}", setting.key, choice.value);
                    }
                }
            }
        });
    }
}
