//! The dialog that opens something else: a saved run, an example, a file or a new cluster.

use replicarium_player::topics::{self, Example, Topic};
use yew::prelude::*;

use super::modal::Modal;
use crate::act::{Act, Dialog, ImportAct, RestartAct, SavedRunsAct};

pub(crate) fn draw(saved_runs: Html, act: &Callback<Act>) -> Html {
    html! {
        <Modal key="open" title="Open" wide=true is_foreign=true act={act.clone()}>
            <div class="open-dialog">
                <div class="share-row">
                    <button data-testid="open-new-cluster" onclick={act.reform(|_| Act::Open(Dialog::NewCluster))}>{ "New cluster…" }</button>
                    <button data-testid="open-scenario" onclick={after_closing(act, || Act::Import(ImportAct::ChooseScenario))}>{ "Open a scenario file…" }</button>
                    <button data-testid="fresh-run" title="Opens the lab's first scenario. Your runs stay saved."
                        onclick={act.reform(|_| Act::SavedRuns(SavedRunsAct::Fresh))}>{ "Start afresh" }</button>
                </div>
                <section class="example-topics"><h3>{ "Examples" }</h3>{ for topics::all().iter().map(|one| topic(one, act)) }</section>
                <section><h3>{ "Your runs" }</h3>{ saved_runs }</section>
            </div>
        </Modal>
    }
}

fn topic(topic: &Topic, act: &Callback<Act>) -> Html {
    let button = |&Example { slug, title, .. }: &Example| {
        let onclick = after_closing(act, move || Act::Restart(RestartAct::BuiltIn(slug.to_owned())));
        html! { <button class="is-quiet" data-testid={format!("example-{slug}")} {onclick}>{ title }</button> }
    };
    html! { <details name="topic"><summary>{ topic.title }</summary>{ for topic.examples.iter().map(button) }</details> }
}

fn after_closing(act: &Callback<Act>, make: impl Fn() -> Act + 'static) -> Callback<MouseEvent> {
    let act = act.clone();
    Callback::from(move |_| {
        act.emit(Act::CloseDialog);
        act.emit(make());
    })
}
