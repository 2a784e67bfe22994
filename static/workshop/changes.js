// Says how a handler has changed a server's state.

const VALUE_CHARACTERS = 60;
/** More changes than this would crowd out what the handler sends and stores. */
const VALUES_LIMIT = 3;

/** @typedef {{ path: string, value: unknown }} Difference */

/**
 * @param {unknown} value
 * @returns {value is Record<string, unknown>}
 */
const isObject = (value) => typeof value === "object" && value !== null && !Array.isArray(value);

/** A key such as "constructor" must not find what every object inherits. @type {(object: Record<string, unknown>, key: string) => unknown} */
const own = (object, key) => (Object.hasOwn(object, key) ? object[key] : undefined);

/** @type {(path: string, key: string) => string} */
const below = (path, key) => (/^[a-z_]\w*$/i.test(key) ? `${path}${path && "."}${key}` : `${path || "state"}[${JSON.stringify(key)}]`);

/**
 * @param {unknown} before
 * @param {unknown} after
 * @param {string[]} keys the path from the state to these values
 * @param {Difference[]} found
 * @returns {Difference[]}
 */
function differences(before, after, keys = [], found = []) {
  if (isObject(before) && isObject(after)) {
    for (const key of Object.keys(after)) {
      if (before[key] !== after[key]) {
        differences(own(before, key), after[key], [...keys, key], found);
      }
    }
    for (const key of Object.keys(before)) {
      if (!Object.hasOwn(after, key)) {
        differences(before[key], undefined, [...keys, key], found);
      }
    }
  } else if (JSON.stringify(after) !== JSON.stringify(before)) {
    found.push({ path: keys.reduce(below, ""), value: after });
  }
  return found;
}

/** @type {(difference: Difference) => string} */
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
  const all = differences(before, after);
  /** @type {(some: typeof all, text: string) => string} */
  const line = (some, text) => `changed\t${Number(some.some(({ value }) => typeof value !== "number"))}\t${text}`;
  if (all.length <= VALUES_LIMIT) {
    return all.map((one) => line([one], clause(one)));
  }
  const fields = new Set(all.map(({ path }) => /^(state\[".*?"\]|\w+)/.exec(path)?.[0]));
  return [line(all, `changes ${all.length} values (in ${[...fields].slice(0, 2 * VALUES_LIMIT).join(", ")}${fields.size > 2 * VALUES_LIMIT ? ", …" : ""})`)];
}
