/** Finds the Services that another service depends on and that are only created during the run. */

import type { Micros } from "../../base/units/time.ts";
import type { DiscoveryModel, FoundBy } from "../discovery/rules/model.ts";
import type { ClusterStore } from "../store/store.ts";

interface LaterService {
  /** `namespace/name` */
  readonly name: string;
  readonly atUs: Micros;
  /** How its callers discover it; undefined if users call it directly. */
  readonly by: FoundBy | undefined;
}

/**
 * Returns the Services that are only created during the run and that `service` (`namespace/name`) needs.
 * These can be `service` itself, or Services that its pods call directly or indirectly.
 */
export function laterServicesOf(service: string, store: ClusterStore, model: DiscoveryModel): LaterService[] {
  const later = new Map(model.later.map((one) => [`${one.namespace}/${one.service}`, one.atUs]));
  const needed = new Map<string, FoundBy | undefined>([[service, undefined]]);
  for (const name of needed.keys()) {
    const id = store.services.findIndex((one) => `${one.namespace}/${one.name}` === name);
    const workloads = new Set(
      store.pods.filter((pod) => pod.services.includes(id)).map(({ workload }) => workload),
    );
    for (const { from, by, ...callee } of model.calls) {
      const called = `${callee.namespace}/${callee.service}`;
      if (workloads.has(from) && !needed.has(called)) needed.set(called, by);
    }
  }
  return [...needed].flatMap(([name, by]) => {
    const atUs = later.get(name);
    return atUs === undefined ? [] : [{ name, atUs, by }];
  });
}
