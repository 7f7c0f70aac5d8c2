/**
 * The acknowledged writes that etcd lost because it was restarted from a backup or from one member's data. They include
 * all that the former members accept afterwards, as a second quorum.
 */

import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import type { ClusterCore } from "../core.ts";
import type { EtcdMembers } from "../etcd/etcd.ts";
import type { LostWrites } from "../etcd/etcd-membership.ts";
import { centreAt, locationName } from "../network/rules/locations.ts";

/** The least that a control plane writes: its scheduler and its controller manager each renew a Lease every 2 s. */
const IDLE_WRITES_PER_SECOND = 1;

export interface EtcdLoss extends LostWrites {
  /** The time of the restore. */
  readonly atUs: Micros;
  /** The last time before the restore at which etcd accepted writes. */
  readonly untilUs: Micros;
}

type SecondQuorum = { -readonly [Key in "fromUs" | "untilUs" | "cause" | "detail"]: ConditionRow[Key] };

export class EtcdLosses {
  readonly #core: ClusterCore;
  readonly #losses: EtcdLoss[] = [];
  readonly #quorums: SecondQuorum[] = [];

  constructor(core: ClusterCore, etcd: Pick<EtcdMembers, "formerQuorum" | "recoveries">) {
    this.#core = core;
    core.api.onAvailability(() => {
      if (etcd.recoveries > 0) this.#follow(etcd.formerQuorum());
    });
  }

  #follow(members: readonly number[]): void {
    const { sim, etcd, model } = this.#core;
    let open = this.#quorums.find(({ untilUs }) => untilUs === null);
    if (members.length === 0) {
      if (open !== undefined) open.untilUs = sim.now;
      return;
    }
    if (open === undefined) {
      const centres = members.map((one) => locationName(model, centreAt(model, etcd.memberCentre(one))));
      open = { fromUs: sim.now, untilUs: null, cause: null, detail: listText([...new Set(centres)]) };
      this.#quorums.push(open);
    }
    const isReached = (one: number): boolean =>
      members.some((old) => this.#core.network.connected(etcd.memberCentre(one), etcd.memberCentre(old)));
    if (etcd.voters().some((one) => etcd.memberUp(one) && isReached(one))) open.cause = "otherClusterId";
  }

  /** The length of the periods whose writes are lost, for a client that writes all the time. */
  get discardedUs(): Micros {
    const behindUs = this.#losses.map(({ ledUntilUs, untilUs }) => untilUs - ledUntilUs);
    return Math.max(0, ...behindUs) + this.#strandedUs(this.#quorums);
  }

  #strandedUs(quorums: readonly SecondQuorum[]): Micros {
    return quorums.reduce((sum, { fromUs, untilUs }) => sum + (untilUs ?? this.#core.sim.now) - fromUs, 0);
  }

  etcdRestored(loss: EtcdLoss): void {
    this.#losses.push(loss);
  }

  metrics(): Measurement[] {
    if (this.#losses.length === 0) return [];
    const strandedUs = this.#strandedUs(this.#quorums);
    const writes = this.#losses.reduce((sum, loss) => sum + loss.writes, 0);
    return [
      measurement("rpo", "etcd/objects", (Math.max(...this.#losses.map(lostUs)) + strandedUs) / SECOND),
      measurement("writesLost", "etcd/objects", writes + idleWrites(strandedUs)),
    ];
  }

  conditions(): ConditionRow[] {
    const stranded = this.#quorums.flatMap((quorum): ConditionRow[] => {
      const amount = idleWrites(this.#strandedUs([quorum]));
      return amount === 0 ? [] : [{ of: "etcd", condition: "twoWriters", amount, unit: "writes", ...quorum }];
    });
    const lost = this.#losses.map(
      (loss): ConditionRow => ({
        of: "etcd",
        condition: "dataLost",
        cause: "restored",
        amount: loss.writes,
        unit: "writes",
        fromUs: loss.atUs,
        untilUs: loss.atUs,
        detail: String(lostUs(loss) / SECOND),
        facts: { durationUs: lostUs(loss) },
      }),
    );
    return [...lost, ...stranded];
  }
}

function lostUs({ sinceUs, untilUs, writes }: EtcdLoss): Micros {
  return writes === 0 ? 0 : Math.max(0, untilUs - sinceUs);
}

function idleWrites(us: Micros): number {
  return Math.ceil((us / SECOND) * IDLE_WRITES_PER_SECOND);
}
