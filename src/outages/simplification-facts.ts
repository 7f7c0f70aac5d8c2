/**
 * What the table of simplifications (assessment/simplifications) needs to know about a scenario.
 *
 * `seatrial merge` judges stored runs without compiling the scenario again, so the rows cannot read the model. They read this
 * extract, which is plain data that a shard stores.
 */

import { present } from "../base/assert.ts";
import type { Slowdown } from "../base/failures/fault-injector.ts";
import type { LatencyBound } from "../base/metrics/state-facts.ts";
import { type Micros, SECOND } from "../base/units/time.ts";
import { type ApplicationModel, instancesOf, ROLES } from "../cluster/applications/rules/model.ts";
import { storeRulesOf } from "../cluster/applications/rules/places.ts";
import { isShiftStep } from "../cluster/entry-points/dns-shifts.ts";
import { centresOf } from "../cluster/failures/failure-targets.ts";
import { providerOutageAfter } from "../cluster/failures/provider-api.ts";
import { exceedsGracePeriod } from "../cluster/kubelets/termination-time.ts";
import { demandAt, peakDemand } from "../cluster/load/rules/demand.ts";
import type { DataModel } from "../cluster/model/data.ts";
import { damagesOf, type FailureModel } from "../cluster/model/failures.ts";
import type { Model } from "../cluster/model/model.ts";
import { workloadsBehind } from "../cluster/model/request-rates.ts";
import { mean } from "../engine/variates.ts";
import { gracePeriodUs } from "../kube/api/pods.ts";
import { isScalable, podSpecOf, subjectOf } from "../kube/rules/workload-kinds.ts";
import { interchangeableWorkloads } from "./shared-services.ts";
import { type UnfencedReturn, unfencedReturnsIn } from "./unfenced-returns.ts";

export interface SimplificationFacts {
  /** The names of the rows that `spec.assumptions` accepts. */
  readonly accepted: readonly string[];
  readonly stores: readonly StoreFacts[];
  /** For each Service that is called, the workloads that call it and those behind it. */
  readonly calls: readonly { readonly from: readonly string[]; readonly to: readonly string[] }[];
  /** The sets of workloads that stand in for each other behind a Service. */
  readonly interchangeable?: readonly (readonly string[])[];
  readonly storeRisks?: Model["storeRisks"];
  /** The replicated stores that no profile recognises, and that have no rule or `copies`. */
  readonly undetected: readonly string[];
  /** The workloads that run an etcd of their own. */
  readonly etcdWorkloads?: readonly { readonly of: string; readonly replicas: number }[];
  readonly dependencies?: Model["hiddenDependencies"];
  readonly inputDoubts?: Model["inputDoubts"];
  /** The failures with a fixed time in the warm-up. */
  readonly earlyFailures?: { readonly names: readonly string[]; readonly warmUpUs: Micros };
  readonly slowdowns: readonly SlowFailure[];
  /** The mean delays while nothing is slowed down. */
  readonly links: readonly LinkDelay[];
  /** For each Service with traffic: where its users are, and when they give up. */
  readonly users: readonly {
    readonly of: string;
    readonly centres: readonly number[];
    readonly timeoutUs?: Micros;
  }[];
  /** For each Service whose traffic has a shape: its highest rate, as a multiple of that to which `busy` refers. */
  readonly peakFactors?: Readonly<Record<string, number>>;
  /** Set if `--margins` has simulated how busy the pods may be, which replaces the estimate. */
  readonly hasBusyMargin?: boolean;
  /** The most writes that one call makes for a request. */
  readonly callTimesMax?: number;
  /** The `connectTimeout` of the first ingress entry point. */
  readonly ingressConnectUs?: Micros | undefined;
  /** The timeouts of the mesh's routes, for each workload to which they lead. */
  readonly meshTimeouts?: readonly { readonly of: string; readonly timeoutUs: Micros }[];
  /** The workloads whose requests have a cost in `workload.load`. */
  readonly withLoad: readonly string[];
  /** The workloads that run a node autoscaler. */
  readonly autoscalers: readonly string[];
  /** The workloads whose preStop hook and shutdown usually take longer than their grace period. */
  readonly slowToStop?: readonly string[];
  /** The failures that say how the provider fails, by their kind or through `providerOutage`, and for which centres. */
  readonly providerFailures?: readonly { readonly name: string; readonly centres: readonly number[] }[];
  readonly unfencedReturns?: readonly UnfencedReturn[];
  /** The DNS names that do not say whether a step includes their TTL, if a step that shifts traffic has a duration. */
  readonly unstatedTtls?: readonly { readonly name: string; readonly ttlUs: Micros }[];
  readonly unstatedBackups?: readonly UnstatedBackup[];
  readonly latencyBounds: readonly LatencyBound[];
}

