/** The pods that a loss derives from a pod are kept. The reference is the loss of a copy, for which none are known. */
import { expect, it } from "vitest";
import type { Pod } from "../../src/kube/api/pods.ts";
import { Displacement } from "../../src/placement/displacement.ts";
import { partly } from "../hand-made.ts";

function podsAfterLoss(pod: Pod, node: string): Pod[] {
  const pods: Pod[] = [];
  const cluster = {
    relist: (_: string, one: Pod) => void pods.push(one),
    addPod: (one: Pod) => void pods.push(one),
    deleteEphemeralClaims: () => {},
  };
  new Displacement(partly(cluster)).failPod(pod, node, () => undefined);
  return pods;
}

it("derives the same pods from one that was lost before, on the same node or another", () => {
  const ownerReferences = [{ kind: "ReplicaSet", name: "web", controller: true }];
  const pod = partly<Pod>({
    metadata: { namespace: "default", name: "web-0", labels: {}, annotations: {}, ownerReferences },
    spec: { tolerations: [] },
    status: { phase: "Running", ready: true },
  });
  for (const node of ["a", "a", "b", "a"]) {
    const pods = podsAfterLoss(pod, node);
    expect(pods.map(({ spec }) => spec.nodeName)).toEqual([node, undefined]);
    expect(pods).toEqual(podsAfterLoss({ ...pod }, node));
  }
});
