//! The results beside the client.

use replicarium_stage::countdown::Countdown;
use replicarium_stage::excerpt::Excerpt;
use replicarium_stage::service_queue::ServiceQueue;
use yew::prelude::*;

use crate::Table;
use crate::result::ClientResult;

pub(super) fn draw(table: &Table) -> Html {
    html! { <div class="table-results" aria-hidden="true">{ for table.results.iter().map(|one| result(one, table)) }</div> }
}

fn result(result: &ClientResult, table: &Table) -> Html {
    let ClientResult { client, name, outcome } = result;
    html! {
        <div key={client.0} class={classes!("told", outcome.tone)} data-testid={format!("told-{client}")}>
            if table.results.len() > 1 { <small>{ format!("{name}: ") }</small> }
            <b dir="auto">{ Excerpt::from_label(&outcome.subject).draw() }</b>
            <span>{ outcome.status.clone() }</span>
            if let Some(source) = outcome.source.clone() { <small>{ source }</small> }
            if let Some(loss) = outcome.earlier_loss.clone() { <span class="loss">{ loss }</span> }
        </div>
    }
}

/// What a screen reader finds in place of the results, the notes and the marks.
pub(super) fn in_words(table: &Table) -> String {
    let mut sentences = Vec::new();
    for ClientResult { name, outcome, .. } in &table.results {
        let parts = [
            Some(outcome.subject.clone()),
            Some(outcome.status.clone()),
            outcome.source.clone(),
            outcome.earlier_loss.clone(),
        ];
        sentences.push(format!("{name}: {}.", parts.into_iter().flatten().collect::<Vec<_>>().join(", ")));
    }
    for wait in &table.waits {
        let countdown = wait.countdown.as_ref().map(Countdown::description);
        for words in countdown.into_iter().chain(wait.queue.as_ref().map(ServiceQueue::description)) {
            sentences.push(format!("{}: {words}.", table.grid.names.label(wait.server)));
        }
    }
    for column in &table.grid.columns {
        let mark = table.monitor.as_ref().and_then(|monitor| monitor.mark(column.id));
        let name = table.grid.names.label(column.id);
        sentences.extend(mark.map(|mark| format!("{name}, {}: {}.", mark.title(), mark.consequence())));
    }
    sentences.join(" ")
}
