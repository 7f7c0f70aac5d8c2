/** What the page asks the engine about the values of a study. Neither request simulates anything. */

import type { TextFile } from "../../../kube/read/texts.ts";
import type { ValueField } from "./fields.ts";

/** The text of each field that the user has changed or confirmed, by its identifier. */
export type ValueEntries = Readonly<Record<string, string>>;

/** The identifier of the field whose text the prices show. */
export const CURRENCY_FIELD = "currency";

/** Its files have all earlier changes. Without `entries`, it asks for the form. */
export interface ValuesRequest {
  readonly kind: "values";
  readonly folder: { readonly id: string; readonly path: string; readonly files: readonly TextFile[] };
  readonly entries?: ValueEntries;
}

export type ValuesReply = ValuesForm | Entered;

export interface ValuesForm {
  readonly kind: "valuesForm";
  readonly fields: readonly ValueField[];
  /** The objectives from the rows of a table of services. They are changed there, so they have no fields. */
  readonly rowObjectives: readonly RowObjective[];
  /** Why the study has no RPO. It is "" if it has one. */
  readonly withoutRpo: string;
  /** Names the caches, to which the RPO does not apply. It is "" if there are none. */
  readonly exemption: string;
  /** The files from which the scenario inherits its other values. */
  readonly bases: readonly string[];
}

export interface RowObjective {
  /** The `subject` of the study's own objectives for the same failures. */
  readonly failures: string;
  readonly label: string;
  readonly service: string;
  readonly bound: string;
}

export interface Entered {
  readonly kind: "entered";
  /** It is "" if a value is invalid. */
  readonly patch: string;
  /** By the identifier of the field. */
  readonly errors: Readonly<Record<string, string>>;
  /** The errors that only several values together cause. */
  readonly otherErrors: readonly string[];
  /** Says which pods find no node even without a failure. It is "" if all do. */
  readonly shortage: string;
  /** How many the study has left, as its result counts them, and how many its further scenarios add. It is absent if a value is invalid. */
  readonly placeholders?: { readonly study: number; readonly further: number };
}
