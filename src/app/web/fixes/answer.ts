/** Assesses the fixes that the user has chosen, and writes their patch. */

import { present } from "../../../base/assert.ts";
import { blockedText } from "../../../report/change-text.ts";
import { totalText, withArrows } from "../../../report/fix-list.ts";
import type { ChosenFixes } from "../../experiments/chosen-fixes.ts";
import { evaluateShown } from "../experiment.ts";
import type { EngineOptions } from "../messages.ts";
import { stagedProgress } from "../progress.ts";
import { setUserFiles } from "../shims/user-files.ts";
import type { AssessedFixes, FixesReply, FixesRequest } from "./messages.ts";

export async function answerFixes(
  { kind, folder, choice, chosen }: FixesRequest,
  options: EngineOptions,
): Promise<FixesReply> {
  const { details } = await evaluateShown(folder, choice, options);
  const scenario = details.kind === "Scenario" ? details : undefined;
  const choose = present(scenario?.chooseFixes, "the view lists fixes");
  const { currency } = present(scenario?.answer.improvements?.solution, "listed fixes are a solution");
  setUserFiles(folder.files);
  // The number of runs is not known in advance.
  const { progressOf } = stagedProgress("Assessing your choice", [], (text) => options.onProgress(text, 0));
  const fixes = await choose(chosen, { workers: options.workers, progressOf });
  return { kind, ...assessedFixes(fixes, chosen.length, currency) };
}

function assessedFixes(fixes: ChosenFixes, count: number, currency: string): AssessedFixes {
  const subject = count === 1 ? "The chosen change" : `The ${count} chosen changes`;
  const refused = (reason: string): AssessedFixes => ({
    title: `${subject} cannot be applied alone`,
    total: "",
    outcome: [reason],
    patch: "",
  });
  switch (fixes.kind) {
    case "incomplete":
      return refused("The files would be incomplete without a change that you have left out.");
    case "blocking":
      return refused(blockedText(fixes.blocks));
    case "assessed": {
      const { label, isConfirmed, price, remaining, patch } = fixes;
      if (!isConfirmed) return refused(remaining.join(" "));
      return {
        title: `With only ${count === 1 ? "the chosen change" : `the ${count} chosen changes`}, the result is ${label}`,
        total: totalText({ price, currency }),
        outcome: remaining.map(withArrows),
        patch,
      };
    }
  }
}
