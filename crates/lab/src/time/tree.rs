//! The branches as a small tree. Each has a name, a track and an outcome, and all share one scale.

use replicarium_engine::sim::Time;
use replicarium_session::BranchId;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::act::compare::Move;
use crate::act::{Act, BranchAct};
use crate::browser::dismiss::Dismiss;
use crate::browser::dom;
use crate::labels::{self, Shared};
use crate::names;
use crate::time::flags::{self, Flag};
use crate::time::outcome::BranchOutcome;
use crate::time::timeline::Track;
use crate::time::track::{self, Scale};

/// A branch as the tree shows it.
#[derive(Clone, PartialEq)]
pub(crate) struct BranchRow {
    pub(crate) id: BranchId,
    pub(crate) name: String,
    pub(crate) is_current: bool,
    /// The parent branch and the time of the fork.
    pub(crate) fork: Option<(BranchId, Time)>,
    pub(crate) start: Time,
    pub(crate) end: Time,
    /// For the current branch, the transport has a newer track.
    pub(crate) track: Shared<Track>,
    pub(crate) outcome: BranchOutcome,
}

impl BranchRow {
    /// The time at which the branch forked, or its start if it has no parent.
    fn begin(&self) -> Time {
        self.fork.map_or(self.start, |(_, at)| at)
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) branch_rows: Shared<Vec<BranchRow>>,
    /// The track of the current branch.
    pub(crate) track: Shared<Track>,
    /// The flags of the current branch.
    pub(crate) flags: Shared<Vec<Flag>>,
    pub(crate) end: Time,
    /// The outcome of the current branch, if known.
    pub(crate) outcome: BranchOutcome,
    pub(crate) scale: Scale,
    pub(crate) now: Time,
    /// The seek slider of the current branch.
    pub(crate) seek: Html,
    pub(crate) act: Callback<Act>,
}

pub(crate) enum Message {
    Menu(Option<BranchId>),
    Rename(BranchId),
    Renamed(BranchId, Option<String>),
}

/// The tree's state: the open menu and the branch that is being renamed.
pub(crate) struct Tree {
    /// The branch whose menu is open, and the listeners that dismiss it.
    menu: Option<(BranchId, Option<Dismiss>)>,
    naming: Option<BranchId>,
    name: NodeRef,
}

impl Component for Tree {
    type Message = Message;
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self { menu: None, naming: None, name: NodeRef::default() }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Menu(branch) => {
                let branch = branch.filter(|branch| !self.is_open(*branch));
                self.menu = branch.map(|branch| {
                    let close = ctx.link().callback(|()| Message::Menu(None));
                    (branch, Dismiss::new(".branch-menu, [data-branch-menu]", opener(branch), close))
                });
            }
            Message::Rename(branch) => {
                self.menu = None;
                self.naming = Some(branch);
            }
            Message::Renamed(branch, name) => {
                self.naming = None;
                if let Some(name) = name {
                    ctx.props().act.emit(Act::Branch(BranchAct::Rename(branch, name)));
                }
                dom::focus_later(opener(branch));
            }
        }
        true
    }

    fn rendered(&mut self, _: &Context<Self>, _: bool) {
        if self.naming.is_some()
            && let Some(field) = self.name.cast::<HtmlInputElement>()
        {
            field.focus().ok();
        }
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let branch_rows = &ctx.props().branch_rows;
        names::shown(html! {
            <ul class="tree" aria-label="Branches" data-testid="tree">
                { for branch_rows.iter().enumerate().map(|(place, branch_row)| self.row(ctx, branch_row, place)) }
            </ul>
        })
    }
}

/// The CSS selector of the button that opens a branch's menu.
fn opener(branch: BranchId) -> String {
    format!("[data-branch-menu=\"{}\"]", branch.0)
}

impl Tree {
    fn is_open(&self, branch: BranchId) -> bool {
        self.menu.as_ref().is_some_and(|(open, _)| *open == branch)
    }

