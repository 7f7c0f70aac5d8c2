/** A pod as the store makes it. What its fields mean says {@link PodRecord}. */

import { NO_REASONS } from "../../base/metrics/pending-reasons.js";
import type { Micros } from "../../base/units/time.js";
import type { PodTemplate } from "../../kube/api/objects.js";
import type { PodRecord } from "./records.js";
import type { NewPod } from "./writes.js";

/**
 * Moments are declared without a value and set by the constructor. V8 lays a field out for its first value, and after 36 simulated minutes
 * moments are no small integers any more: all pods would be laid out anew, and all that reads them compiled anew, once for each field.
 */
export class StoredPod implements PodRecord {
  // What walks over pods read stands together.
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
  createdUs: Micros;
  boundUs: Micros;
  readyUs: Micros;
  endedUs: Micros;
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
    this.services = services;
    this.createdUs = now;
    this.boundUs = -1;
    this.readyUs = -1;
    this.readyChangedUs = -1;
    this.deletingUs = -1;
    this.endedUs = -1;
  }
}
