/**
 * Converts the documents of Kubernetes manifests to objects with the API server's defaults, and collects all
 * errors.
 */

import type { Problem } from "../../base/problem.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { isMeshObject } from "../api/meshes.ts";
import type { KubernetesObject } from "../api/objects.ts";
import { isWorkload } from "../rules/workload-kinds.ts";
import { reportKindTypo } from "./api-groups.ts";
import { checkObject } from "./api-rules/check.ts";
import { clampReplicas } from "./autoscaler.ts";
import { type BatchKind, batchKindOf, unmodelledFieldsOf } from "./batch-kinds.ts";
import { resolveClasses } from "./controller-classes.ts";
import { Field, formatPath } from "./field.ts";
import type { FileSource } from "./files.ts";
import { GatedFeatures } from "./gated-features.ts";
import { IgnoredObjects } from "./ignored-objects.ts";
import { SETUP_JOB, transientKindOf } from "./install-hooks.ts";
import { readDocuments } from "./json-documents.ts";
import { isModelled, readerOf } from "./kind-readers.ts";
import { isNodePatch } from "./kinds/cluster.ts";
import { hasDurationAnnotation, omittedCronJob } from "./kinds/cron-job.ts";
import { checkNodePorts } from "./node-ports.ts";
import { CustomResources, type ObjectStore, type ReadObject } from "./operators/custom-resources.ts";
import type { Mapping } from "./operators/manifest.ts";
import { checkPodLimits } from "./pod-limits.ts";
import { Problems } from "./problems.ts";
import { unmodelledQueueFields } from "./queue-labels.ts";
import type { ReadOptions } from "./read-options.ts";
import { reducedManifest } from "./reduce/reduce.ts";
import { warnOfSharedClaims } from "./shared-claims.ts";
import { SIMULATION_LIMITS } from "./size-limits.ts";
import { holdsOnlyData, isEncryptedValue, SOPS_ADVICE } from "./sops.ts";
import type { StorageDriver } from "./storage-driver.ts";
import { withCheckedStamp } from "./template-stamp.ts";
import { deployedFiles } from "./unlisted-files.ts";
import { noteUnmodelledFields } from "./unmodelled-fields.ts";
import { readOrLeaveOut } from "./unreadable.ts";
import type { ListItemContext, YamlDocument, YamlPath } from "./yaml-document.ts";

/**
 * Reads the objects in files, folders (recursively) and globs. The files of each path are read in bytewise
 * order.
 */
export function loadManifests(
  paths: readonly string[],
  from: FileSource,
  problems: Problems,
  options: ReadOptions,
): KubernetesObject[] {
  const reader = new ManifestReader(problems, options);
  for (const file of deployedFiles(paths, from, problems)) reader.add(readDocuments(file, from, problems));
  return reader.finish();
}

/** Reads the objects in parsed documents. Conflicting definitions of one object are an error. */
export function readManifests(
  documents: Iterable<YamlDocument>,
  problems: Problems,
  options: ReadOptions,
): KubernetesObject[] {
  const reader = new ManifestReader(problems, options);
  reader.add(documents);
  return reader.finish();
}

class ManifestReader {
  readonly #problems: Problems;
  readonly #options: ReadOptions;
  /** The manifests that have the global settings of each storage system. */
  readonly #storageSettings = new Map<StorageDriver, unknown[]>();
  /** The objects read so far, keyed by `kind/namespace/name`, in order of first appearance. */
  readonly #seen = new Map<string, ReadObject>();
  readonly #nameless: ReadObject[] = [];
  readonly #ignored: IgnoredObjects;
  readonly #gated = new GatedFeatures();
  readonly #customResources: CustomResources;
  /** Returns what a message may quote of a manifest. */
  readonly #reduced = (manifest: Mapping): Mapping => reducedManifest(manifest, this.#options.products);

  constructor(problems: Problems, options: ReadOptions) {
    this.#problems = problems;
    this.#options = options;
    this.#ignored = new IgnoredObjects(options);
    this.#customResources = new CustomResources(options.products);
  }

  add(documents: Iterable<YamlDocument>): void {
    for (const document of documents) {
      if (document.itemOf === undefined) this.#object(Field.root(document, this.#problems));
      else this.#streamedItem(document, document.itemOf);
    }
  }

