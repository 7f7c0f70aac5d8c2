/** A lost pod is replaced after about 6m, and the objective is 3m. The other pods serve again after about 1m, if they can. */

import { describe, expect, it } from "vitest";
import { challengeAlone } from "../../../src/assessment/assess.ts";
import { decidingMisses } from "../../../src/assessment/challenge/risks.ts";
import { witnessOf } from "../../../src/assessment/challenge/witness-scenario.ts";
import { present } from "../../../src/base/assert.ts";
import { limitSamples } from "../challenge/few-samples.ts";
import { openedOf, resultOf, rto, specOf } from "../challenge/support.ts";
import { cpuTarget, type ShopService, shopOf, shopWithJobs } from "./shops.ts";

limitSamples(2);

const WEB = "deployment/default/web";
const LOSS = {
  replications: 1,
  failures: [{ kind: "power", scope: { centre: "a" }, at: "3m" }],
  horizon: "12m",
};
const EACH = { eachFailure: true, replications: 1 };

/** At the peak, the four pods that survive have 4.8 cores of work. */
const BUSY_AT_NOON: ShopService = {
  name: "web",
  replicas: 6,
  cores: 1.6,
  shape: { daily: { peak: 3, at: "12h" } },
};

async function challenged(spec: object, eachFailure = false, isWanted = (_: { name: string }) => true) {
  const { opened, version } = await openedOf(spec, eachFailure);
  const record = await challengeAlone({ opened, ...version, purpose: "verdict" }, "doubts", {
    workers: 0,
    isWanted,
  });
  return present(record, "nothing interrupts it");
}

describe("a miss at the peak", () => {
  it("fails even an objective on the mean under --each-failure, and is named in the verdict", async () => {
    const objectives = [rto(WEB, { over: "mean", under: [{ centre: "a" }] })];
    const { answer } = await resultOf(shopOf([BUSY_AT_NOON], { objectives }), EACH);
    expect(answer.verdict).toMatchObject({ status: "fail", headline: expect.stringContaining("peak") });
    expect(answer.placements?.risks).toMatchObject([{ kind: "anyPlacement", state: { name: "peak" } }]);
  });

  it("is a risk if the user has chosen the time, and its witness repeats it", async () => {
    const { findings, chosenRuns, bases } = await challenged(shopOf([BUSY_AT_NOON], LOSS));
    const risk = present(findings.risks[0], "there is a risk");
    expect([risk.state?.isWarningOnly, decidingMisses(risk), chosenRuns]).toEqual([true, [], []]);
    const { scenario } = witnessOf(risk, present(bases.default, "the risk has a scenario"));
    const { answer } = await resultOf(scenario.spec, { challenge: false });
    expect(answer.verdict.status).toBe("fail");
  });

  it("is not hidden by users who wait without a timeout", async () => {
    // The queues grow until the lost pods are back, and then empty again.
    const { workload, ...spec } = shopOf([BUSY_AT_NOON], {
      ...LOSS,
      failures: [{ kind: "power", scope: { centre: "a" }, at: "3m", for: "4m" }],
      horizon: "15m",
      objectives: [rto(WEB, { atMost: "10m", under: undefined })],
    });
    const traffic = [{ service: "default/web", from: { city: "100/s" }, shape: BUSY_AT_NOON.shape }];
    const load = [{ of: WEB, cpu: "16ms" }];
    const { findings } = await challenged({ ...spec, workload: { ...workload, traffic, load } });
    expect(findings.risks).toMatchObject([
      { state: { name: "peak" }, misses: [{ harm: { kind: "overload" } }] },
    ]);
  });

  it("is not sought for a bound on the size of a workload", async () => {
    const autoscaled = {
      ...BUSY_AT_NOON,
      cores: 0.6,
      autoscaler: { minReplicas: 6, metrics: [cpuTarget(20)] },
    };
    const objectives = [rto(WEB), { metric: "replicasMax", of: WEB, atMost: 7, over: "worst" }];
    const { findings } = await challenged(shopOf([autoscaled], { ...LOSS, objectives }));
    expect(findings.states).toContainEqual(expect.objectContaining({ replicas: [{ of: WEB, count: 9 }] }));
    expect(findings.risks).toEqual([]);
  });
});

it("only warns of minReplicas, and finds the node of the only pod although another was failed", async () => {
  const objectives = [rto(WEB, { under: ["anyNode"] })];
  const spec = shopOf([{ name: "web", replicas: 6, autoscaler: {} }], { objectives });
  const { version } = await openedOf(spec, true);
  const nodeLosses = version.compiled.model.failures.filter(({ targets }) => targets[0]?.kind === "node");
  const { findings, chosenRuns } = await challenged(spec, true, ({ name }) => name === nodeLosses[0]?.name);
  expect(findings.risks).toMatchObject([{ of: WEB, state: { name: "minReplicas", isWarningOnly: true } }]);
  expect(findings.risks[0]?.fix?.edits).toMatchObject([{ to: 2 }]);
  expect(chosenRuns).toEqual([]);
});

