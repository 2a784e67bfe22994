// The build appends this to wasm-bindgen's glue, and calls it from each method of `Cluster`.

/** The index that `Array.from` would pass next, by method. @type {Map<string, number>} */
const nextIndexes = new Map();

/**
 * Whether the arguments are those that a callback gets without asking for them.
 * @param {string} method
 * @param {any[]} values
 */
function isCallback(method, values) {
  const [value, key, collection] = values;
  switch (values.length) {
    case 1:
      // An event, or the context of a test's hook.
      return Object(value) === value && !(Symbol.iterator in value) && value.constructor?.name !== "Object";
    case 2:
      // `Array.from` counts up from 0.
      if (key !== 0 && key !== (nextIndexes.get(method) ?? 0)) {
        return false;
      }
      nextIndexes.set(method, key + 1);
      return true;
    case 3:
      // `forEach`, `map` and the like.
      return Object(collection) === collection && (collection[key] === value || collection.has?.(key) === true);
    default:
      return false;
  }
}

/**
 * Refuses an argument that the method would ignore.
 * @param {string} method
 * @param {number} count the number of its parameters
 * @param {IArguments} given
 */
export function checkArguments(method, count, given) {
  const values = Array.from(given);
  if (values.slice(count).some((value) => value !== undefined && value !== null) && !isCallback(method, values)) {
    throw new Error(`${method} takes ${count || "no"} argument${count === 1 ? "" : "s"}, but got ${values.length}`);
  }
}
