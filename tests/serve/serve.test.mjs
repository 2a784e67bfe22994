// The README's first command.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { after, test } from "node:test";

import { visit, within } from "../site/browser.mjs";
import { hasSaid } from "../site/simple.mjs";

test("serve prints an address whose front page plays, and its links work before the rest is built", async () => {
  const server = spawn(process.env.XTASK, ["serve", "--port", "0", "--in-test-folder"], { stdio: ["ignore", "pipe", "inherit"] });
  after(() => server.kill());
  const lines = createInterface({ input: server.stdout })[Symbol.asyncIterator]();
  const printed = async (pattern) => {
    for (let line = await lines.next(); !line.done; line = await lines.next()) {
      if (pattern.test(line.value)) {
        return pattern.exec(line.value);
      }
    }
    assert.fail(`serve ended without printing ${pattern}`);
  };
  const [, address] = await printed(/^Replicarium is at (\S+)/);
  const lab = await visit(`${address}?lab`);
  const front = await visit(address);
  await front.getByTestId("button-S1").click();
  await hasSaid(front.getByTestId("caption"), /draft.txt is lost/);
  await printed(/^The whole site is ready/);
  await within(lab)("server-S1").waitFor();
  const nines = await visit(`${address}nines/`);
  await nines.getByText(/\d nines/).filter({ visible: true }).first().waitFor();
  assert.deepEqual([front, lab, nines].flatMap((page) => page.complaints), []);
});
