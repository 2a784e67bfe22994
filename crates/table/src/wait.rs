//! What takes time at a server.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{ServerView, View};
use replicarium_session::Session;
use replicarium_stage::countdown::Countdown;
use replicarium_stage::scene::{Card, Scene};
use replicarium_stage::service_queue::ServiceQueue;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wait {
    pub server: ServerId,
    pub countdown: Option<Countdown>,
    pub queue: Option<ServiceQueue>,
}

impl Wait {
    pub fn all(session: &Session, view: &View) -> Vec<Self> {
        let queues = ServiceQueue::all(session, view);
        let of = |server: &ServerView| Self::at(server.id, Countdown::new(server, session, view, false), &queues);
        view.servers.iter().filter_map(of).collect()
    }

    pub fn from_scene(scene: &Scene) -> Vec<Self> {
        let of = |card: &Card| Self::at(card.id, card.countdown.clone(), &scene.queues);
        scene.cards.iter().filter_map(of).collect()
    }

    fn at(server: ServerId, countdown: Option<Countdown>, queues: &[ServiceQueue]) -> Option<Self> {
        let queue = queues.iter().find(|queue| queue.server == server).cloned();
        (countdown.is_some() || queue.is_some()).then_some(Self { server, countdown, queue })
    }
}
