/**
 * Derives from `spec.clusters` an ordinary `spec` for each cluster, which the compiler then reads like that of a scenario
 * with one cluster. Its errors point to the line from which each value came.
 */
import { isMapping, valueAt } from "../../base/units/plain-data.ts";
import type { Problems } from "../../kube/read/problems.ts";
import type { YamlDocument, YamlPath } from "../../kube/read/yaml-document.ts";
import type { ClusterInput } from "../schema/clusters.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import { clusterOfStep } from "./actor-clusters.ts";

export interface ClusterSpec {
  readonly input: ClusterInput;
  readonly spec: ScenarioSpec;
  /** The location of `spec`, in a document that leads to the cluster's own fields where it has them. */
  readonly place: Place & { readonly document: YamlDocument };
}

const OWN_LISTS = ["manifests", "objects", "overrides", "placement", "arrivals", "rollouts"] as const;

/** Returns the index of each centre's cluster, or undefined if there are errors. */
export function assignCentres(spec: ScenarioSpec, place: Place, problems: Problems): number[] | undefined {
  const { clusters = [], topology: { sites = [] } = {} } = spec;
  const before = problems.errorCount;
  if (sites.length === 0) {
    addProblem(
      place,
      ["clusters"],
      { message: "expected topology.sites, whose centres the clusters name" },
      problems,
    );
    return undefined;
  }
  const centres = sites.flatMap((site) => site.centres.map(({ name }) => ({ name, site: site.name })));
  const owners = centres.map(() => -1);
  for (const [index, cluster] of clusters.entries()) {
    const at = placeBelow(place, "clusters", index);
    if (clusters.findIndex(({ name }) => name === cluster.name) < index)
      addProblem(
        at,
        ["name"],
        { message: "expected each cluster to have a unique name", value: cluster.name },
        problems,
      );
    for (const [nth, value] of cluster.centres.entries()) {
      const isCentre = centres.some(({ name }) => name === value);
      const named = [...centres.entries()].filter(([, { name, site }]) => (isCentre ? name : site) === value);
      const known = [...centres, ...sites].map(({ name }) => name);
      if (named.length === 0)
        addUnknown(at, ["centres", nth], { what: "a centre or a site", value, known }, problems);
      for (const [id, { name }] of named) {
        const owner = clusters[owners[id] ?? -1]?.name;
        const message = `expected each centre in one cluster, but ${name} is already in ${owner}`;
        if (owner === undefined) owners[id] = index;
        else addProblem(at, ["centres", nth], { message, value }, problems);
      }
    }
  }
  for (const [index, { name: value }] of clusters.entries()) {
    // Steps and entry points accept all three kinds of names, and look for a centre or a site first.
    const isCentre = centres.some(({ name }) => name === value);
    const isNamed = centres.map(({ name, site }) => (isCentre ? name : site) === value);
    const isAssigned = !owners.includes(-1);
    if (
      isAssigned &&
      clusters.length > 1 &&
      isNamed.includes(true) &&
      isNamed.some((named, id) => named !== (owners[id] === index))
    ) {
      const message = `expected a name that no ${isCentre ? "centre" : "site"} has, unless that is the whole cluster`;
      addProblem(place, ["clusters", index, "name"], { message, value }, problems);
    }
  }
  const unassigned = centres.filter((_, id) => owners[id] === -1).map(({ name }) => name);
  if (unassigned.length > 0 && problems.errorCount === before) {
    const message = `expected every centre in a cluster, but none has ${unassigned.join(", ")}`;
    addProblem(place, ["clusters"], { message }, problems);
  }
  return problems.errorCount === before ? owners : undefined;
}

