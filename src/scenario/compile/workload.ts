/**
 * Compiles the traces, rollouts and traffic of a scenario, and resolves their references to objects and
 * centres.
 */

import { parseNamespacedName } from "../../base/metrics/subject.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { TrafficModel } from "../../cluster/model/network.ts";
import type { ArrivalModel, RolloutModel } from "../../cluster/model/workload.ts";
import type { Node } from "../../kube/api/nodes.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { GPU_MILLI_PER_GPU } from "../../kube/api/well-known.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { readTextParts } from "../../kube/read/text-parts.ts";
import {
  expectedArrivals,
  type OpenbArrivals,
  type OpenbNode,
  openbArrivals,
  openbNodeObjects,
  readOpenbNodes,
  readOpenbPods,
} from "../../kube/traces/openb.ts";
import { readTasks, taskArrivals } from "../../kube/traces/tasks.ts";
import type { Topology } from "../../topology/topology.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import { DEAD_CONNECTION_TIMEOUT } from "../defaults.ts";
import { pathBeside, pathInFolder } from "../paths.ts";
import { durationUs, fractionOf, ratePerSecond } from "../scalars.ts";
import type { WorkloadInput } from "../schema/workload.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import type { ServiceUsers } from "../traffic.ts";
import { centresOf } from "./locations.ts";
import type { ObjectContext, ScenarioObjects } from "./objects.ts";

export interface CompiledTraces {
  readonly nodes: readonly Node[];
  readonly arrivals: readonly ArrivalModel[];
}

/** If `folder` is given, the trace files are read from it instead of from their paths in the scenario. */
export function compileTraces(
  input: NonNullable<WorkloadInput["traces"]>,
  folder: string | undefined,
  horizonUs: Micros,
  context: ObjectContext,
): CompiledTraces {
  const { file, place, problems } = context;
  const nodes: Node[] = [];
  const arrivals: ArrivalModel[] = [];
  const add = (arriving: ArrivalModel, at: Place): void => {
    warnOfLatePods(arriving, horizonUs, at, problems);
    arrivals.push({ ...arriving, endUs: Math.min(arriving.endUs, horizonUs) });
  };
  const pathOf = (path: string): string =>
    folder === undefined ? pathBeside(file, path) : pathInFolder(folder, path);
  const reportMissing = (at: Place, path: string): void => {
    const where = folder === undefined ? "" : ` in ${folder}`;
    addProblem(at, [], { message: `expected a file that can be read${where}`, value: path }, problems);
  };
  for (const [index, { openb, tasks }] of input.entries()) {
    const at = placeBelow(place, "workload", "traces", index);
    if (openb !== undefined) {
      const below = placeBelow(at, "openb");
      const compiled = compileOpenb(
        `openb-${index}`,
        openb,
        { pathOf, reportMissing, horizonUs, place: below },
        context,
      );
      nodes.push(...(compiled?.nodes ?? []));
      if (compiled?.arriving !== undefined) add(compiled.arriving, below);
    }
    if (tasks !== undefined) {
      const path = pathOf(tasks.file);
      const parts = readTextParts(path, context.from);
      if (parts === undefined) {
        reportMissing(placeBelow(at, "tasks", "file"), tasks.file);
        continue;
      }
      const listed = readTasks(parts, path, problems, tasks.limit);
      const { order = "recorded", requeue } = tasks;
      if (listed.length === 0) continue;
      add(taskArrivals(`tasks-${index}`, listed, order, requeue), placeBelow(at, "tasks"));
      if (requeue !== undefined && !listed.some(({ job }) => job)) {
        const message = "this has no effect, because no task has a value in the column job";
        addProblem(at, ["tasks", "requeue"], { message, warning: "noEffect" }, problems);
      }
    }
  }
  return { nodes, arrivals };
}

interface TraceFiles {
  readonly pathOf: (path: string) => string;
  /** Reports that the file named at `at` cannot be read. */
  readonly reportMissing: (at: Place, path: string) => void;
  readonly horizonUs: Micros;
  /** The position of the trace in the scenario. */
  readonly place: Place;
}

type OpenbInput = NonNullable<NonNullable<WorkloadInput["traces"]>[number]["openb"]>;

