/** What a worker needs to run the trials of one group of workloads, and what it returns. */
import type { Finding, Trial, TrialOutcome } from "../../base/check/result.ts";
import type { DrainLimit } from "../../base/metrics/conditions.ts";
import type { MeshModel } from "../../cluster/model/mesh.ts";
import type { ManifestGroup } from "../../kube/read/snapshot.ts";
import type { TextFile } from "../../kube/read/texts.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import type { BlamedField } from "../../outages/diagnosis/types.ts";
import type { TimingsInput } from "../../scenario/schema/load.ts";
import type { ScenarioFields } from "../../scenario/schema/scenario.ts";
import type { LongLivedClients } from "../long-lived-clients.ts";
import type { RuleName } from "../rules/list.ts";

/**
 * - `sampled`: a group of workloads by itself, on the placements that the scheduler can produce.
 * - `snapshot`: a whole cluster, on its real placement.
 * - `capacity`: a whole cluster on one placement, only to see whether the nodes and the control plane suffice.
 * - `quota`: a whole namespace, only to see whether its ResourceQuotas leave capacity for each rollout.
 */
export type TrialScope = "sampled" | "snapshot" | "capacity" | "quota";

/** The namespace of the pods that only take up capacity, in place of the other pods of a cluster. */
export const OTHER_PODS_NAMESPACE = "seatrial-other-pods";

export interface TrialJob {
  readonly name: string;
  readonly scope: TrialScope;
  /** The `spec` of a scenario without trials, its reduced manifests, and the other files that it refers to. */
  readonly spec: ScenarioFields;
  readonly manifests: readonly ManifestGroup[];
  readonly files: readonly TextFile[];
  /** For the name of each application profile, its `unchecked`. */
  readonly uncheckedProfiles: ReadonlyMap<string, string | undefined>;
  /** The job's manifests are reduced and distinct, so they no longer show every gap in the routes of a mesh. */
  readonly meshGaps: MeshModel["gaps"];
  /** The workloads that belong to another group, and are only present because these workloads need them. */
  readonly supporting: readonly string[];
  /** Read-only Services that nothing is known to use. They have no pod after a failover between two members. */
  readonly unused: readonly string[];
  readonly knowsNodes: boolean;
  /** The number of nodes in each pool of the whole cluster, by its key. It is empty if the nodes are estimated. */
  readonly poolSizes: Readonly<Record<string, number>>;
  /** The workloads whose operator or preStop hook stands in for a PodDisruptionBudget. */
  readonly selfProtecting: readonly string[];
  /** The entries of `workload.timings` that come from the user or from a snapshot. */
  readonly givenTimings: readonly TimingsInput[];
  readonly slowStarts: readonly SlowStart[];
  readonly longLived: readonly LongLivedClients[];
  /** The number of jobs among which the trials are divided. */
  readonly parts: number;
  /** Runs every trial, each by itself. Tests compare this with the pruned set. */
  readonly exhaustive: boolean;
}

/** The condition of a finding whose fix is being tried. Its trials run with that start, even if they seem harmless. */
export interface SlowStart {
  readonly of: string;
  readonly kind: Trial["kind"];
  readonly seconds: number;
}

/** What a trial did to one Service, or to a workload that has none. */
export interface Observation extends TrialOutcome {
  readonly service?: string;
  /** The workloads whose pods decide the outcome. */
  readonly involved: readonly string[];
  /** The fields that repeat the trial when they are added to the job's `spec`. */
  readonly replay: ScenarioFields;
}

/** A root cause, as far as one trial shows it. */
export interface Weakness
  extends Pick<
    Finding,
    | "severity"
    | "workloads"
    | "why"
    | "object"
    | "cause"
    | "stages"
    | "isWorker"
    | "importance"
    | "fullSeverity"
    | "hasOnePod"
  > {
  readonly rule: RuleName;
  /** The setting to change. Without one, the finding points to `object`, or else to the first workload. */
  readonly field?: BlamedField | undefined;
  /** The exact place of that setting in its object, if the table of settings has none or a coarser one. */
  readonly path?: YamlPath;
  /** Set if the cause lies in the nodes or the quota that the workload shares with others. */
  readonly needsWholeCluster?: true;
  /** Set if the outage needs an unlucky order of drains or deletions, unlucky roles of pods, or the loss of all spot nodes. It is then only a warning. */
  readonly isWorstCase?: true;
  /** Set if the outage rests on the gap between drains that is assumed without a provider. */
  readonly assumesGap?: true;
  /** Set if the outage lasts until the replacement from an earlier drain is Ready, so that a faster upgrade prolongs it. */
  readonly dependsOnPace?: true;
  /** Set if serving after SIGTERM removes the weakness by its nature, so that no further trial needs to show it. */
  readonly needsEarlyExit?: true;
  /** Set if the severity rests on a new pod needing more than this to listen. */
  readonly minListenSeconds?: number;
  /** The provider's limit for a drain that this weakness holds up. */
  readonly limit?: DrainLimit;
  /** Set if only one subset of a mesh is down, which fails this fraction of the Service's requests. */
  readonly subset?: { readonly fraction: number } & Pick<
    TrialOutcome["figures"],
    "downSeconds" | "untilRepair"
  >;
}

export interface Symptom extends Observation, Weakness, Pick<Finding, "likelihood"> {
  /** Other Services that lose requests, for a cause that concerns the whole cluster. */
  readonly alsoDown?: readonly string[];
  /** The longest uninterrupted period of the harm. */
  readonly longestSeconds?: number;
}

/** A root cause that was read from the manifests, so that there is no trial to replay. */
export interface Defect extends Omit<Symptom, "replay">, Pick<Finding, "present"> {
  readonly object: string;
  readonly replay?: undefined;
}

/** A Service of a job about which its trials say nothing. */
export interface UncheckedService {
  readonly service: string;
  readonly reason: string;
}

/** What the trials of a job cover. */
export interface Coverage {
  readonly checked: readonly string[];
  readonly unchecked: readonly UncheckedService[];
  /** The workloads that have Ready pods without a failure. */
  readonly started: readonly string[];
  /** Those of them whose outages are measured, because they serve one of the `checked` Services or are `workers`. */
  readonly workloads: readonly string[];
  readonly workers: readonly string[];
}

/** `lateListen` is a time to listen for which probes allow more than the usual range. */
export type OpenTiming = "listen" | "lateListen" | "stop";

export interface TrialResults extends Coverage {
  readonly symptoms: readonly Symptom[];
  readonly observations: readonly Observation[];
  /** What the trials of the job's `slowStarts` did. */
  readonly verifications: readonly Observation[];
  /** The timings that the input leaves open for a workload of the job. */
  readonly openTimings: readonly OpenTiming[];
  readonly rolledOut: number;
  readonly runs: number;
}

/** The other scopes only add what a group by itself cannot show. */
export function coversServices({ scope }: TrialJob): boolean {
  return scope === "sampled" || scope === "snapshot";
}

export function findingId({ rule, workloads, object, replay }: Symptom | Defect): string {
  if (replay === undefined) return `${rule}:${object}`;
  // A snapshot without Deployments has only their ReplicaSets, whose names change with every rollout.
  const workload = workloads[0]?.replace(/^(replicaset\/.+)-[bcdfghjklmnpqrstvwxz2456789]{5,10}$/, "$1");
  return `${rule}:${workload ?? "cluster"}`;
}
