/** What the trials of one job know about its cluster after the pods have started without any failure. */
import type { PodRow } from "../../base/metrics/replication.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { ApplicationModel } from "../../cluster/applications/rules/model.ts";
import type { MeshRouteModel } from "../../cluster/model/mesh.ts";
import type { Model } from "../../cluster/model/model.ts";
import { Placements } from "../../cluster/results/placement.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Pod } from "../../kube/api/pods.ts";
import { type ProviderPool, poolFinder } from "../../kube/providers/pools.ts";
import { keepsRunning } from "../../kube/rules/pod-index.ts";
import { selectsOnePod } from "../../kube/rules/service-clients.ts";
import { topLevelObjects } from "../../kube/rules/snapshot/workloads.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { belongsToNodes } from "../../remedies/manifests/owners.ts";
import { frozenWorkloads } from "../../remedies/manifests/present-state.ts";
import { warmUpFor } from "../../scenario/init/facts.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import { brokenPodsByWorkload } from "./broken-pods.ts";
import { causeSentence } from "./causes.ts";
import type { Simulator, TrialRun } from "./simulator.ts";
import { type Coverage, coversServices, type TrialJob, type UncheckedService } from "./types.ts";

/** Pods get this long to become Ready. Idle fast-forward skips the time that they do not need. */
const START_HORIZON = "3h";
/** A Service with a lower success rate than this without any failure cannot be checked. */
const HEALTHY_SUCCESS_RATE = 0.99;

export interface TrialTarget {
  /** `service/NAMESPACE/NAME`, or undefined for a workload that no checked Service selects. */
  readonly service?: string;
  /** The workloads that the Service selects, or those that `route` leads to. */
  readonly backends: readonly string[];
  /** Set if a mesh sends the requests to subsets or to other Services. */
  readonly route?: MeshRouteModel;
  /** True if the Service selects a pod of a StatefulSet by its name or ordinal. */
  readonly isForOnePod?: boolean;
  /** True for a workload that gets no requests, and whose outage is the time in which it has no pod. */
  readonly isWorker?: boolean;
  readonly application?: ApplicationModel;
  /** Every workload whose pods decide the outcome: the backends, the other members and the operator. */
  readonly involved: readonly string[];
}

export interface TrialSetup {
  readonly job: TrialJob;
  readonly model: Model;
  readonly start: TrialRun;
  readonly placements: Placements;
  /** The workloads and bare pods, by name. */
  readonly workloads: ReadonlyMap<string, KubernetesObject>;
  /** The workloads whose pods differ in their roles: the members of an application, and those of which a Service selects one pod. */
  readonly members: ReadonlySet<string>;
  /** The pods of a snapshot that stay broken, by workload. */
  readonly broken: ReadonlyMap<string, readonly Pod[]>;
  /** The workloads that a snapshot shows to be unable to start any pod. They get no rollout. */
  readonly unstartable: ReadonlySet<string>;
  /** The objects of each kind. */
  readonly objects: ReadonlyMap<string, readonly KubernetesObject[]>;
  readonly targets: readonly TrialTarget[];
  readonly unchecked: readonly UncheckedService[];
  /** The nodes that are up, and the names of their zones. */
  readonly nodes: readonly TopologyNode[];
  readonly zones: readonly string[];
  /** The pool of each node that a provider upgrades, by the name of the node. */
  readonly managedPools: ReadonlyMap<string, ProviderPool>;
  /** When the trials begin. */
  readonly warmUpUs: Micros;
}

