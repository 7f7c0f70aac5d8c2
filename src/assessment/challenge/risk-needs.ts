/**
 * Translates the culprits of a risk into the fixes that would prevent its placements.
 *
 * For example, both pods of `web` were in one centre in a new cluster, and on one node after an upgrade. That gives one need:
 * spread `web` over zones and nodes, in a way that holds through an upgrade.
 */

import { present } from "../../base/assert.ts";
import { fixesForRisk, type RiskNeed } from "../../remedies/list/risks.ts";
import type { PlaceExposure } from "./exposures.ts";
import type { PlacementTrial } from "./search.ts";

/** Returns one need for each fix and workload. `blamedTrials` are those whose misses were blamed on `of`. */
export function riskNeeds(of: string, blamedTrials: readonly PlacementTrial[]): RiskNeed[] {
  // No constraint on a workload prevents a shortage of the whole cluster.
  if (of === "cluster") return [];
  const needsRestartOnly = blamedTrials.every(({ placement }) => placement.history === "siteLoss");
  const needs = blamedTrials
    .flatMap((trial) =>
      trial.culprits
        .filter((culprit) => culprit.of === of)
        .flatMap((culprit) => needsOfCulprit(culprit, trial)),
    )
    // A restart after the repair of a site does nothing for a placement that has another history too.
    .filter(({ fix }) => fix !== "restart" || needsRestartOnly);
  return Array.from(Map.groupBy(needs, ({ fix, subject }) => `${fix} ${subject}`).values(), joinedNeeds);
}

function needsOfCulprit(culprit: PlaceExposure, trial: PlacementTrial): RiskNeed[] {
  const { kind, size, amount, workloads } = culprit;
  const subjects = workloadsToChange(culprit, trial);
  const { history, repair } = trial.placement;
  const risk = {
    history,
    ...(repair && { repair }),
    topologyKeys: [trial.family.topologyKey],
    others: workloads.filter((workload) => !subjects.includes(workload)),
  };
  // A spread helps a primary only if it shares its place, which its amount tells: the members there, or the primaries of shards.
  const podCount = kind === "primary" ? amount : size;
  return fixesForRisk(kind, podCount, history).flatMap((fix) =>
    subjects.map((subject) => ({ fix, subject, risk })),
  );
}

function workloadsToChange(
  { of, kind, size, workloads }: PlaceExposure,
  { results }: PlacementTrial,
): readonly string[] {
  if (kind === "operator")
    return results.model.applications?.find(({ name }) => name === of)?.operators ?? [];
  return kind === "preempted" || (kind === "dependency" && size === 1) ? [of] : workloads;
}

/** What holds through a history also holds in a new cluster, and the loss of a centre or a site needs the strictest constraint. */
function joinedNeeds(needs: readonly RiskNeed[]): RiskNeed {
  const strictest =
    needs.find(({ risk }) => risk.history === "centreLoss" || risk.history === "siteLoss") ??
    needs.find(({ risk }) => risk.history !== "new") ??
    present(needs[0], "a group has a need");
  const topologyKeys = [...new Set(needs.flatMap(({ risk }) => risk.topologyKeys))];
  return { ...strictest, risk: { ...strictest.risk, topologyKeys } };
}