function compileOpenb(
  name: string,
  openb: OpenbInput,
  { pathOf, reportMissing, horizonUs, place }: TraceFiles,
  { from, problems }: ObjectContext,
): { readonly nodes: readonly Node[]; readonly arriving?: ArrivalModel } | undefined {
  const read = (key: "nodes" | "pods"): readonly [text: string, path: string] | undefined => {
    const path = pathOf(openb[key]);
    const text = from.readFile(path);
    if (text !== undefined) return [text, path];
    reportMissing(placeBelow(place, key), openb[key]);
    return undefined;
  };
  const nodeList = read("nodes");
  const podList = read("pods");
  if (nodeList === undefined || podList === undefined) return undefined;
  const listed = readOpenbNodes(...nodeList, problems);
  const nodes = openbNodeObjects(listed);
  const pods = readOpenbPods(...podList, problems, openb.spacing === undefined).slice(0, openb.limit);
  // `readOpenbPods` has already reported that the trace has no pods.
  if (pods.length === 0) return { nodes };
  const spacingUs = openb.spacing === undefined ? undefined : durationUs(openb.spacing);
  const mode = arrivalsOf(spacingUs, openb, listed);
  const arriving = openbArrivals(name, pods, mode);
  if (mode.kind === "shuffled") {
    const last = expectedArrivals(pods, mode.gpuMilliTotal) * mode.spacingUs;
    if (last > horizonUs) {
      const message = `the horizon ends before all pods have arrived; the last one is expected at ${Math.ceil(last / SECOND)}s`;
      addProblem(place, [], { message, warning: "afterHorizon" }, problems);
    }
  }
  if (openb.shuffled !== true) {
    const text = "the pods always arrive in the recorded order, so the results hold only for that order";
    addAssumption(place, ["shuffled"], `${text}; \`shuffled: true\` varies it`, problems, {
      ...KEY,
      fact: text,
    });
  }
  const isShuffled = mode.kind === "lifetimes" && openb.shuffled === true;
  return { nodes, arriving: isShuffled ? { ...arriving, order: { kind: "shuffled" } } : arriving };
}

function arrivalsOf(
  spacingUs: Micros | undefined,
  { shuffled, load }: OpenbInput,
  nodes: readonly OpenbNode[],
): OpenbArrivals {
  if (spacingUs === undefined) return { kind: "lifetimes" };
  if (shuffled !== true) return { kind: "arrivalsOnly", spacingUs };
  const gpuMilli = nodes.reduce((sum, { gpus }) => sum + gpus * GPU_MILLI_PER_GPU, 0);
  return { kind: "shuffled", spacingUs, ...(load === undefined ? {} : { gpuMilliTotal: load * gpuMilli }) };
}

function warnOfLatePods(arriving: ArrivalModel, horizonUs: Micros, at: Place, problems: Problems): void {
  if (arriving.process.kind !== "times") return;
  const { atUs } = arriving.process;
  const late = atUs.filter((timeUs) => timeUs >= horizonUs).length;
  if (late === 0) return;
  const what = arriving.classes.some(({ job }) => job) ? "jobs" : "pods";
  const lastSeconds = Math.ceil((atUs.at(-1) ?? 0) / SECOND);
  const message = `${late} of ${atUs.length} ${what} arrive after the horizon and are left out; the last one arrives at ${lastSeconds}s`;
  addProblem(at, [], { message, warning: "afterHorizon" }, problems);
}

export const ROLLOUT_KINDS = {
  deployment: "Deployment",
  statefulSet: "StatefulSet",
  daemonSet: "DaemonSet",
  replicaSet: "ReplicaSet",
} as const;

/**
 * Compiles `workload.rollouts`. `place` is the location of `spec` in the scenario file, for error messages.
 */
export function compileRollouts(
  input: NonNullable<WorkloadInput["rollouts"]>,
  { objects, complete }: ScenarioObjects,
  place: Place,
  problems: Problems,
): RolloutModel[] {
  return input.flatMap((rollout, index) => {
    const at = placeBelow(place, "workload", "rollouts", index);
    const key = (["deployment", "statefulSet", "daemonSet", "replicaSet"] as const).find(
      (candidate) => rollout[candidate] !== undefined,
    );
    if (key === undefined) return [];
    const kind = ROLLOUT_KINDS[key];
    const found = findObject(rollout[key] ?? "", kind, { objects, complete }, placeBelow(at, key), problems);
    if (found === undefined) return [];
    const change = rollout.change === "create" ? undefined : changeOf(rollout.change);
    if (kind === "DaemonSet" && change?.kind !== "template") {
      addProblem(
        at,
        ["change"],
        { message: "expected template, because a DaemonSet has no replicas" },
        problems,
      );
    }
    const { namespace, name } = found.metadata;
    // `change: create` is not valid for a workload. The entry is skipped here, and `compileDiscovery` reports
    // the error.
    if (change === undefined) return [];
    if (kind === "ReplicaSet" && "defect" in change) {
      const message =
        "expected a Deployment, StatefulSet or DaemonSet, because a ReplicaSet does not roll out";
      addProblem(at, [key], { message }, problems);
    }
    return [{ atUs: durationUs(rollout.at), kind, namespace, name, change }];
  });
}

