/** Services that are made while the run goes on, and who has to wait for them. */

import type { Micros } from "../../base/units/time.js";
import type { DiscoveryModel, FoundBy } from "../discovery/rules/model.js";
import type { ClusterStore } from "../store/store.js";

interface LaterService {
  /** NAMESPACE/NAME */
  readonly name: string;
  readonly atUs: Micros;
  /** How it is found; undefined: users ask it themselves. */
  readonly by: FoundBy | undefined;
}

/** Those without which nobody who asks `service` (NAMESPACE/NAME) is answered, itself among them: its pods call them, or others who do. */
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
