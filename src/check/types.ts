/** The input of a check, and the interface between the trials and the search for fixes. */

import type {
  CheckResult,
  Finding,
  Gate,
  Location,
  Severity,
  TrialKind,
  TrialOutcome,
} from "../base/check/result.ts";
import type { Omission } from "../base/problem.ts";
import type { Micros } from "../base/units/time.ts";
import type { TextFile } from "../kube/read/texts.ts";
import type { YamlDocument } from "../kube/read/yaml-document.ts";
import type { ObjectField } from "../remedies/manifests/edits.ts";
import type { StatedImportance } from "../scenario/importance/stated.ts";
import type { ClusterFacts, OwnSettings } from "../scenario/init/facts.ts";
import type { SlowStart } from "./trials/types.ts";

export interface CheckInput {
  readonly name: string;
  /** The manifests or the snapshot, as parsed. A fix is tried by checking changed copies of them. */
  readonly documents: readonly YamlDocument[];
  readonly settings: CheckSettings;
  /** The files, objects and fields that were left out when the input was read. */
  readonly unread?: readonly Omission[];
  /** Set if the user's own charts or kustomizations deploy the objects, so that none is an add-on of the provider. */
  readonly isDeployedByUser?: boolean;
}

/** What seatrial.yaml says about the cluster and its objectives. */
export interface CheckSettings extends OwnSettings {
  readonly gate?: Gate | undefined;
  readonly objectives: readonly CheckObjective[];
  readonly importance?: readonly StatedImportance[];
  readonly connections?: readonly CheckConnections[];
  /** The names or patterns of the gaps that `spec.assumptions` accepts. */
  readonly ignored?: readonly string[];
  /** Nodes that are added to every zone, to try spare capacity as a fix. Each is a copy of the zone's largest node. */
  readonly spareNodesPerZone?: number;
  readonly slowStarts?: readonly SlowStart[];
}

/** How long the clients of some Services keep a connection to a lost pod. */
export interface CheckConnections extends Location {
  /** A Service as `service/NAMESPACE/NAME`, in which `*` matches any text. */
  readonly of: string;
  readonly timeoutUs: Micros;
}

export interface CheckObjective {
  /** A Service as `service/NAMESPACE/NAME`, in which `*` matches any text. */
  readonly of: string;
  /** The longest time for which requests may fail in any trial. */
  readonly atMostUs: Micros;
  /** The kinds of trial to which it applies, if not to all. */
  readonly under?: readonly TrialKind[];
  readonly severity: Severity;
}

/** The findings for one version of the input, without fixes. */
export interface CheckAssessment extends CheckResult {
  /** For each workload and Service, the worst trial of each kind, also if it did no harm. */
  readonly outcomes: ReadonlyMap<string, readonly TrialOutcome[]>;
  /** For each finding's `id`, the field behind its location. */
  readonly fields: ReadonlyMap<string, ObjectField | undefined>;
  readonly facts: ClusterFacts;
  /** The number of pods in a snapshot, and 0 for manifests. */
  readonly snapshotPods: number;
  /** The ids of the findings that any workload can cause, because they concern the nodes, a quota or the control plane. */
  readonly sharedCauses: ReadonlySet<string>;
  /** Returns these workloads, and all whose results can depend on them in another way than through a shared cause. */
  relatedTo(workloads: ReadonlySet<string>): Set<string>;
  /** Returns the scenarios that the findings refer to, with their manifests. */
  replayFiles(): TextFile[];
  /** Repeats the trials of another input's findings on this input, such as the one with all fixes. */
  repeatTrials(findings: readonly Finding[]): RepeatedTrials;
}

export interface RepeatedTrials {
  /** The scenario for each finding's `id`. A finding is absent if no trial of its kind affects its workloads here. */
  readonly scenarios: Readonly<Record<string, string>>;
  readonly files: readonly TextFile[];
}

/**
 * Runs the trials for an input. Workloads whose objects are the same as in an earlier call are not simulated again.
 * In a snapshot, `changed` names the workloads whose pods are scheduled anew because their template has changed. With
 * `focus`, only an excerpt of a snapshot is simulated, and only the findings of those workloads have a meaning.
 */
export type Assess = (
  input: CheckInput,
  changed?: readonly string[],
  focus?: ReadonlySet<string>,
) => Promise<CheckAssessment>;
