//! The exercise's kind, and the run imported from the playground.

use replicarium_course::Kind;
use replicarium_session::command_label;
use replicarium_stage::words::{list, short_name};
use yew::prelude::*;

use super::edit::Input;
use super::fields::Form;
use super::state::Message;
use crate::act::Act;
use crate::act::course::CourseAct;

/// The most commands that are shown.
const SHOWN: usize = 8;

/// The kinds of exercise, and the role of the teacher's run in each.
const KINDS: [(Kind, &str, &str); 5] = [
    (Kind::Break, "Break it", "Your run is the solution. Learners have to cause the same outcome."),
    (Kind::Build, "Build it", "Your design is the solution. Learners’ designs have to survive your faults."),
    (Kind::Diagnose, "Diagnose it", "Learners watch your run and work out what caused the damage."),
    (Kind::Order, "Order it", "Learners watch your run and predict what comes next."),
    (Kind::Lesson, "Lesson", "Learners predict, watch, explain what happened and then read why."),
];

pub(super) fn draw(form: &Form<'_>, act: &Callback<Act>) -> Html {
    let chosen = form.editor.draft().kind();
    html! {
        <section key="run" class="editor-part" aria-labelledby="sheet-run">
            <h2 key="head" id="sheet-run">{ "The run" }</h2>
            <fieldset key="kinds" class="roles">
                <legend key="legend">{ "Type of exercise" }</legend>
                { for KINDS.into_iter().map(|(kind, title, says)| {
                    let onchange = form.on::<Event>(Message::Kind(kind));
                    html! {
                        <label key={title} class={classes!("answer", (kind == chosen).then_some("picked"))}>
                            <input key="radio" type="radio" name="kind" checked={kind == chosen} data-testid={format!("kind-{}", kind.word())} {onchange} />
                            <span key="says"><b>{ title }</b><small>{ says }</small></span>
                        </label>
                    }
                }) }
            </fieldset>
            { current_run(form, act) }
            if form.editor.draft().has_run() {
                <div key="taken" class="beside">
                    { until(form) }
                    { form.number("seed", "Seed", "Used for the first variant.") }
                    { form.number("minutes", "Minutes", "Estimated time to complete.") }
                </div>
            }
            <div key="notes">{ for form.editor.known.notes.iter().enumerate().map(|(index, note)| html! { <p key={index} class="field-error">{ note }</p> }) }</div>
            if let Some(fault) = form.fault("scenario") {
                <p key="fault" class="field-error">{ fault }</p>
            }
        </section>
    }
}

/// The playground's current run, with the button that imports it.
fn current_run(form: &Form<'_>, act: &Callback<Act>) -> Html {
    let lab_run = &form.editor.lab_run;
    let leave = act.reform(|_: MouseEvent| Act::Course(CourseAct::Leave));
    let settings = lab_run.scenario.overrides.iter().map(|one| format!("{} = {}", one.key, one.value));
    let commands = &lab_run.commands;
    let withheld: Vec<String> = lab_run.withheld.iter().map(|name| short_name(name)).collect();
    html! {
        <div key="at-hand" class="at-hand" data-testid="at-hand">
            <p key="what"><b>{ lab_run.scenario.title() }</b>{ format!(", seed {}, until {}", lab_run.seed, replicarium_engine::sim::Time::ZERO + lab_run.now) }</p>
            <ol key="done">
                { for settings.enumerate().map(|(index, line)| html! { <li key={format!("set-{index}")}><span>{ "set" }</span><code>{ line }</code></li> }) }
                { for commands.iter().take(SHOWN).enumerate().map(|(index, timed)| html! {
                    <li key={index}><span>{ timed.at.to_string() }</span>{ command_label(&timed.command) }</li>
                }) }
                if commands.len() > SHOWN {
                    <li key="more"><span></span>{ format!("and {} more", commands.len() - SHOWN) }</li>
                }
            </ol>
            if commands.is_empty() && lab_run.scenario.overrides.is_empty() {
                <p key="nothing">{ "You haven’t done anything in this run yet. Go to the lab, set up a situation, and press “Back to the editor” there." }</p>
            } else if commands.is_empty() && form.editor.draft().kind() == Kind::Break {
                <p key="nothing">{ "This run has no actions of yours, so it gives no solution. Go to the lab and cause the failure yourself, for example with a server’s Kill button. A variation’s actions belong to the scenario." }</p>
            }
            if !lab_run.withheld.is_empty() {
                <p key="withheld" data-testid="at-hand-withheld">
                    { format!("Learners get filler for deleted files and for files from your computer: {}.", list(&withheld, withheld.len(), "files")) }
                </p>
            }
            <div key="ways" class="button-row">
                if form.editor.has_imported {
                    <span key="taken" class="taken">{ "✓ Imported" }</span>
                } else {
                    { form.button("Import this run", "take-run", if form.editor.draft().has_run() { "" } else { "next" }, Message::Import) }
                }
                <button key="leave" type="button" data-testid="to-playground" onclick={leave}>{ "Go to the lab" }</button>
            </div>
        </div>
    }
}

/// The duration field, which edits the scenario's `until` override.
fn until(form: &Form<'_>) -> Html {
    let value = Input::Duration.text(form.editor.draft());
    let oninput = form.on_input(Input::Duration);
    html! {
        <div key="until" class="blank short">
            <label key="label" for="edit-until">{ "Duration" }</label>
            <input key="input" id="edit-until" data-testid="edit-until" type="text" {value} {oninput} aria-describedby="edit-until-says" />
            <small key="says" id="edit-until-says">{ "For example, 3 s." }</small>
        </div>
    }
}
