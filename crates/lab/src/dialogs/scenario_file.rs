//! The dialog that offers to open a scenario file, or explains why it is invalid.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use yew::prelude::*;

use crate::act::candidate::Candidate;
use crate::act::{Act, DroppedFile, ImportAct, RestartAct};
use crate::dialogs::modal::Modal;

pub(crate) fn draw(candidate: &Candidate, act: &Callback<Act>) -> Html {
    match &candidate.read {
        Ok(scenario) => offer(candidate, scenario, act),
        Err(sentence) => error_dialog(candidate, sentence, act),
    }
}

fn offer(candidate: &Candidate, scenario: &Arc<Scenario>, act: &Callback<Act>) -> Html {
    let open = {
        let act = act.clone();
        let scenario = Arc::clone(scenario);
        Callback::from(move |_: MouseEvent| act.emit(Act::Restart(RestartAct::FromFile(Arc::clone(&scenario)))))
    };
    html! {
        <Modal key="scenario-file" is_foreign=true title={format!("{} is a scenario", candidate.name)} act={act.clone()}>
            <p data-testid="scenario-offer"><b>{ scenario.title() }</b><br />{ &scenario.teaches }</p>
            <p class="note">{ "Opening it starts another run. You can also store it in the cluster as an ordinary file." }</p>
            <div class="modal-actions">
                { store(candidate, act) }
                <button key="open" class="next" data-testid="scenario-open" onclick={open}>{ "Open the scenario" }</button>
            </div>
        </Modal>
    }
}

fn error_dialog(candidate: &Candidate, sentence: &str, act: &Callback<Act>) -> Html {
    let again = {
        let act = act.clone();
        Callback::from(move |_: MouseEvent| {
            act.emit(Act::CloseDialog);
            act.emit(Act::Import(ImportAct::ChooseScenario));
        })
    };
    html! {
        <Modal key="scenario-file" is_foreign=true title="Scenario not opened" act={act.clone()}>
            <p class="error-message" data-testid="scenario-error">{ sentence }</p>
            <p class="note">{ "The current run has not changed." }</p>
            <div class="modal-actions">
                if candidate.may_be_stored {
                    { store(candidate, act) }
                }
                <button key="again" class="next" data-testid="scenario-again" onclick={again}>{ "Choose another file…" }</button>
            </div>
        </Modal>
    }
}

fn store(candidate: &Candidate, act: &Callback<Act>) -> Html {
    let act = act.clone();
    let file = DroppedFile { name: candidate.name.clone(), content: candidate.content.clone() };
    let onclick = Callback::from(move |_: MouseEvent| {
        act.emit(Act::CloseDialog);
        act.emit(Act::Import(ImportAct::Store(file.clone())));
    });
    html! { <button key="store" data-testid="scenario-store" {onclick}>{ "Store it as a file" }</button> }
}
