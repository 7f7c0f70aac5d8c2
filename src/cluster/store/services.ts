/** Services in the store: which pods they select, and the endpoints that were found for them. */
import type { Labels } from "../../kube/api/objects.js";
import { SelectorIndex } from "../../kube/api/selector-index.js";
import type { ChangeLog } from "./changes.js";
import { recordAt, type StoreTables } from "./tables.js";
import type { ApplyOutcome } from "./writes.js";

const nobody = (): boolean => false;

export class ServiceStorage {
  readonly #tables: StoreTables;
  readonly #log: ChangeLog;
  /** Made for the first pod: there are no new services once pods are made. */
  #selectors: SelectorIndex | undefined;

  constructor(tables: StoreTables, log: ChangeLog) {
    this.#tables = tables;
    this.#log = log;
  }

  /** Ids of the services that select a pod with these labels. Pods of one template share the answer, too. */
  selecting(namespace: string, labels: Labels): readonly number[] {
    this.#selectors ??= new SelectorIndex(
      this.#tables.services.map((service) => ({
        namespace: service.namespace,
        matches: service.matches ?? nobody,
      })),
    );
    return this.#selectors.matching(namespace, labels);
  }

  /** `pods`: ids, ascending. */
  setEndpoints(id: number, pods: readonly number[]): ApplyOutcome {
    recordAt(this.#tables.services, id, "service").endpoints = pods;
    this.#log.append({ type: "endpoints", service: id, pods });
    return "ok";
  }
}
