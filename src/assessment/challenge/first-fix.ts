/** Names the first remedy for each risk. Only `--try-fixes` simulates it (assessment/fixes). */

import { groupedBy } from "../../base/units/lists.js";
import { nameText } from "../../base/words.js";
import { DATA_METRICS } from "../../experiments/runner/objectives.js";
import { ChangeSet, caveatsOf } from "../../remedies/fixes/change-set.js";
import type { EditedFiles } from "../../remedies/fixes/files.js";
import { FIXES } from "../../remedies/fixes/table.js";
import { FIX_RANKS, type Need } from "../../remedies/list/remedy.js";
import type { RiskNeed } from "../../remedies/list/risks.js";
import { fixesForRisk } from "../../remedies/list/risks.js";
import { needsOf } from "../fixes/needs.js";
import type { RiskFix } from "./risks.js";
import type { PlacementTrial } from "./search.js";

const SWITCH_BACK: RiskFix = {
  changes: ["move the primary and its standbys back after each failover or upgrade"],
  edits: [],
  caveats: [],
  simulated: false,
};

/** Returns the fixes that prevent the placements which are blamed on `of`. */
export function riskNeeds(of: string, findings: readonly PlacementTrial[]): RiskNeed[] {
  const found = blamedOn(of, findings).flatMap(
    ({ culprits, family: { topologyKey }, placement: { history }, results }) => {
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
    },
  );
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

/** Returns the change that `--try-fixes` would try first, or null. */
export function firstFix(
  of: string,
  needs: readonly Need[],
  findings: readonly PlacementTrial[],
  files: EditedFiles,
): RiskFix | null {
  const own = blamedOn(of, findings);
  const [first] = own;
  if (first === undefined) return null;
  const { results, run, misses } = first;
  const { model } = results;
  const diagnosed = misses.flatMap(({ of: subject, objective }) => {
    const kind =
      objective === undefined ? "state" : DATA_METRICS.includes(objective.metric) ? "data" : "requests";
    return needsOf(results, { kind, of: subject });
  });
  const all = [...needs.map((need) => ({ ...need, model, run, failures: model.failures })), ...diagnosed];
  for (const wanted of all.sort((a, b) => FIX_RANKS[a.fix] - FIX_RANKS[b.fix]))
    for (const alternative of FIXES[wanted.fix].alternatives) {
      const candidate = new ChangeSet(files).with(wanted, alternative);
      if (!candidate?.isPatchable()) continue;
      const changes = candidate.shown();
      return {
        changes: changes.map((one) =>
          one.of === undefined || one.of === nameText(of) ? one.summary : `${one.summary} for ${one.of}`,
        ),
        edits: candidate.files.fieldEdits(),
        caveats: caveatsOf(changes),
        simulated: false,
      };
    }
  return areAboutRoles(of, own) ? SWITCH_BACK : null;
}

function blamedOn(of: string, findings: readonly PlacementTrial[]): PlacementTrial[] {
  return findings.filter(({ culprits }) => culprits.some((one) => one.of === of));
}

function areAboutRoles(of: string, findings: readonly PlacementTrial[]): boolean {
  return findings.every(
    ({ placement, culprits }) =>
      placement.history !== "new" &&
      culprits.some((one) => one.of === of && ["primary", "standby", "syncCopies"].includes(one.kind)),
  );
}
