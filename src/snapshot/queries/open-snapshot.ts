/** Reads the inputs of the analyses that place pods without simulating time. */

import type { Micros } from "../../base/units/time.ts";
import { BadInput, stopOnErrors, stopOrWarn, type Warn } from "../../experiments/input/bad-input.ts";
import { userFiles } from "../../experiments/input/files.ts";
import { withRenderedSources } from "../../experiments/input/render-sources.ts";
import { describesDevices } from "../../kube/api/devices.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import {
  clusterVersionOf,
  DEFAULT_KUBERNETES_VERSION,
  type KubernetesVersion,
} from "../../kube/api/version.ts";
import type { FileSource, Renderings } from "../../kube/read/file-source.ts";
import { Problems } from "../../kube/read/problems.ts";
import { readYaml } from "../../kube/read/yaml-reader.ts";
import { PriorityClasses } from "../../kube/rules/admission.ts";
import { VOLUME_KINDS } from "../../placement/cluster.ts";
import type { ProfileSpec } from "../../policies/framework/profile-spec.ts";
import { defaultProfile } from "../../policies/profiles.ts";
import { POLICY_REGISTRY } from "../../policies/registry.ts";
import { parseScenario } from "../../scenario/scenario.ts";
import { readSchedulerConfiguration } from "../../scenario/scheduler-configuration.ts";
import { type ReadObjects, readObjects } from "../read.ts";
import { isScenario, type OpenedSnapshot, scenarioSnapshot } from "./scenario-snapshot.ts";

export interface SnapshotFiles {
  readonly snapshot: readonly string[];
  readonly config?: string;
  /** Default: the version of the snapshot's nodes, or that of the scenario. */
  readonly kubernetesVersion?: KubernetesVersion;
  readonly add?: readonly string[];
  readonly strict?: boolean;
  /**
   * Applies if the input is a scenario. If true, the analysis starts with the scenario's pods already
   * scheduled instead of Pending.
   */
  readonly settled?: boolean;
  /**
   * Applies if the input is a scenario. Its first replication is simulated up to this time, and the cluster's
   * state then is used as the snapshot.
   */
  readonly at?: Micros;
  /** Applies if the input is a scenario, and is required if that has several clusters. */
  readonly cluster?: string;
  /** What {@link withRenderedScenario} has rendered. */
  readonly renderings?: Renderings | undefined;
}

/** Prepares a query for the synchronous calls, which cannot render the charts and overlays of a scenario. */
export async function withRenderedScenario<Query extends SnapshotFiles>(query: Query): Promise<Query> {
  const [file = "", ...more] = query.snapshot;
  const from = userFiles();
  const parsed = more.length === 0 && isScenario(file, from) ? parseScenario(file, from).scenario : undefined;
  return parsed
    ? { ...query, renderings: (await withRenderedSources(parsed, from, query)).renderings }
    : query;
}

/** Throws {@link BadInput} with all validation errors. */
export function openSnapshot(
  {
    snapshot,
    config,
    add = [],
    strict = false,
    settled = false,
    at,
    kubernetesVersion,
    cluster,
    renderings,
  }: SnapshotFiles,
  warn: Warn,
  usesProfiles = config === undefined,
): OpenedSnapshot {
  const problems = new Problems();
  const from = { ...userFiles(), renderings };
  const [first = "", ...more] = snapshot;
  if (more.length === 0 && isScenario(first, from)) {
    // The additions are read twice, so the source has to keep the text of standard input.
    if (add.includes("-")) from.readFile("-");
    const state = {
      isSettled: settled || add.length > 0,
      usesProfiles,
      atUs: at,
      kubernetesVersion,
      cluster,
      // Their problems are reported below, where it is known whether the cluster has devices.
      addedObjects: readObjects(add, from, new Problems(), {}).objects,
    };
    const input = scenarioSnapshot(first, from, state, warn);
    const added = readObjects(add, from, problems, {
      hasDevices: input.snapshot.objects.some(describesDevices),
    });
    const profiles =
      config === undefined
        ? input.profiles
        : readProfiles(config, from, problems, "warning", input.kubernetesVersion);
    if (strict) problems.rejectTolerated();
    stopOnErrors(problems);
    return { ...input, added, profiles };
  }
  if (at !== undefined)
    throw new BadInput([`--at: expected a scenario to simulate up to that time, got ${snapshot.join(" ")}`]);
  if (cluster !== undefined)
    throw new BadInput([`--cluster: expected a scenario that has this cluster, got ${snapshot.join(" ")}`]);
  const unmodelled = strict ? "error" : "warning";
  const read = readObjects(snapshot, from, problems, { unmodelled, isSnapshot: true });
  if (!problems.hasErrors && !read.objects.some(({ kind }) => kind === "Node")) {
    problems.addFileError(snapshot.join(" "), "expected Node objects (kubectl get nodes,pods,… -A -o yaml)");
  }
  const added = readObjects(add, from, problems, {
    unmodelled,
    hasDevices: read.objects.some(describesDevices),
  });
  const version = kubernetesVersion ?? snapshotVersion(read.objects, snapshot.join(" "), problems);
  const profiles =
    config === undefined
      ? [defaultProfile(undefined, version)]
      : readProfiles(config, from, problems, unmodelled, version);
  warnOfMissingVolumes([...read.objects, ...added.objects], snapshot.join(" "), problems);
  const prioritized = withPriorities(read, snapshot.join(" "), problems);
  if (strict) problems.rejectTolerated();
  stopOrWarn(problems, warn);
  const leftOut = [...read.leftOut, ...added.leftOut].map(([kind, count]) => `${count} ${kind}`);
  if (leftOut.length > 0) warn(`ignored because they do not affect scheduling: ${leftOut.join(", ")}`);
  return { snapshot: prioritized, added, profiles, kubernetesVersion: version };
}

