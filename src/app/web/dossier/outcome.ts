/** Keeps what the dossier prints of an alternative's results. */

import type { AlternativeOutcome } from "../../../report/print/dossier.ts";
import { printedLayouts } from "../../../report/print/layouts.ts";
import type { ExperimentDetails } from "../../experiments/open.ts";
import { runReport } from "../../experiments/scenario.ts";

export function outcomeOf(details: ExperimentDetails): AlternativeOutcome {
  if (details.kind === "Layouts") return { kind: "layouts", layouts: printedLayouts(details) };
  if (details.kind !== "Scenario") return { kind: "absent", reason: "invalid" };
  const { verdict, brief, printed, recovery, serviceTable } = runReport(details);
  return { kind: "run", run: { verdict, brief, printed, recovery, serviceTable } };
}