    fn row(&self, ctx: &Context<Self>, branch_row: &BranchRow, place: usize) -> Html {
        let Props { branch_rows, track, flags, end, outcome, scale, now, seek, act, .. } = ctx.props();
        let id = branch_row.id;
        let number = id.0.to_string();
        let (drawn, end, outcome) = if branch_row.is_current {
            (track, *end, *outcome)
        } else {
            (&branch_row.track, branch_row.end, branch_row.outcome)
        };
        // Align the tracks at their starts, even if their setups took different amounts of time.
        let own = if branch_row.is_current { *scale } else { Scale { start: branch_row.start, room: scale.room } };
        let from = branch_row.fork.map(|(_, at)| format!("from {}", labels::clock(at, branch_row.start)));
        let switch = {
            let act = act.clone();
            Callback::from(move |_: MouseEvent| act.emit(Act::Branch(BranchAct::Switch(id))))
        };
        let open = ctx.link().callback(move |_: MouseEvent| Message::Menu(Some(id)));
        let is_open = self.is_open(id);
        html! {
            <li key={number.clone()} class={classes!("branch-row", branch_row.is_current.then_some("current"))} data-testid={format!("branch-{number}")}>
                <div key="name" class="branch-name">
                    if self.naming == Some(id) {
                        { self.name_field(ctx, branch_row) }
                    } else {
                        <button key="switch" class="is-quiet branch-switch" aria-current={branch_row.is_current.then_some("true")} onclick={switch} title={branch_row.name.clone()}>
                            <i class="ring" aria-hidden="true"></i><b dir="auto">{ &branch_row.name }</b>
                            if let Some(from) = from { <small>{ from }</small> }
                        </button>
                    }
                    <button key="menu" class="is-icon is-quiet" aria-label={format!("Rename, compare or delete the branch {}", branch_row.name)} aria-expanded={is_open.to_string()}
                        data-branch-menu={number} onclick={open}>{ "⋯" }</button>
                    if is_open {
                        { menu(ctx, branch_row) }
                    }
                </div>
                <div key="lane" class="tree-lane track">
                    { fork_line(branch_rows, branch_row, place, own) }
                    { track::draw(drawn, own, branch_row.begin(), end) }
                    if branch_row.is_current {
                        <i key="cursor" class="cursor" aria-hidden="true" style={format!("left:{:.3}%", own.percent(*now))}></i>
                        { seek.clone() }
                        { flags::draw(flags, own, act) }
                    }
                </div>
                <span key="outcome" class={classes!("branch-outcome", outcome.class())}
                    title={(!branch_row.is_current).then_some("The outcome if this branch keeps running")}>{ outcome.text() }</span>
            </li>
        }
    }

    fn name_field(&self, ctx: &Context<Self>, branch_row: &BranchRow) -> Html {
        let id = branch_row.id;
        let keep = ctx.link().callback(move |event: KeyboardEvent| {
            let field: HtmlInputElement = event.target_unchecked_into();
            Message::Renamed(id, (event.key() == "Enter").then(|| field.value()))
        });
        let onkeydown = Callback::from(move |event: KeyboardEvent| {
            if matches!(event.key().as_str(), "Enter" | "Escape") {
                event.prevent_default();
                event.stop_propagation();
                keep.emit(event);
            }
        });
        html! {
            <input key="rename" type="text" class="branch-rename" aria-label="Branch name" maxlength="200" dir="auto"
                value={branch_row.name.clone()} ref={self.name.clone()} {onkeydown} data-testid="branch-rename" />
        }
    }
}

fn menu(ctx: &Context<Tree>, branch_row: &BranchRow) -> Html {
    let id = branch_row.id;
    let rename = ctx.link().callback(move |_: MouseEvent| Message::Rename(id));
    let delete = {
        let act = ctx.props().act.clone();
        let close = ctx.link().callback(|(): ()| Message::Menu(None));
        Callback::from(move |_: MouseEvent| {
            close.emit(());
            act.emit(Act::Branch(BranchAct::Delete(id)));
        })
    };
    let compare = {
        let act = ctx.props().act.clone();
        let close = ctx.link().callback(|(): ()| Message::Menu(None));
        Callback::from(move |_: MouseEvent| {
            close.emit(());
            act.emit(Act::Compare(Move::With(id)));
        })
    };
    html! {
        <div key="actions" class="branch-menu">
            if !branch_row.is_current {
                <button key="compare" onclick={compare} data-testid="branch-menu-compare"
                    title="Compare with the current branch">{ "Compare" }</button>
            }
            <button key="rename" onclick={rename} data-testid="branch-menu-rename">{ "Rename" }</button>
            <button key="delete" onclick={delete} disabled={branch_row.is_current} data-testid="branch-menu-delete"
                title={if branch_row.is_current { "Switch to another branch before you delete this one" } else { "You can undo this" }}>{ "Delete" }</button>
        </div>
    }
}

/// The line from the parent's track down to the branch's own.
fn fork_line(branch_rows: &[BranchRow], branch_row: &BranchRow, place: usize, scale: Scale) -> Html {
    let parent =
        branch_row.fork.and_then(|(parent, at)| Some((branch_rows.iter().position(|other| other.id == parent)?, at)));
    let style = parent
        .filter(|(above, _)| *above < place)
        .map(|(above, at)| format!("left:{:.2}%;--rows:{}", scale.percent(at), place - above));
    match style {
        Some(style) => html! { <i key="fork" class="fork" aria-hidden="true" {style}></i> },
        None => html! { <i key="fork" class="fork none" aria-hidden="true"></i> },
    }
}
