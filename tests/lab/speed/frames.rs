//! Frame timings from a browser trace.

use std::collections::BTreeMap;

use serde_json::Value;

/// The main thread's trace events for script, style and layout. Painting is excluded.
const WORK: [&str; 8] = [
    "FireAnimationFrame",
    "FunctionCall",
    "EvaluateScript",
    "RunMicrotasks",
    "TimerFire",
    "EventDispatch",
    "UpdateLayoutTree",
    "Layout",
];

/// The frame timings of a time range.
// Every field name ends in its unit.
#[allow(clippy::struct_field_names)]
#[derive(Debug, Default)]
pub struct Frames {
    /// The milliseconds of work from each frame to the next one, in ascending order.
    pub work_ms: Vec<f64>,
    /// Like `work_ms`, but in CPU time, which excludes other processes.
    pub processor_ms: Vec<f64>,
    /// The milliseconds from the start of each frame to that of the next one, in ascending order.
    pub intervals_ms: Vec<f64>,
    /// The longest time for which the main thread was blocked.
    pub longest_task_ms: f64,
}

struct Task {
    from: f64,
    to: f64,
    /// The start and end in the thread's CPU time.
    thread: [f64; 2],
    begins_frame: bool,
}

/// The total length of the union of intervals, in microseconds. Intervals must be added in order of their start.
#[derive(Default)]
struct Coverage {
    covered_to: f64,
    total: f64,
}

impl Coverage {
    fn add(&mut self, from: f64, to: f64) {
        self.total += (to - from.max(self.covered_to)).max(0.0);
        self.covered_to = self.covered_to.max(to);
    }

    /// Returns the total in milliseconds, and resets it.
    fn take_ms(&mut self) -> f64 {
        std::mem::take(&mut self.total) / 1_000.0
    }
}

impl Frames {
    /// Reads the trace events that started between two times, given in seconds on the browser's clock.
    pub fn between(trace: &[Value], from: f64, to: f64) -> Self {
        let is_between = |event: &Value| event["ts"].as_f64().is_some_and(|at| at >= from * 1e6 && at < to * 1e6);
        let complete = |event: &&Value| event["ph"] == "X" && event["dur"].is_number() && is_between(event);
        let thread_of = |event: &Value| (event["pid"].as_u64(), event["tid"].as_u64());
        // The page's main thread is the one with the most animation frames.
        let mut by_thread: BTreeMap<_, usize> = BTreeMap::new();
        for event in trace.iter().filter(|event| event["name"] == "FireAnimationFrame") {
            *by_thread.entry(thread_of(event)).or_default() += 1;
        }
        let busiest = by_thread.iter().max_by_key(|(_, count)| **count).map(|(thread, _)| *thread);
        let on_page = |event: &&Value| busiest.is_none_or(|thread| thread == thread_of(event));
        let mut tasks = Vec::new();
        let mut longest_task_ms: f64 = 0.0;
        for event in trace.iter().filter(complete).filter(on_page) {
            let number = |name: &str| event[name].as_f64();
            let from = number("ts").unwrap_or_default();
            let took = number("dur").unwrap_or_default();
            let began = number("tts").unwrap_or(from);
            let thread = [began, began + number("tdur").unwrap_or(took)];
            let name = event["name"].as_str().unwrap_or_default();
            if WORK.contains(&name) {
                longest_task_ms = longest_task_ms.max(took / 1_000.0);
                tasks.push(Task { from, to: from + took, thread, begins_frame: name == "FireAnimationFrame" });
            }
        }
        tasks.sort_by(|one, other| one.from.total_cmp(&other.from));
        Self { longest_task_ms, ..Self::from_tasks(&tasks) }
    }

    /// Nested tasks are counted once.
    fn from_tasks(tasks: &[Task]) -> Self {
        let mut frames = Self::default();
        let mut last_frame = None;
        let mut work = Coverage::default();
        let mut processor = Coverage::default();
        for task in tasks {
            if task.begins_frame {
                if let Some(last) = last_frame {
                    frames.work_ms.push(work.take_ms());
                    frames.processor_ms.push(processor.take_ms());
                    frames.intervals_ms.push((task.from - last) / 1_000.0);
                }
                last_frame = Some(task.from);
                work.take_ms();
                processor.take_ms();
            }
            work.add(task.from, task.to);
            processor.add(task.thread[0], task.thread[1]);
        }
        frames.work_ms.sort_by(f64::total_cmp);
        frames.processor_ms.sort_by(f64::total_cmp);
        frames.intervals_ms.sort_by(f64::total_cmp);
        frames
    }
}

/// The nearest-rank percentile of sorted values, or NaN if there are none.
pub fn percentile(ascending: &[f64], percent: usize) -> f64 {
    let rank = (ascending.len() * percent).div_ceil(100).max(1);
    ascending.get(rank - 1).copied().unwrap_or(f64::NAN)
}

#[test]
fn nested_tasks_count_once_and_frames_are_separated() {
    // Other processes take half of the CPU time.
    let event = |name: &str, ts: u32, dur: u32| serde_json::json!({ "name": name, "ph": "X", "ts": ts, "dur": dur, "tts": ts / 2, "tdur": dur / 2, "pid": 1, "tid": 2 });
    let trace = [
        event("FireAnimationFrame", 1_000, 4_000),
        event("Layout", 2_000, 1_000),
        event("UpdateLayoutTree", 6_000, 500),
        event("FireAnimationFrame", 21_000, 2_000),
        event("FireAnimationFrame", 41_000, 1_000),
    ];
    let frames = Frames::between(&trace, 0.0, 1.0);
    assert_eq!(frames.work_ms, [2.0, 4.5]);
    assert_eq!(frames.processor_ms, [1.0, 2.25]);
    assert_eq!(frames.intervals_ms, [20.0, 20.0]);
    assert!((frames.longest_task_ms - 4.0).abs() < 1e-9);
    assert!((percentile(&frames.work_ms, 50) - 2.0).abs() < 1e-9);
    assert!((percentile(&frames.work_ms, 95) - 4.5).abs() < 1e-9);
}
