//! Runs the features' tasks in the browser's event loop.

use std::collections::BTreeMap;

use gloo::render::{AnimationFrame, request_animation_frame};
use gloo::timers::callback::Timeout;
use yew::Callback;

use crate::act::Act;
use crate::browser::slice;
use crate::effect::{Task, Timer};

pub(super) struct Scheduler {
    act: Callback<Act>,
    timers: BTreeMap<Timer, Timeout>,
    frame: Option<AnimationFrame>,
}

impl Scheduler {
    pub(super) fn new(act: Callback<Act>) -> Self {
        Self { act, timers: BTreeMap::new(), frame: None }
    }

    pub(super) fn start(&mut self, task: Task) {
        let act = self.act.clone();
        match task {
            Task::Yield(message) => slice::next(move || act.emit(message)).forget(),
            Task::Delay { delay_ms, message } => {
                Timeout::new(delay_ms, move || act.emit(message)).forget();
            }
            Task::StartTimer { timer, delay_ms, message } => {
                self.timers.insert(timer, Timeout::new(delay_ms, move || act.emit(message)));
            }
            Task::CancelTimer(timer) => {
                self.timers.remove(&timer);
            }
            Task::Spawn(future) => wasm_bindgen_futures::spawn_local(async move {
                if let Some(message) = future.await {
                    act.emit(message);
                }
            }),
            Task::Dom(change) => change(),
        }
    }

    /// Requests the next animation frame, unless one is pending.
    pub(super) fn request_frame(&mut self) {
        let act = self.act.clone();
        self.frame.get_or_insert_with(|| request_animation_frame(move |at_ms| act.emit(Act::Frame(at_ms))));
    }

    /// Forgets the requested frame, and cancels it if it is still pending.
    pub(super) fn clear_frame(&mut self) {
        self.frame = None;
    }
}
