// Says how a handler has changed a server's state.

const VALUE_CHARACTERS = 60;
/** More changes than this would crowd out what the handler sends and stores. */
const VALUES_LIMIT = 3;

/** @type {(value: unknown) => value is Record<string, unknown>} */
const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);

/**
 * @param {unknown} before
 * @param {unknown} after
 * @param {string} path
 * @returns {{ path: string, value: unknown }[]}
 */
function differences(before, after, path) {
  if (isObject(before) && isObject(after)) {
    const keys = [...new Set([...Object.keys(after), ...Object.keys(before)])];
    /** @type {(key: string) => string} */
    const below = (key) => (/^[a-z_]\w*$/i.test(key) ? `${path}${path && "."}${key}` : `${path || "state"}[${JSON.stringify(key)}]`);
    return keys.flatMap((key) => differences(before[key], after[key], below(key)));
  }
  return JSON.stringify(after) === JSON.stringify(before) ? [] : [{ path, value: after }];
}

/** @type {(difference: { path: string, value: unknown }) => string} */
function clause({ path, value }) {
  if (value === undefined) {
    return `deletes ${path}`;
  }
  const letters = [...JSON.stringify(value).replace(/^(-?\d+\.\d{3})\d+$/, "$1…")];
  return `sets ${path} to ${letters.slice(0, VALUE_CHARACTERS).join("")}${letters.length > VALUE_CHARACTERS ? "…" : ""}`;
}

/**
 * @param {unknown} before
 * @param {unknown} after
 * @returns {string[]} lines for the engine; counters and clocks have the weight 0
 */
export function changes(before, after) {
  const all = differences(before, after, "");
  /** @type {(some: typeof all, text: string) => string} */
  const line = (some, text) => `changed\t${Number(some.some(({ value }) => typeof value !== "number"))}\t${text}`;
  if (all.length <= VALUES_LIMIT) {
    return all.map((one) => line([one], clause(one)));
  }
  const fields = new Set(all.map(({ path }) => /^(state\[".*?"\]|\w+)/.exec(path)?.[0]));
  return [line(all, `changes ${all.length} values (in ${[...fields].slice(0, 2 * VALUES_LIMIT).join(", ")}${fields.size > 2 * VALUES_LIMIT ? ", …" : ""})`)];
}
