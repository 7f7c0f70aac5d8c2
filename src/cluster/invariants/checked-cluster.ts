/** The parts of a cluster that the invariant checks read. */
import type { Micros } from "../../base/units/time.ts";
import type { PodNetwork } from "../container-network/network-invariants.ts";
import type { Api, Network } from "../core.ts";
import type { EtcdMembers } from "../etcd/etcd.ts";
import type { LeaderElection } from "../leader-election/leader-election.ts";
import type { Model } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { Traffic } from "../traffic/traffic.ts";
import type { CheckedAutoscaling } from "./autoscaling-invariants.ts";

export interface CheckedCluster {
  readonly model: Model;
  readonly store: ClusterStore;
  readonly etcd: EtcdMembers;
  readonly elections: readonly LeaderElection[];
  readonly now: () => Micros;
  /** Undefined if pod addresses are not modelled. */
  readonly pods?: PodNetwork | undefined;
  /**
   * The components that hold the actual state, as opposed to the state in the API. If undefined, the
   * invariants that need them are skipped.
   */
  readonly parts?: CheckedAutoscaling & {
    readonly network: Network;
    readonly api: Api;
    readonly kubelets: {
      isServing(pod: PodRecord): boolean;
      onServing(listener: (pod: PodRecord, serving: boolean) => void): void;
    };
    readonly traffic?: Pick<Traffic, "services" | "successRate" | "entriesOf" | "requests">;
  };
}
