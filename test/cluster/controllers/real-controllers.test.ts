/**
 * Compares the simulated controllers with recordings of a real control plane. real/record.ts makes the
 * recordings.
 */
import { describe, expect, it } from "vitest";
import { MILLISECOND, SECOND } from "../../../src/base/units/time.ts";
import { disruptionBudgets, mayEvict } from "../../../src/cluster/controllers/pod-disruption-budget.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import { manifestOf } from "../../kube/api-server/cases.ts";
import { objectsOf } from "../../kube/helpers.ts";
import { Harness } from "../workload-harness.ts";
import { answerOf, readBudgetCases } from "./real/budgets.ts";
import {
  type ControlPlane,
  type PodChange,
  readStories,
  runStory,
  type Step,
  type Story,
} from "./real/stories.ts";

class SimulatedControlPlane implements ControlPlane {
  readonly #harness: Harness;
  readonly #kind: Story["manifest"]["kind"];

  constructor({ manifest }: Story) {
    this.#kind = manifest.kind;
    this.#harness = new Harness({
      objects: objectsOf(JSON.stringify(manifest)),
      startUs: 3 * SECOND,
      terminationUs: 1.5 * SECOND,
    });
  }

  async apply({ what, amount }: Step): Promise<void> {
    const target = { kind: this.#kind as "Deployment", id: 0 };
    if (what === "create") this.#harness.start();
    else if (what === "scale") this.#harness.write({ type: "scale", ...target, replicas: amount });
    else if (what === "roll out") this.#harness.write({ type: "newRevision", ...target });
    else if (what === "undo") {
      const from = this.#harness.store.deployment(0).revision;
      this.#harness.write({ type: "undoRollout", deployment: 0, from });
    } else {
      const running = [...this.#harness.store.livePods].filter(({ phase }) => phase === "Running");
      for (const { id } of running.slice(0, amount)) {
        if (what === "evict") this.#harness.write({ type: "evictPod", pod: id });
        else this.#harness.write({ type: "podStatus", pod: id, phase: "Failed", ready: false });
      }
    }
  }

  changes(): readonly PodChange[] {
    const { writes, store } = this.#harness;
    return writes.flatMap(({ atUs, operation }): PodChange[] => {
      const atMs = atUs / MILLISECOND;
      if (operation.type === "createPod") {
        return [{ atMs, isNew: true, name: operation.pod.name, version: versionOf(operation.pod) }];
      }
      if (operation.type !== "deletePod" && operation.type !== "evictPod") return [];
      const pod = store.pod(operation.pod);
      return [{ atMs, isNew: false, name: pod.name, version: versionOf(pod) }];
    });
  }

  now(): number {
    return this.#harness.sim.now / MILLISECOND;
  }

  async wait(ms: number): Promise<void> {
    if (ms > 0) this.#harness.runFor(ms * MILLISECOND);
  }

  async outcome(): Promise<string> {
    return this.#harness.store.job(0).finished || "not finished";
  }
}

/**
 * Identifies a pod's template by its hash, because a rollback reuses the old ReplicaSet under a new revision.
 */
function versionOf({ template, revision }: Pick<PodRecord, "template" | "revision">): string {
  return template.labels["pod-template-hash"] ?? String(revision);
}

describe("controllers create and delete pods in the same rounds as the real ones", () => {
  it.each(readStories())("$line", async (story) => {
    expect(await runStory(new SimulatedControlPlane(story), story)).toEqual(story.recorded);
  });
});

describe("a disruption budget allows the same evictions as a real one", () => {
  it.each(readBudgetCases())("$line", ({ budget, pods, ready, answer }) => {
    const deployment = manifestOf(`Deployment {spec.replicas: ${pods}}`);
    const objects = [deployment, budget].flatMap((manifest) => objectsOf(JSON.stringify(manifest)));
    const harness = new Harness({ objects }).start();
    harness.runFor(10 * SECOND);
    const { store } = harness;
    for (const pod of [...store.livePods].slice(0, pods - ready))
      harness.write({ type: "podStatus", pod: pod.id, ready: false });
    const isEvictable = (isReady: boolean): boolean | undefined => {
      const pod = [...store.livePods].find((one) => one.ready === isReady);
      return pod === undefined ? undefined : mayEvict(store, pod);
    };
    const allowed = disruptionBudgets(store)[0]?.disruptionsAllowed ?? 0;
    expect(answerOf(allowed, isEvictable(true), isEvictable(false))).toBe(answer);
  });
});
