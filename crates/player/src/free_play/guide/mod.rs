//! The six steps of a first visit, and those of the two guides with a website. A guide only knows its step: each prompt
//! follows from the present state, so it stays true and possible whatever the visitor does in between.

pub(crate) mod acks;
pub(super) mod headline;
pub(crate) mod later;
pub(crate) mod pairs;
pub(crate) mod sample;
pub(super) mod trial_run;
pub(crate) mod website;
mod without_acks;

use replicarium_engine::world::Command;
use replicarium_engine::world::View;
use replicarium_scenario::TimedCommand;
use replicarium_session::Session;
use replicarium_stage::words::short_name;
use replicarium_table::Table;
use replicarium_table::advice::Situation;
use replicarium_table::claim::writer::{is_writing_twice, promoted_for_file, receivers};
use replicarium_table::grid::Grid;
use replicarium_table::grid::column::Column;
use replicarium_table::grid::row::{FileRow, Status};
use replicarium_table::monitor::Monitor;
use replicarium_table::origin::website_guide;
use replicarium_table::verdicts::Verdicts;
use replicarium_table::website::WebsiteGuide;
use serde::{Deserialize, Serialize};

use self::website::{GuideFrame, Kill, Memory};
use crate::free_play::step::{Advice, Design, Scene};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum Topic {
    FirstLoss,
    Failover,
    Repair,
    Acks,
    Backups,
    Challenge,
    /// Until the visitor's next action, the page says where to continue.
    Finished,
    Off,
    Website(WebsiteStep),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) enum WebsiteStep {
    OneInstance,
    Failover,
    SharedLoad,
    SpareCapacity,
    Consistency,
    SinglePoints,
    Finished,
    OneBalancer,
    BalancerStandby,
    Zones,
    Majority,
    EachZone,
    EachZoneFinished,
}

impl WebsiteStep {
    pub(crate) fn guide(self) -> WebsiteGuide {
        if self < Self::OneBalancer { WebsiteGuide::Instances } else { WebsiteGuide::DataCentre }
    }

    /// The last step of its guide.
    fn puzzle(self) -> Self {
        match self.guide() {
            WebsiteGuide::Instances => Self::SinglePoints,
            WebsiteGuide::DataCentre => Self::EachZone,
        }
    }

    /// What follows once that puzzle is solved.
    fn finished(self) -> Self {
        match self.guide() {
            WebsiteGuide::Instances => Self::Finished,
            WebsiteGuide::DataCentre => Self::EachZoneFinished,
        }
    }

    fn is_finished(self) -> bool {
        self == self.finished()
    }
}

impl Topic {
    pub(crate) const WEBSITE_STEPS: [Self; 6] = [
        Self::Website(WebsiteStep::OneInstance),
        Self::Website(WebsiteStep::Failover),
        Self::Website(WebsiteStep::SharedLoad),
        Self::Website(WebsiteStep::SpareCapacity),
        Self::Website(WebsiteStep::Consistency),
        Self::Website(WebsiteStep::SinglePoints),
    ];
    pub(crate) const DATA_CENTRE_STEPS: [Self; 5] = [
        Self::Website(WebsiteStep::OneBalancer),
        Self::Website(WebsiteStep::BalancerStandby),
        Self::Website(WebsiteStep::Zones),
        Self::Website(WebsiteStep::Majority),
        Self::Website(WebsiteStep::EachZone),
    ];
    pub(crate) const GUIDES: [&'static [Self]; 3] = [&Self::STEPS, &Self::WEBSITE_STEPS, &Self::DATA_CENTRE_STEPS];
    pub(crate) const STEPS: [Self; 6] =
        [Self::FirstLoss, Self::Failover, Self::Repair, Self::Acks, Self::Backups, Self::Challenge];

    pub(crate) fn is_of_website(self) -> bool {
        matches!(self, Self::Website(_))
    }

    /// The steps of its guide.
    pub(crate) fn steps(self) -> &'static [Self] {
        Self::steps_of_guide(if let Self::Website(step) = self { Some(step.guide()) } else { None })
    }

