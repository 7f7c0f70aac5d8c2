/** The calls between workloads. Only names and positions are written, because a value may hold a credential. */
import { counted } from "../../../base/text-table.ts";
import type { PodConfiguration, Setting } from "../../../kube/read/pod-configuration.ts";
import { subjectOf } from "../../../kube/rules/workload-kinds.ts";
import { firstNames } from "../../applications/unrecognised.ts";
import {
  type InferredCall,
  type InferredCalls,
  inferCalls,
  withEntries,
} from "../../evidence/infer-calls.ts";
import { nameOf, type ServiceGraph, serviceGraph } from "../../evidence/service-graph.ts";
import { findExternal } from "../dependencies/external.ts";
import {
  missingSources,
  servicesWithoutPods,
  uncalledServices,
  unknownStores,
  workloadsWithoutService,
} from "../dependencies/gaps.ts";
import type { ClusterFacts } from "../facts.ts";
import { type Contribution, combined, type Guess } from "../part.ts";
import { externalEntries } from "./external.ts";

const FIELD = "workload.calls";

/** For `check`, whose findings must follow from the manifests. */
export function dependenciesPart(facts: ClusterFacts): Contribution {
  return dependencies(facts, () => []);
}

export function dependenciesWithExternalPart(facts: ClusterFacts): Contribution {
  return dependencies(facts, findExternal);
}

function dependencies(facts: ClusterFacts, find: typeof findExternal): Contribution {
  const { objects, configuration, applications, table = [] } = facts;
  if (configuration === undefined) return {};
  const graph = serviceGraph(objects, configuration, applications);
  const inferred = inferCalls(graph);
  const external = find(graph, configuration);
  const outward = external.flatMap(({ name, service = `default/${name}`, calls }) =>
    calls.map((call) => ({ ...call, to: service })),
  );
  const calls = [...inferred.calls, ...outward];
  const inTable = table.flatMap((row) => [row.key, ...row.calls.map(({ to }) => to)]);
  const unknown = assumedAbsent(
    graph,
    inferred,
    configuration,
    inTable,
    outward.map(({ setting }) => setting),
  );
  const entries = externalEntries(external, facts.zones);
  if (calls.length === 0) return combined([entries, { assumptions: unknown }]);
  const items = withEntries(inferred.calls, graph).map(({ entry }) => entry);
  items.push(...outward.map(({ from, to }) => ({ from: subjectOf(from), to })));
  const needed = `requests fail without the Services that their pods are configured with, in ${counted(calls.length, "inferred call")}`;
  const own: Contribution = {
    spec: { workload: { calls: items } },
    comments: {
      "workload.calls":
        "inferred; delete a call, or lower its `fraction`, if requests do not need it; list the `probes` that make it too",
      ...Object.fromEntries(calls.map((call, index) => [`workload.calls[${index}]`, sourceOf(call)])),
    },
    assumptions: [{ text: needed, field: FIELD }, ...unknown],
  };
  return combined([entries, own]);
}

/** Returns an assumption for each kind of dependency that may exist, but is not simulated. */
function assumedAbsent(
  graph: ServiceGraph,
  inferred: InferredCalls,
  configuration: PodConfiguration,
  withKnownCallers: readonly string[],
  described: readonly Setting[],
): Guess[] {
  const { leftOut } = inferred;
  const stated = (
    names: readonly string[],
    field: NonNullable<Guess["field"]>,
    sentence: (list: string) => string,
  ) => (names.length === 0 ? [] : [{ text: sentence(firstNames([...new Set(names)])), field }]);
  return [
    ...stated(
      leftOut.map(({ to }) => nameOf(to)),
      FIELD,
      (list) =>
        `no request depends on ${counted(leftOut.length, "optional, uncertain or cyclic call")} to ${list}`,
    ),
    ...stated(
      uncalledServices(graph, inferred)
        .map(nameOf)
        .filter((name) => !withKnownCallers.includes(name)),
      FIELD,
      (list) =>
        `no other Service calls ${list} (the manifests show no such call, but an address can be built into an image)`,
    ),
    ...stated(
      unknownStores(graph, configuration, described),
      FIELD,
      (list) => `data stores that the manifests do not show never fail: ${list}`,
    ),
    ...stated(
      missingSources(graph, configuration),
      FIELD,
      (list) => `configuration that is not in the input adds no calls: ${list}`,
    ),
    ...stated(
      servicesWithoutPods(graph).map(nameOf),
      "workload.defaultTraffic",
      (list) => `no request needs the Services that select no pods: ${list}`,
    ),
    ...stated(
      workloadsWithoutService(graph).map(nameOf),
      "workload.defaultTraffic",
      (list) => `no request needs the workloads without a Service: ${list}`,
    ),
  ];
}

function sourceOf({ setting: { name, field }, lineIndex }: Omit<InferredCall, "to">): string {
  const file = field.file === "-" ? "standard input" : field.file;
  return `${name}${lineIndex === 0 ? "" : `, line ${lineIndex + 1}`} (${file}:${field.line()})`;
}
