/** Compiles `topology.disks`, `workload.diskWrites` and `kubelet.evictionHard`. */
import { namePattern } from "../../base/name-pattern.ts";
import type {
  DiskAmount,
  DiskModel,
  DiskSettings,
  DiskWrite,
  DiskWriter,
} from "../../cluster/load/rules/disk-model.ts";
import { diskOf, diskSettingsOf } from "../../cluster/load/rules/node-disk.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { PodSpec, Volume } from "../../kube/api/pods.ts";
import type { Job } from "../../kube/api/workloads.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { Topology } from "../../topology/topology.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import { DISK_DEFAULTS } from "../defaults.ts";
import { bytesOf, fractionOf, growthPerSecondOf } from "../scalars.ts";
import type { DiskWriteInput, NodeDiskInput } from "../schema/disks.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import { runsOf } from "./init-containers.ts";
import { type ObjectContext, type ScenarioObjects, workloadsNamed } from "./objects.ts";

/** `jobs` are the Jobs that the CronJobs create. */
export function compileDisks(
  spec: ScenarioSpec,
  { topology, controlPlane }: Pick<Model, "topology" | "controlPlane">,
  loaded: ScenarioObjects,
  jobs: readonly Job[],
  context: ObjectContext,
): Pick<Model, "disks"> {
  const { place, problems } = context;
  const [listed, writes] = [spec.topology?.disks ?? [], spec.workload?.diskWrites ?? []];
  if (listed.length === 0 && writes.length === 0) return {};
  const at =
    writes.length > 0 ? placeBelow(place, "workload", "diskWrites") : placeBelow(place, "topology", "disks");
  if (controlPlane.mode === "ideal") {
    const message =
      "expected controlPlane.mode: full, because an ideal control plane does not taint a node with DiskPressure";
    addProblem(at, [], { message }, problems);
  }
  const disks: DiskModel = {
    evictionHard: Object.values(spec.kubelet?.evictionHard ?? DISK_DEFAULTS.evictionHard).flatMap((one) =>
      one === undefined ? [] : amountOf(one),
    ),
    disks: listed.map(settingsOf),
    writers: compileWriters(writes, loaded, jobs, context),
  };
  checkDisks(disks, topology, at, context);
  addAssumptions(spec, disks, topology, context);
  return { disks };
}

function amountOf(input: string): DiskAmount {
  return input.endsWith("%") ? { fraction: fractionOf(input) } : { bytes: bytesOf(input) };
}

export function settingsOf({ nodes = "*", size, used, growth }: NodeDiskInput): DiskSettings {
  return {
    nodes,
    ...(size && { sizeBytes: bytesOf(size) }),
    ...(used && { used: amountOf(used) }),
    ...(growth && { growthBytesPerSecond: growthPerSecondOf(growth) }),
  };
}

/** `at` is the field that needs the disks. */
function checkDisks(
  model: DiskModel,
  { nodes }: Topology,
  at: Place,
  { place, problems }: ObjectContext,
): void {
  const known = nodes.map(({ name }) => name);
  for (const [index, { nodes: value }] of model.disks.entries()) {
    const pattern = namePattern(value);
    if (!known.some((name) => pattern.test(name)))
      addUnknown(place, ["topology", "disks", index, "nodes"], { what: "a node", value, known }, problems);
  }
  const disks = nodes.map((node) => diskOf(model, node));
  const unsized = known[disks.indexOf(undefined)];
  if (unsized !== undefined) {
    const message = `expected a size for every node in topology.disks, such as [{ size: 100Gi, used: 30% }], because ${unsized} has no allocatable ephemeral-storage`;
    addProblem(at, [], { message }, problems);
  }
  const overfull = known[disks.findIndex((disk) => disk !== undefined && disk.initialBytes > disk.sizeBytes)];
  if (overfull !== undefined) {
    const message = `expected \`used\` to be at most the size of the disk, but it is more for ${overfull}`;
    addProblem(place, ["topology", "disks"], { message }, problems);
  }
  const tooSmall = known[disks.findIndex((disk) => disk !== undefined && disk.thresholdBytes <= 0)];
  if (tooSmall !== undefined) {
    const message = `expected thresholds below the size of every disk, but that of ${tooSmall} is no larger`;
    addProblem(place, ["kubelet", "evictionHard"], { message }, problems);
  }
}

