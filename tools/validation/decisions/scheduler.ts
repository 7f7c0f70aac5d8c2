/** Sets up the simulated scheduler with a recording's objects, configuration and tie-breaking rule. */
import { RandomStreams } from "../../../src/engine/random.ts";
import { formatProblem, Problems } from "../../../src/kube/read/problems.ts";
import { SchedulingFramework } from "../../../src/policies/framework/framework.ts";
import { Nominator } from "../../../src/policies/framework/nominator.ts";
import type { PodInfo } from "../../../src/policies/framework/pod-info.ts";
import type { ProfileSpec } from "../../../src/policies/framework/profile-spec.ts";
import { type DryRun, defaultPreemption } from "../../../src/policies/kubernetes/default-preemption.ts";
import { dynamicResources } from "../../../src/policies/kubernetes/dynamic-resources.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { readSchedulerConfiguration } from "../../../src/scenario/scheduler-configuration.ts";
import { ALL_CANDIDATES, watchedPreemption } from "./dry-runs.ts";
import { RecordedCluster } from "./recorded-cluster.ts";
import { type Recording, UnreadableRecording } from "./recording.ts";

/** 2025-06-01T00:00:00Z in seconds, the base of the start times that the replay assigns. */
const START_SECONDS = 1_748_736_000;

/**
 * The maximum number of scheduling attempts per pod. A pod that preempts others in its last attempt is not
 * retried.
 */
export const LAST_ATTEMPT = 4;

export class RecordedScheduler {
  readonly cluster: RecordedCluster;
  readonly nominator = new Nominator();
  readonly framework: SchedulingFramework;
  /** The candidates of the latest preemption attempt, if `dryRuns` is set. */
  dryRun: DryRun | undefined;

  /**
   * With `dryRuns`, the candidate nodes of each preemption are kept, which searches for victims twice. With
   * `referenceScan`, each plugin runs on each node. Otherwise the fast scan is used wherever it applies.
   */
  constructor(
    recording: Recording,
    { dryRuns, referenceScan }: { readonly dryRuns: boolean; readonly referenceScan: boolean },
  ) {
    this.cluster = new RecordedCluster(recording);
    const registry = new Map(registryWith());
    if (dryRuns) {
      const watched = watchedPreemption((found) => {
        this.dryRun = found;
      });
      registry.set(watched.name, watched);
    }
    this.framework = new SchedulingFramework(profileOf(recording), registry, {
      cache: this.cluster.cache,
      nominator: this.nominator,
      streams: new RandomStreams("conformance"),
      podDisruptionBudgets: () => this.cluster.budgets,
      referenceScan,
    });
  }

  /** Binds the pod, with a start time derived from the step `index`. */
  bind(pod: PodInfo, node: number, index: number): void {
    this.nominator.denominate(pod);
    pod.startTimeUs = (START_SECONDS + index) * 1_000_000;
    this.cluster.bind(pod, node);
  }

  /**
   * Deletes the victims, clears lower-priority nominations, and nominates the pod unless this was its last
   * attempt.
   */
  preempt(pod: PodInfo, node: number, victims: readonly PodInfo[], attempt: number): void {
    for (const victim of victims) this.cluster.evict(victim);
    for (const other of this.nominator.lowerPriorityOn(node, pod.shape.priority)) {
      this.nominator.denominate(other);
    }
    if (attempt < LAST_ATTEMPT) this.nominator.nominate(pod, node);
    else this.nominator.denominate(pod);
  }
}

/**
 * Returns the recording's scheduler profile. Ties between nodes go to the first name in byte order, as in the
 * recordings.
 */
function profileOf(recording: Recording): ProfileSpec {
  const problems = new Problems();
  const place = {
    document: { file: "schedulerConfig", positionOf: () => ({ line: 1, column: 1 }) },
    at: [],
  };
  const names = new Set(registryWith().keys());
  const configuration = readSchedulerConfiguration(recording.schedulerConfig, place, names, problems);
  const [profile] = configuration?.profiles ?? [];
  if (profile === undefined) throw new UnreadableRecording(problems.list().map(formatProblem).join("\n"));
  const args = { ...profile.args, [defaultPreemption.name]: ALL_CANDIDATES };
  // Disable DynamicResources, because it appends text to FailedScheduling messages that the recorded messages
  // do not have.
  const plugins = profile.plugins.filter(({ name }) => name !== dynamicResources.name);
  return { ...profile, plugins, args, tieBreak: "name" };
}
