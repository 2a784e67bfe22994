// Replicarium as a JSInput problem of Open edX. The platform calls `getGrade`, `getState` and `setState` in this window, or
// asks for them by messages in the form of the library JSChannel if the page comes from another origin. It calls as soon
// as the frame is there, and gives up after a second: so this is no module, and waits for none.

(() => {
  const SCOPE = "JSInput::";
  const STATE_LIMIT = 60_000;
  /** How long a `setState` may trail the request that overtook it, in milliseconds. */
  const OVERTAKEN_MS = 250;
  /** How long a request waits for the page to work out a grade, in milliseconds. */
  const PATIENCE_MS = 20_000;
  let state = "";
  let record = null;
  let page = null;
  let tabs = null;
  /** Counts how often the assignment was begun: what belongs to an earlier time means nothing any more. */
  let beginnings = 0;
  /** Settles when the record has read the last state that the platform gave. */
  let starting;
  /** Settles with the first report of the page that shows this record. */
  let reported;
  /** Settles when `state` holds every change so far. */
  let saving = Promise.resolve();
  /** Whether the platform gave a state that the record has not read yet. */
  let isRestoring = false;

  const scripts = Promise.all([import("./launch.js"), import("./record.js"), import("./tabs.js"), import("./backup.js")]);

  /** Shows the assignment from the present state on. */
  async function begin() {
    beginnings += 1;
    const [from, present] = [state, beginnings];
    const [{ SITE, notice, show }, { Record }, { Tabs }, { Backup }] = await scripts;
    const next = await Record.of(SITE, { keepsAnswers: true });
    if (!(await next.resume(from))) {
      next.keepUnreadable(from);
    }
    if (present !== beginnings) {
      return;
    }
    page?.remove();
    tabs?.close();
    record = next;
    isRestoring = false;
    // Open edX stores the state only on Submit. A reset gives a new ID, so the backup doesn't undo it.
    const backup = new Backup(record.anonymousId);
    const scope = location.pathname;
    const save = () => {
      backup.save(next, scope);
      saving = saving.then(async () => {
        const text = await next.text(STATE_LIMIT);
        if (present === beginnings && text !== null && !next.hasUnreadable) {
          state = text;
        }
      }).catch((error) => notice(`Your progress could not be saved (${error.message}).`, "save"));
      return saving;
    };
    const share = () => save().then(() => present === beginnings && tabs.share(state));
    tabs = new Tabs([record.anonymousId], {
      onJoin: share,
      onText: (text, tab) => next.resume(text, tab).then(save),
    });
    let onReport;
    reported = new Promise((resolve) => { onReport = resolve; });
    // Until the page has reported, the grade must be that of the platform's state, which has its submissions.
    reported.then(() => backup.restore(next, [scope]));
    page = show(record, {
      student: record.anonymousId,
      isAnonymous: true,
      onChange() {
        onReport();
        share();
      },
    });
  }

  const calls = {
    /** What the problem's Python gets: how well all is solved from 0 to 1, and each submission, to be graded again. */
    getGrade() {
      if (isRestoring || record?.hasSummary === false) {
        // A score of 0 would replace the student's grade. Open edX shows an error of this name, and cancels the submit.
        throw Object.assign(new Error("Your saved work is still loading. Submit again in a moment."), { name: "Waitfor Exception" });
      }
      return JSON.stringify({
        score: record?.score ?? 0,
        complete: record?.isComplete ?? false,
        passed: record?.hasPassed ?? false,
        tries: record?.tries ?? {},
        submissions: record?.submissions ?? [],
      });
    },
    getState: () => state,
    setState(text) {
      if (typeof text === "string" && text !== state) {
        state = text;
        isRestoring = true;
        start();
      }
    },
  };

  function start() {
    starting = begin().catch((error) => { document.getElementById("notice").textContent = `This assignment can't start. ${error.message}`; });
  }

  /** Waits until the record has the restored state, and `state` has the latest change. */
  async function settled() {
    // JSChannel sends the calls that waited for its handshake in reverse order, so `getGrade` can come before `setState`.
    await new Promise((resolve) => setTimeout(resolve, beginnings > 1 ? 0 : OVERTAKEN_MS));
    for (let awaited; awaited !== starting;) {
      awaited = starting;
      await awaited;
    }
    if (record?.hasSummary === false) {
      await Promise.race([reported, new Promise((resolve) => setTimeout(resolve, PATIENCE_MS))]);
    }
    await saving;
  }

  async function hear({ source, origin, data }) {
    if (source !== parent || typeof data !== "string" || !data.includes(SCOPE)) {
      return;
    }
    let message;
    try {
      message = JSON.parse(data);
    } catch {
      return;
    }
    const answer = (content) => parent.postMessage(JSON.stringify(content), origin);
    const name = String(message.method).slice(SCOPE.length);
    if (name === "__ready") {
      // Two versions of the library are in use, which greet differently.
      const params = message.params === "ping" ? "pong" : { type: "publish-reply", publish: [] };
      if (message.params === "ping" || message.params?.type === "publish-request") {
        answer({ method: message.method, params });
      }
    } else if (Object.hasOwn(calls, name)) {
      if (name !== "setState") {
        await settled();
      }
      try {
        // The platform decodes what it gets as if it were part of an address.
        answer({ id: message.id, result: encodeURI(calls[name](message.params) ?? "") });
      } catch (error) {
        answer({ id: message.id, error: error.name, message: error.message });
      }
    }
  }

  Object.assign(window, calls);
  addEventListener("message", hear);
  // A platform that was there before this script has greeted in vain, and waits.
  parent.postMessage(JSON.stringify({ method: `${SCOPE}__ready`, params: { type: "publish-reply", publish: [] } }), "*");
  start();
})();
