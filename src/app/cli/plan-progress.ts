/** Shows the runs of a plan. The batches of one search count as one step, so that the time left is that of the search. */
import type { PlanHooks } from "../../capacity/plan-options.ts";
import { RunCounter } from "../../experiments/runner/run-counter.ts";
import type { ProgressDisplay } from "./progress.ts";

export function planProgress(display: Pick<ProgressDisplay, "begin" | "progressOf">): Partial<PlanHooks> {
  let search: RunCounter | undefined;
  return {
    onPhase: (phase) => display.begin(phase),
    progressOf: (step) => display.progressOf(step),
    onSimulating: (label) => {
      const current = search;
      return current ? () => current.runEnded() : display.progressOf(label);
    },
    onEstimate: (step, runsLeft) => {
      if (runsLeft > 0) {
        search ??= new RunCounter(display.progressOf(step));
        search.expect(runsLeft);
      } else {
        search?.end();
        search = undefined;
      }
    },
  };
}
