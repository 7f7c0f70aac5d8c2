/**
 * The simplifications that leave out a dependency which the manifests show.
 *
 * scenario/evidence finds each such dependency when the scenario is compiled, and records who needs what. All rows of this
 * file then make the same test: did the run lose what is needed, at a time when it was needed?
 *
 * For example, `web` pulls its image from a registry that runs in the cluster, and one failure takes the registry's only pod
 * and one of the three pods of `web`. Only new pods need the registry, and the two survivors serve the requests. The run has
 * therefore relied on `lostAddOn` for the metric `fullCapacity`, but not for its RTO.
 */
import { hasTrait } from "../../base/failures/failure-kinds.ts";
import { isQuorumOutage } from "../../base/metrics/conditions.ts";
import type { FailureRow } from "../../base/metrics/replication.ts";
import type { SimplificationName } from "../../base/simplification-names.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { HiddenDependency, Needed } from "../../cluster/model/dependencies.ts";
import type { OutageRun } from "../../outages/recovery-time.ts";
import type { SimplificationFacts } from "../../outages/simplification-facts.ts";
import { REQUESTS, RESPONSE_TIMES, type Simplification, type SimplificationUse } from "./row.ts";
import {
  conditionsOf,
  type FailurePeriod,
  hasTerminatedPods,
  lostPodsAt,
  podLossesOf,
  waitsForPods,
} from "./run-queries.ts";

export const singleNode: Simplification = {
  description:
    "An address keeps working without the node that it names: the API endpoint of kube-proxy or Cilium, an NFS server, a registry, an egress gateway, CoreDNS's upstream, or a Service's external address.",
  when: "That node was lost.",
  ...fromHiddenDependencies("singleNode"),
};

export const singleZone: Simplification = {
  description: "eksctl's single NAT gateway and an AWS load balancer with one subnet survive their zone.",
  when: "That zone was lost, or any zone if the input does not name it.",
  ...fromHiddenDependencies("singleZone"),
};

export const serviceAddress: Simplification = {
  description:
    "Users do not need an announcement of MetalLB or kube-vip if the manifests leave open whether their address has it.",
  when: "All its nodes were lost, or etcd's quorum if it needs a Lease, or no node is known to have the address.",
  remedy: {
    field: "network.entryPoints",
    text: "list the nodes that announce the address, or name the Service's pool",
  },
  ...fromHiddenDependencies("serviceAddress"),
};

export const lostAddOn: Simplification = {
  description:
    "Pods need no registry, Vault, egress proxy, CSI controller, AWS Load Balancer Controller or NFS server that runs in the cluster, and no ingress controller that only may serve their route.",
  when: "It lost its pods while requests or a recovery needed it.",
  ...fromHiddenDependencies("lostAddOn"),
};

export const unlistedCall: Simplification = {
  description: "Without `workload.calls`, no request needs another Service.",
  when: "A Service that `init` would list as called lost its pods.",
  remedy: { field: "workload.calls", text: "list the calls, or write `[]`" },
  ...fromHiddenDependencies("unlistedCall"),
};

export const hungConnections: Simplification = {
  description:
    "By default, each call opens a new connection. A gRPC or HTTP/2 client keeps one, even to a lost pod.",
  when: "A called Service with only such ports, and without a mesh, lost a pod with its node.",
  remedy: {
    field: "workload.calls[].keepAliveFraction",
    text: "write 1, with the clients' keep-alive timeout as `deadConnectionTimeout`",
  },
  ...fromHiddenDependencies("hungConnections"),
};

export const cachedAddress: Simplification = {
  description:
    "Callers look up a headless Service again, even nginx without a `resolver` and a JVM that caches for ever.",
  when: "Its pods were all replaced, or one was lost with its node.",
  ...fromHiddenDependencies("cachedAddress"),
};

export const wrongPort: Simplification = {
  description: "A Service reaches its pods whatever its ports are.",
  when: "No container declares any of its named target ports.",
  ...fromHiddenDependencies("wrongPort"),
};

