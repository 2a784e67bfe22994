//! The lab's hint: the narrator's summary of the present, and one thing to try.

use replicarium_engine::world::{Command, View};
use replicarium_session::Session;
use replicarium_table::advice::next::{after_fault, outage};
use replicarium_table::advice::remedy;
use replicarium_table::advice::remedy::Recommendation;
use replicarium_table::verdicts::Verdicts;

use crate::action::is_service;
use crate::story::{Beat, WriteNames, caption, service_troubles};

/// What is true of a run now, and what to try.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hint {
    /// A few sentences.
    pub text: String,
    /// The label and the command of a button, if one click can follow the hint.
    pub button: Option<(String, Command)>,
}

/// The hint for a run that is now as `view` shows it.
#[must_use]
pub fn hint(session: &Session, view: &View, verdicts: &Verdicts) -> Hint {
    let state = match outage(session, view) {
        Some(outage) => format!("{outage} {}", service_troubles(session, verdicts).text()).trim_end().to_owned(),
        None => caption(&Beat::Summary, session, view, verdicts, &WriteNames::default()).text(),
    };
    let urgent = remedy::service_recommendation(verdicts).or_else(|| remedy::most_urgent(session, view));
    if let Some(Recommendation { reason, label, command }) = urgent {
        let advice = session.named(format!("{reason} {label}."));
        return Hint { text: format!("{state} {advice}"), button: Some((label, command)) };
    }
    let next = after_fault(session, view);
    let advice = match &next {
        Some(Recommendation { reason, label, command: Command::Promote { .. } | Command::TakeOver { .. } }) => {
            format!("{reason} {label}, or wait.")
        }
        Some(Recommendation { label, command: Command::Read { .. }, .. }) => {
            format!("{label} to check that it survived.")
        }
        Some(Recommendation { label, .. }) => format!("{label} when you are ready."),
        None if is_service(view) => "Click a server to crash it, and watch which one handles the calls.".to_owned(),
        None => "Write a file and watch it spread, or click a server to break it.".to_owned(),
    };
    Hint { text: format!("{state} {advice}"), button: next.map(|next| (next.label, next.command)) }
}
