/**
 * Many groups of a repository differ only in their names, or in values that cannot affect a trial. They have the same
 * shape, which needs to be simulated only once.
 *
 * The shape of a job is the job without those values, and with stand-ins for its names. It depends on nothing but the
 * job, so a group has the same results whichever groups it shares them with. Whatever is not known to be replaceable
 * stays, and then the group merely shares with fewer others.
 *
 * A replay has the user's names, and random streams are named after workloads and Services. A job whose durations come
 * from such a stream is therefore its own shape.
 */
import { isMapping, mappingAt } from "../../base/units/plain-data.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { podSpecOf } from "../../kube/rules/workload-kinds.ts";
import { isAnnotated } from "../../scenario/applications/find.ts";
import { MESH_FACETS } from "../../scenario/compile/mesh-policies.ts";
import type { TrialJob, TrialResults } from "../trials/types.ts";
import { POD_KINDS, visitJob } from "./slots.ts";
import { STAND_IN, type StandIns, standInsFor } from "./stand-ins.ts";

export interface Shape {
  readonly job: TrialJob;
  /** Puts the user's names into the results of `job`. */
  readonly restored: (results: TrialResults) => TrialResults;
}

/** `objects` are those of the job's manifests. */
export function shapeOf(original: TrialJob, objects: readonly KubernetesObject[]): Shape {
  if (!isShareable(original, objects)) return { job: original, restored: (results) => results };
  const job = withoutIdleFields(original, objects);
  const standIns = standInsFor(job, objects);
  const renamed = visitJob(job, { replace: (role, value) => standIns.get(role)?.get(value) ?? value });
  return { job: { ...renamed, name: "group" }, restored: restorer(standIns) };
}

function isShareable(job: TrialJob, objects: readonly KubernetesObject[]): boolean {
  if (job.scope !== "sampled" || job.exhaustive || job.meshGaps.length > 0) return false;
  const { timings = [], ...workload } = job.spec.workload ?? {};
  const settings = JSON.stringify({ ...job.spec, workload });
  return (
    objects.every((object) => POD_KINDS.has(object.kind) || podSpecOf(object) === undefined) &&
    !samplesByName(job, objects) &&
    !objects.some(choosesZonesByName) &&
    // A pattern that matches a part of a name would not match its stand-in.
    !settings.includes("*") &&
    timings.every(({ of }) => /^[^/]+(?:\/(?:\*|[^/*]+)){2}$/.test(of)) &&
    !STAND_IN.test(JSON.stringify(job))
  );
}

/** UIDs, elections, health checks, ejections and timings with a distribution come from streams with names. */
function samplesByName({ spec }: TrialJob, objects: readonly KubernetesObject[]): boolean {
  const ejects = ({ kind, metadata }: KubernetesObject): boolean =>
    kind === "DestinationRule" ||
    MESH_FACETS.some(({ ejectionAnnotation: key }) => key !== undefined && key in metadata.annotations);
  return (
    spec.controlPlane?.controllerManager?.deletionTieBreak !== "newest" ||
    (spec.applications?.rules ?? []).length > 0 ||
    (spec.network?.entryPoints ?? []).length > 0 ||
    (spec.workload?.timings ?? []).some((entry) => Object.values(entry).some(isMapping)) ||
    objects.some((object) => isAnnotated(object) || ejects(object))
  );
}

/** With Immediate binding, the zone of a volume follows from the name of its claim. */
function choosesZonesByName(object: KubernetesObject): boolean {
  return (
    object.kind === "StorageClass" &&
    object.volumeBindingMode === "Immediate" &&
    object.replication !== "allZones"
  );
}

/** The volumes that the kubelet fills from the API. Mounting them takes no simulated time. */
const API_VOLUMES = ["configMap", "secret", "projected", "downwardAPI"];
/** The estimated nodes have enough of these for any pod, and no score of the trials reads them. */
const AMPLE_RESOURCES = ["cpu", "memory", "ephemeral-storage"];

function withoutIdleFields(job: TrialJob, objects: readonly KubernetesObject[]): TrialJob {
  const readsRequests =
    job.knowsNodes ||
    job.spec.autoscaling !== undefined ||
    job.spec.controlPlane?.scheduler !== undefined ||
    objects.some(({ kind }) => kind === "LimitRange" || kind === "ResourceQuota");
  // The trials have no registry, so every pod takes the same time to get its images.
  const container = ({ imagePullPolicy, resources, ...rest }: Mapping): Mapping => ({
    ...rest,
    resources: readsRequests ? resources : withoutAmpleResources(resources),
  });
  const withoutIdle = (manifest: Mapping): Mapping => {
    if (!POD_KINDS.has(manifest.kind)) return manifest;
    const template = mappingAt(manifest, "spec", "template");
    const { volumes, initContainers, containers, ...pod } = mappingAt(template, "spec");
    const spec = {
      ...pod,
      volumes: mappingsIn(volumes).filter(
        (volume) => !API_VOLUMES.some((source) => isMapping(volume[source])),
      ),
      initContainers: mappingsIn(initContainers).map(container),
      containers: mappingsIn(containers).map(container),
    };
    return { ...manifest, spec: { ...mappingAt(manifest, "spec"), template: { ...template, spec } } };
  };
  return {
    ...job,
    manifests: job.manifests.map((one) => ({ ...one, manifests: one.manifests.map(withoutIdle) })),
  };
}

function withoutAmpleResources(resources: unknown): Mapping {
  const scarce = (list: string): Mapping =>
    Object.fromEntries(
      Object.entries(mappingAt(resources, list)).filter(([name]) => !AMPLE_RESOURCES.includes(name)),
    );
  return { ...mappingAt(resources), requests: scarce("requests"), limits: scarce("limits") };
}

function mappingsIn(list: unknown): Mapping[] {
  return Array.isArray(list) ? list.filter(isMapping) : [];
}

/** No text of the job resembles a stand-in, and each text is searched once, so the user's text is never replaced. */
function restorer(standIns: StandIns): Shape["restored"] {
  const pairs = [...standIns.values()].flatMap((own) => [...own]);
  const originals = new Map(
    pairs.flatMap(([value, standIn]) => (typeof standIn === "string" ? [[standIn, String(value)]] : [])),
  );
  // The last alternative never matches. Without it, a job without stand-ins would have a pattern that always does.
  const pattern = new RegExp([...originals.keys(), "(?!)"].join("|"), "gi");
  const originalOf = (found: string): string => {
    const original = originals.get(found.toLowerCase()) ?? found;
    // A sentence starts with a capital letter.
    return found.startsWith("Z") ? original.charAt(0).toUpperCase() + original.slice(1) : original;
  };
  // Each job has a pattern of its own, which is slow until it has been used often.
  const restoredText = (text: string): string =>
    STAND_IN.test(text) ? text.replace(pattern, originalOf) : text;
  const restored = (value: unknown): unknown => {
    if (typeof value === "string") return restoredText(value);
    if (Array.isArray(value)) return value.map(restored);
    if (!isMapping(value)) return value;
    const copy: Record<string, unknown> = {};
    for (const key in value) copy[restoredText(key)] = restored(value[key]);
    return copy;
  };
  return (results) => restored(results) as TrialResults;
}
