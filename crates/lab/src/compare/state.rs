//! The state of a comparison: the two runs, their views and the current time.

use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_scenario::Scenario;
use replicarium_session::analysis::{Comparison, Contender, OutcomeRow, Progress, Side};
use replicarium_session::{Branch, BranchId, Opened, Opening, Session};

use super::address::Address;
use super::bar::Summary;
use super::clock::Lanes;
use super::redesign::SavedChoice;
use super::run_view::RunView;
use super::{Pick, designs, losses, moment, redesign};
use crate::browser::dom;
use crate::browser::saved_runs::Entry;
use crate::labels::{self, Shared};
use crate::policy::replay::commands_to_replay;
use crate::time::speed::{DEFAULT_SPEED, Pacer};

/// The interval between updates of the status texts and numbers during playback, in milliseconds. Faster updates would
/// be unreadable.
const REFRESH_INTERVAL_MS: f64 = 200.0;

/// Two opened runs, which have reached their common end or are advancing to it.
pub(crate) struct OpenedRuns {
    pub(super) comparison: Comparison,
    pub(super) shown: [RunView; 2],
    /// None until both runs have reached the end, where their settings are read.
    pub(super) setup: Option<Summary>,
    /// The names of the designs, if they differ.
    names: Option<[String; 2]>,
    title: Option<String>,
    pub(super) lanes: Shared<Lanes>,
    pub(super) rows_at_end: Shared<Vec<OutcomeRow>>,
    pub(super) rows_now: Shared<Vec<OutcomeRow>>,
    pub(super) summary: String,
    refreshed_at_ms: f64,
    /// The next step to take once both runs have reached the end.
    finish_step: FinishStep,
}

