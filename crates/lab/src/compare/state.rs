//! The state of a comparison: the two runs, their views and the current time.

use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_scenario::{Override, Scenario, nearest_setting, override_from_line};
use replicarium_session::analysis::{Comparison, Contender, OutcomeRow, Progress, Side};
use replicarium_session::{Branch, BranchId, Opened, Opening, Session};

use super::Pick;
use super::address::Address;
use super::bar::Summary;
use super::clock::Lanes;
use super::run_view::RunView;
use crate::browser::dom;
use crate::labels::Shared;
use crate::policy::{fit, protocol};
use crate::time::speed::{DEFAULT_SPEED, Pacer};

/// The interval between updates of the status texts and numbers during playback, in milliseconds. Faster updates would
/// be unreadable.
const REFRESH_INTERVAL_MS: f64 = 200.0;

/// Two opened runs, which have reached their common end or are advancing to it.
pub(crate) struct OpenedRuns {
    pub(super) comparison: Comparison,
    pub(super) shown: [RunView; 2],
    pub(super) setup: Summary,
    pub(super) lanes: Shared<Lanes>,
    pub(super) rows_at_end: Shared<Vec<OutcomeRow>>,
    pub(super) rows_now: Shared<Vec<OutcomeRow>>,
    pub(super) summary: String,
    refreshed_at_ms: f64,
    /// The next step to take once both runs have reached the end.
    finish_step: FinishStep,
}

/// The steps that follow once both runs have reached the end. Each takes one time slice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FinishStep {
    /// Build the tracks.
    Tracks,
    /// Fill in the table.
    Table,
    /// Seek one run to the time that is shown first.
    Seek(Side),
    Show,
    Nothing,
}

/// The page's state while it compares two runs.
pub(crate) struct ComparisonState {
    /// The run from which the comparison was opened, at its start, with all its commands.
    here: Session,
    /// The branches that can be chosen.
    pub(super) branches: Vec<Branch>,
    current: BranchId,
    pub(super) picks: [Pick; 2],
    /// The runs opened so far. `opening` is the one in progress.
    opened: [Option<Contender>; 2],
    opening: Option<Opening>,
    /// `None` until both runs are open.
    pub(super) arena: Option<OpenedRuns>,
    pub(super) error_message: Option<String>,
    pub(super) choosing: Option<Side>,
    pub(super) playing: bool,
    pub(super) speed: usize,
    pub(super) pacer: Pacer,
    pub(super) at_end: bool,
    pub(super) hovered: Option<(Side, usize)>,
    /// The time to return to after swapping the runs.
    moment: Option<Span>,
    /// The length that the address has given.
    length: Option<Span>,
    /// The address from which it was opened.
    origin: Option<Address>,
}

impl ComparisonState {
    /// Compares a run with another branch, or else with its scenario's first variation, or else with a changed setting.
    pub(crate) fn new(here: &Session, current: BranchId, other: Option<BranchId>, branches: Vec<Branch>) -> Self {
        // The earlier branch is what was there before the change.
        let is_other_older = other.is_some_and(|other| other.0 < current.0);
        let other = other.map(Pick::Branch);
        let scenario = here.scenario();
        let variation = || (scenario.variation.is_none() && !scenario.tries.is_empty()).then_some(Pick::Variation(1));
        let setting = || Pick::Setting(another_setting(scenario));
        let other = other.or_else(variation).unwrap_or_else(setting);
        Self {
            picks: if is_other_older { [other, Pick::Here] } else { [Pick::Here, other] },
            here: here.clone(),
            branches,
            current,
            opened: [None, None],
            opening: None,
            arena: None,
            error_message: None,
            choosing: None,
            playing: false,
            speed: DEFAULT_SPEED,
            pacer: Pacer::default(),
            at_end: true,
            hovered: None,
            moment: None,
            length: None,
            origin: None,
        }
    }

    pub(super) fn with_address(self, address: Address) -> Self {
        Self {
            picks: address.links.clone().map(Pick::Link),
            length: Some(address.length),
            origin: Some(address),
            ..self
        }
    }

    #[cfg(test)]
    pub(crate) fn outcome(&self) -> Option<(String, Vec<OutcomeRow>)> {
        self.arena.as_ref().map(|arena| (arena.summary.clone(), arena.comparison.outcome_at_end()))
    }

