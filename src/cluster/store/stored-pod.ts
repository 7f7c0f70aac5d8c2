/** The store's implementation of {@link PodRecord}, which documents the fields. */

import { NO_REASONS } from "../../base/metrics/pending-reasons.ts";
import type { Micros } from "../../base/units/time.ts";
import type { PodTemplate } from "../../kube/api/pods.ts";
import type { PodRecord } from "./records.ts";
import type { NewPod } from "./writes.ts";

/**
 * Time fields are assigned in the constructor instead of by initialisers, for performance. V8 chooses a
 * field's representation from its first value, and after 36 simulated minutes a time in µs no longer fits in
 * a small integer. With initialisers, V8 would then have to migrate all pod objects and recompile the code
 * that reads them, once for each field.
 */
export class StoredPod implements PodRecord {
  // The most frequently read fields come first, so that they are close together in memory.
  id: number;
  node = -1;
  phase: PodRecord["phase"] = "Pending";
  ready = false;
  removed = false;
  deletingUs: Micros;
  readyChangedUs: Micros;
  owner: PodRecord["owner"];
  template: PodTemplate;
  workload: string;
  services: readonly number[];
  namespace: string;
  name: string;
  ordinal: number;
  incarnation: number;
  revision: number;
  onlyNode: number;
  durationUs: Micros;
  fullDurationUs: Micros | undefined;
  createdUs: Micros;
  boundUs: Micros;
  readyUs: Micros;
  endedUs: Micros;
  isFailedByPodGc = false;
  nominatedNode = -1;
  gracePeriodUs: Micros = 0;
  disruptionReason = "";
  message = "";
  reasons = NO_REASONS;
  restarts = 0;

  constructor(id: number, spec: NewPod, services: readonly number[], now: Micros) {
    this.id = id;
    this.namespace = spec.namespace;
    this.name = spec.name;
    this.workload = spec.workload;
    this.template = spec.template;
    this.owner = spec.owner;
    this.ordinal = spec.ordinal;
    this.incarnation = spec.incarnation;
    this.revision = spec.revision;
    this.onlyNode = spec.onlyNode;
    this.durationUs = spec.durationUs;
    this.fullDurationUs = spec.fullDurationUs;
    this.services = services;
    this.createdUs = now;
    this.boundUs = -1;
    this.readyUs = -1;
    this.readyChangedUs = -1;
    this.deletingUs = -1;
    this.endedUs = -1;
  }
}
