/** The expected replicas follow from pods of one core and a target of 70 %, with the controller's tolerance of 10 %. */

import { describe, expect, it } from "vitest";
import { stateFields } from "../../../src/assessment/states/state-fields.ts";
import { peakStateOf, statesOf } from "../../../src/assessment/states/table.ts";
import type { ClusterState } from "../../../src/base/metrics/cluster-state.ts";
import { formatDuration, HOUR, MINUTE } from "../../../src/base/units/time.ts";
import { demandAt } from "../../../src/cluster/load/rules/demand.ts";
import { clustersOf } from "../../../src/cluster/model/clusters.ts";
import type { ScenarioSpec } from "../../../src/scenario/schema/scenario.ts";
import { compiledOf } from "../../cluster/scenarios.ts";
import { textOf } from "../challenge/support.ts";
import { cpuTarget, type ShopService, shopOf } from "./shops.ts";

const WEB = "deployment/default/web";
const daily = (peak: number, at = "12h") => ({ daily: { peak, at } });
const web = (fields: Partial<ShopService>): ShopService => ({ name: "web", replicas: 3, ...fields });

function statesIn(spec: object, failureUs = 4 * MINUTE): ClusterState[] {
  return statesOf(spec as ScenarioSpec, { compiled: compiledOf(textOf(spec)), objectives: [] }, [failureUs]);
}

/** For example `peak 12h web=3`. */
function shortText({ name, atUs, replicas }: ClusterState): string {
  const counts = replicas.map(({ of, cluster, count }) => `${cluster ?? of.split("/").at(-1)}=${count}`);
  return [name, ...(atUs === undefined ? [] : [formatDuration(atUs)]), ...counts].join(" ");
}

const memoryTarget = {
  type: "Resource",
  resource: { name: "memory", target: { type: "Utilization", averageUtilization: 80 } },
};
const perPod = {
  type: "Pods",
  pods: { metric: { name: "requests" }, target: { type: "AverageValue", averageValue: "60" } },
};

