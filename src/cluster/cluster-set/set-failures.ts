/**
 * Decides once, for all clusters, when each failure begins and ends, and passes it on to those that it affects. Every
 * cluster has a copy of the links and routes, which gets the same failures and random numbers as the set's own.
 */

import { present } from "../../base/assert.ts";
import { FAILURE_KINDS } from "../../base/failures/failure-kinds.ts";
import type { FaultInjector } from "../../base/failures/fault-injector.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Applications } from "../applications/applications.ts";
import type { ClusterCore } from "../core.ts";
import type { EntryPointChain } from "../entry-points/entry-point-chain.ts";
import { resolveTargets } from "../failures/failure-targets.ts";
import { FailureTimes } from "../failures/failure-times.ts";
import type { FailureListener } from "../failures/failures.ts";
import { lateLinksOf } from "../failures/link-faults.ts";
import type { ProviderApi } from "../failures/provider-api.ts";
import type { FailureModel } from "../model/failures.ts";
import type { NetworkState } from "../network/network.ts";
import type { Member } from "./member.ts";
import { ownTargets } from "./member-model.ts";
import type { Members } from "./members.ts";
import { isShared, SharedFaults } from "./shared-faults.ts";

interface ActiveFailure {
  readonly index: number;
  readonly occurrence: number;
  readonly targets: readonly FailureTarget[];
  readonly affected: readonly Member[];
}

export class SetFailures {
  readonly #core: ClusterCore;
  readonly #members: Members;
  readonly #network: NetworkState;
  readonly #faults: FaultInjector;
  readonly #listener: FailureListener;
  readonly #times: FailureTimes;
  /** The key is `<failure index>/<occurrence>`. */
  readonly #active = new Map<string, ActiveFailure>();
  /** The listener is notified only when all clusters have been changed. */
  #isChanging = false;

  constructor(
    core: ClusterCore,
    members: Members,
    network: NetworkState,
    provider: ProviderApi,
    entryPoints: EntryPointChain | undefined,
    stores: Applications | undefined,
    listener: FailureListener,
  ) {
    this.#core = core;
    this.#members = members;
    this.#network = network;
    this.#faults = new SharedFaults(core.model, network, provider, entryPoints, stores);
    this.#listener = listener;
    this.#times = new FailureTimes(core);
  }

  readonly handlers = {
    "failure-begin": (index: number, occurrence: number) => this.#begin(index, occurrence),
    "failure-end": (index: number, occurrence: number) => this.#end(index, occurrence),
    "links-return": (index: number) => {
      for (const link of lateLinksOf(this.#core.model, this.#failure(index))) this.#faults.setLinkUp(link);
      this.#listener.networkChanged();
    },
    "link-restored": (link: number) => {
      this.#network.carriesAgain(link);
      this.#listener.networkChanged();
    },
    "route-change": () => {
      if (this.#network.converge()) this.#listener.networkChanged();
    },
  };

  start(): void {
    this.#times.start();
  }

  /** Repairs the first occurrence of a failure at this time, unless it has been repaired by then. */
  repairAt(index: number, atUs: Micros): void {
    this.#times.repairAt(index, 0, atUs);
  }

  /** Must be called when a cluster's nodes or processes may have changed, for example after a graceful shutdown. */
  clusterChanged(): void {
    if (!this.#isChanging && this.#members.hasStarted) this.#listener.networkChanged();
  }

  /** Ends the failures whose nodes the providers have repaired. */
  clusterRepaired(): void {
    if (this.#isChanging) return;
    for (const { index, occurrence, targets, affected } of [...this.#active.values()]) {
      const isOver = affected.every(({ cluster }) => !cluster.failures.isActive(index, occurrence));
      if (isOver && affected.length > 0 && !targets.some(isShared)) this.#end(index, occurrence);
    }
  }

  #begin(index: number, occurrence: number): void {
    const { model, observer } = this.#core;
    const failure = this.#failure(index);
    const targets = failure.targets.flatMap((target) => this.#resolved(target));
    const affected = this.#members.all.filter(
      (member) => ownTargets(model, member.index, targets).length > 0,
    );
    const repairDueUs = this.#times.repairDueUs(index, occurrence);
    for (const { cluster } of this.#members.all) cluster.scheduler.failureBegan();
    this.#listener.failureBegan(index, targets);
    this.#active.set(`${index}/${occurrence}`, { index, occurrence, targets, affected });
    observer.failure("begin", index, occurrence, targets, repairDueUs);
    // This event comes before those of the clusters, so the set is the one that repairs.
    if (repairDueUs !== undefined) this.#times.repairAt(index, occurrence, repairDueUs);
    this.#isChanging = true;
    for (const target of targets.filter(isShared))
      FAILURE_KINDS[failure.kind].inject(this.#faults, target, failure);
    for (const member of affected)
      member.cluster.failures.inject(
        index,
        occurrence,
        ownTargets(model, member.index, targets),
        repairDueUs,
      );
    this.#isChanging = false;
    this.#listener.networkChanged();
  }

  #end(index: number, occurrence: number): void {
    const key = `${index}/${occurrence}`;
    const active = this.#active.get(key);
    if (active === undefined) return;
    const failure = this.#failure(index);
    const { targets, affected } = active;
    this.#active.delete(key);
    for (const link of this.#times.delayLinks(index)) this.#faults.setLinkDown(link);
    this.#isChanging = true;
    for (const target of targets.filter(isShared))
      FAILURE_KINDS[failure.kind].repair(this.#faults, target, failure);
    for (const { cluster } of affected) cluster.failures.repair(index, occurrence);
    this.#isChanging = false;
    this.#core.observer.failure("end", index, occurrence, targets);
    this.#listener.networkChanged();
    this.#times.repaired(index, occurrence);
    this.#listener.failureEnded(index, targets);
  }

  /** The node of a workload is taken from the first cluster in which the workload has a pod. */
  #resolved(target: FailureTarget): readonly FailureTarget[] {
    if (target.kind !== "nodeOf") return [target];
    const pods = [...this.#core.store.livePods];
    const found = this.#members.all
      .filter(({ index }) => (target.cluster ?? index) === index)
      .flatMap(({ index }) =>
        resolveTargets(
          [target],
          pods.filter(({ cluster }) => cluster === index),
        ),
      );
    return found.slice(0, 1);
  }

  #failure(index: number): FailureModel {
    return present(this.#core.model.failures[index], `failure ${index} exists`);
  }
}
