/** FirstFit fills the nodes in their order, which alternates between the zones. Each has 8 CPUs, and each pod requests one. */
import { expect, it } from "vitest";
import type { ExperimentInputOptions } from "../../../src/experiments/input/options.ts";
import { HOST, resultOf, specOf, spread, ZONE } from "../../assessment/challenge/support.ts";
import { sizedWorkload, workloadOf } from "../../small-scenario.ts";

const WEB = "deployment/default/web";

async function skewsOf(objects: object[], more: object, options: ExperimentInputOptions = {}) {
  const spec = specOf(objects, { warmUp: "30s", horizon: "2m", ...more }, { defaultTraffic: undefined });
  const { result, answer } = await resultOf(spec, { policy: ["FirstFit"], replications: 1, ...options });
  const rows = result.summary.filter(({ metric, policy }) => /Skew/.test(metric) && policy === "FirstFit");
  return { answer, skews: Object.fromEntries(rows.map(({ metric, of, mean }) => [`${metric} ${of}`, mean])) };
}

it.each([
  [27, "may run anywhere", {}, 8, 3],
  [11, "must stay in one zone", { nodeSelector: { [ZONE]: "b" } }, 5, 0],
])("compares the domains of %d pods that %s", async (count, _, pod, node, zone) => {
  const objects = [workloadOf("web", count, pod), sizedWorkload("single", 1, 0)];
  expect((await skewsOf(objects, { primary: { metric: "nodeSkew", of: WEB } })).skews).toEqual({
    "nodeSkew cluster": node,
    [`nodeSkew ${WEB}`]: node,
    "zoneSkew cluster": zone,
    [`zoneSkew ${WEB}`]: zone,
  });
});

it("is not measured for a single policy unless the scenario names it", async () => {
  expect((await skewsOf([workloadOf("web", 2)], {})).skews).toEqual({});
});

it("ranks policies that differ in nothing else, as they were before a failure", async () => {
  // The second workload keeps every node in use under both policies.
  const objects = [workloadOf("web", 6), workloadOf("even", 6, spread("even", HOST, "DoNotSchedule"))];
  const failures = [{ kind: "apiUnreachable", scope: { centre: "c" }, at: "1m", for: "5s" }];
  const { answer } = await skewsOf(
    objects,
    { failures },
    { policy: ["FirstFit", "default"], replications: 3 },
  );
  expect(answer.rankings[0]).toMatchObject({ metric: "nodeSkewBeforeFailure", of: WEB });
  expect(answer.choice?.chosen).toEqual(["default"]);
});
