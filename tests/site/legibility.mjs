// Finds the texts of a story that a reader can't read, as the browser has drawn them.

/** Runs in the page, on a story's caption, picture and buttons. Returns a sentence for each fault. */
export function illegible(story) {
  const OPAQUE = ".server, .server-button, .round .copy, .note, .client, .coordinator, .told, .annotation, .wait > *, .stage-panel, .raft-logs, .zone-name > span, .rim > span, .rerun, .server > .countdown";
  // No card has room for a file's text of any length, or for the whole names of copies that share a row.
  const LONGEST_VALUE = 40;
  const mayBeShortened = (element) => element.matches(".minis .name") || (element.closest(".copy") && element.textContent.length > LONGEST_VALUE);
  const all = (selector) => [...story.querySelectorAll(selector)];
  const name = (element) => element.dataset.testid ?? element.classList[0] ?? element.parentElement.classList[0];
  const ancestors = (element) => (element === story ? [story] : [element, ...ancestors(element.parentElement)]);
  const shrunk = ({ left, right, top, bottom }, x, y = x) => ({ left: left + x, right: right - x, top: top + y, bottom: bottom - y });
  const meet = (one, two) => one.left < two.right && two.left < one.right && one.top < two.bottom && two.top < one.bottom;

  function touches(element, box) {
    const own = element.getBoundingClientRect();
    if (!element.matches(".round")) {
      return meet(own, box);
    }
    const x = own.left + own.width / 2;
    const y = own.top + own.height / 2;
    return Math.hypot(Math.max(box.left - x, x - box.right, 0), Math.max(box.top - y, y - box.bottom, 0)) < own.width / 2;
  }

  function pointsOf(path) {
    const matrix = path.getScreenCTM();
    return Array.from({ length: path.getTotalLength() / 3 }, (_, index) => {
      const { x, y } = path.getPointAtLength(index * 3).matrixTransform(matrix);
      return { left: x, right: x, top: y, bottom: y };
    });
  }

  /** The part of a line of text that its ancestors let through. */
  function visiblePart(line, parent, report) {
    // Letters are less high than their line.
    const box = shrunk(line, 0.5, line.height * 0.22);
    for (const ancestor of ancestors(parent).filter((one) => getComputedStyle(one).overflowX !== "visible")) {
      const clip = ancestor.getBoundingClientRect();
      const isTooWide = box.left < clip.left || box.right > clip.right;
      if ((isTooWide && !(mayBeShortened(parent) && ancestor.closest(".server"))) || box.top < clip.top - 1 || box.bottom > clip.bottom + 1) {
        report(`is cut off by ${name(ancestor)}`);
      }
      box.left = Math.max(box.left, clip.left);
      box.right = Math.min(box.right, clip.right);
    }
    return box;
  }

  const faults = new Set();
  const opaque = all(OPAQUE);
  const walls = all(".wall-rim").flatMap(pointsOf);
  const texts = document.createTreeWalker(story, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const { parentElement: parent, textContent: text } = texts.currentNode;
    const isForScreenReaders = ancestors(parent).some((one) => getComputedStyle(one).clipPath === "inset(50%)");
    if (!text.trim() || isForScreenReaders || getComputedStyle(parent).visibility === "hidden" || parent.closest(".rebuilt")) {
      continue;
    }
    const report = (fault) => faults.add(`“${text}” ${fault}`);
    const range = document.createRange();
    range.selectNodeContents(texts.currentNode);
    const frame = parent.closest(".annotation, .told")?.getBoundingClientRect();
    for (const line of range.getClientRects()) {
      const box = visiblePart(line, parent, report);
      opaque.filter((other) => !other.contains(parent) && touches(other, shrunk(box, 1))).forEach((other) => report(`overlaps ${name(other)}`));
      if (frame && (box.top < frame.top || box.bottom > frame.bottom || box.left < frame.left || box.right > frame.right)) {
        report("sticks out of its box");
      }
      if (parent.closest(".zone-name, .links") && walls.some((point) => meet(shrunk(point, -4), box))) {
        report("is crossed by a wall");
      }
    }
  }
  for (const note of all(".annotation")) {
    const owner = note.dataset.testid.replace("annotation-", "");
    const points = pointsOf(note.previousElementSibling.querySelector(".pointer"));
    const target = all(".server, .client, .coordinator").find((node) => touches(node, points.at(-1)));
    const others = opaque.filter((other) => other !== note && !target?.contains(other));
    for (const other of others.filter((one) => points.some((point) => touches(one, point)))) {
      faults.add(`the line from the note on ${owner} passes behind ${name(other)}`);
    }
  }
  for (const callout of all(".annotation, .told").filter((one) => walls.some((point) => touches(one, point)))) {
    faults.add(`${name(callout)} covers a wall`);
  }
  for (const strip of all(".request-strip:has(.is-good, .is-bad)")) {
    const labels = [...strip.querySelectorAll("text, tspan, small > span")].filter((label) => label.getBoundingClientRect().width > 0);
    if (!labels.some((label) => [...label.childNodes].some((node) => /\d m?s\b/.test(node.nodeValue ?? "")))) {
      faults.add(`the bars of ${name(strip)} have no numbers`);
    }
  }
  return [...faults];
}
