// The exports of `crates/player/src/program.rs`. The build makes the module itself.

export default function init(options: { module_or_path: URL | Response }): Promise<unknown>;

export function onPanic(report: () => void): void;

export function mountFront(root: Element): void;

export function loadFigure(slug: string | null, hasLink: boolean): Promise<boolean>;

export function mountHandout(root: Element, link: string, table: boolean, isDark: boolean): Promise<boolean>;

export class Figure {
  /** Throws a sentence if an attribute or the scenario is wrong. */
  constructor(
    root: Element,
    attributes: [string, string][],
    toml: string | undefined,
    notify: (type: string, ...details: unknown[]) => void,
  );
  setPlaying(isPlaying: boolean): void;
  setVisible(isVisible: boolean): void;
  goToStep(number: number): void;
  moveStep(isForward: boolean): void;
  replay(): void;
  link(): string | undefined;
  states(): [string, string | null | undefined][];
  restyle(): void;
  picture(format: "svg" | "png"): Promise<Blob>;
  unmount(): void;
}
