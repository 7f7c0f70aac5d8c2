/**
 * What a running kube-scheduler decided, as `npm run record:scheduler` writes it: small clusters as the API server shows them, and
 * what became of each pod. One family a file.
 */
import { isObject, type Json, UnreadableRecording } from "../decisions/recording.js";

/** What a file of this kind has under `kind`. */
export const RUNNING_SCHEDULER = "SchedulerRecording";

const FORMAT_VERSION = 1;

export interface RunningRecording {
  readonly family: string;
  /** KubeSchedulerConfiguration. */
  readonly configuration: Json;
  readonly namespaces: readonly Json[];
  readonly cases: readonly RecordedCase[];
}

export interface RecordedCase {
  /** Makes the same case again. */
  readonly seed: number;
  readonly steps: readonly (RecordedAttempt | RecordedEvent)[];
}

interface Step {
  /** Objects that are new or changed since the step before. */
  readonly set?: readonly Json[];
  /** Objects that are gone: `Kind/name` or `Kind/namespace/name`. */
  readonly gone?: readonly string[];
}

/** One pod's first attempt. */
export interface RecordedAttempt extends Step {
  /** The pod as the API server has it, without a status. */
  readonly pod: Json;
  /** Where it went. */
  readonly node?: string;
  /** By node and plugin, weighted; missing where a single node took the pod, which is not scored then. */
  readonly scores?: Readonly<Record<string, Readonly<Record<string, number>>>>;
  /** The message of its condition PodScheduled, where no node took it. */
  readonly message?: string;
  /** status.nominatedNodeName after the attempt. */
  readonly nominated?: string;
  /** Pods that were told to go for it: `namespace/name`, sorted. */
  readonly victims?: readonly string[];
}

/** A write to one object, while pods waited in the unschedulable pool. */
export interface RecordedEvent extends Step {
  /** Missing where it was made. */
  readonly before?: Json;
  /** Missing where it was deleted. */
  readonly after?: Json;
  /** By pod: the plugins that had refused it, and which of the events moved it; one that no plugin listens to is not named. */
  readonly waiting: Readonly<
    Record<
      string,
      { readonly refusedBy: readonly string[]; readonly events: Readonly<Record<string, boolean>> }
    >
  >;
}

/** The recording in a file's JSON. Throws {@link UnreadableRecording}. */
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
  return { family, configuration, namespaces, cases: cases.map(caseOf) };
}

function caseOf(data: unknown, index: number): RecordedCase {
  if (!isObject(data) || typeof data.seed !== "number" || !Array.isArray(data.steps)) {
    throw new UnreadableRecording(`cases[${index}]: expected a seed and steps`);
  }
  for (const [i, step] of data.steps.entries()) {
    const isAttempt = isObject(step) && isObject(step.pod) && (step.node ?? step.message) !== undefined;
    if (isAttempt || (isObject(step) && isObject(step.waiting))) continue;
    throw new UnreadableRecording(
      `cases[${index}].steps[${i}]: expected a pod with its node or a message, or an event with who waited`,
    );
  }
  return { seed: data.seed, steps: data.steps as RecordedCase["steps"] };
}
