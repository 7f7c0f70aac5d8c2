import { subjectOf } from "../kube/rules/workload-kinds.ts";
import { servicesWithoutEndpoints } from "../scenario/compile/unreachable-ports.ts";
import type { CompiledInput } from "../scenario/evidence/compiled-input.ts";
import { nameOf } from "../scenario/evidence/service-graph.ts";
import type { Simplification } from "./shared/definition.ts";
import { type Dependency, fromDependencies } from "./shared/dependencies.ts";
import { REQUESTS } from "./shared/metrics.ts";

export const SIMPLIFICATION: Simplification<Dependency> = {
  name: "wrongPort",
  rank: 280,
  help: {
    description: "A Service reaches its pods whatever its ports are.",
    when: "No container declares any of its named target ports.",
    fact: {
      text: "No container declares any named `targetPort` of a Service.",
      overriddenBy: [],
    },
  },
  metrics: REQUESTS,
  warnings: { noReachablePort: { about: "No port of a Service leads to a container." } },
  ...fromDependencies(wrongPorts),
};

function wrongPorts({ objects, graph }: CompiledInput): Dependency[] {
  return [...servicesWithoutEndpoints(objects)].flatMap(([service, port]): Dependency[] => {
    const workloads = graph.backends.get(service) ?? [];
    if (service.unreachablePort !== undefined || workloads.length === 0) return [];
    const text = `Service ${nameOf(service)} has endpoints, although no container declares its targetPort "${port}"`;
    return [{ id: subjectOf(service), users: workloads.map(subjectOf), needs: { kind: "absent" }, text }];
  });
}
