/**
 * What the search for bad placements (placements.ts) has found, as plain data. Shards store it and `--json` prints most of it, so
 * its keys are released.
 */

import type { ClusterState } from "../../base/metrics/cluster-state.ts";
import type { ConditionName } from "../../base/metrics/conditions.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import type { ExposureKind, LostRedundancy, PlacementHistory } from "../../outages/placement-kinds.ts";
import type { StateLoad } from "../../outages/survivor-types.ts";
import type { REQUIREMENTS } from "../../outages/types.ts";
import type { RiskNeed } from "../../remedies/list/risks.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { ScenarioFields } from "../../scenario/schema/scenario.ts";
import type { DoubtFindings } from "../doubts/findings.ts";
import type { ObjectiveMeasurement } from "../judgement/judge.ts";
import type { ReasonKind } from "../judgement/reasons.ts";
import type { ChosenRun } from "./chosen-runs.ts";
import { isOnEveryRun } from "./misses.ts";

/** An objective that a run has missed for one subject. Without `objective`, it is `spec.requirements`. */
export interface SubjectMiss {
  readonly failure: string;
  readonly of: string;
  readonly objective?: Objective;
  /** Set in the risk of a new cluster, if only placements with a history had this miss. */
  readonly needsHistory?: true;
  /** Set if each own run of a state has it, which decides even an objective on the mean. */
  readonly isInEachRun?: true;
  /** Set if the run does not miss the objective, but has this other reason against a PASS. */
  readonly harm?: StateHarm;
}

/** A placement of one workload or store on which a simulated failure has missed an objective. */
export interface Risk {
  readonly policy: string;
  /** The layout, variant or month, if there are several. */
  readonly candidate?: string;
  /** The subject that is badly placed. Another one can miss the objective because of it. */
  readonly of: string;
  /** How the cluster gets the placement. */
  readonly history: PlacementHistory;
  /** For the history `siteLoss`, such as `site city`. */
  readonly repaired?: string;
  /** These five fields describe the exposure of the witness, as in "2 of 3 members in centre a". */
  readonly kind: ExposureKind | "anyPlacement";
  readonly count: number;
  readonly size: number;
  readonly place: string;
  readonly dependent?: string | undefined;
  /** Set if a required spread allows the placements too, as it does 1 of 2 pods in a centre. The remedy is that of the run. */
  readonly isEvenlySpread?: true;
  /** Set if it takes another state than the written one. */
  readonly state?: RiskState | undefined;
  /** Set for the kind `anyPlacement`, which the own runs of a state miss. It has no exposure, but the values of such a run. */
  readonly missed?: MeasuredMiss | undefined;
  /** The first is that of the witness. */
  readonly misses: readonly SubjectMiss[];
  /** The file in the results folder, and the fields in which it differs from the user's scenario. */
  readonly witness: WitnessFile & { readonly fields: ScenarioFields };
  /** The fixes that prevent the placement, as remedies/list names them. */
  readonly needs: readonly RiskNeed[];
  /** It is null if no remedy applies, and at the depth `placements`. */
  readonly fix: RiskFix | null;
}

/** The reasons that a single run can show, and that are a WARN in the written scenario too. */
export const STATE_HARMS = [
  "wasDown",
  "openOutage",
  "overload",
  "lastingOutage",
  "longOutage",
  "dataLoss",
  "uncoveredOutage",
  "noRunningPod",
  "badState",
  "obstacle",
] as const satisfies readonly ReasonKind[];

export interface StateHarm {
  readonly kind: (typeof STATE_HARMS)[number];
  readonly condition?: ConditionName;
  /** Set if it harms an internal Service whose users are unknown. The objective of the miss is then only the yardstick. */
  readonly isInternal?: true;
}

export interface RiskState extends ClusterState {
  /** Set if a miss in it cannot fail the scenario. */
  readonly isWarningOnly?: true;
}

