/** What people do to etcd's members by hand. */
import { type Micros, SECOND } from "../../base/units/time.js";
import type { ClusterCore } from "../core.js";
import type { EtcdMembers } from "../etcd/etcd.js";
import type { LostWrites, MemberChange } from "../etcd/etcd-membership.js";
import type { EtcdLoss } from "../results/etcd-losses.js";
import type { Kubectl } from "./kubectl.js";

/** What was refused is typed again after this; assumed. */
const RETRY_US = SECOND;
/** etcdctl's --command-timeout. */
const PATIENCE_US = 5 * SECOND;

type EtcdTools = Pick<EtcdMembers, "backUp" | "change" | "forceNewCluster" | "restore" | "writtenUntilUs">;

export class Etcdctl {
  readonly #core: ClusterCore;
  readonly #etcd: EtcdTools;
  readonly #lost: (loss: EtcdLoss) => void;
  readonly #kubectl: Pick<Kubectl, "wait">;

  /** `lost` hears what was lost when etcd goes on, also where that is nothing. */
  constructor(
    core: ClusterCore,
    kubectl: Pick<Kubectl, "wait">,
    etcd: EtcdTools,
    lost: (loss: EtcdLoss) => void,
  ) {
    this.#lost = lost;
    this.#etcd = etcd;
    this.#core = core;
    this.#kubectl = kubectl;
  }

  /** Is asked again until the group has agreed; then comes `done`. */
  change(request: MemberChange, done: () => void): void {
    let isAnswered = false;
    const answered = (refusal: string | undefined): void => {
      if (isAnswered) return;
      isAnswered = true;
      // The answer comes from within etcd's own events: what follows is an event of the cluster.
      if (refusal === undefined) this.#kubectl.wait(0, done);
      else this.#kubectl.wait(RETRY_US, () => this.change(request, done));
    };
    this.#etcd.change(request, answered);
    if (!isAnswered) this.#kubectl.wait(PATIENCE_US, () => answered("no answer"));
  }

  /** One member goes on alone. Where that is refused, `by` has stopped there, and `done` is not called. */
  forceNewCluster(member: number, by: string, done: () => void): void {
    const name = this.#core.model.controlPlane.etcd.members[member]?.name;
    const untilUs = this.#etcd.writtenUntilUs;
    this.#recover("forceNewCluster", untilUs, this.#etcd.forceNewCluster(member), `${name}: `, by, done);
  }

  /** etcdctl snapshot save. */
  backUp(member: number): void {
    this.#etcd.backUp(member);
  }

  /** The members begin anew with the last backup; the same of refusals. */
  restore(members: readonly number[], by: string, done: () => void): void {
    const untilUs = this.#etcd.writtenUntilUs;
    this.#recover("restore", untilUs, this.#etcd.restore(members), "", by, done);
  }

  #recover(
    step: string,
    untilUs: Micros,
    outcome: string | LostWrites,
    who: string,
    by: string,
    done: () => void,
  ): void {
    const { observer, sim } = this.#core;
    if (typeof outcome !== "string") {
      const { writes, sinceUs } = outcome;
      this.#lost({ atUs: sim.now, sinceUs, untilUs: Math.max(sinceUs, untilUs), writes });
      done();
      return;
    }
    observer.actor(by, `${step} refused: ${outcome}`);
    observer.condition(`${step}/${by}`, {
      of: "etcd",
      condition: "notRecovered",
      cause: null,
      amount: 1,
      unit: "members",
      detail: `${who}${outcome}`,
    });
  }
}
