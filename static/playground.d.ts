// The exports of `crates/lab/src/workshop.rs`. The build makes the module itself.
export default function init(options: { module_or_path: Response }): Promise<unknown>;
export function loadChecks(): Promise<boolean>;
export function workshopSource(link: string): string | undefined;
export function workshopRepeat(link: string, source: string): string;
export class WorkshopExercise {
  constructor(file: string, text: string);
  description(): string;
  run(source: string): string;
  submission(source: string, name?: string): string | undefined;
  startGrading(source: string, isAssessment?: boolean): void;
  stepGrading(): number | undefined;
  searchProgress(): string | undefined;
  finishGrading(): string | undefined;
}
