// What a visitor does in the lab and in the course, in several steps.

import { readFileSync } from "node:fs";

export async function kill(lab, server) {
  await lab.click(`server-${server}`, "action-kill");
  await lab.expect(`server-${server}`, "data-status", "killed");
}

export async function killByKey(lab, server) {
  await lab.focus(`server-${server}`);
  await lab.press("k");
  await lab.expect(`server-${server}`, "data-status", "killed");
}

export async function fillFile(lab, name, text) {
  await lab.paste("file-name", name);
  await lab.paste("file-text", text);
}

export async function write(lab, name, text) {
  await lab.click("write");
  await fillFile(lab, name, text);
  await lab.click("file-write");
}

export async function readBack(lab, name) {
  await lab.click(`read-${name}`, "tab-client");
  await lab.expect("operation", "data-outcome", "ok");
}

export async function pause(lab) {
  await lab.click("play");
  await lab.expect("play", "data-playing", "false");
}

export async function enterCommand(lab, line) {
  await lab.click("command-open");
  await lab.paste("command-line", line);
  await lab.click("command-submit");
}

export async function inspect(lab, server) {
  await lab.click("tab-inspect");
  await lab.page.locator(".chip").getByText(server, { exact: true }).click();
  await lab.find("fault-disk");
}

/** Opens "Try to break it", and returns its list of single failures. The dialog stays open. */
export async function audit(lab) {
  await lab.click("search");
  return lab.text("audit-report");
}

/** On a phone, the toolbar has no room for this dialog's own button. */
export function openNewCluster(lab) {
  return lab.click("runs", "open-new-cluster");
}

export async function closeDialog(lab) {
  await lab.locate("dialog[open]");
  await lab.press("Escape");
  await lab.expectNone("dialog[open]");
}

export async function pickScenario(lab, { slug, title }) {
  await lab.openExample(slug);
  await lab.until((title) => document.querySelector("main h1").textContent === title, `${slug} opens`, title);
}

export async function chooseFile(lab, name, text, inputId = "scenario-file") {
  const input = await lab.find(inputId);
  await input.setInputFiles({ name, mimeType: "text/plain", buffer: Buffer.from(text) });
}

/** A client writes all the time in this scenario. */
export async function openBusyCluster(lab) {
  await chooseFile(lab, "at-work.toml", readFileSync(new URL("../../scenarios/at-work.toml", import.meta.url), "utf8"));
  await lab.find("copy-S1-diary.txt");
}

export function dropFiles(lab, files) {
  return lab.evaluate((files) => {
    const dataTransfer = new DataTransfer();
    files.forEach(({ name, text }) => dataTransfer.items.add(new File([text], name)));
    dispatchEvent(new DragEvent("drop", { dataTransfer }));
  }, files);
}

export const dropFile = (lab, name, text) => dropFiles(lab, [{ name, text }]);

export async function openExercise(lab, { id, title }) {
  await lab.goTo(`#/course/${id}`);
  await lab.until((title) => document.querySelector("[data-testid=exercise] h1")?.textContent === title, `${id} opens`, title);
  await lab.assertFitsWidth();
}

/** Chooses the first answer to each question of a step, and submits it. */
export function answerStep(lab, step) {
  const advance = (step) => {
    if (document.querySelector("[data-testid=exercise]").dataset.step !== step) {
      return true;
    }
    const submit = document.querySelector("form.ask [type=submit]");
    const next = submit?.disabled ? submit.form.querySelector("input[type=radio], [data-testid^=moment-]") : submit;
    next?.click();
    return false;
  };
  return lab.until(advance, `the step ${step} is over`, step);
}

/** Causes each failure of a lesson and skips to each pause, until the run is over. */
export async function observe(lab) {
  const advance = () => {
    const button = document.querySelector(".lesson-go");
    button?.click();
    return button === null;
  };
  await lab.until(advance, "the lesson's run ends");
  await lab.expect("exercise", "data-step", "happened");
}

/** Presses a button on a server's card in a lesson or a challenge. */
export async function clickOnStage(lab, id) {
  await lab.idle();
  await lab.page.locator(".lesson-stage").getByTestId(id).click();
}
