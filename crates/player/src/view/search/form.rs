//! The settings of a search.

use replicarium_engine::replication::Property;
use replicarium_session::Session;
use replicarium_session::analysis::{Search, SearchError, SearchFault, SearchGoal, SearchSettings};
use web_sys::HtmlSelectElement;
use yew::prelude::*;

const FAULTS: [usize; 7] = [0, 1, 2, 3, 5, 10, 20];
const LOST_DISKS: [usize; 5] = [0, 1, 2, 3, 5];
const SCHEDULES: [usize; 4] = [1_000, 5_000, 20_000, 100_000];

#[derive(Clone, Copy)]
pub(super) enum Change {
    Goal(SearchGoal),
    Kind(SearchFault),
    Faults(usize),
    LostDisks(usize),
    Schedules(usize),
    FromNow,
}

fn goals(session: &Session) -> Vec<SearchGoal> {
    let can_diverge = session.description().has(Property::CanDiverge);
    SearchGoal::ALL.iter().copied().filter(|goal| can_diverge || *goal != SearchGoal::Divergence).collect()
}

pub(super) struct Form {
    settings: SearchSettings,
    kinds: Vec<SearchFault>,
    schedules: usize,
    pub(super) is_from_now: bool,
}

impl Form {
    /// A run that the user has changed is searched from now, since the changes may be part of its design. A game
    /// is only about lost writes and stopped service, unless the visitor asks for more.
    pub(super) fn new(session: &Session, is_game: bool) -> Self {
        let is_from_now = session.given() > 0;
        let mut settings = SearchSettings::default();
        settings.goals = if is_game { vec![SearchGoal::LostWrite, SearchGoal::Outage] } else { goals(session) };
        let schedules = usize::try_from(settings.schedules).unwrap_or(usize::MAX);
        Self { settings, kinds: session.usual_faults(), schedules, is_from_now }
    }

    pub(super) fn apply(&mut self, change: Change) {
        match change {
            Change::Goal(goal) => toggle(&mut self.settings.goals, goal),
            Change::Kind(kind) => toggle(&mut self.kinds, kind),
            Change::Faults(count) => self.settings.faults = count,
            Change::LostDisks(count) => self.settings.lost_disks = count,
            Change::Schedules(count) => self.schedules = count,
            Change::FromNow => self.is_from_now = !self.is_from_now,
        }
    }

    /// The search, and its number of schedules.
    pub(super) fn begin(&self, session: &Session) -> Result<(Search, usize), SearchError> {
        let mut settings = self.settings.clone();
        settings.kinds = Some(self.kinds.clone());
        settings.schedules = self.schedules as u64;
        let begin = if self.is_from_now { Search::new } else { Search::from_start };
        Ok((begin(session, settings)?, self.schedules))
    }

    pub(super) fn draw(&self, session: &Session, send: &Callback<Change>) -> Html {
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
        let goal = |goal: &SearchGoal| {
            check(goal.name(), goal.noun(), self.settings.goals.contains(goal), Change::Goal(*goal))
        };
        let kind =
            |kind: &SearchFault| check(kind.name(), kind.plural(), self.kinds.contains(kind), Change::Kind(*kind));
        let has_past = session.now() > session.start() || session.given() > 0;
        html! {
            <div class="search-form">
                <fieldset><legend>{ "Failures to search for" }</legend>{ for goals(session).iter().map(goal) }</fieldset>
                <fieldset><legend>{ "Faults" }</legend>{ for SearchFault::ALL.iter().map(kind) }</fieldset>
                <fieldset>
                    <legend>{ "Limits" }</legend>
                    { select("faults", "Faults", &FAULTS, self.settings.faults, Change::Faults) }
                    { select("lost-disks", "Lost disks", &LOST_DISKS, self.settings.lost_disks, Change::LostDisks) }
                    { select("schedules", "Schedules", &SCHEDULES, self.schedules, Change::Schedules) }
                </fieldset>
                if has_past { { check("from-now", "Continue from this moment, not from the start", self.is_from_now, Change::FromNow) } }
            </div>
        }
    }
}

fn toggle<T: PartialEq>(chosen: &mut Vec<T>, item: T) {
    match chosen.iter().position(|other| *other == item) {
        Some(index) => drop(chosen.remove(index)),
        None => chosen.push(item),
    }
}
