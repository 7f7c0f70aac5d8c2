/** Kubernetes manifests: from documents to objects with the API's defaults, all mistakes collected. */
import type { KubernetesObject, WorkloadObject } from "../api/objects.js";
import { WORKLOAD_KINDS } from "../rules/workload-kinds.js";
import { checkObject } from "./api-rules/check.js";
import { heldInRange } from "./autoscaler.js";
import { Field, formatPath } from "./field.js";
import { expandPaths, type FileSource } from "./files.js";
import { readDocuments } from "./json-documents.js";
import { readHorizontalPodAutoscaler } from "./kinds/autoscaling.js";
import {
  readNamespace,
  readNode,
  readPodDisruptionBudget,
  readPriorityClass,
  readService,
} from "./kinds/cluster.js";
import { readCronJob, saysHowLong } from "./kinds/cron-job.js";
import { readLimitRange, readResourceQuota } from "./kinds/limits.js";
import { readNetworkPolicy } from "./kinds/network-policy.js";
import { readPod } from "./kinds/pod.js";
import { readPodGroup } from "./kinds/pod-group.js";
import { readHttpRoute, readIngress } from "./kinds/routes.js";
import { readRuntimeClass } from "./kinds/runtime-class.js";
import {
  readCSIDriver,
  readCSINode,
  readCSIStorageCapacity,
  readPersistentVolume,
  readPersistentVolumeClaim,
  readStorageClass,
  readVolumeAttachment,
} from "./kinds/volumes.js";
import { readWebhookConfiguration } from "./kinds/webhooks.js";
import { checkNodePorts } from "./node-ports.js";
import { type Problem, Problems } from "./problems.js";
import { groupOf, LeftOut, refuseSlip } from "./unmodelled.js";
import { noteUnmodelledFields } from "./unmodelled-fields.js";
import type { ListOfItem, YamlDocument, YamlPath } from "./yaml-document.js";

type Reader = (object: Field, options: ReadOptions) => KubernetesObject;

interface KindReader {
  readonly group: string;
  readonly read: Reader;
}

/** The API group and the reader of every modelled kind that is not a workload. */
const OTHER_KINDS: Readonly<Record<Exclude<KubernetesObject, WorkloadObject>["kind"], KindReader>> = {
  Pod: { group: "", read: readPod },
  CronJob: { group: "batch", read: readCronJob },
  Service: { group: "", read: readService },
  PriorityClass: { group: "scheduling.k8s.io", read: readPriorityClass },
  PodDisruptionBudget: { group: "policy", read: readPodDisruptionBudget },
  LimitRange: { group: "", read: readLimitRange },
  ResourceQuota: { group: "", read: readResourceQuota },
  RuntimeClass: { group: "node.k8s.io", read: readRuntimeClass },
  PodGroup: { group: "scheduling.x-k8s.io", read: readPodGroup },
  Node: { group: "", read: readNode },
  Namespace: { group: "", read: readNamespace },
  Ingress: { group: "networking.k8s.io", read: readIngress },
  HTTPRoute: { group: "gateway.networking.k8s.io", read: readHttpRoute },
  NetworkPolicy: { group: "networking.k8s.io", read: readNetworkPolicy },
  MutatingWebhookConfiguration: {
    group: "admissionregistration.k8s.io",
    read: readWebhookConfiguration("MutatingWebhookConfiguration"),
  },
  ValidatingWebhookConfiguration: {
    group: "admissionregistration.k8s.io",
    read: readWebhookConfiguration("ValidatingWebhookConfiguration"),
  },
  HorizontalPodAutoscaler: { group: "autoscaling", read: readHorizontalPodAutoscaler },
  PersistentVolumeClaim: { group: "", read: readPersistentVolumeClaim },
  PersistentVolume: { group: "", read: readPersistentVolume },
  StorageClass: { group: "storage.k8s.io", read: readStorageClass },
  CSINode: { group: "storage.k8s.io", read: readCSINode },
  CSIDriver: { group: "storage.k8s.io", read: readCSIDriver },
  CSIStorageCapacity: { group: "storage.k8s.io", read: readCSIStorageCapacity },
  VolumeAttachment: { group: "storage.k8s.io", read: readVolumeAttachment },
};

