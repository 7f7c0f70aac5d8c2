/** What the table of simplifications needs to know about a scenario. It is plain data, which a shard can store. */

import type { Slowdown } from "../base/failures/fault-injector.js";
import type { LatencyBound } from "../base/metrics/state-facts.js";
import { groupedBy } from "../base/units/lists.js";
import { type Micros, SECOND } from "../base/units/time.js";
import { type ApplicationModel, instancesOf, ROLES } from "../cluster/applications/rules/model.js";
import { centresOf } from "../cluster/failures/failure-targets.js";
import { providerOutageAfter } from "../cluster/failures/provider-api.js";
import { exceedsGracePeriod } from "../cluster/kubelets/termination-time.js";
import { demandAt, peakUs } from "../cluster/load/rules/demand.js";
import type { DataModel } from "../cluster/model/data.js";
import type { FailureModel } from "../cluster/model/failures.js";
import type { Model } from "../cluster/model/model.js";
import { workloadsBehind } from "../cluster/model/request-rates.js";
import { mean } from "../engine/variates.js";
import { gracePeriodUs } from "../kube/api/pods.js";
import { isScalable, podSpecOf, subjectOf } from "../kube/rules/workload-kinds.js";
import { interchangeableWorkloads } from "./shared-services.js";

export interface SimplificationFacts {
  readonly accepted: readonly string[];
  readonly stores: readonly StoreFacts[];
  /** For each Service that is called, the workloads that call it and those behind it. */
  readonly calls: readonly { readonly from: readonly string[]; readonly to: readonly string[] }[];
  /** The sets of workloads that stand in for each other behind a Service. */
  readonly interchangeable?: readonly (readonly string[])[];
  readonly storeRisks?: Model["storeRisks"];
  readonly undetected: readonly string[];
  readonly etcdWorkloads?: readonly { readonly of: string; readonly replicas: number }[];
  readonly dependencies?: Model["hiddenDependencies"];
  readonly slowdowns: readonly Slowing[];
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
  readonly ingressConnectUs?: Micros | undefined;
  readonly meshTimeouts?: readonly { readonly of: string; readonly timeoutUs: Micros }[];
  /** The workloads whose requests have a cost, and those that run a node autoscaler. */
  readonly withLoad: readonly string[];
  readonly autoscalers: readonly string[];
  /** The workloads whose preStop hook and shutdown usually take longer than their grace period. */
  readonly slowToStop?: readonly string[];
  /** The failures that say how the provider fails, by their kind or through `providerOutage`, and for which centres. */
  readonly providerFailures?: readonly { readonly name: string; readonly centres: readonly number[] }[];
  readonly latencyBounds: readonly LatencyBound[];
}

/** An application, or a workload with `copies`. */
export interface StoreFacts {
  readonly of: string;
  readonly workloads: readonly string[];
  readonly isCache: boolean;
  /** For `copies`: the centre of the primary, and then those of the copies. */
  readonly centres?: readonly number[];
  readonly profile?: string | undefined;
  readonly election?: ApplicationModel["election"];
  readonly partitions?: ApplicationModel["partitions"];
  readonly hasLeader?: boolean;
  /** The workloads that hold data. */
  readonly holders?: readonly string[];
  /** Without a `writeSize`: the RPO above which the promoted replica has exceeded Patroni's limit on lag. */
  readonly laggingRpoUs?: Micros | undefined;
  readonly hasLockInEtcd?: boolean | undefined;
}

/** A failure that makes links slow or lossy. */
interface Slowing extends Slowdown {
  readonly name: string;
  readonly links: readonly LinkDelay[];
}

/** One direction of a link, or the network within a centre. */
export interface LinkDelay {
  readonly from: number;
  readonly to: number;
  readonly oneWayUs: Micros;
}

/** Without a `writeSize`: about the least that PostgreSQL logs for one row and its commit. */
export const WRITE_BYTES_MIN = 100;
const ETCD_IMAGE = /etcd(:|@|$)/;
const AUTOSCALER_IMAGE = /cluster-autoscaler|karpenter/;

