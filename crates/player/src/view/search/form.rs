//! Draws the settings of a search.

use replicarium_session::Session;
use replicarium_session::analysis::{SearchFault, SearchGoal};
use web_sys::HtmlSelectElement;
use yew::prelude::*;

use crate::search::form::{Change, Form, goals};

const FAULTS: [usize; 7] = [0, 1, 2, 3, 5, 10, 20];
const LOST_DISKS: [usize; 5] = [0, 1, 2, 3, 5];
const SCHEDULES: [usize; 4] = [1_000, 5_000, 20_000, 100_000];

pub(super) fn draw(form: &Form, session: &Session, send: &Callback<Change>) -> Html {
    let check = |id: &str, label: &str, checked: bool, change: Change| {
        let mut letters = label.chars();
        let label: String = letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect();
        html! {
            <label><input type="checkbox" data-testid={format!("search-{id}")} {checked} onchange={send.reform(move |_| change)} />{ label }</label>
        }
    };
    let select = |id: &str,
                  label: &'static str,
                  values: &'static [usize],
                  chosen: usize,
                  change: fn(usize) -> Change| {
        let onchange = send.reform(move |event: Event| {
            let index = usize::try_from(event.target_unchecked_into::<HtmlSelectElement>().selected_index());
            change(values[index.unwrap_or(0)])
        });
        let option = |value: &usize| html! { <option selected={*value == chosen}>{ value.to_string() }</option> };
        html! { <label>{ label }<select data-testid={format!("search-{id}")} {onchange}>{ for values.iter().map(option) }</select></label> }
    };
    let goal =
        |goal: &SearchGoal| check(goal.name(), goal.noun(), form.settings.goals.contains(goal), Change::Goal(*goal));
    let kind = |kind: &SearchFault| check(kind.name(), kind.plural(), form.kinds.contains(kind), Change::Kind(*kind));
    let has_past = session.now() > session.start() || session.given() > 0;
    html! {
        <div class="search-form">
            <fieldset><legend>{ "Failures to search for" }</legend>{ for goals(session).iter().map(goal) }</fieldset>
            <fieldset><legend>{ "Faults" }</legend>{ for SearchFault::ALL.iter().map(kind) }</fieldset>
            <fieldset>
                <legend>{ "Limits" }</legend>
                { select("faults", "Faults", &FAULTS, form.settings.faults, Change::Faults) }
                { select("lost-disks", "Lost disks", &LOST_DISKS, form.settings.lost_disks, Change::LostDisks) }
                { select("schedules", "Schedules", &SCHEDULES, form.schedules, Change::Schedules) }
            </fieldset>
            if has_past { { check("from-now", "Continue from this moment, not from the start", form.is_from_now, Change::FromNow) } }
        </div>
    }
}
