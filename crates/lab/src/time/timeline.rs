//! The events as the page shows them: lines of the log, marks on the track, and bands of epochs.

use std::collections::VecDeque;
use std::rc::Rc;

use replicarium_engine::replication::{Describe as _, Topic as FactTopic};
use replicarium_engine::sim::{EventId, Span, Time};
use replicarium_engine::world::{Event, EventKind, Importance};
use replicarium_session::{EventList, Session};
use replicarium_stage::scene::focus::Focus;

use crate::labels::Shared;
use crate::time::throttle::{Due, Topic};

/// One line of the log.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Line {
    pub(crate) id: EventId,
    pub(crate) at: Time,
    pub(crate) importance: Importance,
    pub(crate) sentence: String,
    /// The epoch that began with this event.
    pub(crate) epoch: Option<u64>,
}

/// Whether an event is a recovery, which is worth announcing although it is not a fault.
fn is_recovery(event: &Event) -> bool {
    if let EventKind::Protocol { fact, .. } = &event.kind {
        return fact.topic() == FactTopic::Recovery && fact.importance() == Importance::Good;
    }
    matches!(
        event.kind,
        EventKind::ServerRestarted { .. }
            | EventKind::ServerResumed { .. }
            | EventKind::ZoneReturned { .. }
            | EventKind::CoordinatorRestarted { .. }
    )
}

impl Line {
    fn new(session: &Session, event: &Event) -> Self {
        let epoch = match event.kind {
            EventKind::Promoted { epoch, .. } => Some(epoch.0),
            EventKind::BecamePrimary { epoch, .. }
                if session.description().has_elections() && event.at >= session.start() =>
            {
                Some(epoch.0)
            }
            _ => None,
        };
        Self { id: event.id, at: event.at, importance: event.importance(), sentence: session.sentence(event), epoch }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Mark {
    pub(crate) id: EventId,
    pub(crate) at: Time,
    pub(crate) importance: Importance,
    pub(crate) sentence: String,
}

/// The part of the track that one epoch covers.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Band {
    pub(crate) from: Time,
    pub(crate) epoch: u64,
    /// What the protocol calls an epoch.
    pub(crate) word: &'static str,
}

/// Marks and bands, over the whole track.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Track {
    pub(crate) marks: Vec<Mark>,
    pub(crate) bands: Vec<Band>,
}

/// The page's digest of the events so far. It keeps only the last lines, and publishes changes a few times a second
/// during playback. The session has the full history.
///
/// A long run is scanned for marks in batches, one per [`Timeline::refresh`]. No event is scanned twice, so seeking
/// back and forth shows the same marks.
pub(crate) struct Timeline {
    /// The last lines of the log, oldest first.
    pub(crate) lines: Shared<Vec<Rc<Line>>>,
    pub(crate) track: Shared<Track>,
    /// The position of the seek slider.
    pub(crate) at: Time,
    /// Whether the log also shows routine events and those from setup.
    all: bool,
    /// The lines to publish next, followed by the number of events they cover and whether they have changed.
    recent: VecDeque<Rc<Line>>,
    logged: usize,
    has_new_lines: bool,
    /// The track to publish next, followed by whether it has changed.
    next_track: Track,
    has_new_marks: bool,
    /// The minimum time between success marks. It grows with their number.
    spacing: Span,
    /// The number of events up to the current time, as of the last refresh.
    count: usize,
    /// The number of events scanned, followed by the time of the last. After seeking back, this includes future events.
    read: usize,
    read_to: Time,
    /// The number of events that existed when the timeline was created. These are not announced.
    old: usize,
}

/// The number of events scanned per batch, which is more than the busiest cluster produces between refreshes.
const READ_AT_ONCE: usize = 12_288;

/// The maximum number of lines in the log. The session keeps all events.
const LINES_LIMIT: usize = 240;

/// The maximum number of marks. Beyond it, success marks are thinned out.
const MARKS_LIMIT: usize = 160;
/// The initial spacing when there are too many marks.
const FIRST_SPACING: Span = Span::from_millis(1);
/// The maximum spacing, which is enough for the longest run.
const WIDEST_SPACING: Span = Span::from_millis(3_600_000);

impl Timeline {
    /// Starts scanning a session from its beginning.
    pub(crate) fn new(session: &Session) -> Self {
        let mut timeline = Self {
            lines: Shared::new(Vec::new()),
            track: Shared::new(Track::default()),
            at: session.now(),
            all: false,
            recent: VecDeque::new(),
            logged: 0,
            has_new_lines: true,
            next_track: Track::default(),
            has_new_marks: true,
            spacing: Span::ZERO,
            count: 0,
            read: 0,
            read_to: Time::ZERO,
            old: session.events().len(),
        };
        timeline.refresh(session, Due::ALL);
        timeline
    }

    /// Shows or hides routine events.
    pub(crate) fn show_all(&mut self, all: bool, session: &Session) {
        self.all = all;
        self.forget_lines();
        self.publish(session, Due::ALL);
    }

