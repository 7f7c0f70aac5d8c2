/**
 * Handles objects that Seatrial does not simulate. A misspelled kind or a wrong apiVersion is an error, as it
 * is for kubectl. The objects of kinds that are known to be harmless are counted in a single message. Every
 * other kind gets its own warning.
 */

import type { Omission, OmissionType, Problem } from "../../base/problem.js";
import { closestOf } from "../../base/spelling.js";
import type { Field } from "./field.js";
import { isHarmless } from "./harmless-kinds.js";
import { omissionAt, passesStrict, topicOf } from "./omissions.js";
import { formatProblem, type Problems } from "./problems.js";
import type { ReadOptions } from "./read-options.js";
import { isMeshGroup, MESH_OBJECT_EFFECT } from "./unmodelled-meshes.js";
import { multiClusterEffect } from "./unmodelled-multi-cluster.js";

interface ApiGroup {
  readonly version: string;
  readonly kinds: readonly string[];
}

/**
 * The built-in kinds by API group, with each group's current version (from `kubectl api-resources` in 1.36).
 */
const BUILT_IN: ReadonlyMap<string, ApiGroup> = new Map(
  [
    "/v1 Binding ComponentStatus ConfigMap Endpoints Event LimitRange List Namespace Node PersistentVolume",
    "/v1 PersistentVolumeClaim Pod PodTemplate ReplicationController ResourceQuota Secret Service ServiceAccount",
    "apps/v1 ControllerRevision DaemonSet Deployment ReplicaSet StatefulSet",
    "batch/v1 CronJob Job",
    "autoscaling/v2 HorizontalPodAutoscaler",
    "policy/v1 PodDisruptionBudget PodSecurityPolicy",
    "networking.k8s.io/v1 Ingress IngressClass NetworkPolicy IPAddress ServiceCIDR",
    "rbac.authorization.k8s.io/v1 ClusterRole ClusterRoleBinding Role RoleBinding",
    "storage.k8s.io/v1 CSIDriver CSINode CSIStorageCapacity StorageClass VolumeAttachment VolumeAttributesClass",
    "scheduling.k8s.io/v1 PriorityClass",
    "node.k8s.io/v1 RuntimeClass",
    "admissionregistration.k8s.io/v1 MutatingWebhookConfiguration ValidatingWebhookConfiguration",
    "apiextensions.k8s.io/v1 CustomResourceDefinition",
  ].reduce((groups, line) => {
    const [apiVersion = "", ...kinds] = line.split(" ");
    const [group = "", version = ""] = apiVersion.split("/");
    return groups.set(group, { version, kinds: [...(groups.get(group)?.kinds ?? []), ...kinds] });
  }, new Map<string, ApiGroup>()),
);
const BUILT_IN_KINDS = [...BUILT_IN.values()].flatMap(({ kinds }) => kinds);

/** The API group of several kinds before Kubernetes 1.16. It still appears in old files. */
const OLD_GROUP = "extensions";

/** Returns the current apiVersion of a built-in kind. */
export function apiVersionOf(kind: string): string {
  for (const [group, { version, kinds }] of BUILT_IN) {
    if (kinds.includes(kind)) return group === "" ? version : `${group}/${version}`;
  }
  return "v1";
}

/** Returns the API group of an apiVersion. It is "" for the core group and for a missing apiVersion. */
export function groupOf(apiVersion: unknown): string {
  return typeof apiVersion === "string" && apiVersion.includes("/")
    ? apiVersion.slice(0, apiVersion.indexOf("/"))
    : "";
}

/**
 * Reports a typo such as `kind: deployment`, or a Deployment with `apiVersion: v1`, and returns true if it
 * found one. kubectl rejects such an object, so ignoring it would hide a missing workload. Custom resources
 * may have any kind.
 */
export function reportKindTypo(object: Field, kind: string): boolean {
  const version = object.at("apiVersion");
  const group = groupOf(version.value);
  const builtInGroup = BUILT_IN.get(group);
  if (isCustomGroup(group) || builtInGroup?.kinds.includes(kind) === true || group === OLD_GROUP)
    return false;
  if (BUILT_IN_KINDS.includes(kind)) {
    if (!version.present) return false;
    typoAt(version, kind).problem(`expected ${apiVersionOf(kind)} for kind ${kind}`);
    return true;
  }
  const suggestion = closestOf(kind.normalize("NFKC"), [...(builtInGroup?.kinds ?? []), ...BUILT_IN_KINDS]);
  if (suggestion === undefined) return false;
  typoAt(object.at("kind"), suggestion).problem("expected a Kubernetes kind", { suggestion: suggestion });
  return true;
}

/** A typo is only a warning if the kind that was meant decides nothing. */
function typoAt(field: Field, meantKind: string): Field {
  return isHarmless(groupOf(apiVersionOf(meantKind)), meantKind) ? field.tolerant() : field;
}

/**
 * Whether the API group has a domain name and is not listed in `BUILT_IN`. Such a group holds custom
 * resources or rarely used built-in kinds.
 */