    /// None until it is ready.
    pub(crate) fn address(&self) -> Option<Address> {
        self.arena.as_ref().filter(|_| self.is_ready()).map(|arena| Address::of(&arena.comparison))
    }

    /// The run from which the comparison was opened.
    pub(crate) fn here(&self) -> &Session {
        &self.here
    }

    pub(crate) fn is_playing(&self) -> bool {
        self.playing
    }

    pub(crate) fn pick(&self, side: Side) -> &Pick {
        match side {
            Side::A => &self.picks[0],
            Side::B => &self.picks[1],
        }
    }

    /// Whether both runs have finished and their outcomes are known.
    pub(crate) fn is_ready(&self) -> bool {
        self.arena.as_ref().is_some_and(|arena| arena.finish_step == FinishStep::Nothing)
    }

    /// The progress of the runs, until the comparison is ready.
    pub(crate) fn progress(&self) -> Option<Progress> {
        let arena = self.arena.as_ref()?;
        (arena.finish_step != FinishStep::Nothing).then(|| arena.comparison.progress())
    }

    /// Replaces one of the two runs.
    pub(crate) fn choose(&mut self, side: Side, pick: Pick) {
        let place = match side {
            Side::A => 0,
            Side::B => 1,
        };
        self.picks[place] = pick;
        self.length = None;
        self.reset();
    }

    pub(crate) fn swap(&mut self) {
        let moment = self.arena.as_ref().map(|arena| arena.comparison.now());
        self.picks.swap(0, 1);
        self.reset();
        self.moment = moment;
    }

    fn reset(&mut self) {
        self.opened = [None, None];
        self.opening = None;
        self.arena = None;
        self.error_message = None;
        self.playing = false;
        self.hovered = None;
        self.moment = None;
    }

    /// Opens one run or advances both for one time slice. Returns whether there is more to do.
    pub(crate) fn slice(&mut self, mut has_time: impl FnMut() -> bool) -> bool {
        if self.error_message.is_some() {
            return false;
        }
        if self.arena.is_none() {
            self.open_next(has_time);
            return true;
        }
        let Some(arena) = &mut self.arena else { return false };
        while !arena.comparison.is_complete() {
            arena.comparison.step();
            if !has_time() {
                return true;
            }
        }
        self.take_finish_step();
        !self.is_ready()
    }

    /// Ends both runs where they are. The following slices compare them.
    pub(crate) fn stop(&mut self) {
        if let Some(arena) = &mut self.arena {
            arena.comparison.finish();
        }
    }

    /// Takes the next of the steps that follow the end of both runs.
    fn take_finish_step(&mut self) {
        let Some(arena) = &mut self.arena else { return };
        let comparison = &mut arena.comparison;
        let first = comparison.first_difference().map(|first| first.at);
        let to = self.moment.or(first).unwrap_or_else(|| comparison.length());
        arena.finish_step = match arena.finish_step {
            FinishStep::Tracks => {
                arena.lanes = Shared::new(Lanes::of(comparison));
                FinishStep::Table
            }
            FinishStep::Table => {
                arena.rows_at_end = Shared::new(comparison.outcome_at_end());
                arena.summary = comparison.summary();
                for (shown, side) in arena.shown.iter_mut().zip(Side::BOTH) {
                    shown.choose_table(comparison, side);
                }
                FinishStep::Seek(Side::A)
            }
            FinishStep::Seek(side) => {
                comparison.seek_one(side, to);
                if side == Side::A { FinishStep::Seek(Side::B) } else { FinishStep::Show }
            }
            FinishStep::Show => {
                self.moment = None;
                FinishStep::Nothing
            }
            FinishStep::Nothing => return,
        };
        if arena.finish_step == FinishStep::Nothing {
            self.refresh(true);
        }
    }