describe("the states of a scenario", () => {
  it.each<[string, ShopService[], string[]]>([
    ["are none with constant traffic and fixed replicas", [web({ cores: 1 })], []],
    ["are none if the traffic varies, but costs nothing", [web({ shape: daily(3) })], []],
    ["have a peak that is beyond the horizon", [web({ cores: 1, shape: daily(3) })], ["peak 12h"]],
    ["lack a peak that the failure meets as written", [web({ cores: 1, shape: daily(3, "5m") })], []],
    [
      "have the highest step",
      [
        web({
          cores: 1,
          shape: {
            steps: [
              { at: "2h", times: 4 },
              { at: "3h", times: 2 },
            ],
          },
        }),
      ],
      ["peak 2h"],
    ],
    [
      "have the peak of a small Service at another time",
      [web({ cores: 2, shape: daily(3) }), { name: "api", replicas: 3, cores: 0.01, shape: daily(2, "20h") }],
      ["peak 12h", "peak 20h"],
    ],
    ["have the one pod that 0.4 cores need", [web({ cores: 0.4, autoscaler: {} })], ["lowestScale web=1"]],
    ["stop at minReplicas", [web({ cores: 0.4, autoscaler: { minReplicas: 2 } })], ["lowestScale web=2"]],
    // 7.6 cores want 10.9 pods, which is within 10 % of 12.
    ["keep the replicas within the tolerance", [web({ replicas: 12, cores: 7.6, autoscaler: {} })], []],
    [
      "keep them within a wider tolerance of the autoscaler",
      [web({ cores: 1.3, autoscaler: { behavior: { scaleDown: { tolerance: "0.4" } } } })],
      [],
    ],
    [
      "keep them if the autoscaler may not scale down",
      [web({ cores: 0.4, autoscaler: { behavior: { scaleDown: { selectPolicy: "Disabled" } } } })],
      [],
    ],
    ["have minReplicas without a load", [web({ autoscaler: { minReplicas: 2 } })], ["minReplicas web=2"]],
    ["lack it if the manifest has the minimum", [web({ autoscaler: { minReplicas: 3 } })], []],
    [
      "scale for the peak even if a further metric is unknown",
      [
        web({
          cores: 1,
          shape: { steps: [{ at: "2h", times: 5 }] },
          autoscaler: { minReplicas: 3, metrics: [cpuTarget(70), perPod] },
        }),
      ],
      ["lowestScale 0s", "peak 2h web=7"],
    ],
    [
      "only guess the scale if one metric is unknown",
      [web({ cores: 1, autoscaler: { metrics: [cpuTarget(70), perPod] } })],
      ["minReplicas web=2"],
    ],
    // One pod stays up to 0.77 cores, until 4h 28m. Two stay up to 1.54, and one of them would get it all. Three carry the peak.
    [
      "follow the autoscaler through the day",
      [web({ cores: 0.3, shape: daily(6), autoscaler: {} })],
      ["lowestScale 4h25m web=1", "peak 12h", "beforeScaleUp 8h45m web=2"],
    ],
  ])("%s", (_, services, expected) => {
    expect(statesIn(shopOf(services)).map(shortText)).toEqual(expected);
  });

  it("follow a metric of the requests that the scenario states", () => {
    const autoscaling = { metrics: [{ name: "requests", type: "requests" }] };
    const spec = shopOf([web({ cores: 0.1, autoscaler: { metrics: [perPod] } })], { autoscaling });
    expect(statesIn(spec).map(shortText)).toEqual(["lowestScale web=2"]);
  });

  // At 60 % of the target, 6 pods become 4, and then 3 and 2.
  it.each([
    ["492Mi", ["lowestScale web=2"]],
    ["800Mi", []],
  ])("follow a memory use of %s", (memory, expected) => {
    const { workload, ...spec } = shopOf([web({ replicas: 6, autoscaler: { metrics: [memoryTarget] } })]);
    expect(
      statesIn({ ...spec, workload: { ...workload, load: [{ of: WEB, memory }] } }).map(shortText),
    ).toEqual(expected);
  });

  it("are none if the autoscalers are turned off", () => {
    const autoscaling = { horizontal: { enabled: false } };
    expect(statesIn(shopOf([web({ cores: 0.4, autoscaler: {} })], { autoscaling }))).toEqual([]);
  });
});

describe("the fields of a state", () => {
  function modelIn(spec: object, state: ClusterState) {
    const { workload, ...fields } = stateFields(state, spec as ScenarioSpec);
    const written = spec as ScenarioSpec;
    return compiledOf(textOf({ ...written, ...fields, workload: { ...written.workload, ...workload } }))
      .model;
  }
  const replicasIn = (model: ReturnType<typeof modelIn>) =>
    clustersOf(model).flatMap((cluster) =>
      cluster.model.objects.flatMap((object) => (object.kind === "Deployment" ? object.replicas : [])),
    );

  it("start a plan's runs with the traffic of the peak, and the pods that the autoscaler wants", () => {
    const spec: object = shopOf([web({ cores: 1, shape: daily(3), autoscaler: {} })]);
    const peak = peakStateOf(spec as ScenarioSpec, compiledOf(textOf(spec)).model);
    expect(peak && shortText(peak)).toBe("peak 12h web=5");
    const model = modelIn(spec, peak as ClusterState);
    const { demand = {} } = model.load?.users.get("default/web") ?? {};
    expect([0, 5 * HOUR].map((atUs) => demandAt(demand, atUs))).toEqual([3, 3]);
    expect(replicasIn(model)).toEqual([5]);
  });

  it("scale each cluster by its own requests", () => {
    const clusters = [
      { name: "main", centres: ["a", "b"] },
      { name: "spare", centres: ["c"] },
    ];
    const { workload, ...rest } = shopOf([web({ cores: 1, autoscaler: {} })], { clusters });
    const spec = {
      ...rest,
      workload: { ...workload, traffic: [{ service: "default/web", from: { a: "100/s" } }] },
    };
    const [state] = statesIn(spec);
    expect(state && shortText(state)).toBe("lowestScale main=2 spare=1");
    expect(replicasIn(modelIn(spec, state as ClusterState))).toEqual([2, 1]);
  });
});
