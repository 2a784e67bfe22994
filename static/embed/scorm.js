// Replicarium in a learning platform that speaks SCORM 1.2 or SCORM 2004: it reports score, completion, success and time,
// and lets the learner go on where she was.

import { Backup } from "./backup.js";
import { SITE, notice, show } from "./launch.js";
import { IDLE_LIMIT_MS, Presence } from "./presence.js";
import { Record, duration } from "./record.js";
import { Tabs } from "./tabs.js";

/** How far up the frames the platform is looked for. */
const FRAMES = 20;
const FIRST_RETRY_MS = 1_000;
/** Some platforms show a blocking alert for each failed commit, so the pauses grow quickly. */
const RETRY_FACTOR = 4;
const LONGEST_RETRY_MS = 120_000;
/** How long the server may take to show that it is reachable, in milliseconds. */
const PATIENCE_MS = 20_000;
/** What a server answers after a logout. A redirect, as to a login page, has the status 0. */
const LOGGED_OUT = [0, 401, 403];
/** The most that a platform is offered beyond its standard. Moodle takes 64,000 characters, but a beacon only 64 KiB in all. */
const EXTENDED_LIMIT = 50_000;
/** The interval between checks of whether this tab may still save. */
const CHECK_MS = 1_000;
/** Begins the ID of an attempt. Another package may have left its own location on the platform. */
const ATTEMPT_PREFIX = "replicarium-";
const REOPEN = "Reload your course's page, and open the activity again.";
const OUTDATED = `This tab has been left alone for a while, so it may lack your newest work. ${REOPEN}`;
const RESCUE = "press “Save all answers” on the course map, open the activity again, and “Import” that file there";
const RESTORED = "Your browser restored this page from its history, so it can't save your work. Reload it, or open the activity again from your course.";
/** What stands in for a value that no commit has confirmed yet. None of these claims any progress. */
const BLANK = {
  "cmi.suspend_data": "",
  "cmi.core.lesson_status": "incomplete",
  "cmi.core.score.raw": "0",
  "cmi.core.lesson_location": "",
  "cmi.core.exit": "",
  "cmi.completion_status": "incomplete",
  "cmi.success_status": "unknown",
  "cmi.score.raw": "0",
  "cmi.score.scaled": "0",
  "cmi.progress_measure": "0",
  "cmi.location": "",
  "cmi.exit": "",
};

/** A time in milliseconds as SCORM 1.2 has it: hours, minutes, seconds and hundredths of a second. */
function clock(ms) {
  const two = (number) => String(Math.floor(number)).padStart(2, "0");
  const seconds = ms / 1_000;
  const hundredths = two((seconds % 1) * 100);
  return `${String(Math.floor(seconds / 3_600)).padStart(4, "0")}:${two((seconds / 60) % 60)}:${two(seconds % 60)}.${hundredths}`;
}

const checksum = (text) => Array.from(text).reduce((sum, letter) => (Math.imul(sum, 31) + letter.charCodeAt(0)) >>> 0, 0);

const percent = (share) => String(Math.round(share * 10_000) / 100);

/** With Moodle's "Force completed" any score completes the activity, so none is sent before the student has earned one. */
const hasScore = (record) => record.score > 0 || record.isComplete;

const successStatus = (record) => (record.hasPassed ? "passed" : "unknown");

/**
 * What the two versions call the same things, and how much each lets one save. The score comes before the statuses,
 * because Open edX publishes the score that it has when a status arrives.
 */