    fn open_next(&mut self, has_time: impl FnMut() -> bool) {
        if let Some(place) = self.opened.iter().position(Option::is_none) {
            match self.open(&self.picks[place].clone(), has_time) {
                Ok(opened) => self.opened[place] = opened,
                Err(error_message) => self.error_message = Some(error_message),
            }
            return;
        }
        let [Some(a), Some(b)] = std::mem::take(&mut self.opened) else { return };
        let usual = Comparison::usual_length(a.session(), b.session());
        let length = self.length.map_or(usual, |length| length.min(usual));
        let comparison = Comparison::new(a, b, length);
        self.arena = Some(OpenedRuns {
            shown: Side::BOTH.map(|side| RunView::new(&comparison, side)),
            setup: Summary::of(&comparison),
            lanes: Shared::new(Lanes::of(&comparison)),
            rows_at_end: Shared::new(Vec::new()),
            rows_now: Shared::new(comparison.outcome_now()),
            summary: String::new(),
            refreshed_at_ms: 0.0,
            finish_step: FinishStep::Tracks,
            comparison,
        });
    }

    /// Works on opening a run for one time slice. Returns `None` if there is more to do.
    fn open(&mut self, pick: &Pick, has_time: impl FnMut() -> bool) -> Result<Option<Contender>, String> {
        let name = self.name(pick);
        if *pick == Pick::Here {
            return Ok(Some(Contender::new(&name, self.here.clone())));
        }
        let mut opening = match self.opening.take() {
            Some(opening) => opening,
            None => self.opening_of(pick)?,
        };
        let opened = opening.go_on(has_time).map_err(|error| crate::labels::sentence(&error.to_string()))?;
        let Some(Opened { session, .. }) = opened else {
            self.opening = Some(opening);
            return Ok(None);
        };
        Ok(Some(match pick {
            Pick::Here | Pick::Branch(_) | Pick::Scenario(_) | Pick::Link(_) => Contender::new(&name, session),
            Pick::Variation(_) | Pick::Setting(_) => Contender::like_in(&name, session, &self.here),
        }))
    }

    /// Starts opening the chosen run.
    fn opening_of(&self, pick: &Pick) -> Result<Opening, String> {
        let seed = self.here.seed();
        let varied = |scenario: Scenario| Opening::new(&Arc::new(scenario), seed);
        match pick {
            Pick::Here => Ok(Opening::new(self.here.scenario(), seed)),
            Pick::Branch(id) => {
                let branch = self.branches.iter().find(|branch| branch.id == *id);
                let branch = branch.ok_or_else(|| "This branch no longer exists.".to_owned())?;
                Ok(Opening::of_run(&branch.run, None))
            }
            Pick::Variation(number) => self
                .here
                .scenario()
                .varied(Some(*number))
                .map(varied)
                .map_err(|error| crate::labels::sentence(&error.message)),
            Pick::Link(link) => Opening::of_link(link).map_err(|error| format!("This link can't be opened: {error}.")),
            Pick::Setting(line) => changed(self.here.scenario(), line).map(varied),
            Pick::Scenario(slug) => {
                let scenario = Scenario::by_slug(slug).ok_or_else(|| "There is no such scenario.".to_owned())?;
                Ok(Opening::new(scenario, seed))
            }
        }
    }

    /// The display name of a choice.
    pub(crate) fn name(&self, pick: &Pick) -> String {
        match pick {
            Pick::Here => {
                let own = self.branches.iter().find(|branch| branch.id == self.current);
                own.map_or_else(|| "this run".to_owned(), |branch| branch.name.clone())
            }
            Pick::Branch(id) => {
                let branch = self.branches.iter().find(|branch| branch.id == *id);
                branch.map_or_else(|| "a branch".to_owned(), |branch| branch.name.clone())
            }
            Pick::Variation(number) => {
                let tried = number.checked_sub(1).and_then(|at| self.here.scenario().tries.get(at));
                tried.map_or_else(|| "a variation".to_owned(), |tried| tried.title.clone())
            }
            Pick::Setting(line) => line.clone(),
            Pick::Link(link) => {
                self.origin.as_ref().and_then(|origin| origin.name_of(link)).unwrap_or("a linked run").to_owned()
            }
            Pick::Scenario(slug) => {
                Scenario::by_slug(slug).map_or_else(|| slug.clone(), |scenario| scenario.title().to_owned())
            }
        }
    }

    /// The labels of the two runs: the one setting in which they differ, or else the names of the choices.
    pub(crate) fn labels(&self) -> [String; 2] {
        let by_setting = self.arena.as_ref().and_then(|arena| arena.comparison.setup().labels());
        by_setting.unwrap_or_else(|| [self.name(&self.picks[0]), self.name(&self.picks[1])])
    }