it("starts the peak with the nodes that a node autoscaler has added by then", async () => {
  // Nine pods of one core need two nodes in each centre. A new node takes longer than the run has before its failure.
  const nodePools = [{ name: "w", count: 1, max: 4, allocatable: { cpu: "2", memory: "8Gi" } }];
  const topology = {
    sites: [{ name: "city", centres: ["a", "b", "c"].map((name) => ({ name, nodePools })) }],
  };
  const autoscaler = { minReplicas: 9, metrics: [cpuTarget(50)] };
  const service = {
    name: "web",
    replicas: 3,
    cores: 0.5,
    shape: { daily: { peak: 9, at: "12h" } },
    autoscaler,
  };
  const spec = shopOf([service], { ...LOSS, topology, autoscaling: { nodes: { provisioning: "10m" } } });
  const { findings } = await challenged(spec);
  expect(findings.states).toContainEqual(expect.objectContaining({ name: "peak" }));
  expect(findings.risks).toEqual([]);
});

it("warns of a drain that a budget blocks only at the lowest scale", async () => {
  const budget = {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name: "web" },
    spec: { minAvailable: 2, selector: { matchLabels: { app: "web" } } },
  };
  const drains = ["a", "b", "c"].map((centre) => ({ drain: { node: `${centre}-w-0` } }));
  const { workload, ...spec } = shopOf([{ name: "web", replicas: 3, autoscaler: { minReplicas: 2 } }], {
    replications: 1,
    horizon: "25m",
    topology: specOf([], {}, {}, { a: 1, b: 1, c: 1 }).topology,
    actors: [
      { name: "maintenance", at: "3m", do: drains.flatMap((step) => [step, { uncordon: step.drain }]) },
    ],
    objectives: [rto(WEB, { under: undefined })],
  });
  const { findings } = await challenged({
    ...spec,
    workload: { ...workload, objects: [...workload.objects, budget] },
  });
  expect(findings.risks).toMatchObject([
    { state: { name: "minReplicas" }, misses: [{ harm: { condition: "drain" } }] },
  ]);
});

describe("a rollout", () => {
  async function risksOf(rollingUpdate: object, more: object = {}) {
    const { workload, ...spec } = shopOf([BUSY_AT_NOON], {
      replications: 1,
      horizon: "8m",
      objectives: [{ metric: "availability", of: "service/default/web", atLeast: "99%", over: "worst" }],
      ...more,
    });
    const [deployment, ...others] = workload.objects as readonly { spec: object }[];
    const objects = [
      { ...deployment, spec: { ...deployment?.spec, strategy: { rollingUpdate } } },
      ...others,
    ];
    const rollouts = [{ at: "3m", deployment: "default/web", change: "template" }];
    const timings = [{ of: WEB, ready: "1m" }];
    const { answer } = await resultOf({ ...spec, workload: { ...workload, objects, rollouts, timings } }, {});
    return answer.placements?.risks;
  }
  const HALF = { maxUnavailable: "50%", maxSurge: 0 };

  it("is tried at the peak without any failure", async () => {
    expect(await risksOf(HALF)).toMatchObject([{ state: { name: "peak" } }]);
  });

  it("is no risk if it keeps the pods", async () => {
    expect(await risksOf({ maxUnavailable: 0, maxSurge: 1 })).toEqual([]);
  });

  it("does not put the blame on a failure that has failed no request", async () => {
    const failures = [{ kind: "drain", scope: { node: "a-w-0" }, at: "7m50s" }];
    expect(await risksOf(HALF, { failures })).toMatchObject([{ missed: { measured: { isAnyway: true } } }]);
  });
});

describe("a nightly Job that takes the spare capacity", () => {
  const loss = { ...LOSS, horizon: "16m" };

  it.each(["4h", "8m"])("is a risk if it runs for %s, which a priority removes", async (duration) => {
    const jobs = [{ schedule: "0 2 * * *", duration }];
    const { findings, bases } = await challenged(shopWithJobs(jobs, loss));
    const risk = present(findings.risks[0], "there is a risk");
    expect(risk.state?.name).toBe("cronJobs");
    if (duration === "4h") expect(risk.fix?.changes.join()).toMatch(/priorityClassName/);
    const { scenario } = witnessOf(risk, present(bases.default, "the risk has a scenario"));
    const { answer } = await resultOf(scenario.spec, { challenge: false });
    expect(answer.verdict.status).toBe("fail");
    // The cause is that of the end of the run, which only the long Job reaches.
    if (duration === "4h") expect(JSON.stringify(answer)).toMatch(/higher priority than CronJob/);
    const preempting = await challenged(shopWithJobs(jobs, loss, { priorityClassName: "serving" }));
    expect(preempting.findings.risks).toEqual([]);
  });

  it("is the cause if it has preempted every pod before the failure", async () => {
    const jobs = [{ schedule: "0 2 * * *", duration: "4h", cpu: 7, pod: { priorityClassName: "serving" } }];
    const objectives = [
      { metric: "rto", of: "service/default/web", atMost: "3m", over: "worst", under: ["anyCentre"] },
    ];
    const { answer } = await resultOf(shopWithJobs(jobs, { objectives, horizon: "8m" }), EACH);
    expect(answer.explanation.cause.join()).toMatch(/preempted/);
  });

  it("is not the subject of the cause if more of its own pods are Pending", async () => {
    const jobs = [{ schedule: "1 0 * * *", duration: "4h", cpu: 2.5, podCount: 6 }];
    const { answer } = await resultOf(shopWithJobs(jobs, loss), { challenge: false });
    expect(answer.explanation.cause[0]).toMatch(/^Deployment \S*web /);
  });
});
