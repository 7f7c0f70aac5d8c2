/** What the page asks the engine about the dossier. */

import type { TextFile } from "../../../kube/read/texts.ts";
import type { AlternativeOutcome } from "../../../report/print/dossier.ts";
import type { StudyAlternative } from "./alternatives.ts";

/** Runs one alternative. `files` have the user's changes. */
export interface DossierRequest extends Pick<StudyAlternative, "paths" | "eachFailure"> {
  readonly kind: "dossier";
  readonly files: readonly TextFile[];
}

export interface DossierReply {
  readonly kind: "dossier";
  readonly outcome: AlternativeOutcome;
}
