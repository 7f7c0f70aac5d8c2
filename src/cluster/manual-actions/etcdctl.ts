/** Manual operations on etcd's members. */
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { CommandResult } from "../../etcd/database/maintenance.ts";
import type { MaintenanceCommand } from "../../etcd/model.ts";
import type { ClusterCore } from "../core.ts";
import type { EtcdMembers } from "../etcd/etcd.ts";
import type { ChangeResult, LostWrites, MemberChange } from "../etcd/etcd-membership.ts";
import type { EtcdLoss } from "../results/etcd-losses.ts";
import type { Kubectl } from "./kubectl.ts";
import { ACTED, actedIf, NOT_NEEDED, refused, type StepDone, type StepOutcome } from "./step-outcomes.ts";

/** The assumed time after which an operator retries a failed command. */
const RETRY_US = SECOND;
/** The default of etcdctl's --command-timeout. */
const COMMAND_TIMEOUT_US = 5 * SECOND;

const MAINTENANCE_OUTCOMES: Readonly<Record<CommandResult, StepOutcome>> = {
  changed: ACTED,
  unchanged: NOT_NEEDED,
  noMember: refused("noRunningMember"),
};

type EtcdTools = Pick<
  EtcdMembers,
  "backUp" | "change" | "fence" | "forceNewCluster" | "maintain" | "restore" | "writtenUntilUs"
>;

export class Etcdctl {
  readonly #core: ClusterCore;
  readonly #etcd: EtcdTools;
  readonly #onLoss: (loss: EtcdLoss) => void;
  readonly #kubectl: Pick<Kubectl, "wait">;

  /**
   * `onLoss` is called after each successful restore or force-new-cluster. It receives the number of lost
   * writes, which may be 0.
   */
  constructor(
    core: ClusterCore,
    kubectl: Pick<Kubectl, "wait">,
    etcd: EtcdTools,
    onLoss: (loss: EtcdLoss) => void,
  ) {
    this.#onLoss = onLoss;
    this.#etcd = etcd;
    this.#core = core;
    this.#kubectl = kubectl;
  }

  /** Retries the membership change until it succeeds or never can. A request without an answer may have made the change. */
  change(request: MemberChange, done: StepDone, wasSent = false): void {
    let isFinished = false;
    const onResult = (result: ChangeResult): void => {
      if (isFinished) return;
      isFinished = true;
      // etcd runs in a nested simulation with its own event queue, and this callback runs inside it. The next
      // step is therefore scheduled as an event of the cluster's simulation instead of being called directly.
      if (result === "changed" || result === "inEffect")
        this.#kubectl.wait(0, () => done(actedIf(result === "changed" || wasSent)));
      else if (result === "notMember") this.#kubectl.wait(0, () => done(refused(result)));
      else this.#kubectl.wait(RETRY_US, () => this.change(request, done, wasSent || result === "failed"));
    };
    this.#etcd.change(request, onResult);
    if (!isFinished) this.#kubectl.wait(COMMAND_TIMEOUT_US, () => onResult("failed"));
  }

  /** Deletes keys, compacts, defragments or disarms the alarm, and then calls `done`. */
  maintain(command: MaintenanceCommand, done: StepDone): void {
    this.#etcd.maintain(command, (result) => this.#kubectl.wait(0, () => done(MAINTENANCE_OUTCOMES[result])));
  }

  /** Restarts one member as a single-member cluster. */
  forceNewCluster(member: number, actor: string, done: StepDone): void {
    const name = this.#core.model.controlPlane.etcd.members[member]?.name;
    const untilUs = this.#etcd.writtenUntilUs;
    this.#recover("forceNewCluster", untilUs, this.#etcd.forceNewCluster(member), `${name}: `, actor, done);
  }

  /** Stops the members out of band, even if they cannot be reached. */
  fence(members: readonly number[]): StepOutcome {
    return actedIf(members.map((member) => this.#etcd.fence(member)).includes(true));
  }

  /** Saves a backup (`etcdctl snapshot save`), which the member's own process must send. */
  backUp(member: number): StepOutcome {
    return this.#etcd.backUp(member) ? ACTED : refused("noRunningMember");
  }

  /** Restores the members from the last backup. */
  restore(members: readonly number[], actor: string, done: StepDone): void {
    const untilUs = this.#etcd.writtenUntilUs;
    this.#recover("restore", untilUs, this.#etcd.restore(members), "", actor, done);
  }

  #recover(
    step: string,
    untilUs: Micros,
    outcome: string | LostWrites,
    prefix: string,
    actor: string,
    done: StepDone,
  ): void {
    const { observer, sim } = this.#core;
    if (typeof outcome !== "string") {
      this.#onLoss({ ...outcome, atUs: sim.now, untilUs });
      done(ACTED);
      return;
    }
    observer.actor(actor, `${step} refused: ${outcome}`);
    observer.condition(`${step}/${actor}`, {
      of: "etcd",
      condition: "notRecovered",
      cause: null,
      amount: 1,
      unit: "members",
      detail: `${prefix}${outcome}`,
    });
    done(refused("etcdRefused", outcome));
  }
}
