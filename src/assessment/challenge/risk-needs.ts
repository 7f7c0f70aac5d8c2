/** Translates the culprits of a risk into the fixes that would prevent its placements. */

import { groupedBy } from "../../base/units/lists.js";
import { fixesForRisk, type RiskNeed } from "../../remedies/list/risks.js";
import type { PlacementTrial } from "./search.js";

/** Returns the fixes that prevent the placements which are blamed on `of`. */
export function riskNeeds(of: string, findings: readonly PlacementTrial[]): RiskNeed[] {
  const found = findings.flatMap(({ culprits, family: { topologyKey }, placement: { history }, results }) => {
    const { operators = [] } = results.model.applications?.find(({ name }) => name === of) ?? {};
    return culprits.flatMap(({ kind, size, amount, workloads, ...one }) => {
      if (one.of !== of || of === "cluster") return [];
      const subjects =
        kind === "operator" ? operators : kind === "dependency" && size === 1 ? [of] : workloads;
      const others = workloads.filter((name) => !subjects.includes(name));
      return fixesForRisk(kind, kind === "primary" ? amount : size).flatMap((fix) =>
        subjects.map((subject) => ({ fix, subject, topologyKey, history, others })),
      );
    });
  });
  return [...groupedBy(found, ({ fix, subject }) => `${fix} ${subject}`).values()].flatMap((own) => {
    // What holds through a history also holds in a new cluster, and the loss of a centre needs the strictest constraint.
    const worst =
      own.find(({ history }) => history === "centreLoss") ??
      own.find(({ history }) => history !== "new") ??
      own[0];
    const topologyKeys = [...new Set(own.map(({ topologyKey }) => topologyKey))];
    return worst
      ? {
          fix: worst.fix,
          subject: worst.subject,
          risk: { history: worst.history, topologyKeys, others: worst.others },
        }
      : [];
  });
}
