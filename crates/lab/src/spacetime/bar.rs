//! The bar above the stage, with the view switch and the diagram's options.

use web_sys::HtmlSelectElement;
use yew::prelude::*;

use super::options::{Filter, Options};
use super::{SpaceTimeAct, View};
use crate::act::Act;
use crate::names;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) view: View,
    pub(crate) options: Options,
    /// The number of heartbeats in the window, while the diagram is shown.
    pub(crate) heartbeats: usize,
    pub(crate) has_table: bool,
    pub(crate) act: Callback<Act>,
    /// The content beside the switch while the stage is shown.
    #[prop_or_default]
    pub(crate) children: Html,
}

#[component]
pub(crate) fn ViewBar(Props { view, options, heartbeats, has_table, act, children }: &Props) -> Html {
    let on = |what: fn() -> SpaceTimeAct| {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| act.emit(Act::SpaceTime(what())))
    };
    let switch = [
        (View::Table, "Table", "table"),
        (View::Stage, "Stage", "stage"),
        (View::SpaceTime, "Space-time", "spacetime"),
    ];
    let buttons = switch.into_iter().filter(|(each, ..)| *has_table || *each != View::Table).map(|(each, title, slug)| {
        let act = act.clone();
        let onclick = Callback::from(move |_: MouseEvent| act.emit(Act::SpaceTime(SpaceTimeAct::Show(each))));
        html! {
            <button key={slug} aria-pressed={(each == *view).to_string()} data-testid={format!("view-{slug}")} {onclick}>{ title }</button>
        }
    });
    let onchange = {
        let act = act.clone();
        Callback::from(move |event: Event| {
            let chosen = event.target_unchecked_into::<HtmlSelectElement>().value();
            if let Some(filter) = Filter::EACH.into_iter().find(|filter| filter.slug() == chosen) {
                act.emit(Act::SpaceTime(SpaceTimeAct::Filter(filter)));
            }
        })
    };
    names::shown(html! {
        <div class="view-bar" role="group" aria-label="View">
            <span key="switch" class="segments instrument" role="group" aria-label="View mode">{ for buttons }</span>
            if *view == View::SpaceTime {
                <select key="filter" class="view-chip" aria-label="Events to highlight" data-testid="spacetime-filter" {onchange}>
                    { for Filter::EACH.into_iter().map(|each| html! {
                        <option key={each.slug()} value={each.slug()} selected={each == options.filter}>{ each.title() }</option>
                    }) }
                </select>
                <button key="beats" class={classes!("view-chip", (!options.heartbeats).then_some("off"))} data-testid="spacetime-heartbeats"
                    aria-pressed={options.heartbeats.to_string()} onclick={on(|| SpaceTimeAct::Heartbeats)}>{ "Heartbeats" }if !options.heartbeats { <span class="wide">{ " hidden" }</span> }{ format!(" ({heartbeats})") }</button>
                <button key="fold" class={classes!("view-chip", (!options.fold).then_some("off"))} data-testid="spacetime-fold"
                    aria-pressed={options.fold.to_string()} title="Collapse periods that contain only heartbeats" onclick={on(|| SpaceTimeAct::Fold)}>
                    { if options.fold { "Hide idle ✓" } else { "Hide idle" } }</button>
                <span key="grow" class="grow"></span>
                <button key="out" class="is-icon" aria-label="Zoom out" title="Zoom out (−)" data-testid="spacetime-out" onclick={on(|| SpaceTimeAct::Zoom(false))}>{ "−" }</button>
                <button key="in" class="is-icon" aria-label="Zoom in" title="Zoom in (+)" data-testid="spacetime-in" onclick={on(|| SpaceTimeAct::Zoom(true))}>{ "+" }</button>
                <button key="export" title="Save the diagram as an SVG file" aria-label="Export SVG" data-testid="spacetime-export" onclick={on(|| SpaceTimeAct::Export)}><span class="wide">{ "Export " }</span>{ "SVG" }</button>
            } else {
                { children.clone() }
            }
        </div>
    })
}