    /// Scans a batch of new events, or drops lines that are now in the future, and publishes the parts that are due.
    /// Returns the new faults and recoveries to announce.
    pub(crate) fn refresh(&mut self, session: &Session, due: Due) -> Vec<Rc<Line>> {
        let events = session.events();
        if events.len() < self.count {
            self.forget_lines();
        }
        self.count = events.len();
        self.forget_after(session);
        let mut announcements = Vec::new();
        let new = events.skip(self.read).first(READ_AT_ONCE);
        if let Some(last) = new.last() {
            self.mark(session, new, &mut announcements);
            self.read += new.len();
            self.read_to = last.at;
        }
        self.publish(session, due);
        announcements
    }

    /// Whether there are unscanned events up to the current time.
    pub(crate) fn is_behind(&self, session: &Session) -> bool {
        self.read < session.events().len()
    }

    fn forget_lines(&mut self) {
        self.recent.clear();
        self.logged = 0;
        self.has_new_lines = true;
    }

    /// Appends the newest events to the log. Only the lines that fit are formatted.
    fn append_lines(&mut self, session: &Session) {
        let events = session.events();
        let is_logged = |event: &Event| {
            event.importance() != Importance::Routine && event.at >= session.start() && !session.concerns_nobody(event)
        };
        let is_shown = |event: &Event| self.all || is_logged(event);
        let unlogged = events.skip(self.logged);
        let newest: Vec<Event> = unlogged.iter().rev().filter(is_shown).take(LINES_LIMIT).collect();
        self.has_new_lines |= !newest.is_empty();
        self.recent.extend(newest.into_iter().rev().map(|event| Rc::new(Line::new(session, &event))));
        let surplus = self.recent.len().saturating_sub(LINES_LIMIT);
        self.recent.drain(..surplus);
        self.logged = events.len();
    }

    /// Marks new events on the track, and records server failures and new epochs.
    fn mark(&mut self, session: &Session, new: EventList<'_>, announcements: &mut Vec<Rc<Line>>) {
        let focus = Focus::from_session(session);
        let known = self.next_track.marks.last().map(|mark| mark.id);
        let is_good = |mark: &&Mark| mark.importance == Importance::Good;
        let mut last_good = self.next_track.marks.iter().rev().find(is_good).map(|mark| mark.at);
        for (place, event) in (self.read..).zip(new) {
            let importance = event.importance();
            if place >= self.old && is_recovery(&event) && !session.concerns_nobody(&event) {
                announcements.push(Rc::new(Line::new(session, &event)));
            }
            let is_marked = !matches!(importance, Importance::Routine | Importance::Notable | Importance::Waiting);
            let is_crowded =
                importance == Importance::Good && last_good.is_some_and(|last| event.at.since(last) < self.spacing);
            if !is_marked || is_crowded || session.concerns_nobody(&event) {
                continue;
            }
            let line = Rc::new(Line::new(session, &event));
            if line.at >= session.start() && known.is_none_or(|known| line.id > known) {
                let Line { id, at, importance, sentence, .. } = (*line).clone();
                self.next_track.marks.push(Mark { id, at, importance, sentence });
                self.has_new_marks = true;
                if importance == Importance::Good {
                    last_good = Some(at);
                }
            }
            let word = session.description().roles().map(|roles| roles.epoch);
            if self.next_track.bands.is_empty()
                && let Some(word) = word
            {
                self.next_track.bands.push(Band { from: Time::ZERO, epoch: 1, word });
            }
            let latest = self.next_track.bands.last().map_or(0, |band| band.epoch);
            if let Some((epoch, word)) = line.epoch.filter(|epoch| *epoch > latest).zip(word)
                && focus.is_none_or(|focus| !focus.excludes(&event.kind))
            {
                self.next_track.bands.push(Band { from: line.at, epoch, word });
                self.has_new_marks = true;
            }
            if place >= self.old && matches!(importance, Importance::Fault | Importance::Failover | Importance::Loss) {
                announcements.push(line);
            }
        }
        self.thin_marks();
    }

    /// Thins out success marks evenly until the marks fit. If that is not enough, drops the oldest marks.
    fn thin_marks(&mut self) {
        let marks = &mut self.next_track.marks;
        while marks.len() > MARKS_LIMIT && self.spacing < WIDEST_SPACING {
            self.spacing = Span::from_micros(self.spacing.as_micros() * 2).max(FIRST_SPACING);
            let mut last_good: Option<Time> = None;
            marks.retain(|mark| {
                if mark.importance != Importance::Good {
                    return true;
                }
                let stays = last_good.is_none_or(|last| mark.at.since(last) >= self.spacing);
                last_good = if stays { Some(mark.at) } else { last_good };
                stays
            });
        }
        let surplus = marks.len().saturating_sub(MARKS_LIMIT);
        marks.drain(..surplus);
    }

    /// Drops everything after the session's end, where its future has been replaced.
    fn forget_after(&mut self, session: &Session) {
        let end = session.end();
        if end < self.read_to {
            self.read = self.read.min(self.count);
            self.read_to = end;
        }
        let Track { marks, bands } = &mut self.next_track;
        let before = marks.len() + bands.len();
        while marks.last().is_some_and(|mark| mark.at > end) {
            marks.pop();
        }
        while bands.last().is_some_and(|band| band.from > end) {
            bands.pop();
        }
        self.has_new_marks |= marks.len() + bands.len() < before;
    }

