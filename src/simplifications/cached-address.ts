import { nameText } from "../base/words.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import { lastingCacheOf } from "../scenario/evidence/address-caches.ts";
import type { CompiledInput } from "../scenario/evidence/compiled-input.ts";
import { nameOf } from "../scenario/evidence/service-graph.ts";
import type { Simplification } from "./shared/definition.ts";
import { callsTo, type Dependency, fromDependencies } from "./shared/dependencies.ts";
import { REQUESTS } from "./shared/metrics.ts";

export const SIMPLIFICATION: Simplification<Dependency> = {
  name: "cachedAddress",
  rank: 270,
  help: {
    description:
      "Callers look up a headless Service again, even nginx without a `resolver` and a JVM that caches for ever.",
    when: "Its pods were all replaced, or one was lost with its node.",
  },
  metrics: REQUESTS,
  ...fromDependencies(cachedAddresses),
};

/** The name of a headless Service resolves to its pods, whose successors have other addresses. */
function cachedAddresses({ model, graph, configuration }: CompiledInput): Dependency[] {
  return [...graph.backends]
    .filter(([service]) => service.headless)
    .flatMap(([service, pods]) => {
      const callers = callsTo(service, model).map(({ from }) => from);
      const workloads = pods.map(subjectOf);
      return graph.running
        .filter((workload) => callers.includes(subjectOf(workload)))
        .flatMap((caller): Dependency[] => {
          const source = lastingCacheOf(caller, configuration);
          if (source === undefined) return [];
          const of = subjectOf(caller);
          const text = `${nameText(of)} learns the new addresses of the headless Service ${nameOf(service)}, despite ${source}`;
          return (["somePod", "everyPod"] as const).map((kind) => ({
            id: `${of} ${subjectOf(service)}`,
            users: [of],
            needs: { kind, workloads },
            text,
          }));
        });
    });
}
