/** The simplifications that leave out a dependency which the manifests show (scenario/evidence). */
import { hasRecordedTrait } from "../../base/failures/failure-kinds.js";
import type { FailureRow, InjectedFailure } from "../../base/metrics/replication.js";
import type { SimplificationName } from "../../base/simplification-names.js";
import type { HiddenDependency, Needed } from "../../cluster/model/dependencies.js";
import type { OutageRun } from "../../outages/recovery-time.js";
import type { SimplificationFacts } from "../../outages/simplification-facts.js";
import { waitsForPods } from "./capacity.js";
import {
  hasTerminatedPods,
  lostPodsAt,
  REQUESTS,
  type Simplification,
  type SimplificationUse,
} from "./row.js";

export const singleNode: Simplification = {
  limit:
    "An address keeps working without the node that it names: the API endpoint of kube-proxy or Cilium, an NFS server, a registry, an egress gateway, CoreDNS's upstream, or a Service's external address.",
  when: "That node was lost.",
  ...reporting("singleNode"),
};

export const singleZone: Simplification = {
  limit: "eksctl's single NAT gateway and an AWS load balancer with one subnet survive their zone.",
  when: "That zone was lost, or any zone if the input does not name it.",
  ...reporting("singleZone"),
};

export const lostAddOn: Simplification = {
  limit:
    "Pods need no registry, Vault, egress proxy, CSI controller, AWS Load Balancer Controller or NFS server that runs in the cluster, and no ingress controller that only may serve their route.",
  when: "It lost its pods while requests or a recovery needed it.",
  ...reporting("lostAddOn"),
};

export const unlistedCall: Simplification = {
  limit: "Without `workload.calls`, no request needs another Service.",
  when: "A Service that `init` would list as called lost its pods.",
  remedy: { field: "workload.calls", text: "list the calls, or write `[]`" },
  ...reporting("unlistedCall"),
};

export const hungConnections: Simplification = {
  limit:
    "By default, each call opens a new connection. A gRPC or HTTP/2 client keeps one, even to a lost pod.",
  when: "A called Service with only such ports, and without a mesh, lost a pod with its node.",
  remedy: {
    field: "workload.calls[].keepAliveFraction",
    text: "write 1, with the clients' keep-alive timeout as `deadConnectionTimeout`",
  },
  ...reporting("hungConnections"),
};

export const cachedAddress: Simplification = {
  limit:
    "Callers look up a headless Service again, even nginx without a `resolver` and a JVM that caches for ever.",
  when: "Its pods were all replaced, or one was lost with its node.",
  ...reporting("cachedAddress"),
};

export const wrongPort: Simplification = {
  limit: "A Service reaches its pods whatever its ports are.",
  when: "No container declares any of its named target ports.",
  ...reporting("wrongPort"),
};

export const earlyProxy: Simplification = {
  limit: "A proxy container, such as cloud-sql-proxy, works until its pod's longest preStop hook ends.",
  when: "A drain or a rollout stopped a pod whose proxy stops sooner.",
  ...reporting("earlyProxy"),
  metrics: ["availability", "requestsLost"],
};

type FailurePeriod = Pick<InjectedFailure, "atUs" | "endedUs">;

function reporting(name: SimplificationName): Pick<Simplification, "metrics" | "find"> {
  return {
    metrics: REQUESTS,
    find: (run, facts) =>
      (facts.dependencies ?? [])
        .filter((one) => one.name === name)
        .flatMap((one) => lossesOf(one.needs, run, facts).flatMap((loss) => usesDuring(loss, one, run))),
  };
}

function usesDuring(
  { atUs, endedUs }: FailurePeriod,
  dependency: HiddenDependency,
  run: OutageRun,
): SimplificationUse[] {
  const { users, isForStart, text } = dependency;
  if (!isForStart) return users.map((of) => ({ of, text }));
  const rows = run.failures
    .filter(({ workload }) => users.includes("cluster") || users.includes(workload))
    .filter((row) => row.atUs + (row.stages.scheduled ?? 0) < (endedUs ?? Infinity));
  return rows.flatMap((row) => {
    // The surviving pods can work off a backlog before any replacement exists.
    const neededPod = row.users?.some(({ stage }) => stage === "podsReady");
    const startUs = row.atUs + (neededPod ? 0 : (row.stages.scheduled ?? Infinity));
    return waitsForPods([row], Math.max(atUs, startUs), text);
  });
}

function lossesOf(needs: Needed, run: OutageRun, facts: SimplificationFacts): readonly FailurePeriod[] {
  switch (needs.kind) {
    case "absent":
      return [{ atUs: 0, endedUs: null }];
    case "noTermination":
      return hasTerminatedPods(run, needs.workload) ? [{ atUs: 0, endedUs: null }] : [];
    case "node":
      return (run.facts?.nodeLosses ?? []).filter(({ name }) => name === needs.name);
    case "centre":
      // Another cluster has its own gateways and load balancers.
      if (run.facts?.usedStandby || run.failures.every(({ lostClusters }) => lostClusters)) return [];
      return (run.facts?.centreLosses ?? []).filter(({ centres, down, seenFrom }) =>
        centres.some(
          (one) =>
            !down.includes(seenFrom) &&
            (needs.centre === undefined ? down.includes(one) : one === needs.centre),
        ),
      );
    case "somePod":
      return totalLosses(needs.workloads, run, facts);
    case "everyPod":
      return rowsWithLosses(needs.workloads, run).filter(
        ({ kind, lostClusters }) => !lostClusters && (kind === "power" || kind === "isolate"),
      );
  }
}

/** A replicated store is taken to stop with the majority of its pods. */
function totalLosses(
  workloads: readonly string[],
  run: OutageRun,
  { stores }: SimplificationFacts,
): FailurePeriod[] {
  const rows = rowsWithLosses(workloads, run);
  const isLost = (of: string, { atUs, kind }: FailureRow): boolean => {
    const count = run.facts?.workloadPods?.find((one) => one.of === of)?.countBefore ?? Infinity;
    // A drain can evict the replicas one after the other.
    if (count > 1 && hasRecordedTrait(kind, "isMaintenance")) return false;
    const lost = lostPodsAt(rowsWithLosses([of], run), atUs);
    return stores.some((one) => one.workloads.includes(of)) ? 2 * lost > count : lost >= count;
  };
  return rows
    .filter((row) => workloads.every((of) => isLost(of, row)))
    .map(({ atUs, capacity }) => ({ atUs, endedUs: atUs + (capacity?.fullUs ?? Infinity) }));
}

function rowsWithLosses(workloads: readonly string[], { failures }: OutageRun): FailureRow[] {
  return failures.filter(({ workload, capacity }) => capacity?.lostPods && workloads.includes(workload));
}
