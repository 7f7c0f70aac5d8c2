/**
 * The format that `npm run record:scheduler` writes. A file holds the test cases of one category (`family`),
 * such as preemption. Each case is a small cluster as the API server showed it, with a running
 * kube-scheduler's decision for each pod.
 */

import {
  DEFAULT_KUBERNETES_VERSION,
  KUBERNETES_VERSION_EXPECTED,
  type KubernetesVersion,
  parseKubernetesVersion,
} from "../../../src/kube/api/version.ts";
import { isObject, type Json, UnreadableRecording } from "../decisions/recording.ts";

/** The `kind` of these files. */
export const RUNNING_SCHEDULER = "SchedulerRecording";

const FORMAT_VERSION = 1;

export interface RunningRecording {
  readonly family: string;
  readonly kubernetesVersion: KubernetesVersion;
  /** A KubeSchedulerConfiguration. */
  readonly configuration: Json;
  readonly namespaces: readonly Json[];
  readonly cases: readonly RecordedCase[];
}

export interface RecordedCase {
  /** The seed that regenerates this case. */
  readonly seed: number;
  readonly steps: readonly (RecordedAttempt | RecordedEvent)[];
}

interface Step {
  /** Objects that were created or changed since the previous step. */
  readonly set?: readonly Json[];
  /** Deleted objects, as `Kind/name` or `Kind/namespace/name`. */
  readonly gone?: readonly string[];
}

/** A pod's first scheduling attempt. */
export interface RecordedAttempt extends Step {
  /** The pod as stored by the API server, without its status. */
  readonly pod: Json;
  /** The node to which the pod was bound. */
  readonly node?: string;
  /**
   * The weighted scores by node and plugin. Absent if only one node was feasible, because scoring is then
   * skipped.
   */
  readonly scores?: Readonly<Record<string, Readonly<Record<string, number>>>>;
  /** The message of the PodScheduled condition, if the pod was unschedulable. */
  readonly message?: string;
  /** status.nominatedNodeName after the attempt. */
  readonly nominated?: string;
  /** The preempted pods as sorted `namespace/name` keys. */
  readonly victims?: readonly string[];
}

/** The creation, update or deletion of one object while some pods were waiting as unschedulable. */
export interface RecordedEvent extends Step {
  /** The object before the change. Absent if the object was created. */
  readonly before?: Json;
  /** The object after the change. Absent if the object was deleted. */
  readonly after?: Json;
  /**
   * For each unschedulable pod, the plugins that had rejected it, and whether each resulting cluster event
   * requeued it. Events for which no plugin is registered are omitted.
   */
  readonly waiting: Readonly<
    Record<
      string,
      { readonly refusedBy: readonly string[]; readonly events: Readonly<Record<string, boolean>> }
    >
  >;
}

/** Reads a recording from parsed JSON. Throws {@link UnreadableRecording}. */
export function runningRecordingOf(data: Json): RunningRecording {
  if (data.formatVersion !== FORMAT_VERSION) {
    throw new UnreadableRecording(
      `expected formatVersion ${FORMAT_VERSION}, got ${JSON.stringify(data.formatVersion) ?? "none"}`,
    );
  }
  const { family, configuration, namespaces, cases } = data;
  if (typeof family !== "string" || !isObject(configuration)) {
    throw new UnreadableRecording("expected a family and a configuration");
  }
  if (!Array.isArray(namespaces) || !namespaces.every(isObject)) {
    throw new UnreadableRecording("namespaces: expected a list of Kubernetes objects");
  }
  if (!Array.isArray(cases)) throw new UnreadableRecording("cases: expected a list");
  return {
    family,
    kubernetesVersion: recordedVersion(data.kubernetesVersion),
    configuration,
    namespaces,
    cases: cases.map(caseOf),
  };
}

/** Reads the version of the recorded scheduler. Throws {@link UnreadableRecording} if it is not modelled. */
export function recordedVersion(text: unknown = DEFAULT_KUBERNETES_VERSION): KubernetesVersion {
  const version = parseKubernetesVersion(String(text));
  if (version !== undefined) return version;
  throw new UnreadableRecording(`expected ${KUBERNETES_VERSION_EXPECTED}, got ${JSON.stringify(text)}`);
}

function caseOf(data: unknown, index: number): RecordedCase {
  if (!isObject(data) || typeof data.seed !== "number" || !Array.isArray(data.steps)) {
    throw new UnreadableRecording(`cases[${index}]: expected a seed and steps`);
  }
  for (const [i, step] of data.steps.entries()) {
    const isAttempt = isObject(step) && isObject(step.pod) && (step.node ?? step.message) !== undefined;
    if (isAttempt || (isObject(step) && isObject(step.waiting))) continue;
    throw new UnreadableRecording(
      `cases[${index}].steps[${i}]: expected a pod with its node or a message, or an event with the waiting pods`,
    );
  }
  return { seed: data.seed, steps: data.steps as RecordedCase["steps"] };
}
