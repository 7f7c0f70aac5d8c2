/** The kubelets, proxies, API servers and nodes of all clusters together. Each passes a question on to the right cluster. */

import { fail } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Api, ApiClient, ClusterCore } from "../core.ts";
import type { ProbingKubelets } from "../discovery/call-probes.ts";
import type { Kubelets } from "../kubelets/kubelet.ts";
import type { Prober } from "../kubelets/pod-startup.ts";
import { NetworkState } from "../network/network.ts";
import type { PodRecord } from "../store/records.ts";
import type { ObservedEndpoints, ServingPods, Shutdown } from "../traffic/endpoints.ts";
import type { EndpointDetails } from "../traffic/rules/endpoint-choice.ts";
import { originalOf } from "./member.ts";
import type { Members } from "./members.ts";

const NO_PODS: readonly number[] = [];

export class SetKubelets implements ServingPods, ProbingKubelets {
  readonly #members: Members;

  constructor(members: Members) {
    this.#members = members;
  }

  isRunning(node: number): boolean {
    const member = this.#members.ofNode(node);
    return member?.cluster.kubelets.isRunning(node - member.model.offsets.node) === true;
  }

  hasMachine(node: number): boolean {
    const member = this.#members.ofNode(node);
    return member?.cluster.kubelets.hasMachine(node - member.model.offsets.node) === true;
  }

  reachesApi(node: number): boolean {
    const member = this.#members.ofNode(node);
    return member?.cluster.kubelets.reachesApi(node - member.model.offsets.node) === true;
  }

  isServing(pod: PodRecord): boolean {
    return this.#of(pod).isServing(originalOf(pod));
  }

  hasOnlyProxy(pod: PodRecord): boolean {
    return this.#of(pod).hasOnlyProxy(originalOf(pod));
  }

  shutdownOf(pod: PodRecord): Shutdown {
    return this.#of(pod).shutdownOf(originalOf(pod));
  }

  startedUs(pod: PodRecord): Micros {
    return this.#of(pod).startedUs(originalOf(pod));
  }

  hasEnded(pod: PodRecord): boolean {
    return this.#of(pod).hasEnded(originalOf(pod));
  }

  isProbed(pod: PodRecord): boolean {
    return this.#of(pod).isProbed(originalOf(pod));
  }

  setReadiness(...[pod, ready, by]: Parameters<Kubelets["setReadiness"]>): void {
    this.#of(pod).setReadiness(originalOf(pod), ready, by);
  }

  restart(pod: PodRecord, graceSeconds?: number): void {
    this.#of(pod).restart(originalOf(pod), graceSeconds);
  }

  onServing(listener: (pod: PodRecord, serving: boolean) => void): void {
    for (const { cluster, copies } of this.#members.all)
      cluster.kubelets.onServing((pod, serving) => listener(copies.pod(pod.id), serving));
  }

  addProber(prober: Prober): void {
    for (const { cluster, copies } of this.#members.all) {
      cluster.kubelets.addProber({
        failure: prober.failure,
        started: (pod) => prober.started?.(copies.pod(pod.id)),
        passes: (pod) => prober.passes(copies.pod(pod.id)),
      });
    }
  }

  #of(pod: PodRecord): Kubelets {
    return this.#members.ofPod(pod).cluster.kubelets;
  }
}

/** The proxies of a centre know only the endpoints of their own cluster. */
export class SetProxies implements ObservedEndpoints {
  readonly #members: Members;

  constructor(members: Members) {
    this.#members = members;
  }

  endpoints(service: number, centre: number): readonly number[] {
    const { cluster, copies } = this.#members.at(centre);
    const own = copies.ownService(service);
    return own === undefined ? NO_PODS : copies.podIds(cluster.proxies.endpoints(own, centre));
  }

  details(service: number, centre: number): EndpointDetails | undefined {
    const { cluster, copies } = this.#members.at(centre);
    const own = copies.ownService(service);
    return own === undefined ? undefined : copies.details(cluster.proxies.details(own, centre));
  }

  onChange(listener: (service: number, centre: number) => void): void {
    for (const { cluster, copies } of this.#members.all)
      cluster.proxies.onChange((service, centre) => listener(copies.service(service), centre));
  }
}

/** A client uses the API of the cluster in whose centre it runs. */
export class SetApi implements Api {
  readonly #members: Members;

  constructor(members: Members) {
    this.#members = members;
  }

  client(name: string, centreOf: () => number, qps: number, burst: number): ApiClient {
    const clients = this.#members.all.map((member) => {
      // A request is lost if its sender has moved to another cluster.
      const ownCentre = (): number => (member.model.centres.includes(centreOf()) ? centreOf() : -1);
      return member.cluster.api.client(name, ownCentre, qps, burst);
    });
    return {
      submitNoop: (done) => clients[this.#members.at(centreOf()).index]?.submitNoop(done),
      submit: onlyInCluster,
      reset: onlyInCluster,
      pause: onlyInCluster,
      resume: onlyInCluster,
    };
  }

  writable(centre: number): boolean {
    return this.#members.at(centre).cluster.api.writable(centre);
  }

  writeRoute(centre: number): ReturnType<Api["writeRoute"]> {
    return this.#members.at(centre).cluster.api.writeRoute(centre);
  }

  hasFormerQuorum(centre: number): boolean {
    return this.#members.at(centre).cluster.api.hasFormerQuorum(centre);
  }

  etcdRoute(centre: number): ReturnType<Api["etcdRoute"]> {
    return this.#members.at(centre).cluster.api.etcdRoute(centre);
  }

  etcdTimes(centre: number): ReturnType<Api["etcdTimes"]> {
    return this.#members.at(centre).cluster.api.etcdTimes();
  }

  timeoutRate(centre: number, timeoutUs: number): number {
    return this.#members.at(centre).cluster.api.timeoutRate(centre, timeoutUs);
  }

  onAvailability(listener: () => void): void {
    for (const { cluster } of this.#members.all) cluster.api.onAvailability(listener);
  }

  readonly keepsWrites = onlyInCluster;
  readonly attached = onlyInCluster;
  readonly acceptsConnections = onlyInCluster;
  readonly unobservedPods = onlyInCluster;
  readonly clientStarted = onlyInCluster;
  readonly onDispatch = onlyInCluster;
  readonly availabilityMayHaveChanged = onlyInCluster;
}

function onlyInCluster(): never {
  return fail("the components of a set neither watch nor change API objects");
}

/** The centres and links are the set's own. Each cluster knows the state of its nodes. */
export class SetNetwork extends NetworkState {
  readonly #members: Members;

  constructor(core: ClusterCore, members: Members) {
    super(core);
    this.#members = members;
  }

  override isNodePowered(node: number): boolean {
    const member = this.#members.ofNode(node);
    return member?.cluster.network.isNodePowered(node - member.model.offsets.node) === true;
  }

  override nodeOnNetwork(node: number): boolean {
    const member = this.#members.ofNode(node);
    return member?.cluster.network.nodeOnNetwork(node - member.model.offsets.node) === true;
  }
}
