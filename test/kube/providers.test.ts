import { describe, expect, it } from "vitest";
import type { NodePool } from "../../src/kube/api/karpenter.ts";
import type { Labels } from "../../src/kube/api/metadata.ts";
import type { Node } from "../../src/kube/api/nodes.ts";
import {
  detectProvider,
  providerOfNode,
  repairerOfNode,
  spotNodesOf,
} from "../../src/kube/providers/detect.ts";

const NODE_GROUP = { "eks.amazonaws.com/nodegroup": "apps" };
const KARPENTER = { "karpenter.sh/nodepool": "default" };
const AUTO_MODE = { ...KARPENTER, "eks.amazonaws.com/compute-type": "auto" };
const FARGATE = { "eks.amazonaws.com/compute-type": "fargate" };
const GKE = { "cloud.google.com/gke-nodepool": "apps" };

function node(labels: Labels, name = "node"): Node {
  const metadata = { name, namespace: "", labels, annotations: {} } as Node["metadata"];
  return {
    kind: "Node",
    metadata,
    unschedulable: false,
    taints: [],
    allocatable: {},
    images: [],
    ready: true,
  };
}

const ofNodes = (...nodes: Node[]) => detectProvider({ nodes, groups: [], nodePools: [] });

describe("the provider of a cluster", () => {
  it.each([
    ["eks", [KARPENTER, NODE_GROUP, FARGATE]],
    ["karpenter", [KARPENTER]],
    ["eks-auto-mode", [AUTO_MODE]],
    ["fargate", [FARGATE]],
    ["gke", [GKE]],
    ["aks", [{ "kubernetes.azure.com/agentpool": "apps" }]],
    ["self-managed", [{ "node-role.kubernetes.io/control-plane": "" }, KARPENTER]],
    [undefined, [{ "doks.digitalocean.com/node-pool": "apps" }]],
    [undefined, [{}]],
  ])("is %s for nodes with the labels %j", (expected, labels) => {
    expect(ofNodes(...labels.map((one) => node(one)))).toBe(expected);
  });

  it.each([
    ["gke", "gce://shop/europe-west1-b/gke-shop-apps-1a2b-c3d4"],
    ["aks", "azure:///providers/Microsoft.Compute/virtualMachineScaleSets/aks-apps-1-vmss/virtualMachines/0"],
    [undefined, "gce://shop/europe-west1-b/worker-1"],
    [undefined, "gce://gke-playground/europe-west1-b/worker-1"],
    ["self-managed", "k3s://gke-replacement-1"],
  ])("is %s for the providerID %s", (expected, providerId) => {
    expect(ofNodes({ ...node({}), providerId })).toBe(expected);
  });

  it("is Autopilot if the nodes have its names", () => {
    expect(ofNodes(node(GKE, "gk3-shop-pool-1-abcd"))).toBe("gke-autopilot");
  });

  it("follows from node groups or NodePools if there are no nodes", () => {
    const pool = (nodeClassGroup: string) => ({ nodeClassGroup }) as NodePool;
    const none = { nodes: [], groups: [], nodePools: [] };
    expect(detectProvider({ ...none, groups: [{ "alpha.eksctl.io/nodegroup-name": "a" }] })).toBe("eks");
    expect(detectProvider({ ...none, nodePools: [pool("karpenter.k8s.aws")] })).toBe("karpenter");
    expect(detectProvider({ ...none, nodePools: [pool("eks.amazonaws.com")] })).toBe("eks-auto-mode");
  });
});

describe("the provider of a node", () => {
  it("differs between the nodes of a mixed cluster, whichever of them the cluster names", () => {
    for (const cluster of ["eks", "karpenter"] as const) {
      const found = [NODE_GROUP, KARPENTER, AUTO_MODE, FARGATE].map((one) => providerOfNode(one, cluster));
      expect(found).toEqual(["eks", "karpenter", "eks-auto-mode", "fargate"]);
    }
  });

  it("is the one that the user set for the nodes of a node group", () => {
    expect(providerOfNode(NODE_GROUP, "self-managed")).toBe("self-managed");
    expect(providerOfNode(GKE, "gke-autopilot")).toBe("gke-autopilot");
  });

  it("is not EKS for a hybrid node", () => {
    expect(providerOfNode({ "eks.amazonaws.com/compute-type": "hybrid" }, "eks")).toBe("self-managed");
  });

  it("leaves the repair of a node that Karpenter launched on Azure to AKS", () => {
    expect(repairerOfNode({ ...KARPENTER, "kubernetes.azure.com/cluster": "c" }, "aks").title).toBe("AKS");
    expect(repairerOfNode(KARPENTER, "eks").title).toBe("Karpenter");
  });

  it("gives Azure's notice to a spot node that Karpenter launched there", () => {
    const spot = { "karpenter.sh/capacity-type": "spot" };
    expect(spotNodesOf(spot)?.notice.us).toBe(120e6);
    expect(spotNodesOf({ ...spot, "kubernetes.azure.com/cluster": "c" })?.notice.us).toBe(30e6);
    expect(spotNodesOf(NODE_GROUP)).toBeUndefined();
  });
});
