//! The link that opens the present run in the lab.

use replicarium_session::Session;
use replicarium_stage::handover;
use web_sys::HtmlAnchorElement;
use yew::prelude::*;

use super::shared_run::SharedRun;
use crate::source;

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) run: SharedRun,
    /// The address of the site; without one the lab opens in this tab.
    pub(super) site: Option<String>,
    /// Gets what the visitor must know before the lab opens; the next click opens it nevertheless.
    pub(super) warn: Callback<String>,
    /// Gets the address of the run that this tab already has in the lab, in place of opening another.
    #[prop_or_default]
    pub(super) ask: Option<Callback<String>>,
    pub(super) children: Html,
}

/// Its address is written when it is about to be used, since the run changes with every frame.
#[function_component]
pub(super) fn LabLink(Props { run, site, warn, ask, children }: &Props) -> Html {
    let anchor = use_node_ref();
    let has_warned = use_mut_ref(|| false);
    let lab = format!("{}?lab", site.as_deref().unwrap_or_default());
    let refresh = {
        let run = run.clone();
        let anchor = anchor.clone();
        let lab = lab.clone();
        move || {
            let link = run.session(Session::to_link)?;
            anchor.cast::<HtmlAnchorElement>()?.set_href(&format!("{lab}#{link}"));
            Some(link)
        }
    };
    let onpointerdown = {
        let refresh = refresh.clone();
        Callback::from(move |_| drop(refresh()))
    };
    let run = run.clone();
    let warn = warn.clone();
    let ask = ask.clone();
    let is_same_tab = site.is_none();
    let onclick = Callback::from(move |event: MouseEvent| {
        let Some(link) = refresh() else { return };
        let is_whole = run.session(|session| {
            session.stand_ins().is_empty() || (is_same_tab && handover::put(&link, &source::saved(session)))
        });
        let is_answered = is_whole == Some(false) && *has_warned.borrow();
        if let Some((ask, fragment)) = ask.as_ref().zip(handover::fragment_of_lab_run()).filter(|_| !is_answered) {
            event.prevent_default();
            has_warned.replace(true);
            ask.emit(format!("?lab#{fragment}").trim_end_matches('#').to_owned());
        } else if is_whole == Some(false) && !has_warned.replace(true) {
            event.prevent_default();
            warn.emit(
                "Your files are too big to take along. Open the lab again to continue with placeholders.".to_owned(),
            );
        }
    });
    let target = site.as_ref().map(|_| "_blank");
    html! {
        <a class="button open" href={lab} {target} rel="noopener" data-testid="open-lab" ref={anchor} {onpointerdown} {onclick}>
            { children.clone() }
        </a>
    }
}
