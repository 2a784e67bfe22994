//! What the page knows of a comparison: the two runs, what is shown of them, and the moment.

use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::{Override, Scenario, nearest_setting, override_from_line};
use replicarium_session::analysis::{Comparison, Contender, OutcomeRow, Progress, Side, Situation};
use replicarium_session::{Branch, BranchId, Opened, Opening, Session};
use replicarium_stage::scene::Detail;

use super::Pick;
use super::bar::Summary;
use super::clock::Lanes;
use crate::browser::dom;
use crate::labels::Shared;
use crate::policy::{fit, protocol};
use crate::stage::handle::Handle;
use crate::stage::snapshot::Snapshot;
use crate::time::speed::{DEFAULT_SPEED, Pacer};

/// How far apart two looks at situations and numbers are while time runs, in milliseconds: nobody reads faster.
const LOOK_EVERY_MS: f64 = 200.0;

/// What is shown of one world.
pub(crate) struct Shown {
    pub(crate) scene: Snapshot,
    pub(crate) stage: Handle,
    /// The visible clock's 0.
    pub(crate) start: Time,
    pub(crate) situation: Situation,
}

impl Shown {
    fn new(comparison: &Comparison, side: Side) -> Self {
        let session = comparison.world(side).session();
        // Both stages show the same parts.
        let [a, b] = Side::BOTH.map(|side| Detail::for_story(comparison.world(side).session()));
        let detail = Detail { zones: a.zones || b.zones, coordinator: a.coordinator || b.coordinator, ..a };
        let scene = Snapshot::new(session, detail);
        Self { scene, stage: Handle::default(), start: session.start(), situation: comparison.situation(side) }
    }
}

/// Two runs that are being brought to their common end, or are there.
pub(crate) struct Arena {
    pub(crate) comparison: Comparison,
    pub(crate) shown: [Shown; 2],
    pub(crate) setup: Summary,
    pub(crate) lanes: Shared<Lanes>,
    pub(crate) rows_at_end: Shared<Vec<OutcomeRow>>,
    pub(crate) rows_now: Shared<Vec<OutcomeRow>>,
    pub(crate) summary: String,
    looked_at_ms: f64,
    /// What is still to be done once both have come to their end.
    rest: Rest,
}

/// What is done, a slice each, once both have come to their end.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Rest {
    /// The tracks are drawn.
    Tracks,
    /// The table is filled in.
    Table,
    /// One world after the other goes to the moment that is shown first.
    Seek(Side),
    Show,
    Nothing,
}

/// A comparison as the page has it.
pub(crate) struct Comparing {
    /// The run from which it was opened, at its beginning, with all its commands.
    here: Session,
    /// The branches that can be chosen, by their names.
    pub(crate) branches: Vec<Branch>,
    current: BranchId,
    pub(crate) picks: [Pick; 2],
    /// Those that are open, and the one that is being opened.
    opened: [Option<Contender>; 2],
    opening: Option<Opening>,
    /// None while they are opened.
    pub(crate) arena: Option<Arena>,
    pub(crate) complaint: Option<String>,
    pub(crate) choosing: Option<Side>,
    pub(crate) playing: bool,
    pub(crate) speed: usize,
    pub(crate) pacer: Pacer,
    pub(crate) at_end: bool,
    pub(crate) hovered: Option<(Side, usize)>,
    /// Where one was before the worlds changed places.
    moment: Option<Span>,
}

impl Comparing {
    /// Compares a run as it is with another branch, or with what its scenario has to try, or with another rule.
    pub(crate) fn new(here: &Session, current: BranchId, other: Option<BranchId>, branches: Vec<Branch>) -> Self {
        let other = other.map(Pick::Branch);
        let scenario = here.scenario();
        let variation = || (scenario.variation.is_none() && !scenario.tries.is_empty()).then_some(Pick::Variation(1));
        let setting = || Pick::Setting(another_setting(scenario));
        Self {
            picks: [Pick::Here, other.or_else(variation).unwrap_or_else(setting)],
            here: here.clone(),
            branches,
            current,
            opened: [None, None],
            opening: None,
            arena: None,
            complaint: None,
            choosing: None,
            playing: false,
            speed: DEFAULT_SPEED,
            pacer: Pacer::default(),
            at_end: true,
            hovered: None,
            moment: None,
        }
    }

    /// The run from which it was opened.
    pub(crate) fn here(&self) -> &Session {
        &self.here
    }

