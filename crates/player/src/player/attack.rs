//! Gives free play's attack its slices of time.

use super::Player;
use super::effect::Effect;
use super::mode::Mode;
use crate::free_play::FreePlay;

impl Player {
    pub(crate) fn awaits_attacker(&self) -> bool {
        self.environment.begin_attack.is_none() && self.mode.free_play().is_some_and(FreePlay::awaits_attacker)
    }

    /// Drops the attacker of an attack that has ended, and starts one for a new attack.
    pub(super) fn assign_attacker(&mut self) {
        let Mode::FreePlay(free_play) = &mut self.mode else { return };
        if !free_play.shows_attack() {
            self.attacker = None;
        }
        if let Some(begin) = self.environment.begin_attack
            && let Some(order) = free_play.take_order()
        {
            self.attacker = Some(begin(free_play.session(), order));
            self.context.effects.push(Effect::NextSlice);
        }
    }

    pub(super) fn continue_attack(&mut self) {
        let (Some(attacker), Mode::FreePlay(free_play)) = (&mut self.attacker, &mut self.mode) else { return };
        if let Some(finding) = attacker.go_on(&mut (self.environment.time_slice)()) {
            free_play.show_finding(finding);
            self.context.effects.push(Effect::NextSlice);
        } else {
            self.attacker = None;
        }
    }
}
