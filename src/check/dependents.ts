/** Finds the Services that lose requests when another one is down: its callers, and those behind it if it is a proxy. */
import { listText, nameText } from "../base/words.ts";
import { exposures } from "../kube/rules/exposure.ts";
import { entryPointsPart } from "../scenario/init/parts/entry-points.ts";
import type { CheckedCluster } from "./cluster.ts";
import type { Grouping } from "./groups.ts";

const CLUSTER_DNS = "service/kube-system/kube-dns";

/** Lists the given Services, followed by all that depend on them, the nearest first. */
export type Dependents = (services: readonly string[]) => string[];
export function dependentFinder({ model, facts }: CheckedCluster, { backends }: Grouping): Dependents {
  const requested = new Set(model.traffic.map(({ namespace, service }) => `service/${namespace}/${service}`));
  const selections = [...backends].flatMap(([service, workloads]) =>
    requested.has(service) ? workloads.map((workload) => ({ service, workload })) : [],
  );
  const byWorkload = Map.groupBy(selections, ({ workload }) => workload);
  const servicesOf = (workload = ""): string[] =>
    byWorkload.get(workload)?.map(({ service }) => service) ?? [];
  const calls = (model.discovery?.calls ?? []).flatMap(({ from, namespace, service, by }) =>
    [`service/${namespace}/${service}`, ...(by === "dns" ? [CLUSTER_DNS] : [])].map((needed) => ({
      needed,
      dependents: servicesOf(from),
    })),
  );
  const routed = [...exposures(facts.objects)].flatMap(([name, { proxyRoutes }]) =>
    proxyRoutes.length > 0 ? `service/${name}` : [],
  );
  const proxies = (entryPointsPart(facts).spec?.network?.entryPoints ?? [])
    .flatMap(({ workload }) => servicesOf(workload))
    .map((needed) => ({ needed, dependents: routed }));
  const edges = Map.groupBy([...calls, ...proxies], ({ needed }) => needed);
  return (services) => {
    const reached = new Set(services);
    for (const service of reached) {
      for (const { dependents } of edges.get(service) ?? []) for (const one of dependents) reached.add(one);
    }
    return [...reached];
  };
}

/** Names the probes that fail while the Services are down. The text is empty, or starts with a space. */
export function callingProbesText({ model }: CheckedCluster, services: readonly string[]): string {
  const failing = (model.discovery?.calls ?? [])
    .filter(({ namespace, service }) => services.includes(`service/${namespace}/${service}`))
    .flatMap(({ from, probes = [] }) => probes.map((kind) => `the ${kind}Probe of ${nameText(from)}`));
  if (failing.length === 0) return "";
  const verbs = failing.length === 1 ? "calls it, and fails" : "call it, and fail";
  return ` Meanwhile ${listText(failing)} ${verbs} on every pod. Take that call out of the probe.`;
}