    pub(crate) fn pick(&self, side: Side) -> &Pick {
        match side {
            Side::A => &self.picks[0],
            Side::B => &self.picks[1],
        }
    }

    /// Both have come to their end, and it is known what came of them.
    pub(crate) fn is_ready(&self) -> bool {
        self.arena.as_ref().is_some_and(|arena| arena.rest == Rest::Nothing)
    }

    /// How far they are, while they run.
    pub(crate) fn progress(&self) -> Option<Progress> {
        let arena = self.arena.as_ref()?;
        (arena.rest != Rest::Nothing).then(|| arena.comparison.progress())
    }

    /// Puts another run into the place of one of them.
    pub(crate) fn choose(&mut self, side: Side, pick: Pick) {
        let place = match side {
            Side::A => 0,
            Side::B => 1,
        };
        self.picks[place] = pick;
        self.begin_anew();
    }

    pub(crate) fn swap(&mut self) {
        let moment = self.arena.as_ref().map(|arena| arena.comparison.now());
        self.picks.swap(0, 1);
        self.begin_anew();
        self.moment = moment;
    }

    fn begin_anew(&mut self) {
        self.opened = [None, None];
        self.opening = None;
        self.arena = None;
        self.complaint = None;
        self.playing = false;
        self.hovered = None;
        self.moment = None;
    }

