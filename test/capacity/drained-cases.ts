/** Random clusters with priorities, tolerations and pools that are not drained. */
import { RandomStreams } from "../../src/engine/random.ts";
import type { Survival } from "../../src/outages/survivals.ts";
import { PlanCluster } from "../../src/placement/pools/plan-cluster.ts";
import { replicaRules } from "../../src/placement/pools/replica-rules.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { LABEL_POOL } from "../../src/topology/topology.ts";
import { memory } from "../scenario/support.ts";

const POINTS = 200;

export function randomCase(seed: number) {
  const random = new RandomStreams(`drained plans ${seed}`).stream("cluster");
  const pick = <Item>(...items: Item[]): Item => items[random.below(items.length)] as Item;
  const nodePools = ["p", "q"].map((name) => ({
    name,
    count: 2,
    allocatable: { cpu: pick("2", "3", "6"), memory: pick("4Gi", "12Gi") },
    labels: pick({}, {}, {}, {}, { [LABEL_POOL]: "p" }, { "node-role.kubernetes.io/control-plane": "" }),
  }));
  const centres = ["a", "b", "c"].slice(pick(0, 1)).map((name) => ({ name, racks: 2, nodePools }));
  const workloads = ["StatefulSet", "Deployment", pick("Deployment", "Pod")].map((kind, index) => {
    const name = `w${index}`;
    const requests = { cpu: pick("500m", "1", "2"), memory: pick("1Gi", "3Gi") };
    const spec = {
      containers: [{ name: "c", image: "i", resources: { requests } }],
      ...pick({}, {}, { priorityClassName: "high" }),
      ...pick({}, {}, {}, { tolerations: [{ key: "node.kubernetes.io/unschedulable", operator: "Exists" }] }),
    };
    if (kind === "Pod") return { apiVersion: "v1", kind, metadata: { name }, spec };
    const labels = { app: name };
    const own = { replicas: pick(2, 3, 4), selector: { matchLabels: labels } };
    return {
      apiVersion: "apps/v1",
      kind,
      metadata: { name },
      spec: { ...own, template: { metadata: { labels }, spec } },
    };
  });
  const high = {
    apiVersion: "scheduling.k8s.io/v1",
    kind: "PriorityClass",
    metadata: { name: "high" },
    value: 9,
  };
  const text = JSON.stringify({
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "s" },
    spec: {
      horizon: "1m",
      topology: { sites: [{ name: "s", centres }] },
      workload: { objects: [high, ...workloads] },
    },
  });
  const { compiled, problems } = loadScenario("s.yaml", memory({ "s.yaml": text }));
  if (compiled === undefined) throw new Error(JSON.stringify(problems.list()));
  const { model } = compiled;
  const rules = replicaRules(model);
  const cluster = new PlanCluster(model, {
    profiles: [defaultProfile()],
    survive: pick<Survival[]>(["anyRack"], ["anyCentre"], ["anyCentre"]),
    drained: pick(1, 1, 2),
    allowPending: pick([], [], ["default/w1-*"]),
  });
  const pools = cluster.pools.map((name) => ({ name, min: 0, max: 3, price: 1 }));
  const points = Array.from({ length: POINTS }, () => pools.map(() => pick(0, 0, 0, 1, 1, 2, 3)));
  return { cluster, rules, pools, points };
}
