/**
 * Stores Pod objects, from creation through binding and status updates to deletion. This module accepts and
 * rejects writes as the API server does, and keeps track of the pods of each owner and each node.
 */

import { NO_REASONS } from "../../base/metrics/pending-reasons.ts";
import type { Micros } from "../../base/units/time.ts";
import { gracePeriodUs, isTerminal, type PodTemplate } from "../../kube/api/pods.ts";
import type { ChangeLog } from "./changes.ts";
import type { PodRecord, Writable } from "./records.ts";
import type { ServiceStorage } from "./services.ts";
import { StoredPod } from "./stored-pod.ts";
import { recordAt, type StoreTables } from "./tables.ts";
import type { WorkloadStorage } from "./workloads.ts";
import type { ApiWrite, ApplyOutcome, NewPod } from "./writes.ts";

export class PodStorage {
  /** The pods that are not removed, in order of creation. */
  readonly live = new Set<PodRecord>();
  /** The admission checks that a new pod must pass, in order. */
  readonly admissionSteps: ((pod: NewPod) => boolean)[] = [];

  readonly #tables: StoreTables;
  readonly #log: ChangeLog;
  readonly #services: ServiceStorage;
  readonly #workloads: WorkloadStorage;
  /** The `namespace/name` of each existing pod without an owner. */
  readonly #barePods = new Set<string>();
  readonly #ungated = new Map<PodTemplate, PodTemplate>();

  constructor(tables: StoreTables, log: ChangeLog, services: ServiceStorage, workloads: WorkloadStorage) {
    this.#tables = tables;
    this.#log = log;
    this.#services = services;
    this.#workloads = workloads;
  }