function addAssumptions(
  spec: ScenarioSpec,
  { disks }: DiskModel,
  { nodes }: Topology,
  context: ObjectContext,
): void {
  const assume = (field: string, text: string): void =>
    addAssumption(context.place, field, text, context.problems, KEY);
  const settings = nodes.map(({ name }) => diskSettingsOf(disks, name));
  if (settings.some(({ sizeBytes }) => sizeBytes === undefined))
    assume("topology.disks", "a node's allocatable ephemeral-storage is 90 % of its disk");
  if (settings.some(({ used }) => used === undefined))
    assume("topology.disks", "a disk without `used` is empty at the start");
  if (spec.kubelet?.evictionHard === undefined)
    assume("kubelet.evictionHard", "the kubelet evicts pods when a disk is 85 % full");
  for (const [index, { to, upTo }] of (spec.workload?.diskWrites ?? []).entries())
    if (to === "logs" && upTo === undefined)
      assume(
        `workload.diskWrites[${index}].upTo`,
        `the kubelet rotates a container's logs at ${DISK_DEFAULTS.logsMax}`,
      );
}

function compileWriters(
  input: readonly DiskWriteInput[],
  loaded: ScenarioObjects,
  jobs: readonly Job[],
  { place, problems }: ObjectContext,
): Map<string, DiskWriter> {
  const specs = new Map(
    loaded.objects.flatMap((object) => {
      const spec = object.kind === "CronJob" ? object.jobTemplate.template.spec : podSpecOf(object);
      return spec === undefined ? [] : [[object, spec] as const];
    }),
  );
  const workloads = { ...loaded, objects: [...specs.keys()] };
  const writers = new Map<string, DiskWriter>();
  for (const [index, entry] of input.entries()) {
    const at = placeBelow(place, "workload", "diskWrites", index);
    for (const found of workloadsNamed(entry.of, workloads, at, problems)) {
      const of = subjectOf(found);
      if (entry.to === "localVolume" && !specs.get(found)?.volumes.some(isClaim)) {
        const message = `expected a workload that mounts a claim, but ${of} has none`;
        addProblem(at, ["to"], { message, value: entry.to }, problems);
      }
      const write = writeOf(entry, of, specs.get(found)?.volumes ?? [], at, problems);
      const writer = { of, writes: [...(writers.get(of)?.writes ?? []), write] };
      for (const run of [found, ...runsOf(found, jobs)]) writers.set(subjectOf(run), writer);
    }
  }
  return writers;
}

function isClaim({ claimName, volumeClaimTemplate }: Volume): boolean {
  return (claimName ?? volumeClaimTemplate) !== undefined;
}

const IS_VOLUME_FOR = {
  emptyDir: ({ emptyDir }: Volume) => emptyDir !== undefined,
  hostPath: ({ local, emptyDir }: Volume) => local === true && emptyDir === undefined,
} as const;

function writeOf(
  {
    to = "writableLayer",
    volume,
    rate,
    upTo = to === "logs" ? DISK_DEFAULTS.logsMax : undefined,
  }: DiskWriteInput,
  of: string,
  volumes: PodSpec["volumes"],
  place: Place,
  problems: Problems,
): DiskWrite {
  const amounts = {
    bytesPerSecond: growthPerSecondOf(rate),
    bytesMax: upTo === undefined ? Number.POSITIVE_INFINITY : bytesOf(upTo),
  };
  if (to === "writableLayer" || to === "logs") return { to: "container", ...amounts };
  if (to === "localVolume") return { to: "host", ...amounts };
  const known = volumes.filter(IS_VOLUME_FOR[to]).map(({ name }) => name);
  const [first = ""] = known;
  if (known.length === 0)
    addProblem(
      place,
      ["to"],
      { message: `expected a volume of this kind on the disk, but ${of} has none`, value: to },
      problems,
    );
  else if (to === "emptyDir" && volume === undefined && known.length > 1) {
    const message = `expected \`volume\` beside it, because ${of} has several: ${known.join(", ")}`;
    addProblem(place, ["to"], { message, value: to }, problems);
  } else if (to === "emptyDir" && !known.includes(volume ?? first))
    addUnknown(place, ["volume"], { what: `an emptyDir of ${of}`, value: volume ?? first, known }, problems);
  return to === "hostPath" ? { to: "host", ...amounts } : { to, volume: volume ?? first, ...amounts };
}
