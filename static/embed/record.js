// What a platform stores for a learner: the mark, and the text from which to continue on any machine. The page decides
// both, in `crates/course/src/progress/`. This script only carries them.

import { NOTHING_DONE } from "./progress.js";
import { gradeOf } from "./record-1.js";

/** With what a saved text begins. `r1:` had the scores beside the progress. */
const MARK = "r2:";
const READABLE = /^r[12]:/;
/** Joins copies of the progress, which the page then merges. */
const SEPARATOR = "\n\f";
const NO_MARK = { score: 0, isComplete: false, hasPassed: false };
/** A platform stores the score with four decimals. */
const ROUNDING = 0.000_1;

/** The short names of all exercises of the site, in the order of its map, and their weighted points if it has any. */
async function listed(site) {
  const answer = await fetch(new URL("exercises/course.toml", site));
  if (!answer.ok) {
    throw new Error("The list of exercises could not be loaded.");
  }
  const map = await answer.text();
  const ids = Array.from(map.matchAll(/^id = "([a-z0-9-]+)"$/gm), ([, id]) => id);
  if (!ids.length) {
    throw new Error("The course has no exercises.");
  }
  return { ids, points: Array.from(map.matchAll(/^computed_points = (\d+)$/gm), ([, points]) => Number(points)) };
}

/** The progress with one more copy, and without the earlier copy that this one supersedes. */
export function joined(progress, copy, superseded) {
  const others = progress.split(SEPARATOR).filter((part, index) => index === 0 || part !== superseded);
  return [...others, copy].join(SEPARATOR);
}

const higher = (one, other) => ({
  score: Math.max(one.score, other.score),
  isComplete: one.isComplete || other.isComplete,
  hasPassed: one.hasPassed || other.hasPassed,
});

async function through(transform, bytes) {
  const stream = new Blob([bytes]).stream().pipeThrough(transform);
  return new Uint8Array(await new Response(stream).arrayBuffer());
}

async function packed(value) {
  const bytes = await through(new CompressionStream("deflate-raw"), new TextEncoder().encode(JSON.stringify(value)));
  return MARK + btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
}

async function unpacked(text) {
  const bytes = Uint8Array.from(atob(text.slice(MARK.length)), (letter) => letter.charCodeAt(0));
  return JSON.parse(new TextDecoder().decode(await through(new DecompressionStream("deflate-raw"), bytes)));
}

/** A learner's work on the exercises of an assignment. */
export class Record {
  #progress = NOTHING_DONE;
  /** The page's latest report; `null` until its first. */
  #report = null;
  /** The page's function that shortens a text of progress. */
  #shorten = () => undefined;
  /** The mark that the platform has, which holds until the page reports. */
  #before = NO_MARK;
  /** The highest score that the saved text accounts for; `null` without such a text. */
  #savedScore = null;
  /** A mark whose work was lost, which the student keeps. */
  #floor = NO_MARK;
  /** The mark in the copies that the page has not reported yet. It merges them only while it shows the course. */
  #unmerged = NO_MARK;
  /** The last copy from each other tab, or from the platform. */
  #copies = new Map();
  /** @type {string[]} The platform's texts that can't be read, until the student has downloaded and deleted them in the page. */
  #unreadable = [];
  /** The tries and submissions in the saved text, which hold until the page reports; `null` if it has none. */
  #summary = null;
  #weights;
  #keepsAnswers;
  /** Whether the saved text had the anonymous ID, which therefore outlasts this page. */
  hasSavedId = false;
  /** Stands in for the student's ID on a platform that gives none. */
  anonymousId = crypto.getRandomValues(new Uint32Array(2)).join("-");
  /** Called with another copy of the progress, which the page must merge, and with the copy that it supersedes. */
  onCopy = () => {};

  /** An empty record of the exercises that the address names, as in `?exercises=one-copy,lose-an-ok`, or else of all. */
  static async of(site, options = {}) {
    const named = new URLSearchParams(location.search).get("exercises")?.split(",").filter(Boolean) ?? [];
    const { ids, points } = named.length ? { ids: named } : await listed(site);
    return new Record(ids, { ...options, named, points });
  }

  constructor(exercises, { keepsAnswers = false, named = exercises, points = [] } = {}) {
    this.#weights = new Map(exercises.map((id, index) => [id, points[index] ?? 1]));
    this.exercises = exercises;
    this.named = named;
    this.#keepsAnswers = keepsAnswers;
  }

