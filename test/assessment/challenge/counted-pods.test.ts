/** Tests of which workloads every pod counts. Only `web` carries a load. */
import { expect, it } from "vitest";
import { countedPodsOf } from "../../../src/assessment/challenge/counted-pods.js";
import type { Model } from "../../../src/cluster/model/model.js";
import type { MovableWorkload } from "../../../src/placement/sampling/started-cluster.js";
import type { Objective } from "../../../src/scenario/objectives.js";

const [WEB, BATCH] = ["deployment/shop/web", "deployment/shop/batch"];

it.each<[string, object, object, string[], boolean]>([
  ["none for an RTO", { metric: "rto", of: WEB }, {}, [], false],
  ["the subject of a time to full capacity", { metric: "fullCapacity", of: WEB }, {}, [WEB], false],
  ["the total for a bound on Pending pods", { metric: "podsPendingAtEnd", of: "cluster" }, {}, [], true],
  ["those that carry a load", {}, { load: { costs: new Map([[WEB, {}]]) } }, [WEB], false],
  ["those that must not stay Pending", {}, { requirements: { allowPending: ["shop/batch"] } }, [WEB], false],
  [
    "none if a part of the load will do",
    {},
    { requirements: { allowPending: [], capacity: 0.5 } },
    [],
    false,
  ],
])("counts %s", (_, objective, model, workloads, hasTotal) => {
  const all = [WEB, BATCH].map((name) => ({ name }));
  const counted = countedPodsOf(model as Model, [objective as Objective], all as MovableWorkload[], []);
  expect(counted).toEqual({ workloads, quorums: [], hasTotal });
});