export const unfoundService: Simplification = {
  description: "A caller resolves the names of Services if its `dnsConfig` has a private name server.",
  when: "The first server that it asks is its node's, or has another address than the cluster's DNS in the manifests.",
  ...fromHiddenDependencies("unfoundService"),
};

export const leaseWebhook: Simplification = {
  description:
    "The Leases of nodes and of the control plane are renewed without a webhook, even one with `failurePolicy: Fail` that matches them.",
  when: "That webhook lost its pods.",
  ...fromHiddenDependencies("leaseWebhook"),
};

export const autoscalerFlag: Simplification = {
  description:
    "A flag of the Cluster Autoscaler that has no field, such as `--new-pod-scale-up-delay` or a `--nodes` below the scenario's `max`, holds back no scale-up.",
  when: "The autoscaler added a node.",
  ...fromHiddenDependencies("autoscalerFlag"),
  metrics: [...REQUESTS, ...RESPONSE_TIMES, "fullCapacity"],
};

export const strayEndpoints: Simplification = {
  description: "Every pod that a Service selects answers, even if only its other pods declare a target port.",
  when: "The port is a number. Or it is a name, and the pods that declare it were lost.",
  remedy: { field: "workload.manifests", text: "narrow the selector, or declare the port" },
  ...fromHiddenDependencies("strayEndpoints"),
};

export const waitingInitContainer: Simplification = {
  description:
    "An init container finishes in its usual time, even if it probes a Service and never gives up.",
  when: "That Service had no pods while a recovery needed a new pod, and the objective does not allow for the wait.",
  ...fromHiddenDependencies("waitingInitContainer"),
};

export const earlyProxy: Simplification = {
  description: "A proxy container, such as cloud-sql-proxy, works until its pod's longest preStop hook ends.",
  when: "A drain or a rollout stopped a pod whose proxy stops sooner.",
  ...fromHiddenDependencies("earlyProxy"),
  metrics: ["availability", "requestsLost"],
};

/** Completes the row that reports the hidden dependencies with this name. */
function fromHiddenDependencies(name: SimplificationName): Pick<Simplification, "metrics" | "find"> {
  return {
    metrics: REQUESTS,
    find: (run, facts) =>
      (facts.dependencies ?? [])
        .filter((dependency) => dependency.name === name)
        .flatMap((dependency) =>
          periodsWithout(dependency.needs, run, facts).flatMap((period) =>
            usesDuring(period, dependency, run),
          ),
        ),
  };
}

/** Returns the uses that follow if the dependency is broken in this period. */
function usesDuring(
  { atUs: brokenUs, endedUs: restoredUs }: FailurePeriod,
  { name, users, isForStart, text }: HiddenDependency,
  run: OutageRun,
): SimplificationUse[] {
  if (!isForStart) return users.map((of) => ({ of, text }));
  // Only new pods need it, so it matters to the recoveries whose replacements were scheduled before it was back.
  const rows = run.failures
    .filter(({ workload }) => users.includes("cluster") || users.includes(workload))
    .filter(({ atUs, stages }) => atUs + (stages.scheduled ?? 0) < (restoredUs ?? Infinity));
  return rows.flatMap((row) => {
    // The surviving pods can work off a backlog before any replacement exists.
    const requestsNeededNewPod = row.users?.some(({ stage }) => stage === "podsReady");
    const neededFromUs = row.atUs + (requestsNeededNewPod ? 0 : (row.stages.scheduled ?? Infinity));
    const uses = waitsForPods([row], Math.max(brokenUs, neededFromUs), text);
    if (name !== "waitingInitContainer" || restoredUs === null) return uses;
    const worstSeconds = worstRecoveryUs(row, restoredUs) / SECOND;
    // The bound is a time, so it says nothing about the number of failed requests.
    return uses.flatMap((use) =>
      (use.metrics ?? REQUESTS).map((metric) => ({
        ...use,
        metrics: [metric],
        ...((metric === "rto" || metric === "fullCapacity") && { worstSeconds }),
      })),
    );
  });
}

/**
 * Returns how long a recovery can take if its new pods wait until `restoredUs`. The back-off of a container that fails
 * meanwhile doubles, so it can start as much later again.
 */
