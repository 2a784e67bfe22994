//! Lists what a challenge allows: commands by name, and settings as links into the policy editor.

use replicarium_course::{Allowed, Exercise, Kind};
use replicarium_engine::text::counted;
use yew::prelude::*;

use crate::act::{Act, PolicyAct};
use crate::course::opened::Opened;
use crate::course::sizing;
use crate::policy::rows;

/// The allowed commands and settings, and their limits.
pub(super) fn draw(opened: &Opened, act: &Callback<Act>) -> Html {
    let exercise = &opened.exercise;
    let commands: Vec<String> = exercise.allowed.commands.iter().map(|name| name.replace('_', " ")).collect();
    let settings = settings(exercise);
    let sizes = sizing::settings(&exercise.scenario).into_iter();
    let sizes: Vec<String> =
        sizes.filter(|setting| exercise.allowed.allows_setting(&setting.key)).map(|setting| setting.label).collect();
    let limits = limits(exercise);
    html! {
        <p key="allowed" class="quiet-note allowance" data-testid="allowance">
            if !commands.is_empty() {
                { format!("Allowed commands: {}. ", commands.join(", ")) }
            }
            if !settings.is_empty() {
                { "Settings you can change: " }
                { for settings.into_iter().enumerate().map(|(index, (key, label))| {
                    let onclick = act.reform(move |_: MouseEvent| Act::Policy(PolicyAct::Show(key.clone())));
                    html! { <span key={index}>if index > 0 { { ", " } }<button type="button" class="link" {onclick}>{ label }</button></span> }
                }) }
                { ". " }
            }
            if !sizes.is_empty() {
                { format!("Change these in the simple view: {}. ", sizes.join(", ")) }
            }
            if !limits.is_empty() {
                { format!("At most {}. ", limits.join(", ")) }
            }
            if exercise.kind == Kind::Build {
                { "Test your design with any fault. Tests aren't submitted." }
            }
        </p>
    }
}

/// The key and the policy editor's label of each allowed setting.
fn settings(exercise: &Exercise) -> Vec<(String, String)> {
    let scenario = &exercise.scenario;
    let all: Vec<rows::Setting> =
        rows::sections(&scenario.settings, scenario).into_iter().flat_map(|section| section.settings).collect();
    let named = |key: &String| {
        let only = Allowed { settings: vec![key.clone()], ..Allowed::default() };
        let mut found = all.iter().filter(|setting| only.allows_setting(&setting.key));
        let first = found.next()?;
        let label = match (found.next(), key.split('[').next()) {
            (Some(_), _) => format!("all {key} settings"),
            (None, Some("files")) => format!("copies of {}", first.label),
            (None, _) => first.label.clone(),
        };
        Some((first.key.clone(), label))
    };
    let sizes = sizing::settings(scenario);
    let keys = exercise.allowed.settings.iter().filter(|key| sizes.iter().all(|size| size.key != **key));
    keys.map(|key| named(key).unwrap_or_else(|| (key.clone(), key.clone()))).collect()
}

fn limits(exercise: &Exercise) -> Vec<String> {
    let limits = exercise.limits;
    let limits = [
        ("fault", limits.faults),
        ("command", limits.commands),
        ("setting", limits.settings),
        ("server", limits.servers),
    ];
    let describe = |(what, limit): (&str, Option<u32>)| limit.map(|limit| counted(limit.into(), what));
    limits.into_iter().filter_map(describe).collect()
}

#[cfg(test)]
mod tests {
    use replicarium_course::BUILT_IN;

    use super::*;

    #[test]
    fn every_setting_of_the_course_has_a_name_in_the_panel() {
        let mut count = 0;
        for (id, text) in BUILT_IN {
            let exercise = Exercise::parse(&format!("{id}.toml"), text).unwrap();
            for (key, label) in settings(&exercise) {
                assert!(!label.contains(['_', '[']) && key != label, "{}: {label}", exercise.id);
                count += 1;
            }
        }
        assert!(count > 10, "{count} settings");
    }
}
