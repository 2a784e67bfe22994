//! Opens the page's initial run and passes it to the playground. The run is the one this tab saved before a reload, the
//! one linked in the URL, or the opening scenario.

use std::cell::RefCell;
use std::rc::Rc;

use replicarium_engine::sim::Span;
use replicarium_player::view::update::{self, Retry};
use replicarium_session::{Branches, Opening, StoredBranches};
use yew::prelude::*;

use crate::act::UnreadableRun;
use crate::browser::saved_runs::new_id;
use crate::browser::{dom, history, tab};
use crate::course::{self, addressed};
use crate::notice::Notice;
use crate::opening::{Pending, Slice, error_message, reason};
use crate::playground::{InitialRuns, LAB, Playground};
use crate::runs::{ROOT_BRANCH_NAME, default_run};
use crate::shell::{self, Destination};
use crate::{parts, route, undo_history};

/// The id and bytes of the run that this tab saved before a reload.
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    #[prop_or_default]
    pub(crate) kept: Option<(String, Vec<u8>)>,
    /// Whether that run was handed over by the simple view instead.
    #[prop_or_default]
    pub(crate) is_handed_over: bool,
}

/// Where the run comes from.
enum RunSource {
    /// The run that this tab saved under this id.
    Kept(String, StoredBranches),
    Link,
    /// The linked run or the opening scenario, advanced to the time it had reached before a reload.
    Watched,
    /// The opening scenario, with an optional notice.
    Scenario(Option<Notice>),
}

pub(crate) enum Message {
    Slice,
    Cancel,
    /// The lab's page has been downloaded.
    Loaded,
}

pub(crate) struct Startup {
    destination: Destination,
    pending: Option<Pending>,
    source: RunSource,
    /// The time to advance the run to, which is how far it had played before a reload.
    watched: Option<Span>,
    /// The run of this tab, if it can't be opened.
    unreadable: Option<UnreadableRun>,
    entered: Option<InitialRuns>,
}

impl Component for Startup {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let destination = if course::is_addressed() { Destination::Course } else { Destination::Lab };
        if destination == Destination::Lab {
            LAB.prefetch();
        }
        let mut startup = Self {
            destination,
            pending: None,
            source: RunSource::Scenario(None),
            watched: tab::watched(),
            unreadable: None,
            entered: None,
        };
        match ctx.props().kept.as_ref().map(|(id, bytes)| (id.clone(), StoredBranches::read(bytes))) {
            Some((_, Err(error))) => startup.skip_unreadable(ctx, error.to_string()),
            Some((id, Ok(stored))) => {
                startup.pending = Some(Pending::new("your run".to_owned(), stored.opening()));
                startup.source = RunSource::Kept(id, stored);
            }
            None => startup.open_default(),
        }
        startup.slice(ctx);
        startup
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Slice => self.slice(ctx),
            Message::Loaded => true,
            Message::Cancel => {
                let (notice, is_error) = match &self.source {
                    RunSource::Kept(..) => (
                        "This is the opening scenario. Open… still lists your previous run under “Your runs”."
                            .to_owned(),
                        false,
                    ),
                    RunSource::Link => {
                        ("The link was not opened. Here is the opening scenario instead.".to_owned(), false)
                    }
                    RunSource::Watched => {
                        self.open_default();
                        return self.slice(ctx);
                    }
                    RunSource::Scenario(_) => return false,
                };
                self.open_scenario(Some(Notice { text: notice, is_error }));
                self.slice(ctx)
            }
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        if let Some(entered) = &self.entered {
            // The lab's first notifications must not expire while its page is being downloaded.
            if self.destination == Destination::Lab && LAB.get().is_none() {
                let loaded = ctx.link().callback(|()| Message::Loaded);
                return shell::draw(self.destination, parts::wait_for(&LAB, loaded), "");
            }
            return html! { <Playground key="playground" entered={entered.clone()} /> };
        }
        let Some(pending) = self.pending.as_ref().filter(|pending| pending.shows_card()) else {
            return shell::draw(self.destination, shell::status("Setting up the cluster…"), "");
        };
        let cancel = ctx.link().callback(|_: MouseEvent| Message::Cancel);
        let spoken = format!("Opening {}. Press Cancel to stop.", pending.what());
        shell::draw(self.destination, pending.draw(cancel), &spoken)
    }
}

