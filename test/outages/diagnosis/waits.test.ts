/** Tests the waits that components report, and the diagnoses that follow them. */
import { describe, expect, it } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { WaitLog } from "../../../src/cluster/results/wait-log.ts";
import { evaluateObjectives } from "../../../src/experiments/runner/objectives.ts";
import { summarise } from "../../../src/experiments/statistics/summary.ts";
import { explainStates } from "../../../src/report/states.ts";
import { summaryOf } from "../../../src/report/summary/summary.ts";
import { app, type Parts, run } from "../../cluster/requests/runs.ts";
import { runFacts, trialFacts } from "../../hand-made.ts";

const WEB = "deployment/default/web";
const MANAGED = "controlPlane: { managed: true }";
const ROLLOUT = "{ at: 2m, deployment: default/web, change: template }";
const LOST_NODE = "failures: [{ name: lost, kind: power, scope: { node: a-w-0 }, at: 70s }]";

const workload = (kind: string, fields: string, cpu = "10m"): string =>
  `{ apiVersion: apps/v1, kind: ${kind}, metadata: { name: x }, spec: { selector: { matchLabels: { app: x } }, template: { metadata: { labels: { app: x } }, spec: { containers: [{ name: c, image: "c:1", resources: { requests: { cpu: "${cpu}" } } }] } }, ${fields} } }`;
const statesOf = (result: Replication, minutes = 6) => [...explainStates(result, minutes * MINUTE).values()];
const rolloutOf = (result: Replication) => statesOf(result).find(({ state }) => state === "rollOut");

/** The pod of `big` leaves no capacity for a surge pod until 4m. */
const STALLED: Parts = {
  nodes: [1],
  objects: [...app("web", { replicas: 1 }), ...app("big", { replicas: 1 })],
  workload: [`rollouts: [${ROLLOUT}, { at: 4m, deployment: default/big, change: { replicas: 0 } }]`],
};

describe("the log of waits", () => {
  it("has one record while any pod reports the same reason", () => {
    const log = new WaitLog();
    const fact = { who: { of: WEB, part: "pods" }, reason: { kind: "notAttempted" } } as const;
    for (const [at, pod] of [0, 1, 0].entries()) log.report(pod, { ...fact }, at * SECOND);
    for (const pod of [0, 1]) log.report(pod, undefined, (5 + pod) * SECOND);
    expect(log.waits()).toEqual([{ ...fact, fromUs: 0, untilUs: 6 * SECOND }]);
  });

  it("does not grow with a queue of jobs", () => {
    const job = `{ apiVersion: batch/v1, kind: Job, metadata: { name: j, annotations: { seatrial.dev/duration: 1m } }, spec: { parallelism: 30, completions: 30, template: { spec: { restartPolicy: Never, containers: [{ name: c, image: "c:1", resources: { requests: { cpu: 1500m } } }] } } } }`;
    const result = run({ objects: [...app("web", { resources: "" }), job] });
    expect(statesOf(result).map(({ state }) => state)).toContain("scheduledLate");
    expect(result.facts?.waitLog).toEqual([]);
  });
});

describe("a stalled rollout", () => {
  it("has the same diagnosis whether or not it finishes before the run does", () => {
    const roots = ["rejected", "zeroMaxUnavailable"];
    expect(rolloutOf(run({ ...STALLED, horizon: "230s" }))).toMatchObject({ roots, warns: true });
    expect(rolloutOf(run(STALLED))).toMatchObject({
      roots,
      warns: false,
      reason: expect.stringMatching(/^From 2m to 4m.* no progress .* Pending/),
    });
  });

  it.each([
    ["StatefulSet", "statefulSet", "replicas: 3, serviceName: x"],
    ["DaemonSet", "daemonSet", ""],
  ])("of a %s waits on the pod of a lost node", (kind, key, fields) => {
    const result = run({
      objects: [...app("web", { resources: "" }), workload(kind, fields, "1500m")],
      workload: [`rollouts: [{ at: 3m, ${key}: default/x, change: template }]`],
      spec: [MANAGED, LOST_NODE],
    });
    expect(rolloutOf(result)?.cause).toBe("lostPods");
    expect(result.conditions).toContainEqual(
      expect.objectContaining({ cause: "lostPods", detail: "0 of 3; a-w-0" }),
    );
  });

  it("waits on the quota that refused its pod, although the old ReplicaSet has created one since", () => {
    const quota =
      '{ apiVersion: v1, kind: ResourceQuota, metadata: { name: q }, spec: { hard: { pods: "2" } } }';
    const result = run({
      objects: [...app("web"), quota],
      workload: [`rollouts: [${ROLLOUT}]`],
      spec: [MANAGED, "actors: [{ name: drain, at: 290s, do: [{ drain: { centre: a } }] }]"],
    });
    expect(rolloutOf(result)).toMatchObject({ cause: "overQuota", object: "resourcequota/default/q" });
  });
});

