/** What the search for bad placements has found (assessment/challenge/placements.ts), as plain data. */

import type { CompactRun } from "../../base/metrics/replication.js";
import { groupedBy } from "../../base/units/lists.js";
import { isDeepEqual } from "../../base/units/plain-data.js";
import type { YamlPath } from "../../kube/read/yaml-document.js";
import type { ExposureKind, PlacementHistory } from "../../outages/placement-kinds.js";
import type { REQUIREMENTS } from "../../outages/types.js";
import type { RiskNeed } from "../../remedies/list/risks.js";
import type { Objective } from "../../scenario/objectives.js";
import type { ScenarioFields } from "../../scenario/schema/scenario.js";
import {
  type DoubtFindings,
  type ReportedDoubt,
  reportedDoubt,
  withTriedDoubts,
} from "../doubts/findings.js";
import type { ObjectiveMeasurement } from "../judgement/judge.js";
import type { Reason } from "../judgement/reasons.js";

/** An objective that a run has missed for one subject. Without `objective`, it is `spec.requirements`. */
export interface SubjectMiss {
  readonly failure: string;
  readonly of: string;
  readonly objective?: Objective;
  /** Set in the risk of a new cluster, if only placements with a history had this miss. */
  readonly needsHistory?: true;
}

/** A placement of one workload or store on which a simulated failure has missed an objective. */
export interface Risk {
  readonly policy: string;
  /** The layout, variant or month, if there are several. */
  readonly candidate?: string;
  readonly of: string;
  readonly history: PlacementHistory;
  /** The witness has `count` of `size` in `place`, such as `centre a`. */
  readonly kind: ExposureKind;
  readonly count: number;
  readonly size: number;
  readonly place: string;
  readonly dependent?: string | undefined;
  /** The first is that of the witness. */
  readonly misses: readonly SubjectMiss[];
  /** The file in the results folder, and the fields in which it differs from the user's scenario. */
  readonly witness: WitnessFile & { readonly fields: ScenarioFields };
  /** The fixes that prevent the placement, as remedies/list names them. Older shards lack it. */
  readonly needs?: readonly RiskNeed[];
  /** It is null if no remedy applies. */
  readonly fix: RiskFix | null;
}

export interface WitnessFile {
  readonly file: string;
  /** Set if it has to be run with this `--failure`. */
  readonly failure?: string;
}

export interface RiskFix {
  /** A phrase for each change. One that edits the subject's own pods does not name it, so that risks can share it. */
  readonly changes: readonly string[];
  readonly edits: readonly {
    readonly file: string;
    readonly line: number;
    readonly object: string | null;
    readonly path: YamlPath;
    readonly to: unknown;
  }[];
  /** What the simulation cannot tell, in full sentences. */
  readonly caveats: readonly string[];
  /** False if it is only something to try. Older shards lack it, and simulated every fix. */
  readonly simulated?: boolean;
}

export interface PlacementFindings extends DoubtFindings {
  readonly samples: number;
  readonly simulations: number;
  readonly risks: readonly Risk[];
  /** The subjects with a suspect placement that could not be simulated. */
  readonly untried: readonly { readonly policy: string; readonly of: string; readonly failure: string }[];
  /** The policies that were searched. The shards of version 0.5.0 lack it. */
  readonly searches?: readonly RiskSearch[];
}

export interface RiskSearch {
  readonly policy: string;
  /** What was left out, because the scenario's own runs miss it. */
  readonly missed?: readonly (Objective | typeof REQUIREMENTS)[];
}

/** Why an answer lacks the challenge, or a part of it. */
export type ChallengeOmission =
  | {
      readonly kind:
        | "declined"
        | "unsimulated"
        | "oneReplication"
        | "witness"
        | "notStored"
        | "stopped"
        | "randomTimes";
    }
  /** A comparison of layouts has tried each failure alone, although a file has several in one run. */
  | { readonly kind: "splitFailures" }
  /** `--failure` has left out the other failures. */
  | { readonly kind: "oneFailure"; readonly failure: string }
  | { readonly kind: "policyError"; readonly policy: string; readonly error: string };

/** An answer names only the file of a witness, whose fields list the node of every pod. */
export interface ReportedRisk extends Omit<Risk, "witness" | "needs"> {
  readonly witness: WitnessFile;
}

export interface ReportedFindings extends Pick<PlacementFindings, "samples" | "simulations" | "untried"> {
  readonly risks: readonly ReportedRisk[];
  readonly doubts?: readonly ReportedDoubt[];
}

