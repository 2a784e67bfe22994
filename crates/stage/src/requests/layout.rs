//! Where the bars are. Time runs to the right, and a long time without any request is shortened.

use replicarium_engine::sim::{Span, Time};

use super::{LANES_LIMIT, Request, State, Strip};
use crate::flight::ratio;

/// Fast requests have short bars.
const SHORTEST_SCALE: Span = Span::from_millis(100);
/// The bars leave the rest of the width to the last labels.
const USED_SHARE: f64 = 0.86;
/// The share of the width that a bar's mark needs on a phone.
const MARK_SHARE: f64 = 0.03;

/// One scale serves all strips that are compared.
#[derive(Clone, Copy, Debug)]
pub(super) struct Scale {
    /// The time that the whole width stands for.
    pub(super) width: Span,
    /// No time without a request is drawn longer than this.
    longest_pause: Span,
}

/// A request's place. Lengths are shares of the width.
pub(super) struct Bar<'a> {
    pub(super) request: &'a Request,
    pub(super) lane: usize,
    pub(super) left: f64,
    pub(super) right: f64,
    /// Where the next bar of its lane begins.
    pub(super) limit: f64,
}

impl Scale {
    /// The largest scale at which all strips fit. It changes in steps, so that a growing bar is seen to grow.
    pub(super) fn from_strips(strips: &[&Strip]) -> Self {
        let pauses = strips.iter().map(|strip| pauses(strip).count()).max().unwrap_or(0) as u64;
        let with_width = |micros: u64| Self {
            width: Span::from_micros(micros),
            longest_pause: Span::from_micros(micros / (pauses + 4)),
        };
        let mut scale = with_width(SHORTEST_SCALE.as_micros());
        while strips.iter().any(|strip| scale.position(strip, strip.end()) > USED_SHARE) {
            scale = with_width(scale.width.as_micros() / 5 * 6);
        }
        scale
    }

    pub(super) fn position(self, strip: &Strip, at: Time) -> f64 {
        let earlier = pauses(strip).filter(|pause| pause.end <= at);
        let omitted: u64 = earlier
            .map(|pause| pause.end.since(pause.start).as_micros().saturating_sub(self.longest_pause.as_micros()))
            .sum();
        ratio(at.since(strip.requests[0].start).as_micros() - omitted, self.width.as_micros())
    }

    /// Each bar takes the first lane that is free.
    pub(super) fn bars(self, strip: &Strip) -> Vec<Bar<'_>> {
        let mut bars: Vec<Bar<'_>> = Vec::new();
        for request in &strip.requests {
            let left = self.position(strip, request.start);
            let free_from = |lane: &usize| match bars.iter().rfind(|bar| bar.lane == *lane) {
                None => 0.0,
                Some(last) if last.request.state == State::Waiting => f64::INFINITY,
                Some(last) => last.right + MARK_SHARE,
            };
            let least_busy = || (0..LANES_LIMIT).min_by(|one, other| free_from(one).total_cmp(&free_from(other)));
            let lane = (0..LANES_LIMIT).find(|lane| free_from(lane) <= left).or_else(least_busy).unwrap_or(0);
            if let Some(last) = bars.iter_mut().rfind(|bar| bar.lane == lane) {
                last.limit = left;
            }
            bars.push(Bar { request, lane, left, right: self.position(strip, request.end), limit: 1.0 });
        }
        bars
    }

    pub(super) fn lanes(self, strip: &Strip) -> usize {
        self.bars(strip).iter().map(|bar| bar.lane + 1).max().unwrap_or(0)
    }
}

/// The times between two requests in which none is waiting.
fn pauses(strip: &Strip) -> impl Iterator<Item = std::ops::Range<Time>> + '_ {
    let mut busy_until = strip.requests[0].start;
    strip.requests.iter().filter_map(move |request| {
        let pause = busy_until..request.start;
        busy_until = busy_until.max(request.end);
        (!pause.is_empty()).then_some(pause)
    })
}
