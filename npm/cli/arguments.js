import { parseArgs } from "node:util";
import { UserError } from "./errors.js";

/**
 * @typedef {import("./course.js").Course} Course
 * @typedef {{ command: "help" }
 *   | { command: "wasm", args: string[] }
 *   | { command: "serve", port?: number, open: boolean, course?: Course }
 *   | { command: "site", directory: string, course?: Course }} Request
 */

const OPTIONS = /** @type {const} */ ({
  port: { type: "string" },
  "no-open": { type: "boolean" },
  course: { type: "string" },
  "no-lint": { type: "boolean" },
  help: { type: "boolean", short: "h" },
  version: { type: "boolean", short: "V" },
});

/**
 * @param {string[]} args the words after the program's name
 * @returns {Request}
 */
export function parse(args) {
  // Node's strict mode has messages for programmers, so the options are validated below.
  const { values, positionals, tokens } = parseArgs({ args, options: OPTIONS, strict: false, tokens: true });
  const [command, ...operands] = positionals;
  const topic = command === "help" ? operands[0] : command;
  if (topic !== "serve" && topic !== "site") {
    return { command: "wasm", args: args.length === 0 ? ["--help"] : args };
  }
  if (values.help || command === "help") {
    return { command: "help" };
  }
  if (values.version) {
    return { command: "wasm", args: ["--version"] };
  }
  const allowed = ["course", "no-lint", ...(command === "serve" ? ["port", "no-open"] : [])];
  for (const token of tokens) {
    if (token.kind === "option" && !allowed.includes(token.name)) {
      throw new UserError(`\`${command}\` has no option \`${token.rawName}\`. See \`replicarium ${command} --help\`.`);
    }
  }
  const course = courseOption(values.course, values["no-lint"]);
  return command === "serve" ? serveRequest(operands, values.port, values["no-open"], course) : siteRequest(operands, course);
}

/**
 * @param {string | boolean | undefined} folder
 * @param {string | boolean | undefined} noLint
 * @returns {Course | undefined}
 */
function courseOption(folder, noLint) {
  if (typeof noLint === "string" || (noLint && folder === undefined)) {
    throw new UserError("`--no-lint` takes no value, and needs `--course FOLDER`.");
  }
  if (typeof folder === "boolean" || folder === "") {
    throw new UserError("`--course` needs the course's folder. For example: `--course my-course`.");
  }
  return folder === undefined ? undefined : { folder, lint: !noLint };
}

/**
 * @param {string[]} operands
 * @param {string | boolean | undefined} port
 * @param {string | boolean | undefined} noOpen
 * @param {Course} [course]
 * @returns {Request}
 */
function serveRequest(operands, port, noOpen, course) {
  if (port !== undefined && (typeof port !== "string" || !/^\d+$/.test(port) || Number(port) > 65535)) {
    const given = typeof port === "string" ? `, not \`${port}\`` : "";
    throw new UserError(`\`--port\` needs a number from 0 to 65535${given}. For example: \`--port 8000\`.`);
  }
  if (typeof noOpen === "string") {
    throw new UserError("`--no-open` takes no value. Leave the option out to open the browser.");
  }
  if (operands.length > 0) {
    throw new UserError(
      `\`serve\` takes no argument, but got \`${operands[0]}\`. To choose a port, use \`--port PORT\`.`,
    );
  }
  return { command: "serve", port: port === undefined ? undefined : Number(port), open: !noOpen, course };
}

/**
 * @param {string[]} operands
 * @param {Course} [course]
 * @returns {Request}
 */
function siteRequest([directory, ...rest], course) {
  if (!directory) {
    throw new UserError("`site` needs the folder to write to. For example: `replicarium site public`.");
  }
  if (rest.length > 0) {
    throw new UserError(`\`site\` takes one folder, but also got \`${rest[0]}\`. Put a name with spaces in quotes, and \`--course\` before a course.`);
  }
  return { command: "site", directory, course };
}
