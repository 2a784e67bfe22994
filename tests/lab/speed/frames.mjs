// Frame timings from a browser trace.

/** The main thread's trace events for script, style and layout. Painting is excluded. */
const WORK = ["FireAnimationFrame", "FunctionCall", "EvaluateScript", "RunMicrotasks", "TimerFire", "EventDispatch", "UpdateLayoutTree", "Layout"];

const beginsFrame = (event) => event.name === "FireAnimationFrame";
const threadOf = (event) => `${event.pid}/${event.tid}`;

/** The page's main thread is the one with the most animation frames. */
function mainThread(trace) {
  const counts = new Map();
  for (const thread of trace.filter(beginsFrame).map(threadOf)) {
    counts.set(thread, (counts.get(thread) ?? 0) + 1);
  }
  return [...counts.keys()].sort((one, other) => counts.get(other) - counts.get(one))[0];
}

/** The length of the union of intervals, which are in microseconds and in the order of their starts. */
function coveredMs(intervals) {
  let total = 0;
  let end = 0;
  for (const { start, length } of intervals) {
    total += Math.max(0, start + length - Math.max(start, end));
    end = Math.max(end, start + length);
  }
  return total / 1000;
}

/** Reads the events that started between two times, which are in seconds on the browser's clock. */
export function framesBetween(trace, from, to) {
  const main = mainThread(trace);
  const isWork = (event) => event.ph === "X" && "dur" in event && WORK.includes(event.name) && (!main || threadOf(event) === main);
  const tasks = trace.filter((event) => isWork(event) && event.ts >= from * 1e6 && event.ts < to * 1e6).sort((one, other) => one.ts - other.ts);
  const starts = [...tasks.keys()].filter((index) => beginsFrame(tasks[index]));
  const frames = starts.slice(1).map((end, index) => ({ own: tasks.slice(starts[index], end), next: tasks[end] }));
  return {
    workMs: frames.map(({ own }) => coveredMs(own.map((task) => ({ start: task.ts, length: task.dur })))),
    // Processor time excludes other processes.
    processorMs: frames.map(({ own }) => coveredMs(own.map((task) => ({ start: task.tts ?? task.ts, length: task.tdur ?? task.dur })))),
    intervalsMs: frames.map(({ own, next }) => (next.ts - own[0].ts) / 1000),
    longestTaskMs: tasks.reduce((longest, task) => Math.max(longest, task.dur / 1000), 0),
  };
}

/** The nearest-rank percentile, or NaN if there are no values. */
export function percentile(values, percent) {
  const rank = Math.max(1, Math.ceil((values.length * percent) / 100));
  return [...values].sort((one, other) => one - other)[rank - 1] ?? NaN;
}
