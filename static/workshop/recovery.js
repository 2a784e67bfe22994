// After a panic of the worker or the figure, the message takes the figure's place. The editor keeps working.

import { byId } from "./elements.js";
import { panicMessage } from "./panic-message.js";

const STARTED_OVER = "started over";

function startOver() {
  history.replaceState(STARTED_OVER, "");
  location.reload();
}

export function showPanic() {
  const advice = "Reload to run your code again. If it stops again, start over, which opens your code without running it.";
  byId("figure").replaceChildren(panicMessage(advice, { Reload: () => location.reload(), "Start over": startOver }));
}

/** @returns {boolean} whether "Start over" has loaded this page; true only once */
export function takeStartOver() {
  const hasStartedOver = history.state === STARTED_OVER;
  history.replaceState(null, "");
  return hasStartedOver;
}
