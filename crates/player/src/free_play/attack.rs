//! *Try to break it* on the table: the search, the attack step by step, its fix, and the same attack again.
//!
//! The world rests meanwhile, except while it carries out a fix. Any action or seek ends the attack.

use std::rc::Rc;

use replicarium_session::Session;
use replicarium_session::analysis::Progress;
use replicarium_table::Table;
use replicarium_table::advice::Situation;
use replicarium_table::claim::{AttackFact, TableClaim};
use replicarium_table::grid::{Grid, is_drawn, view_without_traffic};
use replicarium_table::monitor::Monitor;
use replicarium_table::trial::{Fix, ShownTrials};

use super::FreePlay;
use super::attack_playback::Playback;
use super::guide::LaterSteps;
use crate::free_play::step::{Advice, Step};
use crate::search::attack::{Attack, Finding, Order};
use crate::search::report::Report;

#[derive(Clone)]
enum Phase {
    /// The cluster carries out a fix.
    Fixing,
    Searching(Progress),
    Playing {
        attack: Rc<Attack>,
        playback: Box<Playback>,
    },
    NothingFound {
        fact: AttackFact,
        can_kill_more: bool,
    },
}

#[derive(Clone)]
enum FixState {
    Sought,
    Found(Fix),
    Missing,
}

#[derive(Clone)]
pub(super) struct AttackRun {
    order: Order,
    phase: Phase,
    fix: FixState,
    report: Option<Report>,
    /// Whether an attacker has taken the order.
    is_ordered: bool,
    /// The service that the attack stopped before its fix.
    saved_service: Option<String>,
}

impl AttackRun {
    fn new(order: Order, phase: Phase) -> Self {
        Self { order, phase, fix: FixState::Sought, report: None, is_ordered: false, saved_service: None }
    }

    /// Whether the world rests, and the table shows the attack.
    pub(super) fn is_shown(&self) -> bool {
        !matches!(self.phase, Phase::Fixing)
    }

    /// Whether a later step is yet to be shown. The verdict counts as one.
    pub(super) fn is_playing(&self) -> bool {
        matches!(&self.phase, Phase::Playing { attack, playback } if playback.step() < attack.steps.len())
    }

    /// The attack's own run, once there is an attack.
    pub(super) fn session(&self) -> Option<&Session> {
        let Phase::Playing { playback, .. } = &self.phase else { return None };
        Some(playback.session())
    }

    /// Returns whether a new picture is due.
    pub(super) fn tick(&mut self, table: &Table, frame_ms: f64) -> bool {
        let Phase::Playing { attack, playback } = &mut self.phase else { return false };
        playback.tick(&attack.commands, table, frame_ms)
    }

    /// Returns whether there are steps to play again.
    pub(super) fn rewind(&mut self, real: &Session) -> bool {
        let Phase::Playing { attack, playback } = &mut self.phase else { return false };
        **playback = Playback::new(real, &attack.commands);
        true
    }

    pub(super) fn claims(&self) -> Vec<TableClaim> {
        let is_after_fix_of_loss = self.order.repeated.is_some() && self.saved_service.is_none();
        let fact = match &self.phase {
            Phase::Fixing | Phase::Searching(_) => AttackFact::Searching,
            Phase::NothingFound { fact, .. } => fact.clone(),
            Phase::Playing { attack, playback } => {
                match (attack.steps.get(playback.step()), attack.stoppage(), &self.saved_service) {
                    (Some(shown), ..) => {
                        AttackFact::Step { label: shown.label.clone(), is_first: playback.step() == 0 }
                    }
                    _ if !attack.losses.is_empty() => AttackFact::WouldLose(attack.losses.clone()),
                    (_, Some(stoppage), _) if !is_after_fix_of_loss => AttackFact::WouldStop(stoppage.clone()),
                    (.., Some(service)) => {
                        AttackFact::StaysUp { service: service.clone(), failed_calls: attack.failed_calls }
                    }
                    _ => AttackFact::Survived {
                        unacknowledged_on: attack.steps.iter().rev().find_map(|step| step.unacknowledged_on.clone()),
                    },
                }
            }
        };
        // A fix that saves a write need not save a service.
        let stoppage = match (&fact, &self.phase) {
            (AttackFact::Survived { .. }, Phase::Playing { attack, .. }) => attack.stoppage().cloned(),
            _ => None,
        };
        [fact].into_iter().chain(stoppage.map(AttackFact::WouldStop)).map(TableClaim::Attack).collect()
    }