impl Startup {
    /// Starts opening the link in the URL, or the opening scenario if there is none.
    fn open_default(&mut self) {
        let mut fragment = dom::fragment();
        if route::is_lab(&fragment) {
            // An untouched example is not saved, and has no link in the address.
            fragment = history::present().and_then(|visit| visit.fragment).unwrap_or_default();
        }
        if route::is_lab(&fragment) || addressed(&fragment).is_some() || fragment.starts_with(route::COMPARISON) {
            return self.open_scenario(None);
        }
        if let Some(error_message) = route::unknown(&fragment) {
            return self.skip_address(&error_message);
        }
        match Opening::from_link(&fragment) {
            Ok(opening) => {
                self.pending = Some(Pending::new("the linked run".to_owned(), opening));
                self.source = RunSource::Link;
            }
            Err(error) => self.skip_address(&error_message(&error.into())),
        }
    }

    /// Starts without this tab's unreadable run. The playground keeps that run and offers it for download.
    fn skip_unreadable(&mut self, ctx: &Context<Self>, reason: String) {
        self.unreadable = ctx.props().kept.clone().map(|(id, bytes)| UnreadableRun { id, bytes, reason });
        self.open_default();
    }

    /// Starts with the opening scenario, because the address can't be opened.
    fn skip_address(&mut self, error_message: &str) {
        update::request(Retry::Nothing);
        self.open_scenario(Some(Notice::error(format!("{error_message} Here is the opening scenario instead."))));
    }

    fn open_scenario(&mut self, notice: Option<Notice>) {
        self.pending = Some(Pending::new("the lab".to_owned(), default_run()));
        self.source = RunSource::Scenario(notice);
    }

    /// Works for one time slice. Returns whether to render again.
    fn slice(&mut self, ctx: &Context<Self>) -> bool {
        let Some(pending) = &mut self.pending else { return false };
        let link = ctx.link().clone();
        match pending.slice(move || link.send_message(Message::Slice)) {
            Slice::More(is_drawn) => is_drawn,
            Slice::Said => true,
            Slice::Opened(opened) => {
                self.pending = None;
                if let (RunSource::Link | RunSource::Scenario(None), Some(clock)) = (&self.source, self.watched.take())
                {
                    let further = Opening::further(opened.session, clock);
                    self.pending = Some(Pending::new("the run that you were watching".to_owned(), further));
                    self.source = RunSource::Watched;
                    return self.slice(ctx);
                }
                let (id, runs, notice, is_restored) =
                    match std::mem::replace(&mut self.source, RunSource::Scenario(None)) {
                        RunSource::Kept(id, stored) => {
                            (id, stored.with(opened.session), None, !ctx.props().is_handed_over)
                        }
                        RunSource::Link | RunSource::Watched => {
                            (new_id(), Branches::new(opened.session, ROOT_BRANCH_NAME), None, false)
                        }
                        RunSource::Scenario(notice) => {
                            (new_id(), Branches::new(opened.session, ROOT_BRANCH_NAME), notice, false)
                        }
                    };
                let runs = if is_restored {
                    runs
                } else {
                    undo_history::rebuilt(runs.session(), ROOT_BRANCH_NAME).unwrap_or(runs)
                };
                let runs = Rc::new(RefCell::new(Some(runs)));
                let unreadable = self.unreadable.take();
                self.entered = Some(InitialRuns { id, runs, notice, is_restored, unreadable });
                true
            }
            Slice::Failed(error) => {
                match self.source {
                    RunSource::Kept(..) => self.skip_unreadable(ctx, reason(&error)),
                    RunSource::Watched => self.open_default(),
                    RunSource::Link | RunSource::Scenario(_) => {
                        self.skip_address(&error_message(&error));
                    }
                }
                self.slice(ctx)
            }
        }
    }
}
