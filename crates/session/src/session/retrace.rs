//! Replaces a run's command log without replaying the prefix that both logs share.

use replicarium_engine::sim::Time;
use replicarium_scenario::TimedCommand;

use super::Session;
use super::command_log::CommandLog;

impl Session {
    /// Replaces the run's commands and seeks to `now`. `end` is the furthest time reached with the new commands. They
    /// must have been applied successfully before, with the same scenario and seed.
    pub fn retrace(&mut self, commands: &[TimedCommand], now: Time, end: Time) {
        self.replace_commands(commands, now, end);
        self.seek(now);
    }

    /// Whether [`Self::retrace`] would be fast, because it stays within the part that has already been simulated.
    #[must_use]
    pub fn has_met(&self, commands: &[TimedCommand], now: Time) -> bool {
        let is_shared = self.divergence(commands).is_none_or(|(_, divergence)| now <= divergence);
        is_shared && now <= self.end
    }

    /// The length of the common prefix of the two logs, and the time of the first differing command; none if they are
    /// equal.
    fn divergence(&self, commands: &[TimedCommand]) -> Option<(usize, Time)> {
        let common = self.commands.iter().zip(commands).take_while(|(own, other)| own == other).count();
        let next = [self.commands.get(common), commands.get(common)];
        next.into_iter().flatten().map(|timed| timed.at).min().map(|at| (common, at))
    }

    /// Replaces the run's commands. If the session is past the divergence, it goes back to a saved world no later than
    /// the divergence or `now`.
    pub(super) fn replace_commands(&mut self, commands: &[TimedCommand], now: Time, end: Time) {
        let difference = self.divergence(commands);
        let common = difference.map_or(commands.len(), |(common, _)| common);
        let divergence = difference.map(|(_, at)| at);
        self.commands = CommandLog::new(&self.scenario, commands);
        self.end = self.start.max(end);
        if let Some(divergence) = divergence {
            // A world saved at exactly the time of the divergence is valid only if it precedes the differing command.
            self.saved.retain(|at, saved| at <= divergence && saved.commands <= common);
        }
        let has_diverged = self.given > common || divergence.is_some_and(|divergence| self.now() > divergence);
        if has_diverged {
            self.go_to_saved(divergence.map_or(now, |divergence| divergence.min(now)));
        }
        if divergence.is_some() {
            self.events.forget_future();
            let past = self.events().len();
            self.saved.retain(|_, saved| saved.events <= past);
        }
    }

    /// The number of commands that have been applied.
    #[must_use]
    pub fn given(&self) -> usize {
        self.given
    }

    /// Moves among the commands of the current time, until `given` commands have been applied or as close to that as
    /// possible. A seek may stop before, between or after them, depending on where it started.
    pub(super) fn seek_to_command(&mut self, given: usize) {
        let now = self.now();
        let earlier = self.commands.partition_point(|timed| timed.at < now);
        let due = self.commands.partition_point(|timed| timed.at <= now);
        let given = given.clamp(earlier, due);
        if self.given == given {
            return;
        }
        if self.given > given {
            self.saved.retain(|at, saved| at != now || saved.commands <= given);
            self.go_to_saved(now);
        }
        let all = self.commands.clone();
        self.forget_commands_from(given);
        self.advance_without_saving(now);
        self.commands = all;
    }

    /// Whether there are recorded commands still to come, which a new command would discard.
    #[must_use]
    pub fn is_followed_by_commands(&self) -> bool {
        self.given < self.commands.len()
    }
}
