/** Counts the voting members that an application has in one cluster. */
import type { ClusterStore } from "../store/store.ts";
import type { Member } from "./members.ts";
import { type Instance, ROLES } from "./rules/model.ts";
import { majorityOf } from "./rules/quorum.ts";

interface VotingWorkload {
  readonly workload: string;
  readonly initial: number;
  /** Its record in the store, if it can be scaled. */
  readonly scaled: { readonly replicas: number } | undefined;
  voters: number;
}

export class Voters {
  readonly instance: Instance;
  /** The cluster's members that run, and are neither fenced nor detached. */
  running: readonly Member[] = [];
  readonly #workloads: readonly VotingWorkload[];
  /** How many voters a forced quorum has left out, including those without a pod. */
  #outvotedCount = 0;

  constructor(instance: Instance, store: ClusterStore) {
    this.instance = instance;
    const scalable = [...store.statefulSets, ...store.deployments];
    this.#workloads = instance.members
      .filter(({ role }) => ROLES[role].votes)
      .map(({ workload, replicas }) => ({
        workload,
        initial: replicas,
        voters: replicas,
        scaled: scalable.find((one) => one.workload === workload),
      }));
  }

  /**
   * A pod that scaling adds becomes a voter when it has started. Scaling below the initial size removes no voter,
   * because the others still expect it.
   */
  followScaling(): void {
    for (const one of this.#workloads) {
      const started = this.running.filter(({ pod }) => pod.workload === one.workload).length;
      one.voters = Math.max(one.initial, Math.min(one.scaled?.replicas ?? 0, Math.max(one.voters, started)));
    }
  }

  keepOnly(count: number): void {
    this.#outvotedCount = Math.max(0, this.#all - count);
  }

  restoreOne(): void {
    this.#outvotedCount = Math.max(0, this.#outvotedCount - 1);
  }

  get count(): number {
    if (this.#outvotedCount === 0) return this.#all;
    return Math.max(this.#all - this.#outvotedCount, this.running.filter(({ votes }) => votes).length);
  }

  get quorum(): number {
    return this.#outvotedCount === 0 ? this.fullQuorum : Math.min(this.fullQuorum, majorityOf(this.count));
  }

  /** The quorum of all voters, including those that a forced quorum has left out. */
  get fullQuorum(): number {
    return this.instance.quorum ?? majorityOf(this.#all);
  }

  get #all(): number {
    return this.#workloads.reduce((sum, { voters }) => sum + voters, 0);
  }
}
