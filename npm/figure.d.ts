// `import "replicarium/figure"` defines the element <replicarium-figure>.

/** What a caption is about. More topics may be added. */
export type CaptionTopic =
  | "opening"
  | "summary"
  | "request"
  | "update"
  | "ack"
  | "answer"
  | "failure"
  | "failover"
  | "loss"
  | "repair"
  | "other"
  | "step";

/** What the reader did. More actions may be added. */
export type FigureAction =
  | "write"
  | "read"
  | "add"
  | "picture"
  | "kill"
  | "crash"
  | "restart"
  | "resume"
  | "timeout"
  | "drop"
  | "merge"
  | "settings"
  | "split"
  | "search"
  | "heal"
  | "offline"
  | "restore"
  | "undo"
  | "redo"
  | "replay";

/** The events of a figure. They bubble. */
export interface FigureEventMap {
  /** The run is open and drawn. */
  "replicarium-ready": CustomEvent<Record<string, never>>;
  /** The narration has changed, whether it is shown or not. */
  "replicarium-caption": CustomEvent<{ text: string; topic: CaptionTopic }>;
  /** The reader pressed a button. `server` is a name such as "S1". */
  "replicarium-action": CustomEvent<{ action: FigureAction; server?: string }>;
  /** The story has gone to `step` of `steps`, counted from 1. */
  "replicarium-step": CustomEvent<{ step: number; steps: number; text: string }>;
  /** Nothing is left to see until the reader acts. */
  "replicarium-end": CustomEvent<Record<string, never>>;
  /** The figure shows this message instead of a run. */
  "replicarium-error": CustomEvent<{ message: string }>;
}

/**
 * A live figure. Its attributes choose the run, the buttons, the caption, autoplay, the theme and the height.
 * The attribute `history` adds the clients' operations and says whether they are linearizable.
 */
export class ReplicariumFigure extends HTMLElement {
  /** Plays while the figure is on screen; from the start if the run is over. */
  play(): void;
  pause(): void;
  /** The step that the story is at or is moving to, counted from 1. Setting it goes to a step. */
  get step(): number | undefined;
  set step(number: number | undefined);
  /** The attribute `autoplay`, or undefined if it is not set. */
  autoplay: boolean | undefined;
  /** Goes to the next step of the story. */
  next(): void;
  /** Goes to the previous step of the story. */
  back(): void;
  /** Starts over, without the reader's actions. */
  replay(): void;
  /** The link to the run as it is now, for the `link` attribute or `Session.fromLink`; undefined until it is ready. */
  currentLink(): string | undefined;
  /** Each server with the state of its protocol in JavaScript, as JSON; none while it is down. */
  serverStates(): [server: string, state: string | null | undefined][];
  /** The caption and the cluster as they are now, without buttons. It rejects until the figure is ready. */
  toSVG(): Promise<Blob>;
  /** The same picture, with two pixels for each one on the page. */
  toPNG(): Promise<Blob>;
}

type Switch = boolean | "true" | "false" | "";

/** The attributes, as JSX takes them. The manual describes each. */
export interface FigureAttributes {
  scenario?: string | undefined;
  link?: string | undefined;
  variation?: number | string | undefined;
  seed?: number | string | undefined;
  step?: number | string | undefined;
  buttons?: string | undefined;
  caption?: string | undefined;
  history?: Switch | undefined;
  table?: Switch | undefined;
  autoplay?: Switch | undefined;
  loop?: Switch | undefined;
  theme?: "auto" | "light" | "dark" | undefined;
  site?: string | undefined;
  height?: number | string | undefined;
}

type FigureListeners = { [Type in keyof FigureEventMap as `on${Type}`]?: (event: FigureEventMap[Type]) => void };

// @ts-ignore: the project may not have React's types.
declare module "react" {
  namespace JSX {
    interface IntrinsicElements {
      // @ts-ignore: likewise.
      "replicarium-figure": DetailedHTMLProps<HTMLAttributes<ReplicariumFigure>, ReplicariumFigure> & FigureAttributes & FigureListeners;
    }
  }
}

declare global {
  interface HTMLElementTagNameMap {
    "replicarium-figure": ReplicariumFigure;
  }
  interface GlobalEventHandlersEventMap extends FigureEventMap {}
}
