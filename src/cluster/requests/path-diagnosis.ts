/**
 * Explains why requests fail on their path from the users to the pods and on to other Services. It follows the
 * same path as the calculation of the success rate (request-outcomes.ts), which decides how many requests
 * fail. This file only decides how those are split between causes. An instance caches its answers, so it is
 * valid for one instant.
 */
import type { Cause } from "../../base/metrics/causes.js";
import type { ClusterCore } from "../core.js";
import type { RetryPolicy } from "../entry-points/entry-point.js";
import type { EntryLoss } from "../entry-points/entry-point-chain.js";
import type { PodRecord } from "../store/records.js";
import type { EndpointGroup } from "../traffic/endpoint-selection.js";
import { NO_RETRY, type RequestOutcomes } from "../traffic/request-outcomes.js";
import { dependsOnNode, readyEndpoints } from "../traffic/rules/endpoint-choice.js";
import { Blame } from "./blame.js";
import type { PodLosses } from "./pod-losses.js";

/** The weight of a dead pod whose requests are retried. It counts only if there is no other explanation. */
const RETRIED_WEIGHT = 1e-6;

const ENTRY_CAUSES = {
  capacity: "entryPointCapacity",
  down: "entryPoint",
  deadTarget: "deadTarget",
} as const;

/** Where requests come from: a workload or the external users, a centre, and the caller's node or -1. */
interface Origin {
  readonly from: string;
  readonly centre: number;
  readonly node: number;
  readonly isExternal: boolean;
  readonly retryPolicy: RetryPolicy;
}

export class PathDiagnosis {
  readonly #core: ClusterCore;
  readonly #outcomes: RequestOutcomes;
  readonly #losses: PodLosses;
  readonly #workloadsOf: (service: number) => readonly string[];
  readonly #known = new Map<string, Blame>();
  /** The keys of `#known` that the current search has added. */
  readonly #searched: string[] = [];

  constructor(
    core: ClusterCore,
    outcomes: RequestOutcomes,
    losses: PodLosses,
    workloadsOf: (service: number) => readonly string[],
  ) {
    this.#core = core;
    this.#outcomes = outcomes;
    this.#losses = losses;
    this.#workloadsOf = workloadsOf;
  }

