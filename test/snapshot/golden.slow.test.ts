/** Compares the output of `explain` with recorded decisions of the real kube-scheduler. */
import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import type { LabelSelector } from "../../src/kube/api/metadata.ts";
import type { KubernetesObject } from "../../src/kube/api/objects.ts";
import type { Pod } from "../../src/kube/api/pods.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { PlacementCluster } from "../../src/placement/cluster.ts";
import type { ProfileSpec } from "../../src/policies/framework/profile-spec.ts";
import { registryWith } from "../../src/policies/registry.ts";
import { readSchedulerConfiguration } from "../../src/scenario/scheduler-configuration.ts";
import { Explainer, type Explanation } from "../../src/snapshot/explain.ts";
import {
  type Json,
  type RecordedStep,
  type Recording,
  readRecording,
} from "../../tools/validation/decisions/recording.ts";
import { objectsOf } from "./support.ts";

const FOLDER = new URL("../../tools/recordings/kube-scheduler-1.34/", import.meta.url);
const names = readdirSync(FOLDER).filter((name) => /^[0-2][0-9]-.*\.json\.gz$/.test(name));

/**
 * The maximum number of failed scheduling attempts to check in each recording. It is enough to cover every
 * kind of message.
 */
const ATTEMPTS_MAX = 15;

describe("explain, compared with kube-scheduler v1.34.1", () => {
  let compared = 0;

  it.each(names.sort())("matches the failed attempts of %s", (name) => {
    const recording = readRecording(readFileSync(new URL(name, FOLDER)));
    for (const { step, explanation } of failedAttempts(recording)) {
      compared++;
      const where = `step ${step.index} ${step.pod}`;
      const { message = "", verdict, nodes } = explanation;
      const [text, ...preemption] = message.split(/ (?=preemption: )/);
      if (step.outcome === "gated") {
        expect([where, message, verdict.kind]).toEqual([where, step.reasons?.join(), "gated"]);
        continue;
      }
      expect([where, text]).toEqual([where, step.message]);
      if (step.postFilter?.message !== undefined) {
        expect([where, preemption.join(" ")]).toEqual([where, step.postFilter.message]);
      }
      expectNodes(step, nodes);
      expectVerdict(step, verdict);
    }
  });

  it("has compared a meaningful number of attempts", () => {
    expect(compared).toBeGreaterThan(200);
  });
});

function expectNodes({ nodes, preFilter }: RecordedStep, answers: Explanation["nodes"]): void {
  for (const answer of answers) {
    const expected = preFilter ?? nodes?.[answer.node];
    if (expected === undefined || answer.kind === "feasible") continue;
    const { plugin, code, reasons } = answer;
    expect({ plugin, code, reasons }).toEqual(expected);
  }
}

/**
 * Checks the verdict of `explain` (whether removing other pods could help) against the recorded Filter
 * results and preemption.
 */
function expectVerdict(
  { postFilter, nodes, preFilter }: RecordedStep,
  verdict: Explanation["verdict"],
): void {
  const answers = preFilter === undefined ? Object.values(nodes ?? {}) : [];
  const resolvable = answers.some((answer) => "code" in answer && answer.code === "Unschedulable");
  expect(verdict.kind === "forever").toBe(!resolvable);
  if (postFilter?.nominated === undefined) return;
  expect(verdict.kind).toBe("untilPodLeaves");
  if (!("preemption" in verdict) || verdict.preemption.kind !== "helps") throw new Error("preemption helps");
  expect(postFilter.best).toContain(verdict.preemption.node);
  if (verdict.preemption.node === postFilter.nominated) {
    expect(verdict.preemption.victims).toEqual(postFilter.victims);
  }
}

/** The start time of the recordings' pods: 2025-06-01T00:00:00Z, in seconds. */
const START_SECONDS = 1_748_736_000;

/**
 * Replays a recording, binding each pod to the node that the real scheduler chose. Yields the output of
 * `explain` for each failed scheduling attempt, up to `ATTEMPTS_MAX`.
 */
