/**
 * Translates the cluster's etcd settings into the model that `src/etcd` simulates, with one host per member
 * and the links between the hosts.
 */

import { SECOND } from "../../base/units/time.ts";
import { type BackgroundTraffic, ETCD_MODEL_DEFAULTS, type EtcdModel } from "../../etcd/model.ts";
import type { Model } from "../model/model.ts";
import type { NetworkState } from "../network/network.ts";
import { locationName } from "../network/rules/locations.ts";

/**
 * Lease renewals, reads and the bodies of objects are not simulated as etcd messages. These estimates of their volume
 * come from the etcd logs of a cluster with 60 nodes (tools/recordings/three-centres-1.36). There, a stalled stream
 * filled its send buffer in 13 to 32 s with heartbeats, in 2 to 4 s with forwarded requests, and in 8 s with entries.
 */
const API_SERVER_TRAFFIC: BackgroundTraffic = { heartbeats: 1500, forwarded: 14_000, entries: 7000 };

/**
 * Builds the etcd model for a cluster. Only the network and the disk add latency to a request here, because
 * the time to handle a request is accounted for by the API server ({@link ApiServerModel}). `skips` enables
 * the fast-forwarding of idle periods.
 */
export function etcdModelOf(model: Model, network: Pick<NetworkState, "path">, skips: boolean): EtcdModel {
  const { etcd } = model.controlPlane;
  return {
    skips,
    skipsPartitions: skips,
    // The spread comes second because V8 deoptimises code that reads an object whose literal begins with a
    // spread (docs/internals/performance.md).
    ...ETCD_MODEL_DEFAULTS,
    ...etcd.version,
    hosts: etcd.members.map(({ name, centre }) => ({
      name,
      centre: locationName(model, centre),
    })),
    paths: etcd.members.map((from) => etcd.members.map((to) => network.path(from.centre, to.centre))),
    members: etcd.members.map(({ name, isLearner }, host) => ({
      name,
      host,
      ...(isLearner && { isLearner }),
    })),
    heartbeatUs: etcd.heartbeatIntervalUs,
    electionUs: etcd.electionTimeoutUs,
    preVote: etcd.preVote,
    checkQuorum: etcd.checkQuorum,
    tickPhase: etcd.tickPhase,
    backgroundTraffic: API_SERVER_TRAFFIC,
    ...(etcd.database && {
      database: { ...etcd.database, renewalsPerSecond: renewalsPerSecond(model) },
      quotaBytes: etcd.database.quotaBytes,
    }),
    costs: {
      requestUs: { kind: "constant", value: 0 },
      fsyncUs: etcd.fsyncUs,
      applyUs: 0,
      bootUs: etcd.startUs,
    },
  };
}

function renewalsPerSecond({ topology, kubelet }: Model): number {
  const nodes = topology.nodes.filter(({ joinsAtUs }) => joinsAtUs === undefined);
  return (nodes.length * SECOND) / kubelet.leaseRenewUs;
}
