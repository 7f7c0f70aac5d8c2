/**
 * Compares the recorded decisions of a running kube-scheduler with the simulator's. Each pod is evaluated as
 * by `seatrial explain`, in the cluster that the API server showed before the pod was created.
 */

import { sum } from "d3-array";
import type { KubernetesObject } from "../../../src/kube/api/objects.ts";
import type { KubernetesVersion } from "../../../src/kube/api/version.ts";
import { readManifests } from "../../../src/kube/read/manifests.ts";
import { formatProblem, Problems } from "../../../src/kube/read/problems.ts";
import { keyOfInfo, PlacementCluster } from "../../../src/placement/cluster.ts";
import { topOfHeap } from "../../../src/policies/framework/node-heap.ts";
import type { ProfileSpec } from "../../../src/policies/framework/profile-spec.ts";
import { type DryRun, leastHarmful } from "../../../src/policies/kubernetes/default-preemption.ts";
import { registryWith } from "../../../src/policies/registry.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { readSchedulerConfiguration } from "../../../src/scenario/scheduler-configuration.ts";
import { Explainer, type Explanation } from "../../../src/snapshot/explain.ts";
import { Differences } from "../decisions/differences.ts";
import { watchedPreemption } from "../decisions/dry-runs.ts";
import { type Json, UnreadableRecording } from "../decisions/recording.ts";
import type { RecordedAttempt, RecordedEvent, RunningRecording } from "./recording.ts";
import { compareRequeues } from "./requeues.ts";
import { withoutTaintNames } from "./wording.ts";

/**
 * Replays all test cases of a recording and returns the differences. Steps are numbered consecutively across
 * the cases. Throws {@link UnreadableRecording} if the recording is invalid.
 */
export function replayRunning(recording: RunningRecording): Differences {
  const differences = new Differences();
  const replay = new Replay(recording, differences);
  let index = 0;
  for (const { steps } of recording.cases) {
    const objects = new Map(recording.namespaces.map((namespace) => [keyOf(namespace), namespace]));
    for (const step of steps) {
      for (const object of step.set ?? []) {
        // Move a changed pod to the end of the list, as kube-scheduler's cache does with the pods of a node.
        if (object.kind === "Pod") objects.delete(keyOf(object));
        objects.set(keyOf(object), object);
      }
      for (const key of step.gone ?? []) objects.delete(key);
      if ("waiting" in step) replay.event(step, [...objects.values()], index++);
      else replay.attempt(step, [...objects.values()], index++);
    }
  }
  return differences;
}

class Replay {
  readonly #differences: Differences;
  readonly #profiles: readonly ProfileSpec[];
  /** Whether the filters ran on one node after another, which fixes the order of the feasible nodes. */
  readonly #isSequential: boolean;
  readonly #registry = new Map(registryWith());
  /** The preemption candidates of the latest attempt, if it searched for victims. */
  #dryRun: DryRun | undefined;

  constructor({ configuration, kubernetesVersion }: RunningRecording, differences: Differences) {
    this.#isSequential = configuration.parallelism === 1;
    this.#differences = differences;
    this.#profiles = profilesOf(configuration, kubernetesVersion);
    const watched = watchedPreemption((found) => {
      this.#dryRun = found;
    });
    this.#registry.set(watched.name, watched);
  }

