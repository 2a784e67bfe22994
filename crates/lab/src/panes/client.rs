//! What the clients know: their operations and the outcomes, newest first.

use replicarium_engine::check::Statement;
use replicarium_engine::sim::{OperationId, Time};
use replicarium_engine::world::{OperationView, OutcomeView, View};
use yew::prelude::*;

use crate::act::{Act, AnalysisAct, FilePreview};
use crate::labels::{self, Shared};
use crate::names;
use crate::panes::ledger::open_and_download_buttons;

/// The maximum number of operations listed.
const OPERATIONS_LIMIT: usize = 60;

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) view: Shared<View>,
    /// Why each failed operation failed.
    pub(crate) failures: Vec<(OperationId, Statement)>,
    /// The visible clock's 0.
    pub(crate) start: Time,
    pub(crate) act: Callback<Act>,
}

pub(crate) struct ClientPane;

impl Component for ClientPane {
    type Message = ();
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { view, failures, start, act } = ctx.props();
        let failure = |id| failures.iter().find(|(failed, _)| *failed == id).map(|(_, why)| why);
        let (title, none) = match view.clients.as_slice() {
            [only] => (format!("Responses to client {}", only.id), "The client hasn't sent any requests yet."),
            _ => ("Responses to all clients".to_owned(), "No client has sent a request yet."),
        };
        names::shown(html! {
            <>
                <div key="headline" class="headline plain">
                    <b>{ title }</b>
                    <small>{ "A request succeeds, is refused or gets no response." }</small>
                </div>
                <button key="history" class="check-history" title="Check whether what the clients saw is linearizable" data-testid="history-open"
                    onclick={act.reform(|_| Act::Analysis(AnalysisAct::ShowHistory))}>{ "Check this history" }</button>
                if view.operations.is_empty() {
                    <p key="none" class="pane-note">{ none }</p>
                }
                <ol key="list" class="operations">
                    { for view.operations.iter().rev().take(OPERATIONS_LIMIT).map(|operation| item(operation, failure(operation.id), view, *start, act)) }
                </ol>
            </>
        })
    }
}

fn item(operation: &OperationView, failure: Option<&Statement>, view: &View, start: Time, act: &Callback<Act>) -> Html {
    let slug = labels::outcome_slug(&operation.outcome);
    let sender = if view.clients.len() > 1 { format!("{}: ", operation.client) } else { String::new() };
    let content = match &operation.outcome {
        OutcomeView::Ok { content: Some(content), .. } => Some(content.clone()),
        _ => None,
    };
    let mark = match operation.outcome {
        OutcomeView::Pending => "…",
        OutcomeView::Ok { .. } => "✓",
        OutcomeView::Refused(_) => "✕",
        OutcomeView::Unknown => "?",
    };
    html! {
        <li key={operation.id.0.to_string()} class={classes!("operation", slug)} data-testid="operation" data-outcome={slug}
            data-kind={labels::operation_verb(operation.kind).to_lowercase()} data-file={operation.name.to_string()}>
            <span class="op-mark" aria-hidden="true">{ mark }</span>
            <div>
                <b>{ format!("{sender}{} {}", labels::operation_verb(operation.kind), labels::fit(&operation.name, 24)) }</b>
                <time>{ labels::clock(operation.started, start) }</time>
                <p>{ labels::outcome(operation, failure, view.policy.description()) }</p>
                if let Some(content) = content {
                    <div class="row-actions">
                        { open_and_download_buttons(&FilePreview { name: operation.name.to_string(), origin: format!("as read by {}", operation.client), content }, act) }
                    </div>
                }
            </div>
        </li>
    }
}
