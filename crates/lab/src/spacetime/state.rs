//! The diagram's state: its time window, its selection and its cached picture.

use replicarium_engine::sim::{EventId, Span, Time};
use replicarium_session::Session;
use replicarium_session::analysis::Causality;

use super::card::EventDetails;
use super::options::Options;
use super::picture::Picture;
use super::trace::Trace;
use crate::labels::Shared;

/// The maximum number of events in a window. The picture may draw fewer.
const EVENTS_LIMIT: usize = 9_000;

/// The number of events indexed per batch.
const INDEX_BATCH: usize = 4_096;

/// The shortest and the longest window.
const SHORTEST: Span = Span::from_millis(2);
const LONGEST: Span = Span::from_millis(30_000);

/// The window of a run in which nothing happened yet.
const OPENING: Span = Span::from_millis(300);

/// The minimum window when it returns to the current time after the selection is cleared.
const RELEASED: Span = Span::from_millis(700);

/// The number of messages, excluding heartbeats, that a window can show legibly.
const LEGIBLE: usize = 48;

/// The time after a window's end by which all its messages have arrived or been lost.
const SETTLED_AFTER: Span = Span::from_millis(500);

/// The inputs of a picture. The picture is reused while they are unchanged.
#[derive(Clone, Debug, PartialEq)]
struct PictureInputs {
    /// The run's progress, or `None` if the window is so far back that it can no longer change.
    reached: Option<RunProgress>,
    window: (Time, Span),
    options: Options,
    room: (f64, f64),
    losses: usize,
}

#[derive(Clone, Debug, PartialEq)]
struct RunProgress {
    now: Time,
    end: Time,
    events: usize,
    known_to: Time,
}

/// The playback state when the diagram was last drawn.
#[derive(Clone, Copy, Default)]
struct DrawnPlayback {
    now: Time,
    playing: bool,
}

/// The state of the diagram.
#[derive(Default)]
pub(super) struct DiagramState {
    pub(super) options: Options,
    /// Whether an exercise asks a question that the diagram would give away.
    pub(super) hides_explanations: bool,
    pub(super) causality: Causality,
    /// Whether the last batch left events unindexed.
    pub(super) is_behind: bool,
    /// The window's start and length, or `None` until the diagram is first shown.
    window: Option<(Time, Span)>,
    pub(super) pinned: Option<EventId>,
    pub(super) hovered: Option<EventId>,
    /// The event from which the user started following causes. Following effects leads back to it.
    tip: Option<EventId>,
    inputs: Option<PictureInputs>,
    last_playback: DrawnPlayback,
    pub(super) picture: Option<Shared<Picture>>,
    pub(super) pinned_trace: Option<Shared<Trace>>,
    pub(super) hovered_trace: Option<Shared<Trace>>,
    pub(super) details: Option<Shared<EventDetails>>,
    /// The last known event when `details` was built.
    details_known_to: Option<EventId>,
}

impl DiagramState {
    /// Indexes a batch of new events. If the run has changed, resets the selection and the window.
    pub(super) fn note(&mut self, session: &Session) {
        if self.causality.refresh_some(session, INDEX_BATCH) {
            self.pin(None);
            self.hovered = None;
            self.window = None;
            self.inputs = None;
            self.picture = None;
        }
        self.is_behind = self.causality.is_behind(session);
    }

    /// Indexes new events and rebuilds the picture if needed. Returns whether the look-ahead has more to do.
    pub(super) fn draw(&mut self, session: &Session, playing: bool, room: (f64, f64)) -> bool {
        self.note(session);
        if self.is_behind {
            // Wait until all events are indexed.
            return false;
        }
        let (from, span) = self.follow(session, playing);
        let more = self.causality.look_ahead(session, from + span, 300);
        let reached = RunProgress {
            now: session.now(),
            end: session.end(),
            events: session.events().len(),
            known_to: self.causality.known_to(session),
        };
        let inputs = PictureInputs {
            reached: Some(reached).filter(|reached| reached.now <= from + span + SETTLED_AFTER),
            window: (from, span),
            options: self.options,
            room,
            losses: self.causality.losses().len(),
        };
        if self.inputs.as_ref() != Some(&inputs) {
            let anchor = self.anchor(session);
            let diagram = self.causality.diagram(session, from, from + span, anchor, EVENTS_LIMIT);
            if diagram.is_cut {
                self.window = Some((diagram.from, diagram.to.since(diagram.from).max(SHORTEST)));
            }
            self.picture = Some(Shared::new(Picture::new(diagram, self.options, anchor, session, room)));
            self.inputs = Some(inputs);
            self.update_highlights(session);
        }
        more
    }