    /// The offer that helps a service, if its trouble has kept the attack from beginning.
    pub(super) fn cure(&self, situation: &Situation<'_>, later: Option<LaterSteps>) -> Option<Advice> {
        let Phase::NothingFound { fact: AttackFact::InTrouble { .. }, .. } = self.phase else { return None };
        (later?.advice)(situation).filter(|cure| cure.offer.is_some())
    }

    pub(super) fn advice(&self) -> Advice {
        let kills = self.order.kills;
        match (&self.phase, &self.fix) {
            (Phase::Fixing, _) => Advice::hint("The same attack follows."),
            (Phase::Searching(_), _) => Advice::with_step("", "Stop", Step::EndAttack),
            (Phase::NothingFound { can_kill_more: true, .. }, _) => {
                Advice::with_step("", format!("Allow {} kills", kills + 1), Step::Attack(kills + 1))
            }
            (Phase::NothingFound { .. }, _) => Advice::with_step("", "Back to the cluster", Step::EndAttack),
            _ if self.is_playing() => Advice::default(),
            (Phase::Playing { attack, .. }, _) if attack.losses.is_empty() && attack.stoppage().is_none() => {
                Advice::with_step("Another attack might succeed.", "Search for another", Step::Attack(kills))
            }
            (_, FixState::Sought) => Advice::hint("Testing fixes…"),
            (_, FixState::Found(fix)) => {
                Advice::with_step("", "Fix it and try again", Step::Fix).worded(fix.wordings())
            }
            (_, FixState::Missing) => Advice::with_step(
                "None of the fixes that were tried prevents it.",
                "Back to the cluster",
                Step::EndAttack,
            ),
        }
    }

    /// Replaces the real cluster with the attacked one. Its verdict stands beside the copies that it has struck, and
    /// beside what the visitors get afterwards.
    pub(super) fn show_in(&self, table: &mut Table, last: &Table, later: Option<LaterSteps>) {
        if let Some(session) = self.session() {
            let view = view_without_traffic(session);
            let grid = Grid::new(session, &view);
            let monitor = later.zip(last.monitor.as_ref()).and_then(|(later, earlier)| {
                let verdicts = (later.update_verdicts)(&earlier.verdicts, session, &view);
                (later.monitor)(session, &grid, &verdicts).map(Monitor::without_marks)
            });
            if self.is_playing() {
                let messages = view.messages.iter().filter(|message| is_drawn(message)).cloned().collect();
                *table = Table { monitor, ..Table::new(session, &view, grid, table.advice.clone(), messages) };
                return;
            }
            table.monitor = monitor;
            table.grid.services = grid.services;
            table.grid.balancers = grid.balancers;
            table.grid.cut_lanes = grid.cut_lanes;
            // The verdict has only the real cluster's columns.
            for service in &mut table.grid.services {
                service.instances.retain(|one| table.grid.columns.iter().any(|column| column.id == one.server));
            }
        }
        let mut shown = ShownTrials::default();
        match &self.phase {
            Phase::Searching(Progress { done, total }) if *done > 0 => {
                shown.attack.push(format!("run {done} of {total}"));
            }
            Phase::Playing { attack, .. } => {
                let Some(last) = attack.steps.last() else { return };
                table.grid.rows.clone_from(&last.rows);
                shown.current = Some(last.trial.clone());
                shown.attack =
                    (1..).zip(&attack.steps).map(|(number, step)| format!("{number}. {}", step.label)).collect();
            }
            _ => {}
        }
        table.grid.failovers.clear();
        table.results.clear();
        table.monitor = table.monitor.take().map(|monitor| monitor.without_marks().without_dots());
        table.show_trials(shown);
    }
}