function changeOf(
  change: Exclude<NonNullable<WorkloadInput["rollouts"]>[number]["change"], "create">,
): RolloutModel["change"] {
  if (change === "template") return { kind: "template" };
  if ("replicas" in change) return { kind: "scale", replicas: change.replicas };
  const { image, ready = true, crashes = false } = change;
  if (ready && !crashes) return { kind: "template" };
  const kind = crashes ? "crashes" : "neverResponds";
  return { kind: "template", defect: { kind, ...(image === undefined ? {} : { image }) } };
}

/**
 * Compiles `workload.traffic`. `place` is the location of `spec` in the scenario file, for error messages.
 */
export function compileTraffic(
  users: readonly ServiceUsers[],
  { objects, complete }: ScenarioObjects,
  topology: Topology,
  place: Place,
  problems: Problems,
): TrafficModel[] {
  const first = new Map<string, ServiceUsers>();
  const compiled = new Map<string, TrafficModel>();
  for (const one of users) {
    const { input, index, service } = one;
    const { from, keepAliveFraction, host } = input;
    const at = placeBelow(place, "workload", "traffic", index);
    const rates = ratesByCentre(from, topology, placeBelow(at, "from"), problems).map(
      (rate) => rate * one.fraction,
    );
    const reference = input.service ?? service;
    const found = findObject(
      reference,
      "Service",
      { objects, complete },
      placeBelow(at, "service"),
      problems,
    );
    if (found === undefined) continue;
    const { namespace, name } = found.metadata;
    const before = first.get(service);
    const sum = compiled.get(service);
    if (before !== undefined && sum !== undefined) {
      if (canMerge(before, one)) {
        const ratePerSecond = sum.ratePerSecond.map((rate, centre) => rate + (rates[centre] ?? 0));
        compiled.set(service, { ...sum, ratePerSecond });
      } else {
        const message = "expected only one traffic entry for each Service";
        addProblem(at, [host === undefined ? "service" : "host"], { message, value: reference }, problems);
      }
      continue;
    }
    first.set(service, one);
    if (input.inCluster === true && found.kind === "Service" && found.routing?.internalLocal === true) {
      const message =
        "expected workload.calls instead: with internalTrafficPolicy Local, the result depends on the client's node";
      addProblem(at, ["inCluster"], { message }, problems);
    }
    compiled.set(service, {
      namespace,
      service: name,
      ratePerSecond: rates,
      ...(keepAliveFraction === undefined
        ? {}
        : {
            keepAliveFraction: fractionOf(keepAliveFraction),
            deadConnectionUs: durationUs(input.deadConnectionTimeout ?? DEAD_CONNECTION_TIMEOUT),
            ...(input.connectionLifetime !== undefined && {
              connectionLifetimeUs: durationUs(input.connectionLifetime),
            }),
          }),
      ...(input.inCluster === true && { inCluster: true }),
    });
  }
  return [...compiled.values()];
}

/**
 * Returns true if the request rates of two traffic entries for the same Service can be added up. Both entries
 * must reach the Service by a host name, and their clients must behave alike. A series gives absolute rates, so it
 * cannot be shared.
 */
function canMerge(one: ServiceUsers, other: ServiceUsers): boolean {
  const behaviourOf = ({ input }: ServiceUsers): string =>
    JSON.stringify([
      input.keepAliveFraction,
      input.deadConnectionTimeout,
      input.connectionLifetime,
      input.timeout,
      input.retries,
      input.shape,
    ]);
  return (
    one.input.host !== undefined &&
    other.input.host !== undefined &&
    one.input.shape?.series === undefined &&
    behaviourOf(one) === behaviourOf(other)
  );
}

/**
 * Returns the request rate of each centre, indexed by centre id. A site's rate is split evenly among its
 * centres.
 */
function ratesByCentre(
  from: Readonly<Record<string, string>>,
  topology: Topology,
  place: Place,
  problems: Problems,
): number[] {
  const rates = topology.centres.map(() => 0);
  for (const [name, input] of Object.entries(from)) {
    const entering = centresOf(name, { topology }, placeBelow(place, name), problems);
    for (const id of entering) rates[id] = (rates[id] ?? 0) + ratePerSecond(input) / entering.length;
  }
  return rates;
}

/** Finds the object named `namespace/name`. A name without a namespace is in `default`. */
function findObject(
  reference: string,
  kind: KubernetesObject["kind"],
  { objects, complete }: ScenarioObjects,
  place: Place,
  problems: Problems,
): KubernetesObject | undefined {
  const { namespace, name } = parseNamespacedName(reference);
  const found = objects.find(
    (object) =>
      object.kind === kind && object.metadata.name === name && object.metadata.namespace === namespace,
  );
  if (found !== undefined) return found;
  const known = objects
    .filter((object) => object.kind === kind)
    .map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  if (complete)
    addUnknown(place, [], { what: `a ${kind} in the manifests`, value: reference, known }, problems);
  return undefined;
}
