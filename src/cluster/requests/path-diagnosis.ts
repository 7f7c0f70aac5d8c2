/**
 * Explains why requests fail on their path from the users to the pods and on to other Services. The walk of the path
 * (request-outcomes.ts) decides which requests fail, and this file names the cause of each. An instance caches its
 * answers, so it is valid for one instant.
 */

import type { CauseKindName } from "../../base/metrics/cause-kinds.ts";
import type { Cause } from "../../base/metrics/causes.ts";
import { CAUSES } from "../../base/metrics/conditions.ts";
import { listText } from "../../base/words.ts";
import { clusterOfCentre } from "../../topology/topology.ts";
import { portsText } from "../container-network/rules/network-policies.ts";
import type { ClusterCore } from "../core.ts";
import type { Call } from "../discovery/discovery.ts";
import type { Unfound } from "../discovery/rules/model.ts";
import type { EntryLoss } from "../entry-points/entry-point-chain.ts";
import { clusterAround, isOnlyElsewhere } from "../model/clusters.ts";
import type { PodRecord } from "../store/records.ts";
import type { EndpointGroup } from "../traffic/endpoint-selection.ts";
import { IN_CLUSTER } from "../traffic/in-cluster-clients.ts";
import type { RequestOutcomes } from "../traffic/request-outcomes.ts";
import {
  type Branch,
  type Client,
  type Endpoint,
  fractionAt,
  internalClient,
  NO_RETRY,
} from "../traffic/request-path.ts";
import { dependsOnNode, readyEndpoints, type ServiceEndpoints } from "../traffic/rules/endpoint-choice.ts";
import { Blame, inCluster } from "./blame.ts";
import { whyCommitFails } from "./commit-causes.ts";
import { partitionBetween } from "./partition-sides.ts";
import type { Losses } from "./pod-losses.ts";

/** The weight of a dead pod that a proxy avoids. It counts only if there is no other explanation. */
const AVOIDED_WEIGHT = 1e-6;

const ENTRY_CAUSES = {
  capacity: "entryPointCapacity",
  down: "entryPoint",
  deadTarget: "deadTarget",
} as const;

const PROBE_CAUSES: readonly CauseKindName[] = [
  "readinessDependency",
  "livenessDependency",
  "startupDependency",
];

export class PathDiagnosis {
  readonly #core: ClusterCore;
  readonly #outcomes: RequestOutcomes;
  readonly #losses: Losses;
  readonly #workloadsOf: (service: number) => readonly string[];
  readonly #known = new Map<string, Blame>();
  /** The keys of `#known` that the current search has added. */
  readonly #searched: string[] = [];

  constructor(
    core: ClusterCore,
    outcomes: RequestOutcomes,
    losses: Losses,
    workloadsOf: (service: number) => readonly string[],
  ) {
    this.#core = core;
    this.#outcomes = outcomes;
    this.#losses = losses;
    this.#workloadsOf = workloadsOf;
  }

  /** Explains the failures of the user requests that have entered the cluster at a centre. */
  ofUsers(service: number, centre: number, client = this.#outcomes.users): Blame {
    const blame = this.#ofService(service, centre, client);
    // If every pod could answer, the proxy must have ejected them.
    const isEjected = blame.total === 0 && client.retryPolicy.activePods !== undefined;
    return this.#around(centre, isEjected ? this.#ejected(service) : blame);
  }

  /** Gives the causes that have no cluster yet that of the centre. */
  #around(centre: number, blame: Blame): Blame {
    const cluster = clusterAround(this.#core.model, centre);
    if (cluster === undefined) return blame;
    const located = new Blame();
    located.addAll(blame, blame.total, (cause) => inCluster(cause, cluster));
    return located;
  }

