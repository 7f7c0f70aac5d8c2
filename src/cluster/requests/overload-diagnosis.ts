/**
 * Explains requests that were refused or timed out in a pod's queue. The question is whether the workload
 * would have coped with all its replicas: if so, the blame goes to whatever took the missing ones.
 */
import type { Cause } from "../../base/metrics/causes.ts";
import type { Commit } from "../applications/commit.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";
import { Blame, inCluster } from "./blame.ts";
import { whyCommitHolds } from "./commit-causes.ts";
import type { Losses } from "./pod-losses.ts";

/** Below this utilisation, queueing is not the main reason for a timeout. */
const BUSY_UTILISATION = 0.7;

/** The queue that failed the most requests of a Service in one load step. */
export interface WorstQueue {
  /** Set if its requests mostly wait for a commit, in this pod or behind its calls. */
  readonly commit?: Commit;
  readonly pod: PodRecord;
  readonly failed: number;
  readonly capacityPerSecond: number;
  /** The ratio of arrivals to capacity. */
  readonly utilisation: number;
  /** Whether the queue is still working off an earlier backlog. */
  readonly isDraining: boolean;
  /** The Service that the pod's requests mostly wait for, if that limits its throughput. Otherwise -1. */
  readonly blockedBy?: number;
  /** Returns a note on that Service, or undefined if the reason is not known. */
  readonly whyCalleeIsSlow?: () => string | undefined;
}

export interface Overload {
  readonly service: number;
  /** The new user requests per second, and the capacity of the pods that get them. */
  readonly offered: number;
  readonly capacity: number;
  readonly worst: WorstQueue;
  /** Whether retries that `offered` leaves out made up a considerable part of the attempts. */
  readonly isRetried?: boolean;
  /** The explanation of the previous step, if requests failed in queues then too. */
  readonly previous: Blame | undefined;
}

export function whyOverloaded(core: ClusterCore, losses: Losses, overload: Overload): Blame {
  const { offered, capacity, worst, isRetried, previous } = overload;
  const object = worst.pod.workload;
  const cluster = core.model.clusters?.[worst.pod.cluster ?? -1];
  const demand = inCluster(whyDemandIsTooHigh(core, overload), cluster);
  if (demand.kind === "slowResponse" && previous === undefined) return Blame.of(demand);
  const missing = losses.missing(object, "overload", core.model.topology.nodes[worst.pod.node]?.centre ?? -1);
  if (missing.total === 0) {
    // A backlog, or the retries that it provokes, can outlast the cause.
    const isAftermath =
      demand.kind !== "hotZone" && offered < capacity && (worst.isDraining || worst.utilisation >= 1);
    if (previous === undefined || !isAftermath) return Blame.of(demand);
    if (!isRetried || worst.utilisation < 1) return previous;
    const failure = [...previous.parts.values()].find(({ cause }) => cause.failure)?.cause.failure;
    return Blame.of(inCluster({ kind: "retryStorm", object, effect: "direct", failure }, cluster));
  }
  const fullCapacity = capacity + missing.total * worst.capacityPerSecond;
  const demandFraction = offered > fullCapacity ? (offered - fullCapacity) / (offered - capacity) : 0;
  const blame = new Blame();
  blame.add(demand, demandFraction);
  // Pods that an autoscaler has only just added are a reaction to the demand. A hot zone is to blame
  // whatever took the pods, because the remaining ones could have carried the load together.
  const isDueToDemand = ({ kind }: Cause): boolean =>
    kind === "starting" || kind === "notCreated" || demand.kind === "hotZone";
  blame.addAll(missing, 1 - demandFraction, (cause) =>
    isDueToDemand(cause) ? { ...demand, failure: cause.failure } : cause,
  );
  return blame;
}

function whyDemandIsTooHigh(core: ClusterCore, { service, offered, capacity, worst }: Overload): Cause {
  const { model, store } = core;
  const object = worst.pod.workload;
  if (worst.utilisation < BUSY_UTILISATION && !worst.isDraining) {
    return { kind: "slowResponse", object, effect: "direct" };
  }
  if (worst.commit !== undefined) return whyCommitHolds(worst.commit, core);
  if (worst.blockedBy !== undefined && worst.blockedBy >= 0) {
    const { namespace, name } = store.service(worst.blockedBy);
    const detail = `Service ${namespace}/${name}`;
    const note = worst.whyCalleeIsSlow?.();
    const facts = { blockingCallee: `service/${namespace}/${name}` };
    return { kind: "slowDependency", object, effect: "direct", detail, note, facts };
  }
  const { routing } = store.service(service);
  const setting = routing?.externalLocal
    ? "externalTrafficPolicy: Local"
    : routing?.autoHints
      ? "topology-mode: Auto"
      : "trafficDistribution";
  if (
    (routing?.externalLocal || routing?.prefersZone || routing?.autoHints) &&
    offered < capacity * Math.min(1, worst.utilisation - 0.1)
  ) {
    const centre = model.topology.centres[model.topology.nodes[worst.pod.node]?.centre ?? -1]?.name;
    return { kind: "hotZone", object, effect: "direct", detail: `${centre}: ${setting}` };
  }
  return { kind: "overloaded", object, effect: "direct" };
}