    /// Updates the highlights for the pinned and the hovered event.
    pub(super) fn update_highlights(&mut self, session: &Session) {
        let Some(picture) = self.picture.clone() else { return };
        let with_future = self.options.filter == super::options::Filter::PastAndFuture;
        let how = (self.options.heartbeats, with_future);
        let trace = |event: EventId| Shared::new(Trace::new(&self.causality, session, &picture, event, how));
        let pinned = self.pinned.map(trace);
        let hovered = self.hovered.map(trace);
        let known = self.causality.last(session);
        let has_details = |event| {
            let details = self.details.as_ref().filter(|details| details.is_of(event, &self.causality));
            details.is_some_and(|details| details.has_effect || self.details_known_to == known)
        };
        if !self.pinned.is_some_and(has_details) {
            self.details_known_to = known;
            let details = self.pinned.and_then(|event| EventDetails::new(&self.causality, session, event));
            if details.as_ref() != self.details.as_deref() {
                self.details = details.map(Shared::new);
            }
        }
        self.pinned_trace = pinned;
        self.hovered_trace = hovered;
    }

    pub(super) fn pin(&mut self, event: Option<EventId>) {
        self.pinned = event;
        self.tip = event;
        if event.is_none() {
            self.pinned_trace = None;
            self.details = None;
        }
    }

    /// The event that keyboard navigation starts from if none is pinned: the one nearest to the current time.
    fn begin(&self, session: &Session) -> Option<EventId> {
        let picture = self.picture.as_ref()?;
        let near = picture.nearest_in_time(session.now(), None).map(|mark| mark.event);
        near.or_else(|| if self.hides_explanations { None } else { self.causality.highlight(session) })
    }