const KINDS = {
  ...Object.fromEntries(
    Object.entries(WORKLOAD_KINDS).map(([kind, { apiVersion, read }]): [string, KindReader] => [
      kind,
      { group: groupOf(apiVersion), read },
    ]),
  ),
  ...OTHER_KINDS,
} as Readonly<Record<KubernetesObject["kind"], KindReader>>;

/** Groups that have been another kind's home and are still met in old files. */
const OLD_GROUPS: ReadonlySet<string> = new Set(["extensions"]);

export interface ReadOptions {
  /** What becomes of objects that decide nothing. Told of each; by default they are counted in one warning. */
  readonly onUnknown?: (object: Field, kind: string) => void;
  /** Told of each object that is kept, with the place it was read from. */
  readonly onObject?: (object: KubernetesObject, field: Field) => void;
  /** The objects are placed, not run: what matters in time alone needs no warning. */
  readonly standsStill?: boolean;
  /** The objects are said to be in a cluster already: what its API server would refuse is a warning. */
  readonly isSnapshot?: boolean;
  /** The files are for a cluster as they stand: what they leave out that is not needed here is a warning. */
  readonly toApply?: boolean;
  /** The API server has the feature gate HPAScaleToZero. */
  readonly scaleToZero?: boolean;
}

/** The objects of some files, folders (recursively) and globs, in bytewise order of each. */
export function loadManifests(
  paths: readonly string[],
  from: FileSource,
  problems: Problems,
  options: ReadOptions = {},
): KubernetesObject[] {
  const reading = new ManifestReading(problems, options);
  for (const file of expandPaths(paths, from, problems)) reading.add(readDocuments(file, from, problems));
  return reading.finish();
}

/** The objects of documents already read. Objects given twice are an error. */
export function readManifests(
  documents: Iterable<YamlDocument>,
  problems: Problems,
  options: ReadOptions = {},
): KubernetesObject[] {
  const reading = new ManifestReading(problems, options);
  reading.add(documents);
  return reading.finish();
}

/** An object with the place that it was read from. */
interface ReadObject {
  object: KubernetesObject;
  readonly field: Field;
}

class ManifestReading {
  readonly #problems: Problems;
  readonly #options: ReadOptions;
  /** By `kind/namespace/name`, in the order of their first mention. */
  readonly #seen = new Map<string, ReadObject>();
  readonly #nameless: ReadObject[] = [];
  readonly #leftOut: LeftOut;

  constructor(problems: Problems, options: ReadOptions = {}) {
    this.#problems = problems;
    this.#options = options;
    this.#leftOut = new LeftOut(options.standsStill === true);
  }

  add(documents: Iterable<YamlDocument>): void {
    for (const document of documents) {
      if (document.itemOf === undefined) this.#object(Field.root(document, this.#problems));
      else this.#itemByItself(document, document.itemOf);
    }
  }

