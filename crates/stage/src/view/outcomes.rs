//! Each client's last result, beside its box.

use yew::prelude::*;

use super::placed::data_box;
use crate::excerpt::Excerpt;
use crate::layout::{Callout, Subject};
use crate::scene::Scene;

pub(super) fn draw(scene: &Scene, callouts: &[Callout]) -> Html {
    let draw = |callout: &Callout| {
        let client = scene.clients.iter().find(|client| client.id == callout.client)?;
        let outcome = client.outcome.as_ref()?;
        let class = if outcome.is_earlier_loss_pending { "has-doomed" } else { "has-loss" };
        let loss = outcome.earlier_loss.is_some().then_some(class);
        let subject = match callout.subject {
            Subject::Wrapped => Some("wraps"),
            Subject::OneLine => None,
            Subject::Omitted => Some("status-only"),
        };
        Some(html! {
            <div key={client.id.0} class={classes!("told", outcome.tone, loss, subject, callout.is_large.then_some("large"))}
                data-testid={format!("told-{}", client.id)} data-box={data_box(callout.rect)}>
                <b dir="auto">{ Excerpt::from_label(&outcome.subject).draw() }</b>
                <span>{ outcome.status.clone() }</span>
                if callout.has_source && let Some(source) = outcome.source.clone() { <small>{ source }</small> }
                if let Some(loss) = outcome.earlier_loss.clone() { <span class="loss">{ loss }</span> }
            </div>
        })
    };
    callouts.iter().filter_map(draw).collect()
}