const VERSIONS = [
  {
    name: "2004",
    api: "API_1484_11",
    prefix: "",
    stateLimit: 64_000,
    student: "cmi.learner_id",
    studentName: "cmi.learner_name",
    credit: "cmi.credit",
    location: "cmi.location",
    before: (get) => ({
      score: Number(get("cmi.score.scaled")) || 0,
      isComplete: get("cmi.completion_status") === "completed",
      hasPassed: get("cmi.success_status") === "passed",
    }),
    calls: { begin: "Initialize", end: "Terminate", get: "GetValue", set: "SetValue", commit: "Commit" },
    time: (ms) => ({ "cmi.session_time": duration(ms) }),
    values: (record) => ({
      "cmi.score.min": "0",
      "cmi.score.max": "100",
      ...(hasScore(record) && {
        "cmi.score.raw": percent(record.score),
        "cmi.score.scaled": String(Math.round(record.score * 10_000) / 10_000),
      }),
      "cmi.completion_status": record.isComplete ? "completed" : "incomplete",
      "cmi.success_status": successStatus(record),
      ...(record.hasReport && { "cmi.progress_measure": String(Math.round(record.share * 10_000) / 10_000) }),
      "cmi.exit": "suspend",
    }),
  },
  {
    name: "1.2",
    api: "API",
    prefix: "LMS",
    stateLimit: 4_096,
    student: "cmi.core.student_id",
    studentName: "cmi.core.student_name",
    credit: "cmi.core.credit",
    location: "cmi.core.lesson_location",
    before: (get) => ({
      score: Number(get("cmi.core.score.raw")) / 100 || 0,
      isComplete: ["passed", "completed"].includes(get("cmi.core.lesson_status")),
      hasPassed: get("cmi.core.lesson_status") === "passed",
    }),
    calls: { begin: "Initialize", end: "Finish", get: "GetValue", set: "SetValue", commit: "Commit" },
    time: (ms) => ({ "cmi.core.session_time": clock(ms) }),
    values: (record) => ({
      "cmi.core.score.min": "0",
      "cmi.core.score.max": "100",
      ...(hasScore(record) && { "cmi.core.score.raw": percent(record.score) }),
      // One word says both here. A lesson with a wrong answer is completed, and not failed: she can try again.
      "cmi.core.lesson_status": record.isComplete ? (record.hasPassed ? "passed" : "completed") : "incomplete",
      "cmi.core.exit": "suspend",
    }),
  },
];

/** The window with the object by which a platform is spoken to, from this window upwards, or from the one that opened it. */
function find(name) {
  const upwards = (from) => {
    let window = from;
    for (let level = 0; window && level < FRAMES; level += 1) {
      try {
        if (window[name]) {
          return window;
        }
      } catch {
        // A window of another origin shows nothing; the platform may still be above it.
      }
      if (window.parent === window) {
        return null;
      }
      window = window.parent;
    }
    return null;
  };
  return upwards(window) ?? upwards(window.opener) ?? upwards(window.top?.opener);
}

/** The status with which the server of this package answers, or `null` if it doesn't. Open edX needs no login for a GET. */
function probeStatus() {
  const options = { method: "HEAD", cache: "no-store", redirect: "manual", signal: AbortSignal.timeout(PATIENCE_MS) };
  return fetch(location.href, options).then(({ status }) => status, () => null);
}

/** The platform that has opened this page. */
class Platform {
  #window;
  #api;
  #version;
  /** The values that the platform's server is known to have. */
  #confirmed = {};
  /** Whether a commit since the last confirmed one may have been lost. */
  #isInDoubt = false;
  /** Whether the last commit was the first after a failure that seemed to work. */
  #mustRepeat = false;
  /** The length of the shortest extended text that the platform has refused. */
  #refusedLength = Infinity;
  /** The texts that the platform may return without having anything new. It may have truncated them. */
  #knownTexts = [];
  /** The status of a probe at the launch, when the student was logged in. Some hosts refuse every probe. */
  #usualStatus = probeStatus();
  /** The ID of the attempt. The platform stores it as the location, so a reset or a new attempt erases it. */
  attempt;
  /** Whether the next launch of this attempt will get the same ID. */
  isAttemptKnown = false;

  constructor(window, version) {
    this.#window = window;
    this.#api = window[version.api];
    this.#version = version;
  }

  /** The platform, by the version that the package says, since some offer both, or else by any. */
  static find() {
    const said = new URLSearchParams(location.search).get("scorm");
    for (const version of [...VERSIONS].sort((one, other) => (other.name === said) - (one.name === said))) {
      const window = find(version.api);
      if (window) {
        return new Platform(window, version);
      }
    }
    return null;
  }

  /** Calls the platform, and throws a sentence if it refuses. */
  call(what, ...values) {
    const { prefix, calls } = this.#version;
    const answer = this.#api[prefix + calls[what]](...values);
    if (what !== "get" && String(answer) !== "true") {
      const code = this.#api[`${prefix}GetLastError`]();
      // Some platforms refuse a commit without setting an error.
      const because = Number(code) ? this.#api[`${prefix}GetErrorString`](code) || `error ${code}` : "it refused the request";
      throw new Error(`${values.length > 1 ? `${values[0]}: ` : ""}${because}`);
    }
    return answer;
  }