  /** The objects, once all files are read: some say something of others. */
  finish(): KubernetesObject[] {
    const all = [...this.#seen.values(), ...this.#nameless];
    for (const { object } of all) {
      if (object.kind !== "HorizontalPodAutoscaler") continue;
      const { kind, name } = object.spec.scaleTargetRef;
      const target = this.#seen.get(keyOf(kind, object.metadata.namespace, name));
      if (target !== undefined) target.object = heldInRange(target.object, object.spec);
    }
    checkNodePorts(
      all.flatMap(({ object, field }) => (object.kind === "Service" ? [{ service: object, field }] : [])),
    );
    for (const { object, field } of all) this.#options.onObject?.(object, field);
    this.#leftOut.report(this.#problems);
    return all.map(({ object }) => object);
  }

  #itemByItself(document: YamlDocument, { path, kind = "", apiVersion }: ListOfItem): void {
    const item = Field.root(document, new ProblemsWithin(path, this.#problems));
    const list = { ...document, data: { apiVersion }, positionOf: () => document.positionOf([]) };
    this.#item(item, kind, () => Field.root(list, this.#problems).at("apiVersion"));
  }

  #object(object: Field): void {
    if (!object.requireMapping("a Kubernetes object")) return;
    const kindField = object.at("kind");
    const kind = kindField.string();
    if (kind === "") {
      if (kindField.value === "") kindField.problem("expected the kind of the object");
      return;
    }
    // Any List of the API has items; its own kind says nothing that the items do not.
    if (kind === "List" || (kind.endsWith("List") && Array.isArray(object.at("items").value))) {
      for (const item of object.at("items").list()) {
        this.#item(item, kind, () => object.at("apiVersion"));
      }
      return;
    }
    if (isModelled(kind, object.at("apiVersion"))) this.#read(object, kind);
    else this.#leaveOut(object, kind);
  }

  /** Runs of a CronJob that would never end are worse than none. */
  #read(object: Field, kind: KubernetesObject["kind"]): void {
    const { isSnapshot = false, toApply = false } = this.#options;
    const rules = { isSnapshot, toApply };
    if (kind === "CronJob" && !saysHowLong(object)) {
      object.tellOnce((field) => checkObject(field, kind, rules));
      this.#leaveOut(object, kind);
    } else {
      const read = object.tellOnce((field) => {
        const found = KINDS[kind].read(field, this.#options);
        checkObject(field, kind, rules);
        return found;
      });
      this.#keep(read, object);
    }
  }

  #leaveOut(object: Field, kind: string): void {
    if (refuseSlip(object, kind)) return;
    if (this.#leftOut.changesResults(object, kind)) return;
    else if (this.#options.onUnknown !== undefined) this.#options.onUnknown(object, kind);
    else this.#leftOut.count(object, kind);
  }

  /** Items of a PodList may leave out what its name says: their kind. */
  #item(item: Field, listKind: string, apiVersion: () => Field): void {
    const kind = listKind.slice(0, -"List".length);
    if (kind !== "" && !item.at("kind").present && isModelled(kind, apiVersion())) {
      this.#read(item, kind);
    } else this.#object(item);
  }

  /** The same object in two files is one, as it is to kubectl apply; of a Namespace the last one counts. */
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
      noteUnmodelledFields(object.kind, field, this.#leftOut);
    } else if (object.kind === "Namespace") first.object = object;
    else if (!isSame(first.object, object)) {
      const place = `${first.field.file}:${first.field.in("metadata", "name").line()}`;
      const message = `expected each object once, ${describe(object.kind, namespace, name)} says something else at ${place}`;
      field.in("metadata", "name").problem(message, { hideValue: true });
    }
  }
}

function keyOf(kind: string, namespace: string, name: string): string {
  return `${kind}/${namespace}/${name}`;
}

/** Plain data that says the same, whatever the order of its members. */
function isSame(a: unknown, b: unknown): boolean {
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return a === b;
  const keys = Object.keys(a);
  return (
    keys.length === Object.keys(b).length &&
    keys.every((key) => Object.hasOwn(b, key) && isSame(a[key as keyof typeof a], b[key as keyof typeof b]))
  );
}

/** Problems of an item, told with its place in the whole document. */
class ProblemsWithin extends Problems {
  readonly #path: YamlPath;
  readonly #all: Problems;

  constructor(path: YamlPath, all: Problems) {
    super();
    this.#path = path;
    this.#all = all;
  }

  override add(problem: Problem): void {
    const within = formatPath(this.#path);
    const between = problem.path === "" || problem.path.startsWith("[") ? "" : ".";
    this.#all.add({ ...problem, path: `${within}${between}${problem.path}` });
  }
}

function isModelled(kind: string, apiVersion: Field): kind is KubernetesObject["kind"] {
  if (!Object.hasOwn(KINDS, kind)) return false;
  const version = apiVersion.optionalString();
  if (version === undefined) return true;
  const group = groupOf(version);
  return group === KINDS[kind as KubernetesObject["kind"]].group || OLD_GROUPS.has(group);
}

function describe(kind: string, namespace: string, name: string): string {
  return `${kind} ${namespace === "" ? "" : `${namespace}/`}${name === "" ? "(without a name)" : name}`;
}