const NOT_BEGUN: Phase = Phase::Searching(Progress { done: 0, total: 0 });

impl FreePlay {
    /// Lets the cluster come to rest, and attacks it there.
    pub(crate) fn begin_attack(&mut self, kills: usize) {
        self.mode.end();
        self.seek_share(1.0);
        self.announcer.restart();
        self.mode.begin_attack(AttackRun::new(Order { kills, repeated: None }, NOT_BEGUN));
        self.show_jump();
    }

    pub(crate) fn end_attack(&mut self) {
        if self.mode.has_way_back() {
            self.mode.end();
            self.show_jump();
        }
    }

    pub(crate) fn shows_attack(&self) -> bool {
        self.mode.attack().is_some_and(AttackRun::is_shown)
    }

    pub(crate) fn attack_report(&self) -> Option<&Report> {
        self.mode.attack().filter(|run| !run.is_playing())?.report.as_ref()
    }

    /// The cost of the offered fix, if the caption has no room for it.
    pub(crate) fn cost_beside_offer(&self) -> Option<&str> {
        let FixState::Found(fix) = &self.mode.attack()?.fix else { return None };
        let advice = &self.picture.advice;
        let is_offered = advice.offer.as_ref().is_some_and(|offer| offer.step == Step::Fix);
        (is_offered && !advice.text.contains(&fix.cost)).then_some(&fix.cost)
    }

    #[cfg(test)]
    pub(crate) fn shown_attack(&self) -> Option<&Attack> {
        let Phase::Playing { attack, .. } = &self.mode.attack()?.phase else { return None };
        Some(attack)
    }

    pub(crate) fn awaits_attacker(&self) -> bool {
        self.mode.attack().is_some_and(|run| run.is_shown() && !run.is_ordered)
    }

    pub(crate) fn take_order(&mut self) -> Option<Order> {
        let run = self.mode.attack_mut().filter(|run| run.is_shown() && !run.is_ordered)?;
        run.is_ordered = true;
        Some(run.order.clone())
    }

    pub(crate) fn show_finding(&mut self, finding: Finding) {
        let Some(run) = self.mode.attack_mut() else { return };
        match finding {
            Finding::Progress(progress) if matches!(run.phase, Phase::Searching(_)) => {
                run.phase = Phase::Searching(progress);
            }
            Finding::Progress(_) => return,
            Finding::Attack(attack, report) => {
                let playback = Box::new(Playback::new(&self.session, &attack.commands));
                run.phase = Phase::Playing { attack: Rc::new(attack), playback };
                run.report = report;
            }
            Finding::Fix(None) => run.fix = FixState::Missing,
            Finding::Fix(Some((fix, confirmation))) => {
                run.fix = FixState::Found(fix);
                run.report.iter_mut().for_each(|report| report.confirmation = Some(confirmation.clone()));
            }
            Finding::Nothing { fact, can_kill_more, report } => {
                run.phase = Phase::NothingFound { fact, can_kill_more };
                run.report = report;
            }
        }
        self.show_jump();
    }

    /// Applies the fix as one action, which *Undo* takes back.
    pub(crate) fn fix_attack(&mut self) -> Result<(), String> {
        let Some(AttackRun { order, phase: Phase::Playing { attack, .. }, fix: FixState::Found(fix), .. }) =
            self.mode.attack().cloned()
        else {
            return Ok(());
        };
        self.apply(self.session.clone(), fix.commands)?;
        let mut again = AttackRun::new(Order { repeated: Some(attack.commands.clone()), ..order }, Phase::Fixing);
        if attack.losses.is_empty() {
            again.saved_service = attack.stoppage().map(|stoppage| stoppage.service.clone());
        }
        self.mode.begin_attack(again);
        self.show_jump();
        Ok(())
    }

    /// Repeats the attack once its fix is complete. Returns whether it has just done so.
    pub(super) fn attack_after_fix(&mut self) -> bool {
        let is_over = self.is_over();
        let Some(run) = self.mode.attack_mut().filter(|run| is_over && !run.is_shown()) else { return false };
        run.phase = NOT_BEGUN;
        self.show_jump();
        true
    }
}
