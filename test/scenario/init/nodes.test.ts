import { describe, expect, it } from "vitest";
import { estimateLayout } from "../../../src/scenario/init/nodes.ts";
import { objectsOf } from "../../kube/helpers.ts";
import { workloadOf } from "../../small-scenario.ts";

const ON_DATA = { nodeSelector: { pool: "data" } };
const WEB = workloadOf("web", 2);

function poolsFor(manifests: readonly object[], sharesPools = false) {
  const objects = objectsOf(manifests.map((one) => JSON.stringify(one)).join("\n---\n"));
  return estimateLayout(objects, 1, { sharesPools }).pools.map(({ labels, taints }) => ({ labels, taints }));
}

describe("the estimated pools", () => {
  it("give a label only to the nodes of the pods that select it", () => {
    const labels = { app: "agent" };
    const pod = { ...ON_DATA, containers: [{ name: "agent", image: "agent" }] };
    const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } };
    const agent = { apiVersion: "apps/v1", kind: "DaemonSet", metadata: { name: "agent" }, spec };
    const pools = poolsFor([agent, WEB, workloadOf("db", 3, ON_DATA)]);
    expect(pools).toEqual([{ labels: {} }, { labels: { pool: "data" } }]);
  });

  it("have the taint of the label's value if their pods tolerate it", () => {
    const db = workloadOf("db", 3, { ...ON_DATA, tolerations: [{ key: "data", operator: "Exists" }] });
    expect(poolsFor([WEB, db])[1]?.taints).toEqual([{ key: "data", effect: "NoSchedule" }]);
    expect(poolsFor([WEB, db], true)).toEqual([{ labels: { pool: "data" } }]);
  });

  it("are not divided by the architecture", () => {
    const api = workloadOf("api", 2, { nodeSelector: { "kubernetes.io/arch": "amd64" } });
    expect(poolsFor([WEB, api])).toHaveLength(1);
  });
});
