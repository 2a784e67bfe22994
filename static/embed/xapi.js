// Replicarium with a learning record store: it sends xAPI statements to the endpoint that the launch parameters name
// (`endpoint`, `auth`, `actor`, `registration`, `activity_id`), and saves there where the learner is.

import { Backup } from "./backup.js";
import { SITE, notice, show } from "./launch.js";
import { Outbox } from "./outbox.js";
import { Record, duration } from "./record.js";
import { Tabs } from "./tabs.js";

const VERSION = "1.0.3";
const VERBS = "http://adlnet.gov/expapi/verbs/";
/** The store keeps documents of any size; this is far more than a course needs. */
const STATE_LIMIT = 256_000;
const NEEDED = ["endpoint", "auth", "actor", "activity_id"];
const TOO_LARGE = 413;
/** The store will never accept a request that it answered with one of these: invalid, forbidden, too large. */
const FINAL = [400, 403, TOO_LARGE];
/** The store has another state than the request expects, or wants to be told which one it expects. */
const CONFLICTS = [409, 412];
/** How often a save merges and tries again at once after a conflict. */
const MERGES_LIMIT = 3;
const TIMEOUT_SECONDS = 20;
const FIRST_RETRY_MS = 1_000;
const LONGEST_RETRY_MS = 60_000;

const rounded = (share) => Math.round(share * 10_000) / 10_000;

const failure = ({ status }) => Object.assign(new Error(`status ${status}`), { status, isFinal: FINAL.includes(status) });

/** Some platforms still send the actor of an early version, in which everything is a list. */
function actorOf(text) {
  const one = (value) => (Array.isArray(value) ? value[0] : value);
  const actor = Object.fromEntries(Object.entries(JSON.parse(text)).map(([name, value]) => [name, one(value)]));
  if (actor.account?.accountName) {
    actor.account = { homePage: actor.account.accountServiceHomePage, name: actor.account.accountName };
  }
  return actor;
}

