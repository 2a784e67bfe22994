// A page that is being left sees its downloads fail, in a nested frame even before `pagehide`. It runs no more timers.

/** @returns {Promise<void>} settles only in a page that stays, so that only a real failure is reported */
export const unlessLeaving = () => new Promise((resolve) => setTimeout(resolve));
