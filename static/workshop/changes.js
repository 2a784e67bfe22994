// Says how a handler has changed a server's state.

const VALUE_CHARACTERS = 60;

/** @type {(value: unknown) => value is Record<string, unknown>} */
const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);

/**
 * @param {unknown} before
 * @param {unknown} after
 * @param {string} path
 * @returns {string[]} a line for each change; counters and clocks have the weight 0
 */
export function changes(before, after, path = "") {
  if (isObject(before) && isObject(after)) {
    const keys = [...new Set([...Object.keys(after), ...Object.keys(before)])];
    /** @type {(key: string) => string} */
    const below = (key) => (/^[a-z_]\w*$/i.test(key) ? `${path}${path && "."}${key}` : `${path || "state"}[${JSON.stringify(key)}]`);
    return keys.flatMap((key) => changes(before[key], after[key], below(key)));
  }
  const text = JSON.stringify(after);
  if (text === JSON.stringify(before)) {
    return [];
  }
  if (text === undefined) {
    return [`changed\t1\tdeletes ${path}`];
  }
  const shown = text.length > VALUE_CHARACTERS ? `${[...text].slice(0, VALUE_CHARACTERS).join("")}…` : text;
  return [`changed\t${typeof after === "number" ? 0 : 1}\tsets ${path} to ${shown}`];
}
