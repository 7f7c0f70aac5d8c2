import type { Model } from "../model/model.ts";
import { workloadsBehind } from "../requests/workload-replicas.ts";
import type { ClusterStore } from "../store/store.ts";

/** Returns the workloads behind each Service that users or other workloads call. */
export function backendsInUse({ traffic, discovery }: Model, store: ClusterStore): string[][] {
  const used = new Set(
    [...traffic, ...(discovery?.calls ?? [])].map((one) => `${one.namespace}/${one.service}`),
  );
  return store.services
    .filter(({ namespace, name }) => used.has(`${namespace}/${name}`))
    .map(({ id }) => workloadsBehind(store, id));
}

/** Returns the workloads, and all those that they call directly or through others. */
export function withCallees(model: Model, store: ClusterStore, workloads: readonly string[]): Set<string> {
  const found = new Set(workloads);
  // The loop also visits the entries that it adds.
  for (const workload of found) {
    for (const { from, namespace, service } of model.discovery?.calls ?? []) {
      if (from !== workload) continue;
      const callee = store.services.find((one) => one.namespace === namespace && one.name === service);
      for (const one of callee === undefined ? [] : workloadsBehind(store, callee.id)) found.add(one);
    }
  }
  return found;
}
