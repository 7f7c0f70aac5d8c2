/** Puts the warnings that qualify only some objectives into the model, where the simplifications find them. */

import type { Problem } from "../../base/problem.ts";
import { WARNINGS } from "../../base/warnings.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { InputDoubt } from "../../cluster/model/dependencies.ts";
import type { Model } from "../../cluster/model/model.ts";

export function compileInputDoubts(problems: readonly Problem[], model: Model): Pick<Model, "inputDoubts"> {
  const doubts = problems.flatMap(({ warning, doubt = {} }): InputDoubt[] => {
    const row = warning && WARNINGS[warning];
    if (warning === undefined || row?.is !== "doubt" || row.decidedBy !== "objectives") return [];
    const { subjects = ["cluster"], lacks, missing, provider } = doubt;
    const clusters = clustersOf(model).filter(({ name }) => doubt.clusters?.includes(name));
    const facts = {
      warning,
      subjects,
      ...(lacks !== undefined && { lacks }),
      ...(missing !== undefined && { missing }),
      ...(provider !== undefined && { provider }),
    };
    return clusters.length === 0
      ? [{ ...facts, assumes: row.assumes }]
      : clusters.map(({ name, centres }) => ({
          ...facts,
          assumes: lacks === undefined ? row.assumes : `cluster ${name} has ${lacks}`,
          cluster: { name, centres },
        }));
  });
  const distinct = [...Map.groupBy(doubts, (doubt) => JSON.stringify(doubt)).values()].flatMap((equal) =>
    equal.slice(0, 1),
  );
  return distinct.length === 0 ? {} : { inputDoubts: distinct };
}
