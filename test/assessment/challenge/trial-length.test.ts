import { expect, it } from "vitest";
import { PlacedVersions } from "../../../src/assessment/challenge/placed-versions.ts";
import { restTimesOf } from "../../../src/assessment/challenge/trial-length.ts";
import { present } from "../../../src/base/assert.ts";
import { MINUTE } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { app } from "../../outages/company.ts";
import { openedOf, rto, specOf } from "./support.ts";

const WEB = "deployment/default/web";
const LOSS = { kind: "power", scope: { centre: "a" }, at: "3m" };

async function endMinutesOf(more: object, workload: object = {}): Promise<number | undefined> {
  const fields = { horizon: "2h", failures: [LOSS], objectives: [rto(WEB)], ...more };
  const times = restTimesOf((await openedOf(specOf(app("web", 2), fields, workload), false)).version);
  return times && times.fromUs / MINUTE;
}

it("lets a trial end 15 minutes after its last failure or repair", async () => {
  expect(await endMinutesOf({})).toBe(18);
  expect(await endMinutesOf({ failures: [{ ...LOSS, for: "20m" }] })).toBe(38);
  expect(await endMinutesOf({ failures: [LOSS, { ...LOSS, name: "again", at: "50m" }] })).toBe(65);
});

it.each([
  ["an objective on the whole run", { objectives: [{ metric: "availability", of: "*", atLeast: 0.9 }] }, {}],
  ["requirements", { requirements: { recoverFrom: ["anyCentre"] } }, {}],
  ["a horizon that is hardly longer", { horizon: "20m" }, {}],
  ["a random time to repair", { failures: [{ ...LOSS, for: { exponential: { mean: "5m" } } }] }, {}],
  [
    "an etcd that fills up",
    { controlPlane: { etcd: { members: { a: 1 }, liveData: "1Gi", growth: "20Mi/m" } } },
    {},
  ],
  ["a later rollout", {}, { rollouts: [{ at: "1h", deployment: "default/web", change: { replicas: 3 } }] }],
  [
    "a manual action at a fixed time",
    { actors: [{ name: "late", at: "1h", do: [{ cordon: { centre: "b" } }] }] },
    {},
  ],
  [
    "a daily peak",
    {},
    {
      traffic: [{ service: "default/web", from: { city: "10/s" }, shape: { daily: { peak: 2, at: "1h" } } }],
      load: [{ of: WEB, cpu: "5ms" }],
    },
  ],
])("keeps its length with %s", async (_, more, workload) => {
  expect(await endMinutesOf(more, workload)).toBeUndefined();
});

it.each([
  [300, true],
  [3600, undefined],
])(
  "ends a run whose pods tolerate a node that is not ready for %is: %s",
  async (tolerationSeconds, hasEnded) => {
    // Such pods keep serving, so only their timers show that something is still to come.
    const toleration = {
      key: "node.kubernetes.io/not-ready",
      operator: "Exists",
      effect: "NoExecute",
      tolerationSeconds,
    };
    const fields = { horizon: "2h", failures: [{ ...LOSS, kind: "notReady" }], objectives: [rto(WEB)] };
    const { version } = await openedOf(
      specOf(app("web", 6, { pod: { tolerations: [toleration] } }), fields),
      false,
    );
    const { model, policies } = version.compiled;
    const endsAtRest = present(restTimesOf(version), "the trial may end early");
    const run = simulate(model, present(policies[0], "there is a policy"), 0, { endsAtRest });
    expect(run.facts?.hasEndedAtRest).toBe(hasEnded);
  },
);

it("compiles each placement to the model that the whole compiler gives", async () => {
  const DB = "statefulset/default/db";
  const objects = [...app("web", 2), ...app("db", 2, { kind: "StatefulSet" }), ...app("other", 1)];
  const placement = [
    { of: WEB, nodes: ["a-w-0", "b-w-0"] },
    { of: "deployment/default/other", nodes: ["c-w-0"] },
    { of: DB, primaryOn: ["a-w-0"] },
  ];
  const applications = { rules: [{ of: DB, serves: "primary" }] };
  const { opened } = await openedOf(specOf(objects, { applications }, { placement }), false);
  const [fast, reference] = [new PlacedVersions(20 * MINUTE, false), new PlacedVersions(20 * MINUTE, true)];
  for (const [workload, nodes] of [
    [WEB, ["c-w-0", "c-w-1"]],
    [WEB, ["a-w-1", "b-w-1"]],
    [DB, ["b-w-0", "c-w-1"]],
  ] as const) {
    const layout = nodes.map((node, index) => ({ pod: `pod-${index}`, workload, node }));
    const roles = workload === DB ? [{ of: DB, primary: nodes[1], synchronous: [] }] : [];
    const sample = { history: "new", clusters: [{ layout, roles }] } as const;
    const { model } = fast.with(opened, sample).compiled;
    expect([...(model.exactPlacement?.keys() ?? [])]).toEqual([workload]);
    expect(model).toEqual(reference.with(opened, sample).compiled.model);
  }
});