    fn steps_of_guide(guide: Option<WebsiteGuide>) -> &'static [Self] {
        match guide {
            None => &Self::STEPS,
            Some(WebsiteGuide::Instances) => &Self::WEBSITE_STEPS,
            Some(WebsiteGuide::DataCentre) => &Self::DATA_CENTRE_STEPS,
        }
    }

    /// Its number, from 1. None if the guide is over.
    pub(crate) fn number(self) -> Option<usize> {
        self.steps().iter().position(|step| *step == self).map(|index| index + 1)
    }

    /// "2 of 6: Failover". None if the guide is over.
    pub(crate) fn heading(self) -> Option<String> {
        Some(format!("{} of {}: {}", self.number()?, self.steps().len(), self.title()))
    }

    pub(crate) fn title(self) -> &'static str {
        match self {
            Self::FirstLoss => "One copy",
            Self::Failover | Self::Website(WebsiteStep::Failover) => "Failover",
            Self::Repair => "Repair",
            Self::Acks => "Replication",
            Self::Backups => "Backups",
            Self::Challenge | Self::Website(WebsiteStep::SinglePoints | WebsiteStep::EachZone) => "Your turn",
            Self::Website(WebsiteStep::OneInstance) => "One instance",
            Self::Website(WebsiteStep::SharedLoad) => "Speed",
            Self::Website(WebsiteStep::SpareCapacity) => "Capacity",
            Self::Website(WebsiteStep::Consistency) => "Consistency",
            Self::Website(WebsiteStep::OneBalancer) => "Load balancer",
            Self::Website(WebsiteStep::BalancerStandby) => "Standby",
            Self::Website(WebsiteStep::Zones) => "Zones",
            Self::Website(WebsiteStep::Majority) => "Who decides?",
            Self::Finished | Self::Off | Self::Website(WebsiteStep::Finished | WebsiteStep::EachZoneFinished) => "",
        }
    }

    pub(super) fn next(self) -> Self {
        let finished = if let Self::Website(step) = self { Self::Website(step.finished()) } else { Self::Finished };
        self.number().map_or(Self::Off, |number| self.steps().get(number).copied().unwrap_or(finished))
    }
}

/// The steps that are downloaded on demand.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LaterSteps {
    prompt: fn(&Guide, &Situation<'_>) -> Advice,
    is_done: fn(&Guide, &Situation<'_>) -> bool,
    pub(super) website_moment: fn(WebsiteStep, &Situation<'_>, &mut Memory) -> GuideFrame,
    pub(super) first_design: fn(WebsiteStep) -> Design,
    pub(super) play_scene: fn(&mut Session, Scene) -> Result<(), String>,
    pub(super) kill_each: fn(WebsiteStep, &Session) -> Vec<Kill>,
    /// The advice about services and settings, while no guide is shown.
    pub(super) advice: fn(&Situation<'_>) -> Option<Advice>,
    pub(super) update_verdicts: fn(&Verdicts, &Session, &View) -> Verdicts,
    pub(super) are_verdicts_current: fn(&Verdicts, &Session) -> bool,
    pub(super) follow_visitors: fn(&mut Table, &Session) -> bool,
    pub(super) monitor: fn(&Session, &Grid, &Verdicts) -> Option<Monitor>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Guide {
    pub(crate) topic: Topic,
    /// How many commands came before this step.
    pub(crate) since: usize,
    /// Whether the run has shown what the step is about, such as an update that has to wait.
    pub(super) has_seen_problem: bool,
}

impl Default for Guide {
    fn default() -> Self {
        Self::at(Topic::Off, 0)
    }
}

impl Guide {
    /// The first step of the guide that goes with a new run.
    pub(crate) fn start(session: &Session) -> Self {
        Self::at(Topic::steps_of_guide(website_guide(session))[0], 0)
    }

    pub(crate) const fn at(topic: Topic, since: usize) -> Self {
        Self { topic, since, has_seen_problem: false }
    }

    pub(crate) fn needs_later_steps(self) -> bool {
        self.topic >= Topic::Repair && self.topic != Topic::Off
    }

    /// Moves on if the run shows the step's result.
    pub(crate) fn observe(&mut self, situation: &Situation<'_>, later: Option<LaterSteps>) {
        if situation.is_replay() {
            return;
        }
        self.since = self.since.min(situation.session.given());
        if let Topic::Website(step) = self.topic {
            // Only the visitor goes on to the next step. A changed solution has to be tested again.
            if step.is_finished() && !self.commands(situation).is_empty() {
                self.topic = Topic::Website(step.puzzle());
            }
            return;
        }
        self.has_seen_problem |= is_writing_twice(situation.session, situation.view)
            && situation.grid.columns.iter().any(|column| column.has_queue);
        let is_done = match self.topic {
            // A visitor who has left no single copy need not destroy the cluster to see a loss.
            Topic::FirstLoss => {
                situation.grid.files().any(|row| row.status == Status::Lost)
                    || least_copied(situation).is_some_and(|row| row.placed.len() > 1 && row.has_replica())
            }
            Topic::Failover => self.has_failed_over(situation),
            Topic::Off => false,
            _ => later.is_some_and(|later| (later.is_done)(self, situation)),
        };
        if is_done {
            *self = Self::at(self.topic.next(), situation.session.given());
        }
    }

    /// The first loss stands under its own step's title, although its undo is the task of the second.
    /// So does the solution of the website's puzzle.
    pub(crate) fn shown_topic(&self, situation: &Situation<'_>) -> Topic {
        let shows_first_loss =
            self.topic == Topic::Failover && situation.loss.is_some() && self.since == situation.session.given();
        match self.topic {
            _ if shows_first_loss => Topic::FirstLoss,
            Topic::Website(step) if step.is_finished() => Topic::Website(step.puzzle()),
            topic => topic,
        }
    }

    /// The visitor's commands in this step.
    fn commands<'a>(&self, situation: &Situation<'a>) -> &'a [TimedCommand] {
        &situation.session.commands()[self.since..]
    }

    fn has_failed_over(&self, situation: &Situation<'_>) -> bool {
        let Some(kill) = self.commands(situation).iter().rfind(|timed| matches!(timed.command, Command::Kill { .. }))
        else {
            return false;
        };
        let mut since = situation.session.events().incidents().iter().rev().take_while(|event| event.at >= kill.at);
        situation.loss.is_none()
            && !is_failing_over(situation)
            && stored(situation).next().is_some()
            && stored(situation).all(|row| row.primary.is_some())
            && since.any(|event| {
                promoted_for_file(&event.kind, situation.session).is_some() && !situation.session.concerns_nobody(event)
            })
    }

    /// None if the guide has nothing to say, so that the usual advice applies.
    pub(crate) fn prompt(&self, situation: &Situation<'_>, later: Option<LaterSteps>) -> Option<Advice> {
        if self.topic == Topic::Off || !situation.grid.columns.iter().any(Column::is_running) {
            return None;
        }
        if !situation.has_staying_server() {
            return Some(Advice::from_table(situation.another_server("Every running server is leaving.")));
        }
        if self.topic < Topic::Repair && least_copied(situation).is_none() {
            return Some(if situation.has_requests() { Advice::default() } else { sample::create(situation) });
        }
        match self.topic {
            Topic::FirstLoss => lose_a_file(situation),
            Topic::Failover => {
                situation.continue_rescue().map(Advice::from_table).or_else(|| survive_a_kill(situation))
            }
            _ => Some(later.map_or_default(|later| (later.prompt)(self, situation))),
        }
    }
}

/// A failover ends when its badge has arrived.
fn is_failing_over(situation: &Situation<'_>) -> bool {
    situation
        .grid
        .failovers
        .iter()
        .any(|failover| failover.successor().is_none() || failover.is_badge_moving(situation.view.now))
}

/// The files that some server has.
fn stored<'a>(situation: &Situation<'a>) -> impl DoubleEndedIterator<Item = &'a FileRow> {
    situation.grid.rows.iter().map(AsRef::as_ref).filter(|row| row.exists() && row.contents().next().is_some())
}

