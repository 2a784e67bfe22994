//! The dialog that explains a loss.

use std::rc::Rc;
use std::time::Duration;

use replicarium_session::Session;
use replicarium_session::analysis::{CauseSearch, Explanation};
use yew::platform::{spawn_local, time::sleep};
use yew::prelude::*;

use super::dialog::Dialog;
use super::time_slice::time_slice;

/// An open question why. Dropping it ends the search for the causes.
pub(super) struct Question {
    pub(super) explanation: Explanation,
    _is_open: Rc<()>,
}

impl Question {
    /// Has what the events show at once, and tells `answered` when the reruns have found the causes.
    pub(super) fn ask(session: &Session, file: &str, answered: Callback<Box<Explanation>>) -> Result<Self, String> {
        let mut search =
            CauseSearch::new(session, file).map_err(|error| format!("There is no explanation: {error}."))?;
        let (explanation, is_open) = (search.explanation().clone(), Rc::new(()));
        let question = Rc::downgrade(&is_open);
        spawn_local(async move {
            loop {
                sleep(Duration::ZERO).await;
                if question.strong_count() == 0 {
                    return;
                }
                if search.go_on(time_slice()).is_none() {
                    return answered.emit(Box::new(search.explanation().clone()));
                }
            }
        });
        Ok(Self { explanation, _is_open: is_open })
    }

    pub(super) fn draw(&self, closed: Callback<()>) -> Html {
        let Explanation { summary, steps, causes, .. } = &self.explanation;
        let causes = causes.as_ref().map_or("Repeating the run with fewer faults…", |causes| &causes.sentence);
        html! {
            <Dialog title="Why it is lost" class="why" {closed}>
                <p data-testid="why-summary">{ summary.clone() }</p>
                <ol>{ for steps.iter().map(|step| html! { <li>{ step.sentence.clone() }</li> }) }</ol>
                <p data-testid="why-causes" role="status">{ causes.to_owned() }</p>
            </Dialog>
        }
    }
}