  /** Explains the failures of the user requests that have entered the cluster at a centre. `client` names clients inside the cluster. */
  ofUsers(service: number, centre: number, retryPolicy: RetryPolicy, client?: string): Blame {
    const from = client ?? this.#core.model.discovery?.usersFrom ?? "";
    const blame = this.#ofService(service, {
      from,
      centre,
      node: -1,
      isExternal: client === undefined,
      retryPolicy,
    });
    if (blame.total > 0 || retryPolicy.activePods === undefined) return blame;
    // Every pod could answer, so the proxy must have ejected them. Asking it would restart its timers.
    const failure = this.#losses.failures.find()?.name;
    return Blame.of({ kind: "ejected", object: this.#nameOf(service), effect: "direct", failure });
  }

  /** Explains the requests that hang in the keep-alive connections of some clients. */
  ofHung(service: number, centre: number, from: string): Blame {
    const blame = new Blame();
    for (const { pod, fraction } of this.#outcomes.hung.of(service, centre, from)) {
      const failure =
        this.#losses.failures.active(({ nodes }) => nodes.has(pod.node))?.name ??
        this.#losses.failures.blameFor("partitionsNetwork", "stopsNodes");
      blame.add({ kind: "deadConnection", object: pod.workload, effect: "direct", failure }, fraction);
    }
    return blame;
  }

  /** Explains requests that fail before they enter the cluster. */
  ofEntry(loss: EntryLoss, canFailOver = true): Blame {
    const failure = this.#losses.failures.blameFor("stopsNodes", "partitionsNetwork");
    switch (loss.kind) {
      case "centre": {
        const { model, network } = this.#core;
        const detail = model.topology.centres[loss.centre]?.name;
        const canMove = canFailOver && model.topology.centres.some(({ id }) => network.isCentrePowered(id));
        const kind = canMove ? "entryFailover" : "noCentreLeft";
        return Blame.of({ kind, object: `centre/${detail}`, effect: "direct", detail, failure });
      }
      case "ingress": {
        const blame = new Blame();
        blame.addAll(this.ofUsers(loss.service, loss.centre, NO_RETRY), 1, this.#via(loss.service));
        return blame;
      }
      case "noTarget": {
        const blame = new Blame();
        blame.addAll(this.#whyNoTarget(loss), 1, loss.isIngress ? this.#via(loss.service) : undefined);
        return blame;
      }
      default: {
        const kind = ENTRY_CAUSES[loss.kind];
        return Blame.of({ kind, object: `entryPoint/${loss.name}`, effect: "direct", failure });
      }
    }
  }

  #ofService(service: number, origin: Origin): Blame {
    const { from, centre, node, retryPolicy } = origin;
    const key = `${service}/${centre}/${node}/${retryPolicy.tries}/${from}`;
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const blame = new Blame();
    this.#known.set(key, blame);
    const isOutermost = this.#searched.push(key) === 1;
    this.#search(blame, service, origin);
    // In a cycle of calls, an answer is empty if it only led back to a Service that was still being searched.
    if (isOutermost)
      for (const one of this.#searched.splice(0))
        if (this.#known.get(one)?.total === 0) this.#known.delete(one);
    return blame;
  }

  #search(blame: Blame, service: number, origin: Origin): void {
    const { centre, node } = origin;
    if (this.#outcomes.discovery?.isCreated(service) === false) {
      blame.add({ kind: "serviceMissing", object: this.#nameOf(service), effect: "direct" }, 1);
      return;
    }
    for (const { pods, fraction, balancer } of this.#outcomes.endpointGroups(
      service,
      centre,
      origin.isExternal,
      node,
    )) {
      const own = new Blame();
      if (pods.length === 0) own.addAll(this.#whyNoEndpoint(service, origin), fraction);
      for (const id of pods)
        this.#addPod(own, service, this.#core.store.pod(id), origin, fraction / pods.length);
      blame.addAll(own, own.total, (cause) => behindBalancer(cause, balancer));
    }
  }

  /** Explains requests for which a load balancer had no target in rotation. */
  #whyNoTarget({ service, name, centre, reason }: Extract<EntryLoss, { kind: "noTarget" }>): Blame {
    const object = this.#nameOf(service);
    const failure = this.#losses.failures.active()?.name;
    if (reason !== "none") {
      const kind = reason === "pending" ? "pendingTarget" : "zoneWithoutTarget";
      return Blame.of({ kind, object, effect: "direct", detail: name, failure });
    }
    const { store } = this.#core;
    const blame = new Blame();
    for (const pod of store.service(service).endpoints.map((id) => store.pod(id))) {
      if (this.#core.network.nodeOnNetwork(pod.node) && this.#outcomes.isServing(pod, service)) continue;
      blame.add(this.#losses.whyDead(pod, service), 1);
    }
    const origin = { from: "", centre, node: -1, isExternal: true, retryPolicy: NO_RETRY };
    return blame.total > 0 ? blame : this.#whyNoEndpoint(service, origin);
  }

  #addPod(
    blame: Blame,
    service: number,
    pod: PodRecord,
    { from, centre, retryPolicy }: Origin,
    weight: number,
  ): void {
    const { routes, discovery } = this.#outcomes;
    const { network, model } = this.#core;
    const { failures } = this.#losses;
    const object = pod.workload;
    const podCentre = model.topology.nodes[pod.node]?.centre ?? -1;
    if (discovery?.denies(from, object) === true) {
      blame.add({ kind: "networkPolicy", object, effect: "direct" }, weight);
      return;
    }
    const isNodeUp = pod.node >= 0 && network.nodeOnNetwork(pod.node);
    // Behind a partition, it makes no difference whether the pod is running.
    const isCutOff = isNodeUp && !(routes.reachesNode(pod.node) && routes.connected(centre, podCentre));
    if (isCutOff || !isNodeUp || !this.#outcomes.isServing(pod, service)) {
      const cause: Cause = isCutOff
        ? {
            kind: "partition",
            object,
            effect: "direct",
            detail: model.topology.centres[centre]?.name,
            failure: failures.blameFor("partitionsNetwork"),
          }
        : this.#whyListed(service, pod);
      blame.add(cause, this.#outcomes.isRetried(retryPolicy, centre, pod) ? weight * RETRIED_WEIGHT : weight);
      return;
    }
    const loss = routes.loss(centre, podCentre);
    if (loss > 0) {
      const failure = failures.active(({ kind }) => kind === "slow")?.name;
      blame.add({ kind: "packetLoss", object, effect: "direct", failure }, weight * loss);
    }
    const failing = 1 - this.#outcomes.callSuccessRate(pod, podCentre);
    if (failing > 0) blame.addAll(this.ofCalls(pod, podCentre), weight * (1 - loss) * failing);
  }

  /** Explains why a pod that cannot answer is still an endpoint. */
  #whyListed(service: number, pod: PodRecord): Cause {
    const { store } = this.#core;
    const cause = this.#losses.whyDead(pod, service);
    const { publishNotReadyAddresses, endpoints } = store.service(service);
    if (!publishNotReadyAddresses || pod.ready || cause.kind === "noQuorum" || cause.kind === "noPrimary")
      return cause;
    if (endpoints.some((id) => store.pod(id).ready))
      return {
        kind: "notReadyPublished",
        object: this.#nameOf(service),
        effect: "direct",
        failure: cause.failure,
      };
    // Without a Ready pod, the requests would fail with or without the setting.
    return cause.kind === "noReadinessProbe" ? { ...cause, kind: "starting", effect: "noReadyPod" } : cause;
  }

  /** Explains the failures of a pod's calls. */
  ofCalls(pod: PodRecord, centre: number): Blame {
    const blame = new Blame();
    for (const { service, reason, fraction } of this.#outcomes.discovery?.failingCalls(pod, centre) ?? []) {
      const node = dependsOnNode(this.#core.store.service(service).routing) ? pod.node : -1;
      const origin = { from: pod.workload, centre, node, isExternal: false, retryPolicy: NO_RETRY };
      const causes =
        reason === "hung"
          ? this.ofHung(service, centre, pod.workload)
          : reason === "missing"
            ? Blame.of({ kind: "serviceMissing", object: this.#nameOf(service), effect: "direct" })
            : this.#ofService(service, origin);
      blame.addAll(causes, fraction, this.#via(service));
    }
    return blame;
  }

  #whyNoEndpoint(service: number, { isExternal }: Origin): Blame {
    const object = this.#nameOf(service);
    const { routing, endpoints: pods, details, invalidBackend } = this.#core.store.service(service);
    if (invalidBackend !== undefined)
      return Blame.of({ kind: "invalidBackend", object, effect: "direct", detail: invalidBackend });
    const endpoints = readyEndpoints({ pods, details });
    const isLocal = (isExternal ? routing?.externalLocal : routing?.internalLocal) === true;
    if (isLocal && endpoints.length > 0) {
      const detail = isExternal ? "externalTrafficPolicy" : "internalTrafficPolicy";
      return Blame.of({ kind: "localTrafficPolicy", object, effect: "direct", detail });
    }
    const workloads = this.#workloadsOf(service);
    if (workloads.length === 0) return Blame.of({ kind: "noPods", object, effect: "direct" });
    const blame = new Blame();
    for (const workload of workloads) {
      const outage = this.#losses.applicationOutage(workload, service);
      if (outage !== undefined) return Blame.of(outage);
      const missing = this.#losses.missing(workload, "noReadyPod");
      blame.addAll(missing, missing.total);
    }
    if (endpoints.length === 0 && blame.total > 0) return blame;
    const failure = this.#losses.failures.active()?.name;
    return Blame.of({ kind: "staleEndpoints", object, effect: "direct", failure });
  }

  /** Marks causes as found at another Service. The innermost Service of a chain of calls is kept. */
  #via(service: number): (cause: Cause) => Cause {
    return (cause) => (cause.via === undefined ? { ...cause, via: this.#nameOf(service) } : cause);
  }

  #nameOf(service: number): string {
    const { namespace, name } = this.#core.store.service(service);
    return `service/${namespace}/${name}`;
  }
}

/** Blames the load balancer's delay for requests that it sent to a target whose pods were gone. */
function behindBalancer(cause: Cause, balancer: EndpointGroup["balancer"]): Cause {
  if (balancer?.targets === "pods" && cause.kind === "exitedEarly")
    return { ...cause, kind: "lateDeregistration", detail: balancer.name };
  if (balancer?.targets === "nodes" && cause.kind === "localTrafficPolicy")
    return { ...cause, kind: "nodeWithoutPod", detail: balancer.name };
  return cause;
}
