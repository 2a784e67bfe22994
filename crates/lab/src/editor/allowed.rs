//! The commands and settings that the learner may use, and their limits.

use replicarium_course::{Field, Kind};
use yew::prelude::*;

use super::edit::Edit;
use super::fields::Form;
use super::state::Message;

/// The commands that exercises usually allow. A file may name any other.
const COMMANDS: [&str; 19] = [
    "write",
    "read",
    "delete",
    "kill",
    "crash",
    "restart",
    "pause",
    "resume",
    "wipe",
    "rot",
    "cut",
    "heal",
    "partition",
    "heal_all",
    "zone_outage",
    "zone_return",
    "promote",
    "add_server",
    "set_copies",
];

pub(super) fn draw(form: &Form<'_>) -> Html {
    let is_built = form.editor.draft().kind() == Kind::Build;
    html! {
        <section key="allowed" class="editor-part" aria-labelledby="sheet-allowed">
            <h2 key="head" id="sheet-allowed">{ "What learners can do" }</h2>
            <p key="says">{ "Everything else is locked, with an explanation. Attempts that exceed a limit are not graded." }</p>
            <fieldset key="commands" class="allow-all">
                <legend key="legend">{ "Commands" }</legend>
                { for commands(form).into_iter().map(|name| chip(form, &name)) }
            </fieldset>
            if is_built || form.manuscript().get("allow.settings").is_some() {
                { form.list("allow.settings", "Settings", "One per line, such as policy.failover. Enter policy to allow every policy setting.", 3) }
            }
            { form.line("allow.because", "Why everything else is locked", "") }
            <div key="row" class="beside">
                { form.number("limits.faults", "Maximum faults", "") }
                { form.number("limits.commands", "Maximum commands", "") }
                { form.number("limits.servers", "Maximum servers", "") }
                { form.line("limits.time", "Time limit", "For example, 2 s.") }
            </div>
            if let Some(fault) = form.fault("allow") {
                <p key="fault" class="field-error">{ fault }</p>
            }
        </section>
    }
}

/// The usual commands, plus any others that the file names.
fn commands(form: &Form<'_>) -> Vec<String> {
    let own = form.manuscript().entries("allow.commands").iter().map(Field::said);
    let unusual = own.filter(|name| !COMMANDS.contains(name));
    COMMANDS.into_iter().chain(unusual).map(str::to_owned).collect()
}

fn chip(form: &Form<'_>, name: &str) -> Html {
    let is_on = form.manuscript().entries("allow.commands").iter().any(|one| one.said() == name);
    let shown = name.replace('_', " ");
    let onchange = form.on::<Event>(Message::Edit(Edit::ToggleCommand(name.to_owned())));
    html! {
        <label key={name.to_owned()} class={classes!("allow-one", is_on.then_some("on"))}>
            <input type="checkbox" checked={is_on} data-testid={format!("allow-{name}")} {onchange} />{ shown }
        </label>
    }
}
