/** What the frame of a study asks the engine. None of these requests simulates a failure. */

import type { TextFile } from "../../../kube/read/texts.ts";
import type { Change } from "../changes.ts";

export const FORM_STEPS = ["services", "sites", "values"] as const;
export type FormStep = (typeof FORM_STEPS)[number];

export type StudyRequest = FindStudy | FindRead | ApplyChanges | CarryOver | TakeBack;
export type StudyReply = FoundStudy | FoundRead | Changed | Carried | TakenBack;

/** Asks which steps of a study the user's own scenario has. */
export interface FindStudy {
  readonly kind: "findStudy";
  readonly files: readonly TextFile[];
  readonly path: string;
}

export interface FoundStudy {
  readonly kind: "foundStudy";
  /** Whether the step for the values would have a field. */
  readonly hasValues: boolean;
  /** It is set for an outage study that the page or `seatrial init` has written. */
  readonly recipe: Recipe | undefined;
}

/** What an outage study is generated from. */
export interface Recipe {
  /** The tables and the user's own manifests. */
  readonly sources: readonly TextFile[];
  /** Each site as `SITE=CENTRE,CENTRE`. */
  readonly sites: readonly string[];
  /** The folder of a study that already exists among the user's files: "", or a path that ends with a slash. */
  readonly out?: string;
}

export interface ApplyChanges {
  readonly kind: "applyChanges";
  readonly files: readonly TextFile[];
  /** The scenario on which the changes were made. */
  readonly path: string;
  readonly changes: readonly Change[];
  /** The scenario that must be valid afterwards. */
  readonly validates?: string;
  /** The study as its table gives it. */
  readonly generated?: readonly TextFile[];
}

/** Asks which of the files a scenario reads. */
export interface FindRead {
  readonly kind: "findRead";
  readonly files: readonly TextFile[];
  readonly path: string;
}

export interface FoundRead {
  readonly kind: "foundRead";
  /** The scenario's name, as a result shows it. */
  readonly name: string;
  readonly paths: readonly string[];
}

export interface Changed {
  readonly kind: "changed";
  readonly files: readonly TextFile[];
  /** Says where the study's workloads differ from those of `generated`. */
  readonly overrides: readonly Override[];
}

export interface Override {
  readonly text: string;
  /** It is not set if the whole row is missing. */
  readonly cell?: RowCell;
}

export interface RowCell {
  /** `namespace/name` */
  readonly service: string;
  readonly column: string;
}

/** Asks for the study without its fixes. */
export interface TakeBack {
  readonly kind: "takeBack";
  readonly files: readonly TextFile[];
  /** The main scenario. */
  readonly path: string;
  /** The study as its table gives it, if it has one. */
  readonly generated: readonly TextFile[] | undefined;
  /** If set, only these get the table's value again. */
  readonly cells?: readonly RowCell[];
}

export interface TakenBack {
  readonly kind: "takenBack";
  /** A unified diff. It is "" if there is nothing to change. */
  readonly diff: string;
}

export interface GeneratedStudy {
  readonly files: readonly TextFile[];
  readonly sites: readonly string[];
}

export interface CarryOver {
  readonly kind: "carryOver";
  /** The study as the user has it. */
  readonly files: readonly TextFile[];
  /** The main scenario. */
  readonly path: string;
  readonly before: GeneratedStudy;
  readonly after: GeneratedStudy;
}

export interface Carried {
  readonly kind: "carried";
  readonly files: readonly TextFile[];
  /** One sentence for each of the user's changes that the files no longer have. */
  readonly losses: readonly string[];
}
