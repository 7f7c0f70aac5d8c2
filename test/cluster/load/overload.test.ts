import { expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { coresPerWeight } from "../../../src/cluster/load/rules/cpu-shares.ts";
import { runModel, tablesOf } from "../../../src/cluster/simulate.ts";
import { recoveryTimeOf } from "../../../src/outages/recovery-time.ts";
import { trialFactsOf } from "../../../src/outages/trial-facts.ts";
import { rankCauses } from "../../../src/report/causes.ts";
import { decidingCauses } from "../../../src/report/summary/prose.ts";
import { autoscalerOf } from "../../small-scenario.ts";
import { clusterOf, compiledOf } from "../scenarios.ts";
import { busyScenario, USERS, workloadOf } from "./busy-scenarios.ts";

const LOSS = { name: "loss", kind: "power", scope: { centre: "b" }, at: "2m" };

function runOf(text: string, reference = false) {
  const { model, policies } = compiledOf(text);
  const cluster = runModel(model, present(policies[0], "there is a policy"), 0, { reference });
  return { ...tablesOf(cluster, model, 0), steps: cluster.load?.computedSteps };
}

it.each([
  ["45%", undefined, false],
  ["50.1%", undefined, true],
  ["51%", "1m", true],
])("with half of the pods, %s busy and the timeout %s, the outage lasts: %s", (busy, timeout, lasts) => {
  const run = runOf(
    busyScenario({ load: [{ busy }], traffic: [{ ...USERS, timeout }] }, { failures: [LOSS] }),
  );
  expect(run.failures[0]?.censored).toBe(lasts);
});

it("loses the backlog of pods whose nodes are isolated", () => {
  const failures = [
    {
      ...LOSS,
      kind: "isolate",
      scope: {
        all: ["a", "b"].flatMap((centre) => [0, 1].map((index) => ({ node: `${centre}-app-${index}` }))),
      },
    },
  ];
  const { cluster } = clusterOf(compiledOf(busyScenario({ load: [{ busy: "150%" }] }, { failures })));
  const totalsAt = (atUs: number) => {
    cluster.sim.run(atUs);
    cluster.traffic.finishCounting(atUs);
    return { ...cluster.traffic.requests.countsOf(0).totals };
  };
  const [before, after] = [totalsAt(121 * SECOND), totalsAt(140 * SECOND)];
  expect(before.waiting).toBeGreaterThan(1000);
  expect(after.answered).toBe(before.answered);
});

it("names the cores of work, including those of workloads without requests", () => {
  const spreads = ["web", "worker"].map((app) => ({
    maxSkew: 1,
    topologyKey: "kubernetes.io/hostname",
    whenUnsatisfiable: "DoNotSchedule",
    labelSelector: { matchLabels: { app } },
  }));
  const objects = ["web", "worker"].flatMap((name, index) =>
    workloadOf(name, 4, {}, { topologySpreadConstraints: [spreads[index]] }),
  );
  const run = runOf(
    busyScenario(
      { objects, load: [{ busy: "75%" }] },
      { failures: [LOSS] },
      { allocatable: { cpu: "2", memory: "8Gi" } },
    ),
  );
  expect(decidingCauses(rankCauses([run]))[0]?.clause).toContain("6 cores of work on 4");
});

it("does not take an overload that was there before a failure for a recovery", () => {
  const failures = [{ ...LOSS, scope: { node: "b-app-0" }, for: "1s" }];
  const run = runOf(busyScenario({ load: [{ busy: "110%" }] }, { failures }));
  expect(run.failures[0]?.rtoUs).toBeNull();
});

it("does not take the return to a slight overload for a recovery", () => {
  const objects = workloadOf("web", 4, { resources: { limits: { cpu: "1" } } });
  const pool = { allocatable: { cpu: "4", memory: "8Gi" } };
  const run = runOf(busyScenario({ objects, load: [{ busy: "103%" }] }, { failures: [LOSS] }, pool));
  expect(run.failures[0]?.censored).toBe(true);
});

it("needs no longer run to know that an overload lasts while pods fit on no node", () => {
  const text = busyScenario({}, { failures: [LOSS] });
  const time = recoveryTimeOf(runOf(text), "service/default/web", trialFactsOf(compiledOf(text)));
  expect(time.course).toBe("untilRepair");
});

it("says until when an autoscaler added no replica", () => {
  const objects = [...workloadOf("web", 2, { resources: { limits: { cpu: "1" } } }), autoscalerOf("web", 6)];
  const pool = { count: 1, allocatable: { cpu: "4", memory: "8Gi" } };
  const { causes = [] } = runOf(busyScenario({ objects }, { failures: [LOSS] }, pool));
  const notes = new Set(causes.flatMap(({ note }) => note ?? []));
  expect([...notes].join()).toMatch(/\b2 until \d/);
  expect(notes).toMatchSnapshot();
});

it("fails no request of a short burst", () => {
  const steps = [
    { at: "2m", times: 2 },
    { at: "150s", times: 1 },
  ];
  expect(runOf(busyScenario({ traffic: [{ ...USERS, shape: { steps } }] })).causes).toEqual([]);
});

it("has no outage in a healthy cluster with few requests for its cores", () => {
  const run = runOf(busyScenario({ traffic: [{ ...USERS, from: { a: "1/s" }, timeout: "3s" }] }));
  expect(run.outages ?? []).toEqual([]);
});

it("gives the cores that one pod leaves to the others only once", () => {
  const claims = [0.4, 4, 4, 4].map((wantedCores) => ({ wantedCores, requestCores: 1 }));
  expect(coresPerWeight(4, claims)).toBeCloseTo(1.2);
});

it("fast-forwards a steady load, with the results of computing every step", () => {
  const traffic = [{ ...USERS, timeout: "3s", retries: 1, shape: { steps: [{ at: "9m", times: 1.5 }] } }];
  const text = busyScenario({ traffic, load: [{ busy: "30%" }] }, { failures: [{ ...LOSS, for: "3m" }] });
  const [fast, plain] = [runOf(text), runOf(text, true)];
  expect(plain.steps).toBe(720);
  expect(fast.steps).toBeLessThan(200);
  expect(fast.metrics).toEqual(plain.metrics.map((one) => ({ ...one, value: expect.closeTo(one.value, 6) })));
});
