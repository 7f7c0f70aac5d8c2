import { describe, expect, it } from "vitest";
import type { Node } from "../../src/kube/api/nodes.ts";
import { detectControlPlane } from "../../src/kube/rules/control-plane-detection.ts";

function node(name: string, labels: Record<string, string> = {}, more: Partial<Node> = {}): Node {
  const metadata = { name, namespace: "", labels } as Node["metadata"];
  return {
    kind: "Node",
    metadata,
    unschedulable: false,
    taints: [],
    allocatable: {},
    images: [],
    ready: true,
    ...more,
  };
}

const roles = (...names: string[]) =>
  Object.fromEntries(names.map((name) => [`node-role.kubernetes.io/${name}`, ""]));
const K3S = { kubeletVersion: "v1.33.4+k3s1" };

describe("detectControlPlane", () => {
  it.each([
    ["EKS", node("a", { "eks.amazonaws.com/nodegroup": "main" })],
    ["EKS", node("a", { "karpenter.sh/nodepool": "main" }, { kubeletVersion: "v1.33.5-eks-113cf36" })],
    ["GKE", node("a", { "cloud.google.com/gke-nodepool": "main" })],
    ["AKS", node("a", { "kubernetes.azure.com/agentpool": "main", ...roles("agent") })],
    ["IKS", node("a", { "ibm-cloud.kubernetes.io/worker-id": "1", ...roles("master", "worker") })],
  ])("recognises %s as managed", (product, one) => {
    expect(detectControlPlane([one])).toEqual({ kind: "managed", product });
  });

  it("places the control plane outside a real cluster that has only workers", () => {
    expect(detectControlPlane([node("a", {}, { providerId: "openstack:///1" })])).toEqual({
      kind: "managed",
    });
  });

  it("does not guess from handwritten nodes", () => {
    expect(detectControlPlane([node("a", roles("worker"))])).toBeUndefined();
  });

  it.each([
    [undefined, node("a", roles("control-plane"), { providerId: "aws:///eu-west-1a/i-1" })],
    ["Talos", node("a", roles("control-plane"), { osImage: "Talos (v1.11.2)" })],
    ["OpenShift", node("a", { ...roles("master"), "node.openshift.io/os_id": "rhcos" })],
    ["k3s", node("a", roles("control-plane", "master"), K3S)],
  ])("stacks etcd on the control plane node (%s)", (product, one) => {
    expect(detectControlPlane([node("w"), one])).toEqual({
      kind: "stacked",
      product,
      nodes: ["a"],
      etcd: ["a"],
    });
  });

  it("follows dedicated etcd nodes", () => {
    const nodes = [
      node("a", roles("control-plane"), { kubeletVersion: "v1.33.4+rke2r1" }),
      node("e", roles("etcd")),
    ];
    expect(detectControlPlane(nodes)).toEqual({
      kind: "stacked",
      product: "RKE2",
      nodes: ["a"],
      etcd: ["e"],
    });
  });

  it("infers an external datastore from several k3s servers without the etcd role", () => {
    const nodes = ["a", "b"].map((name) => node(name, roles("control-plane"), K3S));
    expect(detectControlPlane(nodes)).toMatchObject({ nodes: ["a", "b"], etcd: "external" });
  });
});
