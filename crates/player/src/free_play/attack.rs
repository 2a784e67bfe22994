//! *Try to break it* on the table: the search, the attack step by step, its fix, and the same attack again.
//!
//! The world rests meanwhile, except while it carries out a fix. Any action or seek ends the attack.

use std::rc::Rc;

use replicarium_session::analysis::Progress;

use super::FreePlay;
use crate::advice::{Advice, Step};
use crate::board::claim::{AttackFact, Claim};
use crate::board::trial::{Fix, ShownTrials};
use crate::search::attack::{Attack, Finding, Order};
use crate::search::report::Report;
use crate::table::Table;

/// Each step is shown this long before the next.
const STEP_MS: f64 = 1_500.0;

#[derive(Clone)]
enum Phase {
    /// The cluster carries out a fix.
    Fixing,
    Searching(Progress),
    Playing {
        attack: Rc<Attack>,
        shown_ms: f64,
        step: usize,
    },
    NothingFound {
        sentence: String,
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
}

impl AttackRun {
    fn new(order: Order, phase: Phase) -> Self {
        Self { order, phase, fix: FixState::Sought, report: None, is_ordered: false }
    }

    /// Whether the world rests, and the table shows the attack.
    pub(super) fn is_shown(&self) -> bool {
        !matches!(self.phase, Phase::Fixing)
    }

    /// Whether a later step is yet to be shown. The verdict counts as one.
    pub(super) fn is_playing(&self) -> bool {
        matches!(&self.phase, Phase::Playing { attack, step, .. } if *step < attack.steps.len())
    }

    /// Returns whether the next step is shown.
    pub(super) fn tick(&mut self, frame_ms: f64) -> bool {
        let Phase::Playing { attack, shown_ms, step } = &mut self.phase else { return false };
        let before = *step;
        *shown_ms += frame_ms;
        while *step < attack.steps.len() && *shown_ms >= STEP_MS {
            *step += 1;
            *shown_ms -= STEP_MS;
        }
        *step > before
    }

    /// Returns whether there are steps to play again.
    pub(super) fn rewind(&mut self) -> bool {
        let Phase::Playing { shown_ms, step, .. } = &mut self.phase else { return false };
        *shown_ms = 0.0;
        *step = 0;
        true
    }

    pub(super) fn claims(&self) -> Vec<Claim> {
        let fact = match &self.phase {
            Phase::Fixing | Phase::Searching(_) => AttackFact::Searching,
            Phase::NothingFound { sentence, .. } => AttackFact::NothingFound(sentence.clone()),
            Phase::Playing { attack, step, .. } => match attack.steps.get(*step) {
                Some(shown) => AttackFact::Step { label: shown.label.clone(), is_first: *step == 0 },
                None if attack.losses.is_empty() => AttackFact::Survived {
                    unacknowledged_on: attack.steps.iter().rev().find_map(|step| step.unacknowledged_on.clone()),
                },
                None => AttackFact::WouldLose(attack.losses.clone()),
            },
        };
        vec![Claim::Attack(fact)]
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
            (Phase::Playing { attack, .. }, _) if attack.losses.is_empty() => {
                Advice::with_step("Another attack still might.", "Search for another", Step::Attack(kills))
            }
            (_, FixState::Sought) => Advice::hint("Testing fixes…"),
            (_, FixState::Found(fix)) => {
                Advice::with_step(format!("A tested fix: {}.", fix.description), "Fix it and try again", Step::Fix)
            }
            (_, FixState::Missing) => Advice::with_step(
                "None of the fixes that were tried prevents it.",
                "Back to the cluster",
                Step::EndAttack,
            ),
        }
    }

