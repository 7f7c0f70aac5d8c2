/** More replicas for a workload that is overloaded. Each unit is one pod. */
import { autoscalerOf } from "../manifests/targets.ts";
import { setMembers } from "../workloads/remedy.ts";
import { minimumOf, questionAboutMaximum, scaleTo, writtenAutoscaler } from "../workloads/scaling.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "./fix.ts";
import { maximumOf, ofWorkload, scaling } from "./workloads.ts";

/** An overload that leaves hardly a pod says little about the number that is needed. */
const GROWTH_MAX = 3;
/** The step for an overload that was not measured in cores. */
const GROWTH_USUAL = 1.25;

export const oneMorePod = ofWorkload((target) =>
  scaleTo(target, (minimumOf(target) ?? 0) + 1, Number.POSITIVE_INFINITY),
);

const higherMaximum: Proposal = (situation) => {
  const old = maximumOf({ ...situation, files: situation.files.original });
  const change = ofWorkload((target) => {
    const autoscaler = autoscalerOf(target);
    const written = autoscaler && writtenAutoscaler(target, autoscaler);
    if (autoscaler === undefined || written === undefined) return undefined;
    const maximum = autoscaler.spec.maxReplicas + 1;
    return {
      summary: `${written.max} ${old} -> ${maximum}`,
      topic: "replicas",
      edits: setMembers(written.source, ["spec"], { [written.max]: maximum }),
      caveat: "The additional pods need capacity at each peak.",
      question: old === 1 ? questionAboutMaximum(target, old, maximum) : undefined,
    };
  })(situation);
  const target = situation.files.manifests().target(situation.subject);
  const limits = target && autoscalerOf(target)?.spec;
  if (change === undefined || "obstacle" in change || limits === undefined) return change;
  // If an earlier change has raised the minimum, both limits are shown as one change.
  const { summary = change.summary, questions = [] } = scaling(
    situation,
    limits.minReplicas,
    limits.maxReplicas + 1,
  );
  const original = situation.files.original.manifests().target(situation.subject);
  const raised = original && scaleTo(original, limits.minReplicas, Number.POSITIVE_INFINITY);
  const caveat = raised && "caveat" in raised ? raised.caveat : undefined;
  return {
    ...change,
    summary,
    caveats: change.caveats.concat(caveat ?? []),
    questions: [...(change.questions ?? []), ...questions],
  };
};

export const FIXES = defineFixes({
  spareReplicas: {
    rank: RANK.setting,
    alternatives: [[oneMorePod]],
    units: missingReplicas,
  },
  maxReplicas: {
    rank: RANK.setting,
    alternatives: [[higherMaximum]],
    units: (situation) => {
      const maximum = maximumOf(situation);
      return maximum === undefined ? [] : missingPods(situation, maximum, maximum);
    },
  },
});

export function missingReplicas(situation: Situation): string[] {
  const { files, subject, run } = situation;
  const target = files.manifests().target(subject);
  const minimum = target && minimumOf(target);
  if (target === undefined || minimum === undefined) return [];
  // An autoscaler can have run more pods than its minimum.
  const running =
    autoscalerOf(target) && run.facts.workloadPods?.find(({ of }) => of === subject)?.countBefore;
  return missingPods(situation, Math.max(running ?? minimum, minimum), minimum);
}

/** Returns the units that raise the setting `current` to what the load needs, given that `running` pods were too few. */
function missingPods({ subject, cause }: Situation, running: number, current: number): string[] {
  const shortage = cause?.facts?.cpuShortage;
  // More pods would share the same cores.
  if (shortage?.limitedBy === "nodes") return [];
  const growth = shortage ? Math.min(GROWTH_MAX, shortage.workCores / shortage.cores) : GROWTH_USUAL;
  return Array.from({ length: Math.floor(running * growth) + 1 - current }, () => subject);
}