    fn publish(&mut self, session: &Session, due: Due) {
        if due.has(Topic::Log) {
            self.append_lines(session);
            if std::mem::take(&mut self.has_new_lines) {
                self.lines = Shared::new(self.recent.iter().cloned().collect());
            }
        }
        if due.has(Topic::Track) {
            self.at = session.now();
            if std::mem::take(&mut self.has_new_marks) {
                self.track = Shared::new(self.next_track.clone());
            }
        }
    }

    /// Adopts the marks and epochs of another timeline that has scanned more of the same run.
    pub(crate) fn take_track(&mut self, track: &Shared<Track>) {
        self.next_track = (**track).clone();
        self.track = track.clone();
    }

    /// The time of the last non-routine event before the current time.
    pub(crate) fn before(session: &Session) -> Option<Time> {
        let earlier = session.events().before_time(session.now());
        earlier.iter().rev().find(|event| event.importance() != Importance::Routine).map(|event| event.at)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replicarium_scenario::Scenario;

    use super::*;

    /// A run with hundreds of successful writes per second.
    fn busy() -> Session {
        let scenario = Scenario::by_slug("three-copies").expect("it is built in");
        let busy = scenario.set("clients[1].workload", "{ rate = 300, read_percent = 0 }").expect("it is sound");
        let busy = busy.set("protocol.window", "64").expect("it is sound");
        Session::new(&Arc::new(busy), 7)
    }

    #[test]
    fn success_marks_are_evenly_spread_and_stable() {
        let mut session = busy();
        let mut timeline = Timeline::new(&session);
        let mut kept = 0;
        for step in 1..=200 {
            let before = timeline.track.marks.clone();
            session.advance(session.start() + Span::from_millis(20 * step));
            timeline.refresh(&session, Due::ALL);
            let marks = &timeline.track.marks;
            assert!(marks.len() <= MARKS_LIMIT, "{}", marks.len());
            kept += usize::from(marks.starts_with(&before));
        }
        assert!(kept > 180, "marks moved in {} of 200 steps", 200 - kept);
        let marks = &timeline.track.marks;
        let share = |mark: &Mark| mark.at.since(session.start()).as_micros() * 100 / 4_000_000;
        let shares: Vec<u64> = marks.iter().map(share).collect();
        assert!(shares[0] <= 5 && shares.last().is_some_and(|last| *last >= 95), "{shares:?}");
        assert!(shares.windows(2).all(|two| two[1] - two[0] <= 10), "{shares:?}");
        assert!(marks.len() > MARKS_LIMIT / 4, "{}", marks.len());
    }

    #[test]
    fn a_long_run_is_scanned_once_in_batches() {
        let mut session = busy();
        let start = session.start();
        let end = session.start() + Span::from_millis(4_000);
        let mut follower = Timeline::new(&session);
        for step in 1..=400 {
            session.advance(start + Span::from_millis(10 * step));
            follower.refresh(&session, Due::ALL);
        }
        let all = session.events().len();
        assert!(all > 2 * READ_AT_ONCE, "{all}");
        let mut timeline = Timeline::new(&session);
        assert_eq!(*timeline.lines, *follower.lines, "the last lines are there at once");
        while timeline.is_behind(&session) {
            let before = timeline.read;
            assert!(timeline.refresh(&session, Due::ALL).is_empty(), "what is old is no news");
            assert!((1..=READ_AT_ONCE).contains(&(timeline.read - before)));
        }
        assert_eq!(timeline.track.bands, follower.track.bands);
        let marks = timeline.track.clone();
        for to in [start, end, start + Span::from_millis(70), end] {
            session.seek(to);
            assert!(!timeline.is_behind(&session), "{to}");
            timeline.refresh(&session, Due::ALL);
            assert_eq!((timeline.read, &*timeline.track), (all, &*marks));
        }
    }

    #[test]
    fn lines_are_published_when_due_and_none_is_skipped() {
        let mut session = busy();
        let mut timeline = Timeline::new(&session);
        session.advance(session.start() + Span::from_millis(30));
        timeline.refresh(&session, Due::default());
        assert!(timeline.lines.is_empty(), "not yet");
        session.advance(session.start() + Span::from_millis(60));
        timeline.refresh(&session, Due::ALL);
        let is_logged = |event: &Event| event.importance() != Importance::Routine && event.at >= session.start();
        let logged: Vec<EventId> = session.events().iter().filter(is_logged).map(|event| event.id).collect();
        assert!(logged.len() > 20, "{}", logged.len());
        let last = &logged[logged.len().saturating_sub(LINES_LIMIT)..];
        assert_eq!(timeline.lines.iter().map(|line| line.id).collect::<Vec<_>>(), last);
        session.seek(session.start());
        timeline.refresh(&session, Due::ALL);
        assert!(timeline.lines.is_empty(), "future events are not logged");
    }
}