export function reportedFindings({
  samples,
  simulations,
  risks,
  untried,
  deciding = [],
}: PlacementFindings): ReportedFindings {
  const reported = risks.map(({ needs: _needs, ...risk }) => {
    const { fields: _, ...witness } = risk.witness;
    return { ...risk, witness };
  });
  const doubts = deciding.length > 0 && { doubts: deciding.map(reportedDoubt) };
  return { samples, simulations, risks: reported, untried, ...doubts };
}

/** Keeps what concerns one of the failures that take turns. */
export function findingsUnder(findings: PlacementFindings, failure: string): PlacementFindings {
  const isOwn = (one: { readonly failure: string }): boolean => one.failure === failure;
  return {
    ...findings,
    risks: findings.risks.map((risk) => ({ ...risk, misses: risk.misses.filter(isOwn) })),
    untried: findings.untried.filter(isOwn),
    settled: (findings.settled ?? []).flatMap(({ isPartial: _, ...one }) =>
      one.failures.includes(failure) ? one : [],
    ),
    open: (findings.open ?? []).filter(isOwn),
    deciding: (findings.deciding ?? []).filter(({ miss }) => isOwn(miss)),
  };
}

/** Such a run can be the worst, but is part of no mean or median. It has no recording and no row in the run tables. */
export function isChosen(run: Partial<Pick<CompactRun, "facts">> | undefined): boolean {
  return run?.facts?.hasChosenPlacement === true;
}

export interface Challenge extends PlacementFindings {
  /** The runs on placements of a new cluster that went worse than the scenario's own. */
  readonly chosenRuns: readonly ChosenRun[];
}

export interface ChosenRun {
  readonly failure: string;
  readonly run: CompactRun;
  /** The fields with which the scenario repeats the run. */
  readonly fields: ScenarioFields;
}

/**
 * Returns the misses that put something at risk: those that `verdicts` do not have already. `failure` is undefined unless
 * the failures take turns.
 */
export function openMisses(
  { misses, policy }: Risk,
  failure: string | undefined,
  verdicts: readonly ObjectiveMeasurement[],
): SubjectMiss[] {
  return misses.filter(
    (miss) =>
      miss.failure === (failure ?? miss.failure) &&
      !verdicts.some(
        (one) =>
          !one.met &&
          one.policy === policy &&
          one.of === miss.of &&
          (one.failure ?? miss.failure) === miss.failure &&
          isDeepEqual(one.objective, miss.objective),
      ),
  );
}

/** Returns what counts against one policy under one failure, from the doubts of its own runs and the challenge. */
export function challengedReasons(
  doubts: readonly Reason[],
  findings: PlacementFindings | undefined,
  policy: string,
  failure: string | undefined,
  verdicts: readonly ObjectiveMeasurement[],
): Reason[] {
  if (findings === undefined) return [...doubts];
  const { risks, untried } = findings;
  const atRisk = risks.flatMap((risk) => {
    const [{ of }, placement] = [risk, placementOf(risk)];
    return (risk.policy === policy ? openMisses(risk, failure, verdicts) : []).map(
      ({ objective }): Reason => ({ kind: "atRisk", of, placement, ...(objective && { objective }) }),
    );
  });
  const own = untried.filter((one) => one.policy === policy && one.failure === (failure ?? one.failure));
  return [
    ...withTriedDoubts(doubts, findings, policy, failure),
    ...atRisk,
    ...own.map(({ of }): Reason => ({ kind: "untriedPlacement", of })),
  ];
}

export type RiskPlacement = Pick<Risk, "of" | "history" | "kind" | "count" | "size" | "place" | "dependent">;

export function placementOf({ of, history, kind, count, size, place, dependent }: Risk): RiskPlacement {
  return { of, history, kind, count, size, place, dependent };
}

/** Numbers the chosen runs as further rounds, after the `planned` runs of each policy. `failures` are those that take turns. */
export function numberedRuns(
  chosen: readonly ChosenRun[],
  failures: readonly string[],
  planned: number,
): CompactRun[] {
  const turns = Math.max(1, failures.length);
  return [...groupedBy(chosen, ({ failure, run }) => `${run.policy} ${failure}`).values()].flatMap((own) =>
    own.map(({ failure, run }, index) => ({
      ...run,
      replication: (Math.ceil(planned / turns) + index) * turns + Math.max(0, failures.indexOf(failure)),
      facts: { ...run.facts, hasChosenPlacement: true },
    })),
  );
}