/** `owners` is the result of {@link assignCentres}. */
export function clusterSpecs(
  spec: ScenarioSpec,
  owners: readonly number[],
  document: YamlDocument,
): ClusterSpec[] {
  const { clusters = [], ...shared } = spec;
  const names = spec.topology?.sites?.flatMap(({ centres }) => centres.map(({ name }) => name)) ?? [];
  return clusters.map((input, index) => {
    const own = names.filter((_, id) => owners[id] === index);
    const inherited = hasOwnObjects(input) ? {} : (spec.workload ?? {});
    const lists = OWN_LISTS.map((key) => [
      key,
      [...(inherited[key] ?? []), ...(input.workload?.[key] ?? [])],
    ]);
    const joining = [...(spec.topology?.joining ?? []).entries()].filter(([, { centre, like }]) => {
      const home =
        centre ??
        names
          .filter((name) => like.startsWith(`${name}-`))
          .sort()
          .at(-1);
      return home === undefined ? index === 0 : own.includes(home) || (index === 0 && !names.includes(home));
    });
    const writtenAt = (path: YamlPath): YamlPath => {
      const [root, section, key, nth, ...rest] = path;
      if (root !== "spec") return path;
      const inCluster = ["spec", "clusters", index];
      if (section === "topology" && key === "joining" && typeof nth === "number")
        return [root, section, key, joining[nth]?.[0] ?? nth, ...rest];
      const list = OWN_LISTS.find((one) => section === "workload" && one === key);
      const first = list && (inherited[list]?.length ?? 0);
      if (list !== undefined && first !== undefined && typeof nth === "number")
        return nth < first ? path : [...inCluster, "workload", list, nth - first, ...rest];
      const isOwn = section !== "workload" && valueAt(input, path.slice(1, 4)) !== undefined;
      return isOwn ? [...inCluster, ...path.slice(1)] : path;
    };
    const positionOf = (path: YamlPath) => document.positionOf(writtenAt(path));
    return {
      input,
      place: { document: { ...document, positionOf }, at: ["spec"], writtenAt },
      spec: {
        ...shared,
        topology: { ...withPoolsIn(own, spec), joining: joining.map(([, one]) => one) },
        workload: { ...spec.workload, ...Object.fromEntries(lists) },
        controlPlane: withSettings(spec.controlPlane, input.controlPlane),
        autoscaling: withSettings(spec.autoscaling, input.autoscaling),
        // The first cluster pays for the external services, so that the total has them once.
        external: spec.external?.map((one) => (index === 0 ? one : { ...one, price: undefined })),
        provider: input.provider ?? spec.provider,
        ...(clusters.length > 1 && { failures: [], actors: withStepsOf(input.name, spec) }),
      },
    };
  });
}

export function hasOwnObjects({ workload }: ClusterInput): boolean {
  return (workload?.manifests ?? workload?.objects) !== undefined;
}

function withPoolsIn(own: readonly string[], { topology }: ScenarioSpec): ScenarioSpec["topology"] {
  const sites = topology?.sites?.map((site) => ({
    ...site,
    centres: site.centres.map((centre) =>
      own.includes(centre.name) ? centre : { ...centre, nodePools: [] },
    ),
  }));
  return { ...topology, sites };
}

/** Some steps need spare nodes in their cluster. The others become waits, so that every step keeps its index. */
function withStepsOf(cluster: string, { actors }: ScenarioSpec): ScenarioSpec["actors"] {
  return actors?.map((actor) => ({
    ...actor,
    do: actor.do.map((step) => (clusterOfStep(step, actor) === cluster ? step : { wait: "1s" })),
  }));
}

/** The settings of a component, such as `etcd`, are replaced one by one. `apiServers` is one value. */
function withSettings<Settings extends object>(
  shared: Settings | undefined,
  own: Settings | undefined,
): Settings | undefined {
  if (shared === undefined || own === undefined) return own ?? shared;
  const merged = Object.entries(own).map(([key, value]: [string, unknown]) => {
    const inherited = valueAt(shared, [key]);
    return [
      key,
      key !== "apiServers" && isMapping(value) && isMapping(inherited) ? { ...inherited, ...value } : value,
    ];
  });
  return { ...shared, ...Object.fromEntries(merged) };
}
