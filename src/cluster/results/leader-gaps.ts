/**
 * Records for how long and why the controller manager or the scheduler had no leader. A gap that is explained
 * by etcd having no leader is reported for etcd only.
 */
import type { ConditionCause, ConditionRow } from "../../base/metrics/conditions.ts";
import type { Micros } from "../../base/units/time.ts";
import type { LeaderOf } from "../observer.ts";
import { REPORT_MIN_US } from "./waiting-owners.ts";

type Component = Exclude<LeaderOf, "etcd">;

interface Gap {
  readonly of: Component;
  readonly fromUs: Micros;
  readonly reason: ConditionCause;
  untilUs: Micros | null;
}

export class LeaderGaps {
  /** The leading process of each component, as `component/centre`. */
  readonly #leading = new Map<Component, string>();
  readonly #gaps: Gap[] = [];

  /** Records that the process in this centre has become the leader. */
  leaderElected(of: Component, centre: string, now: Micros): void {
    this.#leading.set(of, `${of}/${centre}`);
    const open = this.#gaps.findLast((gap) => gap.of === of && gap.untilUs === null);
    if (open !== undefined) open.untilUs = now;
  }

  /**
   * Records the exit of a process. If it was the leader, a period without a leader begins, and `why` supplies
   * its cause.
   */
  processExited(process: string, now: Micros, why: (of: Component) => ConditionCause): void {
    for (const [of, leading] of this.#leading) {
      if (leading !== process) continue;
      this.#leading.delete(of);
      this.#gaps.push({ of, fromUs: now, reason: why(of), untilUs: null });
    }
  }

  /** Whether the component had no leader at that time. */
  isOpenAt(of: Component, atUs: Micros): boolean {
    return this.#gaps.some(
      (gap) => gap.of === of && gap.fromUs <= atUs && (gap.untilUs === null || gap.untilUs > atUs),
    );
  }

  /**
   * Returns the periods without a leader that are long enough to report. `etcd` lists the periods in which
   * etcd had no leader, and any overlap with them does not count towards the length.
   */
  rows(horizonUs: Micros, etcd: readonly ConditionRow[]): ConditionRow[] {
    return this.#gaps.flatMap(({ of, fromUs, untilUs, reason }): ConditionRow[] => {
      const endUs = untilUs ?? horizonUs;
      const withoutEtcdUs = etcd.reduce((sum, row) => {
        return sum + Math.max(0, Math.min(endUs, row.untilUs ?? horizonUs) - Math.max(fromUs, row.fromUs));
      }, 0);
      if (endUs - fromUs - withoutEtcdUs < REPORT_MIN_US) return [];
      return [{ of, condition: "noLeader", ...reason, amount: 1, unit: "members", fromUs, untilUs }];
    });
  }
}
