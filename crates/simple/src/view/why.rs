//! The dialog that explains a loss.

use replicarium_session::Session;
use replicarium_session::analysis::Explanation;
use yew::prelude::*;

use super::dialog::Dialog;

pub(super) fn explain(session: &Session, file: &str) -> Result<Explanation, String> {
    // A program without the protocols that have quorums can then leave the analysis out.
    if session.description().quorums().is_none() {
        return Err("Open the lab to see why.".to_owned());
    }
    session.why(file).map_err(|error| format!("There is no explanation: {error}."))
}

pub(super) fn draw(explanation: &Explanation, closed: Callback<()>) -> Html {
    html! {
        <Dialog title="Why it is lost" class="why" {closed}>
            <p data-testid="why-summary">{ explanation.summary.clone() }</p>
            <ol>{ for explanation.steps.iter().map(|step| html! { <li>{ step.sentence.clone() }</li> }) }</ol>
        </Dialog>
    }
}
