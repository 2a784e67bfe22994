//! The moments of a run that matter, at which a reader can stop it.

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::EventKind;
use replicarium_session::Session;

use crate::story::{Beat, Narrator, in_plain_words};

/// Events within this time share a moment, because messages on a link are microseconds apart.
const RESOLUTION: Span = Span::from_millis(1);

/// A moment that matters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Moment {
    /// Its time.
    pub at: Time,
    /// The time of its last event, which is up to a millisecond earlier.
    pub happened_at: Time,
    /// What happens, unless the narrator's caption says it.
    pub sentence: Option<String>,
    /// Whether nothing has happened for a while.
    pub is_quiet: bool,
}

/// The moments from the start of a run up to `until`: the narrator's beats, and the acks that reach a client.
#[must_use]
pub fn moments(session: &Session, until: Time) -> Vec<Moment> {
    let mut session = session.clone();
    session.seek(session.start());
    session.stop_saving_worlds();
    let mut narrator = Narrator::new(&session);
    let mut moments = Vec::new();
    while session.now() < until && session.check_room().is_ok() {
        let known = session.events().len();
        let number = narrator.number();
        session.advance((session.now() + RESOLUTION).min(until));
        let ack = session.events().skip(known).iter().find(
            |event| matches!(event.kind, EventKind::OperationDone { operation, .. } if narrator.follows(operation)),
        );
        let acked_at = ack.as_ref().map_or(Time::ZERO, |event| event.at);
        let sentence = ack.map(|event| {
            narrator.write_names().with_labels(&in_plain_words(&session.sentence(&event), &session.view()), &session)
        });
        narrator.read(&session);
        let is_beat = narrator.number() != number;
        if is_beat || sentence.is_some() {
            let is_quiet = is_beat && *narrator.beat() == Beat::Summary;
            let sentence = if is_beat { None } else { sentence };
            moments.push(Moment { at: session.now(), happened_at: narrator.at().max(acked_at), sentence, is_quiet });
        }
    }
    moments
}

/// A text about a run in the words of its captions: writes are named by their texts, and clients as on the stage.
#[must_use]
pub fn in_caption_words(text: &str, session: &Session) -> String {
    Narrator::new(session).write_names().with_labels(&in_plain_words(text, &session.view()), session)
}