/** A backup without a setting that decides whether it exists after one of the scenario's failures. */
export interface UnstatedBackup {
  readonly of: string;
  /** Its place among the store's backups. */
  readonly index: number;
  readonly lacks: "retention" | "protected";
}

/** An application, or a workload with `copies`. */
export interface StoreFacts {
  readonly of: string;
  readonly workloads: readonly string[];
  readonly isCache: boolean;
  /** For `copies`: the centre of the primary, and then those of the copies. The fields below are for an application. */
  readonly centres?: readonly number[];
  readonly profile?: string | undefined;
  readonly election?: ApplicationModel["election"];
  readonly partitions?: ApplicationModel["partitions"];
  /** False if any quorum of its members serves. */
  readonly hasLeader?: boolean;
  /** The workloads that hold data. */
  readonly holders?: readonly string[];
  /** Without a `writeSize`: the RPO above which the promoted replica has exceeded Patroni's limit on lag. */
  readonly laggingRpoUs?: Micros | undefined;
  readonly hasLockInEtcd?: boolean | undefined;
}

/** A failure that makes links slow or lossy. */
interface SlowFailure extends Slowdown {
  readonly name: string;
  readonly links: readonly LinkDelay[];
}

/** One direction of a link, or the network within a centre. */
export interface LinkDelay {
  readonly from: number;
  readonly to: number;
  readonly oneWayUs: Micros;
}

/** About the least that PostgreSQL logs for one row and its commit. It stands in for a missing `writeSize`. */
export const WRITE_BYTES_MIN = 100;
const ETCD_IMAGE = /etcd(:|@|$)/;
const AUTOSCALER_IMAGE = /cluster-autoscaler|karpenter/;

export function simplificationFactsOf(model: Model): SimplificationFacts {
  const { objects, failures, applications = [], data = [] } = model;
  const links = linkDelaysOf(model);
  const unfencedReturns = model.linksAfterPowerUs === undefined ? unfencedReturnsIn(model) : [];
  const unstatedTtls = unstatedTtlsOf(model);
  const unstatedBackups = unstatedBackupsOf(model);
  const hasCopies = (workload: string): boolean => data.some(({ of, source }) => of === workload && source);
  return {
    accepted: model.acceptedSimplifications ?? [],
    stores: [...applications.map(storeOfApplication), ...data.flatMap((entry) => storeOfCopies(entry) ?? [])],
    calls: callersAndCalleesOf(model),
    interchangeable: interchangeableWorkloads(model),
    ...(model.storeRisks && { storeRisks: model.storeRisks }),
    undetected: (model.undetectedStores ?? []).filter((workload) => !hasCopies(workload)),
    etcdWorkloads: objects
      .filter(isScalable)
      .filter((workload) => runsImage(workload, ETCD_IMAGE))
      .map((workload) => ({ of: subjectOf(workload), replicas: workload.replicas })),
    ...(model.hiddenDependencies && { dependencies: model.hiddenDependencies }),
    ...(model.inputDoubts && { inputDoubts: model.inputDoubts }),
    ...earlyFailuresOf(model),
    slowdowns: failures.flatMap((failure) => slowFailureOf(failure, links, model) ?? []),
    links,
    users: usersOf(model),
    ...(model.mesh && { meshTimeouts: routeTimeoutsOf(model.mesh) }),
    ...(model.load && { peakFactors: peakFactorsOf(model) }),
    callTimesMax: mostWritesOfCall(model),
    ingressConnectUs: model.network.entryPoints?.find((entry) => entry.kind === "ingress")?.connectTimeoutUs,
    slowToStop: workloadsSlowToStop(model),
    withLoad: [...(model.load?.costs.keys() ?? [])],
    autoscalers: objects.filter((object) => runsImage(object, AUTOSCALER_IMAGE)).map(subjectOf),
    providerFailures: providerFailuresOf(model),
    ...(unfencedReturns.length > 0 && { unfencedReturns }),
    ...(unstatedTtls.length > 0 && { unstatedTtls }),
    ...(unstatedBackups.length > 0 && { unstatedBackups }),
    latencyBounds: model.metrics.latencyBounds ?? [],
  };
}

