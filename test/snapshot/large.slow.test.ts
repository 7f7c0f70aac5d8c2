/** Explains Pending pods in a cluster with ten pods on each node. SEATRIAL_CASES sets the number of nodes. */
import { describe, expect, it } from "vitest";
import type { Node } from "../../src/kube/api/nodes.ts";
import type { KubernetesObject } from "../../src/kube/api/objects.ts";
import type { Pod } from "../../src/kube/api/pods.ts";
import { PlacementCluster } from "../../src/placement/cluster.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { Explainer } from "../../src/snapshot/explain.ts";
import { nodeJson, objectsOf, podJson } from "./support.ts";

const NODES = Number(process.env.SEATRIAL_CASES ?? 600);
const PODS = 10 * NODES;

describe("a large snapshot", () => {
  const cluster = PlacementCluster.of(snapshot(), { profiles: [defaultProfile()] });

  it.each(["wants-cpu", "wants-spread"])("explains %s", (name) => {
    const { message, suggestions, nodes } = new Explainer(cluster).explain(`default/${name}`);
    expect(message).toMatch(`0/${NODES} nodes are available: `);
    expect(nodes).toHaveLength(NODES);
    expect(suggestions.length).toBeGreaterThan(1);
  });
});

/**
 * Builds a three-zone cluster with two Pending pods. Its nodes are nearly full of running pods, which belong
 * to 200 workloads. Every tenth workload has anti-affinity and spread constraints.
 */
function snapshot(): KubernetesObject[] {
  const constraintsFor = (app: string) => ({
    affinity: {
      podAntiAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: [
          { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app } } },
        ],
      },
    },
    topologySpreadConstraints: [
      {
        topologyKey: "topology.kubernetes.io/zone",
        maxSkew: 1,
        whenUnsatisfiable: "DoNotSchedule",
        labelSelector: { matchLabels: { app } },
      },
    ],
  });
  const templates = Array.from({ length: 200 }, (_, app) =>
    podJson("template", {
      cpu: "1500m",
      memory: "5Gi",
      labels: { app: `app-${app}` },
      ...(app % 10 === 0 ? { spec: constraintsFor(`app-${app}`) } : {}),
      namespace: `template-${app}`,
    }),
  );
  const [template] = objectsOf([nodeJson("template", { cpu: "16", memory: "64Gi" })]);
  const node = template as Node;
  const nodes = Array.from({ length: NODES }, (_, id): Node => {
    const name = `node-${id}`;
    const labels = { "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": `zone-${id % 3}` };
    return { ...node, metadata: { ...node.metadata, name, labels } };
  });
  const read = objectsOf(templates) as Pod[];
  const pods = Array.from({ length: PODS }, (_, id): Pod => {
    const pod = read[id % read.length] as Pod;
    const metadata = { ...pod.metadata, name: `pod-${id}`, namespace: "default" };
    // Each pod gets its own spec object, as it would when read from a file.
    return {
      ...pod,
      metadata,
      spec: { ...pod.spec, nodeName: `node-${id % NODES}` },
      status: { phase: "Running", ready: true },
    };
  });
  const pending = objectsOf([
    podJson("wants-cpu", { cpu: "2" }),
    podJson("wants-spread", { cpu: "2", labels: { app: "app-0" }, spec: constraintsFor("app-0") }),
  ]);
  return [...nodes, ...pods, ...pending];
}