function snapshotVersion(
  objects: readonly KubernetesObject[],
  file: string,
  problems: Problems,
): KubernetesVersion {
  const cluster = clusterVersionOf(objects);
  if (cluster !== undefined && cluster.release !== cluster.modelled) {
    const message = `the nodes run Kubernetes ${cluster.release}, which is not modelled, so the scheduling rules of ${cluster.modelled} are used`;
    problems.add({ file, path: "", message, severity: "warning", warning: "otherCommand" });
  }
  return cluster?.modelled ?? DEFAULT_KUBERNETES_VERSION;
}

/**
 * Warns if an unscheduled pod has volume claims but the input has no storage objects at all. The snapshot was
 * then probably taken without them.
 */
function warnOfMissingVolumes(objects: readonly KubernetesObject[], file: string, problems: Problems): void {
  if (objects.some(({ kind }) => VOLUME_KINDS.includes(kind))) return;
  const claiming = objects.find(
    (object) =>
      object.kind === "Pod" &&
      object.spec.nodeName === undefined &&
      object.spec.volumes.some(({ claimName, ephemeral }) => (claimName ?? ephemeral) !== undefined),
  );
  if (claiming === undefined) return;
  const { namespace, name } = claiming.metadata;
  const message = `pod ${namespace}/${name} has volume claims, but the input has no storage objects, so volumes are not checked; add the output of kubectl get pv,pvc,storageclasses,csinodes`;
  problems.add({ file, path: "", message, severity: "warning", warning: "otherCommand" });
}

function readProfiles(
  file: string,
  from: FileSource,
  problems: Problems,
  unmodelled: "error" | "warning",
  kubernetesVersion: KubernetesVersion,
): readonly ProfileSpec[] {
  const text = from.readFile(file);
  if (text === undefined) {
    problems.addFileError(file, "expected a KubeSchedulerConfiguration that can be read");
    return [];
  }
  const [document] = readYaml(text, file, problems);
  if (document === undefined) {
    if (!problems.hasErrors)
      problems.addFileError(file, "expected a KubeSchedulerConfiguration, but the file is empty");
    return [];
  }
  const builtInNames = new Set(POLICY_REGISTRY.map(({ name }) => name));
  const place = { document, at: [] };
  const options = { unmodelled, kubernetesVersion };
  return readSchedulerConfiguration(document.data, place, builtInNames, problems, options)?.profiles ?? [];
}

/**
 * Resolves the priority of pods that have none from their PriorityClass, as the admission controller does.
 * Pods exported from a cluster already have a priority, but hand-written pods may not.
 */
function withPriorities(read: ReadObjects, file: string, problems: Problems): ReadObjects {
  const classes = new PriorityClasses(read.objects);
  const raw = new Map(read.raw);
  const objects = read.objects.map((object): KubernetesObject => {
    if (object.kind !== "Pod" || object.spec.priority !== undefined) return object;
    const path = `Pod ${object.metadata.namespace}/${object.metadata.name}: spec`;
    const admitted = { ...object, spec: classes.admit(object.spec, path, file, problems) };
    raw.set(admitted, read.raw.get(object) ?? {});
    return admitted;
  });
  return { ...read, objects, raw };
}
