//! The progress card for slow work, with a cancel button.

use replicarium_engine::sim::Span;
use replicarium_session::Doing;
use yew::prelude::*;

/// Draws the card for a run that is being opened.
pub(super) fn draw(what: &str, doing: Doing, cancel: Callback<MouseEvent>) -> Html {
    let (done, total) = match doing {
        Doing::Files { done, total } => (done as u64, total as u64),
        Doing::Replay { done, total } => (done.as_micros(), total.as_micros()),
    };
    card("Opening", what, (done, total), &words(doing), cancel)
}

/// Draws the card, with the progress both as a bar and in words.
pub(crate) fn card(
    verb: &'static str,
    what: &str,
    (done, total): (u64, u64),
    words: &str,
    cancel: Callback<MouseEvent>,
) -> Html {
    let words = words.to_owned();
    html! {
        <div class="opening-card" role="group" aria-label={format!("{verb} {what}")} data-testid="opening">
            <p key="what" class="what" dir="auto">{ verb }{ " " }<b>{ what }</b></p>
            <progress key="bar" max={total.max(1).to_string()} value={done.to_string()} aria-label="Progress" aria-valuetext={words.clone()}
                data-testid="opening-bar"></progress>
            <p key="doing" class="doing" data-testid="opening-doing">{ words }</p>
            <button key="cancel" data-testid="opening-cancel" onclick={cancel}>{ "Cancel" }</button>
        </div>
    }
}

/// Describes the progress in words.
fn words(doing: Doing) -> String {
    match doing {
        Doing::Files { done, total } if done < total => {
            format!("Writing the initial files: {done} of {total}.")
        }
        Doing::Files { .. } => "Waiting for the initial files to be acknowledged.".to_owned(),
        Doing::Replay { done, total } => {
            let seconds = |span: Span| {
                let tenths = span.as_micros() / 100_000;
                format!("{}.{}", tenths / 10, tenths % 10)
            };
            format!("Replaying the run: {} of {} s.", seconds(done), seconds(total))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn progress_is_described_in_words() {
        assert_eq!(words(Doing::Files { done: 3, total: 40 }), "Writing the initial files: 3 of 40.");
        assert!(words(Doing::Files { done: 40, total: 40 }).contains("Waiting for the initial files"));
        let replay = Doing::Replay { done: Span::from_millis(1_250), total: Span::from_millis(60_000) };
        assert_eq!(words(replay), "Replaying the run: 1.2 of 60.0 s.");
    }
}