export function simplificationFactsOf(model: Model): SimplificationFacts {
  const { topology, failures, applications = [], data = [] } = model;
  const links = [
    ...topology.links,
    ...topology.centres.map(({ id }) => ({ from: id, to: id, oneWayUs: topology.withinCentreUs })),
  ].map(({ from, to, oneWayUs }) => ({ from, to, oneWayUs: mean(oneWayUs) }));
  const made = (model.discovery?.calls ?? []).filter(({ fraction }) => fraction > 0);
  return {
    accepted: model.acceptedSimplifications ?? [],
    stores: [...applications.map(applicationStore), ...data.flatMap(declaredStore)],
    calls: Array.from(groupedBy(made, (one) => `${one.namespace}/${one.service}`).values(), (calls) => ({
      // All users depend on what the ingress controller calls.
      from: calls.flatMap(({ from }) =>
        from === model.discovery?.usersFrom
          ? [from, ...model.traffic.flatMap((one) => (one.inCluster ? [] : workloadsBehind(one, model)))]
          : from,
      ),
      to: calls.slice(0, 1).flatMap((call) => workloadsBehind(call, model)),
    })),
    interchangeable: interchangeableWorkloads(model),
    ...(model.storeRisks && { storeRisks: model.storeRisks }),
    undetected: (model.undetectedStores ?? []).filter(
      (one) => !data.some(({ of, source }) => of === one && source),
    ),
    etcdWorkloads: model.objects
      .filter(isScalable)
      .filter((one) => podSpecOf(one)?.containers.some(({ image }) => ETCD_IMAGE.test(image)))
      .map((one) => ({ of: subjectOf(one), replicas: one.replicas })),
    ...(model.hiddenDependencies && { dependencies: model.hiddenDependencies }),
    slowdowns: failures.flatMap((failure) => slowingOf(model, failure, links)),
    links,
    users: model.traffic.map(({ namespace, service, ratePerSecond }) => {
      const { timeoutUs = Infinity } = model.load?.users.get(`${namespace}/${service}`) ?? {};
      const centres = ratePerSecond.flatMap((rate, centre) => (rate > 0 ? centre : []));
      return { of: `service/${namespace}/${service}`, centres, ...(timeoutUs < Infinity && { timeoutUs }) };
    }),
    ...(model.mesh && {
      meshTimeouts: model.mesh.routes
        .flatMap(({ destinations }) => destinations)
        .flatMap(({ workloads, timeoutUs }) =>
          timeoutUs === undefined ? [] : workloads.map((of) => ({ of, timeoutUs })),
        ),
    }),
    ...(model.load && { peakFactors: peakFactorsOf(model) }),
    callTimesMax: made.reduce((most, { times = 1, reads = 0 }) => Math.max(most, times * (1 - reads)), 1),
    ingressConnectUs: model.network.entryPoints?.find((one) => one.kind === "ingress")?.connectTimeoutUs,
    slowToStop: slowToStop(model),
    withLoad: [...(model.load?.costs.keys() ?? [])],
    autoscalers: model.objects
      .filter((one) => podSpecOf(one)?.containers.some(({ image }) => AUTOSCALER_IMAGE.test(image)))
      .map(subjectOf),
    providerFailures: failures.flatMap(({ name, provider, targets }, index) => {
      if (provider) return { name, centres: targets.flatMap((one) => centresOf(topology, one)) };
      return providerOutageAfter(model, index).length > 0
        ? { name, centres: topology.centres.map(({ id }) => id) }
        : [];
    }),
    latencyBounds: model.metrics.latencyBounds ?? [],
  };
}

function slowToStop({ objects, kubelet }: Model): string[] {
  return objects.flatMap((one) => {
    const spec = podSpecOf(one);
    // Without a grace period, a pod is meant to be killed.
    if (spec === undefined || gracePeriodUs(spec) === 0) return [];
    const { terminationUs } = kubelet.timings?.get(subjectOf(one)) ?? kubelet;
    return exceedsGracePeriod(spec.containers, gracePeriodUs(spec), mean(terminationUs))
      ? subjectOf(one)
      : [];
  });
}

function peakFactorsOf({ load, warmUpUs, horizonUs }: Model): Record<string, number> {
  const entries = Array.from(load?.users ?? [], ([name, { demand = {}, isSeries }]) => {
    const base = isSeries ? demandAt({ steps: demand.steps ?? [] }, warmUpUs) : 1;
    const timesUs = [peakUs(demand, horizonUs), ...(demand.bursts ?? []).map(({ fromUs }) => fromUs)];
    const peak = Math.max(...timesUs.map((us) => (us < horizonUs ? demandAt(demand, us) : 0)));
    return [`service/${name}`, peak / (base || 1)] as const;
  });
  return Object.fromEntries(entries);
}

function applicationStore(application: ApplicationModel): StoreFacts {
  const { name, profile, serves, election } = application;
  const members = instancesOf(application).flatMap((one) => one.members);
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

/** The writes of a primary that is cut off count in the RPO, but not in the lag. */
function laggingRpoUs({
  lock,
  writeBytes,
  writesPerSecond,
  replication,
  stepDownUs,
}: ApplicationModel): Micros | undefined {
  if (lock === undefined || writeBytes !== undefined || !writesPerSecond) return undefined;
  const limitUs = (lock.lagBytesMax / WRITE_BYTES_MIN / writesPerSecond) * SECOND;
  return replication.lagUs > limitUs ? 0 : limitUs + Math.min(lock.ttlUs, mean(stepDownUs));
}

function declaredStore({ of, source, isCache }: DataModel): StoreFacts[] {
  if (source === undefined) return [];
  const centres = [source, ...source.copies].map(({ centre }) => centre);
  return [{ of, workloads: [of], centres, isCache: isCache === true }];
}

function slowingOf(
  { topology }: Model,
  { name, slow, targets }: FailureModel,
  all: readonly LinkDelay[],
): Slowing[] {
  if (slow === undefined) return [];
  const isSlowed = ({ from, to }: LinkDelay): boolean =>
    targets.some((target) =>
      target.kind === "link"
        ? target.from === from && target.to === to
        : centresOf(topology, target).some((centre) => centre === from || centre === to),
    );
  return [{ name, ...slow, links: all.filter(isSlowed) }];
}