  attempt(step: RecordedAttempt, objects: readonly Json[], index: number): void {
    const differences = this.#differences;
    const pod = keyOf(step.pod).replace(/^Pod\//, "");
    differences.at(index, pod);
    const cluster = this.#clusterOf([...objects, step.pod]);
    this.#dryRun = undefined;
    const explanation = new Explainer(cluster).explain(pod, { suggestions: false });
    const { message } = explanation;
    differences.same("message", message && withoutTaintNames(message), step.message);
    if (step.node !== undefined) compareScores(explanation, step.node, step.scores, differences);
    else comparePreemption(explanation, this.#dryRun, cluster, step, differences);
    if (step.node !== undefined && this.#profiles[0]?.tieBreak === "heap")
      this.#compareTie(cluster, pod, step);
  }

  /**
   * Checks the exact node. Unless the filters ran sequentially, the order of the feasible nodes depended on
   * timing, so the heap is given the recorded order.
   */
  #compareTie(cluster: PlacementCluster, pod: string, { node, scores = {} }: RecordedAttempt): void {
    const names = Object.keys(scores);
    if (names.length < 2) return;
    const totals = Float64Array.from(Object.values(scores), (own) => sum(Object.values(own)));
    this.#differences.same("top of the heap", names[topOfHeap(Int32Array.from(names.keys()), totals)], node);
    if (!this.#isSequential) return;
    const { info } = cluster.pod(pod);
    const decision = cluster.framework(info)?.schedule(info);
    const chosen = decision?.kind === "scheduled" ? cluster.cache.node(decision.node).name : undefined;
    this.#differences.same("chosen", chosen, node);
  }

  event({ before, after, waiting }: RecordedEvent, objects: readonly Json[], index: number): void {
    const changed = after ?? before;
    if (changed === undefined) return;
    this.#differences.at(index, keyOf(changed));
    const [old] = before === undefined ? [] : objectsOf([before]);
    const [made] = after === undefined ? [] : objectsOf([after]);
    compareRequeues(this.#clusterOf(objects), old, made, waiting, this.#differences);
  }

  #clusterOf(items: readonly Json[]): PlacementCluster {
    return PlacementCluster.of(objectsOf(items), { profiles: this.#profiles, registry: this.#registry });
  }
}

/**
 * Checks that the node that kube-scheduler chose is among the simulator's top-scoring nodes, and that the
 * feasible nodes and their scores match.
 */
export function compareScores(
  { verdict, nodes }: Explanation,
  node: string,
  recorded: RecordedAttempt["scores"] = { [node]: {} },
  differences: Differences,
): void {
  const best = verdict.kind === "schedulable" ? verdict.best : [];
  differences.same("best", best.includes(node) ? node : best, node);
  const feasible = nodes.flatMap((answer) => (answer.kind === "feasible" ? [answer] : []));
  differences.same("feasible", feasible.map((answer) => answer.node).sort(), Object.keys(recorded).sort());
  // A single feasible node is not scored.
  if (feasible.length === 1) return;
  for (const { node: name, scores } of feasible) {
    const theirs = recorded[name] ?? {};
    const ours = Object.fromEntries(scores.map((score) => [score.plugin, score.weight * score.normalized]));
    for (const plugin of new Set([...Object.keys(ours), ...Object.keys(theirs)])) {
      differences.same("score", ours[plugin], theirs[plugin], name, plugin);
    }
  }
}

/**
 * Checks that the node that kube-scheduler nominated is among the simulator's best preemption candidates, and
 * that the victims on it are the same.
 */
export function comparePreemption(
  { verdict }: Explanation,
  dryRun: DryRun | undefined,
  cluster: PlacementCluster,
  { nominated, victims }: Pick<RecordedAttempt, "nominated" | "victims">,
  differences: Differences,
): void {
  const plugin = "DefaultPreemption";
  const helps = "preemption" in verdict && verdict.preemption.kind === "helps";
  const least = helps ? leastHarmful(dryRun?.candidates ?? []) : [];
  const nodes = least.map(({ node }) => cluster.cache.node(node).name);
  const at = nodes.indexOf(nominated ?? "");
  differences.same("nominated", at < 0 ? nodes.join(" or ") : nominated, nominated ?? "", "", plugin);
  // Victims that are already terminating are not deleted again.
  const deleted = least[at]?.victims.filter(({ terminating }) => !terminating).map(keyOfInfo);
  differences.same("victims", deleted?.sort(), victims, nominated, plugin);
}

export function objectsOf(items: readonly Json[]): readonly KubernetesObject[] {
  const problems = new Problems();
  const data = { apiVersion: "v1", kind: "List", items };
  const document = { file: "objects", data, positionOf: () => ({ line: 1, column: 1 }) };
  const objects = readManifests([document], problems, {
    products: KNOWN_PRODUCTS,
    schedulingOnly: true,
    onUnknown: () => {},
  });
  if (problems.errorCount > 0) {
    throw new UnreadableRecording(problems.list().slice(0, 10).map(formatProblem).join("\n"));
  }
  return objects;
}

function profilesOf(configuration: Json, kubernetesVersion: KubernetesVersion): readonly ProfileSpec[] {
  const problems = new Problems();
  const document = { file: "configuration", positionOf: () => ({ line: 1, column: 1 }) };
  const names = new Set(registryWith().keys());
  const read = readSchedulerConfiguration(configuration, { document, at: [] }, names, problems, {
    kubernetesVersion,
  });
  if (read === undefined) throw new UnreadableRecording(problems.list().map(formatProblem).join("\n"));
  return read.profiles;
}

function keyOf({ kind, metadata }: Json): string {
  const { namespace, name } = metadata as { readonly namespace?: string; readonly name: string };
  return namespace === undefined ? `${kind}/${name}` : `${kind}/${namespace}/${name}`;
}
