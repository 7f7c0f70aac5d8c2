/** Tests of which workloads every pod counts. Only `web` carries a load. */
import { expect, it } from "vitest";
import { countedPodsOf } from "../../../src/assessment/challenge/counted-pods.ts";
import type { Model } from "../../../src/cluster/model/model.ts";
import type { MovableWorkload } from "../../../src/placement/sampling/started-cluster.ts";
import type { Objective } from "../../../src/scenario/objectives.ts";

const [WEB, BATCH] = ["deployment/shop/web", "deployment/shop/batch"];

function countedIn(fields: object, objective: object = {}) {
  const all = [WEB, BATCH].map((name) => ({ name }));
  const model: object = { failures: [], actors: [], ...fields };
  return countedPodsOf(model as Model, [objective as Objective], all as MovableWorkload[], []);
}

it.each<[string, object, object, string[], boolean]>([
  ["none for an RTO", { metric: "rto", of: WEB }, {}, [], false],
  ["the subject of a time to full capacity", { metric: "fullCapacity", of: WEB }, {}, [WEB], false],
  ["the total for a bound on Pending pods", { metric: "podsPendingAtEnd", of: "cluster" }, {}, [], true],
  ["those that carry a load", {}, { load: { costs: new Map([[WEB, {}]]) } }, [WEB], false],
  ["those that must not stay Pending", {}, { requirements: { allowPending: ["shop/batch"] } }, [WEB], false],
  [
    "none if a part of the load will do",
    {},
    { requirements: { allowPending: [], capacity: 0.5, capacityWithout: [] } },
    [],
    false,
  ],
])("counts %s", (_, objective, model, workloads, hasTotal) => {
  const counted = countedIn(model, objective);
  expect(counted).toMatchObject({ workloads, quorums: [], hasTotal });
});

it("counts a fraction of the load without the pods that may stay Pending", () => {
  const capacityWithout = [{ site: "city", fraction: 0.3 }];
  const requirements = { allowPending: ["shop/batch"], capacity: 0.5, capacityWithout };
  expect(countedIn({ requirements }).load).toEqual({ workloads: [WEB], fractions: [0.5, 0.3] });
});

it.each<[string, object, true | undefined]>([
  ["a power loss", { failures: [{ kind: "power" }], actors: [{ steps: [{ kind: "cordon" }] }] }, undefined],
  ["a terminated instance", { failures: [{ kind: "terminateInstance" }] }, true],
  ["a node that is out of service", { actors: [{ steps: [{ kind: "outOfService" }] }] }, true],
])("knows whether a StatefulSet replaces its pods after %s", (_, model, expected) => {
  expect(countedIn(model).hasStatefulSets).toBe(expected);
});
