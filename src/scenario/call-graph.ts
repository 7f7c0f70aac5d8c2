/** Checks the graph of `workload.calls`: its cycles, and the workloads that requests reach along it. */
import { listText, nameText } from "../base/words.ts";
import { RETURN_RATIO_MAX, returnRatios } from "../cluster/discovery/rules/call-cycles.ts";
import type { CallModel, DiscoveryModel } from "../cluster/discovery/rules/model.ts";
import type { Model } from "../cluster/model/model.ts";
import type { TrafficModel } from "../cluster/model/network.ts";
import { workloadsBehind } from "../cluster/model/request-rates.ts";
import { Problems } from "../kube/read/problems.ts";
import { calledWebhooks } from "../kube/rules/pod-webhooks.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import { addAssumption, KEY } from "./assumptions.ts";
import { type ScenarioObjects, workloadsNamed } from "./compile/objects.ts";
import type { ScenarioSpec } from "./schema/scenario.ts";
import type { WorkloadInput } from "./schema/workload.ts";
import { addProblem, type Place, placeBelow } from "./shape.ts";

/** Returns whether the calls form a cycle, and reports the first one that too many requests keep going round. */
export function checkCycles(
  calls: readonly CallModel[],
  loaded: ScenarioObjects,
  place: Place,
  problems: Problems,
): boolean {
  const edges = calls.flatMap((call) =>
    workloadsBehind(call, loaded).map((to) => ({
      from: call.from,
      to,
      calls: call.fraction * (call.times ?? 1) * (1 + call.retries),
    })),
  );
  // The last workload of a cycle gets its ratio, and the message should point at the first call.
  const callers = [...new Set(calls.map(({ from }) => from))].reverse();
  for (const [workload, ratio] of returnRatios(callers, edges)) {
    if (ratio <= RETURN_RATIO_MAX + 1e-9) continue;
    const percent = (value: number): string => `${Math.round(100 * value)} %`;
    const message = `these calls form a cycle in which ${percent(ratio)} of the requests to ${workload} come back to it, counting retries: expected at most ${percent(RETURN_RATIO_MAX)}, so lower the \`fraction\` of one call`;
    addProblem(place, [calls.findIndex(({ from }) => from === workload)], { message }, problems);
    return true;
  }
  // A call with a fraction of 0 is never made, but the simulation still follows it.
  const links = edges.map((edge) => ({ ...edge, calls: 1 }));
  return [...returnRatios(callers, links).values()].some((ratio) => ratio > 0);
}

/** Warns about each entry of `workload.load` with a request cost whose workloads get no requests. `place` is that of `spec`. */
export function warnOfUnreachedCosts(
  { load = [] }: WorkloadInput,
  traffic: readonly TrafficModel[],
  discovery: DiscoveryModel | undefined,
  loaded: ScenarioObjects,
  place: Place,
  problems: Problems,
): void {
  if (load.length === 0 || problems.errorCount > 0) return;
  const reached = reachedFrom(
    traffic.flatMap((users) => workloadsBehind(users, loaded)),
    discovery,
    loaded,
  );
  for (const [index, { of, cpu }] of load.entries()) {
    if (cpu === undefined || of === undefined) continue;
    const at = placeBelow(place, "workload", "load", index);
    if (workloadsNamed(of, loaded, at, new Problems()).some((one) => reached.has(subjectOf(one)))) continue;
    const message = "no traffic and no call reaches this workload, so its pods stay idle";
    addProblem(at, ["of"], { message, value: of, warning: "noEffect" }, problems);
  }
}

/** Reports the calls that no request makes, and what is left out of those of an ingress controller. `place` is that of `spec`. */
export function noteUnusedCalls(
  { workload: { calls = [] } = {}, objectives = [] }: ScenarioSpec,
  model: Pick<Model, "objects" | "traffic" | "network" | "discovery" | "mesh">,
  place: Place,
  problems: Problems,
): void {
  const { objects, traffic, network, discovery, mesh } = model;
  if (calls.length === 0 || discovery === undefined || problems.errorCount > 0) return;
  const controllers = (network.entryPoints ?? [])
    .filter((one) => one.kind === "ingress")
    .filter(({ bypassedBy }) =>
      traffic.some((one) => !one.inCluster && !bypassedBy?.includes(`${one.namespace}/${one.service}`)),
    )
    .flatMap((one) => workloadsBehind(one, model));
  const requested = [
    ...traffic,
    ...discovery.calls.filter(({ probes }) => probes !== undefined),
    ...calledWebhooks(objects).map(({ service }) => ({
      namespace: service.namespace,
      service: service.name,
    })),
    ...(network.entryPoints ?? []).flatMap((one) => {
      const [namespace, service] = (one.kind === "dns" && one.checkedService?.split("/")) || [];
      return namespace && service ? { namespace, service } : [];
    }),
  ].flatMap((one) => workloadsBehind(one, model));
  const routed =
    mesh?.routes.flatMap(({ destinations }) => destinations.flatMap((one) => one.workloads)) ?? [];
  const reached = reachedFrom([...controllers, ...requested, ...routed], discovery, model);
  const unused = calls.filter(({ from, probes = [] }) => !reached.has(from) && probes.length === 0);
  const callers = listText([...new Set(unused.map(({ from }) => nameText(from)))]);
  for (const [index, call] of calls.entries()) {
    const at = ["workload", "calls", index];
    if (controllers.includes(call.from))
      addAssumption(
        place,
        at,
        `the ingress controller's calls to ${call.to} take no time and cause no load`,
        problems,
        KEY,
      );
    if (!unused.includes(call)) continue;
    if (objectives.some(({ of }) => of === call.from)) {
      const message = `no traffic and no call reaches ${nameText(call.from)}, so its call to ${call.to} has no effect`;
      addProblem(place, at, { message, warning: "unreachedCall" }, problems);
    } else if (traffic.length > 0)
      addAssumption(
        place,
        at,
        `the calls of ${callers} have no effect, because no request leads to them`,
        problems,
      );
  }
}

/** Returns the workloads, and all that their calls and DNS lookups reach. */
function reachedFrom(
  workloads: readonly string[],
  discovery: DiscoveryModel | undefined,
  loaded: Pick<Model, "objects">,
): Set<string> {
  const reached = new Set(workloads);
  const server = discovery?.dns.nodeLocal === false ? discovery.dns.server : undefined;
  for (const workload of reached) {
    for (const call of discovery?.calls.filter(({ from }) => from === workload) ?? []) {
      const services = call.by === "dns" && server !== undefined ? [call, server] : [call];
      for (const next of services.flatMap((one) => workloadsBehind(one, loaded))) reached.add(next);
    }
  }
  return reached;
}