  /** @returns {string} */
  get student() {
    return String(this.call("get", this.#version.student) ?? "");
  }

  /** @returns {string} */
  get studentName() {
    return String(this.call("get", this.#version.studentName) ?? "");
  }

  get givesCredit() {
    return this.call("get", this.#version.credit) !== "no-credit";
  }

  /** Whether its page may have come from the browser's cache, with the values of an earlier visit written into it. */
  get isFromHistory() {
    return this.#window.performance.getEntriesByType("navigation")[0]?.type === "back_forward";
  }

  /** Its component for SCORM sends each value in the background, ignores failures, and has no commit. */
  get #isOpenEdx() {
    return /^SCORM_(12|2004)_API$/.test(this.#api.constructor?.name);
  }

  /** Whether the end of a session leaves the saved values alone, as in Moodle. Others send this tab's whole copy again. */
  get endsWithoutOverwriting() {
    return this.#isOpenEdx || Boolean(this.#window.M?.scorm_api);
  }

  /** Open edX reads the values with the course's page, which may open its popup hours later. */
  get hasOutdatedValues() {
    if (!this.#isOpenEdx) {
      return false;
    }
    const coursePage = this.#api instanceof this.#window.Object ? this.#window : this.#window.opener ?? this.#window;
    return Date.now() - coursePage.performance.timeOrigin > IDLE_LIMIT_MS;
  }

  /**
   * The text to save. If the standard's limit shortens the record, a fuller one follows after a space. A platform that
   * silently truncates the text then still has the first.
   * @param {Record} record
   * @returns {Promise<string | null>}
   */
  async textOf(record) {
    const { stateLimit } = this.#version;
    const full = await record.text(Math.max(stateLimit, EXTENDED_LIMIT));
    if (full === null || full.length <= stateLimit) {
      return full;
    }
    const short = await record.text(stateLimit);
    return short && `${short} ${full}`;
  }

  /** The saved text, or an empty one if this page has written or read it before. */
  newText() {
    const text = String(this.call("get", "cmi.suspend_data") ?? "");
    const isKnown = this.#knownTexts.some((known) => known.startsWith(text));
    if (!isKnown) {
      this.#knownTexts = [text];
    }
    return isKnown ? "" : text;
  }

  /** What it has on record. */
  get before() {
    return this.#version.before((name) => this.call("get", name));
  }

  get isInDoubt() {
    return this.#isInDoubt;
  }

  /** @returns {boolean} */
  get mustRepeat() {
    return this.#mustRepeat;
  }

  /** Takes the record and the saved text as what the server has when the session starts. */
  startFrom(record, text) {
    const stored = String(this.call("get", this.#version.location) ?? "");
    const hasAttempt = stored.startsWith(ATTEMPT_PREFIX);
    // An earlier release saved its text without an ID. All tabs that start from that text must choose the same one.
    const newId = text ? checksum(location.pathname + text) : crypto.getRandomValues(new Uint32Array(2)).join("-");
    this.attempt = hasAttempt ? stored : ATTEMPT_PREFIX + newId;
    this.isAttemptKnown = hasAttempt || Boolean(text);
    const values = { ...this.#version.values(record), "cmi.suspend_data": text, [this.#version.location]: stored };
    // The exit mode belongs to one session, so the server doesn't have it yet.
    this.#confirmed = Object.fromEntries(Object.entries(values).filter(([name]) => !name.endsWith(".exit")));
  }

  /**
   * Reports how things stand after so many milliseconds, with the text to resume from if there is one. The commit is made
   * at once, and the promise rejects if it may not have arrived.
   */
  async report(record, ms, text) {
    const [standard, extension] = text?.split(" ") ?? [];
    if (text !== null) {
      this.#knownTexts = [text, ...this.#knownTexts.filter((known) => known !== text).slice(0, 1)];
    }
    const values = {
      [this.#version.location]: this.attempt,
      ...(standard && { "cmi.suspend_data": standard }),
      ...this.#version.values(record),
      ...this.#version.time(ms),
      // Open edX publishes a partial score only when it gets this value, which it takes in SCORM 1.2 too.
      ...(this.#isOpenEdx && { "cmi.success_status": successStatus(record) }),
    };
    const wasInDoubt = this.#isInDoubt;
    const isRepeat = this.#mustRepeat;
    this.#mustRepeat = false;
    const { accepted, refusal } = (extension && this.#commitExtended(values, text)) || this.#commit(values);
    this.#isInDoubt = wasInDoubt;
    // If its request fails, and in a hidden tab, Moodle sends a beacon and reports success whether or not it arrives.
    const wasHidden = document.hidden;
    const failure = await this.#connectionFailure();
    if (failure) {
      this.#isInDoubt = true;
      throw new Error(failure);
    }
    if (wasInDoubt && wasHidden) {
      throw new Error("this tab is in the background");
    }
    // The connection may have come back only after the commit, so it takes one more to be sure.
    if (wasInDoubt && !isRepeat) {
      this.#mustRepeat = true;
      return;
    }
    Object.assign(this.#confirmed, accepted);
    this.#isInDoubt = false;
    this.isAttemptKnown = true;
    if (refusal) {
      throw refusal;
    }
  }

  /** Ends the session after so many milliseconds. */
  end(ms) {
    this.#set(this.#version.time(ms));
    try {
      this.call("end", "");
    } catch {
      // Browsers may block the platform's request while the page closes.
    }
  }

  /** Why the server would not take a request now, if it wouldn't. */
  async #connectionFailure() {
    const status = await probeStatus();
    if (status === null) {
      return "no connection";
    }
    if (status === (await this.#usualStatus)) {
      return null;
    }
    if (LOGGED_OUT.includes(status)) {
      return "you seem to be logged out";
    }
    return status >= 500 ? `status ${status}` : null;
  }

  /**
   * @param {{ [name: string]: string }} values
   * @param {string} [extended] replaces the saved text among the values, if the platform accepts it
   */
  #commit(values, extended) {
    if (this.#isInDoubt && !this.#isOpenEdx) {
      this.#rollBack(values);
    }
    this.#isInDoubt = true;
    const outcome = this.#set(values);
    if (extended && extended.length < this.#refusedLength) {
      const { accepted, refusal } = this.#set({ "cmi.suspend_data": extended });
      Object.assign(outcome.accepted, accepted);
      if (refusal) {
        this.#refusedLength = extended.length;
      }
    }
    this.call("commit", "");
    return outcome;
  }

  /**
   * Returns nothing if the commit fails, as it does where only the server checks the length.
   * @param {{ [name: string]: string }} values
   * @param {string} extended
   */
  #commitExtended(values, extended) {
    try {
      return this.#commit(values, extended);
    } catch {
      return undefined;
    }
  }

  /**
   * Moodle sends only the values that changed since the last commit, even if that commit failed. Committing the last
   * confirmed values first makes the current ones count as changed again.
   */
  #rollBack(values) {
    const names = Object.keys(values).filter((name) => name in BLANK);
    this.#set(Object.fromEntries(names.map((name) => [name, this.#confirmed[name] ?? BLANK[name]])));
    try {
      this.call("commit", "");
    } catch {
      // It works even if this request fails. The next commit decides whether the platform is back.
    }
  }

  /** Sets every value that the platform accepts, so that a refused one doesn't hold back the score. */
  #set(values) {
    const accepted = {};
    let refusal;
    for (const [name, value] of Object.entries(values)) {
      try {
        this.call("set", name, value);
        accepted[name] = value;
      } catch (error) {
        refusal ??= error;
      }
    }
    return { accepted, refusal };
  }
}

/** Merges a text that a platform has saved, and returns whether it could be read. */
async function resume(record, saved) {
  const [standard, extension] = saved.split(" ");
  return (extension && (await record.resume(extension))) || record.resume(standard);
}

/**
 * One tab's visit. SCORM keeps what was written last, and never shows a tab what another computer has written since the
 * launch. So a session writes only new work, and ends as soon as the student may have worked elsewhere.
 */
class Session {
  #platform;
  #record;
  #student;
  #backup;
  #tabs;
  #page;
  #presence = new Presence();
  #began = Date.now();
  #isOver = false;
  /** The text to save, with the number of changes that it includes. */
  #latest = { text: null, changes: 0 };
  /** The work that the page has reported last, and how often it has changed. */
  #work;
  #changes = 0;
  #sentChanges = 0;
  #saving = Promise.resolve();
  #committing = Promise.resolve();
  #isCommitQueued = false;
  #retry;
  #wait = FIRST_RETRY_MS;

  constructor(platform) {
    this.#platform = platform;
  }

  async start() {
    const platform = this.#platform;
    platform.call("begin", "");
    this.#student = platform.student;
    this.#record = await Record.of(SITE);
    const saved = platform.newText();
    const isReadable = await resume(this.#record, saved);
    this.#record.startFrom(platform.before);
    platform.startFrom(this.#record, saved);
    const { givesCredit } = platform;
    // Work without credit must not count at a later launch.
    this.#backup = new Backup(givesCredit ? this.#student : "");
    const restored = await this.#backup.restore(this.#record, [platform.attempt, this.#unknownAttempt]);
    // A text that the platform has truncated adds nothing to the browser's copy of it.
    if (!isReadable && !restored.some((text) => text.startsWith(saved))) {
      this.#record.keepUnreadable(saved);
    }
    if (!givesCredit) {
      notice("Your learning platform opened this activity without credit, so what you do now may not change your grade.", "credit");
    }
    this.#tabs = new Tabs([this.#student, ...this.#record.named], {
      // Without an ID, the other tab may be another student's, and learns only that this one is open.
      attempt: this.#student ? platform.attempt : undefined,
      onOtherAttempt: () => this.#close("This activity has started again in another tab. Close this tab, and continue there."),
      onJoin: (isRevised) => this.#welcome(isRevised),
      onText: (text, tab) => this.#merge(text, tab),
    });
    this.#page = show(this.#record, { student: this.#student, name: platform.studentName, onChange: () => this.#takeChange() });
    this.#queueCommit();
    setInterval(() => this.#confirmCurrent(), CHECK_MS);
    addEventListener("online", () => this.#retryCommit());
    document.addEventListener("visibilitychange", () => this.#retryCommit());
    addEventListener("pagehide", () => this.#leave());
    addEventListener("pageshow", ({ persisted }) => persisted && this.#close(RESTORED));
  }

  /** Stands in for the attempt until the platform has its ID. Such work joins whichever attempt is launched next. */
  get #unknownAttempt() {
    return JSON.stringify([location.pathname, ...this.#record.named]);
  }

  get #hasUnsavedWork() {
    return this.#sentChanges < this.#changes || this.#platform.isInDoubt;
  }

  /** Whether this tab has all the student's work, as far as it can tell. */
  get #isCurrent() {
    return !this.#isOver && this.#presence.check() && !this.#tabs.isBehind;
  }

  /** Returns whether this tab may still save, and closes it otherwise. */
  async #confirmCurrent() {
    if (!this.#isOver && this.#presence.check()) {
      await this.#tabs.catchUp();
    }
    if (!this.#isOver && !this.#isCurrent) {
      this.#close(OUTDATED);
    }
    return !this.#isOver;
  }

  #stop() {
    this.#isOver = true;
    this.#tabs.close();
    notice("", "platform");
  }

  /** Takes no more work, unless the page has the only copy of some. */
  #close(reason) {
    this.#stop();
    if (this.#hasUnsavedWork && !this.#backup.isWorking) {
      notice(`This tab can't save your work any more. To keep it, ${RESCUE}.`, "closed");
    } else {
      this.#page.remove();
      notice(reason, "closed");
    }
  }

  #leave() {
    // The first change brings the work of earlier visits.
    const hasWorked = this.#changes > 1;
    // Ending a session may write too. It is worth that only for a completion, which some platforms record no earlier.
    const shouldEnd = this.#hasUnsavedWork || this.#platform.endsWithoutOverwriting || (hasWorked && this.#record.isComplete);
    const mayWrite = this.#isCurrent;
    this.#stop();
    if (!mayWrite || !shouldEnd) {
      return;
    }
    if (this.#hasUnsavedWork) {
      // Nobody is left to read an error, and the next launch restores the backup.
      this.#report().catch(() => {});
    }
    this.#platform.end(Date.now() - this.#began);
  }

  #takeChange() {
    this.#presence.renew();
    if (this.#record.work === this.#work) {
      this.#backUp();
      return;
    }
    this.#work = this.#record.work;
    this.#changes += 1;
    this.#save();
    if (this.#student) {
      this.#share();
    } else if (this.#isCurrent) {
      this.#tabs.markChange();
    }
  }

  async #share() {
    if (!(await this.#confirmCurrent())) {
      return;
    }
    const text = this.#student ? await this.#record.text(Infinity) : "";
    if (!this.#isOver) {
      this.#tabs.share(text);
    }
  }

  async #welcome(isRevised) {
    await this.#share();
    if (isRevised && this.#student) {
      // This tab's score counts other exercises, and would replace the new tab's.
      this.#close("This activity has been revised, and your work has moved to its newer tab. Close this tab.");
    }
  }

  async #merge(text, tab) {
    if (!this.#student) {
      this.#close("This activity is already open in another tab. Close this tab, and continue there.");
      return;
    }
    this.#presence.renew();
    await this.#record.resume(text, tab);
    this.#save();
  }

  #backUp() {
    const platform = this.#platform;
    this.#backup.save(this.#record, platform.isAttemptKnown ? platform.attempt : this.#unknownAttempt);
  }

  #save() {
    this.#backUp();
    this.#saving = this.#saving.then(async () => {
      if (this.#isOver) {
        return;
      }
      // Another tab may have saved since, if the platform shares its values between them.
      const saved = this.#platform.newText();
      if (!(await resume(this.#record, saved))) {
        this.#record.keepUnreadable(saved);
      }
      const changes = this.#changes;
      const text = await this.#platform.textOf(this.#record);
      const rest = this.#backup.isWorking ? "Continue in this browser, which keeps the rest." : "";
      notice(text === null ? `The learning platform has room only for your score. ${rest}` : "", "room");
      this.#latest = { text: text ?? this.#latest.text, changes };
      this.#queueCommit();
    });
  }

  #report() {
    this.#sentChanges = this.#latest.changes;
    const text = this.#record.hasUnreadable ? null : this.#latest.text;
    return this.#platform.report(this.#record, Date.now() - this.#began, text);
  }

  /** Commits once the outcome of the previous commit is known, and plans a retry if this one may be lost. */
  #queueCommit() {
    if (this.#isCommitQueued) {
      return;
    }
    this.#isCommitQueued = true;
    this.#committing = this.#committing.then(async () => {
      this.#isCommitQueued = false;
      clearTimeout(this.#retry);
      const wasAttemptKnown = this.#platform.isAttemptKnown;
      await this.#commit();
      if (this.#platform.isAttemptKnown !== wasAttemptKnown) {
        this.#backUp();
      }
      if (this.#platform.isInDoubt) {
        this.#retry = setTimeout(() => {
          this.#wait = Math.min(RETRY_FACTOR * this.#wait, LONGEST_RETRY_MS);
          this.#retryCommit();
        }, this.#wait);
      } else {
        this.#wait = FIRST_RETRY_MS;
      }
    });
  }

  #retryCommit() {
    if (this.#platform.isInDoubt && !document.hidden && !this.#isOver) {
      this.#queueCommit();
    }
  }

  async #commit() {
    try {
      do {
        if (!(await this.#confirmCurrent())) {
          return;
        }
        await this.#report();
      } while (this.#platform.mustRepeat);
      notice("", "platform");
    } catch (error) {
      const cure = this.#backup.isWorking ? "open the activity again in this browser, which keeps your work" : RESCUE;
      const advice = `This page keeps trying. If this message stays or you were logged out, ${cure}.`;
      notice(this.#isOver ? "" : `The learning platform has not saved your latest work (${error.message}). ${advice}`, "platform");
    }
  }
}

async function launch() {
  const platform = Platform.find();
  if (!platform) {
    notice("This page was not opened from a learning platform, so your results are not recorded.", "platform");
    show(await Record.of(SITE), { onChange() {} });
  } else if (platform.isFromHistory) {
    notice(RESTORED);
  } else if (platform.hasOutdatedValues) {
    notice(`Your course's page has been open for a while, so it may lack your newest work. ${REOPEN}`);
  } else {
    await new Session(platform).start();
  }
}

launch().catch((error) => notice(`This assignment can't start. ${error.message}`));
