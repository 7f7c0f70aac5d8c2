/** The cluster's etcd in the words of the room that plays it: members on hosts of their own, the lines between them. */
import { ETCD_MODEL_DEFAULTS, type EtcdModel } from "../../etcd/model.js";
import type { Model } from "../model.js";
import type { NetworkState } from "../network/network.js";

/** Nothing but the network and the disk takes time here: what a request costs is the API server's ({@link ApiServerModel}). */
export function etcdModelOf(model: Model, network: Pick<NetworkState, "path">, skips: boolean): EtcdModel {
  const { topology } = model;
  const { etcd } = model.controlPlane;
  return {
    skips,
    // Not first: see docs/internals/performance.md, "Compiling".
    ...ETCD_MODEL_DEFAULTS,
    hosts: etcd.members.map(({ name, centre }) => ({
      name,
      centre: topology.centres[centre]?.name ?? String(centre),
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
    costs: {
      requestUs: { kind: "constant", value: 0 },
      fsyncUs: etcd.fsyncUs,
      applyUs: 0,
      bootUs: etcd.startUs,
    },
  };
}
