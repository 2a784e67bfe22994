// The stage's layout for one client and three servers with two copies each. It follows crates/stage/src/layout, and a
// test compares the two on screens of many sizes.

/** @typedef {{ x: number, y: number }} Point */
/** @typedef {Point & { width: number, height: number }} Box */

const STYLES = [
  { name: "roomy", least: 176, most: 250, height: 136, client: [92, 44], narrow: 215 },
  { name: "tight", least: 112, most: 200, height: 94, client: [64, 32], narrow: 150 },
  { name: "tight short", least: 112, most: 200, height: 66, client: [64, 32], narrow: 150 },
];

/** @type {(value: number, least: number, most: number) => number} */
export const clamp = (value, least, most) => Math.min(Math.max(value, least), most);

/** @type {(x: number, y: number, width: number, height: number) => Box} */
const around = (x, y, width, height) => ({ x: x - width / 2, y: y - height / 2, width, height });

/** @type {(one: Box, other: Box) => [number, number]} */
export const gaps = (one, other) => [
  Math.max(one.x - other.x - other.width, other.x - one.x - one.width),
  Math.max(one.y - other.y - other.height, other.y - one.y - one.height),
];

/**
 * The ends of the link between two boxes.
 *
 * @param {Box} from
 * @param {Box} to
 * @returns {[Point, Point]}
 */
export function way(from, to) {
  const [across, down] = gaps(from, to);
  const [along, length, beside, breadth] =
    across >= 30 && (across >= 0.6 * down || down < 30)
      ? /** @type {const} */ (["x", "width", "y", "height"])
      : /** @type {const} */ (["y", "height", "x", "width"]);
  /** @type {(own: Box, other: Box) => Point} */
  const end = (own, other) => {
    const [middle, most] = [own[beside] + own[breadth] / 2, Math.max(own[breadth] / 2 - 14, 0)];
    const lean = clamp((other[beside] + other[breadth] / 2 - middle) * 0.22, -most, most);
    return { x: 0, y: 0, [along]: own[along] + (own[along] < other[along] ? own[length] : 0), [beside]: middle + lean };
  };
  return [end(from, to), end(to, from)];
}

/**
 * The boxes of S1, S2, S3 and the client in each of the three fans.
 *
 * @param {Box} stage
 * @param {(typeof STYLES)[number]} style
 * @returns {Box[][]}
 */
function fans(stage, { least, most, height, client: [clientWidth, clientHeight] }) {
  const [wide, top] = [Math.min(stage.width - 14, 1120), Math.max(7, (stage.height - 330) * 0.12)];
  const [left, high, middle, level] = [(stage.width - wide) / 2, stage.height - 2 * top, stage.width / 2, stage.height / 2];
  /** @type {(share: number) => number} */
  const width = (share) => clamp(wide * share, least, most);
  /** @type {(size: number, room: number) => number[]} */
  const slots = (size, room) => [-0.5, 0.5].map((side) => side * Math.min(room - size, size + 190));
  /** @type {(size: number) => Box[]} */
  const column = (size) => slots(height, high).map((y) => around(left + wide - size / 2, level + y, size, height));
  const [right, below, narrow] = [width(0.25), width(0.39), width(0.3)];
  return [
    [
      around(left + clientWidth + (wide - clientWidth - 2 * right) * 0.42 + right / 2, level, right, height),
      ...column(right),
      around(left + clientWidth / 2, level, clientWidth, clientHeight),
    ],
    [
      around(middle, top + clientHeight + (high - clientHeight - 2 * height) * 0.43 + height / 2, width(0.44), height),
      ...slots(below, wide).map((x) => around(middle + x, top + high - height / 2, below, height)),
      around(middle, top + clientHeight / 2, clientWidth, clientHeight),
    ],
    [
      around(left + narrow / 2, top + high * 0.62, narrow, height),
      ...column(width(0.38)),
      around(left + narrow / 2, top + clientHeight / 2, clientWidth, clientHeight),
    ],
  ];
}

/**
 * The largest style that leaves the links long, on a stage of this size in pixels.
 *
 * @param {number} width
 * @param {number} height
 */
export function layOut(width, height) {
  const scale = clamp(Math.min(width / 1300, height / 470), 1, 1.8);
  const stage = { x: 0, y: 0, width: width / scale, height: height / scale };
  const enough = clamp(Math.max(stage.width * 0.2, stage.height * 0.15), 62, 135);
  let best = { score: -Infinity, style: STYLES[2], boxes: fans(stage, STYLES[2])[2] };
  for (const style of STYLES) {
    for (const boxes of best.score < enough ? fans(stage, style) : []) {
      /** @type {(from: number, to: number) => number} */
      const length = (from, to) => {
        const [start, end] = way(boxes[from], boxes[to]);
        return Math.max(...gaps(boxes[from], boxes[to])) < 30 ? -Infinity : Math.hypot(end.x - start.x, end.y - start.y);
      };
      const now = Math.min(length(0, 1), length(0, 2), 1.3 * length(3, 0));
      // The link between two replicas that are very close takes a long way around them.
      const afterFailover = length(1, 2) > 0 ? Math.min(now, 2 * length(1, 2)) : now;
      const fits = now > 0 && Math.max(...gaps(boxes[1], boxes[2])) > 1 && boxes.every((box) => box.y >= 0 && box.y + box.height <= stage.height);
      const score = afterFailover >= enough ? (enough + afterFailover / 10) * 1.5 : Math.min(now, enough + now / 10);
      best = fits && score > best.score ? { score, style, boxes } : best;
    }
  }
  return { scale, stage, style: best.style, boxes: best.boxes };
}

/**
 * The first of these places that is on the stage, and clear of these boxes and of S1's links.
 *
 * @param {Box[]} places
 * @param {Box} stage
 * @param {Box[]} boxes
 * @param {boolean} [mayCoverLinks] Whether a link may be covered where no place is clear.
 * @returns {Box | undefined}
 */
export function firstFree(places, stage, boxes, mayCoverLinks = false) {
  const points = boxes.slice(1, 4).flatMap((box) => {
    const [from, to] = way(boxes[0], box);
    return Array.from({ length: 21 }, (_, step) => around(from.x + ((to.x - from.x) * step) / 20, from.y + ((to.y - from.y) * step) / 20, 0, 0));
  });
  /** @type {(place: Box) => boolean} */
  const isOnStage = ({ x, y, width, height }) => x >= 0 && y >= 0 && x + width <= stage.width && y + height <= stage.height;
  /** @type {(taken: Box[]) => Box | undefined} */
  const clearOf = (taken) => places.find((place) => isOnStage(place) && taken.every((box) => Math.max(...gaps(place, box)) > 2));
  return clearOf([...boxes, ...points]) ?? (mayCoverLinks ? clearOf(boxes) : undefined);
}
