import { parseArgs } from "node:util";
import { UserError } from "./errors.js";
import { RUST_COMMANDS, RUST_INSTALLATION, SIMULATION_USAGE, WASM_COMMANDS } from "./help.js";

/**
 * @typedef {{ command: "help" }
 *   | { command: "version" }
 *   | { command: "wasm" | "simulate", args: string[] }
 *   | { command: "serve", port?: number, open: boolean }
 *   | { command: "site", directory: string }} Request
 */

const OPTIONS = /** @type {const} */ ({
  port: { type: "string" },
  "no-open": { type: "boolean" },
  help: { type: "boolean", short: "h" },
  version: { type: "boolean", short: "V" },
});

const COMMANDS = "`grade`, `lint`, `package`, `run`, `sweep`, `search`, `serve` and `site DIR`";
const SEE_HELP = "See `replicarium --help`.";

/**
 * @param {string[]} args the words after the program's name
 * @returns {Request}
 */
export function parse(args) {
  if (WASM_COMMANDS.includes(args[0] === "help" ? args[1] : args[0])) {
    return { command: "wasm", args };
  }
  if (Object.hasOwn(SIMULATION_USAGE, args[0])) {
    return { command: "simulate", args };
  }
  // Node's strict mode has messages for programmers, so the options are validated below.
  const { values, positionals, tokens } = parseArgs({ args, options: OPTIONS, strict: false, tokens: true });
  const [command, ...operands] = positionals;
  if (RUST_COMMANDS.includes(command)) {
    throw new UserError(
      `\`${command}\` is a command of the Rust program, not of the npm package.\n${RUST_INSTALLATION}`,
    );
  }
  if (values.help || command === "help" || args.length === 0) {
    return { command: "help" };
  }
  if (values.version) {
    return { command: "version" };
  }
  if (WASM_COMMANDS.includes(command) || Object.hasOwn(SIMULATION_USAGE, command)) {
    throw new UserError(`\`${command}\` must come before its options. ${SEE_HELP}`);
  }
  if (command !== "serve" && command !== "site") {
    const problem = command === undefined ? `\`${args[0]}\` needs a command` : `unknown command \`${command}\``;
    throw new UserError(`${problem}. The commands are ${COMMANDS}. ${SEE_HELP}`);
  }
  for (const token of tokens) {
    if (token.kind === "option" && !(command === "serve" && ["port", "no-open"].includes(token.name))) {
      throw new UserError(`\`${command}\` has no option \`${token.rawName}\`. ${SEE_HELP}`);
    }
  }
  return command === "serve" ? serveRequest(operands, values.port, values["no-open"]) : siteRequest(operands);
}

/**
 * @param {string[]} operands
 * @param {string | boolean | undefined} port
 * @param {string | boolean | undefined} noOpen
 * @returns {Request}
 */
function serveRequest(operands, port, noOpen) {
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
  return { command: "serve", port: port === undefined ? undefined : Number(port), open: !noOpen };
}

/**
 * @param {string[]} operands
 * @returns {Request}
 */
function siteRequest([directory, ...rest]) {
  if (!directory) {
    throw new UserError("`site` needs the folder to write to. For example: `replicarium site public`.");
  }
  if (rest.length > 0) {
    throw new UserError(`\`site\` takes one folder, but also got \`${rest[0]}\`. Put a name with spaces in quotes.`);
  }
  return { command: "site", directory };
}