    /// Replaces the real copies with those of the step that is shown.
    pub(super) fn show_in(&self, table: &mut Table) {
        let mut shown = ShownTrials::default();
        match &self.phase {
            Phase::Searching(Progress { done, total }) if *done > 0 => {
                shown.attack.push(format!("run {done} of {total}"));
            }
            Phase::Playing { attack, step, .. } => {
                let steps = &attack.steps[..attack.steps.len().min(step + 1)];
                let Some(last) = steps.last() else { return };
                let mut trial = last.trial.clone();
                if self.is_playing() {
                    // The verdicts wait for their sentence.
                    for verdicts in [&mut trial.lost, &mut trial.outdated, &mut trial.surviving] {
                        verdicts.clear();
                    }
                }
                table.board.rows.clone_from(&last.rows);
                shown.current = Some(trial);
                shown.attack = (1..).zip(steps).map(|(number, step)| format!("{number}. {}", step.label)).collect();
            }
            _ => {}
        }
        table.board.failovers.clear();
        table.results.clear();
        table.show_trials(shown);
    }
}

const NOT_BEGUN: Phase = Phase::Searching(Progress { done: 0, total: 0 });

impl FreePlay {
    /// Lets the cluster come to rest, and attacks it there.
    pub(crate) fn begin_attack(&mut self, kills: usize) {
        self.attack = None;
        self.trial_run = None;
        self.seek_share(1.0);
        self.announcer.restart();
        self.attack = Some(AttackRun::new(Order { kills, repeated: None }, NOT_BEGUN));
        self.show_jump();
    }

    pub(crate) fn end_attack(&mut self) {
        if self.attack.take().is_some() {
            self.show_jump();
        }
    }

    pub(crate) fn shows_attack(&self) -> bool {
        self.attack.as_ref().is_some_and(AttackRun::is_shown)
    }

    pub(crate) fn attack_report(&self) -> Option<&Report> {
        self.attack.as_ref().filter(|run| !run.is_playing())?.report.as_ref()
    }

    pub(crate) fn awaits_attacker(&self) -> bool {
        self.attack.as_ref().is_some_and(|run| run.is_shown() && !run.is_ordered)
    }

    pub(crate) fn take_order(&mut self) -> Option<Order> {
        let run = self.attack.as_mut().filter(|run| run.is_shown() && !run.is_ordered)?;
        run.is_ordered = true;
        Some(run.order.clone())
    }

    pub(crate) fn show_finding(&mut self, finding: Finding) {
        let Some(run) = &mut self.attack else { return };
        match finding {
            Finding::Progress(progress) if matches!(run.phase, Phase::Searching(_)) => {
                run.phase = Phase::Searching(progress);
            }
            Finding::Progress(_) => return,
            Finding::Attack(attack, report) => {
                run.phase = Phase::Playing { attack: Rc::new(attack), shown_ms: 0.0, step: 0 };
                run.report = report;
            }
            Finding::Fix(None) => run.fix = FixState::Missing,
            Finding::Fix(Some((fix, confirmation))) => {
                run.fix = FixState::Found(fix);
                run.report.iter_mut().for_each(|report| report.confirmation = Some(confirmation.clone()));
            }
            Finding::Nothing { sentence, can_kill_more, report } => {
                run.phase = Phase::NothingFound { sentence, can_kill_more };
                run.report = report;
            }
        }
        self.show_jump();
    }

    /// Applies the fix as one action, which *Undo* takes back.
    pub(crate) fn fix_attack(&mut self) -> Result<(), String> {
        let Some(AttackRun { order, phase: Phase::Playing { attack, .. }, fix: FixState::Found(fix), .. }) =
            self.attack.clone()
        else {
            return Ok(());
        };
        self.apply(self.session.clone(), fix.commands)?;
        self.attack = Some(AttackRun::new(Order { repeated: Some(attack.commands.clone()), ..order }, Phase::Fixing));
        self.show_jump();
        Ok(())
    }

    /// Repeats the attack once its fix is complete. Returns whether it has just done so.
    pub(super) fn attack_after_fix(&mut self) -> bool {
        let is_over = self.is_over();
        let Some(run) = self.attack.as_mut().filter(|run| is_over && !run.is_shown()) else { return false };
        run.phase = NOT_BEGUN;
        self.show_jump();
        true
    }
}
