import type { Simplification } from "./shared/definition.ts";
import { fromDependencies } from "./shared/dependencies.ts";
import { dependenciesOnHosts, type HostDependency, hostReadings } from "./shared/hosts.ts";
import { REQUESTS } from "./shared/metrics.ts";

export const SIMPLIFICATION: Simplification<HostDependency> = {
  name: "lostAddOn",
  rank: 230,
  help: {
    description:
      "Pods need no registry, Vault, egress proxy, CSI controller, AWS Load Balancer Controller or NFS server that runs in the cluster, and no ingress controller that only may serve their route.",
    when: "It lost its pods while requests or a recovery needed it.",
    fact: {
      text: "An ingress controller is the only way to a Service with users, and its routes name it.",
      overriddenBy: ["network.entryPoints"],
    },
  },
  metrics: REQUESTS,
  ...fromDependencies((input) => dependenciesOnHosts("pods", input)),
  doubt: {
    rank: 50,
    reading: "Requests need its Service.",
    assumed: "requests need no add-on",
    worse: hostReadings,
  },
};
