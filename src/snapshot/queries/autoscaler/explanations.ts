/** Brings a dry run into the explanations of Pending pods. */
import { AUTOSCALER_NAMES } from "../../../cluster/autoscaling/rules/verdicts.ts";
import type { Explanation } from "../../explain.ts";
import type { DryRun } from "./types.ts";

/** If the autoscaler launches nodes for all of the pods, nothing needs fixing, so all advice is dropped. */
export function withLaunches(
  explanations: readonly Explanation[],
  run: DryRun | undefined,
): readonly Explanation[] {
  if (run === undefined) return explanations;
  const served = new Set([...run.fitting, ...run.launches.flatMap(({ pods }) => pods)]);
  return explanations.map((explanation) => {
    const { pods, verdict } = explanation;
    const preempts = "preemption" in verdict && verdict.preemption.kind === "helps";
    if (verdict.kind === "schedulable" || preempts || !pods.every((pod) => served.has(pod)))
      return explanation;
    return {
      ...explanation,
      verdict: { kind: "untilNewNode", autoscaler: AUTOSCALER_NAMES[run.by] },
      limitingFactor: undefined,
      suggestions: [],
    };
  });
}

/** Keeps what the dry run says about one pod or one node, if the query names one. */
export function restricted(run: DryRun, pod: string | undefined, node: string | undefined): DryRun {
  if (pod === undefined && node === undefined) return run;
  return {
    ...run,
    launches: run.launches.filter(({ pods }) => pod !== undefined && pods.includes(pod)),
    fitting: run.fitting.filter((name) => name === pod),
    refused: run.refused.filter((one) => one.pod === pod),
    removals: run.removals.filter(({ nodes }) => node !== undefined && nodes.includes(node)),
    stays: run.stays.filter((one) => one.node === node),
  };
}
