/**
 * For how long nobody did the work of a controller manager or scheduler, and why. What follows from an etcd that nobody leads is told
 * with that.
 */
import type { ConditionRow } from "../../base/metrics/conditions.js";
import type { Micros } from "../../base/units/time.js";
import type { LeaderOf } from "../observer.js";
import { TOLD_MIN_US } from "./waiting-owners.js";

type Reason = Pick<ConditionRow, "cause" | "detail">;
type Component = Exclude<LeaderOf, "etcd">;

interface Gap {
  readonly of: Component;
  readonly fromUs: Micros;
  readonly reason: Reason;
  untilUs: Micros | null;
}

export class LeaderGaps {
  /** By component: the process that leads, as `of/centre`. */
  readonly #leading = new Map<Component, string>();
  readonly #gaps: Gap[] = [];

  /** A process in this centre leads. */
  led(of: Component, centre: string, now: Micros): void {
    this.#leading.set(of, `${of}/${centre}`);
    const open = this.#gaps.findLast((gap) => gap.of === of && gap.untilUs === null);
    if (open !== undefined) open.untilUs = now;
  }

  /** A process has ended; `why`: as things stand. */
  ended(process: string, now: Micros, why: (of: Component) => Reason): void {
    for (const [of, leading] of this.#leading) {
      if (leading !== process) continue;
      this.#leading.delete(of);
      this.#gaps.push({ of, fromUs: now, reason: why(of), untilUs: null });
    }
  }

  /** Whether nobody did its work at that moment. */
  isOpenAt(of: Component, atUs: Micros): boolean {
    return this.#gaps.some(
      (gap) => gap.of === of && gap.fromUs <= atUs && (gap.untilUs === null || gap.untilUs > atUs),
    );
  }

  /** Those that lasted, but for the time without a leader of etcd, which `etcd` has. */
  rows(horizonUs: Micros, etcd: readonly ConditionRow[]): ConditionRow[] {
    return this.#gaps.flatMap(({ of, fromUs, untilUs, reason }): ConditionRow[] => {
      const endUs = untilUs ?? horizonUs;
      const withoutEtcdUs = etcd.reduce((sum, row) => {
        return sum + Math.max(0, Math.min(endUs, row.untilUs ?? horizonUs) - Math.max(fromUs, row.fromUs));
      }, 0);
      if (endUs - fromUs - withoutEtcdUs < TOLD_MIN_US) return [];
      return [{ of, condition: "noLeader", ...reason, amount: 1, unit: "members", fromUs, untilUs }];
    });
  }
}
