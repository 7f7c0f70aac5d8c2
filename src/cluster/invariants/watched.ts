/** The parts of a cluster that the invariant checks read. */
import type { Micros } from "../../base/units/time.js";
import type { PodNetwork } from "../container-network/network-invariants.js";
import type { Api, Network } from "../core.js";
import type { EtcdMembers } from "../etcd/etcd.js";
import type { LeaderElection } from "../leader-election/leader-election.js";
import type { Model } from "../model.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import type { Traffic } from "../traffic/traffic.js";
import type { WatchedElasticity } from "./invariants-elasticity.js";

export interface Watched {
  readonly model: Model;
  readonly store: ClusterStore;
  readonly etcd: EtcdMembers;
  readonly elections: readonly LeaderElection[];
  readonly now: () => Micros;
  /** undefined: nobody gives pods addresses. */
  readonly pods?: PodNetwork | undefined;
  /** Who knows the truth behind the API; undefined: rules that need it are not held. */
  readonly parts?: WatchedElasticity & {
    readonly network: Network;
    readonly api: Api;
    readonly kubelets: { isServing(pod: PodRecord): boolean };
    readonly traffic?: Pick<Traffic, "services" | "share" | "entriesOf">;
  };
}
