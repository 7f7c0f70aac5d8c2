/**
 * Applies `exact`, `updated`, `primaryOn` and `synchronousOn` of `workload.placement` to the finished model, because one entry can
 * name the nodes of several clusters.
 */
import { type ApplicationModel, namesReplicas } from "../../cluster/applications/rules/model.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { podSpecOf, subjectOf, workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import { fullReference } from "../scalars.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import type { WorkloadInput } from "../schema/workload.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import { mergedTopology } from "./merge-clusters.ts";
import type { ObjectContext } from "./objects.ts";

type Entry = NonNullable<WorkloadInput["placement"]>[number] & { readonly at: Place };

export function withExactPlacement(
  model: Model,
  spec: ScenarioSpec,
  { place, problems }: Pick<ObjectContext, "place" | "problems">,
): Model {
  const entries = [spec, ...(spec.clusters ?? [])].flatMap(({ workload }, index) => {
    const owner = index === 0 ? place : placeBelow(place, "clusters", index - 1);
    const own = (workload?.placement ?? [])
      .map((one, nth) => ({
        ...one,
        of: fullReference(one.of),
        at: placeBelow(owner, "workload", "placement", nth),
      }))
      .filter(
        ({ exact, updated, primaryOn, synchronousOn }) => exact || updated || primaryOn || synchronousOn,
      );
    for (const entry of own) {
      checkNames(entry, own, model.clusters?.[index - 1]?.model ?? model, problems);
      checkRoles(entry, model, problems);
    }
    return own;
  });
  if (entries.length === 0) return model;
  const clusters = model.clusters?.map((one) => ({ ...one, model: withNodes(one.model, entries) }));
  const applications = model.applications?.map((one) => withRoles(one, entries, model));
  return {
    ...(clusters ? { ...model, clusters, topology: mergedTopology(clusters) } : withNodes(model, entries)),
    ...(applications && { applications }),
  };
}

function withNodes(model: Model, entries: readonly Entry[]): Model {
  const ids = new Map(model.topology.nodes.map(({ name, id }) => [name, id]));
  const exactPlacement = new Map<string, number[]>();
  for (const { of, exact, nodes = [] } of entries) {
    const own = nodes.flatMap((name) => ids.get(name) ?? []);
    if (exact && own.length > 0) exactPlacement.set(of, own);
  }
  const updatedDaemonSets = entries.flatMap(({ of, updated }) => (updated ? of : []));
  const aged = updatedDaemonSets.length > 0 ? { ...model, updatedDaemonSets } : model;
  if (exactPlacement.size === 0) return aged;
  return { ...withLaunched(aged, new Set([...exactPlacement.values()].flat())), exactPlacement };
}

/** The named nodes that an autoscaler would have to launch exist from the start. */
function withLaunched(model: Model, named: ReadonlySet<number>): Model {
  const { autoscaling, topology } = model;
  if (autoscaling?.nodes === undefined) return model;
  const isLaunched = (id: number): boolean => named.has(id) && topology.nodes[id]?.joinsAtUs === Infinity;
  const groups = autoscaling.nodes.groups.map((group) => {
    const first = group.nodes.filter((id, index) => index < group.count || isLaunched(id));
    return { ...group, count: first.length, nodes: [...new Set([...first, ...group.nodes])] };
  });
  const launched = new Set(groups.flatMap((group) => group.nodes.filter(isLaunched)));
  const nodes = topology.nodes.map((node) => {
    const { joinsAtUs: _, ...joined } = node;
    return launched.has(node.id) ? joined : node;
  });
  return {
    ...model,
    topology: { ...topology, nodes },
    autoscaling: { ...autoscaling, nodes: { ...autoscaling.nodes, groups } },
  };
}

function withRoles(application: ApplicationModel, entries: readonly Entry[], model: Model): ApplicationModel {
  const own = entries.filter(({ of }) => of === application.name);
  const primaryOn = own.flatMap((one) => one.primaryOn ?? []);
  const synchronousOn = own.flatMap((one) => one.synchronousOn ?? []);
  if (primaryOn.length + synchronousOn.length === 0) return application;
  const instances = application.instances?.map((one) => ({
    ...one,
    primaryOn: inCluster(primaryOn, model, one.cluster),
  }));
  return { ...application, primaryOn, synchronousOn, ...(instances && { instances }) };
}

function inCluster(nodes: readonly string[], model: Model, cluster: number): string[] {
  const { topology } = model.clusters?.[cluster]?.model ?? model;
  return nodes.filter((node) => topology.nodes.some(({ name }) => name === node));
}

function checkNames(
  entry: Entry,
  all: readonly Entry[],
  { objects, topology }: Model,
  problems: Problems,
): void {
  const { of, at, exact } = entry;
  const workloads = objects.filter((object) => podSpecOf(object) !== undefined).map(subjectOf);
  if (exact && !workloads.includes(of))
    addUnknown(at, ["of"], { what: "a workload in the manifests", value: of, known: workloads }, problems);
  if (exact && workloadKindOfSubject(of)?.size === "nodes")
    addProblem(
      at,
      ["of"],
      { message: "expected a workload whose pods are not tied to nodes", value: of },
      problems,
    );
  const daemonSets = workloads.filter((workload) => workloadKindOfSubject(workload)?.size === "nodes");
  if (entry.updated && !daemonSets.includes(of))
    addUnknown(at, ["of"], { what: "a DaemonSet in the manifests", value: of, known: daemonSets }, problems);
  if (all.find((one) => one.of === of) !== entry)
    addProblem(at, ["of"], { message: "expected only one entry for each workload", value: of }, problems);
  const known = topology.nodes.map(({ name }) => name);
  for (const key of [...(exact ? (["nodes"] as const) : []), "primaryOn", "synchronousOn"] as const)
    for (const [nth, value] of (entry[key] ?? []).entries())
      if (!known.includes(value)) addUnknown(at, [key, nth], { what: "a node", value, known }, problems);
}

function checkRoles({ of, at, primaryOn, synchronousOn }: Entry, model: Model, problems: Problems): void {
  if (primaryOn === undefined && synchronousOn === undefined) return;
  const led = (model.applications ?? []).filter(({ serves }) => serves !== "quorum");
  const application = led.find(({ name }) => name === of);
  if (application === undefined) {
    const known = led.map(({ name }) => name);
    addUnknown(at, ["of"], { what: "an application that has a primary", value: of, known }, problems);
    return;
  }
  const { replication, acrossClusters, instances } = application;
  if (synchronousOn && (replication.confirmations === 0 || !namesReplicas(application, replication))) {
    const message = `expected no synchronousOn, because the primary of ${of} does not choose synchronous standbys`;
    addProblem(at, ["synchronousOn"], { message }, problems);
  }
  for (const [cluster, { name }] of (model.clusters ?? [model]).entries()) {
    const instance = instances ? instances.find((one) => one.cluster === cluster) : application;
    const hasPrimary = instance !== undefined && (acrossClusters?.primary ?? cluster) === cluster;
    const wanted = hasPrimary ? (instance.shards?.pods.length ?? 1) : 0;
    const { length } = inCluster(primaryOn ?? [], model, cluster);
    if (length === 0 || length === wanted) continue;
    const where = model.clusters ? ` in cluster ${name}` : "";
    const message = `expected as many nodes as ${of} has primaries${where} (${wanted}), found ${length}`;
    addProblem(at, ["primaryOn"], { message }, problems);
  }
}
