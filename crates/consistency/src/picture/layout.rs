//! Chooses the operations of a picture and places them.

use super::model::{Bar, Picture, Point, Row, Scale, Status, View};
use crate::history::{Call, History, HistoryTime, Operation, Outcome, TimeUnit};
use crate::report::{KeyReport, Level, Verdict};
use crate::wording::{call_label, count, duration, label, place, shown};

impl Picture {
    /// Lays out one key. `history` must be the one that was judged.
    #[must_use]
    pub fn new(history: &History, key: &KeyReport, view: &View) -> Self {
        let all = history.operations();
        let marked: &[usize] = match (&view.highlight, &key.verdict) {
            (Some(highlight), _) => highlight,
            (None, Verdict::No(blame)) if blame.operations.len() <= view.bars_max / 2 => &blame.operations,
            (None, Verdict::No(blame)) => &blame.core,
            (None, _) => &[],
        };
        let marked = &marked[marked.len().saturating_sub(view.bars_max)..];
        let window = view.window.map_or_else(
            || {
                let first = &key.operations[..key.operations.len().min(view.bars_max)];
                let focus = if marked.is_empty() || first.len() == key.operations.len() { first } else { marked };
                let focus = focus.iter().filter_map(|&id| all.get(id));
                (
                    focus.clone().map(|one| one.invoked.time).min().unwrap_or(0),
                    focus.map(|one| last_moment(one).time).max().unwrap_or(0),
                )
            },
            |(from, to)| (from.min(to), from.max(to)),
        );
        let ids = choose(all, key, marked, window, view.bars_max);
        let axis = Axis::new(all, &ids, window, view.scale);
        let name = |index: usize| (all[ids[index]].client.len(), &all[ids[index]].client);
        let mut by_client: Vec<usize> = (0..ids.len()).collect();
        by_client.sort_by_key(|&index| name(index));
        let mut rows = Vec::new();
        for own in by_client.chunk_by(|&a, &b| name(a) == name(b)) {
            let mut bars = Vec::new();
            let mut lane_ends = Vec::new();
            for &index in own {
                let mut bar = bar(history, key, ids[index], &axis);
                bar.blamed = marked.contains(&bar.operation);
                bar.lane = lane_ends.iter().position(|&end| end <= bar.start).unwrap_or(lane_ends.len());
                lane_ends.resize(lane_ends.len().max(bar.lane + 1), 0.0);
                lane_ends[bar.lane] = bar.end;
                bars.push(bar);
            }
            rows.push(Row { client: shown(name(own[0]).1), lanes: lane_ends.len(), bars });
        }
        let omitted = key.operations.len() - ids.len();
        let part = if omitted == 0 { String::new() } else { format!("{} of ", ids.len()) };
        let span = match history.unit() {
            TimeUnit::Microseconds => format!(", from {} to {}", duration(window.0), duration(window.1)),
            TimeUnit::Order => String::new(),
        };
        let scale = if view.scale == Scale::Events { ", not to scale" } else { "" };
        let caption = format!(
            "{}: {part}{}{span}. Time runs to the right{scale}.",
            shown(&key.key),
            count(key.operations.len(), "operation")
        );
        Self {
            key: shown(&key.key),
            answer: key.holds(Level::Linearizable),
            sentence: key.sentence(),
            window,
            caption,
            rows,
            omitted,
        }
    }
}

fn last_moment(operation: &Operation) -> HistoryTime {
    operation.outcome.moment().unwrap_or(operation.invoked)
}

/// The operations in the window, by invocation. With too many, those nearest to the last marked one are kept.
fn choose(all: &[Operation], key: &KeyReport, marked: &[usize], window: (u64, u64), bars_max: usize) -> Vec<usize> {
    let mut needed = vec![false; all.len()];
    if let Verdict::Yes(points) = &key.verdict {
        for point in points {
            needed[point.operation] = point.time >= window.0;
        }
    }
    let visible = |&id: &usize| {
        let unknown_and_marked = all[id].outcome.moment().is_none() && marked.contains(&id);
        all[id].invoked.time <= window.1 && (last_moment(&all[id]).time >= window.0 || needed[id] || unknown_and_marked)
    };
    let ids: Vec<usize> = key.operations.iter().copied().filter(visible).collect();
    let centre = ids.iter().rposition(|id| marked.contains(id)).unwrap_or(0);
    let distance: Vec<_> =
        ids.iter().enumerate().map(|(index, id)| (!marked.contains(id), index.abs_diff(centre))).collect();
    let mut kept = vec![false; ids.len()];
    let mut nearest: Vec<usize> = (0..ids.len()).collect();
    nearest.sort_by_key(|&index| distance[index]);
    for index in nearest.into_iter().take(bars_max) {
        kept[index] = true;
    }
    (0..ids.len()).filter(|&index| kept[index]).map(|index| ids[index]).collect()
}

fn bar(history: &History, key: &KeyReport, id: usize, axis: &Axis) -> Bar {
    let operation = &history.operations()[id];
    let start = axis.position(operation.invoked);
    let (status, end) = match operation.outcome {
        Outcome::Ok(at) | Outcome::Read(at, _) => (Status::Ok, axis.position(at)),
        Outcome::Failed(at) | Outcome::Mismatch(at) => (Status::Failed, axis.position(at)),
        Outcome::Unknown if operation.call == Call::Read => (Status::Unknown, start),
        Outcome::Unknown => (Status::Unknown, 1.0),
    };
    let points = if let Verdict::Yes(points) = &key.verdict { &points[..] } else { &[] };
    let index =
        points.iter().position(|point| point.operation == id && (axis.window.0..=axis.window.1).contains(&point.time));
    let point = index.map(|index| {
        let position = f32::midpoint(axis.position(points[index].earliest), axis.position(points[index].latest));
        Point { position, number: index + 1 }
    });
    let label = label(operation);
    let description = description(history, operation, &label);
    let reference = operation.reference;
    let time = operation.invoked.time;
    Bar { operation: id, reference, time, label, description, start, end, lane: 0, status, blamed: false, point }
}

fn description(history: &History, operation: &Operation, label: &str) -> String {
    format!("{}: {label} ({})", shown(&operation.client), place(history, operation))
}

impl Bar {
    /// Labels its operation as still in progress, which a history can't tell from one that has timed out.
    pub fn mark_waiting(&mut self, history: &History) {
        let operation = &history.operations()[self.operation];
        self.label = format!("{} (waiting)", call_label(operation));
        self.description = description(history, operation, &self.label);
    }
}

struct Axis {
    window: (u64, u64),
    scale: Scale,
    /// The distinct moments in the window, ascending.
    moments: Vec<HistoryTime>,
}

impl Axis {
    fn new(all: &[Operation], ids: &[usize], window: (u64, u64), scale: Scale) -> Self {
        let ends = ids.iter().flat_map(|&id| [all[id].invoked, last_moment(&all[id])]);
        let mut moments: Vec<HistoryTime> =
            ends.filter(|moment| (window.0..=window.1).contains(&moment.time)).collect();
        moments.sort_unstable();
        moments.dedup();
        Self { window, scale, moments }
    }

    #[expect(clippy::cast_precision_loss, reason = "positions are only drawn")]
    fn position(&self, moment: HistoryTime) -> f32 {
        let (from, to) = self.window;
        match self.scale {
            _ if moment.time < from => 0.0,
            _ if moment.time > to => 1.0,
            Scale::Time => (moment.time - from) as f32 / (to - from).max(1) as f32,
            Scale::Events => {
                (self.moments.partition_point(|&known| known <= moment) as f32) / (self.moments.len() + 1) as f32
            }
        }
    }
}
