/**
 * Loads the Kubernetes objects of a scenario: manifests, inline objects, and the templates of pods that
 * arrive during the run.
 */

import type { ObjectLines } from "../../base/metrics/settings.ts";
import { namePattern } from "../../base/name-pattern.ts";
import { type Micros, parseDuration } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import { listText } from "../../base/words.ts";
import type { ArrivalClass, ArrivalModel } from "../../cluster/model/workload.ts";
import type { Node } from "../../kube/api/nodes.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodTemplate } from "../../kube/api/pods.ts";
import { ANNOTATION_OPERATOR } from "../../kube/api/well-known.ts";
import type { Job } from "../../kube/api/workloads.ts";
import type { Field } from "../../kube/read/field.ts";
import { expandPaths, type FileSource } from "../../kube/read/files.ts";
import { readDocuments } from "../../kube/read/json-documents.ts";
import { readManifests } from "../../kube/read/manifests.ts";
import { withMeshProxies } from "../../kube/read/mesh-proxies.ts";
import { operatorId } from "../../kube/read/operators/operator.ts";
import { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { Problems } from "../../kube/read/problems.ts";
import { addSettingLines } from "../../kube/read/setting-lines.ts";
import { describeMissing, missingStorage } from "../../kube/read/storage.ts";
import { listingOf, UNLISTED } from "../../kube/read/unlisted-files.ts";
import type { YamlDocument, YamlPath } from "../../kube/read/yaml-document.ts";
import { readManifestYaml } from "../../kube/read/yaml-reader.ts";
import {
  type AdmissionOptions,
  admitObjects,
  DEFAULT_ADMISSION,
  withinQuotas,
} from "../../kube/rules/admission.ts";
import { completeSnapshot } from "../../kube/rules/snapshot/complete.ts";
import { withPodAdditions, workloadsWithAdditions } from "../../kube/rules/snapshot/pod-additions.ts";
import { withPresentState } from "../../kube/rules/snapshot/present-state.ts";
import { storageAssumptions } from "../../kube/rules/storage-assumptions.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { addAssumption, DECIDING, KEY } from "../assumptions.ts";
import type { Calibration } from "../busy/calibration.ts";
import type { Facts } from "../evidence/facts.ts";
import { isEvidence, type RawManifest } from "../evidence/manifests.ts";
import { isBackupResource } from "../evidence/shown-copies.ts";
import { checkStoreReferences } from "../evidence/store-references.ts";
import { type CopiedGaps, isCopiedGaps, readCopiedGaps } from "../inventory/copied-gaps.ts";
import { distinctPaths, pathBeside, relativePath } from "../paths.ts";
import { checkReleaseNames, type ManifestsEntry, renderedDocuments } from "../rendered-sources.ts";
import { type DistributionSpec, durationUs, ratePerSecond, variateUs } from "../scalars.ts";
import type { AdmissionPlugin } from "../schema/control-plane.ts";
import type { ArrivalInput } from "../schema/workload.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import { type OmittedSource, reportSource, sourcesBesideManifests } from "../sources/omitted-sources.ts";
import { policyIn, type WrittenPolicy } from "./descheduler-policy.ts";
import { injectProxies } from "./mesh-proxies.ts";
import { presentStateAssumptions } from "./present-state.ts";
import { checkRunTimes, runTimeOf } from "./run-times.ts";

/**
 * What is needed to read a scenario's objects and report errors. `place` is the location of `spec` in the
 * scenario file.
 */
export interface ObjectContext {
  readonly file: string;
  readonly from: FileSource;
  readonly place: Place;
  readonly problems: Problems;
  /**
   * The `tolerationSeconds` for pods that have no not-ready or unreachable toleration. The default is that of
   * kube-apiserver.
   */
  readonly defaultTolerationSeconds?: NonNullable<AdmissionOptions["defaultTolerationSeconds"]>;
  /** The admission plugins that are enabled in addition to kube-apiserver's defaults. */
  readonly admissionPlugins?: readonly AdmissionPlugin[];
  readonly nativeSidecars?: boolean | undefined;
  /** Set if the scenario lists no call. */
  readonly withoutCalls?: boolean;
  readonly omittedSources?: readonly OmittedSource[] | undefined;
  /** The HPAScaleToZero feature gate. */
  readonly scaleToZero?: boolean;
  /** Whether a node of this name comes from the scenario's node pools. */
  readonly isPoolNode?: (name: string) => boolean;
  /** If set, these objects are used and the manifest files are not read. */
  readonly manifestObjects?: readonly KubernetesObject[];
  readonly configuration?: PodConfiguration;
  /** Changes the documents of the manifest files before their objects are read. */
  readonly editManifests?: ((documents: readonly YamlDocument[]) => YamlDocument[]) | undefined;
  /** If set, it is filled with the lines of the objects in the manifests. */
  readonly settingLines?: ObjectLines;
  /** The cluster whose objects are read, if the clusters have different manifests. */
  readonly settingsOfCluster?: string;
  readonly calibration?: Calibration;
  /** Without it, only what the scenario states is simulated. */
  readonly facts?: Facts | undefined;
  /** Set if a failure damages data, so that the resources of backups and delayed replicas are read. */
  readonly readsCopies?: boolean;
  /** Set if there are several clusters, so that a replica cluster can be the standby of a store. */
  readonly readsStandbys?: boolean;
  /** Whether the scenario itself describes an object that has no reader. */
  readonly describes?: (object: Field, kind: string) => boolean;
}

function admissionOptions({
  file,
  defaultTolerationSeconds,
  admissionPlugins = [],
}: ObjectContext): AdmissionOptions {
  return {
    ...DEFAULT_ADMISSION,
    ...(defaultTolerationSeconds && { defaultTolerationSeconds }),
    podTolerationRestriction: admissionPlugins.includes("PodTolerationRestriction"),
    injectors: KNOWN_PRODUCTS.meshes.injectors,
    file,
  };
}

export interface ScenarioObjects {
  /** The Kubernetes objects after admission control, except for Node objects. */
  readonly objects: readonly KubernetesObject[];
  /**
   * False if a file could not be read. An object that seems to be missing may then be defined in that file.
   */
  readonly complete: boolean;
  /** Set if the scenario names no ingress controller: the workload of that of each Service. No other Service passes one. */
  readonly controllerOf?: ReadonlyMap<string, string>;
}

/**
 * Returns the workloads that match a pattern such as `deployment/shop/*`. If none matches, it reports an
 * error at the field `of` below `place`.
 */
export function workloadsNamed(
  of: string,
  { objects, complete }: ScenarioObjects,
  place: Place,
  problems: Problems,
): readonly KubernetesObject[] {
  const pattern = namePattern(of);
  const found = objects.filter((object) => pattern.test(subjectOf(object)));
  if (found.length === 0 && complete) {
    const known = objects.map(subjectOf);
    addUnknown(place, ["of"], { what: "a workload in the manifests", value: of, known }, problems);
  }
  return found;
}

/** What the manifests contain besides the objects of the simulation. */
interface Collected {
  readonly configuration: PodConfiguration;
  readonly deschedulerPolicies: WrittenPolicy[];
  readonly rawManifests: RawManifest[];
  /** Every manifest, apart from those of pods and nodes, which a snapshot has in large numbers. */
  readonly manifests: RawManifest[];
  readonly copiedGaps: CopiedGaps[];
}

export type WrittenObjects = ScenarioObjects &
  Collected & {
    readonly nodes: readonly Node[];
    /** Set if these are the merged objects of several clusters. It has those of each. */
    readonly clusters?: readonly WrittenObjects[];
  };

/** Loads the objects that are applied at the start of the run. */
export function compileObjects(
  manifests: readonly ManifestsEntry[],
  inline: readonly Readonly<Record<string, unknown>>[],
  context: ObjectContext,
): WrittenObjects {
  const { problems, manifestObjects } = context;
  const before = problems.errorCount;
  const written = manifestObjects === undefined ? manifestDocuments(manifests, context) : [];
  const documents = context.editManifests?.(written) ?? written;
  const complete = problems.errorCount === before;
  const configuration = context.configuration ?? new PodConfiguration(KNOWN_PRODUCTS);
  const collected = {
    configuration,
    deschedulerPolicies: [],
    rawManifests: [],
    manifests: [],
    copiedGaps: [],
  };
  const given = [...(manifestObjects ?? []), ...readTogether(documents, inline, collected, context)];
  const { objects: completed, edited, warnings } = completeSnapshot(given, context.isPoolNode);
  const read = withPresentState(completed);
  for (const text of presentStateAssumptions(read))
    addAssumption(context.place, ["workload", "manifests"], text, problems, KEY);
  for (const text of storageAssumptions(read))
    addAssumption(context.place, ["workload", "manifests"], text, problems, DECIDING);
  if (edited.length > 0) {
    const text = `new pods for ${edited.map(subjectOf).join(", ")}, edited since the snapshot`;
    addAssumption(context.place, ["workload", "manifests"], text, problems);
  }
  const operators = new Set(read.map(({ metadata }) => metadata.annotations[ANNOTATION_OPERATOR]));
  for (const { assumes } of KNOWN_PRODUCTS.operators.filter((operator) =>
    operators.has(operatorId(operator)),
  )) {
    if (assumes !== undefined)
      addAssumption(context.place, ["workload", "manifests"], assumes, problems, KEY);
  }
  const nodes = read.filter((object) => object.kind === "Node");
  const rest = withPodAdditions(read, given, KNOWN_PRODUCTS.meshes.injectors).filter(
    (object) => object.kind !== "Node",
  );
  const extended = workloadsWithAdditions(rest);
  if (extended.length > 0) {
    const text = `new pods of ${listText(extended)} get what admission added to the pods of the snapshot`;
    addAssumption(context.place, ["workload", "manifests"], text, problems);
  }
  if (complete) {
    for (const message of warnings)
      addProblem(context.place, ["workload"], { message, warning: "completedInput" }, problems);
    for (const message of missingStorage(rest).map(describeMissing))
      addProblem(context.place, ["workload"], { message, warning: "unschedulablePod" }, problems);
    checkStoreReferences(collected.manifests, rest, context);
  }
  checkRunTimes(rest, context.place, problems);
  const admitted = admitObjects(injectProxies(rest, read, context), admissionOptions(context), problems);
  const warn = (message: string): void =>
    problems.add({ file: context.file, path: "", message, severity: "warning", warning: "exceededQuota" });
  return { objects: withinQuotas(admitted, warn), nodes, complete, ...collected };
}

/**
 * Returns the documents of all manifest files, charts and overlays. A path that matches no file is reported at its position in the
 * scenario.
 */
export function manifestDocuments(
  manifests: readonly ManifestsEntry[],
  { file, from, place, problems, omittedSources = [] }: ObjectContext,
): YamlDocument[] {
  checkReleaseNames(manifests, place, problems);
  const seen = new Set<string>();
  return manifests.flatMap((manifest, index) => {
    if (typeof manifest !== "string")
      return renderedDocuments(
        manifest,
        file,
        from,
        placeBelow(place, "workload", "manifests", index),
        problems,
      );
    const localProblems = new Problems();
    const paths = [pathBeside(file, manifest)];
    const files = expandPaths(paths, from, localProblems, (kind, folder) => {
      const writtenIn = place.document.positionOf([...place.at, "workload", "manifests", index]).file ?? file;
      return `list it as { ${kind}: ${relativePath(writtenIn, folder) || "."} } to render it`;
    });
    const folder = { path: pathBeside(file, manifest), written: manifest, files };
    const beside = localProblems.count > 0 ? [] : sourcesBesideManifests(folder, omittedSources, from);
    for (const source of beside)
      reportSource(source, placeBelow(place, "workload", "manifests", index), problems);
    // The scenario may name the objects in these files, so they are not skipped.
    for (const unlisted of listingOf(paths, files, from).unlisted) {
      const message = `${unlisted} is simulated although ${UNLISTED}; name the files instead of the folder`;
      const doubt = { about: unlisted.replace(/^.*[/\\]/, "") };
      addProblem(
        place,
        ["workload", "manifests", index],
        { message, warning: "unlistedFile", doubt },
        problems,
      );
    }
    for (const { message } of localProblems.list()) {
      addProblem(place, ["workload", "manifests", index], { message, value: manifest }, problems);
    }
    return files.flatMap((path) => {
      if (seen.has(path)) return [];
      seen.add(path);
      return [...readDocuments(path, from, problems)];
    });
  });
}

/** Returns a document for each item of `workload.objects`. */
export function inlineDocuments(inline: readonly unknown[], { document, at }: Place): YamlDocument[] {
  return inline.map((data, index) => ({
    file: document.file,
    data,
    positionOf: (path: YamlPath) => document.positionOf([...at, "workload", "objects", index, ...path]),
  }));
}

/**
 * A marker that is appended to the file name while inline objects are read, so that their problems can be
 * recognised and given the right path.
 */
const INLINE = "\u0000objects";

export function withoutInlineMarker(file: string): string {
  return file.split(INLINE)[0] ?? "";
}

/** Reads manifests and inline objects in one pass, so that an object that is defined in both is detected. */
function readTogether(
  documents: readonly YamlDocument[],
  inline: readonly Readonly<Record<string, unknown>>[],
  { configuration, deschedulerPolicies, rawManifests, manifests, copiedGaps }: Collected,
  {
    file: scenarioFile,
    place,
    problems,
    scaleToZero = false,
    withoutCalls = false,
    settingLines,
    settingsOfCluster,
    describes,
    readsCopies = false,
    readsStandbys = false,
  }: ObjectContext,
): KubernetesObject[] {
  const localProblems = new Problems();
  const input = inlineDocuments(inline, place).map((one, index) => ({
    ...one,
    file: `${one.file}${INLINE}${index}`,
    positionOf: (path: YamlPath) => {
      const { file = one.file, ...position } = one.positionOf(path);
      return { file: `${file}${INLINE}${index}`, ...position };
    },
  }));
  const shownName = distinctPaths(
    { ...place.document, file: scenarioFile },
    documents.map(({ file }) => file),
  );
  const keep = (manifest: RawManifest): void => {
    if (isEvidence(manifest)) rawManifests.push(manifest);
    if (manifest.kind !== "Pod" && manifest.kind !== "Node") manifests.push(manifest);
  };
  const claims = (object: Field, kind: string): boolean => {
    if (isCopiedGaps(object.value)) {
      copiedGaps.push(readCopiedGaps(object));
      return true;
    }
    keep({ kind, field: object });
    const policy = policyIn(object, kind, withoutInlineMarker);
    if (policy !== undefined) deschedulerPolicies.push(policy);
    return policy !== undefined || describes?.(object, kind) === true;
  };
  const objects = readManifests([...documents, ...input], localProblems, {
    products: KNOWN_PRODUCTS,
    listsOmissions: true,
    scaleToZero,
    withoutCalls,
    configuration,
    readsCopies,
    readsStandbys,
    isReadLater: (object, kind) => readsCopies && isBackupResource(object, kind),
    claims,
    onObject: (object, field) => {
      keep({ kind: object.kind, field, subject: subjectOf(object) });
      if (settingLines !== undefined)
        addSettingLines(
          settingLines,
          object,
          field,
          (file) => shownName(withoutInlineMarker(file)),
          settingsOfCluster,
        );
    },
  });
  for (const omission of localProblems.silentOmissions()) problems.addOmission(omission);
  for (const problem of localProblems.list()) {
    const [file = "", index] = problem.file.split(INLINE);
    const message = problem.message.replaceAll(new RegExp(`${INLINE}[0-9]+`, "g"), "");
    if (index === undefined) problems.add({ ...problem, message });
    else {
      const prefix = `spec.workload.objects[${index}]`;
      problems.add({
        ...problem,
        file,
        message,
        path: problem.path === "" ? prefix : `${prefix}.${problem.path}`,
      });
    }
  }
  return objects;
}

export const ADMISSION_KINDS: readonly KubernetesObject["kind"][] = [
  "PriorityClass",
  "RuntimeClass",
  "LimitRange",
  "Namespace",
  "LocalQueue",
];

/** Compiles the arrival streams. `objects` supplies the objects that admission control reads. */
export function compileArrivals(
  input: readonly ArrivalInput[],
  objects: readonly KubernetesObject[],
  horizonUs: Micros,
  context: ObjectContext,
): ArrivalModel[] {
  const admissionObjects = objects.filter(({ kind }) => ADMISSION_KINDS.includes(kind));
  return input.map((arrival, index): ArrivalModel => {
    const at = placeBelow(context.place, "workload", "arrivals", index);
    return {
      name: arrival.name ?? `arrivals-${index}`,
      process: processOf(arrival.process),
      startUs: durationUs(arrival.start ?? "0"),
      endUs: Math.min(horizonUs, arrival.end === undefined ? horizonUs : durationUs(arrival.end)),
      ...(arrival.count === undefined ? {} : { count: arrival.count }),
      order: "weighted",
      classes: classesOf(arrival, admissionObjects, at, context),
    };
  });
}

function processOf({ poisson, every, times }: ArrivalInput["process"]): ArrivalModel["process"] {
  if (poisson !== undefined) return { kind: "poisson", ratePerSecond: ratePerSecond(poisson) };
  if (every !== undefined) return { kind: "deterministic", intervalUs: durationUs(every) };
  return { kind: "times", atUs: (times ?? []).map(durationUs).sort((a, b) => a - b) };
}

interface ClassSource {
  readonly name?: string | undefined;
  readonly job?: string | undefined;
  readonly pods?: string | undefined;
  readonly weight?: number | undefined;
  readonly duration?: DistributionSpec | undefined;
}

function classesOf(
  arrival: ArrivalInput,
  admissionObjects: readonly KubernetesObject[],
  at: Place,
  context: ObjectContext,
): ArrivalClass[] {
  const sources: readonly (readonly [ClassSource, Place])[] =
    arrival.classes === undefined
      ? [[{ job: arrival.job, pods: arrival.pods }, at]]
      : arrival.classes.map((source, index) => [source, placeBelow(at, "classes", index)] as const);
  const fallback = arrival.duration === undefined ? undefined : variateUs(arrival.duration);
  return sources.flatMap(([source, place]) =>
    classesFrom(source, fallback, admissionObjects, place, context),
  );
}

/**
 * Reads a file of Pods or a Job, and returns one arrival class (a pod template with a sampling weight) for
 * each object. The weight of `source` is divided equally among the classes.
 */
function classesFrom(
  source: ClassSource,
  fallback: Variate | undefined,
  admissionObjects: readonly KubernetesObject[],
  place: Place,
  context: ObjectContext,
): ArrivalClass[] {
  const { file, from, problems } = context;
  const key = source.job === undefined ? "pods" : "job";
  const path = source.job ?? source.pods ?? "";
  const text = from.readFile(pathBeside(file, path));
  if (text === undefined) {
    addProblem(place, [key], { message: "expected a file that can be read", value: path }, problems);
    return [];
  }
  const expectedKind = key === "job" ? "Job" : "Pod";
  const read = readManifests(readManifestYaml(text, pathBeside(file, path), problems), problems, {
    products: KNOWN_PRODUCTS,
  });
  const injected = withMeshProxies([...admissionObjects, ...read], KNOWN_PRODUCTS.meshes, {
    nativeSidecars: context.nativeSidecars,
  });
  const templates = admitObjects(injected, admissionOptions(context), problems).flatMap((object) =>
    object.kind === expectedKind ? templateOf(object) : [],
  );
  if (templates.length === 0 || (key === "job" && templates.length > 1)) {
    const message = key === "job" ? "expected a file with one Job" : "expected a file with Pods";
    addProblem(place, [key], { message, value: path }, problems);
  }
  const durationUs = source.duration === undefined ? fallback : variateUs(source.duration);
  return templates.map(({ name, namespace, template, job }) => ({
    name: source.name ?? name,
    weight: (source.weight ?? 1) / templates.length,
    namespace,
    template,
    ...(job && { job, ...annotatedDuration(job) }),
    ...(durationUs === undefined ? {} : { durationUs }),
  }));
}

interface NamedTemplate {
  readonly name: string;
  readonly namespace: string;
  readonly template: PodTemplate;
  readonly job?: Job;
}

function annotatedDuration(job: Job): Pick<ArrivalClass, "durationUs"> {
  const value = parseDuration(runTimeOf(job) ?? "");
  return value === undefined ? {} : { durationUs: { kind: "constant", value } };
}

function templateOf(object: KubernetesObject): NamedTemplate[] {
  const { name, namespace } = object.metadata;
  if (object.kind === "Pod") {
    const { labels, annotations } = object.metadata;
    return [{ name, namespace, template: { labels, annotations, spec: object.spec } }];
  }
  if (object.kind !== "Job") return [];
  return [
    { name, namespace, template: object.template, job: { ...object, status: { succeeded: 0, failed: 0 } } },
  ];
}
