/** Explains a Pending pod that would fit on its own, but is scheduled only together with its gang. */
import type { PlacedPod, PlacementCluster } from "../placement/cluster.ts";
import type { Explanation } from "./explain.ts";
import type { NodeAnswer } from "./node-answer.ts";

/** Returns undefined unless the pod is a Pending member of a gang. */
export function explainGang(
  cluster: PlacementCluster,
  { info, node }: PlacedPod,
  answers: readonly NodeAnswer[],
): Pick<Explanation, "verdict" | "message" | "causes"> | undefined {
  const { podGroup } = info.shape;
  const framework = cluster.framework(info);
  if (podGroup?.gang === undefined || node !== undefined || framework === undefined) return undefined;
  const plan = cluster.gangs.plan(info, framework);
  const decision = plan.get(info);
  if (decision === undefined) return undefined;
  if (decision.kind === "scheduled") {
    const { name } = cluster.cache.node(decision.node);
    const answer = answers.find((one) => one.node === name);
    const total = answer?.kind === "feasible" ? answer.total : 0;
    return { verdict: { kind: "schedulable", best: [name], total }, message: undefined, causes: [] };
  }
  const misfits = [...plan].flatMap(([pod, one]) =>
    one.kind === "unschedulable" && one.filterMessage !== undefined
      ? [{ pod, message: one.filterMessage }]
      : [],
  );
  const [first] = misfits;
  const fitting = `Only ${plan.size - misfits.length} of the gang's ${plan.size} Pending pods fit together`;
  return {
    verdict: { kind: "gang", group: podGroup.key, minCount: podGroup.minMember },
    message: decision.message,
    causes:
      first === undefined ? [] : [`${fitting}. For ${first.pod.name}, ${first.message.replace(/\.$/, "")}`],
  };
}
