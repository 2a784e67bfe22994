//! The advice about the parts around the servers.

use replicarium_engine::world::Command;

use super::{Advice, Situation};

impl Situation<'_> {
    /// A server without power comes back with its zone.
    pub(super) fn for_whole_zone(&self, advice: Advice) -> Advice {
        let Some(Command::Restart { server }) = advice.meant else { return advice };
        let Some(zone) = self.grid.outage_of(server) else { return advice };
        let switch = zone.switch();
        Advice { is_remedy: advice.is_remedy, ..Advice::offer("", switch.label, switch.command) }
    }
}
