/** The Kubernetes version: that of the nodes, or the newest one if they state none. */
import { clusterVersionOf, NEWEST_KUBERNETES_VERSION } from "../../../kube/api/version.ts";
import type { ClusterFacts } from "../facts.ts";
import type { Contribution } from "../part.ts";

export function versionPart({ nodes }: ClusterFacts): Contribution {
  const cluster = clusterVersionOf(nodes);
  if (cluster === undefined) {
    return {
      spec: { kubernetesVersion: NEWEST_KUBERNETES_VERSION },
      comments: { kubernetesVersion: "the newest modelled version; set your cluster's" },
    };
  }
  const { release, modelled } = cluster;
  const text = `the scheduler of Kubernetes ${modelled}, the closest modelled version to ${release}`;
  return {
    spec: { kubernetesVersion: modelled },
    comments: { kubernetesVersion: `the Nodes run ${release}` },
    assumptions: release === modelled ? [] : [{ text, field: "kubernetesVersion" }],
  };
}
