// `run`, `sweep` and `search`, for protocols in JavaScript, which the Rust program can't interpret.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { parseArgs } from "node:util";
import { UserError } from "./errors.js";
import { SIMULATION_USAGE } from "./help.js";
import { loadInterpreter } from "./interpreter.js";

/** @typedef {Record<string, string | boolean | undefined>} Values */
/** @typedef {{ text: string, json: unknown, hasFailed: boolean }} Report */

const SEEDS_LIMIT = 100_000;

/**
 * @param {Values} values
 * @param {string} name
 * @returns {number | undefined}
 */
function whole(values, name) {
  const text = values[name];
  if (text !== undefined && !/^\d{1,15}$/.test(String(text))) {
    throw new UserError(`\`--${name}\` needs a whole number, not \`${text}\`.`);
  }
  return text === undefined ? undefined : Number(text);
}

/**
 * @param {string} operand a file, a link, or a built-in scenario
 * @returns {(seed?: number) => any} starts the run
 */
function opener(operand) {
  const { Session } = createRequire(import.meta.url)("../node.cjs");
  const link = existsSync(operand) ? undefined : /(?:^|[#/])(r\d+\.[^/]+)$/.exec(operand)?.[1];
  if (link) {
    return (seed) => {
      if (seed !== undefined) {
        throw new UserError("A link has its own seed. To try other seeds, give a scenario file.");
      }
      return Session.fromLink(link);
    };
  }
  const scenario = existsSync(operand) || operand.endsWith(".toml") ? `${readFileSync(operand, "utf8")}\n` : operand;
  return (seed) => new Session(scenario, seed);
}

/**
 * Runs a session to the end of its scenario.
 *
 * @param {any} session
 * @returns {string[]} what failed
 */
function failures(session) {
  // A link opens at the time that it has saved.
  session.advanceTo(session.now > session.start ? session.now : session.scenarioEnd);
  const failed = session.expectations().filter((/** @type {any} */ one) => one.fulfilment === "failed");
  return [...session.violations(), ...failed].map(({ sentence }) => sentence);
}

/** @type {Record<string, (open: ReturnType<typeof opener>, values: Values) => Report>} */
const COMMANDS = {
  run(open, values) {
    const session = open(whole(values, "seed"));
    const [failed, consistency] = [failures(session), session.consistency()];
    if (values.trace) {
      writeFileSync(String(values.trace), session.jsonLines());
    }
    const json = { seed: session.seed, traceHash: session.traceHash(), failures: failed, consistency, ledger: session.ledger() };
    const files = json.ledger.rows.map((/** @type {any} */ { file, verdict, reason }) => `${file}: ${verdict}. ${reason}`);
    const verdict = failed.length > 0 ? failed.map((sentence) => `failed: ${sentence}`) : ["No expectation or invariant failed."];
    const lines = [`Seed ${json.seed}, trace ${json.traceHash}`, ...files, consistency.sentence, ...verdict];
    return { text: lines.join("\n"), json, hasFailed: failed.length > 0 };
  },

  sweep(open, values) {
    const [seeds = 0, firstSeed = 1] = [whole(values, "seeds"), whole(values, "first-seed")];
    if (seeds < 1 || seeds > SEEDS_LIMIT) {
      throw new UserError(`\`sweep\` needs \`--seeds\` with a number from 1 to ${SEEDS_LIMIT}.`);
    }
    const [failed, linearizable] = [[], { yes: 0, no: 0, unknown: 0 }];
    for (let seed = firstSeed; seed < firstSeed + seeds; seed += 1) {
      const session = open(seed);
      /** @type {{ seed: number, sentence: string }[]} */ (failed).push(...failures(session).slice(0, 1).map((sentence) => ({ seed, sentence })));
      linearizable[/** @type {"yes"} */ (session.consistency().linearizable)] += 1;
      session.free();
    }
    const lines = [
      `${failed.length} of ${seeds} runs failed an expectation or an invariant.`,
      `Linearizable: ${linearizable.yes} yes, ${linearizable.no} no, ${linearizable.unknown} undecided.`,
      ...failed.slice(0, 5).map(({ seed, sentence }) => `Seed ${seed}: ${sentence}`),
    ];
    return { text: lines.join("\n"), json: { seeds, firstSeed, failed, linearizable }, hasFailed: failed.length > 0 };
  },

  search(open, values) {
    const [goals, kinds] = [values.goal, values.kinds].map((list) => (list === undefined ? list : String(list).split(",")));
    const numbers = { faults: whole(values, "faults"), lostDisks: whole(values, "lost-disks"), schedules: whole(values, "schedules") };
    const json = open(whole(values, "seed")).search({ goals, kinds, ...numbers, seed: whole(values, "search-seed"), remedy: false });
    const find = json.counterexample;
    if (find && values.save) {
      writeFileSync(String(values.save), find.scenario);
    }
    const steps = (find?.steps ?? []).map((/** @type {any} */ step, /** @type {number} */ index) => `${index + 1}. ${step.text}`);
    return { text: [json.sentence, ...(find ? [...steps, find.why] : json.coverage.sentences)].join("\n"), json, hasFailed: Boolean(find) };
  },
};

/**
 * @param {string[]} args the command and its arguments
 * @returns {Promise<number>} the exit code
 */
export async function simulate([command, ...args]) {
  const usage = SIMULATION_USAGE[command];
  const declared = [...usage.matchAll(/--([a-z-]+)( [A-Z])?/g)].map(([, name, value]) => [name, { type: value ? "string" : "boolean" }]);
  const options = Object.fromEntries(declared);
  const { values, positionals } = parseArgs({ args, options, strict: false });
  if (values.help || values.h) {
    console.log(`Usage: ${usage}\n\nSCENARIO is a TOML file, a share link or a built-in scenario. The manual's page on flags explains the options.`);
    return 0;
  }
  const wrong = Object.keys(values).find((name) => typeof values[name] !== options[name]?.type);
  if (wrong || positionals.length !== 1) {
    const problem = !wrong ? "needs one scenario" : wrong in options ? `got a wrong \`--${wrong}\`` : `has no \`--${wrong}\` in the npm package`;
    throw new UserError(`\`${command}\` ${problem}.\nUsage: ${usage}`);
  }
  await loadInterpreter();
  try {
    const { text, json, hasFailed } = COMMANDS[command](opener(positionals[0]), /** @type {Values} */ (values));
    console.log(values.json ? JSON.stringify(json, undefined, 2) : text);
    return hasFailed ? 1 : 0;
  } catch (error) {
    // The library refuses bad input with a plain `Error`.
    throw error instanceof Error && error.constructor === Error ? new UserError(error.message) : error;
  }
}
