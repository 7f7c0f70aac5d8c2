import type { Simplification } from "./shared/definition.ts";
import { fromDependencies } from "./shared/dependencies.ts";
import { dependenciesOnHosts, type HostDependency, hostReadings } from "./shared/hosts.ts";
import { REQUESTS } from "./shared/metrics.ts";

export const SIMPLIFICATION: Simplification<HostDependency> = {
  name: "singleNode",
  rank: 200,
  help: {
    description:
      "An address keeps working without the node that it names: the API endpoint of kube-proxy or Cilium, an NFS server, a registry, an egress gateway, CoreDNS's upstream, or a Service's external address.",
    when: "That node was lost.",
    fact: {
      text: "kubeadm's `controlPlaneEndpoint` is a control plane node.",
      overriddenBy: ["controlPlane.apiServer.clients"],
    },
  },
  metrics: REQUESTS,
  ...fromDependencies((input) => dependenciesOnHosts("node", input)),
  doubt: {
    rank: 30,
    reading: "Requests, or all clients of the API, need that node.",
    assumed: "the address of a lost node keeps working",
    worse: hostReadings,
  },
};
