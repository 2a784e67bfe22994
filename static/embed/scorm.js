// Replicarium in a learning platform that speaks SCORM 1.2 or SCORM 2004: it reports score, completion, success and time,
// and lets the learner go on where she was.

import { SITE, notice, show } from "./launch.js";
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
/** The most that a platform is offered beyond its standard. Moodle takes 64,000 characters, but a beacon only 64 KiB in all. */
const EXTENDED_LIMIT = 50_000;
const RESCUE = "press “Save all answers” on the course map, open the activity again, and “Import” that file there";
const RESTORED = "Your browser restored this page from its history, so it can't save your work. Reload it, or open the activity again from your course.";
/** What stands in for a value that no commit has confirmed yet. None of these claims any progress. */
const BLANK = {
  "cmi.suspend_data": "",
  "cmi.core.lesson_status": "incomplete",
  "cmi.core.score.raw": "0",
  "cmi.core.exit": "",
  "cmi.completion_status": "incomplete",
  "cmi.success_status": "unknown",
  "cmi.score.raw": "0",
  "cmi.score.scaled": "0",
  "cmi.progress_measure": "0",
  "cmi.exit": "",
};

/** A time in milliseconds as SCORM 1.2 has it: hours, minutes, seconds and hundredths of a second. */
function clock(ms) {
  const two = (number) => String(Math.floor(number)).padStart(2, "0");
  const seconds = ms / 1_000;
  const hundredths = two((seconds % 1) * 100);
  return `${String(Math.floor(seconds / 3_600)).padStart(4, "0")}:${two((seconds / 60) % 60)}:${two(seconds % 60)}.${hundredths}`;
}

const percent = (share) => String(Math.round(share * 10_000) / 100);

/** With Moodle's "Force completed" any score completes the activity, so none is sent before the student has earned one. */
const hasScore = (record) => record.score > 0 || record.isComplete;

