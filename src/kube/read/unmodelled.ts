/**
 * Decides whether an object that Seatrial does not simulate may change the results, and says what happens instead.
 *
 * An unknown kind is assumed to matter, unless it is known to be harmless (harmless-kinds.ts). For example, a ServiceAccount
 * has no effect. A HelmRelease is a `source` of further manifests. An unknown custom resource is a `workload` if it has
 * `spec.replicas`, because its operator probably creates pods, and is otherwise a `feature`.
 */

import type { OmissionType } from "../../base/problem.ts";
import { groupOf, isCustomGroup } from "./api-groups.ts";
import type { Field } from "./field.ts";
import type { KnownProducts } from "./products.ts";
import { isMeshGroup, MESH_OBJECT_EFFECT } from "./unmodelled-meshes.ts";
import { multiClusterEffect } from "./unmodelled-multi-cluster.ts";

const NODE_GROUPS =
  "its nodes exist only as far as spec.topology lists them (seatrial init writes them there)";

/** The kinds that stand for other manifests, by API group. */
const SOURCES: Readonly<Record<string, readonly string[]>> = {
  "argoproj.io": ["Application", "ApplicationSet"],
  "helm.toolkit.fluxcd.io": ["HelmRelease"],
  "helm.fluxcd.io": ["HelmRelease"],
  "kustomize.toolkit.fluxcd.io": ["Kustomization"],
  "fluxcd.controlplane.io": ["ResourceSet", "FluxInstance"],
  "helm.cattle.io": ["HelmChart"],
  "fleet.cattle.io": ["GitRepo", "Bundle"],
  "helm.crossplane.io": ["Release"],
  "kappctrl.k14s.io": ["App"],
  "operators.coreos.com": ["Subscription", "ClusterServiceVersion"],
  "template.openshift.io": ["Template"],
};

/**
 * The kinds that are not simulated although they would change the results, by API group. Each has a
 * description of what happens instead, for its warning. A function returns none for an object that changes nothing.
 */
const EFFECTS: Readonly<
  Record<string, Readonly<Record<string, string | ((object: Field) => string | undefined)>>>
> = {
  batch: {
    CronJob: "it creates no Jobs unless the annotation seatrial.dev/duration sets how long they run",
  },
  "autoscaling.k8s.io": { VerticalPodAutoscaler: verticalEffect },
  "scheduling.volcano.sh": { Queue: "its share and capability keep no pod waiting, and reclaim nothing" },
  "flowcontrol.apiserver.k8s.io": {
    FlowSchema: flowControlEffect,
    PriorityLevelConfiguration: flowControlEffect,
  },
  "elbv2.k8s.aws": { IngressClassParams: targetTypeEffect },
  "eks.amazonaws.com": { IngressClassParams: targetTypeEffect },
  "eksctl.io": { ClusterConfig: eksctlEffect },
  "cluster.x-k8s.io": { MachineDeployment: NODE_GROUPS },
  // These stand for what a copy in a results folder lacks.
  "seatrial.dev": {
    MissingSource:
      "it stands for a part of a chart or an overlay that is missing, such as a remote chart or base",
    MissingSettings:
      "it stands for variables or files that this copy lacks, and that change the simulation, so use your own scenario",
  },
};

function eksctlEffect(config: Field): string | undefined {
  const keys = ["nodeGroups", "managedNodeGroups", "fargateProfiles", "autoModeConfig", "karpenter"];
  return keys.some((key) => config.at(key).present) ? NODE_GROUPS : undefined;
}

function verticalEffect(autoscaler: Field): string | undefined {
  const mode = String(autoscaler.in("spec", "updatePolicy", "updateMode").value);
  // YAML 1.1 reads an unquoted Off as false.
  if (mode === "Off" || mode === "false") return undefined;
  return `requests keep the values in the manifests${mode === "Initial" ? "" : ", and its updater evicts no pods"}`;
}

/** The API server puts this annotation on the objects of its own default configuration. */
function flowControlEffect(object: Field): string | undefined {
  const isBuiltIn =
    object.in("metadata", "annotations", "apf.kubernetes.io/autoupdate-spec").value === "true";
  return isBuiltIn ? undefined : "the API servers neither queue nor reject requests under load";
}

function targetTypeEffect(parameters: Field): string | undefined {
  if (!parameters.in("spec", "targetType").present) return undefined;
  return "its targetType applies only where a TargetGroupBinding or an annotation repeats it";
}

interface Effect {
  readonly type: OmissionType;
  /** What happens instead. */
  readonly text: string;
}

/** Returns undefined if the results are the same without the object. */
export function effectOf(object: Field, kind: string, products: KnownProducts): Effect | undefined {
  const group = groupOf(object.at("apiVersion").value);
  const known = products.customKind(group, kind)?.effectOf ?? EFFECTS[group]?.[kind];
  if (known !== undefined) {
    const text = typeof known === "string" ? known : known(object);
    return text === undefined ? undefined : { type: "feature", text };
  }
  if (Object.hasOwn(SOURCES, group) && SOURCES[group]?.includes(kind))
    return {
      type: "source",
      text: "the workloads that it installs are missing unless you add their manifests",
    };
  if (products.isHarmless(group, kind)) return undefined;
  if (isMeshGroup(group, products.meshes)) return { type: "feature", text: MESH_OBJECT_EFFECT };
  const effect = unknownEffect(object, group);
  return { type: effect.type, text: multiClusterEffect(group) ?? effect.text };
}

/** How many levels below `spec` are searched for the keys that describe pods. */
const POD_KEYS_DEPTH = 4;

function unknownEffect(object: Field, group: string): Effect {
  const isOfOperator = isCustomGroup(group) && !group.endsWith(".k8s.io");
  return isOfOperator && hasPodKeys(object.at("spec").value, POD_KEYS_DEPTH)
    ? { type: "workload", text: "the pods that its operator would create are missing" }
    : { type: "feature", text: "its effect is unknown, and any pods that it would create are missing" };
}

/** A custom resource with one of these keys probably makes its operator create pods. */
const POD_KEYS: ReadonlySet<string> = new Set([
  "replicas",
  "instances",
  "containers",
  "podTemplate",
  "nodeSets",
]);

function hasPodKeys(value: unknown, depth: number): boolean {
  if (typeof value !== "object" || value === null || depth === 0) return false;
  return Object.entries(value).some(([key, member]) => POD_KEYS.has(key) || hasPodKeys(member, depth - 1));
}
