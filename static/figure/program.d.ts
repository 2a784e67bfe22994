// The exports of `crates/simple/src/program.rs`. The build makes the module itself.

export default function init(options: { module_or_path: URL | Response }): Promise<unknown>;

export function onPanic(report: () => void): void;

export function mountFront(root: Element): void;

export class Figure {
  /** Throws a sentence if an attribute or the scenario is wrong. */
  constructor(
    root: Element,
    attributes: [string, string][],
    toml: string | undefined,
    notify: (type: string, first?: string, second?: string) => void,
  );
  setPlaying(isPlaying: boolean): void;
  setVisible(isVisible: boolean): void;
  replay(): void;
  link(): string | undefined;
  unmount(): void;
}
