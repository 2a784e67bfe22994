// The build appends this to wasm-bindgen's glue, and calls it from each method of `Cluster`.

/**
 * @typedef {object} CheckedCluster
 * @property {() => string[]} servers
 * @property {() => { ledger(): { rows: { file: string }[] }, backups(): { name: string }[], free(): void }} session
 */

/** Any further text would be a second command, zone or design. */
const TAKES_ANY_TEXT = ["new Cluster", "apply", "start", "addServer", "addServerToTier", "zoneOutage", "zoneReturn"];
const TAKES_ONE_FILE = [
  "delete", "startDelete", "rot", "read", "readBytes", "readFrom", "startRead", "startReadBytes", "restore",
  "restoreFrom", "backUpTo",
];
const USES_BACKUP = ["backUp", "backUpTo", "restore", "restoreFrom"];
const BACKUP_HINT = '; use backUpTo(backup), restoreFrom(backup, file), or apply("restore file a from vault to 2 s")';
const CALL_HINT = "; for another client, use callAs(client, service) or startCallAs(client, service)";
const NODE_NAME = /^([SC]\d+|client \d+|coordinator( \d+)?)$/i;
const OTHER_ENCODING_OR_UNIT = /^(hex|base64(url)?|utf-?16le|s|seconds?|min|minutes?)$/;

/**
 * @param {CheckedCluster} cluster
 * @param {string} name
 */
function hasFile(cluster, name) {
  const session = cluster.session();
  const { rows } = session.ledger();
  session.free();
  return rows.some((row) => row.file === name);
}

/**
 * @param {CheckedCluster} cluster
 * @param {any} extra
 */
function isBackupOrTime(cluster, extra) {
  const session = cluster.session();
  const backups = session.backups();
  session.free();
  const isTime = typeof extra === "number" || (typeof extra === "string" && /^[\d.]+ ?[a-zµ]{0,3}$/.test(extra));
  return isTime || (backups.length > 1 && backups.some((backup) => backup.name === extra));
}

/**
 * Whether an extra argument asks for something that the method won't do.
 * @param {CheckedCluster} cluster
 * @param {string} method
 * @param {any} extra
 * @returns {boolean}
 */
function changesMeaning(cluster, method, extra) {
  if (Array.isArray(extra) || extra instanceof Set) {
    return [...extra].some((item) => changesMeaning(cluster, method, item));
  }
  if (extra?.constructor?.name === "Object") {
    const options = Object.keys(extra).filter((name) => name !== "encoding" && name !== "message");
    return options.length > 0 || OTHER_ENCODING_OR_UNIT.test(extra.encoding);
  }
  if (USES_BACKUP.includes(method) && isBackupOrTime(cluster, extra)) {
    return true;
  }
  if (typeof extra !== "string") {
    return false;
  }
  if (TAKES_ANY_TEXT.includes(method) || OTHER_ENCODING_OR_UNIT.test(extra) || NODE_NAME.test(extra)) {
    return true;
  }
  return cluster.servers().includes(extra) || (TAKES_ONE_FILE.includes(method) && hasFile(cluster, extra));
}

/**
 * Whether `forEach`, `map` or the like has passed its collection.
 * @param {any[]} values
 */
function isIteration([value, key, collection]) {
  return Object(collection) === collection && (collection[key] === value || collection.has?.(key) === true);
}

/**
 * Whether the second side of a partition only spells out the remaining servers.
 * @param {CheckedCluster} cluster
 * @param {any[]} sides
 */
function isTwoWaySplit(cluster, sides) {
  if (sides.length !== 2 || !sides.every(Array.isArray)) {
    return false;
  }
  return cluster.servers().every((server) => sides[0].includes(server) !== sides[1].includes(server));
}

/** @param {string} method */
function hintFor(method) {
  if (method === "call" || method === "startCall") {
    return CALL_HINT;
  }
  return USES_BACKUP.includes(method) ? BACKUP_HINT : "";
}

/**
 * Refuses an extra argument if ignoring it would change what the call means.
 * @param {CheckedCluster} cluster
 * @param {string} method
 * @param {number} count the number of its parameters
 * @param {IArguments} given
 */
export function checkArguments(cluster, method, count, given) {
  const values = Array.from(given);
  if (isIteration(values) || (method === "partition" && isTwoWaySplit(cluster, values))) {
    return;
  }
  if (values.slice(count).some((extra) => changesMeaning(cluster, method, extra))) {
    const hint = hintFor(method);
    const reason = `${method} takes ${count || "no"} argument${count === 1 ? "" : "s"}, but got ${values.length}${hint}`;
    throw Object.assign(new Error(reason), { name: "ClusterError", kind: "invalid", reason, link: undefined, values: [] });
  }
}
