/** Decides whether an address shows a study, which steps that has, and which of them can be opened. */

import { GENERATED_FILE } from "../messages.ts";
import type { Recipe } from "../study/messages.ts";
import { type Address, STEPS, type Step } from "./address.ts";
import type { Input } from "./inputs.ts";

export interface Study {
  readonly steps: readonly Step[];
  /** The step that the address shows. */
  readonly step: Step;
  /** Whether its scenario exists. It is written when the user goes on from the sites. */
  readonly isWritten: boolean;
  /** The main scenario. */
  readonly path: string;
  /** It is not set for a scenario that was not generated from sites. */
  readonly recipe: Recipe | undefined;
}

/** Returns undefined for the findings of a check, for an experiment that is no scenario, and until the files were read. */
export function studyOf(input: Input, address: Address): Study | undefined {
  const [first] = input.experiments;
  if (first !== undefined) {
    const { hasValues, recipe } = input.found ?? {};
    if (hasValues === undefined || !input.scenarios.includes(first)) return undefined;
    // Scenarios that were opened together need not have anything in common.
    const path = recipe === undefined && input.scenarios.includes(address.file) ? address.file : first;
    return written(recipe ? STEPS : hasValues ? ["values", "result"] : ["result"], path, recipe, address);
  }
  const recipe = { sources: input.files, sites: address.sites };
  if (address.sites.length > 0) return written(STEPS, GENERATED_FILE, recipe, address);
  if (address.file === GENERATED_FILE)
    return written(["values", "result"], GENERATED_FILE, undefined, address);
  if (address.step === null && input.files.length > 0 && input.tables?.asksForStudy !== true)
    return undefined;
  const step = address.step ?? "services";
  return { steps: STEPS, step, isWritten: false, path: GENERATED_FILE, recipe };
}

function written(steps: readonly Step[], path: string, recipe: Recipe | undefined, { step }: Address): Study {
  return {
    steps,
    step: step !== null && steps.includes(step) ? step : "result",
    isWritten: true,
    path,
    recipe,
  };
}