    /// The branches other than the current one.
    pub(crate) fn others(&self) -> impl Iterator<Item = &Branch> {
        self.branches.iter().filter(|branch| branch.id != self.current)
    }

    pub(crate) fn seek(&mut self, to: Span) {
        let Some(arena) = &mut self.arena else { return };
        arena.comparison.seek(to);
        self.refresh(true);
    }

    /// Advances playback by one frame. Returns whether to render again.
    pub(crate) fn frame(&mut self, at_ms: f64) -> bool {
        let span = self.pacer.frame(at_ms, self.speed);
        let Some(arena) = &mut self.arena else { return false };
        if span == Span::ZERO {
            return false;
        }
        let now = arena.comparison.now();
        let end = arena.comparison.length();
        arena.comparison.seek((now + span).min(end));
        if now + span >= end {
            self.play(false);
        }
        self.refresh(!self.playing);
        true
    }

    /// Plays or pauses. Playing at the end restarts from the beginning.
    pub(crate) fn play(&mut self, playing: bool) {
        self.playing = playing && self.is_ready();
        self.pacer.pause();
        let at_end = self.arena.as_ref().is_some_and(|arena| arena.comparison.now() >= arena.comparison.length());
        if self.playing && at_end {
            self.seek(Span::ZERO);
        }
    }

    /// The time of the next or previous notable event in either run.
    pub(crate) fn neighbour(&self, forward: bool) -> Option<Span> {
        let comparison = &self.arena.as_ref()?.comparison;
        let now = comparison.now();
        let moments = Side::BOTH.into_iter().flat_map(|side| comparison.told(side)).map(|happening| happening.at);
        if forward { moments.filter(|at| *at > now).min() } else { moments.filter(|at| *at < now).max() }
    }

    /// Refreshes both scenes. The status texts and numbers are throttled unless `at_once` is set.
    fn refresh(&mut self, at_once: bool) {
        let at_end = self.at_end;
        let Some(arena) = &mut self.arena else { return };
        let now_ms = dom::now_ms();
        let is_due = at_once || now_ms - arena.refreshed_at_ms >= REFRESH_INTERVAL_MS;
        for (shown, side) in arena.shown.iter_mut().zip(Side::BOTH) {
            shown.refresh(arena.comparison.world(side).session());
            if is_due {
                shown.situation = arena.comparison.situation(side);
            }
        }
        if is_due {
            arena.refreshed_at_ms = now_ms;
            if !at_end {
                arena.rows_now = Shared::new(arena.comparison.outcome_now());
            }
        }
    }

    /// Switches the table between the final outcome and the current one.
    pub(crate) fn show_at_end(&mut self, at_end: bool) {
        self.at_end = at_end;
        self.refresh(true);
    }

    /// Makes both stages read the page's colours again.
    pub(crate) fn measure(&mut self) {
        for shown in self.arena.iter().flat_map(|arena| &arena.shown) {
            shown.stage.stage().measure();
        }
    }

    /// Draws the messages in flight.
    pub(crate) fn paint(&self) {
        self.arena.iter().flat_map(|arena| &arena.shown).for_each(RunView::paint);
    }
}

/// A setting that differs from the scenario's, to compare against by default.
pub(crate) fn another_setting(scenario: &Scenario) -> String {
    let rule = scenario.another_rule().map(|Override { key, value }| format!("{key} = {value}"));
    rule.unwrap_or_else(|| "policy.failover = manual".to_owned())
}

/// The scenario with a `key = value` line applied.
pub(crate) fn changed(scenario: &Scenario, line: &str) -> Result<Scenario, String> {
    let Some(Override { key, value }) = override_from_line(line) else {
        return Err("Enter a key and a value, such as policy.checksums = false.".to_owned());
    };
    if key == protocol::KEY {
        return fit::fit(scenario, &[(key, value)], &|_| true).map(|fitted| fitted.scenario);
    }
    protocol::set(scenario, &key, &value).map_err(|error| {
        let suggestion = if key.contains(['.', '[']) { None } else { nearest_setting(line) };
        suggestion.map_or_else(
            || format!("{error}."),
            |suggestion| format!("{key} is not a setting. Did you mean {suggestion}?"),
        )
    })
}