function worstRecoveryUs({ atUs, stages, capacity, rtoUs }: FailureRow, restoredUs: Micros): Micros {
  const waitUs = restoredUs - atUs - (stages.scheduled ?? 0);
  return Math.max(capacity?.fullUs ?? Infinity, rtoUs ?? 0) + 2 * waitUs;
}

const WHOLE_RUN: FailurePeriod = { atUs: 0, endedUs: null };

/** Returns the periods in which the run lacked what a dependency needs. */
function periodsWithout(needs: Needed, run: OutageRun, facts: SimplificationFacts): readonly FailurePeriod[] {
  switch (needs.kind) {
    case "absent":
      return [WHOLE_RUN];
    case "noTermination":
      return hasTerminatedPods(run, needs.workload) ? [WHOLE_RUN] : [];
    case "noScaleUp":
      return conditionsOf(run, "nodes", "nodesAdded").length > 0 ? [WHOLE_RUN] : [];
    case "node":
      return (run.facts.nodeLosses ?? []).filter(({ name }) => name === needs.name);
    case "someNode":
      return periodsWithoutNodes(needs.names, run);
    case "quorum":
      return conditionsOf(run, "etcd", "noLeader")
        .filter((row) => isQuorumOutage(row) && (row.untilUs ?? Infinity) - row.fromUs > needs.toleratedUs)
        .map(({ fromUs, untilUs }) => ({ atUs: fromUs, endedUs: untilUs }));
    case "centre":
      return periodsWithoutCentre(needs.centre, run);
    case "somePod":
      return periodsWithoutWorkloads(needs.workloads, run, facts);
    case "everyPod":
      return podLossesOf(run, needs.workloads).filter(
        ({ kind, lostClusters }) => !lostClusters && (kind === "power" || kind === "isolate"),
      );
  }
}

/** Returns the losses of nodes with which the last of the named ones was lost. */
function periodsWithoutNodes(names: readonly string[], run: OutageRun): FailurePeriod[] {
  const needed = new Set(names);
  const losses = (run.facts.nodeLosses ?? []).filter(({ name }) => needed.has(name));
  return losses.filter(({ atUs }) => {
    const active = losses.filter((loss) => loss.atUs <= atUs && atUs < (loss.endedUs ?? Infinity));
    return new Set(active.map(({ name }) => name)).size === needed.size;
  });
}

/**
 * Returns the periods in which a working centre could not reach the needed one. If the input does not say which one that is,
 * any centre that is down counts.
 */
function periodsWithoutCentre(needed: number | undefined, run: OutageRun): FailurePeriod[] {
  // Another cluster has its own gateways and load balancers.
  if (run.facts.usedStandby || run.failures.every(({ lostClusters }) => lostClusters)) return [];
  return (run.facts.centreLosses ?? []).filter(({ centres: unreachable, down, seenFrom }) => {
    if (down.includes(seenFrom)) return false;
    return unreachable.some((centre) => (needed === undefined ? down.includes(centre) : centre === needed));
  });
}

/** Returns the periods in which none of the workloads served. A store is taken to stop with the majority of its pods. */
function periodsWithoutWorkloads(
  workloads: readonly string[],
  run: OutageRun,
  { stores }: SimplificationFacts,
): FailurePeriod[] {
  const isStoppedBy = ({ atUs, kind }: FailureRow, workload: string): boolean => {
    const podCount = run.facts.workloadPods?.find(({ of }) => of === workload)?.countBefore ?? Infinity;
    // A drain can evict the replicas one after the other.
    if (podCount > 1 && hasTrait(kind, "isMaintenance")) return false;
    const lostCount = lostPodsAt(podLossesOf(run, [workload]), atUs);
    const isStore = stores.some((store) => store.workloads.includes(workload));
    return isStore ? 2 * lostCount > podCount : lostCount >= podCount;
  };
  return podLossesOf(run, workloads)
    .filter((row) => workloads.every((workload) => isStoppedBy(row, workload)))
    .map(({ atUs, capacity }) => ({ atUs, endedUs: atUs + (capacity?.fullUs ?? Infinity) }));
}
