//! Who is on the stage, as far as the layout needs to know.

use replicarium_engine::world::{ServerView, View};

use crate::stage::layout::{Guest, Strip};

/// All who need a place.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Cast {
    pub(crate) guests: Vec<Guest>,
    pub(crate) strip: Strip,
}

impl Cast {
    pub(crate) fn of(view: &View) -> Self {
        let duties = |server: &ServerView| {
            let runs = |service: &&replicarium_engine::world::ServiceView| {
                service.instances.iter().any(|instance| instance.server == server.id)
            };
            view.services.iter().filter(runs).count()
        };
        let guest = |server: &ServerView| Guest {
            id: server.id,
            zone: server.zone,
            copies: server.copies.len(),
            duties: duties(server),
        };
        let strip = Strip {
            clients: u16::try_from(view.clients.len()).unwrap_or(u16::MAX),
            coordinators: u8::try_from(view.coordinator.nodes.len()).unwrap_or(u8::MAX),
        };
        Self { guests: view.servers.iter().map(guest).collect(), strip }
    }

    /// The most copies that a server has room for.
    pub(crate) fn most_copies(&self) -> usize {
        self.guests.iter().map(|guest| guest.copies).max().unwrap_or(0)
    }

    /// The same with room for at least so many copies on each server: what is gone leaves its room, so that nothing moves.
    pub(crate) fn with_room_for(mut self, copies: usize) -> Self {
        for guest in &mut self.guests {
            guest.copies = guest.copies.max(copies);
        }
        self
    }
}