function earlyFailuresOf({ failures, warmUpUs }: Model): Pick<SimplificationFacts, "earlyFailures"> {
  const names = failures
    .filter(({ occurrence }) => occurrence.kind === "at" && occurrence.timesUs.some((us) => us < warmUpUs))
    .map(({ name }) => name);
  return names.length === 0 ? {} : { earlyFailures: { names, warmUpUs } };
}

function unstatedTtlsOf({ actors, network }: Model): NonNullable<SimplificationFacts["unstatedTtls"]> {
  if (!actors.some(({ steps }) => steps.some((step) => isShiftStep(step) && step.takesUs))) return [];
  return (network.entryPoints ?? []).flatMap((entry) =>
    entry.kind === "dns" && entry.stepsIncludeTtl === undefined
      ? { name: entry.name, ttlUs: entry.ttlUs }
      : [],
  );
}

function unstatedBackupsOf(model: Model): UnstatedBackup[] {
  return storeRulesOf(model).flatMap(({ name: of, recovery }) => {
    const damages = damagesOf(of, model.failures);
    const canBeDestroyed = damages.some(({ destroysBackups }) => destroysBackups);
    return (damages.length === 0 ? [] : (recovery?.backups ?? [])).flatMap(
      (backup, index): UnstatedBackup[] => [
        ...(backup.retentionUs === undefined ? [{ of, index, lacks: "retention" } as const] : []),
        ...(backup.isProtected === undefined && canBeDestroyed
          ? [{ of, index, lacks: "protected" } as const]
          : []),
      ],
    );
  });
}

function storeOfApplication(application: ApplicationModel): StoreFacts {
  const { name, profile, serves, election } = application;
  const members = instancesOf(application).flatMap((instance) => instance.members);
  return {
    of: name,
    workloads: members.map(({ workload }) => workload),
    holders: members.flatMap(({ workload, role }) => (ROLES[role].holdsData ? workload : [])),
    isCache: application.isCache === true,
    profile,
    election,
    partitions: application.partitions,
    hasLeader: serves !== "quorum",
    laggingRpoUs: laggingRpoUs(application),
    hasLockInEtcd: application.lock?.isInEtcd,
  };
}

/**
 * Returns the RPO above which a promoted replica has exceeded Patroni's limit on lag, even with the smallest writes. It is
 * undefined if there is no such limit, or if the model applies it because the size of a write is known.
 */
function laggingRpoUs(application: ApplicationModel): Micros | undefined {
  const { lock, writeBytes, writesPerSecond, replication, stepDownUs } = application;
  if (lock === undefined || writeBytes !== undefined || !writesPerSecond) return undefined;
  const lagLimitUs = (lock.lagBytesMax / WRITE_BYTES_MIN / writesPerSecond) * SECOND;
  if (replication.lagUs > lagLimitUs) return 0;
  // The writes of a primary that is cut off count in the RPO until it steps down, but not in the lag.
  return lagLimitUs + Math.min(lock.ttlUs, mean(stepDownUs));
}

function storeOfCopies({ of, source, isCache }: DataModel): StoreFacts | undefined {
  if (source === undefined) return undefined;
  const centres = [source, ...source.copies].map(({ centre }) => centre);
  return { of, workloads: [of], centres, isCache: isCache === true };
}

/** A call with a fraction of 0 is never made. */
function madeCallsOf({ discovery }: Model) {
  return (discovery?.calls ?? []).filter(({ fraction }) => fraction > 0);
}

function callersAndCalleesOf(model: Model): SimplificationFacts["calls"] {
  // All users outside the cluster depend on what the ingress controller calls, and so do the workloads that they reach.
  const withDependents = (caller: string): string[] => {
    if (caller !== model.discovery?.usersFrom) return [caller];
    const fromOutside = model.traffic.filter(({ inCluster }) => !inCluster);
    return [caller, ...fromOutside.flatMap((traffic) => workloadsBehind(traffic, model))];
  };
  const byService = Map.groupBy(madeCallsOf(model), ({ namespace, service }) => `${namespace}/${service}`);
  return Array.from(byService.values(), (calls) => ({
    from: calls.flatMap(({ from }) => withDependents(from)),
    to: [...workloadsBehind(present(calls[0], "a group is not empty"), model)],
  }));
}