export function setupOf(job: TrialJob, simulator: Simulator): TrialSetup {
  const model = simulator.compile({ horizon: START_HORIZON });
  const start = simulator.start(model);
  const owners = topLevelObjects(model.objects).filter((object) => podSpecOf(object) !== undefined);
  const workloads = new Map(owners.map((object) => [subjectOf(object), object]));
  const down = new Set(model.downNodes);
  // An autoscaler may have launched nodes for the first pods.
  const used = new Set(start.result.pods.map(({ node }) => node));
  const nodes = model.topology.nodes.filter(
    ({ id, name, joinsAtUs }) => !down.has(id) && (joinsAtUs === undefined || used.has(name)),
  );
  const zones = [...new Set(nodes.map((node) => zoneOf(model, node)))];
  const readyUs = start.result.pods.reduce((latest, pod) => Math.max(latest, pod.readyUs ?? 0), 0);
  const servingUs = [...start.histories.values()].reduce(
    (latest, { atUs }) => Math.max(latest, atUs.at(-1) ?? 0),
    0,
  );
  const warmUpUs = warmUpFor(Math.max(readyUs, servingUs));
  const pinned = onePodBackends(model, start);
  const members = new Set([
    ...(model.applications ?? []).flatMap((one) => one.members.map(({ workload }) => workload)),
    ...[...pinned.values()].flat(),
  ]);
  const objects = Map.groupBy(model.objects, ({ kind }) => kind);
  const broken = brokenPodsByWorkload(model);
  return {
    job,
    model,
    start,
    placements: new Placements(model),
    workloads,
    members,
    broken,
    unstartable: new Set([
      ...[...broken.keys()].filter((name) => !hasStarted(start, name)),
      ...frozenWorkloads(broken.size === 0 ? [] : model.objects),
    ]),
    objects,
    nodes,
    zones,
    managedPools: managedPoolsOf(model),
    warmUpUs,
    ...targetsOf(job, start, workloads, pinned, broken),
  };
}

/** Only the first part of a job reports what the job covers. */
export function coverageOf(
  { job, start, workloads, targets, unchecked }: TrialSetup,
  part: number,
): Coverage {
  if (part > 0 || !coversServices(job))
    return { checked: [], unchecked: [], started: [], workloads: [], workers: [] };
  const unknown = new Set(unchecked.map(({ service }) => service));
  const measured = targets.filter(({ service }) => service !== undefined && !unknown.has(service));
  // A gap in a mesh's routes is listed once, for the Service.
  const partly = targets.filter(({ service }) => job.meshGaps.some((gap) => gap.service === service));
  const serving = new Set(
    [...measured, ...partly].flatMap(({ backends, application }) => [
      ...backends,
      ...(application?.members.map(({ workload }) => workload) ?? []),
    ]),
  );
  const started = [...workloads.keys()].filter((name) => hasStarted(start, name));
  const workers = targets.flatMap(({ isWorker, backends }) => (isWorker ? backends : []));
  return {
    checked: measured.flatMap(({ service }) => service ?? []),
    unchecked,
    started,
    workloads: [...started.filter((name) => serving.has(name)), ...workers],
    workers,
  };
}

export function zoneOf({ topology }: Model, { centre }: TopologyNode): string {
  return topology.centres[centre]?.name ?? "";
}

/** Returns the pods that existed at a time. */
export function podsAt(pods: readonly PodRow[] | undefined, atUs: Micros): PodRow[] {
  return (pods ?? []).filter(
    ({ createdUs, endedUs }) => createdUs <= atUs && (endedUs === null || endedUs > atUs),
  );
}

/** Returns the pods that had become Ready by a time, and still existed. */
export function startedAt(pods: readonly PodRow[] | undefined, atUs: Micros): PodRow[] {
  return podsAt(pods, atUs).filter(({ readyUs }) => readyUs !== null && readyUs <= atUs);
}

function managedPoolsOf(model: Model): Map<string, ProviderPool> {
  if (model.provider === undefined) return new Map();
  const poolOf = poolFinder(model);
  const pools = model.topology.nodes.map(({ name, labels }) => [name, poolOf(labels)] as const);
  return new Map(pools.filter(([, pool]) => pool.provider.upgrade.surge));
}

/** Returns the workloads behind each Service that selects a pod by its name or ordinal. */
function onePodBackends({ objects }: Model, { result }: TrialRun): Map<string, readonly string[]> {
  const services = objects
    .filter((object) => object.kind === "Service" && selectsOnePod(object))
    .map(subjectOf);
  return new Map(Object.entries(result.backends ?? {}).filter(([service]) => services.includes(service)));
}

