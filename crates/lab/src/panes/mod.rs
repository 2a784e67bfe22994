//! The right sidebar: its tabs and the selected pane.

pub(crate) mod backups;
pub(crate) mod client;
pub(crate) mod faults;
pub(crate) mod figures;
pub(crate) mod inspector;
pub(crate) mod invariants;
pub(crate) mod ledger;
pub(crate) mod nines;
pub(crate) mod services;
pub(crate) mod sidebar;

use replicarium_engine::check::Statement;
use replicarium_engine::sim::{FileId, OperationId, ServerId, Time};
use replicarium_engine::world::View;
use replicarium_table::verdicts::Verdicts;
use yew::prelude::*;

use crate::act::{Act, Tab};
use crate::browser::dom;
use crate::copies::stepper::WantedCopies;
use crate::course::locks::Locks;
use crate::dialogs::search;
use crate::labels::Shared;
use crate::names;
use crate::panes::client::ClientPane;
use crate::panes::figures::{Figures, FiguresPane};
use crate::panes::inspector::Inspector;
use crate::panes::ledger::LedgerPane;
use crate::spacetime::card::{EventCard, EventDetails};
use crate::spacetime::moment::{MomentStage, SelectedMoment};
use crate::violations::ViolationView;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) tab: Tab,
    pub(crate) view: Shared<View>,
    #[prop_or_default]
    pub(crate) verdicts: Verdicts,
    /// The visible clock's 0.
    pub(crate) start: Time,
    /// The metrics, kept current only while their tab is shown.
    pub(crate) figures: Shared<Figures>,
    pub(crate) broken: Shared<Vec<ViolationView>>,
    pub(crate) selected: Option<ServerId>,
    /// The protocol's description of the selected server, while the inspector is shown.
    pub(crate) lines: Vec<(&'static str, String)>,
    /// Why each failed operation failed, as long as the client's tab is shown.
    #[prop_or_default]
    pub(crate) failures: Vec<(OperationId, Statement)>,
    #[prop_or_default]
    pub(crate) backups: backups::Backups,
    /// The files whose contents include an edit more than once.
    #[prop_or_default]
    pub(crate) applied_twice: Vec<FileId>,
    pub(crate) wanted: WantedCopies,
    pub(crate) designs: nines::Designs,
    /// Whether the ledger begins with the button *Try to break it*.
    pub(crate) has_search: bool,
    /// The details of the event selected in the space-time diagram.
    pub(crate) event: Option<Shared<EventDetails>>,
    /// The stage at the time of that event, while the diagram is shown.
    pub(crate) moment: Option<Shared<SelectedMoment>>,
    #[prop_or_default]
    pub(crate) locks: Locks,
    pub(crate) act: Callback<Act>,
}

pub(crate) struct Panes;

impl Component for Panes {
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props {
            tab,
            view,
            verdicts,
            start,
            figures,
            broken,
            selected,
            lines,
            failures,
            backups,
            applied_twice,
            wanted,
            designs,
            has_search,
            event,
            moment,
            locks,
            act,
        } = ctx.props();
        let pane = match tab {
            Tab::Ledger => {
                html! { <>if *has_search { <div class="pane-action">{ search::button(locks, act) }</div> }<LedgerPane key="ledger" view={view.clone()} verdicts={verdicts.clone()} wanted={wanted.clone()} designs={designs.clone()} backups={backups.clone()} applied_twice={applied_twice.clone()} broken={broken.clone()} locks={locks.clone()} act={act.clone()} /></> }
            }
            Tab::Figures => html! { <FiguresPane key="figures" figures={figures.clone()} /> },
            Tab::Inspect => {
                html! {
                    <>
                        if let Some(moment) = moment {
                            <MomentStage key="moment" moment={moment.clone()} act={act.clone()} />
                        }
                        if let Some(details) = event {
                            <EventCard key="event" details={details.clone()} act={act.clone()} />
                        }
                        <Inspector key="inspect" view={view.clone()} selected={*selected} lines={lines.clone()} locks={locks.clone()} act={act.clone()} />
                    </>
                }
            }
            Tab::Client => {
                html! { <ClientPane key="client" view={view.clone()} failures={failures.clone()} start={*start} act={act.clone()} /> }
            }
        };
        let onkeydown = {
            let act = act.clone();
            let tab = *tab;
            Callback::from(move |event: KeyboardEvent| {
                let to = match event.key().as_str() {
                    "ArrowRight" => tab.moved(1),
                    "ArrowLeft" => tab.moved(Tab::ALL.len() - 1),
                    "Home" => Tab::ALL[0],
                    "End" => Tab::ALL[Tab::ALL.len() - 1],
                    _ => return,
                };
                event.prevent_default();
                act.emit(Act::ShowTab(to));
                dom::focus(&format!("#tab-{}", to.slug()));
            })
        };
        let labels = Tab::ALL.into_iter().map(|each| {
            let act = act.clone();
            let on = each == *tab;
            // Violations are listed in the ledger, so flag its tab for users who are looking at another.
            let alarm = each == Tab::Ledger && !broken.is_empty();
            html! {
                <button key={each.title()} id={format!("tab-{}", each.slug())} role="tab" aria-selected={on.to_string()} aria-controls="pane"
                    tabindex={if on { "0" } else { "-1" }} class={on.then_some("on")} data-testid={format!("tab-{}", each.slug())}
                    onclick={Callback::from(move |_: MouseEvent| act.emit(Act::ShowTab(each)))}>
                    { each.title() }
                    if alarm {
                        <b class="alarm" role="img" aria-label=": an invariant is violated">{ "✕" }</b>
                    }
                </button>
            }
        });
        names::shown(html! {
            <aside class="side" aria-label="Details">
                <div key="tabs" class="tabs" role="tablist" {onkeydown}>{ for labels }</div>
                <div key="pane" id="pane" class="pane" role="tabpanel" aria-labelledby={format!("tab-{}", tab.slug())}>{ pane }</div>
            </aside>
        })
    }
}
