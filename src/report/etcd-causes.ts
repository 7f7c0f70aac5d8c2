/** Says why the variants of an EtcdStudy had trouble, with the conditions and the diagnosis that a Scenario has. */

import { listText } from "../base/words.ts";
import type { EtcdExperimentResult } from "../experiments/results/etcd-result.ts";
import { describedConditions } from "./condition-sentences.ts";
import { adviceSentences, type ExplainedState, explainStates, isSelfExplanatory } from "./states.ts";

/** One kind of trouble with one cause. The texts describe the first variant that has it. */
export interface EtcdCause {
  readonly variants: readonly string[];
  /** What happened and why. */
  readonly text: string;
  /** The sentences that name the setting and the remedy. */
  readonly advice: readonly string[];
  /** It is absent for a planned defragmentation, which is no bad state. */
  readonly diagnosis?: ExplainedState;
}

/** Within a variant, the most severe trouble comes first. */
export function etcdCauses({ study, runs }: EtcdExperimentResult): EtcdCause[] {
  const runsByVariant = Map.groupBy(runs, ({ cell }) => cell);
  const found = study.cells.flatMap(({ name, horizonUs }) =>
    describedConditions(runsByVariant.get(name) ?? []).map((described) => ({
      name,
      horizonUs,
      ...described,
    })),
  );
  const alike = Map.groupBy(found, ({ row: { condition, cause, untilUs } }) =>
    [condition, cause, untilUs === null].join(),
  );
  return [...alike.values()].flatMap(([first, ...others]): EtcdCause[] => {
    if (first === undefined) return [];
    const diagnosis = explainStates(first.run, first.horizonUs).get(first.row);
    const variants = [...new Set([first, ...others].map(({ name }) => name))];
    const more =
      variants.length === study.cells.length ? "every other variant" : listText(variants.slice(1), 2);
    const sentences = [
      study.cells.length === 1 ? first.sentence : `With ${first.name}: ${first.sentence}`,
      ...(diagnosis === undefined || isSelfExplanatory(diagnosis) ? [] : [diagnosis.reason]),
      ...(variants.length > 1 ? [`It also happened with ${more}.`] : []),
    ];
    const advice = diagnosis === undefined ? [] : adviceSentences(diagnosis);
    return [{ variants, text: sentences.join(" "), advice, ...(diagnosis && { diagnosis }) }];
  });
}