function* failedAttempts(recording: Recording): Iterable<{ step: RecordedStep; explanation: Explanation }> {
  const objects = [...ownersOf(recording), ...objectsIn(recording.cluster)];
  const cluster = PlacementCluster.of(objects, { profiles: [profileOf(recording)], seed: "golden" });
  const arrivals = new Map(
    objectsOf(recording.pods, /hostPort$/).map((pod) => [
      `${pod.metadata.namespace}/${pod.metadata.name}`,
      pod,
    ]),
  );
  let attempts = 0;
  for (const step of recording.steps) {
    const pod = arrivals.get(step.pod) as Pod;
    // A pod with spec.nodeName bypasses the scheduler, and is on that node if the node admitted it.
    if (pod.spec.nodeName !== undefined) {
      if (step.outcome === "scheduled") cluster.addPod(pod);
      continue;
    }
    if (cluster.find(step.pod) === undefined) cluster.addPod(pod);
    if (step.outcome !== "scheduled" && attempts < ATTEMPTS_MAX) {
      attempts++;
      yield { step, explanation: new Explainer(cluster).explain(step.pod, { suggestions: false }) };
    }
    apply(cluster, step);
  }
}

function apply(cluster: PlacementCluster, step: RecordedStep): void {
  const { info } = cluster.pod(step.pod);
  if (step.outcome === "scheduled") {
    info.startTimeUs = (START_SECONDS + step.index) * 1_000_000;
    cluster.bind(step.pod, step.chosen ?? "");
  } else if (step.outcome === "nominated") {
    for (const victim of step.postFilter?.victims ?? []) cluster.removePod(victim);
    // The recording drops the pod and its nomination after the fourth attempt.
    if (step.attempt < 4) cluster.nominate(info, cluster.nodeId(step.postFilter?.nominated ?? ""));
    else cluster.removePod(step.pod);
  } else cluster.removePod(step.pod);
}

function objectsIn(cluster: Recording["cluster"]): KubernetesObject[] {
  const { namespaces, services, podDisruptionBudgets, nodes, pods } = cluster;
  return objectsOf([...namespaces, ...services, ...podDisruptionBudgets, ...nodes, ...pods], /hostPort$/);
}

/**
 * Builds stubs of the recording's ReplicaSets, StatefulSets and ReplicationControllers. They have only
 * metadata and a selector, because the recordings contain nothing else.
 */
function ownersOf({ cluster }: Recording): KubernetesObject[] {
  const owner = (kind: "ReplicaSet" | "StatefulSet" | "ReplicationController") => (json: Json) => {
    const { metadata, spec } = json as {
      readonly metadata: { readonly name: string; readonly namespace: string };
      readonly spec: { readonly selector: Partial<LabelSelector> & Record<string, string> };
    };
    const plain = kind === "ReplicationController";
    const selector = {
      matchLabels: plain ? spec.selector : (spec.selector.matchLabels ?? {}),
      matchExpressions: plain ? [] : (spec.selector.matchExpressions ?? []),
    };
    return { kind, metadata, selector } as unknown as KubernetesObject;
  };
  return [
    ...cluster.replicaSets.map(owner("ReplicaSet")),
    ...cluster.statefulSets.map(owner("StatefulSet")),
    ...cluster.replicationControllers.map(owner("ReplicationController")),
  ];
}

function profileOf(recording: Recording): ProfileSpec {
  const place = { document: { file: recording.name, positionOf: () => ({ line: 1, column: 1 }) }, at: [] };
  const pluginNames = new Set(registryWith().keys());
  const read = readSchedulerConfiguration(recording.schedulerConfig, place, pluginNames, new Problems());
  const [profile] = read?.profiles ?? [];
  if (profile === undefined) throw new Error(`${recording.name}: expected a profile`);
  // The DynamicResources plugin is removed, because the recorded messages omit the text that it adds.
  return { ...profile, plugins: profile.plugins.filter(({ name }) => name !== "DynamicResources") };
}
