/** Derives what one cluster of a set simulates from the set's model, which a command may have changed. */
import { present, unreachable } from "../../base/assert.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import type { Model, PolicyModel } from "../model/model.ts";
import { clusterAt } from "../network/rules/locations.ts";
import { modelForPolicy } from "../under-policy.ts";

/** The set injects the failures and runs the actors. The cluster has them only to know what they may do to it. */
const NEVER = { kind: "at", timesUs: [] } as const;

export function memberModel(set: Model, index: number, policy: PolicyModel): Model {
  const { seed, reseededUs, warmUpUs, horizonUs, applications, data } = set;
  const { model } = present(set.clusters?.[index], "the set has this cluster");
  const { discovery, mesh: _mesh, applications: _applications, data: _data, ...own } = model;
  const { latency: _latency, normalLatency: _normalLatency, ...metrics } = set.metrics;
  return {
    ...modelForPolicy(own, policy),
    seed,
    ...(reseededUs && { reseededUs }),
    ...(set.providerOutage && { providerOutage: set.providerOutage }),
    ...(set.linksAfterPowerUs && { linksAfterPowerUs: set.linksAfterPowerUs }),
    warmUpUs,
    horizonUs,
    metrics,
    traffic: [],
    network: {
      ...own.network,
      externalServices: own.traffic.flatMap((one) =>
        one.inCluster ? [] : `${one.namespace}/${one.service}`,
      ),
    },
    ...(discovery && { discovery: { ...discovery, calls: [] } }),
    ...(applications && { applications }),
    ...(data && { data: data.filter(({ source }) => source === undefined) }),
    failures: set.failures.map((failure) => ({
      ...failure,
      targets: ownTargets(set, index, failure.targets),
      occurrence: NEVER,
    })),
    actors: set.actors.map((actor) => ({
      name: actor.name,
      afterUs: actor.afterUs,
      trigger: NEVER,
      steps: actor.steps.filter(({ cluster }) => cluster === index),
    })),
  };
}

/** Returns those of the set's targets that affect the cluster, with the cluster's own ids. */
export function ownTargets(set: Model, index: number, targets: readonly FailureTarget[]): FailureTarget[] {
  const { topology, controlPlane } = set;
  const { offsets } = present(set.clusters?.[index], "the set has this cluster");
  const isOwn = (place: { readonly centre: number } | undefined): boolean =>
    place !== undefined && clusterAt(set, place.centre) === index;
  return targets.flatMap((target): FailureTarget | [] => {
    switch (target.kind) {
      // The traffic between a cluster's centres can take a detour through those of others.
      case "centre":
      case "site":
      case "link":
        return target;
      case "entryPoint":
      case "store":
        return [];
      case "cluster":
      case "nodeOf":
      case "podsOf":
        return (target.cluster ?? index) === index ? target : [];
      case "rack":
        return isOwn(topology.racks[target.rack]) ? target : [];
      case "node":
        return isOwn(topology.nodes[target.node]) ? { ...target, node: target.node - offsets.node } : [];
      case "etcdMember":
        return isOwn(controlPlane.etcd.members[target.member])
          ? { ...target, member: target.member - offsets.etcdMember }
          : [];
      case "apiServer":
        return isOwn(controlPlane.apiServers.instances[target.instance])
          ? { ...target, instance: target.instance - offsets.apiServer }
          : [];
      case "controllerManager":
      case "scheduler": {
        const offset = target.centre < topology.centres.length ? 0 : offsets.host;
        return isOwn(target) ? { ...target, centre: target.centre - offset } : [];
      }
      default:
        return unreachable(target);
    }
  });
}