/** What the two versions call the same things, and how much each lets one save. */
const VERSIONS = [
  {
    name: "2004",
    api: "API_1484_11",
    prefix: "",
    stateLimit: 64_000,
    student: "cmi.learner_id",
    studentName: "cmi.learner_name",
    credit: "cmi.credit",
    before: (get) => ({
      score: Number(get("cmi.score.scaled")) || 0,
      isComplete: get("cmi.completion_status") === "completed",
      hasPassed: get("cmi.success_status") === "passed",
    }),
    calls: { begin: "Initialize", end: "Terminate", get: "GetValue", set: "SetValue", commit: "Commit" },
    values: (record, ms) => ({
      "cmi.completion_status": record.isComplete ? "completed" : "incomplete",
      "cmi.success_status": record.hasPassed ? "passed" : "unknown",
      "cmi.score.min": "0",
      "cmi.score.max": "100",
      ...(hasScore(record) && {
        "cmi.score.raw": percent(record.score),
        "cmi.score.scaled": String(Math.round(record.score * 10_000) / 10_000),
      }),
      ...(record.hasReport && { "cmi.progress_measure": String(Math.round(record.share * 10_000) / 10_000) }),
      "cmi.session_time": duration(ms),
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
    before: (get) => ({
      score: Number(get("cmi.core.score.raw")) / 100 || 0,
      isComplete: ["passed", "completed"].includes(get("cmi.core.lesson_status")),
      hasPassed: get("cmi.core.lesson_status") === "passed",
    }),
    calls: { begin: "Initialize", end: "Finish", get: "GetValue", set: "SetValue", commit: "Commit" },
    values: (record, ms) => ({
      // One word says both here. A lesson with a wrong answer is completed, and not failed: she can try again.
      "cmi.core.lesson_status": record.isComplete ? (record.hasPassed ? "passed" : "completed") : "incomplete",
      "cmi.core.score.min": "0",
      "cmi.core.score.max": "100",
      ...(hasScore(record) && { "cmi.core.score.raw": percent(record.score) }),
      "cmi.core.session_time": clock(ms),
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

/** Whether the server of this package answers at all, with any status. */
function isReachable() {
  const options = { method: "HEAD", cache: "no-store", redirect: "manual", signal: AbortSignal.timeout(PATIENCE_MS) };
  return fetch(location.href, options).then(() => true, () => false);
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
    const values = { ...this.#version.values(record, 0), "cmi.suspend_data": text };
    // The exit mode belongs to one session, so the server doesn't have it yet.
    this.#confirmed = Object.fromEntries(Object.entries(values).filter(([name]) => !name.endsWith(".exit")));
  }

  /**
   * Reports how things stand after so many milliseconds, with the text to resume from if there is one. The commit is made
   * at once, and the promise rejects if it may not have arrived.
   */
  async report(record, ms, text) {
    const [standard, extension] = text?.split(" ") ?? [];
    this.#knownTexts = [text ?? "", ...this.#knownTexts.filter((known) => known !== text).slice(0, 1)];
    const values = { ...(standard && { "cmi.suspend_data": standard }), ...this.#version.values(record, ms) };
    const wasInDoubt = this.#isInDoubt;
    const isRepeat = this.#mustRepeat;
    this.#mustRepeat = false;
    const { accepted, refusal } = (extension && this.#commitExtended(values, text)) || this.#commit(values);
    this.#isInDoubt = wasInDoubt;
    // If its request fails, and in a hidden tab, Moodle sends a beacon and reports success whether or not it arrives.
    const wasHidden = document.hidden;
    if (!(await isReachable())) {
      this.#isInDoubt = true;
      throw new Error("no connection");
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
    if (refusal) {
      throw refusal;
    }
  }

  /**
   * @param {{ [name: string]: string }} values
   * @param {string} [extended] replaces the saved text among the values, if the platform accepts it
   */
  #commit(values, extended) {
    if (this.#isInDoubt) {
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

async function launch() {
  const platform = Platform.find();
  if (platform?.isFromHistory) {
    notice(RESTORED, "restored");
    return;
  }
  platform?.call("begin", "");
  const began = Date.now();
  const record = await Record.of(SITE);
  if (!platform) {
    notice("This page was not opened from a learning platform, so your results are not recorded.", "platform");
    show(record, { onChange() {} });
    return;
  }
  const resume = async (saved) => {
    const [standard, extension] = saved.split(" ");
    return (extension && (await record.resume(extension))) || record.resume(standard);
  };
  const saved = platform.newText();
  if (!(await resume(saved))) {
    notice("Your saved progress can't be read, so you are starting over. You keep your score until you improve on it.", "resume");
  }
  record.startFrom(platform.before);
  platform.startFrom(record, saved);
  if (!platform.givesCredit) {
    notice("Your learning platform opened this activity without credit, so what you do now may not change your grade.", "credit");
  }

  let isOver = false;
  let text = null;
  let retry;
  let wait = FIRST_RETRY_MS;
  /** Tells the platform; what it refuses is told to the learner, who can save her submission herself. */
  const attempt = async (act) => {
    try {
      await act();
      notice("", "platform");
    } catch (error) {
      const advice = `This page keeps trying. If this message stays or you were logged out, ${RESCUE}.`;
      notice(isOver ? "" : `The learning platform has not saved your latest work (${error.message}). ${advice}`, "platform");
    }
  };
  const commit = () => attempt(async () => {
    do {
      await platform.report(record, Date.now() - began, text);
    } while (platform.mustRepeat && !isOver);
  });
  let reporting = Promise.resolve();
  let isQueued = false;
  /** Commits once the outcome of the previous commit is known, and plans a retry if this one may be lost. */
  const report = () => {
    if (isQueued) {
      return;
    }
    isQueued = true;
    reporting = reporting.then(async () => {
      isQueued = false;
      clearTimeout(retry);
      if (isOver) {
        return;
      }
      await commit();
      if (platform.isInDoubt) {
        retry = setTimeout(() => {
          wait = Math.min(RETRY_FACTOR * wait, LONGEST_RETRY_MS);
          reportAgain();
        }, wait);
      } else {
        wait = FIRST_RETRY_MS;
      }
    });
  };
  const reportAgain = () => {
    if (platform.isInDoubt && !document.hidden) {
      report();
    }
  };
  let saving = Promise.resolve();
  const save = () => {
    saving = saving.then(async () => {
      if (isOver) {
        return;
      }
      // Another tab may have saved since, if the platform shares its values between them.
      await resume(platform.newText());
      const latest = await platform.textOf(record);
      if (isOver) {
        return;
      }
      notice(latest === null ? "The learning platform has no room for your progress. It records only your score." : "", "room");
      text = latest ?? text;
      report();
    });
    return saving;
  };
  const { student } = platform;
  const share = async () => {
    // Without an ID, the other tab may be another student's, and learns only that this one is open.
    const shared = student ? await record.text(Infinity) : "";
    if (!isOver) {
      tabs.share(shared);
    }
  };
  const tabs = new Tabs([student, ...record.named], {
    async onJoin(isRevised) {
      if (isRevised && student) {
        // This tab's score counts other exercises, and would replace the new tab's.
        await share();
        stop();
        page.remove();
        notice("This activity has been revised, and your work has moved to its newer tab. Close this tab.", "tabs");
        return;
      }
      // The new tab has committed the values that it started from.
      share();
      report();
    },
    async onText(shared, tab) {
      if (student) {
        await record.resume(shared, tab);
        await save();
      } else {
        stop();
        page.remove();
        notice("This activity is already open in another tab. Close this tab, and continue there.", "tabs");
      }
    },
  });
  const stop = () => {
    isOver = true;
    tabs.close();
  };
  report();
  const page = show(record, {
    student,
    name: platform.studentName,
    onChange() {
      save();
      if (student) {
        share();
      }
    },
  });
  addEventListener("online", reportAgain);
  document.addEventListener("visibilitychange", reportAgain);
  let hadUnsavedWork = false;
  addEventListener("pagehide", () => {
    // Ending the session commits too, so a tab with an older score must leave without it.
    const mayCommit = !isOver && !tabs.isBehind;
    hadUnsavedWork ||= platform.isInDoubt;
    stop();
    if (mayCommit) {
      commit();
      attempt(() => platform.call("end", ""));
    }
  });
  addEventListener("pageshow", ({ persisted }) => {
    if (persisted && hadUnsavedWork) {
      notice(`Your browser restored this page from its history, so it can't save your work. To keep it, ${RESCUE}.`, "restored");
    } else if (persisted) {
      page.remove();
      notice(RESTORED, "restored");
    }
  });
}

launch().catch((error) => notice(`This assignment can't start. ${error.message}`));
