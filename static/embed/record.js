// What a platform is told of a learner: how much of an assignment is done, and how well; and the text by which the
// platform lets her go on where she was, on any machine.

import { NOTHING_DONE, merged, shortened, standings } from "./progress.js";

/** With what a saved text begins: a later version of this script may write it otherwise. */
const MARK = "r1:";

/**
 * The short names of the exercises of an assignment: those that the address names, as in `?exercises=one-copy,lose-an-ok`,
 * or else all of the site, in the order of its map.
 */
export const assigned = async (site) => (await assignment(site)).ids;

/**
 * The same names, and the weighted points of each if the site is that of a teacher's course.
 * @param {URL} site
 * @returns {Promise<{ ids: string[], points: number[] }>}
 */
async function assignment(site) {
  const named = new URLSearchParams(location.search).get("exercises")?.split(",").filter(Boolean);
  if (named?.length) {
    return { ids: named, points: [] };
  }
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
  /** The share of the points in the best try at each exercise, from 0 to 1. */
  #best = {};
  /** What the platform had on record before. */
  #before = { score: 0, isComplete: false, hasPassed: false };
  #progress = NOTHING_DONE;
  /** The best submission of each exercise, as `{ share, text }`; `null` if the platform doesn't need them saved. */
  #submissions;
  /** How much each exercise counts, by its short name. */
  #weights;
  /** Stands in for the student's ID on a platform that gives none. It is saved with the submissions. */
  anonymousId = crypto.getRandomValues(new Uint32Array(2)).join("-");

  /** An empty record of the site's assignment. */
  static async of(site, options = {}) {
    const { ids, points } = await assignment(site);
    return new Record(ids, { ...options, points });
  }

  constructor(exercises, { keepsSubmissions = false, points = [] } = {}) {
    this.#weights = new Map(exercises.map((id, index) => [id, points[index] ?? 1]));
    this.exercises = exercises;
    this.#submissions = keepsSubmissions ? {} : null;
  }

  /** Adds what a saved text holds to what is there; tells whether the text could be read. */
  async resume(text) {
    if (!text) {
      return true;
    }
    try {
      if (!text.startsWith(MARK)) {
        return false;
      }
      const { best, progress, submissions = {}, anonymousId = this.anonymousId } = await unpacked(text);
      this.anonymousId = anonymousId;
      this.#progress = merged(this.#progress, progress);
      for (const [exercise, share] of Object.entries(best)) {
        this.#improve(exercise, share);
      }
      for (const [exercise, submission] of Object.entries(submissions)) {
        this.#keep(exercise, submission);
      }
      return true;
    } catch {
      return false;
    }
  }

  /** What the platform has on record, which never gets worse, whatever becomes of the saved text. */
  startFrom(before) {
    this.#before = before;
  }

  /** The progress as text, for the page. */
  get progress() {
    return this.#progress;
  }

  /** Takes the progress that the page tells. What was solved before stays solved. */
  set progress(text) {
    this.#progress = merged(text, this.#progress);
  }

  /**
   * Takes a result of the page, and returns whether it counts. A worse try than an earlier one changes nothing. Where only the
   * first answer counts, the page sends a second result only after the student has erased the progress.
   * @param {{ exercise: string, score: number, maximum: number, submission: ?string, final: boolean }} result
   * @returns {boolean}
   */
  take({ exercise, score, maximum, submission, final }) {
    if (final && exercise in this.#best) {
      return false;
    }
    const share = maximum > 0 ? score / maximum : 0;
    this.#improve(exercise, share);
    this.#keep(exercise, { share, text: submission });
    return true;
  }

  #keep(exercise, submission) {
    if (this.#submissions && submission.text && submission.share >= (this.#submissions[exercise]?.share ?? 0)) {
      this.#submissions[exercise] = submission;
    }
  }

  /** The text of the best submission of each exercise. */
  get submissions() {
    return Object.values(this.#submissions ?? {}).map(({ text }) => text);
  }

  /** @returns {{ [exercise: string]: number }} The number of tries at each exercise, on all variants. */
  get tries() {
    const known = standings(this.#progress);
    return Object.fromEntries(this.exercises.map((id) => [id, known[id]?.tries ?? 0]));
  }

  /** Whether every exercise has a result. A lesson is done a moment before it has one. */
  get isGraded() {
    return this.exercises.every((id) => id in this.#best);
  }

  #improve(exercise, share) {
    this.#best[exercise] = Math.max(this.#best[exercise] ?? 0, share);
  }

  /** The weighted mean over all exercises, from 0 to 1. */
  get score() {
    const sum = this.exercises.reduce((sum, id) => sum + this.#weights.get(id) * (this.#best[id] ?? 0), 0);
    const maximum = this.exercises.reduce((sum, id) => sum + this.#weights.get(id), 0);
    return Math.max(this.#before.score, sum / maximum);
  }

  /** The share of the exercises that are done, from 0 to 1. */
  get share() {
    return this.exercises.filter((id) => this.isDone(id)).length / this.exercises.length;
  }

  /** Whether an exercise is done. */
  isDone(exercise) {
    return standings(this.#progress)[exercise]?.done === true;
  }

  /** Whether every exercise is done and graded. A platform may keep the score that comes with the completion. */
  get isComplete() {
    return this.#before.isComplete || (this.share === 1 && this.isGraded);
  }

  /** Whether every exercise that counts got all its points. */
  get hasPassed() {
    return this.#before.hasPassed || this.exercises.every((id) => this.#best[id] === 1 || this.#weights.get(id) === 0);
  }

  /**
   * The text from which to go on, in at most so many characters. Where the place is too small for all of it, what was done
   * to the clusters is left out first. If even that does not help there is none. Submissions don't count towards the
   * limit and are never left out, because they are the evidence for the score.
   */
  async text(limit) {
    for (const progress of shortened(this.#progress)) {
      const text = await packed({ best: this.#best, progress });
      if (text.length <= limit) {
        return this.#submissions ? packed({ best: this.#best, progress, submissions: this.#submissions, anonymousId: this.anonymousId }) : text;
      }
    }
    return null;
  }
}

/** A time in milliseconds as a duration of ISO 8601, in hundredths of a second. */
export function duration(ms) {
  return `PT${(ms / 1_000).toFixed(2)}S`;
}