  /** Adds what a saved text holds to what is there; tells whether the text could be read. Another tab names itself as `source`. */
  async resume(text, source = "platform") {
    if (!text) {
      return true;
    }
    const saved = READABLE.test(text) && (await unpacked(text).catch(() => null));
    if (typeof saved?.progress !== "string") {
      return false;
    }
    const { progress, best, submissions, floor = NO_MARK, anonymousId } = saved;
    const { mark = NO_MARK, summary = null } = best ? gradeOf(saved, this.#weights) : saved;
    const copy = best ? progress + SEPARATOR + JSON.stringify({ best, submissions }) : progress;
    const superseded = this.#copies.get(source);
    this.#copies.set(source, copy);
    this.onCopy(copy, superseded);
    this.#progress = this.#progress === NOTHING_DONE ? copy : joined(this.#progress, copy, superseded);
    this.anonymousId = anonymousId ?? this.anonymousId;
    this.hasSavedId ||= anonymousId !== undefined;
    this.#unmerged = higher(this.#unmerged, mark);
    this.#floor = higher(this.#floor, floor);
    this.#savedScore = Math.max(mark.score, ...Object.values(best ?? {}));
    this.#summary = summary;
    return true;
  }

  /**
   * Gives the page a saved text that can't be read. The page tells the student, and offers it for download.
   * @param {string} text
   */
  keepUnreadable(text) {
    this.onCopy(text);
    this.#unreadable.push(text);
  }

  /** Whether the platform has a text that can't be read, which no save may replace. */
  get hasUnreadable() {
    return this.#unreadable.length > 0;
  }

  /** Takes the mark that the platform has. Unless the saved text accounts for it, it never gets worse. */
  startFrom(before) {
    this.#before = before;
    if (this.#savedScore === null || before.score > this.#savedScore + ROUNDING) {
      this.#floor = higher(this.#floor, before);
    }
  }

  /** The progress as text, for the page. */
  get progress() {
    return [this.#progress, ...this.#unreadable].join(SEPARATOR);
  }

  /** Takes a report of the page, and returns whether anything is new in it. */
  take(report, shorten) {
    const isNew = JSON.stringify(report) !== JSON.stringify(this.#report);
    if (report.progress === null) {
      this.#floor = higher(this.#floor, higher(this.#before, this.#unmerged));
    } else {
      this.#unreadable = [];
    }
    this.#unmerged = NO_MARK;
    this.#progress = report.progress ?? this.#progress;
    this.#report = report;
    this.#shorten = report.progress === null ? () => undefined : shorten;
    return isNew;
  }

  get hasReport() {
    return this.#report !== null;
  }

  /** A text that changes with the student's work and when saving resumes, but not when an exercise is only opened. */
  get work() {
    return this.#report ? `${this.#report.progress === null} ${this.#report.work}` : undefined;
  }

  get #mark() {
    return [this.#report ?? this.#before, this.#unmerged, this.#floor].reduce(higher);
  }

  /** Whether the tries and submissions are known. Only the page can work them out for a text that was stored without its summary. */
  get hasSummary() {
    return this.hasReport || this.#summary !== null || this.#progress === NOTHING_DONE;
  }

  /** The text of the submission that gives each exercise its mark. */
  get submissions() {
    return (this.#report ?? this.#summary)?.submissions ?? [];
  }

  /** @returns {{ [exercise: string]: number }} The number of tries at each exercise, on all variants. */
  get tries() {
    return Object.fromEntries(this.exercises.map((id) => [id, (this.#report ?? this.#summary)?.tries[id] ?? 0]));
  }

  /** From 0 to 1. */
  get score() {
    return this.#mark.score;
  }

  /** The share of the exercises that are done, from 0 to 1. */
  get share() {
    return (this.#report?.done.length ?? 0) / this.exercises.length;
  }

  /** Whether an exercise is done. */
  isDone(exercise) {
    return this.#report?.done.includes(exercise) ?? false;
  }

  get isComplete() {
    return this.#mark.isComplete;
  }

  get hasPassed() {
    return this.#mark.hasPassed;
  }

  /**
   * The text from which to continue, in at most so many characters. Where there is too little room, the page leaves out as
   * little as it can. If even that does not help there is none, unless the record keeps its answers at any length.
   */
  async text(limit) {
    const [progress, shorten] = [this.#progress, this.#shorten];
    const rest = { mark: this.#mark, ...(this.#floor.score > 0 && { floor: this.#floor }) };
    if (this.#keepsAnswers) {
      rest.anonymousId = this.anonymousId;
      rest.summary = this.hasSummary ? { tries: this.tries, submissions: this.submissions } : undefined;
    }
    const whole = await packed({ progress, ...rest });
    if (whole.length <= limit) {
      return whole;
    }
    // Finds the fewest steps after which the text fits, or after which there is no shorter one.
    let [low, high] = [0, 2 ** 16];
    let [fitting, shortest] = [null, whole];
    while (high - low > 1) {
      const steps = (low + high) / 2;
      const short = shorten(progress, steps, this.#keepsAnswers);
      const text = short === undefined ? null : await packed({ progress: short, ...rest });
      if (text !== null && text.length > limit) {
        [low, shortest] = [steps, text];
      } else {
        [high, fitting] = [steps, text ?? fitting];
      }
    }
    return fitting ?? (this.#keepsAnswers ? shortest : null);
  }
}

/** A time in milliseconds as a duration of ISO 8601, in hundredths of a second. */
export function duration(ms) {
  return `PT${(ms / 1_000).toFixed(2)}S`;
}