  create(spec: NewPod, now: Micros): ApplyOutcome {
    const siblings = this.#workloads.podsOf(spec.owner);
    if (spec.owner.kind === "StatefulSet" && siblings !== undefined) {
      // A pod's name stays taken until its object is gone, so there is at most one pod per ordinal.
      for (const other of siblings) if (other.ordinal === spec.ordinal) return "conflict";
    }
    if (spec.owner.kind === "None") {
      // A pod without an owner conflicts with an existing one of the same name (AlreadyExists). Pods of
      // ReplicaSets, DaemonSets and Jobs have generated names and need no such check.
      if (this.#barePods.has(`${spec.namespace}/${spec.name}`)) return "conflict";
    }
    for (const admits of this.admissionSteps) if (!admits(spec)) return "forbidden";
    this.insert(spec, now);
    return "ok";
  }

  /** Creates a pod without any checks. */
  insert(spec: NewPod, now: Micros): Writable<PodRecord> {
    if (spec.owner.kind === "None") this.#barePods.add(`${spec.namespace}/${spec.name}`);
    const services = this.#services.selecting(spec.namespace, spec.template.labels);
    const pod = new StoredPod(this.#tables.pods.length, spec, services, now);
    this.#tables.pods.push(pod);
    this.live.add(pod);
    this.#workloads.podsOf(spec.owner)?.add(pod);
    this.#log.append({ type: "podAdded", pod });
    return pod;
  }

  /**
   * Removes the pod's scheduling gates by giving it a copy of its template without them. The copy is cached,
   * so that pods with the same template keep sharing one.
   */
  removeGates(id: number): ApplyOutcome {
    const pod = this.#live(id);
    if (pod === undefined) return "notFound";
    if (pod.template.spec.schedulingGates.length === 0) return "ok";
    const ungated = this.#ungated.getOrInsertComputed(pod.template, () => ({
      ...pod.template,
      spec: { ...pod.template.spec, schedulingGates: [] },
    }));
    pod.template = ungated;
    this.#log.append({ type: "podGates", pod });
    return "ok";
  }

  /** Records why the scheduler found no node, and the nominated node (-1 for none). */
  setUnschedulable({
    pod: id,
    message,
    reasons,
    nominatedNode,
  }: Extract<ApiWrite, { type: "podUnschedulable" }>): ApplyOutcome {
    const pod = this.#live(id);
    if (pod === undefined || pod.node >= 0) return "notFound";
    pod.message = message;
    pod.reasons = reasons;
    if (pod.nominatedNode !== nominatedNode) {
      pod.nominatedNode = nominatedNode;
      this.#log.append({ type: "podNominated", pod });
    }
    return "ok";
  }

  bind(id: number, node: number, now: Micros): ApplyOutcome {
    const pod = this.#live(id);
    if (pod === undefined) return "notFound";
    // A pod that has a node or is being deleted cannot be bound (pkg/registry/core/pod/storage).
    if (pod.node >= 0 || pod.deletingUs >= 0) return "conflict";
    pod.node = node;
    pod.boundUs = now;
    pod.nominatedNode = -1;
    pod.message = "";
    pod.reasons = NO_REASONS;
    recordAt(this.#tables.nodes, node, "node").pods.add(pod);
    this.#log.append({ type: "podBound", pod });
    return "ok";
  }

  /**
   * Updates the status fields that are set in the write. A pod that is Succeeded or Failed keeps its phase
   * and is never Ready.
   */
  setStatus(
    {
      pod: id,
      phase,
      ready,
      restarts,
      byPodGc,
      disruptionReason = "",
    }: Extract<ApiWrite, { type: "podStatus" }>,
    now: Micros,
  ): ApplyOutcome {
    const pod = this.#live(id);
    if (pod === undefined) return "notFound";
    pod.restarts = restarts ?? pod.restarts;
    const terminal = isTerminal(pod);
    const phaseAfter = terminal || phase === undefined ? pod.phase : phase;
    const ended = isTerminal({ phase: phaseAfter });
    const readyAfter = ended ? false : (ready ?? pod.ready);
    if (phaseAfter === pod.phase && readyAfter === pod.ready) return "ok";
    pod.phase = phaseAfter;
    if (readyAfter !== pod.ready) pod.readyChangedUs = now;
    pod.ready = readyAfter;
    if (readyAfter && pod.readyUs < 0) pod.readyUs = now;
    if (ended && !terminal) {
      pod.endedUs = now;
      pod.isFailedByPodGc = byPodGc === true;
      // Kubernetes would replace an earlier reason, but the results need the one that began the disruption.
      pod.disruptionReason ||= disruptionReason;
      this.#workloads.countEnded(pod);
    }
    this.#log.append({ type: "podStatus", pod });
    return "ok";
  }

  /** Sets the DisruptionTarget condition. */
  setDisruption(id: number, reason: string): ApplyOutcome {
    const pod = this.#live(id);
    if (pod === undefined) return "notFound";
    pod.disruptionReason = reason;
    return "ok";
  }

  /** Performs an eviction that the pod's disruption budgets have allowed. */
  evict(id: number, now: Micros): ApplyOutcome {
    const pod = this.#live(id);
    if (pod === undefined) return "notFound";
    pod.disruptionReason = "EvictionByEvictionAPI";
    return this.delete(id, gracePeriodUs(pod.template.spec), now);
  }

  delete(id: number, gracePeriodUs: Micros, now: Micros): ApplyOutcome {
    const pod = this.#live(id);
    if (pod === undefined) return "notFound";
    // A pod that is unbound or has terminated needs no grace period (CheckGracefulDelete in
    // registry/core/pod).
    if (pod.node < 0 || isTerminal(pod) || gracePeriodUs === 0) {
      if (pod.deletingUs >= 0) pod.gracePeriodUs = Math.min(gracePeriodUs, pod.gracePeriodUs);
      return this.remove(id, now);
    }
    if (pod.deletingUs >= 0) return "ok";
    pod.deletingUs = now;
    pod.gracePeriodUs = gracePeriodUs;
    this.#log.append({ type: "podDeleting", pod });
    return "ok";
  }

  /** Removes the object, even if its containers are still running. */
  remove(id: number, now: Micros): ApplyOutcome {
    const pod = this.#live(id);
    if (pod === undefined) return "notFound";
    pod.removed = true;
    pod.ready = false;
    if (pod.endedUs < 0) {
      pod.endedUs = now;
      this.#workloads.countEnded(pod);
    }
    if (pod.owner.kind === "None") this.#barePods.delete(`${pod.namespace}/${pod.name}`);
    this.live.delete(pod);
    this.#workloads.podsOf(pod.owner)?.delete(pod);
    if (pod.node >= 0) recordAt(this.#tables.nodes, pod.node, "node").pods.delete(pod);
    this.#log.append({ type: "podRemoved", pod });
    return "ok";
  }

  #live(id: number): Writable<PodRecord> | undefined {
    const pod = this.#tables.pods[id];
    return pod === undefined || pod.removed ? undefined : pod;
  }
}
