/** Decides whether a running pod answers a request, and what its write waits for: its application, its copies and its volumes. */
import type { ClusterCore } from "../core.ts";
import { lacksCopy } from "../model/data.ts";
import type { PodRecord } from "../store/records.ts";
import type { ServingPods } from "../traffic/endpoints.ts";
import type { ReplicatedVolumes } from "../volumes/replicated-volumes.ts";
import type { Entry } from "./announcements.ts";
import type { NamedOutage, Outage } from "./application.ts";
import type { CentreStores } from "./centre-stores.ts";
import type { Commit, Commits } from "./commit.ts";
import { alongside, inSequence, type WritePlan } from "./rules/write-plan.ts";

interface Parts {
  readonly kubelets: ServingPods;
  readonly copies: CentreStores;
  readonly volumes: ReplicatedVolumes | undefined;
  readonly commits: Commits;
  entryOf(pod: PodRecord): Entry | undefined;
}

export class PodServing {
  readonly #core: ClusterCore;
  readonly #parts: Parts;

  constructor(core: ClusterCore, parts: Parts) {
    this.#core = core;
    this.#parts = parts;
  }

  /** Without `service`, returns whether the pod is part of its working application. */
  isServing(pod: PodRecord, service?: number): boolean {
    return (
      this.isWorking(pod, service) && this.#accessOf(pod, service)?.outage === undefined && !this.isHung(pod)
    );
  }

  /** Whether the pod serves, apart from the state of its `copies`. */
  isWorking(pod: PodRecord, service?: number): boolean {
    if (!this.#parts.kubelets.isServing(pod) || this.lacksCopy(pod)) return false;
    const entry = this.#parts.entryOf(pod);
    if (entry === undefined) return true;
    if (entry.application.withheld.has(pod) || entry.application.isDamaged) return false;
    const needs = service === undefined ? "member" : (entry.services.get(service)?.needs ?? "running");
    if (needs === "running") return true;
    const { serving, primary } = entry.application;
    return serving.has(pod) && (needs === "member" || pod === primary);
  }

  commitOf(pod: PodRecord, service: number): Commit | undefined {
    const own = this.#storeCommitOf(pod, service);
    if (this.#parts.volumes === undefined || !this.#parts.kubelets.isServing(pod)) return own;
    const stalled = own && this.#parts.entryOf(pod)?.application.stalledPod;
    const volume = this.#parts.volumes.stateOf(stalled ?? pod);
    if (volume?.plan === undefined) return own;
    if (volume.fault !== undefined) return this.#parts.commits.of(volume.of, volume.plan);
    const plan = this.isServing(pod, service) ? inSequence(volume.plan, own?.plan) : undefined;
    return plan ? this.#parts.commits.of(own?.of ?? volume.of, plan) : own;
  }

  #storeCommitOf(pod: PodRecord, service: number): Commit | undefined {
    const own = this.#planOf(pod, service);
    const access = this.#accessOf(pod, service);
    if (access?.outage !== undefined && access.plan === undefined) return undefined;
    if (access?.plan === undefined || !this.isWorking(pod, service))
      return own && this.#parts.commits.of(own.of, own.plan);
    return this.#parts.commits.of(access.of, own ? alongside(own.plan, access.plan) : access.plan);
  }

  /** The Service for the replicas of an application only reads, and does not need the primary of its `copies`. */
  #accessOf(pod: PodRecord, service: number | undefined): ReturnType<CentreStores["accessOf"]> {
    const access = this.#parts.copies.accessOf(pod);
    return access && this.#parts.entryOf(pod)?.services.get(service ?? -1)?.needs === "running"
      ? undefined
      : access;
  }

  #planOf(pod: PodRecord, service: number): { of: string; plan: WritePlan } | undefined {
    const entry = this.#parts.entryOf(pod);
    const plan = entry?.application.plans.get(pod);
    if (entry === undefined || plan === undefined || !this.#parts.kubelets.isServing(pod)) return undefined;
    const { model, primary, withheld } = entry.application;
    const needs = entry.services.get(service)?.needs ?? "running";
    if (needs === "running" || (needs === "primary" && pod !== primary)) return undefined;
    return withheld.has(pod) || this.lacksCopy(pod) ? undefined : { of: model.name, plan };
  }

  applicationOutage(pod: PodRecord, service?: number): NamedOutage | undefined {
    if (!this.#parts.kubelets.isServing(pod) || this.isServing(pod, service)) return undefined;
    if (this.isHung(pod)) return { condition: "noPrimary", cause: "storageDown", of: pod.workload };
    const access = this.#accessOf(pod, service);
    if (access?.outage !== undefined && this.isWorking(pod, service))
      return { condition: "noPrimary", cause: access.outage, of: access.of };
    const application = this.#parts.entryOf(pod)?.application;
    if (application === undefined || this.lacksCopy(pod))
      return { condition: "noPrimary", cause: "noCopyThere", of: pod.workload };
    const refusal = application.whyStandbyRefuses(pod, service !== undefined && this.#isGlobal(service));
    if (refusal !== undefined) return { ...refusal, of: application.model.name };
    if (application.withheld.has(pod) && application.outage === undefined)
      return { condition: "noPrimary", cause: "replicaBehind", of: application.model.name };
    // A working replica refuses writes until its clients have found the new primary.
    const isReplica = application.serving.has(pod) && application.primary !== undefined;
    const outage: Outage = isReplica
      ? { condition: "noPrimary", cause: "failover" }
      : application.whyNotServing();
    return { ...outage, of: application.model.name };
  }

  isHung(pod: PodRecord): boolean {
    return this.#parts.volumes?.stateOf(pod)?.fault !== undefined;
  }

  lacksCopy({ workload, cluster }: PodRecord): boolean {
    return cluster !== undefined && lacksCopy(this.#core.model, workload, cluster);
  }

  #isGlobal(service: number): boolean {
    const { namespace, name } = this.#core.store.service(service);
    return this.#core.model.network.globalServices?.includes(`${namespace}/${name}`) === true;
  }
}
