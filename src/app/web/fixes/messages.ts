/** What the page asks the engine about the fixes. */

import type { FixListData } from "../../../report/fix-list.ts";
import type { Folder, RunChoice } from "../messages.ts";

/** Asks for the assessment and the patch of some of the fixes that a view lists. */
export interface FixesRequest {
  readonly kind: "fixes";
  /** Those of the view. */
  readonly folder: Folder;
  readonly choice: RunChoice;
  /** The indices of the chosen fixes. */
  readonly chosen: readonly number[];
}

export interface FixesReply extends AssessedFixes {
  readonly kind: "fixes";
}

/** What some fixes give together. */
export interface AssessedFixes extends Pick<FixListData, "title" | "total" | "outcome"> {
  /** It is "" if they must not be applied. */
  readonly patch: string;
}

/** The assessment is that of all the fixes, and the patch has those that are not work by hand. */
export interface FoundFixes extends FixListData, AssessedFixes {
  /** The indices of the fixes that the user can apply. */
  readonly offered: readonly number[];
  /** A description of each fix that stands alone. */
  readonly items: readonly string[];
  /** For each fix: the step of a study in which the user can enter it, if it is work by hand. */
  readonly steps: readonly (StudyStep | null)[];
  readonly hasWorkByHand: boolean;
  /** Set unless the fixes meet the objectives. */
  readonly isUnsolved: boolean;
  /** The stores with one replica. A study restores them from a backup, and only its table can replace that by a failover. */
  readonly singleStores: readonly string[];
}

export type StudyStep = "services" | "values";
