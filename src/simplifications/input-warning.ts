import type { Simplification, WarningRows } from "./shared/definition.ts";
import { FAILED_REQUESTS, RECOVERY } from "./shared/metrics.ts";
import { usesOfWarnings, type Warned, type WarningClaim, warnedIn } from "./shared/warnings.ts";

const WARNINGS: WarningRows<WarningClaim> = {
  wrongPort: {
    about: "One port of a Service leads to no container.",
    assumes: "requests use no port that lacks endpoints",
  },
  blockedPort: {
    about: "NetworkPolicies block the first port of a Service, but not all.",
    assumes: "requests use no blocked port",
  },
  blockedLookups: {
    about:
      "The manifests lack the cluster DNS, and the NetworkPolicies of a caller allow no lookup over UDP.",
    assumes: "a policy outside the manifests allows the DNS lookups",
  },
  differentRouting: {
    about: "A route or a Service differs between clusters.",
    assumes: "every cluster routes requests as the first one does",
  },
  differentRetries: {
    about: "Retries differ by route, or ignore a Service's session affinity.",
    assumes: "every request is retried in the same way",
    metrics: FAILED_REQUESTS,
  },
  unsimulatedBackend: {
    about: "A route has a backend that is no Service.",
    assumes: "the requests to the route's other backend succeed",
    metrics: FAILED_REQUESTS,
  },
  networkLimit: {
    about: "The pods' MTU, the number of nodes, a subnet or a load balancer's capacity may exceed a limit.",
    assumes: "that limit of the network is not reached",
  },
  unofferedStandby: {
    about: "A managed service offers no standby in that place.",
    assumes: "the provider offers that standby",
  },
  missingStore: {
    about: "A Pooler names a Cluster that is not in the manifests.",
    assumes: "the Cluster behind the Pooler exists and never fails",
  },
  writingReplica: {
    about: "One of several clusters has an operator's replica cluster that is not simulated as a standby.",
    assumes: "the replica cluster accepts writes",
    metrics: RECOVERY,
  },
  readerEndpoint: {
    about: "The address of an external service is its reader endpoint.",
    assumes: "no request writes through the reader endpoint",
  },
  instanceEndpoint: {
    about: "A caller of an external service names only the endpoints of its instances.",
    assumes: "the callers find a new primary despite the endpoint of an instance",
  },
  schedulerExtension: {
    about: "The scheduler has an extender or an unknown plugin.",
    assumes: "the scheduler's extensions reject no node",
  },
  unpreparedPlugin: {
    about: "A plugin of the scheduler runs without the phase that prepares it, so that scheduling fails.",
    assumes: "the scheduler places pods despite its incomplete plugin",
  },
  unlistedFile: {
    about: "A folder has a manifest that its kustomization does not list.",
    assumes: "the manifests that the kustomization leaves out are deployed",
  },
  missingCertificate: {
    about: "An Ingress needs a TLS Secret that only the main cluster's manifests have.",
    assumes: "every cluster has the certificates of its Ingresses",
  },
  refusedObject: {
    about:
      "Only a standby has an invalid value in a workload, its ConfigMap, autoscaler, Service or Ingress.",
    assumes: "the API server of every cluster accepts its manifests",
    metrics: RECOVERY,
  },
  operatorSecurity: {
    about: "Only a standby enforces the level `restricted` on an operator's pods.",
    assumes: "the operator's pods meet the Pod Security level restricted",
    metrics: RECOVERY,
  },
  blockingPolicy: {
    about: "The scenario names no network plugin, and a NetworkPolicy would block its requests.",
    assumes: "nothing enforces the NetworkPolicies, which would block requests",
  },
  missingPrice: {
    about: "A node pool has no price.",
    assumes: "the nodes without a price cost nothing",
    metrics: ["cost"],
  },
};

export const SIMPLIFICATION: Simplification<Warned> = {
  name: "inputWarning",
  rank: 500,
  help: {
    description:
      "What a [warning](../reference/simplifications.md#warnings-about-the-input) reports as not simulated does no harm.",
    when: "The table of warnings calls it a doubt, and the run used the cluster that it is about.",
  },
  metrics: [...RECOVERY, "cost"],
  warnings: WARNINGS,
  detect: (input) => warnedIn(input, WARNINGS, () => ({})),
  reliedOn: usesOfWarnings,
};
