/**
 * Pod objects in the store, from creation over binding and status to deletion: what the API server grants, what it refuses,
 * and who has to know of a pod that comes or goes (its owner, its node).
 */

import { NO_REASONS } from "../../base/metrics/pending-reasons.js";
import type { Micros } from "../../base/units/time.js";
import type { PodTemplate } from "../../kube/api/objects.js";
import { gracePeriodUs, isTerminal } from "../../kube/api/pods.js";
import type { ChangeLog } from "./changes.js";
import type { PodRecord, Writable } from "./records.js";
import type { ServiceStorage } from "./services.js";
import { StoredPod } from "./stored-pod.js";
import { recordAt, type StoreTables } from "./tables.js";
import type { WorkloadStorage } from "./workloads.js";
import type { ApiWrite, ApplyOutcome, NewPod } from "./writes.js";

export class PodStorage {
  /** Pods that are not removed, in order of creation. */
  readonly live = new Set<PodRecord>();
  /** Admission of new pods, besides what is refused here. */
  admits: ((pod: NewPod) => boolean) | undefined;

  readonly #tables: StoreTables;
  readonly #log: ChangeLog;
  readonly #services: ServiceStorage;
  readonly #workloads: WorkloadStorage;
  /** `namespace/name` of live pods without an owner. */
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
      // A name is taken until its object is gone: at most one pod an ordinal.
      for (const other of siblings) if (other.ordinal === spec.ordinal) return "conflict";
    }
    if (spec.owner.kind === "None") {
      // AlreadyExists. Pods of a controller other than StatefulSet have generated names.
      if (this.#barePods.has(`${spec.namespace}/${spec.name}`)) return "conflict";
    }
    if (this.admits?.(spec) === false) return "forbidden";
    this.make(spec, now);
    return "ok";
  }

  /** Past all that could refuse it. */
  make(spec: NewPod, now: Micros): Writable<PodRecord> {
    if (spec.owner.kind === "None") this.#barePods.add(`${spec.namespace}/${spec.name}`);
    const services = this.#services.selecting(spec.namespace, spec.template.labels);
    const pod = new StoredPod(this.#tables.pods.length, spec, services, now);
    this.#tables.pods.push(pod);
    this.live.add(pod);
    this.#workloads.podsOf(spec.owner)?.add(pod);
    this.#log.append({ type: "podAdded", pod });
    return pod;
  }

  /** The author's script: pods of one template share the one without gates, too. */
  removeGates(id: number): ApplyOutcome {
    const pod = this.#live(id);
    if (pod === undefined) return "notFound";
    if (pod.template.spec.schedulingGates.length === 0) return "ok";
    let ungated = this.#ungated.get(pod.template);
    if (ungated === undefined) {
      ungated = { ...pod.template, spec: { ...pod.template.spec, schedulingGates: [] } };
      this.#ungated.set(pod.template, ungated);
    }
    pod.template = ungated;
    this.#log.append({ type: "podGates", pod });
    return "ok";
  }

  /** The scheduler found no node, for the reason in `message`, and may have nominated one (-1: none). */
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
    // pkg/registry/core/pod/storage: a pod that has a node or is being deleted cannot be bound.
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

  /** What is undefined stays as it is; a pod that has ended stays so, and is not Ready. */
  setStatus(
    { pod: id, phase, ready, restarts }: Extract<ApiWrite, { type: "podStatus" }>,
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
      this.#workloads.countEnded(pod);
    }
    this.#log.append({ type: "podStatus", pod });
    return "ok";
  }

  /** The condition DisruptionTarget. */
  setDisruption(id: number, reason: string): ApplyOutcome {
    const pod = this.#live(id);
    if (pod === undefined) return "notFound";
    pod.disruptionReason = reason;
    return "ok";
  }

  /** The eviction API, once the pod's budget lets it go. */
  evict(id: number, now: Micros): ApplyOutcome {
    const pod = this.#live(id);
    if (pod === undefined) return "notFound";
    pod.disruptionReason = "EvictionByEvictionAPI";
    return this.delete(id, gracePeriodUs(pod.template.spec), now);
  }

  delete(id: number, gracePeriodUs: Micros, now: Micros): ApplyOutcome {
    const pod = this.#live(id);
    if (pod === undefined) return "notFound";
    // A pod without a node, or one that has ended, has nothing to wait for (CheckGracefulDelete, registry/core/pod).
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

  /** The object goes, whatever its containers do. */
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
