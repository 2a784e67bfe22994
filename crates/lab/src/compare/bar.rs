//! The comparison's top bar: what the two runs share, how they differ, and the buttons that change them.

use replicarium_engine::text::listed;
use replicarium_session::analysis::{Comparison, Setup, Shared, Side};
use yew::prelude::*;

use super::Move;
use super::designs::{self, Difference};
use crate::act::Act;
use crate::labels;
use crate::policy::{protocol, rows};

/// More differences than this are counted instead of named.
const NAMES_LIMIT: usize = 3;
/// The keys of the inputs that say what happens to a design.
const ACTIONS: [&str; 3] = ["plan", "commands", "random faults"];

/// How two runs are set up, with the differences in plain words.
pub(crate) struct Summary {
    setup: Setup,
    difference: String,
}

impl Summary {
    /// Both runs must be at their end.
    pub(super) fn new(comparison: &Comparison, designs: &[Difference]) -> Self {
        let scenarios = Side::BOTH.map(|side| comparison.world(side).session().scenario());
        let mut setup = comparison.setup().clone();
        // Different protocols always have different settings, so don't list those.
        if scenarios[0].settings.policy.files != scenarios[1].settings.policy.files {
            setup.different.retain(|contrast| contrast.key == protocol::KEY || !contrast.key.starts_with("protocol."));
        }
        // A setting may be a command in one run, and a fault may be planned in only one.
        let [of_a, of_b] = Side::BOTH.map(|side| designs::actions(comparison.world(side).session()));
        if !designs.is_empty() && of_a == of_b {
            setup.different.retain(|contrast| !ACTIONS.contains(&contrast.key.as_str()));
            setup.same.retain(|same| !ACTIONS.contains(&same.what.as_str()));
            if !of_a.is_empty() {
                setup.same.insert(0, Shared { what: "writes and faults".to_owned(), detail: String::new() });
            }
        }
        for same in &mut setup.same {
            same.what = in_plain_words(&same.what).to_owned();
        }
        let mut names: Vec<String> = designs.iter().map(|difference| difference.subject.clone()).collect();
        for contrast in &mut setup.different {
            let key = contrast.key.as_str();
            let has_label = key != protocol::KEY && !key.contains('[');
            let label = if has_label { scenarios.iter().find_map(|scenario| rows::label(scenario, key)) } else { None };
            let label = label.or_else(|| key.starts_with("backups").then(|| "the backups".to_owned()));
            contrast.key = label.unwrap_or_else(|| {
                let name = scenarios.iter().find_map(|scenario| labels::entry_setting_name(scenario, key));
                let plain = |key: &str| key.replace(['.', '_', '['], " ").replace(']', "");
                name.unwrap_or_else(|| plain(in_plain_words(key).trim_end_matches(".name")))
            });
            if !names.contains(&contrast.key) {
                names.push(contrast.key.clone());
            }
        }
        if names.len() > NAMES_LIMIT {
            let more = names.drain(NAMES_LIMIT..).count();
            names.push(format!("{more} more"));
        }
        Self { setup, difference: if names.is_empty() { "nothing".to_owned() } else { listed(&names) } }
    }
}

/// The reports keep their keys, because programs read them.
fn in_plain_words(key: &str) -> &str {
    match key {
        "plan" => "the scheduled actions",
        "commands" => "your actions",
        other => other,
    }
}

/// Draws the bar. `summary` is `None` while the runs are being opened.
pub(crate) fn draw(summary: Option<&Summary>, act: &Callback<Act>) -> Html {
    let send = |what: Move| {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::Compare(what.clone())))
    };
    html! {
        <div key="same" class="same-bar" data-testid="compare-setup">
            if let Some(Summary { setup, difference }) = summary {
                <p key="same">
                    <span class="quiet">{ "Same in both: " }</span>
                    { for setup.same.iter().enumerate().map(|(index, same)| html! {
                        <span key={same.what.clone()}>
                            { if index > 0 { " · " } else { "" } }<b>{ &same.what }</b>
                            if !same.detail.is_empty() { { " " }<span class="quiet">{ format!("({})", same.detail) }</span> }
                        </span>
                    }) }
                    if setup.same.is_empty() { { "nothing" } }
                </p>
                <p key="different">
                    <span class="quiet">{ "Different: " }</span>
                    <b data-testid="compare-different" title={list_differences(setup)}>{ difference }</b>
                </p>
            } else {
                <p key="same" class="quiet">{ "Starting both runs…" }</p>
            }
            <span key="ways" class="ways">
                <button key="a" data-testid="change-a" onclick={send(Move::Choose(Side::A))}>{ "Change A…" }</button>
                <button key="b" data-testid="change-b" onclick={send(Move::Choose(Side::B))}>{ "Change B…" }</button>
                <button key="swap" data-testid="compare-swap" onclick={send(Move::Swap)}>{ "Swap" }</button>
                <button key="close" data-testid="compare-close" title="Close (Esc)" onclick={send(Move::Close)}>{ "Close" }</button>
            </span>
        </div>
    }
}

/// All differences, one per line.
fn list_differences(setup: &Setup) -> String {
    let lines: Vec<String> = setup
        .different
        .iter()
        .map(|contrast| {
            format!(
                "{}: A {}, B {}",
                contrast.key,
                labels::setting_value(&contrast.a),
                labels::setting_value(&contrast.b)
            )
        })
        .collect();
    lines.join("\n")
}
