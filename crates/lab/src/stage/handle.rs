//! An owner's access to its stage, for what changes too often to go through properties.

use std::cell::{RefCell, RefMut};
use std::rc::Rc;

use replicarium_engine::world::{MessageView, Traffic, View};
use replicarium_stage::scene::{Scene, Topology};
use replicarium_stage::view::Stage;
use yew::Callback;

use crate::labels::Shared;

/// A view, and the scene that shows it.
#[derive(Clone, PartialEq)]
pub(crate) struct Frame {
    pub(crate) view: Shared<View>,
    pub(crate) scene: Shared<Scene>,
}

/// The state that a stage's component shares with its owner.
#[derive(Clone, Default)]
pub(crate) struct Handle {
    stage: Rc<RefCell<Stage>>,
    /// Takes frames while the component is mounted.
    receiver: Rc<RefCell<Option<Callback<Frame>>>>,
}

impl PartialEq for Handle {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.stage, &other.stage)
    }
}

impl Handle {
    pub(crate) fn stage(&self) -> RefMut<'_, Stage> {
        self.stage.borrow_mut()
    }

    pub(super) fn connect(&self, receiver: Option<Callback<Frame>>) {
        self.receiver.replace(receiver);
    }

    /// Draws a frame without drawing the rest of the page; returns whether the stage is mounted.
    pub(crate) fn show(&self, frame: Frame) -> bool {
        let receiver = self.receiver.borrow().clone();
        receiver.map(|receiver| receiver.emit(frame)).is_some()
    }

    /// Draws the messages in flight.
    pub(crate) fn paint(&self, scene: &Scene, view: &View, traffic: Traffic<'_>) {
        if scene.detail.is_full && scene.topology != Topology::Crowd {
            self.stage().paint(scene, view, traffic);
        } else {
            let messages: Vec<MessageView> = traffic.messages.iter().filter(|one| scene.draws(one)).cloned().collect();
            self.stage().paint(scene, view, Traffic { messages: &messages, ..traffic });
        }
    }
}