/** What the platform says in the address, or a sentence about what is missing there. */
function parameters() {
  const given = new URLSearchParams(location.search);
  const missing = NEEDED.filter((name) => !given.get(name));
  if (missing.length) {
    throw new Error(`The launch URL is missing ${missing.join(", ")}. Open the assignment from your learning platform.`);
  }
  let actor;
  try {
    actor = actorOf(given.get("actor"));
  } catch {
    throw new Error("The “actor” in the launch URL is not valid JSON.");
  }
  return {
    endpoint: given.get("endpoint").replace(/\/*$/, "/"),
    auth: given.get("auth"),
    actor,
    registration: given.get("registration") ?? undefined,
    activity: given.get("activity_id"),
  };
}

async function launch() {
  const { endpoint, auth, actor, registration, activity } = parameters();
  const headers = { Authorization: auth, "X-Experience-API-Version": VERSION };
  let began = Date.now();
  const record = await Record.of(SITE);
  const student = actor.account ? `${actor.account.homePage} ${actor.account.name}` : actor.mbox ?? actor.mbox_sha1sum ?? actor.openid;
  // It holds only what the store lacks, so that it doesn't undo a teacher's deletion of the state.
  const backup = new Backup(student);
  const scope = JSON.stringify([endpoint, activity, registration]);

  async function ask(path, query, options = {}) {
    const address = `${endpoint}${path}?${new URLSearchParams(query)}`;
    const signal = AbortSignal.timeout(TIMEOUT_SECONDS * 1_000);
    return fetch(address, { ...options, signal, headers: { ...headers, ...options.headers } }).catch((error) => {
      throw signal.aborted ? Object.assign(new Error(`no answer within ${TIMEOUT_SECONDS} s`), { isTimeout: true }) : error;
    });
  }

  const place = { activityId: activity, agent: JSON.stringify(actor), stateId: "replicarium", ...(registration && { registration }) };
  /** The state that this page read or wrote last. */
  let known = null;
  /** The header with which a save replaces only the state that was loaded last. */
  let precondition = {};
  /** Whether the store has asked for such a header. */
  let demandsPrecondition = false;
  /** Adds what the store has now to the record, so that saving loses nothing of another tab or computer. */
  async function load() {
    const answer = await ask("activities/state", place, { cache: "no-store" });
    if (answer.ok) {
      const text = await answer.text();
      if (text !== known && !(await record.resume(text))) {
        record.keepUnreadable(text);
      }
      known = text;
      // Some stores hide their ETag from pages of other origins.
      const tag = answer.headers.get("ETag") ?? (demandsPrecondition && "*");
      precondition = tag ? { "If-Match": tag } : {};
    } else if (answer.status === 404) {
      precondition = { "If-None-Match": "*" };
    } else {
      throw failure(answer);
    }
  }

  /** Some stores don't let pages of other origins send a precondition, which the browser reports like a lost connection. */
  let allowsPrecondition = true;
  async function putState(text) {
    const put = (more) => ask("activities/state", place, { method: "PUT", body: text, headers: { "Content-Type": "text/plain", ...more } });
    if (allowsPrecondition) {
      try {
        return await put(precondition);
      } catch (error) {
        if (error.isTimeout) {
          throw error;
        }
        // If the connection was lost instead, this fails too, or merges what was saved in the meantime.
        const before = known;
        await load();
        if (known !== before || demandsPrecondition) {
          throw new Error("no connection");
        }
        allowsPrecondition = false;
      }
    }
    return put({});
  }

  let rejected = 0;

  const outbox = new Outbox(`replicarium-outbox ${endpoint} ${JSON.stringify(actor)} ${registration ?? ""}`, {
    async deliver(statement, isLast) {
      const put = (content) => ask("statements", { statementId: statement.id }, {
        method: "PUT", body: JSON.stringify(content), keepalive: isLast, headers: { "Content-Type": "application/json" },
      });
      let answer = await put(statement);
      if (answer.status === TOO_LARGE && statement.result?.extensions) {
        answer = await put({ ...statement, result: { ...statement.result, extensions: undefined } });
        if (answer.ok) {
          notice("The record store has your score but not your submission, which is too large. Save it and send it to your teacher.", "size");
        }
      }
      if (FINAL.includes(answer.status)) {
        rejected += 1;
        const what = rejected === 1 ? "1 update" : `${rejected} updates`;
        notice(`Your school's record store rejected ${what} (status ${answer.status}). Save your submission and send it to your teacher.`, "rejected");
        return;
      }
      // A conflict says that the store has it: an earlier answer got lost on the way.
      if (!answer.ok && answer.status !== 409) {
        throw failure(answer);
      }
    },
    onWaiting(count, because) {
      const what = count === 1 ? "1 update has" : `${count} updates have`;
      notice(count ? `${what} not reached your school's record store yet (${because}). This browser will keep trying.` : "", "waiting");
    },
  });

  /** Says what the learner did, of the whole assignment or of one exercise in it. */
  function say(verb, { exercise, title, result } = {}, isLast = false) {
    const isPart = exercise !== undefined && record.exercises.length > 1;
    const name = title && { name: { en: title } };
    outbox.add({
      id: outbox.newId(),
      timestamp: new Date().toISOString(),
      actor,
      verb: { id: VERBS + verb, display: { en: verb } },
      object: {
        objectType: "Activity",
        id: isPart ? `${activity}/${exercise}` : activity,
        definition: { type: "http://adlnet.gov/expapi/activities/assessment", ...name },
      },
      ...(result && { result }),
      context: {
        platform: "Replicarium",
        ...(registration && { registration }),
        ...(isPart && { contextActivities: { parent: [{ objectType: "Activity", id: activity }] } }),
      },
    }, isLast);
  }

  const whole = () => ({
    score: { scaled: rounded(record.score) },
    success: record.hasPassed,
    completion: record.isComplete,
    duration: duration(Date.now() - began),
  });

  let stateLimit = STATE_LIMIT;
  /** Stores the record, in shorter and shorter forms while the store finds it too large. */
  async function store() {
    for (let text = await record.text(stateLimit); text !== null; text = await record.text(stateLimit)) {
      const answer = await putState(text);
      if (answer.ok) {
        known = text;
        return;
      }
      if (answer.status !== TOO_LARGE) {
        throw failure(answer);
      }
      stateLimit = text.length - 1;
    }
    throw failure({ status: TOO_LARGE });
  }

  async function mergeAndStore(merges = 0) {
    const before = known;
    await load();
    if (record.hasUnreadable) {
      return;
    }
    if (merges > 0 && known === before && "If-Match" in precondition) {
      // Nobody else has saved, so the store doesn't recognize its ETag. A compressing proxy changes it.
      precondition = { "If-Match": "*" };
    }
    try {
      await store();
    } catch (error) {
      if (!CONFLICTS.includes(error.status) || merges === MERGES_LIMIT) {
        throw error;
      }
      demandsPrecondition = true;
      allowsPrecondition = true;
      await mergeAndStore(merges + 1);
    }
  }

  let saving = Promise.resolve();
  let retry;
  let wait = FIRST_RETRY_MS;
  let lastBackup;
  function save() {
    const ownBackup = backup.save(record, scope);
    lastBackup = ownBackup;
    saving = saving.then(async () => {
      clearTimeout(retry);
      try {
        await mergeAndStore();
        if (ownBackup === lastBackup && stateLimit === STATE_LIMIT && !record.hasUnreadable) {
          backup.clear();
        }
        wait = FIRST_RETRY_MS;
        notice("", "state");
      } catch (error) {
        const kept = backup.isWorking && "This browser keeps it, and sends it again at your next visit.";
        if (error.isFinal) {
          notice(`Your school's record store refused to save your progress (${error.message}). ${kept || "You will lose your place when you leave."}`, "state");
        } else {
          notice(`Your progress is not saved yet (${error.message}). This page keeps trying. ${kept || "Keep it open."}`, "state");
          retry = setTimeout(() => {
            wait = Math.min(2 * wait, LONGEST_RETRY_MS);
            save();
          }, wait);
        }
      }
    });
  }

  notice("Loading your saved progress…", "state");
  await load().then(
    () => notice("", "state"),
    (error) => notice(`Your saved progress could not be loaded (${error.message}). You can start anyway without overwriting it.`, "state"),
  );
  await backup.restore(record, [scope]);
  say("initialized");
  /** The score in the last `completed`, which is sent again when a later try raises it. */
  let completedWith;
  function complete(isLast) {
    if (completedWith === undefined) {
      // The first report is of earlier visits.
      completedWith = record.isComplete ? record.score : null;
    } else if (record.isComplete && record.exercises.length > 1 && record.score !== completedWith) {
      completedWith = record.score;
      say("completed", { result: whole() }, isLast);
    }
  }
  const share = async () => tabs.share(await record.text(Infinity));
  const tabs = new Tabs([endpoint, student, activity, registration], {
    onJoin: share,
    async onText(text, tab) {
      await record.resume(text, tab);
      // The tab in which the work was done has reported it.
      if (completedWith !== undefined && record.isComplete) {
        completedWith = record.score;
      }
    },
  });
  show(record, {
    student,
    name: actor.name,
    onChange() {
      save();
      share();
      complete(false);
    },
    onResult({ exercise, title, score, maximum, passed, submission, tries, streak }) {
      if (!record.exercises.includes(exercise)) {
        return;
      }
      const result = {
        score: { scaled: maximum ? rounded(score / maximum) : 0, raw: score, min: 0, max: maximum },
        success: passed,
        completion: record.isDone(exercise),
        duration: duration(Date.now() - began),
        // With it anybody can grade the attempt again.
        extensions: { ...(submission && { "urn:replicarium:submission": submission }), "urn:replicarium:tries": tries },
      };
      if (!passed && streak?.length > 0) {
        // A right answer in an incomplete streak has neither passed nor failed.
        say("answered", { exercise, title, result: { ...result, score: undefined, success: undefined } });
      } else {
        say(passed ? "passed" : "failed", { exercise, title, result });
      }
    },
  });
  addEventListener("pagehide", () => {
    complete(true);
    say("terminated", { result: { duration: duration(Date.now() - began) } }, true);
  });
  addEventListener("pageshow", ({ persisted }) => {
    if (persisted) {
      began = Date.now();
      say("initialized");
      save();
    }
  });
}

launch().catch((error) => notice(`This assignment can't start. ${error.message}`));
