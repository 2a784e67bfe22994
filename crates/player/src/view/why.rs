//! The explanation of a loss.

use replicarium_session::analysis::{CauseSearch, Explanation};
use yew::prelude::*;

use super::shared_run::SharedRun;
use super::time_slice::{NextSlice, time_slice};
use crate::run::Run;
use crate::story::in_plain_words;

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) run: SharedRun,
    pub(super) file: String,
}

/// Has what the events show at once, and the causes when the reruns have found them.
pub(super) struct Why {
    search: Result<CauseSearch, String>,
    /// The explanation from the events. It gains the causes when their search ends.
    explanation: Option<Explanation>,
    next: Option<NextSlice>,
}

fn next_slice(ctx: &Context<Why>) -> NextSlice {
    let link = ctx.link().clone();
    NextSlice::new(move || link.send_message(()))
}

impl Component for Why {
    type Message = ();
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        let Props { run, file } = ctx.props();
        let search = run.session(|session| CauseSearch::new(session, file).map_err(|error| error.to_string()));
        let search = search.unwrap_or_else(|| Err("there is no run".to_owned()));
        let explanation = search.as_ref().ok().map(|search| search.explanation().clone());
        Self { search, explanation, next: Some(next_slice(ctx)) }
    }

    fn update(&mut self, ctx: &Context<Self>, (): ()) -> bool {
        let Ok(search) = &mut self.search else { return false };
        self.next = search.go_on(time_slice()).map(|_| next_slice(ctx));
        if self.next.is_none() {
            self.explanation = Some(search.explanation().clone());
        }
        self.next.is_none()
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Some(Explanation { summary, steps, causes, .. }) = &self.explanation else {
            let error = self.search.as_ref().err().map_or("", String::as_str);
            return html! { <p role="alert">{ format!("There is no explanation: {error}.") }</p> };
        };
        let causes = causes.as_ref().map_or("Repeating the run with fewer faults…", |causes| &causes.sentence);
        let plain = |text: &str| {
            let words =
                |run: &Run| run.narrator().write_names().with_labels(&in_plain_words(text, run.view()), run.session());
            ctx.props().run.story(|story| words(story.run()))
        };
        html! {
            <>
                <p data-testid="why-summary">{ plain(summary) }</p>
                <ol>{ for steps.iter().map(|step| html! { <li>{ plain(&step.sentence) }</li> }) }</ol>
                <p data-testid="why-causes" role="status">{ plain(causes) }</p>
            </>
        }
    }
}
