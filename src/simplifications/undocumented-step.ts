import { nameText } from "../base/words.ts";
import type { Simplification } from "./shared/definition.ts";
import { LOST_WRITES, SERVING } from "./shared/metrics.ts";

export const SIMPLIFICATION: Simplification = {
  name: "undocumentedStep",
  rank: 80,
  help: {
    description:
      "A step for which the product documents no [procedure](../reference/procedures.md), or only a risky one, works as its serving rule suggests.",
    when: "Such a step changed the application.",
  },
  metrics: [...SERVING, ...LOST_WRITES, "singleCopy"],
  reliedOn: ({ conditions = [] }) =>
    conditions
      .filter(({ facts }) => facts?.risk)
      .map(({ of, detail: stepKind, facts }) => ({
        id: `${of} ${stepKind} ${facts?.risk}`,
        of,
        text: `${stepKind} works on ${nameText(of)}, although ${facts?.risk}`,
      })),
};
