/** The rules that apply only to a scenario with `spec.clusters`. */
import type { Model } from "../../cluster/model/model.js";
import { isForeign, locationName } from "../../cluster/network/rules/locations.js";
import { formatProblem, type Problems } from "../../kube/read/problems.js";
import { clusterNames, clusterOfCentre } from "../../topology/topology.js";
import type { ScenarioSpec } from "../schema/scenario.js";
import { addProblem, type Place } from "../shape.js";
import type { ClusterSpec } from "./cluster-specs.js";

/** These fields can name what another cluster has, so only their check against all clusters counts. */
const SHARED_PATH =
  /^spec\.(applications|data|network|workload\.(traffic|defaultTraffic|calls|load|timings|initContainers))\b/;

/** `place` is the location of `spec`. */
export function checkSharedFields(spec: ScenarioSpec, place: Place, problems: Problems): void {
  const { clusters = [] } = spec;
  for (const [index, { controlPlane }] of clusters.entries()) {
    const path = ["clusters", index, "controlPlane"];
    if (controlPlane?.scheduler?.configuration !== undefined) {
      const message =
        "expected this under spec.controlPlane, because all clusters run the same scheduling policy";
      addProblem(place, [...path, "scheduler", "configuration"], { message }, problems);
    }
  }
  if (clusters.length < 2) return;
  const refused = [
    [spec.finishJobs === true, ["finishJobs"]],
    [spec.workload?.traces !== undefined, ["workload", "traces"]],
    [spec.network?.standby !== undefined, ["network", "standby"]],
  ] as const;
  for (const [isGiven, path] of refused)
    if (isGiven)
      addProblem(place, path, { message: "expected this only in a scenario with one cluster" }, problems);
}

/** `at` is the location of the cluster's entry. */
export function checkCluster(model: Model, { place }: ClusterSpec, at: Place, problems: Problems): void {
  if (model.cluster === undefined) return;
  const { topology, controlPlane } = model;
  const { etcd, apiServers, controllerManager, scheduler } = controlPlane;
  const ownerOf = (centre: number): string =>
    `${locationName(model, centre)} belongs to cluster ${clusterNames(topology)[clusterOfCentre(topology, centre)]}`;
  const location = [
    ...[...etcd.members, ...apiServers.instances].map(({ centre }) => centre),
    ...controllerManager.instances,
    ...scheduler.instances,
  ].find((one) => isForeign(model, one));
  if (location !== undefined) {
    const message = `expected the control plane in the cluster's own centres, but ${ownerOf(location)}; place it under clusters[].controlPlane`;
    addProblem(place, ["controlPlane"], { message }, problems);
  }
  if (controlPlane.mode === "ideal") {
    const message = "expected full, because an ideal control plane has neither users nor failures to share";
    addProblem(place, ["controlPlane", "mode"], { message, value: "ideal" }, problems);
  }
  const node = topology.nodes.find(({ centre }) => isForeign(model, centre));
  if (node !== undefined) {
    const message = `expected nodes only in the cluster's own centres, but ${node.name} is not: ${ownerOf(node.centre)}`;
    addProblem(at, [], { message }, problems);
  } else if (topology.nodes.length === 0)
    addProblem(
      at,
      ["centres"],
      { message: "expected a centre with a node pool, or Node objects in the cluster's manifests" },
      problems,
    );
}

/** Reports each problem of the clusters once. One that only some have in a shared part of the file names them. */
export function addClusterProblems(
  clusters: readonly { readonly name: string; readonly problems: Problems }[],
  problems: Problems,
): void {
  const texts = clusters.map((one) => new Set(one.problems.list().map(formatProblem)));
  const seen = new Set<string>();
  for (const problem of clusters.flatMap((one) => one.problems.list())) {
    const text = formatProblem(problem);
    if (SHARED_PATH.test(problem.path) || seen.has(text)) continue;
    seen.add(text);
    const names = clusters.filter((_, index) => texts[index]?.has(text)).map(({ name }) => name);
    const isClear = names.length === clusters.length || problem.path.startsWith("spec.clusters");
    problems.add(
      isClear ? problem : { ...problem, message: `in cluster ${names.join(" and ")}: ${problem.message}` },
    );
  }
  for (const assumption of clusters.flatMap((one) => one.problems.assumptions())) problems.assume(assumption);
}