function targetsOf(
  { supporting, unused, uncheckedProfiles, meshGaps }: TrialJob,
  start: TrialRun,
  workloads: TrialSetup["workloads"],
  pinned: ReadonlyMap<string, readonly string[]>,
  broken: TrialSetup["broken"],
): Pick<TrialSetup, "targets" | "unchecked"> {
  const { model, result, histories } = start;
  const applications = new Map(
    model.applications?.flatMap((one) => one.members.map(({ workload }) => [workload, one] as const)),
  );
  const targetFor = (backends: readonly string[]): TrialTarget => {
    const application = backends.map((one) => applications.get(one)).find((one) => one !== undefined);
    if (application === undefined) return { backends, involved: backends };
    const members = application.members.map(({ workload }) => workload);
    return {
      backends,
      application,
      involved: [...new Set([...backends, ...members, ...application.operators])],
    };
  };
  // Clients do not use the Service of an arbiter, which only votes.
  const holdsNoData = (name: string): boolean =>
    applications.get(name)?.members.some(({ workload, role }) => workload === name && role === "arbiter") ===
    true;
  const targets: TrialTarget[] = [];
  const unchecked: UncheckedService[] = [];
  for (const [service, { successRates }] of histories) {
    const route = model.mesh?.routes.find(
      (one) => one.splitBy && !one.from && `service/${one.service}` === service,
    );
    const routed = route && [...new Set(route.destinations.flatMap((one) => one.workloads))];
    const backends = routed ?? result.backends?.[service] ?? [];
    if (unused.includes(service) || (backends.length > 0 && backends.every(holdsNoData))) continue;
    // A subset without pods can have so small a weight that the Service seems healthy.
    const hasPods = route?.destinations.every((one) => one.workloads.some((name) => hasStarted(start, name)));
    if ((successRates.at(-1) ?? 0) >= HEALTHY_SUCCESS_RATE && hasPods !== false) {
      const target = {
        service,
        isForOnePod: pinned.has(service),
        ...(route && { route }),
        ...targetFor(backends),
      };
      targets.push(target);
      // Its trials still run, because the loss of all pods takes it down whatever else is unknown.
      const gap = meshGaps.find((one) => one.service === service);
      // Without replicas, the roles of the pods in their shards cannot differ from the simulated ones.
      const hasFixedRoles = target.application?.shards?.pods.every((pods) => pods.length === 1);
      const reason =
        (hasFixedRoles ? undefined : uncheckedProfiles.get(target.application?.profile ?? "")) ?? gap?.reason;
      if (reason !== undefined) unchecked.push({ service, reason });
    } else {
      const cause = causeSentence(result, service, model.horizonUs - SECOND, model.horizonUs);
      const fails = route ? `requests that VirtualService ${route.splitBy} routes fail` : "it does not serve";
      unchecked.push({ service, reason: `${fails} even without a failure: ${cause}` });
    }
  }
  const covered = new Set([...supporting, ...targets.flatMap(({ backends }) => backends)]);
  const others = [...workloads.keys()].filter(
    (name) => !covered.has(name) && (hasStarted(start, name) || broken.has(name)),
  );
  const selected = new Set(Object.values(result.backends ?? {}).flat());
  const withoutService = others.map((name): TrialTarget => {
    const target = targetFor([name]);
    const isWorker =
      !selected.has(name) && hasStarted(start, name) && needsOnePod(workloads.get(name), target);
    return { ...target, isWorker };
  });
  return { targets: [...targets, ...withoutService], unchecked };
}

/** The pods of a DaemonSet and static pods work only for their node, and a quorum needs more than one member. */
function needsOnePod(object: KubernetesObject | undefined, { application }: TrialTarget): boolean {
  if (object === undefined || !keepsRunning({ object, owner: object })) return false;
  return !belongsToNodes(object) && application === undefined;
}

function hasStarted({ pods }: TrialRun, workload: string): boolean {
  return pods.get(workload)?.some(({ outcome }) => outcome === "Ready") === true;
}
