/** Applies `--each-failure` to a study. Each variant gets the standard failures of its own topology. */

import { present } from "../../base/assert.js";
import type { Model, ScenarioModel } from "../../cluster/model/model.js";
import { BadInput } from "../../experiments/input/bad-input.js";
import type { OpenedStudy } from "../../experiments/input/open-study.js";
import { withAppliedObjectives } from "../../experiments/input/open-study.js";
import { objectiveContext } from "../../experiments/runner/objective-context.js";
import { distinctProblems, Problems } from "../../kube/read/problems.js";
import { compileWithFailures } from "../../outages/compile-failures.js";
import { resolveObjectives } from "../../scenario/compile/objective-failures.js";
import type { Objective } from "../../scenario/objectives.js";

/** What the flag changes in a variant. The rest is compiled again when it is needed, because a model can be large. */
interface Changes extends Pick<ScenarioModel, "replications" | "wantedReplications" | "assumptions"> {
  readonly model: Pick<Model, "failures" | "horizonUs" | "earlyEnd">;
}

/** `only` limits the work to some variants, and gives them this number of runs of each failure. */
export async function withStandardFailures(
  opened: OpenedStudy,
  only?: { readonly variants: readonly number[]; readonly rounds: number },
): Promise<OpenedStudy> {
  const { study, plan } = opened;
  if (plan.mser5 !== undefined)
    throw new BadInput([
      `--each-failure: expected a duration as spec.warmUp of ${study.file}, got mser5; the failures are chosen for the end of the warm-up, before any run`,
    ]);
  const changes = new Map<number, Changes>();
  const warnings = [...opened.warnings];
  const contexts = [];
  const eachFailure = [];
  for (const variant of only?.variants ?? study.variants.keys()) {
    const scenario = opened.openedVariant(variant);
    const options = { ...scenario.options, ...(only && { replications: only.rounds }) };
    // The study has already reported the warnings about its files.
    const valid = await compileWithFailures({ ...scenario, options, hidesWarning: () => true });
    const { model, replications, assumptions = [] } = valid.compiled;
    const { failures, horizonUs, earlyEnd } = model;
    const objectives = plan.objectives ? ownObjectives(opened, variant) : valid.objectives;
    const rounds = present(valid.compiled.wantedReplications, "the standard failures run in rounds");
    changes.set(variant, {
      replications,
      wantedReplications: rounds,
      assumptions,
      model: { failures, horizonUs, ...(earlyEnd && { earlyEnd }) },
    });
    warnings.push(...valid.warnings);
    contexts[variant] = objectiveContext(model);
    eachFailure[variant] = { rounds, objectives };
  }
  return {
    ...opened,
    warnings: distinctProblems(warnings),
    plan: {
      ...plan,
      replications: eachFailure.reduce((most, { rounds }) => Math.max(most, rounds), 1),
      contexts,
      separateFailures: contexts.map(({ separateFailures }) => separateFailures),
      eachFailure,
    },
    openedVariant: (variant) => withAppliedObjectives(opened, variant),
    compiledVariant(variant) {
      const { model, ...rest } = present(changes.get(variant), "the variant has its failures");
      const compiled = opened.compiledVariant(variant, model.horizonUs);
      return { ...compiled, ...rest, model: { ...compiled.model, ...model } };
    },
  };
}

/** An objective that names a failure of the file applies to the standard failure that replaces it. */
function ownObjectives(opened: OpenedStudy, variant: number): Objective[] {
  const place = { document: opened.study.document, at: ["spec"] };
  const { parsed } = withAppliedObjectives(opened, variant);
  return resolveObjectives(parsed, opened.compiledVariant(variant).model, place, new Problems());
}