  /**
   * Applies the rules that involve several objects, and returns all objects. Call it after all files have
   * been read.
   */
  finish(): KubernetesObject[] {
    this.#customResources.expand(this.#store());
    const all = [...this.#seen.values(), ...this.#nameless];
    for (const { object } of all) {
      if (object.kind !== "HorizontalPodAutoscaler") continue;
      const { kind, name } = object.spec.scaleTargetRef;
      const target = this.#seen.get(keyOf(kind, object.metadata.namespace, name));
      if (target !== undefined) target.object = clampReplicas(target.object, object.spec);
    }
    resolveClasses(all, this.#options.products.ingressDialects);
    this.#applyStorageSettings(all);
    checkPodLimits(all, this.#options.sizeLimits ?? SIMULATION_LIMITS);
    checkNodePorts(
      all.flatMap(({ object, field }) => (object.kind === "Service" ? [{ service: object, field }] : [])),
    );
    if (this.#options.schedulingOnly !== true) warnOfSharedClaims(all);
    for (const { object, field } of all) {
      this.#options.onObject?.(object, field);
      this.#options.configuration?.addObject(object, field);
    }
    this.#discountSettings(all);
    this.#ignored.report(this.#problems);
    return all.map(({ object }) => object);
  }

  /** Returns whether the object has global settings of a storage system. */
  #addStorageSettings({ value }: Field): boolean {
    const drivers = this.#options.products.storageDrivers.filter((driver) =>
      driver.globalSettings?.areIn(value),
    );
    for (const driver of drivers) this.#storageSettings.getOrInsert(driver, []).push(value);
    return drivers.length > 0;
  }

  #applyStorageSettings(all: readonly ReadObject[]): void {
    for (const [{ globalSettings }, manifests] of this.#storageSettings)
      for (const read of all)
        if (read.object.kind === "StorageClass" && globalSettings !== undefined)
          read.object = globalSettings.appliedTo(read.object, manifests);
  }

  /** The ConfigMaps and Secrets of a workload show its calls and the settings of a store, so they are not ignored. */
  #discountSettings(all: readonly ReadObject[]): void {
    const sources = all
      .flatMap(({ object }) => (isWorkload(object) && this.#options.configuration?.settingsOf(object)) || [])
      .flatMap(({ source, field }) => (source === undefined || field.isDerived ? [] : source));
    for (const source of new Set(sources)) this.#ignored.discount(source.slice(0, source.indexOf("/")));
  }

  #store(): ObjectStore {
    return {
      readsCopies: this.#options.readsCopies === true,
      readsStandbys: this.#options.readsStandbys === true,
      all: () => this.#seen.values(),
      find: (kind, namespace, name) => this.#seen.get(keyOf(kind, namespace, name)),
      warn: (field, message) => this.#ignored.note(field, message),
      put: (field, kind, isValidated) => {
        if (kind === "Secret") this.#options.configuration?.addSource(kind, field);
        if (!isModelled(kind, field.at("apiVersion"), this.#options.products)) return true;
        const errorsBefore = this.#problems.errorCount;
        const object = readOrLeaveOut(field, kind, (manifest) => {
          const read = readerOf(kind, this.#options.products).read(manifest, this.#options);
          if (isValidated) checkObject(manifest.onlyWarning(), kind, { isSnapshot: false, toApply: false });
          return read;
        });
        if (object === undefined) return false;
        const key = keyOf(kind, object.metadata.namespace, object.metadata.name);
        if (!this.#seen.has(key)) {
          this.#gated.note(kind, field);
          noteUnmodelledFields(kind, field, this.#ignored, this.#options.products);
        }
        this.#seen.set(key, { object, field });
        return this.#problems.errorCount === errorsBefore;
      },
    };
  }

  #streamedItem(document: YamlDocument, { path, kind = "", apiVersion }: ListItemContext): void {
    const item = Field.root(document, new PrefixedProblems(path, this.#problems));
    const list = { ...document, data: { apiVersion }, positionOf: () => document.positionOf([]) };
    this.#item(item, kind, () => Field.root(list, this.#problems).at("apiVersion"));
  }

  #object(object: Field): void {
    if (typeof object.value === "string") {
      // A file of keys or variables is one long string to YAML.
      object.problem("expected a mapping, found text", { hideValue: true });
      return;
    }
    if (!object.requireMapping("a Kubernetes object")) return;
    const kindField = object.at("kind");
    const kind = kindField.string();
    if (kind === "") {
      if (kindField.value === "") kindField.problem("expected the kind of the object");
      return;
    }
    if (isEncryptedValue(kind)) {
      if (holdsOnlyData(object.value))
        this.#ignored.count(object, "Secret or ConfigMap (encrypted with SOPS)", "it only holds settings");
      else
        this.#ignored.note(
          kindField,
          `an object that is encrypted with SOPS is not simulated: ${SOPS_ADVICE}`,
        );
      return;
    }
    // A `List`, or a typed list such as `PodList`, is replaced by its items.
    if (kind === "List" || (kind.endsWith("List") && hasItems(object))) {
      for (const item of object.at("items").list()) {
        this.#item(item, kind, () => object.at("apiVersion"));
      }
      return;
    }
    for (const [field, message] of unmodelledQueueFields(object, kind, this.#options.products))
      this.#noteBatchField(field, message);
    const batchKind = batchKindOf(object, kind);
    if (batchKind !== undefined) this.#readBatchKind(object.quotingOnly(this.#reduced), batchKind);
    else if (isModelled(kind, object.at("apiVersion"), this.#options.products)) this.#read(object, kind);
    else this.#ignore(object, kind);
  }

  #readBatchKind(object: Field, kind: BatchKind): void {
    for (const read of [readOrLeaveOut(object, kind.kind, kind.read) ?? []].flat()) this.#keep(read, object);
    if (kind.caveat !== undefined) this.#ignored.note(object.at("kind"), kind.caveat);
    for (const [field, message] of unmodelledFieldsOf(object, kind)) this.#noteBatchField(field, message);
  }

  #noteBatchField(field: Field, message: string): void {
    if (this.#options.onUnmodelledField === undefined) this.#ignored.note(field, message);
    else this.#options.onUnmodelledField(field, message);
  }

  /**
   * Reads and validates an object of a supported kind. A CronJob without the seatrial.dev/duration annotation
   * is validated, but only the challenge simulates a Job of it (unsimulated-pods.ts).
   */
  #read(manifest: Field, kind: KubernetesObject["kind"]): void {
    const object = manifest.quotingOnly(this.#reduced);
    const { isSnapshot = false, toApply = false } = this.#options;
    const rules = { isSnapshot, toApply };
    const transient = this.#ignored.schedulingOnly ? undefined : transientKindOf(object, kind);
    if (transient !== undefined) {
      object.tolerant().withoutDuplicateProblems((field) => checkObject(field, kind, rules));
      this.#ignored.count(object, transient, "it is a hook or a test, and no part of the running release");
      if (transient === SETUP_JOB) this.#options.configuration?.addSetupJob(object);
    } else if (kind === "Node" && this.#options.skipsNodePatches && isNodePatch(object)) {
      this.#ignored.count(object, "Node without a status");
    } else if (kind === "CronJob" && !hasDurationAnnotation(object)) {
      object.tolerant().withoutDuplicateProblems((field) => checkObject(field, kind, rules));
      if (this.#ignored.schedulingOnly) this.#ignore(object, kind);
      else if (this.#options.claims?.(object, kind) !== true)
        this.#problems.addOmission(omittedCronJob(object));
    } else {
      const read = readOrLeaveOut(object, kind, (field) => {
        const found = readerOf(kind, this.#options.products).read(field, this.#options);
        checkObject(field, kind, rules);
        return found;
      });
      if (read !== undefined) this.#keep(withCheckedStamp(read, object), object);
      for (const [field, message] of unmodelledFieldsOf(object, readerOf(kind, this.#options.products)))
        this.#noteBatchField(field, message);
    }
  }

  #ignore(object: Field, kind: string): void {
    if (this.#options.claims?.(object, kind) === true) return;
    // A Helm release also stands for manifests that are not read.
    if (this.#addStorageSettings(object) && !kind.startsWith("Helm")) {
      this.#ignored.list(
        object,
        "it only holds settings of a storage system, which are applied to its classes",
      );
      return;
    }
    if (reportKindTypo(object, kind) || this.#options.nodeGroups?.add(object, kind) === true) return;
    if (this.#options.configuration?.addResource(kind, object) === true) return;
    if (this.#customResources.add(object.quotingOnly(this.#reduced), kind)) return;
    if (kind === "ConfigMap" || kind === "Secret") this.#options.configuration?.addSource(kind, object);
    if (this.#options.isReadLater?.(object, kind) === true) return;
    if (this.#ignored.changesResults(object, kind)) return;
    else if (this.#options.onUnknown !== undefined) this.#options.onUnknown(object, kind);
    else this.#ignored.count(object, kind);
  }

  /**
   * Reads one item of a list. An item of a typed list such as `PodList` may omit its kind, which is then
   * taken from the list.
   */
  #item(item: Field, listKind: string, apiVersion: () => Field): void {
    const kind = listKind.slice(0, -"List".length);
    if (kind === "" || item.at("kind").present) this.#object(item);
    else if (isModelled(kind, apiVersion(), this.#options.products)) this.#read(item, kind);
    else this.#object(item.withDefaults({ kind, apiVersion: apiVersion().value }));
  }

  /**
   * Adds an object to the result. Identical copies of an object count as one, as with kubectl apply.
   * Differing definitions are an error, except for the kinds in `SHARED_KINDS`, where the last one wins, and for
   * those of a mesh, where it wins with a warning. A StorageClass that was read from a cluster replaces its manifest.
   */
  #keep(object: KubernetesObject, field: Field): void {
    const { name, namespace } = object.metadata;
    const read = { object, field };
    if (name === "") {
      this.#nameless.push(read);
      return;
    }
    const key = keyOf(object.kind, namespace, name);
    const first = this.#seen.get(key);
    if (first === undefined) {
      this.#seen.set(key, read);
      this.#gated.note(object.kind, field);
      noteUnmodelledFields(object.kind, field, this.#ignored, this.#options.products);
    } else if (SHARED_KINDS.has(object.kind)) {
      this.#seen.set(key, object.kind === "Namespace" ? { ...first, object } : read);
      noteUnmodelledFields(object.kind, field, this.#ignored, this.#options.products);
    } else if (object.kind === "StorageClass" && isOfCluster(object) !== isOfCluster(first.object)) {
      if (isOfCluster(object)) this.#seen.set(key, read);
      noteUnmodelledFields(object.kind, field, this.#ignored, this.#options.products);
    } else if (!isDeepEqual(first.object, object)) {
      const { file, line } = first.field.in("metadata", "name").position();
      const conflict = `${describe(object.kind, namespace, name)} has a different definition at ${file}:${line}`;
      if (isMeshObject(object)) {
        this.#seen.set(key, { object: { flaw: "redefined", ...object }, field });
        const reason = "it has different definitions, and only the last one is simulated";
        this.#ignored.note(
          field.in("metadata", "name"),
          `${conflict}, which is not simulated`,
          "feature",
          reason,
        );
        noteUnmodelledFields(object.kind, field, this.#ignored, this.#options.products);
      } else
        field.in("metadata", "name").problem(`expected each object once, ${conflict}`, { hideValue: true });
    }
  }
}

/** Several releases often define the same object of these kinds, each with labels of its own. */
const SHARED_KINDS: ReadonlySet<KubernetesObject["kind"]> = new Set([
  "Namespace",
  "IngressClass",
  "GatewayClass",
]);

/** Only an API server gives an object a UID. */
export function isOfCluster({ metadata }: KubernetesObject): boolean {
  return metadata.uid !== "";
}

/** `kubectl cluster-info dump` writes an empty list as `"items": null`. */
function hasItems({ value }: Field): boolean {
  const { items } = value as { readonly items?: unknown };
  return items === null || Array.isArray(items);
}

function keyOf(kind: string, namespace: string, name: string): string {
  return `${kind}/${namespace}/${name}`;
}

/** Forwards the problems of a list item, with the item's path as a prefix. */
class PrefixedProblems extends Problems {
  readonly #path: YamlPath;
  readonly #all: Problems;

  constructor(path: YamlPath, all: Problems) {
    super();
    this.#path = path;
    this.#all = all;
  }

  override add(problem: Problem): void {
    const prefix = formatPath(this.#path);
    const separator = problem.path === "" || problem.path.startsWith("[") ? "" : ".";
    this.#all.add({ ...problem, path: `${prefix}${separator}${problem.path}` });
  }
}

function describe(kind: string, namespace: string, name: string): string {
  return `${kind} ${namespace === "" ? "" : `${namespace}/`}${name === "" ? "(without a name)" : name}`;
}
