/**
 * What operators can tell about centres, Services and pods. Their monitoring is outside the cluster, so it also works
 * without the API. It cannot tell a centre without power from one that is cut off. Of several clusters, one
 * that has no node up is unreachable too.
 */

import { present, unreachable } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { centreWithApi } from "../api-servers/api-access.ts";
import { storeOf, storeRulesOf } from "../applications/rules/places.ts";
import type { ClusterCore } from "../core.ts";
import { nodesOf, resolveTargets } from "../failures/failure-targets.ts";
import type { Load } from "../load/load.ts";
import type { AwaitedState, OutageState, ServiceName } from "../model/manual-actions.ts";
import { findScaleTarget } from "../store/scale-targets.ts";
import type { Traffic } from "../traffic/traffic.ts";

export class Monitoring {
  readonly #core: ClusterCore;
  readonly #traffic: Pick<Traffic, "successRate" | "answersAt">;
  readonly #load: Load | undefined;
  /** The outages that trigger actors, and since when each has lasted without a break. */
  readonly #sinceUs = new Map<OutageState, Micros | undefined>();

  constructor(
    core: ClusterCore,
    traffic: Pick<Traffic, "successRate" | "answersAt" | "onSuccessRate" | "onPathsChanged">,
    load: Load | undefined,
  ) {
    this.#core = core;
    this.#traffic = traffic;
    this.#load = load;
    for (const { trigger } of core.model.actors)
      if (trigger.kind === "outage") this.#sinceUs.set(trigger.state, undefined);
    if (this.#sinceUs.size === 0) return;
    traffic.onSuccessRate(() => this.refresh());
    load?.onSuccessRate(() => this.refresh());
    // A cluster answers again when a node has booted, which need not change a success rate.
    if (core.model.clusters !== undefined) traffic.onPathsChanged(() => this.refresh());
  }

  /** Must be called whenever a centre's power or links change. */
  refresh(): void {
    for (const [state, sinceUs] of this.#sinceUs) {
      if (state.kind === "dataDamaged") continue;
      this.#sinceUs.set(state, this.#lasts(state) ? (sinceUs ?? this.#core.sim.now) : undefined);
    }
  }

  /** Damage does not clear by itself, so each notice stands until the next one. */
  failureBegan(failure: number): void {
    const { model, sim } = this.#core;
    const { damage, targets = [] } = model.failures[failure] ?? {};
    if (damage === undefined) return;
    for (const state of this.#sinceUs.keys()) {
      if (state.kind !== "dataDamaged") continue;
      const { name } = present(storeOf(state.of, storeRulesOf(model)), "a trigger names a store");
      if (targets.some((target) => target.kind === "store" && target.of === name))
        this.#sinceUs.set(state, sim.now);
    }
  }

  /** Returns undefined if there is no such outage now. */
  sinceUs(state: OutageState): Micros | undefined {
    return this.#sinceUs.get(state);
  }

  holds(state: Exclude<AwaitedState, { kind: "finished" }>): boolean {
    const { store, model } = this.#core;
    switch (state.kind) {
      case "reachable":
        return state.centres.every((one) => this.#traffic.answersAt(one)) && this.#isReachable(state.centres);
      case "serviceUp":
        return this.#successRateOf(state) >= model.metrics.recoveryThreshold;
      case "etcdHasLeader":
        return this.#core.etcd.leader() >= 0;
      case "podsReady":
        return centreWithApi(this.#core) >= 0 && this.#areAllReady(state);
      case "nodesReady": {
        const nodes = resolveTargets(state.nodes, store.livePods)
          .flatMap((target) => nodesOf(model.topology, target))
          .map((node) => store.node(node))
          .filter(({ exists }) => exists);
        const areReady = nodes.length > 0 && nodes.every(({ ready }) => ready === "True");
        return areReady && centreWithApi(this.#core) >= 0;
      }
      default:
        return unreachable(state);
    }
  }

  #lasts(state: Exclude<OutageState, { kind: "dataDamaged" }>): boolean {
    if (state.kind === "unreachable") {
      const { centres, from, unless } = state;
      const answering = centres.filter((one) => this.#traffic.answersAt(one));
      return this.#isUnreachable(answering, from) && !(unless && this.#isUnreachable(unless, from));
    }
    return this.#successRateOf(state) < (state.below ?? this.#core.model.metrics.recoveryThreshold);
  }

  /** Without `from`, the location is seen from the largest group of centres. If two are largest, neither counts. */
  #isUnreachable(centres: readonly number[], from: readonly number[] | undefined): boolean {
    const groups = this.#groups();
    if (from === undefined) {
      const [largest, second] = groups;
      return largest?.size === second?.size || !centres.some((one) => largest?.has(one));
    }
    const own = groups.filter((group) => from.some((one) => group.has(one)));
    return own.length > 0 && !own.some((group) => centres.some((one) => group.has(one)));
  }

  /** A site that is cut off as a whole is not reachable, even if it is the largest group. */
  #isReachable(centres: readonly number[]): boolean {
    const groups = this.#groups();
    const own = groups.find((group) => centres.every((one) => group.has(one)));
    return own !== undefined && (groups.length === 1 || own.size > centres.length);
  }

  /** Returns the groups of powered centres that reach each other, directly or not. The largest comes first. */
  #groups(): ReadonlySet<number>[] {
    const { network, model } = this.#core;
    const left = new Set(
      model.topology.centres.map(({ id }) => id).filter((id) => network.isCentrePowered(id)),
    );
    const groups: Set<number>[] = [];
    for (const first of left) {
      const group = new Set([first]);
      for (const member of group) {
        left.delete(member);
        for (const other of left) if (network.connected(member, other)) group.add(other);
      }
      groups.push(group);
    }
    return groups.sort((a, b) => b.size - a.size);
  }

  #successRateOf({ namespace, name }: ServiceName): number {
    const service = this.#core.store.services.find((one) => one.namespace === namespace && one.name === name);
    const { id } = present(service, "an actor names a Service of the model");
    // Only the load model knows of timeouts and full queues, but it learns of a broken path up to a step later.
    const answered = this.#load?.services.find((one) => one.service === id)?.successRate ?? 1;
    return Math.min(this.#traffic.successRate(id), answered);
  }

  #areAllReady(state: Extract<AwaitedState, { kind: "podsReady" }>): boolean {
    const { store } = this.#core;
    const target = findScaleTarget(store, state.workload, state);
    if (target === undefined) return false;
    const tables = {
      Deployment: store.deployments,
      StatefulSet: store.statefulSets,
      ReplicaSet: store.replicaSets,
    };
    const ready = [...store.livePods].filter(
      (pod) => pod.workload === target.workload && pod.ready && pod.deletingUs < 0,
    );
    return ready.length >= (tables[target.kind][target.id]?.replicas ?? 0);
  }
}