export function isCustomGroup(group: string): boolean {
  return group.includes(".") && !BUILT_IN.has(group);
}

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
  "keda.sh": {
    ScaledJob: "its triggers create no Jobs",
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
export function effectOf(object: Field, kind: string): Effect | undefined {
  const group = groupOf(object.at("apiVersion").value);
  const known = EFFECTS[group]?.[kind];
  if (known !== undefined) {
    const text = typeof known === "string" ? known : known(object);
    return text === undefined ? undefined : { type: "feature", text };
  }
  if (Object.hasOwn(SOURCES, group) && SOURCES[group]?.includes(kind))
    return {
      type: "source",
      text: "the workloads that it installs are missing unless you add their manifests",
    };
  if (isHarmless(group, kind)) return undefined;
  if (isMeshGroup(group)) return { type: "feature", text: MESH_OBJECT_EFFECT };
  const ofTool = multiClusterEffect(group);
  return isCustomGroup(group) && !group.endsWith(".k8s.io") && hasPodKeys(object.at("spec").value, 4)
    ? { type: "workload", text: ofTool ?? "the pods that its operator would create are missing" }
    : {
        type: "feature",
        text: ofTool ?? "its effect is unknown, and any pods that it would create are missing",
      };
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

/**
 * Collects the objects and fields that are not simulated, so that each warning appears once, at its first
 * occurrence.
 */
export class IgnoredObjects {
  /**
   * True if the pods are only scheduled once, without simulating the cluster over time. See `ReadOptions`.
   */
  readonly schedulingOnly: boolean;
  readonly #listsOmissions: boolean;
  /** By their message. */
  readonly #effects = new Map<
    string,
    { readonly first: Field; readonly omissions: Omission[]; count: number }
  >();
  /** The first field of each message. */
  readonly #mentions = new Map<string, Field>();
  readonly #others = new Map<string, number>();
  readonly #files = new Set<string>();

  constructor({ schedulingOnly = false, listsOmissions = false }: ReadOptions) {
    this.schedulingOnly = schedulingOnly;
    this.#listsOmissions = listsOmissions;
  }

  /** Returns true, and records a warning, if ignoring the object changes the results. */
  changesResults(object: Field, kind: string): boolean {
    const effect = this.schedulingOnly ? undefined : effectOf(object, kind);
    if (effect === undefined) return false;
    this.note(
      object.at("kind"),
      `${kind} is not simulated: ${effect.text}`,
      effect.type,
      `it is not simulated, so ${effect.text}`,
    );
    return true;
  }

  /**
   * Records a warning. It is reported at its first occurrence, with the number of occurrences. `type` and `reason`
   * describe the object in a check's list of what was not checked.
   */
  note(field: Field, message: string, type: OmissionType = "feature", reason = message): void {
    const seen = this.#effects.get(message) ?? { first: field, omissions: [], count: 0 };
    this.#effects.set(message, seen);
    seen.count += 1;
    if (this.#listsOmissions) seen.omissions.push(omissionAt(field, reason, type));
  }

  /** Records a warning that neither `--strict` nor the verdict of a check counts, because it says nothing about one cluster. */
  mention(field: Field, message: string): void {
    if (!this.#mentions.has(message)) this.#mentions.set(message, field);
  }

  /** Counts an object that has no effect on the simulation. */
  count(object: Field, kind: string): void {
    this.#others.set(kind, (this.#others.get(kind) ?? 0) + 1);
    this.#files.add(object.file);
  }

  /** Takes back the count of an object that turned out to be read. */
  discount(kind: string): void {
    const count = this.#others.get(kind) ?? 0;
    if (count > 1) this.#others.set(kind, count - 1);
    else this.#others.delete(kind);
  }

  report(problems: Problems): void {
    for (const [message, { first, omissions, count }] of this.#effects) {
      const occurrences = count === 1 ? "" : ` (${count} occurrences, this is the first)`;
      first.problem(`${message}${occurrences}`, {
        severity: "warning",
        hideValue: true,
        isUnmodelled: true,
        omissions,
        topic: topicOf(first),
        passesStrict: passesStrict(first),
      });
    }
    for (const [message, first] of this.#mentions)
      first.problem(message, { severity: "warning", hideValue: true });
    if (this.#others.size === 0) return;
    const counts = [...this.#others].map(([kind, count]) => `${count} ${kind}`).join(", ");
    const [file, ignoredKinds] = [commonPath([...this.#files]), [...this.#others.keys()]];
    problems.add({ file, path: "", message: `${IGNORED}: ${counts}`, severity: "warning", ignoredKinds });
  }
}

const IGNORED = "ignored (deciding nothing in the simulation)";

/** Joins the warnings about the ignored kinds of several inputs, which may have many objects in common. */
export function joinedIgnoredKinds(problems: readonly Problem[]): Problem[] {
  if (new Set(problems.map(formatProblem)).size <= 1) return problems.slice(0, 1);
  const kinds = new Set(problems.flatMap(({ ignoredKinds = [] }) => ignoredKinds));
  const file = commonPath([...new Set(problems.map((one) => one.file))]);
  return [{ file, path: "", message: `${IGNORED}: ${[...kinds].join(", ")}`, severity: "warning" }];
}

/** Returns the only file, or the deepest folder that contains all the files. */
function commonPath(files: readonly string[]): string {
  const [first = ""] = files;
  if (files.length === 1) return first;
  let folder = first.slice(0, first.lastIndexOf("/") + 1);
  while (folder !== "" && !files.every((file) => file.startsWith(folder))) {
    folder = folder.slice(0, folder.lastIndexOf("/", folder.length - 2) + 1);
  }
  return folder === "" ? "." : folder;
}