  #ejected(service: number): Blame {
    return Blame.of({ kind: "ejected", object: this.#nameOf(service), effect: "direct" });
  }

  /** Explains the requests that fail in the keep-alive connections of some clients. */
  ofHung(service: number, centre: number, from: string): Blame {
    const blame = new Blame();
    for (const { pod, fraction } of this.#outcomes.hung.of(service, centre, from)) {
      const failure = this.#losses.failures.disrupting(pod.node)?.name;
      blame.add({ kind: "deadConnection", object: pod.workload, effect: "direct", failure }, fraction);
    }
    const readOnly = this.#outcomes.hung.readOnlyOf(service, centre, from);
    if (readOnly)
      blame.add(
        {
          kind: "readOnlyConnection",
          object: readOnly.pod.workload,
          effect: "direct",
          ...(readOnly.untilUs === Infinity && { facts: { needsRestart: true } }),
        },
        readOnly.fraction,
      );
    return this.#around(centre, blame);
  }

  /** Explains the requests that fail because an entry point has a slow or lossy path to its targets. */
  ofSlowPath(kind: "packetLoss" | "slowNetwork", service: number): Blame {
    return Blame.of({
      kind,
      object: this.#workloadsOf(service)[0] ?? this.#nameOf(service),
      effect: "direct",
    });
  }

  /** Explains requests that fail before they enter the cluster. */
  ofEntry(loss: EntryLoss, canFailOver: boolean): Blame {
    const blame = this.#whyNoEntry(loss, canFailOver);
    return loss.inClusterOf === undefined ? blame : this.#around(loss.inClusterOf, blame);
  }

  #whyNoEntry(loss: EntryLoss, canFailOver: boolean): Blame {
    switch (loss.kind) {
      case "centre": {
        const { model, network } = this.#core;
        const { centres } = model.topology;
        const kind = canFailOver ? "entryFailover" : "noCentreLeft";
        const detail = centres[loss.centre]?.name;
        const cause = { kind, object: `centre/${detail}`, effect: "direct", detail } as const;
        // In a centre that has power, it is the cluster that is down.
        const lost = network.isCentrePowered(loss.centre) && clusterAround(model, loss.centre)?.name;
        return Blame.of(
          lost ? { ...cause, object: `cluster/${lost}`, detail: `cluster ${lost}`, cluster: lost } : cause,
        );
      }
      case "ingress": {
        const blame = new Blame();
        blame.addAll(this.ofUsers(loss.service, loss.centre), 1, this.#via(loss.service));
        return blame;
      }
      case "noTarget": {
        if (loss.reason === "packetLoss" || loss.reason === "slowNetwork")
          return this.ofSlowPath(loss.reason, loss.service);
        const blame = new Blame();
        blame.addAll(this.#whyNoTarget(loss), 1, loss.isIngress ? this.#via(loss.service) : undefined);
        return this.#around(loss.centre, blame);
      }
      case "noHealthyCentre":
      case "manualFailback": {
        const { kind, name, service, unused } = loss;
        const object = `entryPoint/${name}`;
        if (unused < 0)
          return Blame.of({
            kind: "noCentreLeft",
            object,
            effect: "direct",
            detail: `every location of ${name}`,
          });
        // The name is not to blame for the requests that would have failed in that centre too.
        const causes = this.ofUsers(service, unused);
        const failing =
          causes.total > 0 ? 1 - this.#outcomes.successRateFrom(service, unused, this.#outcomes.users) : 0;
        const blame = new Blame();
        blame.addAll(causes, failing);
        blame.add({ kind, object, effect: "direct" }, 1 - failing);
        return blame;
      }
      default:
        return Blame.of({
          kind: ENTRY_CAUSES[loss.kind],
          object: `entryPoint/${loss.name}`,
          effect: "direct",
        });
    }
  }

  #ofService(service: number, centre: number, client: Client): Blame {
    const { from, node, retryPolicy, isReading = false } = client;
    const key = `${service}/${centre}/${node}/${retryPolicy.tries}/${isReading}/${from}`;
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const blame = new Blame();
    this.#known.set(key, blame);
    const isOutermost = this.#searched.push(key) === 1;
    this.#search(blame, service, centre, client);
    // In a cycle of calls, an answer is empty if it only led back to a Service that was still being searched.
    if (isOutermost)
      for (const one of this.#searched.splice(0))
        if (this.#known.get(one)?.total === 0) this.#known.delete(one);
    return blame;
  }

  #search(blame: Blame, service: number, entry: number, client: Client): void {
    const path = this.#outcomes.walk(service, entry, client);
    if (path === "outside") {
      const { stores = [], fraction = 0 } = this.#outcomes.standbyGap(service, entry) ?? {};
      const outage = "noCopyThere";
      const cause = {
        kind: "noPrimary",
        effect: "direct",
        detail: CAUSES[outage],
        facts: { outage },
      } as const;
      for (const object of stores) blame.add({ ...cause, object }, fraction / stores.length);
      return;
    }
    if (path === "missing") {
      blame.add({ kind: "serviceMissing", object: this.#nameOf(service), effect: "direct" }, 1);
      return;
    }
    for (const branch of path) {
      const { targets, fraction, balancer, mesh } = branch;
      const { endpoints, ejected } = targets;
      const count = endpoints.length + ejected.length;
      const own = new Blame();
      if (count === 0)
        own.addAll(
          mesh
            ? this.#whyNoDestination(mesh, entry)
            : this.#whyNoEndpoint(service, this.#outcomes.viewedCentre(service, entry), client.isExternal),
          fraction,
        );
      for (const endpoint of [...endpoints, ...ejected]) {
        const weight = ejected.includes(endpoint) ? 0 : fractionAt(endpoint, branch);
        if (endpoint.fate === "served") this.#addServed(own, entry, endpoint, weight);
        else
          own.add(
            endpoint.fate === "denied"
              ? this.#whyDenied(client.from, endpoint.pod)
              : this.#whyNotServed(mesh?.destination.service ?? service, entry, endpoint),
            weight || (fraction / count) * AVOIDED_WEIGHT,
          );
      }
      const isAllEjected = mesh !== undefined && count > 0 && endpoints.length === 0;
      if (isAllEjected) blame.addAll(own.total > 0 ? own : this.#ejected(service), fraction);
      else blame.addAll(own, own.total, (cause) => behindBalancer(cause, balancer));
    }
  }

  /** Explains requests for which a load balancer had no target in rotation. */
  #whyNoTarget({ service, name, reason, centre }: Extract<EntryLoss, { kind: "noTarget" }>): Blame {
    const object = this.#nameOf(service);
    if (reason !== "none") {
      const kind = reason === "pending" ? "pendingTarget" : "zoneWithoutTarget";
      return Blame.of({ kind, object, effect: "direct", detail: name });
    }
    const { store, model } = this.#core;
    const balancer = model.network.entryPoints?.find((one) => one.name === name);
    const zones = balancer?.kind === "cloudLoadBalancer" ? balancer.centres : undefined;
    const working: number[] = [];
    const blame = new Blame();
    for (const pod of this.#published(service, centre).pods.map((id) => store.pod(id))) {
      const fate = this.#outcomes.fateOf(
        pod,
        model.topology.nodes[pod.node]?.centre ?? -1,
        IN_CLUSTER,
        service,
      );
      if (fate === "nodeDown" || fate === "refused") blame.add(this.#losses.whyDead(pod, service), 1);
      if (fate === "served") working.push(this.#outcomes.centreOf(pod));
    }
    if (zones !== undefined && working.length > 0 && !working.some((one) => zones.includes(one))) {
      const detail = listText(zones.flatMap((one) => model.topology.centres[one]?.name ?? []));
      return Blame.of({ kind: "zoneNotEnabled", object: `entryPoint/${name}`, effect: "direct", detail });
    }
    return blame.total > 0 ? blame : this.#whyNoEndpoint(service, centre, true);
  }

  #whyDenied(from: string, pod: PodRecord): Cause {
    const cause = { kind: "networkPolicy", object: pod.workload, effect: "direct" } as const;
    const { policies, ports } = this.#outcomes.discovery?.denialOf(from, pod)?.lookups ?? {};
    if (policies === undefined || ports === undefined) return cause;
    return { ...cause, detail: `NetworkPolicy ${listText(policies)} does not allow ${portsText(ports)}` };
  }

  #whyNotServed(service: number, entry: number, { pod, centre, fate }: Endpoint): Cause {
    const object = pod.workload;
    const { external } = this.#outcomes;
    if (external?.has(pod)) {
      const outage = external.whyNotServing(pod);
      if (outage !== undefined) return outage;
    } else if (fate !== "partitioned") return this.#whyListed(service, pod, centre);
    const detail = this.#core.model.topology.centres[entry]?.name;
    const cause = { kind: "partition", object, effect: "direct", detail } as const;
    // The container network can lack a route although the centres are connected.
    if (this.#core.network.connected(entry, centre)) return cause;
    const { isLinkDown } = this.#losses.failures;
    return { ...cause, facts: { partition: partitionBetween(this.#core, entry, centre, isLinkDown) } };
  }

  /** Adds the requests that fail although the pod serves: on a lossy link, in its calls, or in its commits. */
  #addServed(blame: Blame, entry: number, { pod, centre, commit }: Endpoint, weight: number): void {
    const loss = this.#outcomes.routes.loss(entry, centre);
    if (loss > 0) {
      blame.add({ kind: "packetLoss", object: pod.workload, effect: "direct" }, weight * loss);
    }
    const failing = 1 - this.#outcomes.callSuccessRate(pod, centre);
    if (failing > 0) blame.addAll(this.ofCalls(pod, centre), weight * (1 - loss) * failing);
    if (commit === undefined || commit.failureRate === 0) return;
    const written = weight * (1 - loss) * (1 - failing);
    blame.addAll(whyCommitFails(commit, this.#core), written * commit.failureRate);
  }

  /** Explains why a pod that cannot answer is still an endpoint. */
  #whyListed(service: number, pod: PodRecord, centre: number): Cause {
    const { store } = this.#core;
    const cause = this.#losses.whyDead(pod, service);
    const { publishNotReadyAddresses } = store.service(service);
    if (!publishNotReadyAddresses || pod.ready || cause.kind === "noQuorum" || cause.kind === "noPrimary")
      return cause;
    if (this.#published(service, centre).pods.some((id) => store.pod(id).ready))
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
    // In a cycle of calls, an answer depends on how far the search has got.
    const { discovery } = this.#outcomes;
    if (discovery === undefined || this.#core.model.discovery?.hasCycle)
      return this.#searchCalls(pod, centre);
    const key = `calls/${discovery.callerGroupOf(pod, centre)}`;
    return this.#known.getOrInsertComputed(key, () => this.#searchCalls(pod, centre));
  }

  #searchCalls(pod: PodRecord, centre: number): Blame {
    const blame = new Blame();
    for (const { service, reason, fraction, isReading, unfound } of this.#outcomes.discovery?.failingCalls(
      pod,
      centre,
    ) ?? []) {
      const node = dependsOnNode(this.#core.store.service(service).routing) ? pod.node : -1;
      const causes =
        reason === "hung"
          ? this.ofHung(service, centre, pod.workload)
          : reason === "missing"
            ? this.#whyMissing(service, pod, unfound)
            : this.#ofService(service, centre, internalClient(pod.workload, node, NO_RETRY, isReading));
      blame.addAll(causes, fraction, this.#via(service));
    }
    return this.#around(centre, blame);
  }

  #whyMissing(service: number, caller: PodRecord, unfound: Unfound | undefined): Blame {
    return Blame.of(
      unfound === undefined
        ? { kind: "serviceMissing", object: this.#nameOf(service), effect: "direct" }
        : { kind: unfound.cause, object: caller.workload, effect: "direct", detail: unfound.setting },
    );
  }

  /** Returns the injected failure because of which a call of the pod fails, if there is one. */
  failureOfCall({ callee, by }: Call, pod: PodRecord, centre: number): string | undefined {
    const dns = by === "dns" ? this.#outcomes.discovery?.queriedServer?.service : undefined;
    const client = internalClient(pod.workload, pod.node);
    return [
      this.#ofService(callee, centre, client),
      this.ofHung(callee, centre, pod.workload),
      ...(dns === undefined ? [] : [this.#ofService(dns, centre, client)]),
    ]
      .flatMap(({ parts }) => [...parts.values()])
      .find(({ cause }) => cause.failure !== undefined)?.cause.failure;
  }

  /** A probe that makes a call is not to blame for the requests that need the same callee, and would fail anyway. */
  #withoutFailingCalls(missing: Blame, workload: string, entry: number): Blame {
    if (!missing.some(({ kind }) => PROBE_CAUSES.includes(kind))) return missing;
    const { store, model, network } = this.#core;
    const cluster = clusterOfCentre(model.topology, entry);
    const pod = [...store.livePods].find(
      (one) =>
        one.workload === workload &&
        (one.cluster ?? cluster) === cluster &&
        one.node >= 0 &&
        network.nodeOnNetwork(one.node),
    );
    if (pod === undefined) return missing;
    const centre = model.topology.nodes[pod.node]?.centre ?? -1;
    const calls = this.ofCalls(pod, centre);
    const failing = calls.total > 0 ? 1 - this.#outcomes.callSuccessRate(pod, centre) : 0;
    const blame = new Blame();
    for (const { cause, weight } of missing.parts.values()) {
      const anyway = PROBE_CAUSES.includes(cause.kind) ? weight * failing : 0;
      blame.add(cause, weight - anyway);
      blame.addAll(calls, anyway);
    }
    return blame;
  }

  #whyNoDestination({ route, destination }: NonNullable<Branch["mesh"]>, centre: number): Blame {
    const { service, model } = destination;
    const { subset, workloads } = model;
    if (subset === undefined) return this.#whyNoEndpoint(service, centre, false);
    if (workloads.length > 0) {
      const isPublished = readyEndpoints(this.#published(service, centre)).some(destination.has);
      return this.#whyNoReadyPod(service, centre, workloads, isPublished);
    }
    const fault = subset.labels === undefined ? "no DestinationRule defines" : "selects no pod";
    const detail = `VirtualService ${route.model.splitBy} routed to subset ${subset.name}, which ${fault}`;
    return Blame.of({ kind: "invalidBackend", object: this.#nameOf(service), effect: "direct", detail });
  }

  #whyNoEndpoint(service: number, centre: number, isExternal: boolean): Blame {
    const object = this.#nameOf(service);
    const { store, model } = this.#core;
    if (isOnlyElsewhere(model, centre, object))
      return Blame.of({ kind: "serviceMissing", object, effect: "direct" });
    const { routing, invalidBackend, unreachablePort } = store.service(service);
    if (unreachablePort !== undefined)
      return Blame.of({ kind: "unreachablePort", object, effect: "direct", detail: unreachablePort });
    if (invalidBackend !== undefined)
      return Blame.of({ kind: "invalidBackend", object, effect: "direct", detail: invalidBackend });
    const endpoints = readyEndpoints(this.#published(service, centre));
    const isLocal = (isExternal ? routing?.externalLocal : routing?.internalLocal) === true;
    if (isLocal && endpoints.length > 0) {
      const detail = isExternal ? "externalTrafficPolicy" : "internalTrafficPolicy";
      return Blame.of({ kind: "localTrafficPolicy", object, effect: "direct", detail });
    }
    const workloads = this.#workloadsOf(service).filter((one) => !isOnlyElsewhere(model, centre, one));
    if (workloads.length === 0) return Blame.of({ kind: "noPods", object, effect: "direct" });
    return this.#whyNoReadyPod(service, centre, workloads, endpoints.length > 0);
  }

  /** Returns the EndpointSlices of the centre's cluster. */
  #published(service: number, centre: number): ServiceEndpoints {
    const { store, model } = this.#core;
    const { endpoints, details } = store.service(service);
    if (model.clusters === undefined) return { pods: endpoints, details };
    const cluster = clusterOfCentre(model.topology, centre);
    return { pods: endpoints.filter((id) => store.pod(id).cluster === cluster), details };
  }

  /** `isPublished` says whether the EndpointSlices have a Ready pod of the workloads. */
  #whyNoReadyPod(service: number, centre: number, workloads: readonly string[], isPublished: boolean): Blame {
    const object = this.#nameOf(service);
    const blame = new Blame();
    for (const workload of workloads) {
      const outage = this.#losses.applicationOutage(workload, service, centre);
      if (outage !== undefined) return Blame.of(outage);
      const missing = this.#withoutFailingCalls(
        this.#losses.missing(workload, "noReadyPod", centre),
        workload,
        centre,
      );
      blame.addAll(missing, missing.total);
    }
    if (!isPublished && blame.total > 0) return blame;
    return Blame.of({ kind: "staleEndpoints", object, effect: "direct" });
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