describe("a pod that is Pending without failures too", () => {
  // The DaemonSet's pod fits on no node. It is deleted with its node, or else waits until the run ends.
  const parts = { nodes: [1], objects: [...app("web"), workload("DaemonSet", "", "3")] };
  const deletion =
    "actors: [{ name: remove, when: { nodeNotReadyFor: 10s }, do: [{ deleteNode: observed }] }]";
  const stateIn = (result: Replication, { conditions = [] }: Replication) =>
    statesOf({ ...result, facts: runFacts({ conditionsWithoutFailures: conditions }) }).find(({ of }) =>
      of.endsWith("/x"),
    );

  it("does not depend on them, in whichever run its wait ends", () => {
    const [ended, lasting] = [run({ ...parts, spec: [MANAGED, LOST_NODE, deletion] }), run(parts)];
    const anyway = { failures: [], alsoWithoutFailures: true };
    expect(stateIn(ended, lasting)).toMatchObject({ state: "scheduledLate", ...anyway });
    expect(stateIn(lasting, ended)).toMatchObject({ state: "unscheduled", ...anyway });
    expect(stateIn(lasting, ended)?.reason).toMatchSnapshot();
  });
});

describe("the summary of a missed bound", () => {
  function expiryOf(result: Replication, metric: string, atMost: number): string | undefined {
    const policies = [result.policy];
    const summary = summarise(policies, [result]).rows;
    const objectives = evaluateObjectives([{ metric, of: WEB, atMost }], policies, summary);
    const scenario = { name: "", seed: "", question: "", warmUpUs: MINUTE, horizonUs: 12 * MINUTE };
    const { facts } = summaryOf({
      ...scenario,
      trialFacts: trialFacts({ horizonUs: scenario.horizonUs }),
      policies,
      replications: 1,
      runs: [result],
      summary,
      comparison: [],
      objectives,
    });
    return facts.find(({ kind }) => kind === "expiry")?.sentences[0];
  }

  it.each(["rto", "fullCapacity"])("on %s names the wait that was in effect when it ran out", (metric) => {
    const resources = "requests: { cpu: 1500m }";
    const result = run({
      nodes: [2],
      objects: [...app("web", { replicas: 1, resources }), ...app("big", { replicas: 1, resources })],
      workload: ["rollouts: [{ at: 9m, deployment: default/big, change: { replicas: 0 } }]"],
      spec: [
        MANAGED,
        `failures: [{ kind: power, scope: { nodeOf: ${WEB} }, at: 70s }]`,
        "actors: [{ name: cordon, at: 8m, do: [{ cordon: { centre: a } }] }]",
      ],
      horizon: "12m",
    });
    expect(expiryOf(result, metric, 120)).toMatch(/ 2m for web .* evicted/);
    expect(expiryOf(result, metric, 390)).toMatch(/had Pending pods because .* cpu/);
    expect(expiryOf(result, metric, 600)).toMatch(/had Pending pods because .* cordoned/);
  });

  it("does not name the back-off of a surge pod while the lost pod is tolerated", () => {
    const result = run({
      objects: app("web", { replicas: 1 }),
      workload: ["rollouts: [{ at: 70s, deployment: default/web, change: { crashes: true } }]"],
      spec: [MANAGED, `failures: [{ kind: power, scope: { nodeOf: ${WEB} }, at: 3m }]`],
      horizon: "12m",
    });
    expect(expiryOf(result, "rto", 120)).toContain("evicted");
  });

  it("does not repeat the main cause", () => {
    const result = run({
      spec: [MANAGED, `failures: [{ kind: power, scope: { nodeOf: ${WEB} }, at: 70s }]`],
      objects: app("web", { replicas: 1 }),
      horizon: "12m",
    });
    expect(expiryOf(result, "rto", 10)).toBeUndefined();
  });

  it("names a scheduler that is down, and not its last answer", () => {
    const failures = `failures: [{ kind: power, scope: { nodeOf: ${WEB} }, at: 70s, for: 370s }, { kind: crash, scope: { scheduler: managed }, at: 430s }]`;
    const result = run({
      nodes: [2],
      objects: ["web", "big"].flatMap((name) =>
        app(name, { replicas: 1, resources: "requests: { cpu: 1500m }" }),
      ),
      spec: [MANAGED, failures],
      horizon: "12m",
    });
    expect(expiryOf(result, "rto", 630)).toContain("kube-scheduler has no leader");
  });

  it("names a restart back-off that outlasts the crash", () => {
    const crash = `failures: [{ kind: crash, scope: { containersOf: ${WEB} }, at: 70s, for: 100s }]`;
    const result = run({ spec: [MANAGED, crash], horizon: "12m" });
    expect(expiryOf(result, "rto", 120)).toMatch(/Deployment web .* back-off/);
    expect(expiryOf(result, "rto", 120)).toMatchSnapshot();
    expect(expiryOf(result, "rto", 600)).toBeUndefined();
  });
});
