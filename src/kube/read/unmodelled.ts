/**
 * What of a cluster's files Seatrial does not simulate: slips of the pen that kubectl refuses, kinds that would change a
 * result (a warning each, saying what), and all the rest, counted in one line.
 */
import type { Field } from "./field.js";
import { closestOf, type Problems } from "./problems.js";

interface ApiGroup {
  readonly version: string;
  readonly kinds: readonly string[];
}

/** Kubernetes' own kinds by API group, with the version in use (kubectl api-resources, 1.36). */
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

/** Homes of several kinds before Kubernetes 1.16, still met in old files. */
const OLD_GROUP = "extensions";

/** The apiVersion in which a modelled kind is written today. */
export function apiVersionOf(kind: string): string {
  for (const [group, { version, kinds }] of BUILT_IN) {
    if (kinds.includes(kind)) return group === "" ? version : `${group}/${version}`;
  }
  return "v1";
}

/** The API group of an apiVersion; "" for the core's and where none is written. */
export function groupOf(apiVersion: unknown): string {
  return typeof apiVersion === "string" && apiVersion.includes("/")
    ? apiVersion.slice(0, apiVersion.indexOf("/"))
    : "";
}

/**
 * Records `kind: deployment` or a Deployment in `v1`: kubectl knows no such kind, and what the author meant would be missing
 * from the cluster. Kinds of others (their groups are domains) may be called as they like. False where it is no slip.
 */
export function refuseSlip(object: Field, kind: string): boolean {
  const version = object.at("apiVersion");
  const group = groupOf(version.value);
  const home = BUILT_IN.get(group);
  if (isOfOthers(group) || home?.kinds.includes(kind) === true || group === OLD_GROUP) return false;
  if (BUILT_IN_KINDS.includes(kind)) {
    if (!version.present) return false;
    version.problem(`expected ${apiVersionOf(kind)}, in which ${kind} is`);
    return true;
  }
  const meant = closestOf(kind.normalize("NFKC"), [...(home?.kinds ?? []), ...BUILT_IN_KINDS]);
  if (meant === undefined) return false;
  object.at("kind").problem("expected a kind that Kubernetes has", { suggestion: meant });
  return true;
}

/** A group that is a domain may have kinds that are not listed above: custom resources, and rare ones of Kubernetes. */
function isOfOthers(group: string): boolean {
  return group.includes(".") && !BUILT_IN.has(group);
}

const INSTALLS = "what it installs is missing here until its manifests are given too";

/** Kinds that would change what is simulated, by group, and how. */
const EFFECTS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  batch: {
    CronJob:
      "a cluster would run its Jobs by the clock; here their pods never come, unless its annotation seatrial.dev/duration says how long they work",
  },
  "autoscaling.k8s.io": { VerticalPodAutoscaler: "requests stay as they are written" },
  "keda.sh": {
    ScaledObject: "its target keeps the replicas that are written",
    ScaledJob: "a cluster would make Jobs by its triggers; here their pods never come",
  },
  "argoproj.io": { Application: INSTALLS, ApplicationSet: INSTALLS },
  "helm.toolkit.fluxcd.io": { HelmRelease: INSTALLS },
  "helm.cattle.io": { HelmChart: INSTALLS },
};

function effectOf(object: Field, kind: string): string | undefined {
  const group = groupOf(object.at("apiVersion").value);
  const known = EFFECTS[group]?.[kind];
  if (known !== undefined) return known;
  return isOfOthers(group) && !group.endsWith(".k8s.io") && saysPods(object.at("spec").value, 4)
    ? "an operator would make pods of it; here they are missing"
    : undefined;
}

/** Custom resources whose operators run something say how many, or with which containers. */
const POD_WORDS: ReadonlySet<string> = new Set([
  "replicas",
  "instances",
  "containers",
  "podTemplate",
  "nodeSets",
]);

function saysPods(value: unknown, depth: number): boolean {
  if (typeof value !== "object" || value === null || depth === 0) return false;
  return Object.entries(value).some(([key, member]) => POD_WORDS.has(key) || saysPods(member, depth - 1));
}

/** Collects what is left out, to say each thing once, where it was first met. */
export class LeftOut {
  /** Nothing happens in time: see `ReadOptions`. */
  readonly standsStill: boolean;
  readonly #effects = new Map<string, { readonly first: Field; readonly message: string; count: number }>();
  readonly #others = new Map<string, number>();
  readonly #files = new Set<string>();

  constructor(standsStill = false) {
    this.standsStill = standsStill;
  }

  /** True where leaving it out changes a result, which will be said. */
  changesResults(object: Field, kind: string): boolean {
    const effect = this.standsStill ? undefined : effectOf(object, kind);
    if (effect === undefined) return false;
    this.note(object.at("kind"), `${kind} is not simulated: ${effect}`);
    return true;
  }

  /** A warning at the place where `message` is first given; of the others it says how many. */
  note(field: Field, message: string): void {
    const seen = this.#effects.get(message);
    if (seen === undefined) this.#effects.set(message, { first: field, message, count: 1 });
    else seen.count += 1;
  }

  /** An object that decides nothing. */
  count(object: Field, kind: string): void {
    this.#others.set(kind, (this.#others.get(kind) ?? 0) + 1);
    this.#files.add(object.file);
  }

  report(problems: Problems): void {
    for (const { first, message, count } of this.#effects.values()) {
      const often = count === 1 ? "" : ` (${count} times, here first)`;
      first.problem(`${message}${often}`, { severity: "warning", hideValue: true });
    }
    if (this.#others.size === 0) return;
    const counts = [...this.#others].map(([kind, count]) => `${count} ${kind}`).join(", ");
    const message = `left out, deciding nothing here: ${counts}`;
    problems.add({ file: placeOf([...this.#files]), path: "", message, severity: "warning" });
  }
}

/** The file, or the folder that all of them are in. */
function placeOf(files: readonly string[]): string {
  const [first = ""] = files;
  if (files.length === 1) return first;
  let folder = first.slice(0, first.lastIndexOf("/") + 1);
  while (folder !== "" && !files.every((file) => file.startsWith(folder))) {
    folder = folder.slice(0, folder.lastIndexOf("/", folder.length - 2) + 1);
  }
  return folder === "" ? "." : folder;
}