fn least_copied<'a>(situation: &Situation<'a>) -> Option<&'a FileRow> {
    stored(situation).rev().filter(|row| !row.is_outdated()).min_by_key(|row| row.placed.len())
}

/// Whether a file's servers won't change by themselves, so that an offer about them will stay.
fn is_settled(row: &FileRow, situation: &Situation<'_>) -> bool {
    // The cluster waits a while for a killed server, before it gives that place to a free one.
    let awaits_replacement = row.places < row.placed.len() && row.free_servers().next().is_some();
    let keeps_primary = row.primary.is_some_and(|primary| situation.is_at_rest || row.placed.contains(&primary));
    keeps_primary && !awaits_replacement && receivers(row, situation.grid).is_empty()
}

fn lose_a_file(situation: &Situation<'_>) -> Option<Advice> {
    let row = least_copied(situation)?;
    if !situation.is_at_rest && (row.placed.len() > 1 || row.contents().count() > 1) {
        return Some(Advice::default());
    }
    let mut holders = row.cells.iter().map(|cell| cell.server).filter(|server| row.has_copy_on(*server));
    let server = holders.next()?;
    let text = match holders.next() {
        None => format!("Kill {server}. Which files survive?"),
        Some(_) => format!("Kill {server} and the other servers of {}. When is it lost?", short_name(&row.name)),
    };
    Some(Advice::hint(text).pointing_at(Command::Kill { server }))
}

fn survive_a_kill(situation: &Situation<'_>) -> Option<Advice> {
    let row = least_copied(situation)?;
    let is_ready = is_settled(row, situation) && !situation.has_requests() && !is_failing_over(situation);
    let (Some(server), true) = (row.primary, is_ready) else { return Some(Advice::default()) };
    if !row.has_replica() {
        return Some(Advice::from_table(situation.second_copy(row)));
    }
    let text = format!("Does {} survive the loss of its primary?", short_name(&row.name));
    Some(Advice::offer(text, format!("Kill {server}"), Command::Kill { server }))
}
