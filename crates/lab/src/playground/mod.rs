//! The root component. It connects the [`Lab`] to Yew and to the browser's event loop.

mod lab;
mod scheduler;

use std::cell::RefCell;
use std::rc::Rc;

use gloo::events::EventListener;
use replicarium_session::Branches;
use web_sys::Element;
use yew::html::Scope;
use yew::prelude::*;

pub(crate) use self::lab::LAB;
use self::lab::Lab;
use self::scheduler::Scheduler;
use crate::act::{Act, UnreadableRun};
use crate::browser::size::SizeObserver;
use crate::browser::{crash, dom};
use crate::notice::Notice;
use crate::window_events;

/// The page's initial runs.
#[derive(Clone)]
pub(crate) struct InitialRuns {
    /// Their ID in the browser's storage.
    pub(crate) id: String,
    /// Taken by the page when it is created.
    pub(crate) runs: Rc<RefCell<Option<Branches>>>,
    /// A message to show once the runs are open.
    pub(crate) notice: Option<Notice>,
    /// Whether they were restored after a reload.
    pub(crate) is_restored: bool,
    /// The run from before a reload, if it could not be opened.
    pub(crate) unreadable: Option<UnreadableRun>,
}

impl PartialEq for InitialRuns {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.runs, &other.runs)
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) entered: InitialRuns,
}

pub(crate) struct Playground {
    lab: Lab,
    scheduler: Scheduler,
    /// Observes the container of the stage, whose size depends on the footer, the tools and the panes.
    size_observer: Option<SizeObserver>,
    act: Callback<Act>,
    _listeners: Vec<EventListener>,
}

impl Component for Playground {
    type Message = Act;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let act = ctx.link().callback(|act| act);
        let mut page = Self {
            lab: Lab::new(ctx.props().entered.clone(), act.clone()),
            scheduler: Scheduler::new(act.clone()),
            size_observer: None,
            _listeners: window_events::listen(&act).into_iter().chain(save_when_hidden(ctx.link())).collect(),
            act,
        };
        replicarium_stage::handover::clear();
        page.schedule();
        page
    }

    fn update(&mut self, _: &Context<Self>, act: Act) -> bool {
        if crash::stopped() {
            return false;
        }
        let is_frame = matches!(act, Act::Frame(_));
        if is_frame {
            self.scheduler.clear_frame();
        }
        let render = self.lab.update(act);
        if is_frame && !render {
            // Most frames only move the messages.
            self.lab.paint();
        }
        self.schedule();
        render
    }

    fn rendered(&mut self, _: &Context<Self>, first_render: bool) {
        if first_render {
            self.act.emit(Act::Measure);
        }
        dom::set_title(&self.lab.title());
        self.observe_size();
        self.lab.paint();
    }

    fn view(&self, _: &Context<Self>) -> Html {
        self.lab.view()
    }
}

impl Playground {
    fn schedule(&mut self) {
        for task in self.lab.take_tasks() {
            self.scheduler.start(task);
        }
        if self.lab.is_animating() {
            self.scheduler.request_frame();
        } else {
            self.scheduler.clear_frame();
        }
    }

    /// Measures again whenever the container of the stage and the diagram is resized.
    fn observe_size(&mut self) {
        let container = self.lab.container().cast::<Element>();
        if self
            .size_observer
            .as_ref()
            .is_some_and(|observer| container.as_ref().is_some_and(|container| observer.is(container)))
        {
            return;
        }
        let act = self.act.clone();
        self.size_observer = container.and_then(|container| {
            SizeObserver::new(container, move || {
                if !crash::stopped() {
                    act.emit(Act::Measure);
                }
            })
        });
    }
}

/// Saves the work when the page is hidden, since the visitor may not come back.
///
/// This sends no message: after a slow frame Yew defers messages to a timer, which never fires in a page that is unloading.
fn save_when_hidden(page: &Scope<Playground>) -> Option<EventListener> {
    let page = page.clone();
    let document = dom::document()?;
    Some(EventListener::new(&document, "visibilitychange", move |_| {
        if !crash::stopped()
            && let Some(page) = page.get_component()
            && let Some(task) = page.lab.store()
        {
            Scheduler::new(page.act.clone()).start(task);
        }
    }))
}
