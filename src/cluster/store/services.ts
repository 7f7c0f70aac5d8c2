/** Services in the store: the pods that they select, and their endpoints. */

import type { Labels } from "../../kube/api/metadata.ts";
import { SelectorIndex } from "../../kube/api/selector-index.ts";
import type { EndpointDetails } from "../traffic/rules/endpoint-choice.ts";
import type { ChangeLog } from "./changes.ts";
import { recordAt, type StoreTables } from "./tables.ts";
import type { ApplyOutcome } from "./writes.ts";

const matchesNothing = (): boolean => false;

const NO_SERVICES: readonly number[] = [];

export class ServiceStorage {
  readonly #tables: StoreTables;
  readonly #log: ChangeLog;
  /**
   * An index of the Services' selectors. It is built when the first pod is created, and no Services are added
   * to the store after that.
   */
  #selectors: SelectorIndex | undefined;

  constructor(tables: StoreTables, log: ChangeLog) {
    this.#tables = tables;
    this.#log = log;
  }

  /**
   * Returns the ids of the Services that select a pod with these labels. Pods of one template share the
   * returned array.
   */
  selecting(namespace: string, labels: Labels): readonly number[] {
    if (this.#tables.services.length === 0) return NO_SERVICES;
    this.#selectors ??= new SelectorIndex(
      this.#tables.services.map((service) => ({
        namespace: service.namespace,
        matches: service.matches ?? matchesNothing,
      })),
    );
    return this.#selectors.matching(namespace, labels);
  }

  /** `pods` must be pod ids in ascending order. */
  setEndpoints(id: number, pods: readonly number[], details?: EndpointDetails): ApplyOutcome {
    const service = recordAt(this.#tables.services, id, "service");
    service.endpoints = pods;
    service.details = details;
    this.#log.append({ type: "endpoints", service: id, pods, ...(details && { details }) });
    return "ok";
  }
}
