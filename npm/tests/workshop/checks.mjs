// Runs an exercise's checks on some code, and stops at the first that fails.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { grade } from "replicarium";
import "replicarium/interpreter";
import { INSTALLED } from "../cli.mjs";

export const exercise = (id) => readFileSync(join(INSTALLED, "site", "exercises", "workshop", `${id}.toml`), "utf8").replaceAll("\r\n", "\n");

export const submission = (id, source, revision = 3) => `submission = 1
exercise = "${id}"
revision = ${revision}
engine = "0.1.0"
seed = 61
set = [${JSON.stringify(`protocol.source = ${JSON.stringify(source)}`)}]
`;

/** The first check that fails, or an error of the code. The search gets `factor` times its schedules, and `only` selects one check. */
export function firstFailure(id, source, { factor = 1, only } = {}) {
  const [head, ...criteria] = exercise(id).split("[[criterion]]");
  for (const criterion of only ? criteria.filter((text) => text.includes(`id = "${only}"`)) : criteria) {
    const alone = criterion.replace(/^counts_with.*/m, "");
    // A criterion has at most 10,000 schedules, so a longer search takes several seeds.
    const schedules = factor * Number(/schedules = (\d+)/.exec(alone)?.[1] ?? 1 / factor);
    for (let part = 0; part * 10_000 < schedules; part++) {
      const count = Math.ceil(Math.min(10_000, schedules - part * 10_000));
      const text = `${part > 0 ? `seed = ${part}\n` : ""}${head}[[criterion]]${alone.replace(/schedules = \d+/, `schedules = ${count}`)}`;
      const { refusal, criteria: [{ id: check, passed, feedback }] } = grade(text, id, submission(id, source));
      if (!passed) {
        return { check: refusal ? "error" : check, feedback: refusal ?? feedback };
      }
    }
  }
  return undefined;
}