    /// Selects the pinned event's nearest cause at another node or time.
    pub(super) fn go_to_cause(&mut self, session: &Session) -> Result<(), &'static str> {
        let Some(pinned) = self.pinned else {
            let begin = self.begin(session);
            self.pin(begin);
            return Ok(());
        };
        let chain = self.causality.chain(session, pinned);
        let here = self.spot(session, pinned);
        let cause = chain.iter().rev().find(|event| self.spot(session, **event) != here);
        let cause = cause
            .or_else(|| chain.first().filter(|first| **first != pinned))
            .ok_or("This event has no cause within the run.")?;
        self.pinned = Some(*cause);
        Ok(())
    }

    /// Retraces the causes that the user followed, or else selects an effect of the pinned event.
    pub(super) fn go_to_effect(&mut self, session: &Session) -> Result<(), &'static str> {
        let Some(pinned) = self.pinned else {
            let begin = self.begin(session);
            self.pin(begin);
            return Ok(());
        };
        let here = self.spot(session, pinned);
        let elsewhere = |event: &EventId| self.spot(session, *event) != here;
        let back = self.tip.map_or_default(|tip| self.causality.chain(session, tip));
        let pinned_index = back.iter().position(|event| *event == pinned);
        let along = pinned_index
            .and_then(|index| back[index + 1..].iter().find(|event| elsewhere(event)).or(back.get(index + 1)));
        if let Some(next) = along {
            self.pinned = Some(*next);
            return Ok(());
        }
        let effects: Vec<_> = self.causality.effects(session, pinned).collect();
        let next = effects.iter().rev().find(|event| elsewhere(event)).or(effects.last());
        let next = *next.ok_or("This event has no further effects in the diagram.")?;
        self.pin(Some(next));
        Ok(())
    }

    /// Selects the nearest event on the next or previous lane that has one.
    pub(super) fn go_to_lane(&mut self, session: &Session, next: bool) -> Option<()> {
        let picture = self.picture.clone()?;
        let at = self.pinned.and_then(|pinned| self.causality.event(session, pinned));
        let Some(at) = at else {
            let begin = self.begin(session);
            self.pin(begin);
            return Some(());
        };
        let lanes = &picture.diagram.lanes;
        let here = lanes.iter().position(|lane| Some(*lane) == at.place)?;
        let others: Vec<_> =
            if next { lanes[here + 1..].to_vec() } else { lanes[..here].iter().rev().copied().collect() };
        let found = others.into_iter().find_map(|lane| picture.nearest_in_time(at.at, Some(lane)))?;
        self.pin(Some(found.event));
        Some(())
    }

    fn spot(&self, session: &Session, event: EventId) -> Option<(Time, Option<replicarium_engine::sim::NodeId>)> {
        self.causality.event(session, event).map(|found| (found.at, found.place))
    }

    pub(super) fn zoom(&mut self, session: &Session, closer: bool) {
        let Some((from, span)) = self.window else { return };
        let anchor = self.anchor(session).max(from).min(from + span);
        let scaled = |span: Span| {
            let micros = span.as_micros();
            Span::from_micros(if closer { micros * 5 / 8 } else { micros * 8 / 5 })
        };
        let wanted = scaled(span).max(SHORTEST).min(LONGEST);
        let before = if wanted == scaled(span) { scaled(anchor.since(from)) } else { anchor.since(from) };
        self.window = Some(((anchor - before).max(session.start()), wanted));
    }

    /// Pans the window by a number of pixels, within the bounds of the run.
    pub(super) fn pan(&mut self, session: &Session, pixels: f64) {
        let (Some((from, span)), Some(picture)) = (self.window, &self.picture) else { return };
        // A drag is at most a few thousand pixels.
        #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
        let by = Span::from_micros((pixels.abs() * picture.frame.scale.micros_per_pixel()) as u64);
        let moved = if pixels > 0.0 { from + by } else { from - by };
        let last = session.end() - Span::from_micros(span.as_micros() / 4);
        self.window = Some((moved.min(last).max(session.start()), span));
    }

    /// Clears the selection. If the current time is outside the window, moves the window to end there, with enough
    /// length to show what led up to it.
    pub(super) fn release(&mut self, session: &Session) {
        self.pin(None);
        let now = session.now();
        if let Some((_, span)) = self.window.filter(|(from, span)| now < *from || now > *from + *span) {
            let span = span.max(RELEASED);
            self.window = Some(((now - span).max(session.start()), span));
        }
    }

    /// Centres the window on a time, unless that time is already visible.
    pub(super) fn reveal(&mut self, session: &Session, at: Time) {
        if let Some((_, span)) = self.window.filter(|(from, span)| at < *from || at > *from + *span) {
            let before = Span::from_micros(span.as_micros() / 2);
            self.window = Some(((at - before).max(session.start()), span));
        }
    }

    /// The time that the window is anchored to: the pinned event's if it is visible, or else the current time.
    fn anchor(&self, session: &Session) -> Time {
        let pinned = self.pinned.and_then(|pinned| self.causality.event(session, pinned)).map(|found| found.at);
        let (from, to) = self.window.map_or((Time::ZERO, Time::ZERO), |(from, span)| (from, from + span));
        pinned.filter(|at| *at >= from && *at <= to).unwrap_or(session.now())
    }

    /// Keeps the window and the selection if the clock hasn't moved, and resets them otherwise.
    pub(super) fn reopen(&mut self, now: Time) {
        if self.last_playback.now != now {
            self.pin(None);
            self.window = None;
            self.picture = None;
        }
    }

    /// Chooses the initial window around the most interesting event, and selects it unless the learner has to find it.
    fn open(&mut self, session: &Session) -> (Time, Span) {
        self.pin(if self.hides_explanations { None } else { self.causality.highlight(session) });
        // With no event selected, show the last response to a client, or else the last event.
        let event = self.pinned.or_else(|| Causality::last_answer(session)).or_else(|| session.events().last_id());
        let found = event.and_then(|event| self.causality.window(session, event, LEGIBLE));
        let found = found.map(|(from, to)| (from.max(session.start()), to)).filter(|(from, to)| from < to);
        match found {
            Some((from, to)) if session.now() > session.start() => (from, to.since(from).max(SHORTEST)),
            // Playback keeps this length, so it must have room for what is still to come.
            _ => ((session.now() - OPENING).max(session.start()), OPENING),
        }
    }

    /// Updates the window. It follows the clock during playback if nothing is selected. When paused, it moves only if
    /// the user seeks out of it.
    fn follow(&mut self, session: &Session, playing: bool) -> (Time, Span) {
        let now = session.now();
        let part = |span: Span, per_cent: u64| Span::from_micros(span.as_micros() / 100 * per_cent);
        let back = |span: Span, per_cent: u64| (now - part(span, per_cent)).max(session.start());
        let is_reading = self.pinned.is_some();
        // Pausing to read the selected event doesn't count as seeking.
        let has_moved = !playing && self.last_playback.now != now && !(self.last_playback.playing && is_reading);
        let window = match self.window {
            None => self.open(session),
            Some((from, span)) if playing && !is_reading && now > from + part(span, 96) => (back(span, 96), span),
            Some((from, span)) if has_moved && (now < from || now > from + span) => (back(span, 60), span),
            Some(window) => window,
        };
        self.window = Some(window);
        self.last_playback = DrawnPlayback { now, playing };
        window
    }
}

#[cfg(test)]
mod tests {
    use replicarium_scenario::Scenario;

    use super::*;

    #[test]
    fn a_diagram_that_opens_at_the_start_has_room_for_the_first_writes() {
        let session = Session::new(Scenario::by_slug("three-copies").unwrap(), 1);
        let mut state = DiagramState::default();
        state.note(&session);
        assert_eq!(state.follow(&session, false), (session.start(), OPENING));
    }
}
