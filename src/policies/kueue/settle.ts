/** Runs Kueue until nothing changes, in a cluster where victims stop at once. */
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { CycleResult, Kueue } from "./kueue.ts";
import type { Workload } from "./types.ts";

/** Workloads can preempt each other without end. A Workload that is preempted more often is in such a loop. */
const PREEMPTIONS_MAX = 20;

/** Passes each cycle to `observe` before its victims stop. Returns false if it gave up on a preemption loop. */
export function settle(
  kueue: Kueue,
  startUs: Micros,
  observe: (cycle: CycleResult, nowUs: Micros) => void,
): boolean {
  const preemptions = new Map<Workload, number>();
  for (let nowUs = startUs; ; nowUs += SECOND) {
    for (const cycle of kueue.cycles(nowUs)) {
      observe(cycle, nowUs);
      for (const { workload } of cycle.preempted) {
        kueue.requeue(workload);
        preemptions.set(workload, (preemptions.get(workload) ?? 0) + 1);
      }
      if (cycle.preempted.some(({ workload }) => (preemptions.get(workload) ?? 0) > PREEMPTIONS_MAX))
        return false;
    }
    if (!kueue.tick() && !kueue.needsTick) return true;
  }
}
