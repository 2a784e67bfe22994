// Draws the placeholder's stage at a moment of the recording.

import { clamp, firstFree, gaps, layOut, way } from "./layout.js";
import { FRAMES, MESSAGES } from "./recording.js";

/** @typedef {import("./layout.js").Box} Box */

/** The symbols of crates/stage/src/shapes.rs. @type {Record<string, string>} */
const SHAPES = {
  request: "M-6 -6h12v12h-12z",
  answer: "M-6 -6h12v12h-12z",
  update: "M-8 -8 L10 0 L-8 8 Z",
  ack: "M-8 0 a8 8 0 1 0 16 0 a8 8 0 1 0 -16 0 M-3.5 0 L-1 3 L4 -2.5",
};
const LETTER = 7.4;

/**
 * The frame at a time of the wall clock, and the run's time then in microseconds.
 *
 * @param {number} ms
 */
export function momentAt(ms) {
  const index = FRAMES.filter((frame) => frame.ms <= ms).length - 1;
  const [frame, next] = [FRAMES[index], FRAMES[index + 1]];
  const share = next ? (ms - frame.ms) / (next.ms - frame.ms) : 0;
  return { frame, isLast: !next, micros: Math.floor(frame.micros + share * ((next ?? frame).micros - frame.micros)) };
}

/** @type {(element: HTMLElement, box: Box | undefined) => void} */
function place(element, box) {
  element.style.cssText = box
    ? `position:absolute;left:${Math.round(box.x)}px;top:${Math.round(box.y)}px;width:${Math.round(box.width)}px;height:${box.height}px`
    : "display:none";
}

/** @type {(element: Element | null, text: string) => void} */
export function write(element, text) {
  if (element && element.textContent !== text) {
    element.textContent = text;
  }
}

/**
 * @param {Box[]} boxes
 * @param {Box | undefined} wait The place of a text that labels keep clear of.
 * @param {number} micros
 * @param {number} size
 * @param {boolean} isStill
 * @returns {string} The links and the messages on them, as SVG.
 */
function traffic(boxes, wait, micros, size, isStill) {
  const links = boxes.slice(1).map((box) => way(boxes[0], box)).map(([from, to]) => `<path class="link" d="M${from.x} ${from.y}L${to.x} ${to.y}"/>`);
  const messages = MESSAGES.filter(({ sent, arrives }) => sent <= micros && micros < arrives).map((message) => {
    const [from, to] = way(boxes[message.from], boxes[message.to]);
    const [length, angle] = [Math.hypot(to.x - from.x, to.y - from.y), Math.atan2(to.y - from.y, to.x - from.x)];
    const [sin, cos] = [Math.sin(angle), Math.cos(angle)];
    const along = 12 + (length - 24) * (isStill ? 0.5 : (micros - message.sent) / (message.arrives - message.sent));
    const [x, y] = [from.x + cos * along - sin * 5, from.y + sin * along + cos * 5];
    const turn = message.shape === "update" ? (angle * 180) / Math.PI : 0;
    const half = message.label.length * 3.6 * size;
    const [across, down] = [-sin * (11 * size + half), cos * 16 * size];
    const side = wait && Math.max(...gaps(wait, { x: x + across - half, y: y + down - 7, width: 2 * half, height: 14 })) < 0 ? -1 : 1;
    return `<path class="${message.shape}" d="${SHAPES[message.shape]}" transform="translate(${x} ${y}) rotate(${turn}) scale(${size})"/><text x="${x + side * across}" y="${y + side * down + 4}">${message.label}</text>`;
  });
  return [...links, ...messages].join("");
}

/**
 * @param {ShadowRoot} root
 * @param {ReturnType<typeof momentAt>} moment
 * @param {boolean} isStill Whether messages rest in the middle of their links.
 * @returns {void}
 */
export function draw(root, { frame, micros }, isStill) {
  /** @type {(selector: string) => HTMLElement} */
  const find = (selector) => /** @type {HTMLElement} */ (root.querySelector(selector));
  write(find(".caption span"), frame.caption);
  const { scale, stage, style, boxes } = layOut(find(".stage").clientWidth, find(".stage").clientHeight);
  const isRoomy = style.name === "roomy";
  place(find(".drawing"), stage);
  find(".drawing").classList.toggle("spacious", isRoomy);
  find(".stage").style.setProperty("--scale", String(scale));
  root.querySelectorAll(".server").forEach((server, index) => {
    const [text, version, state] = frame.copies[index];
    server.className = `server ${style.name}${boxes[index].width < style.narrow ? " narrow" : ""}${index ? "" : " leader next"}`;
    place(/** @type {HTMLElement} */ (server), boxes[index]);
    server.querySelector(".copy")?.setAttribute("class", `copy hue-0 ${state}`);
    write(server.querySelector(".below"), text);
    write(server.querySelector(".value b"), version);
  });
  const [primary, , , client] = boxes;
  place(find(".client"), client);

  const line = frame.waiting.length * LETTER * 1.05;
  const lines = [primary.y + primary.height + 12, primary.y - 30].map((y) => ({ x: primary.x + (primary.width - line) / 2, y, width: line, height: 20 }));
  const corners = [4, stage.height - 56].map((y) => ({ x: Math.min(primary.x, client.x, stage.width / 8), y, width: line / 2.4, height: 52 }));
  const wait = frame.waiting ? firstFree([...lines, ...corners], stage, boxes) : undefined;
  place(find(".wait"), wait);
  write(find(".wait span"), frame.waiting);
  find(".links").innerHTML = traffic(boxes, wait, micros, isRoomy ? 1.2 : 1, isStill);

  const [subject, status, tone] = frame.told;
  const [width, height] = [subject.length * LETTER * 1.16 + 12, 35].map((length) => Math.ceil(length * (isRoomy ? 1.35 : 1)));
  const x = clamp(client.x + (client.width - width) / 2, 2, stage.width);
  const places = [[x, client.y + client.height + 7], [x, client.y - 7 - height], [client.x + client.width + 7, client.y + (client.height - height) / 2]];
  find(".told").className = `told ${tone}${isRoomy ? " large" : ""}`;
  place(find(".told"), firstFree(places.map(([x, y]) => ({ x, y, width, height })), stage, wait ? [...boxes, wait] : boxes, true));
  write(find(".told b"), subject);
  write(find(".told span"), status);
}