function mostWritesOfCall(model: Model): number {
  return madeCallsOf(model).reduce(
    (most, { times = 1, reads = 0 }) => Math.max(most, times * (1 - reads)),
    1,
  );
}

function runsImage(object: Model["objects"][number], pattern: RegExp): boolean {
  return podSpecOf(object)?.containers.some(({ image }) => pattern.test(image)) === true;
}

function linkDelaysOf({ topology }: Model): LinkDelay[] {
  const withinCentres = topology.centres.map(({ id }) => ({
    from: id,
    to: id,
    oneWayUs: topology.withinCentreUs,
  }));
  return [...topology.links, ...withinCentres].map(({ from, to, oneWayUs }) => ({
    from,
    to,
    oneWayUs: mean(oneWayUs),
  }));
}

/** A target that is no link slows down every link that begins or ends in its centres. */
function slowFailureOf(
  { name, slow, targets }: FailureModel,
  links: readonly LinkDelay[],
  { topology }: Model,
): SlowFailure | undefined {
  if (slow === undefined) return undefined;
  const isSlowed = ({ from, to }: LinkDelay): boolean =>
    targets.some((target) =>
      target.kind === "link"
        ? target.from === from && target.to === to
        : centresOf(topology, target).some((centre) => centre === from || centre === to),
    );
  return { name, ...slow, links: links.filter(isSlowed) };
}

function usersOf({ traffic, load }: Model): SimplificationFacts["users"] {
  return traffic.map(({ namespace, service, ratePerSecond }) => {
    const { timeoutUs = Infinity } = load?.users.get(`${namespace}/${service}`) ?? {};
    const centres = ratePerSecond.flatMap((rate, centre) => (rate > 0 ? centre : []));
    return { of: `service/${namespace}/${service}`, centres, ...(timeoutUs < Infinity && { timeoutUs }) };
  });
}

function routeTimeoutsOf({
  routes,
}: NonNullable<Model["mesh"]>): NonNullable<SimplificationFacts["meshTimeouts"]> {
  return routes
    .flatMap(({ destinations }) => destinations)
    .flatMap(({ workloads, timeoutUs }) =>
      timeoutUs === undefined ? [] : workloads.map((of) => ({ of, timeoutUs })),
    );
}

function peakFactorsOf({ load, warmUpUs, horizonUs }: Model): Record<string, number> {
  const entries = Array.from(load?.users ?? [], ([name, { demand = {}, isSeries }]) => {
    // `busy` refers to the rates in `from`. A series replaces those, so it then refers to the rate at the end of the warm-up.
    const usualDemand = isSeries ? demandAt({ steps: demand.steps ?? [] }, warmUpUs) : 1;
    // `peakDemand` ignores bursts, so the start of each is a further candidate.
    const inBursts = (demand.bursts ?? []).map(({ fromUs }) =>
      fromUs < horizonUs ? demandAt(demand, fromUs) : 0,
    );
    return [`service/${name}`, Math.max(peakDemand(demand), ...inBursts) / (usualDemand || 1)] as const;
  });
  return Object.fromEntries(entries);
}

function workloadsSlowToStop({ objects, kubelet }: Model): string[] {
  return objects
    .filter((object) => {
      const spec = podSpecOf(object);
      // Without a grace period, a pod is meant to be killed.
      if (spec === undefined || gracePeriodUs(spec) === 0) return false;
      const { terminationUs } = kubelet.timings?.get(subjectOf(object)) ?? kubelet;
      return exceedsGracePeriod(spec.containers, gracePeriodUs(spec), mean(terminationUs));
    })
    .map(subjectOf);
}

/** A failure of the provider affects the centres of its targets. One that triggers `providerOutage` affects all. */
function providerFailuresOf(model: Model): NonNullable<SimplificationFacts["providerFailures"]> {
  const { failures, topology } = model;
  return failures.flatMap(({ name, provider, targets }, index) => {
    if (provider) return { name, centres: targets.flatMap((target) => centresOf(topology, target)) };
    const triggersOutage = providerOutageAfter(model, index).length > 0;
    return triggersOutage ? { name, centres: topology.centres.map(({ id }) => id) } : [];
  });
}
