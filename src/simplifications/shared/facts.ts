/** What several simplifications need to know about a scenario. What only one needs is its evidence. It is all plain data. */

import { present } from "../../base/assert.ts";
import type { Slowdown } from "../../base/failures/fault-injector.ts";
import type { Micros } from "../../base/units/time.ts";
import { type ApplicationModel, instancesOf, ROLES } from "../../cluster/applications/rules/model.ts";
import { centresOf } from "../../cluster/failures/failure-targets.ts";
import { demandAt, peakDemand } from "../../cluster/load/rules/demand.ts";
import type { DataModel } from "../../cluster/model/data.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Model } from "../../cluster/model/model.ts";
import { workloadsBehind } from "../../cluster/model/request-rates.ts";
import { mean } from "../../engine/variates.ts";
import { podSpecOf } from "../../kube/rules/workload-kinds.ts";
import { interchangeableWorkloads } from "./shared-services.ts";

export interface SharedFacts {
  readonly stores: readonly StoreFacts[];
  /** For each Service that is called, the workloads that call it and those behind it. */
  readonly calls: readonly { readonly from: readonly string[]; readonly to: readonly string[] }[];
  /** The sets of workloads that stand in for each other behind a Service. */
  readonly interchangeable?: readonly (readonly string[])[];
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
  /** The workloads whose requests have a cost in `workload.load`. */
  readonly withLoad: readonly string[];
}

/** An application, or a workload with `copies`. */
export interface StoreFacts {
  readonly of: string;
  readonly workloads: readonly string[];
  readonly isCache: boolean;
  /** For `copies`: the centre of the primary, and then those of the copies. The fields below are for an application. */
  readonly centres?: readonly number[];
  /** False if any quorum of its members serves. */
  readonly hasLeader?: boolean;
  /** The workloads that hold data. */
  readonly holders?: readonly string[];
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

export function sharedFactsOf(model: Model): SharedFacts {
  const { failures, applications = [], data = [] } = model;
  const links = linkDelaysOf(model);
  return {
    stores: [...applications.map(storeOfApplication), ...data.flatMap((entry) => storeOfCopies(entry) ?? [])],
    calls: callersAndCalleesOf(model),
    interchangeable: interchangeableWorkloads(model),
    slowdowns: failures.flatMap((failure) => slowFailureOf(failure, links, model) ?? []),
    links,
    users: usersOf(model),
    ...(model.load && { peakFactors: peakFactorsOf(model) }),
    withLoad: [...(model.load?.costs.keys() ?? [])],
  };
}

export function memberWorkloadsOf(application: ApplicationModel): string[] {
  return instancesOf(application).flatMap(({ members }) => members.map(({ workload }) => workload));
}

/** Returns the workloads that hold the application's data. */
export function holdersOf(application: ApplicationModel): string[] {
  return instancesOf(application)
    .flatMap(({ members }) => members)
    .flatMap(({ workload, role }) => (ROLES[role].holdsData ? workload : []));
}

function storeOfApplication(application: ApplicationModel): StoreFacts {
  const { name, serves } = application;
  return {
    of: name,
    workloads: memberWorkloadsOf(application),
    holders: holdersOf(application),
    isCache: application.isCache === true,
    hasLeader: serves !== "quorum",
  };
}

function storeOfCopies({ of, source, isCache }: DataModel): StoreFacts | undefined {
  if (source === undefined) return undefined;
  const centres = [source, ...source.copies].map(({ centre }) => centre);
  return { of, workloads: [of], centres, isCache: isCache === true };
}

/** A call with a fraction of 0 is never made. */
export function madeCallsOf({ discovery }: Model) {
  return (discovery?.calls ?? []).filter(({ fraction }) => fraction > 0);
}

function callersAndCalleesOf(model: Model): SharedFacts["calls"] {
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

export function runsImage(object: Model["objects"][number], pattern: RegExp): boolean {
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

function usersOf({ traffic, load }: Model): SharedFacts["users"] {
  return traffic.map(({ namespace, service, ratePerSecond }) => {
    const { timeoutUs = Infinity } = load?.users.get(`${namespace}/${service}`) ?? {};
    const centres = ratePerSecond.flatMap((rate, centre) => (rate > 0 ? centre : []));
    return { of: `service/${namespace}/${service}`, centres, ...(timeoutUs < Infinity && { timeoutUs }) };
  });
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
