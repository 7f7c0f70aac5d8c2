/** Determines the Kubernetes version of a scenario. */
import type { Node } from "../../kube/api/nodes.ts";
import {
  clusterVersionOf,
  DEFAULT_KUBERNETES_VERSION,
  type KubernetesVersion,
  parseKubernetesVersion,
} from "../../kube/api/version.ts";
import type { Problems } from "../../kube/read/problems.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, type Place } from "../shape.ts";

export function versionOf(
  { kubernetesVersion }: ScenarioSpec,
  overrides: { readonly kubernetesVersion?: KubernetesVersion },
): KubernetesVersion {
  return (
    overrides.kubernetesVersion ??
    parseKubernetesVersion(String(kubernetesVersion)) ??
    DEFAULT_KUBERNETES_VERSION
  );
}

/** Warns if the scenario names no version and therefore gets older rules than its nodes run. */
export function checkNodeVersions(
  spec: ScenarioSpec,
  nodes: readonly Node[],
  place: Place,
  problems: Problems,
): void {
  const cluster = spec.kubernetesVersion === undefined ? clusterVersionOf(nodes) : undefined;
  if (cluster === undefined || cluster.modelled === DEFAULT_KUBERNETES_VERSION) return;
  const message = `the Nodes run Kubernetes ${cluster.release}, but a scenario without a version is scheduled as in ${DEFAULT_KUBERNETES_VERSION}; set kubernetesVersion: "${cluster.modelled}"`;
  addProblem(place, [], { message, warning: "schedulerDetail" }, problems);
}
