// Runs before the page's own scripts, and tells a test when the page has finished its work.
//
// The page splits its work over timers without a delay and messages to itself (slices). A fast machine needs one turn
// where a slow one needs many, so a test that looks in between sees either of two pages.
(() => {
  const real = {
    setTimeout: setTimeout.bind(window),
    clearTimeout: clearTimeout.bind(window),
    requestAnimationFrame: requestAnimationFrame.bind(window),
    now: performance.now.bind(performance),
    attachShadow: Element.prototype.attachShadow,
  };
  const nextTask = () => new Promise((resolve) => real.setTimeout(resolve));
  const nextFrame = () => new Promise(real.requestAnimationFrame).then(nextTask);

  /** The pending timers. @type {Map<number, { delay: number, fire: () => void }>} */
  const timers = new Map();
  window.setTimeout = (callback, delay = 0, ...parameters) => {
    const fire = () => {
      window.clearTimeout(id);
      callback(...parameters);
    };
    const id = real.setTimeout(fire, delay);
    timers.set(id, { delay, fire });
    return id;
  };
  window.clearTimeout = (id) => {
    timers.delete(id);
    real.clearTimeout(id);
  };

  let pendingSlices = 0;
  /** The slices that wait for `step`, once a test holds them. @type {(() => void)[] | undefined} */
  let heldSlices;
  window.MessageChannel = class extends MessageChannel {
    constructor() {
      super();
      const post = this.port2.postMessage.bind(this.port2);
      this.port1.addEventListener("message", () => (pendingSlices -= 1));
      this.port2.postMessage = (message) => {
        const send = () => {
          pendingSlices += 1;
          post(message);
        };
        return heldSlices ? heldSlices.push(send) : send();
      };
    }
  };

  /** While this is above zero the page gets no frames, and so its simulation stands still. */
  let frameHolds = 0;
  // Drawing a running cluster without a GPU takes a whole core at 60 frames a second. The page keeps its speed at 15.
  const SHORTEST_FRAME_MS = 60;
  let lastFrame = -Infinity;
  /** The callback of each request for a frame. @type {Map<number, FrameRequestCallback>} */
  const frames = new Map();
  let frameRequests = 0;
  let isFrameComing = false;
  // A pending request makes the browser prepare every frame, so it is asked only when one is due.
  function awaitFrame(delayMs) {
    isFrameComing = true;
    real.setTimeout(() => real.requestAnimationFrame(deliverFrame), delayMs);
  }
  function deliverFrame(time) {
    if (frameHolds > 0) {
      return awaitFrame(SHORTEST_FRAME_MS);
    }
    [isFrameComing, lastFrame] = [false, time];
    for (const [id, callback] of [...frames]) {
      try {
        if (frames.delete(id)) {
          callback(time);
        }
      } catch (error) {
        reportError(error);
      }
    }
  }
  window.requestAnimationFrame = (callback) => {
    frames.set(++frameRequests, callback);
    if (!isFrameComing) {
      awaitFrame(Math.max(0, lastFrame + SHORTEST_FRAME_MS - real.now()));
    }
    return frameRequests;
  };
  window.cancelAnimationFrame = (id) => void frames.delete(id);

  let resizes = 0;
  addEventListener("resize", () => (resizes += 1));
  window.ResizeObserver = class extends ResizeObserver {
    constructor(callback) {
      super((...parameters) => {
        resizes += 1;
        callback(...parameters);
      });
    }
  };

  /** The document doesn't list the animations of its shadow trees. @type {(Document | ShadowRoot)[]} */
  const roots = [document];
  Element.prototype.attachShadow = function (options) {
    const root = real.attachShadow.call(this, options);
    roots.push(root);
    return root;
  };
  // An animation that follows the scroll position has no end.
  const animations = () =>
    roots.flatMap((root) => root.getAnimations()).filter((one) => one.timeline === document.timeline && one.playState !== "finished");

  const isBusy = (delayMs) => pendingSlices > 0 || [...timers.values()].some(({ delay }) => delay <= delayMs);

  async function withoutFrames(action) {
    frameHolds += 1;
    try {
      return await action();
    } finally {
      frameHolds -= 1;
    }
  }

  /** Waits until no slice is pending, and no timer of up to this delay. */
  const idle = (delayMs = 0) =>
    withoutFrames(async () => {
      while (isBusy(delayMs)) {
        await nextTask();
      }
    });

  /** Waits until the layout and the colours are final, and keeps them so while `inspect` runs. */
  const settled = (inspect = () => {}) =>
    withoutFrames(async () => {
      // A new size is observed in the next frame, and the response to it may change another size.
      for (let before; before !== resizes || isBusy(0) || animations().length > 0; await nextFrame()) {
        before = resizes;
        await idle();
        animations().forEach((animation) => animation.finish());
      }
      return inspect();
    });

  window.probe = {
    idle,
    settled,
    /** Fires the pending timers of this delay now. */
    expire: (delayMs) => [...timers.values()].filter(({ delay }) => delay === delayMs).forEach(({ fire }) => fire()),
    awaitsFrame: () => frames.size > 0,
    /** From now on long work advances only by `step`, so that no machine finishes it before the test has looked. */
    holdSlices: () => void (heldSlices ??= []),
    step: () => heldSlices.splice(0).forEach((send) => send()),
    releaseSlices() {
      this.step();
      heldSlices = undefined;
    },
  };
})();
