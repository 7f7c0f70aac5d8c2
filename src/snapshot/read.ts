/** Reads snapshots and manifests from files, and reports the content that Seatrial does not model. */

import type { Severity } from "../base/problem.ts";
import type { WarningKind } from "../base/warnings.ts";
import { describesDevices } from "../kube/api/devices.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import { isCustomGroup } from "../kube/read/api-groups.ts";
import type { Field } from "../kube/read/field.ts";
import type { FileSource } from "../kube/read/files.ts";
import { readDocuments } from "../kube/read/json-documents.ts";
import { readManifests } from "../kube/read/manifests.ts";
import { type AutoscaledGroup, NodeGroupReader } from "../kube/read/node-groups.ts";
import type { Problems } from "../kube/read/problems.ts";
import { deployedFiles } from "../kube/read/unlisted-files.ts";
import type { YamlDocument } from "../kube/read/yaml-document.ts";
import { KNOWN_PRODUCTS } from "../products/known-products.ts";

/** A Kubernetes object as written in its file. */
export type RawObject = Readonly<Record<string, unknown>>;

export interface ReadObjects {
  /** In file order. */
  readonly objects: readonly KubernetesObject[];
  /** The same objects as written in their files. */
  readonly raw: ReadonlyMap<KubernetesObject, RawObject>;
  /** The number of objects, by kind, that were skipped because their kind does not affect scheduling. */
  readonly leftOut: ReadonlyMap<string, number>;
  /** The node groups of Cluster API or eksctl. It is undefined if the objects come from a scenario. */
  readonly nodeGroups?: readonly AutoscaledGroup[];
}

export interface ReadOptions {
  /** Whether content that affects placement but is not modelled is a warning or an error. */
  readonly unmodelled?: Severity;
  /** True if the objects already exist in a cluster. */
  readonly isSnapshot?: boolean;
  /** True if other files describe devices, which the pods' claims can refer to. */
  readonly hasDevices?: boolean;
}

/** API groups whose objects affect placement through schedulers or plugins that Seatrial does not model. */
const SCHEDULING_GROUPS: ReadonlyMap<string, string> = new Map([
  ["resource.k8s.io", "dynamic resource allocation"],
  ["scheduling.x-k8s.io", "the out-of-tree scheduler plugins"],
  ["scheduling.volcano.sh", "Volcano"],
  ["cluster.x-k8s.io", "Cluster API, of which only MachineDeployments are read"],
  ["kueue.x-k8s.io", "Kueue"],
]);

/**
 * Reads files, folders (recursively) and glob patterns as one cluster. Conflicting definitions of an object
 * are an error.
 */
export function readObjects(
  paths: readonly string[],
  from: FileSource,
  problems: Problems,
  { unmodelled = "warning", isSnapshot = false, hasDevices = false }: ReadOptions = {},
): ReadObjects {
  const raw = new Map<KubernetesObject, RawObject>();
  const leftOut = new Map<string, number>();
  const claims = new UnmodelledFeatures(unmodelled);
  const files = deployedFiles(paths, from, problems);
  const nodeGroups = new NodeGroupReader();
  const objects = readManifests(documentsOf(files, from, problems), problems, {
    products: KNOWN_PRODUCTS,
    schedulingOnly: true,
    isSnapshot,
    nodeGroups,
    onUnknown: (object, kind) => {
      if (!claims.sawKind(object, kind)) leftOut.set(kind, (leftOut.get(kind) ?? 0) + 1);
    },
    onUnmodelledField: (field, message) => claims.sawField(field, message),
    onObject: (object, field) => {
      raw.set(object, field.value as RawObject);
      claims.sawObject(object, field);
    },
  });
  if (!hasDevices && !objects.some(describesDevices)) claims.reportPodClaims();
  claims.report();
  return { objects, raw, leftOut, nodeGroups: nodeGroups.autoscaled() };
}

function* documentsOf(
  files: readonly string[],
  from: FileSource,
  problems: Problems,
): Iterable<YamlDocument> {
  for (const file of files) yield* readDocuments(file, from, problems);
}

/** Collects the unmodelled features in use, so that each is reported once, at its first occurrence. */
class UnmodelledFeatures {
  /** Undefined if the findings are errors. */
  readonly #warning: WarningKind | undefined;
  #podClaims: Field | undefined;
  readonly #found = new Map<string, { readonly first: Field; count: number }>();

  constructor(severity: Severity) {
    this.#warning = severity === "warning" ? "otherCommand" : undefined;
  }

  /**
   * Handles an object of a kind that Seatrial does not read. If it may affect scheduling, it is
   * recorded for a warning or error and the result is true.
   */
  sawKind(object: Field, kind: string): boolean {
    const version = object.at("apiVersion").value;
    const group = typeof version === "string" ? (version.split("/")[0] ?? "") : "";
    const feature = SCHEDULING_GROUPS.get(group);
    if (feature !== undefined) this.#add(`${kind} (${feature}) affects`, object.at("kind"));
    else if (isCustomGroup(group) && !KNOWN_PRODUCTS.isHarmless(group, kind))
      this.#add(`${kind} may affect`, object.at("kind"));
    else return false;
    return true;
  }

  sawObject(object: KubernetesObject, field: Field): void {
    const spec = object.kind === "Pod" ? field.at("spec") : field.in("spec", "template", "spec");
    const claims = spec.at("resourceClaims");
    if (Array.isArray(claims.value) && claims.value.length > 0) this.#podClaims ??= claims;
  }

  /** Reports the first pod with device claims, for an input that describes no devices. */
  reportPodClaims(): void {
    const message =
      "the input has no DeviceClass or ResourceSlice, so claims are not checked; add the output of kubectl get deviceclasses,resourceslices,resourceclaims,resourceclaimtemplates -A";
    this.#podClaims?.problem(message, { warning: this.#warning, hideValue: true });
  }

  sawField(field: Field, message: string): void {
    this.#count(message, field);
  }

  report(): void {
    for (const [message, { first, count }] of this.#found) {
      const repeats = count === 1 ? "" : ` (first of ${count} occurrences)`;
      first.problem(`${message}${repeats}`, {
        warning: this.#warning,
        hideValue: true,
      });
    }
  }

  #add(what: string, field: Field): void {
    this.#count(`${what} pod placement but is not modelled, so it is ignored`, field);
  }

  #count(message: string, field: Field): void {
    const seen = this.#found.get(message);
    if (seen === undefined) this.#found.set(message, { first: field, count: 1 });
    else seen.count++;
  }
}
