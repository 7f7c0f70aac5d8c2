/**
 * Tests a Deployment's Progressing condition: when a rollout counts as failed, and what happens when a person
 * undoes the rollout.
 */
import { describe, expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { progressAfter, type RolloutCounts } from "../../../src/cluster/controllers/deployment-progress.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";

const counts = (updated: number, replicas: number, ready = replicas, available = ready): RolloutCounts => {
  return { updated, replicas, ready, available };
};

describe("progressAfter", () => {
  const DEADLINE = 100;
  const begun = progressAfter(undefined, counts(0, 4), 4, DEADLINE, 0);

  it.each([
    ["a new pod", counts(1, 5, 4)],
    ["one old pod fewer", counts(0, 3, 3)],
    ["one more Ready pod", counts(0, 4, 5, 4)],
  ])("restarts the deadline after %s", (_, now) => {
    const after = progressAfter(begun, now, 4, DEADLINE, 90);
    expect(after).toMatchObject({ reason: "ReplicaSetUpdated", sinceUs: 90 });
  });

  it("fails a rollout that makes no progress within its deadline, and recovers on the next progress", () => {
    expect(progressAfter(begun, counts(0, 4), 4, DEADLINE, 100).reason).toBe("ReplicaSetUpdated");
    const failed = progressAfter(begun, counts(0, 4), 4, DEADLINE, 101);
    expect(failed.reason).toBe("ProgressDeadlineExceeded");
    expect(progressAfter(failed, counts(1, 5), 4, DEADLINE, 500).reason).toBe("ReplicaSetUpdated");
  });

  it("ignores pods that are lost after the rollout has completed", () => {
    const done = progressAfter(begun, counts(4, 4), 4, DEADLINE, 50);
    expect(done.reason).toBe("NewReplicaSetAvailable");
    expect(progressAfter(done, counts(4, 4, 1), 4, DEADLINE, 5_000).reason).toBe("NewReplicaSetAvailable");
  });
});

/**
 * Builds a cluster whose rollout gets stuck. Its two nodes fit the four existing pods, but not the surge pod
 * that the rollout has to create first.
 */
function stuck(
  actors: string,
  strategy = "{ rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }",
  change = "template",
) {
  const compiled = compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: stuck }
spec:
  horizon: 30m
  topology: { sites: [{ name: lab, centres: [{ name: dc, nodePools: [{ name: w, count: 2, allocatable: { cpu: "2", memory: 8Gi } }] }] }] }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: 4
          progressDeadlineSeconds: 120
          strategy: ${strategy}
          selector: { matchLabels: { app: web } }
          template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: c, image: i, readinessProbe: { tcpSocket: { port: 80 } }, resources: { requests: { cpu: "1" } } }] } }
    rollouts: [{ at: 5m, deployment: default/web, change: ${change} }]
  actors: [${actors}]
`);
  const { cluster } = clusterOf(compiled);
  const stateAt = (minutes: number) => {
    cluster.sim.run(minutes * MINUTE);
    const pods = [...cluster.store.livePods];
    return {
      reason: cluster.store.deployment(0).progress?.reason,
      revisions: pods.map(({ revision }) => revision),
      ready: pods.filter(({ ready }) => ready).length,
    };
  };
  return { cluster, stateAt };
}

describe("a rollout whose new pod does not fit", () => {
  it("is reported after progressDeadlineSeconds, and nothing else changes", () => {
    const { cluster, stateAt } = stuck("");
    const waiting = { revisions: [1, 1, 1, 1, 2], ready: 4 };
    expect(stateAt(4)).toEqual({ reason: "NewReplicaSetAvailable", revisions: [1, 1, 1, 1], ready: 4 });
    expect(stateAt(6.9)).toEqual({ reason: "ReplicaSetUpdated", ...waiting });
    expect(stateAt(7.2)).toEqual({ reason: "ProgressDeadlineExceeded", ...waiting });
    expect(stateAt(30)).toEqual({ reason: "ProgressDeadlineExceeded", ...waiting });
    const { conditions = [] } = cluster.recorder.finish("default", 0, "", 0, []);
    expect(conditions.find(({ condition }) => condition === "rollOutFailed")).toMatchObject({
      of: "deployment/default/web",
      amount: 1,
      detail: "120",
      untilUs: null,
    });
  });

  it("is undone by an operator who sees it fail, which makes the old ReplicaSet the new one again", () => {
    const { cluster, stateAt } = stuck(
      "{ name: on-call, when: { rolloutFailed: deployment/web }, after: 1m, do: [{ rolloutUndo: deployment/web }] }",
    );
    expect(stateAt(7.5).revisions).toHaveLength(5);
    expect(stateAt(10)).toEqual({ reason: "NewReplicaSetAvailable", revisions: [1, 1, 1, 1], ready: 4 });
    expect(cluster.store.deployment(0)).toMatchObject({ revision: 1, previousRevision: 2 });
    stateAt(30);
    const { conditions = [] } = cluster.recorder.finish("default", 0, "", 0, []);
    expect(conditions.find(({ condition }) => condition === "rollOut")?.cause).toBe("undone");
  });

  it("is replaced by a third revision after rolloutRestart", () => {
    const { cluster, stateAt } = stuck(
      "{ name: ops, at: 6m, do: [{ rolloutRestart: [deployment/web, deployment/web] }] }",
    );
    expect(stateAt(8).revisions).toEqual([1, 1, 1, 1, 3]);
    expect(cluster.store.apply({ type: "restartRollout", kind: "Deployment", id: 0, from: 2 }, 0)).toBe(
      "conflict",
    );
  });

  it("cannot be undone if there is no previous revision", () => {
    const { stateAt } = stuck("{ name: early, at: 2m, do: [{ rolloutUndo: deployment/web }] }");
    expect(stateAt(4)).toMatchObject({ revisions: [1, 1, 1, 1], ready: 4 });
  });
});

it("fails a Recreate rollout whose pods never become Ready, which triggers the runbook", () => {
  const { stateAt } = stuck(
    "{ name: on-call, when: { rolloutFailed: deployment/web }, after: 2m, do: [{ rolloutUndo: deployment/web }] }",
    "{ type: Recreate }",
    "{ ready: false }",
  );
  expect(stateAt(6.5)).toEqual({ reason: "ReplicaSetUpdated", revisions: [2, 2, 2, 2], ready: 0 });
  expect(stateAt(8.5).reason).toBe("ProgressDeadlineExceeded");
  expect(stateAt(15)).toEqual({ reason: "NewReplicaSetAvailable", revisions: [1, 1, 1, 1], ready: 4 });
});