    /// Opens one of the runs, or lets both go on, for a slice of time; says whether there is more to do.
    pub(crate) fn slice(&mut self, mut has_time: impl FnMut() -> bool) -> bool {
        if self.complaint.is_some() {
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
        self.go_on_with_rest();
        !self.is_ready()
    }

    /// Has what was reached compared, in the slices that follow.
    pub(crate) fn stop(&mut self) {
        if let Some(arena) = &mut self.arena {
            arena.comparison.finish();
        }
    }

    /// Does one thing of what is left to do at the end.
    fn go_on_with_rest(&mut self) {
        let Some(arena) = &mut self.arena else { return };
        let comparison = &mut arena.comparison;
        let first = comparison.first_difference().map(|first| first.at);
        let to = self.moment.or(first).unwrap_or_else(|| comparison.length());
        arena.rest = match arena.rest {
            Rest::Tracks => {
                arena.lanes = Shared::new(Lanes::of(comparison));
                Rest::Table
            }
            Rest::Table => {
                arena.rows_at_end = Shared::new(comparison.outcome_at_end());
                arena.summary = comparison.summary();
                Rest::Seek(Side::A)
            }
            Rest::Seek(side) => {
                comparison.seek_one(side, to);
                if side == Side::A { Rest::Seek(Side::B) } else { Rest::Show }
            }
            Rest::Show => {
                self.moment = None;
                Rest::Nothing
            }
            Rest::Nothing => return,
        };
        if arena.rest == Rest::Nothing {
            self.refresh(true);
        }
    }

    fn open_next(&mut self, has_time: impl FnMut() -> bool) {
        if let Some(place) = self.opened.iter().position(Option::is_none) {
            match self.open(&self.picks[place].clone(), has_time) {
                Ok(opened) => self.opened[place] = opened,
                Err(complaint) => self.complaint = Some(complaint),
            }
            return;
        }
        let [Some(a), Some(b)] = std::mem::take(&mut self.opened) else { return };
        let length = Comparison::usual_length(a.session(), b.session());
        let comparison = Comparison::new(a, b, length);
        self.arena = Some(Arena {
            shown: Side::BOTH.map(|side| Shown::new(&comparison, side)),
            setup: Summary::of(&comparison),
            lanes: Shared::new(Lanes::of(&comparison)),
            rows_at_end: Shared::new(Vec::new()),
            rows_now: Shared::new(comparison.outcome_now()),
            summary: String::new(),
            looked_at_ms: 0.0,
            rest: Rest::Tracks,
            comparison,
        });
    }

    /// Opens a run for the time of a slice; none if there is more to do.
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
            Pick::Here | Pick::Branch(_) | Pick::Scenario(_) => Contender::new(&name, session),
            Pick::Variation(_) | Pick::Setting(_) => Contender::like_in(&name, session, &self.here),
        }))
    }

    /// What opens a run other than the one from which the comparison was opened.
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
            Pick::Setting(line) => changed(self.here.scenario(), line).map(varied),
            Pick::Scenario(slug) => {
                let scenario = Scenario::by_slug(slug).ok_or_else(|| "There is no such scenario.".to_owned())?;
                Ok(Opening::new(scenario, seed))
            }
        }
    }

    /// What a choice is called.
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
            Pick::Scenario(slug) => {
                Scenario::by_slug(slug).map_or_else(|| slug.clone(), |scenario| scenario.title().to_owned())
            }
        }
    }

    /// What each of the worlds is called: by the one setting in which they differ, or by what was chosen.
    pub(crate) fn labels(&self) -> [String; 2] {
        let by_setting = self.arena.as_ref().and_then(|arena| arena.comparison.setup().labels());
        by_setting.unwrap_or_else(|| [self.name(&self.picks[0]), self.name(&self.picks[1])])
    }

    /// The branches other than the one from which it was opened.
    pub(crate) fn others(&self) -> impl Iterator<Item = &Branch> {
        self.branches.iter().filter(|branch| branch.id != self.current)
    }

    /// Goes to a moment.
    pub(crate) fn seek(&mut self, to: Span) {
        let Some(arena) = &mut self.arena else { return };
        arena.comparison.seek(to);
        self.refresh(true);
    }

    /// Lets time pass while it plays; says whether anything is to be drawn.
    pub(crate) fn frame(&mut self, at_ms: f64) -> bool {
        let span = self.pacer.frame(at_ms, self.speed);
        let Some(arena) = &mut self.arena else { return false };
        if span == Span::ZERO {
            return false;
        }
        let (now, end) = (arena.comparison.now(), arena.comparison.length());
        arena.comparison.seek((now + span).min(end));
        if now + span >= end {
            self.play(false);
        }
        self.refresh(!self.playing);
        true
    }

    /// Lets time run or stand; at the end it begins again.
    pub(crate) fn play(&mut self, playing: bool) {
        self.playing = playing && self.is_ready();
        self.pacer.pause();
        let at_end = self.arena.as_ref().is_some_and(|arena| arena.comparison.now() >= arena.comparison.length());
        if self.playing && at_end {
            self.seek(Span::ZERO);
        }
    }

    /// The moment of what is told next in either world, or of what was told before.
    pub(crate) fn neighbour(&self, forward: bool) -> Option<Span> {
        let comparison = &self.arena.as_ref()?.comparison;
        let now = comparison.now();
        let moments = Side::BOTH.into_iter().flat_map(|side| comparison.told(side)).map(|happening| happening.at);
        if forward { moments.filter(|at| *at > now).min() } else { moments.filter(|at| *at < now).max() }
    }

    /// Takes the views anew; situations and numbers too, if something changed and they were not taken a moment ago.
    fn refresh(&mut self, at_once: bool) {
        let at_end = self.at_end;
        let Some(arena) = &mut self.arena else { return };
        let now_ms = dom::now_ms();
        let looks = at_once || now_ms - arena.looked_at_ms >= LOOK_EVERY_MS;
        for (shown, side) in arena.shown.iter_mut().zip(Side::BOTH) {
            shown.scene.refresh(arena.comparison.world(side).session());
            if looks {
                shown.situation = arena.comparison.situation(side);
            }
        }
        if looks {
            arena.looked_at_ms = now_ms;
            if !at_end {
                arena.rows_now = Shared::new(arena.comparison.outcome_now());
            }
        }
    }

    /// Shows the outcome at the end, or now.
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
        for Shown { scene, stage, .. } in self.arena.iter().flat_map(|arena| &arena.shown) {
            stage.paint(&scene.scene, &scene.live, scene.traffic());
        }
    }
}

/// A setting that the scenario does not have: what is compared where nobody says what.
pub(crate) fn another_setting(scenario: &Scenario) -> String {
    let rule = scenario.another_rule().map(|Override { key, value }| format!("{key} = {value}"));
    rule.unwrap_or_else(|| "policy.failover = manual".to_owned())
}

/// The scenario with the setting of a line.
pub(crate) fn changed(scenario: &Scenario, line: &str) -> Result<Scenario, String> {
    let Some(Override { key, value }) = override_from_line(line) else {
        return Err("Enter a key and a value, such as policy.checksums = false.".to_owned());
    };
    if key == protocol::KEY {
        return fit::fit(scenario, &[(key, value)], &|_| true).map(|fitted| fitted.scenario);
    }
    protocol::set(scenario, &key, &value).map_err(|error| {
        let meant = nearest_setting(line).filter(|_| !key.contains(['.', '[']));
        meant.map_or_else(|| format!("{error}."), |meant| format!("{key} is not a setting. Did you mean {meant}?"))
    })
}
