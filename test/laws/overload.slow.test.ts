/**
 * Law 7: a Service whose work exceeds its capacity without end has not recovered.
 *
 * Each combination gets a workload with three nodes of its own, each with one core, and loses one of them. The work is
 * more than two cores, at times by so little that no request reaches its timeout within the run.
 */

import { present } from "../../src/base/assert.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import { runModel, tablesOf } from "../../src/cluster/simulate.ts";
import { recoveryTimeOf, rowsOf, wasDownBefore } from "../../src/outages/recovery-time.ts";
import { trialFactsOf } from "../../src/outages/trial-facts.ts";
import { Draft } from "../cluster/fuzz/combinations/draft.ts";
import { combinationOf } from "../cluster/fuzz/combinations/features.ts";
import { workloadOf } from "../cluster/load/busy-scenarios.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { type Finding, testLaw } from "./law.ts";

const HEAVY = "deployment/default/heavy";
const POOL = {
  name: "heavy",
  count: 3,
  labels: { pool: "heavy" },
  taints: [{ key: "heavy", effect: "NoSchedule" }],
  allocatable: { cpu: "1", memory: "8Gi" },
};

testLaw("a Service with more work than capacity has not recovered", {
  seeds: [1, 2, 3, 4],
  decidedFractionMin: 0.5,
  check,
});

function check(seed: number): Finding {
  const { files } = combinationOf(seed);
  const scenario = JSON.parse(present(files["scenario.yaml"], "a combination has a scenario"));
  const { spec } = scenario;
  const add = (list: string, ...items: unknown[]): void => {
    spec.workload[list] = [...(spec.workload[list] ?? []), ...items];
  };
  const d = new Draft(seed);
  d.useStream("overload");
  const entry = d.pick(["heavy", "caller"]);
  const container = {
    resources: { requests: { cpu: "500m" } },
    ...d.sometimes({ readinessProbe: { httpGet: { path: "/", port: 80 } } }),
  };
  spec.topology.sites[0].centres[0].nodePools.push(POOL);
  add(
    "objects",
    ...workloadOf("heavy", 3, container, {
      nodeSelector: POOL.labels,
      tolerations: [{ key: "heavy", operator: "Exists" }],
    }),
  );
  add("objects", ...workloadOf("caller", 2, { resources: {} }));
  add("calls", { from: "deployment/default/caller", to: "default/heavy", by: "address" });
  add("load", {
    of: HEAVY,
    busy: d.pick(["133.5%", "136%", "150%", "170%"]),
    ...d.sometimes({ queue: 100_000 }),
  });
  add("traffic", {
    service: `default/${entry}`,
    from: { east: "300/s" },
    inCluster: true,
    // The first pod to start must not get the whole load.
    shape: {
      steps: [
        { at: "0s", times: 0.2 },
        { at: "70s", times: 1 },
      ],
    },
    ...d.sometimes({ timeout: d.pick(["3s", "1m"]) }),
    ...d.sometimes({ retries: 1 }),
  });
  spec.failures = [
    ...(spec.failures ?? []),
    { name: "loss", kind: "power", scope: { node: "east-heavy-0" }, at: "110s" },
  ];
  const { model: whole, policies } = compiledOf(JSON.stringify(scenario), files);
  // An overload cannot be fast-forwarded, so the run is short, and has no paired runs.
  const model = { ...whole, horizonUs: 5 * MINUTE };
  const run = tablesOf(runModel(model, present(policies[0], "a scenario has a policy"), 0), model, 0);
  const of = `service/default/${entry}`;
  // A provider can repair the node, and the capacity is then enough again.
  const isLost = rowsOf(run, of).some(({ failure, endedUs }) => failure === "loss" && endedUs === null);
  if (!isLost || wasDownBefore(run, of)) return { isDecided: false, violations: [] };
  const time = recoveryTimeOf(run, of, trialFactsOf({ model, evidence: {} }));
  const outages = run.outages?.filter((one) => one.of === of);
  return { isDecided: true, violations: time.course === "recovers" ? [{ time, outages }] : [] };
}