export interface MeasuredMiss {
  readonly miss: SubjectMiss;
  /** What the run has reached. It is absent for a miss of `spec.requirements`. */
  readonly measured?: Pick<ObjectiveMeasurement, "value" | "worst" | "unit"> & {
    /** Whether the subject's outage in that run lasts until the failure is repaired. */
    readonly needsRepair: boolean;
    /** Set if the objective counts requests, and they failed for another reason than the run's failure, such as a rollout. */
    readonly isAnyway?: true;
  };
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
    /** The name of the chart's value that decides the field, if one is known. */
    readonly value?: string;
    readonly object: string | null;
    readonly path: YamlPath;
    readonly to: unknown;
  }[];
  /** What the simulation cannot tell, in full sentences. */
  readonly caveats: readonly string[];
  /** False if it is only something to try. */
  readonly simulated: boolean;
}

export interface PlacementFindings extends DoubtFindings {
  /** The number of sampled placements. */
  readonly samples: number;
  /** The events after which placements were sampled. It is absent if there were none. */
  readonly histories?: readonly PlacementHistory[];
  /** The number of runs on those placements and of their witnesses, without those under the worse readings of doubts. */
  readonly simulations: number;
  readonly risks: readonly Risk[];
  /** The subjects with a suspect placement that could not be simulated. */
  readonly untried: readonly UntriedPlacement[];
  /** What the stated ways back do not restore. */
  readonly unrestored?: readonly Unrestored[];
  /** The states that were tried besides the written one. */
  readonly states?: readonly ClusterState[];
  /** Whether the survivors carry the load in those states. It is absent without a load model. */
  readonly stateLoads?: readonly StateLoad[];
  /** The policies that were searched. */
  readonly searches: readonly RiskSearch[];
}

/** Joins the histories of several searches. */
export function distinctHistories(
  searches: readonly Pick<PlacementFindings, "histories">[],
): Pick<PlacementFindings, "histories"> {
  const histories = [...new Set(searches.flatMap((search) => search.histories ?? []))];
  return histories.length > 0 ? { histories } : {};
}

/** `witness` is the scenario that starts on `placement`. Both are absent if the placement is unknown. */
export interface UntriedPlacement extends Pick<Risk, "policy" | "candidate" | "of"> {
  readonly failure: string;
  readonly placement?: RiskPlacement;
  readonly witness?: Risk["witness"];
}

export interface Unrestored {
  readonly policy: string;
  readonly failure: string;
  /** The repaired site, such as `site city`. */
  readonly place: string;
  readonly lost: LostRedundancy;
}

export interface RiskSearch {
  readonly policy: string;
  /** What was left out, because the scenario's own runs miss it. */
  readonly missed?: readonly (Objective | typeof REQUIREMENTS)[];
  /** Set if the histories and the doubts were left out, because the scenario had failed already. */
  readonly hasEndedAtFail?: true;
}

/** The findings with the chosen runs, which a `ChallengeRecord` keeps apart. */
export interface Challenge extends PlacementFindings {
  /** The runs on placements of a new cluster that went worse than the scenario's own. */
  readonly chosenRuns: readonly ChosenRun[];
}

/** The part of a risk from which its sentence is made. */
export type RiskPlacement = Pick<
  Risk,
  "of" | "history" | "repaired" | "kind" | "count" | "size" | "place" | "dependent" | "state" | "missed"
>;

export function placementOf({
  of,
  history,
  repaired,
  kind,
  count,
  size,
  place,
  dependent,
  state,
  missed,
}: Risk): RiskPlacement {
  return {
    of,
    history,
    ...(repaired !== undefined && { repaired }),
    kind,
    count,
    size,
    place,
    dependent,
    ...(state && { state }),
    ...(missed && { missed }),
  };
}

/**
 * Returns the misses of a risk that count like those of the scenario's own runs, and so can fail it or refute a plan. One
 * placement does not decide an objective on the mean, but the own runs of a state do.
 */
export function decidingMisses({ history, state, misses }: Risk): SubjectMiss[] {
  if (history !== "new" || state?.isWarningOnly) return [];
  return misses.filter(
    ({ needsHistory, harm, isInEachRun, objective }) =>
      !needsHistory && !harm && (isInEachRun || isOnEveryRun(objective)),
  );
}
