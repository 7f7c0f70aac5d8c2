/** Generates the files of a study, and prepares its first three steps. */

import type { TextFile } from "../../../kube/read/texts.ts";
import type { Generated } from "../messages.ts";
import type { FormStep, Recipe } from "../study/messages.ts";
import type { Address } from "./address.ts";
import { scenarioFiles } from "./input-kind.ts";
import { fingerprintOf, type Input, sitesKey } from "./inputs.ts";
import { type Ask, LoadFailure } from "./load-failure.ts";
import type { StepView } from "./session.ts";
import type { Study } from "./study.ts";

/** Finds out whether the files are a study, or what one can be generated from. */
export async function readInput(input: Input, ask: Ask): Promise<void> {
  const { files, experiments } = input;
  const [first] = experiments;
  if (first !== undefined) input.found ??= await ask({ kind: "findStudy", files, path: first }, "foundStudy");
  else if (files.length > 0) input.tables ??= await ask({ kind: "findTables", files }, "tables");
}

/** Returns what the input's own recipe gives. */
export async function generatedFrom(
  input: Input,
  recipe: Recipe,
  ask: Ask,
): Promise<Generated & Pick<Input, "scenarios">> {
  const known = input.generated.get(sitesKey(recipe.sites));
  if (known !== undefined) return known;
  const generated = await generate(recipe, ask);
  const withScenarios = { ...generated, scenarios: scenarioFiles(generated.files) };
  input.generated.set(sitesKey(recipe.sites), withScenarios);
  return withScenarios;
}

export async function loadStep(
  input: Input,
  study: Study,
  step: FormStep,
  address: Address,
  ask: Ask,
): Promise<StepView> {
  const { recipe, path } = study;
  const view = { kind: "step", step, files: recipe?.sources ?? [], overrides: [] } as const;
  if (step === "values") {
    const { files } = await ask(
      { ...(await changedStudy(input, study, address, ask)), validates: path },
      "changed",
    );
    return { ...view, folder: { id: fingerprintOf(files), path, files } };
  }
  const isUntouched = recipe?.out === undefined && address.changes.length === 0;
  if (step === "sites" || recipe === undefined || !study.isWritten || isUntouched) return view;
  try {
    const { files: generated } = await generatedFrom(input, recipe, ask);
    const { overrides } = await ask(
      { ...(await changedStudy(input, study, address, ask)), generated },
      "changed",
    );
    return { ...view, overrides };
  } catch (error) {
    // This step is the place to correct a table from which nothing can be generated.
    if (error instanceof LoadFailure && error.view.errors.length > 0) return view;
    throw error;
  }
}

export function byPath(a: TextFile, b: TextFile): number {
  return a.path < b.path ? -1 : 1;
}

export function generate({ sources, ...rest }: Recipe, ask: Ask): Promise<Generated> {
  return ask({ kind: "generate", files: sources, ...rest }, "generated");
}

/** Returns the request that applies the changes of the address. */
export async function changedStudy(
  input: Input,
  study: Study,
  { file, layouts, sites, changes }: Address,
  ask: Ask,
) {
  const { files } =
    input.experiments.length > 0 ? input : await generatedFrom(input, { sources: input.files, sites }, ask);
  return { kind: "applyChanges", files, path: layouts[0] ?? (file || study.path), changes } as const;
}
