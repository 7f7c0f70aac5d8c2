/** Compiles `network.globalServices`, and checks that each cluster has what its pods call. */
import { isPlacedStore, qualifiedName, withNamespace } from "../../base/metrics/subject.ts";
import type { CallModel } from "../../cluster/discovery/rules/model.ts";
import type { ClusterModel } from "../../cluster/model/clusters.ts";
import type { NetworkModel } from "../../cluster/model/network.ts";
import { workloadsBehind } from "../../cluster/model/request-rates.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, addUnknown } from "../shape.ts";
import type { ObjectContext, ScenarioObjects } from "./objects.ts";

export function compileGlobalServices(
  { network }: ScenarioSpec,
  calls: readonly CallModel[],
  clusters: readonly ClusterModel[],
  loaded: ScenarioObjects,
  { place, problems }: ObjectContext,
): Pick<NetworkModel, "globalServices"> {
  const known = loaded.objects.flatMap(({ kind, metadata }) =>
    kind === "Service" ? `${metadata.namespace}/${metadata.name}` : [],
  );
  const globalServices = network?.globalServices?.map((value, index) => {
    const unknown = { what: "a Service in the manifests", value, known };
    if (loaded.complete && !known.includes(withNamespace(value)))
      addUnknown(place, ["network", "globalServices", index], unknown, problems);
    return withNamespace(value);
  });
  const subjects = clusters.map(({ model }) => new Set(model.objects.map(subjectOf)));
  for (const [index, call] of calls.entries()) {
    const value = `${call.namespace}/${call.service}`;
    if (globalServices?.includes(value)) continue;
    const callees = workloadsBehind(call, loaded);
    const hasCallee = (own: ReadonlySet<string>): boolean =>
      own.has(`service/${value}`) && (callees.every(isPlacedStore) || callees.some((one) => own.has(one)));
    const lacking = subjects.flatMap((own, nth) =>
      own.has(call.from) && !hasCallee(own) ? (clusters[nth]?.name ?? []) : [],
    );
    if (lacking.length === 0) continue;
    const message = `the calls of ${qualifiedName(call.from)} fail in cluster ${lacking.join(" and ")}, where this Service does not run; list it in network.globalServices to reach it in another cluster`;
    addProblem(
      place,
      ["workload", "calls", index, "to"],
      { message, value, warning: "failingRequests" },
      problems,
    );
  }
  return globalServices === undefined ? {} : { globalServices };
}