/// The run of one side. It stays while the other side is changed.
struct SideRun {
    session: Session,
    /// The number of commands that could not be applied in it.
    skipped: usize,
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
    opened: [Option<SideRun>; 2],
    opening: Option<Opening>,
    saved_choice: Option<SavedChoice>,
    /// `None` until both runs are open.
    pub(super) arena: Option<OpenedRuns>,
    pub(crate) error_message: Option<String>,
    pub(super) choosing: Option<Side>,
    /// The runs in the browser's storage, whose clusters can be chosen.
    pub(super) saved: Vec<Entry>,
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
    /// Compares a run with another branch, or else with a variation that has the same plan, or else with a changed setting.
    pub(crate) fn new(here: &Session, current: BranchId, other: Option<BranchId>, branches: Vec<Branch>) -> Self {
        // The earlier branch is what was there before the change.
        let is_other_older = other.is_some_and(|other| other.0 < current.0);
        let other = other.map(Pick::Branch);
        let scenario = here.scenario();
        let has_same_plan =
            |number: &usize| scenario.varied(Some(*number)).is_ok_and(|varied| varied.plan == scenario.plan);
        let tries = if scenario.variation.is_none() { scenario.tries.len() } else { 0 };
        let variation = || (1..=tries).find(has_same_plan).map(Pick::Variation);
        let setting = || Pick::Setting(redesign::another_setting(scenario));
        let other = other.or_else(variation).unwrap_or_else(setting);
        Self {
            picks: if is_other_older { [other, Pick::Here] } else { [Pick::Here, other] },
            here: here.clone(),
            branches,
            current,
            opened: [None, None],
            opening: None,
            saved_choice: None,
            arena: None,
            error_message: None,
            choosing: None,
            saved: Vec::new(),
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

    pub(super) fn with_fix(self, [before, after]: [Arc<Scenario>; 2]) -> Self {
        Self { picks: [Pick::Scenario("Before the fix", before), Pick::Scenario("After the fix", after)], ..self }
    }

    #[cfg(test)]
    pub(crate) fn shown(&self, side: Side) -> &RunView {
        &self.arena.as_ref().expect("both runs are open").shown[side as usize]
    }

    #[cfg(test)]
    pub(crate) fn outcome(&self) -> Option<(String, Vec<OutcomeRow>)> {
        self.arena.as_ref().map(|arena| (arena.summary.clone(), arena.comparison.outcome_at_end()))
    }

    /// None until it is ready.
    pub(crate) fn address(&self) -> Option<Address> {
        let skipped = self.opened.each_ref().map(|run| run.as_ref().map_or(0, |run| run.skipped));
        self.arena.as_ref().filter(|_| self.is_ready()).map(|arena| Address::new(&arena.comparison, skipped))
    }

    /// The run from which the comparison was opened.
    pub(crate) fn here(&self) -> &Session {
        &self.here
    }

    /// None until it is open.
    pub(super) fn run(&self, side: Side) -> Option<&Session> {
        self.opened[side as usize].as_ref().map(|run| &run.session)
    }

    /// The run whose writes and faults a new design on this side meets.
    pub(crate) fn opposite(&self, side: Side) -> &Session {
        self.run(side.other()).unwrap_or(&self.here)
    }

    /// The number of actions that one side didn't meet. A planned one counts unless both sides refused it.
    pub(crate) fn skipped(&self, side: Side) -> usize {
        let Some(own) = &self.opened[side as usize] else { return 0 };
        let other = self.opened[side.other() as usize].as_ref().map_or(0, |run| run.skipped + run.session.refused());
        own.skipped + own.session.refused().saturating_sub(other)
    }

    pub(crate) fn is_playing(&self) -> bool {
        self.playing
    }

    pub(crate) fn pick(&self, side: Side) -> &Pick {
        &self.picks[side as usize]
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
        self.picks[side as usize] = pick;
        self.opened[side as usize] = None;
        self.length = None;
        self.reset();
    }

    pub(super) fn choose_saved(&mut self, choice: SavedChoice) {
        self.reset();
        self.saved_choice = Some(choice);
    }

    pub(crate) fn swap(&mut self) {
        let moment = self.arena.as_ref().map(|arena| arena.comparison.now());
        self.picks.swap(0, 1);
        self.opened.swap(0, 1);
        self.reset();
        self.moment = moment;
    }

    fn reset(&mut self) {
        self.opening = None;
        self.saved_choice = None;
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
        if let Some(mut choice) = self.saved_choice.take() {
            match choice.go_on(has_time) {
                Ok(Some(cluster)) => self.choose(choice.side, Pick::Cluster(cluster)),
                Ok(None) => self.saved_choice = Some(choice),
                Err(message) => self.error_message = Some(message),
            }
            return true;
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
        arena.finish_step = match arena.finish_step {
            FinishStep::Tracks => {
                arena.lanes = Shared::new(Lanes::from_comparison(comparison));
                FinishStep::Table
            }
            FinishStep::Table => {
                arena.rows_at_end = Shared::new(comparison.outcome_at_end());
                arena.summary = losses::summary(comparison, &arena.rows_at_end);
                let runs = Side::BOTH.map(|side| comparison.world(side).session());
                let differences = designs::differences(runs);
                arena.names = designs::names(&differences);
                arena.title = designs::title(&differences);
                arena.setup = Some(Summary::new(comparison, &differences));
                for (opened, run) in self.opened.iter_mut().flatten().zip(runs) {
                    opened.session = run.clone();
                }
                for (shown, side) in arena.shown.iter_mut().zip(Side::BOTH) {
                    shown.choose_table(comparison, side);
                }
                FinishStep::Seek(Side::A)
            }
            FinishStep::Seek(side) => {
                let to = *self.moment.get_or_insert_with(|| moment::telling(comparison));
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
        // A new design needs the other side's run.
        let missing = Side::BOTH.into_iter().filter(|side| self.opened[*side as usize].is_none());
        if let Some(side) = missing.min_by_key(|side| matches!(self.pick(*side), Pick::Setting(_) | Pick::Cluster(_))) {
            match self.open(side, has_time) {
                Ok(opened) => self.opened[side as usize] = opened,
                Err(error_message) => self.error_message = Some(error_message),
            }
            return;
        }
        let [Some(a), Some(b)] = &self.opened else { return };
        let a = Contender::new(&self.name(&self.picks[0]), a.session.clone());
        let b = Contender::new(&self.name(&self.picks[1]), b.session.clone());
        let usual = Comparison::usual_length(a.session(), b.session());
        let length = self.length.map_or(usual, |length| length.min(usual));
        let comparison = Comparison::new(a, b, length);
        self.arena = Some(OpenedRuns {
            shown: Side::BOTH.map(|side| RunView::new(&comparison, side)),
            setup: None,
            names: None,
            title: None,
            lanes: Shared::new(Lanes::from_comparison(&comparison)),
            rows_at_end: Shared::new(Vec::new()),
            rows_now: Shared::new(comparison.outcome_now()),
            summary: String::new(),
            refreshed_at_ms: 0.0,
            finish_step: FinishStep::Tracks,
            comparison,
        });
    }

    /// Works on opening a run for one time slice. Returns `None` if there is more to do.
    fn open(&mut self, side: Side, has_time: impl FnMut() -> bool) -> Result<Option<SideRun>, String> {
        if *self.pick(side) == Pick::Here {
            return Ok(Some(SideRun { session: self.here.clone(), skipped: 0 }));
        }
        let mut opening = match self.opening.take() {
            Some(opening) => opening,
            None => self.opening_of(side)?,
        };
        let opened = opening.go_on(has_time).map_err(|error| labels::sentence(&error.to_string()))?;
        let Some(Opened { session, refused, .. }) = opened else {
            self.opening = Some(opening);
            return Ok(None);
        };
        let before_sharing = match (self.pick(side), &self.origin) {
            (Pick::Link(link), Some(origin)) => origin.skipped_in(link),
            _ => 0,
        };
        Ok(Some(SideRun { session, skipped: before_sharing + refused }))
    }

    /// Starts opening the chosen run.
    fn opening_of(&self, side: Side) -> Result<Opening, String> {
        let here = &self.here;
        match self.pick(side) {
            Pick::Here => Ok(Opening::new(here.scenario(), here.seed())),
            Pick::Branch(id) => {
                let branch = self.branches.iter().find(|branch| branch.id == *id);
                let branch = branch.ok_or_else(|| "This branch no longer exists.".to_owned())?;
                Ok(Opening::from_run(&branch.run, None))
            }
            Pick::Variation(number) => {
                let varied = here.scenario().varied(Some(*number)).map_err(|error| labels::sentence(&error.message))?;
                Ok(Opening::like(&Arc::new(varied), here.seed(), commands_to_replay(here, here.commands(), &[])))
            }
            Pick::Link(link) => {
                Opening::from_link(link).map_err(|error| format!("This link can't be opened: {error}."))
            }
            Pick::Setting(line) => redesign::with_setting(self.opposite(side), line),
            Pick::Cluster(cluster) => redesign::in_cluster(self.opposite(side), cluster),
            Pick::Scenario(_, scenario) => Ok(Opening::new(scenario, scenario.seed)),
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
            Pick::Setting(_) => "With another setting".to_owned(),
            Pick::Link(link) => {
                self.origin.as_ref().and_then(|origin| origin.name_of(link)).unwrap_or("a linked run").to_owned()
            }
            Pick::Cluster(cluster) => cluster.name.clone(),
            Pick::Scenario(name, _) => (*name).to_owned(),
        }
    }

    /// The labels of the two runs: their designs if those differ, or else the names of the choices.
    pub(crate) fn labels(&self) -> [String; 2] {
        let designs = self.arena.as_ref().and_then(|arena| arena.names.clone());
        designs.unwrap_or_else(|| self.picks.each_ref().map(|pick| self.name(pick)))
    }

    pub(crate) fn title(&self) -> String {
        if !self.is_ready() {
            return "Two runs side by side".to_owned();
        }
        self.arena.as_ref().and_then(|arena| arena.title.clone()).unwrap_or_else(|| self.labels().join(" vs. "))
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
                shown.situation = losses::situation(&arena.comparison, side);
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
