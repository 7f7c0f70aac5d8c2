/** The alternatives of each fix that edits one workload's manifest, from the smallest change to the largest. */

import { faultText } from "../../kube/api/pod-faults.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { changesPods } from "../manifests/edits.ts";
import { questionAboutRestart } from "../manifests/replication.ts";
import type { FixTarget } from "../manifests/targets.ts";
import { distinctQuestions, type Question } from "../safety.ts";
import {
  evictUnhealthy,
  oneAtATime,
  replaceOne,
  replaceOneWithoutSurge,
  stopFirst,
  surgeFirst,
} from "./disruptions.ts";
import {
  dropMinDomains,
  honorTaints,
  preferSpread,
  relaxAntiAffinity,
  requireSpread,
  requireSpreadOverNodes,
  spreadAllMembers,
  unpin,
} from "./placement.ts";
import { preStopSleep, readinessProbe, shorterTolerations } from "./pods.ts";
import type { ClusterTraits, Obstacle, Remedy, RemedyStep } from "./remedy.ts";
import { oddMembers, oneMoreReplica, secondReplica, thirdReplica } from "./replicas.ts";

/** Remedies that are tried together. The first one must apply, and the others are added if they do. */
export type RemedyCombination = readonly [Remedy, ...Remedy[]];

/** A step, with the workload that it was made for. */
export interface Change extends RemedyStep {
  readonly workload: string;
  /** What the owner must answer before the change starts a rollout. */
  readonly restartQuestion: Question | undefined;
}

/** Applies a candidate to one workload. The list is empty if it does not apply. */
export function stepsOf(
  [first, ...others]: RemedyCombination,
  target: FixTarget,
  cluster: ClusterTraits,
): Change[] | Obstacle {
  const main = first(target, cluster);
  if (main === undefined || "obstacle" in main) return main ?? [];
  const steps = [main, ...others.map((remedy) => remedy(target, cluster))].filter(
    (step): step is RemedyStep => step !== undefined && !("obstacle" in step),
  );
  if (target.isFrozen)
    return { obstacle: `Repair the admission webhook that rejects the new pods of ${target.name} first.` };
  const [fault] = target.faults;
  // The simulation would start the new pods as healthy ones, and so credit the change with their repair.
  if (fault !== undefined && steps.some(({ edits }) => edits.some(changesPods)))
    return {
      obstacle: `Repair the pods of ${target.name} that are ${faultText(fault.reason)} first, and then check a new snapshot.`,
    };
  const question = questionAboutRestart(target);
  return steps.map((step) => ({
    ...step,
    workload: subjectOf(target.workload),
    restartQuestion: step.edits.some(changesPods) && !step.isAdvice ? question : undefined,
  }));
}

export const PRE_STOP_SECONDS = [5, 15, 60];

const REPLICAS: readonly RemedyCombination[] = [
  [secondReplica, preferSpread],
  [thirdReplica, requireSpread],
];
const UNBLOCK: readonly RemedyCombination[] = [[honorTaints], [dropMinDomains], [unpin], [relaxAntiAffinity]];

/**
 * The fixes of the list that need only a workload's manifest. The rules of `seatrial check` name them, and `--try-fixes` and
 * the plans make the same edits (fixes/workload-manifests.ts). Those two know the failure, and so choose the domains of a spread by it.
 */
const WORKLOAD_FIXES = {
  replicas: REPLICAS,
  members: [[oddMembers], [oddMembers, requireSpread]],
  spread: [[preferSpread], [requireSpread], [requireSpreadOverNodes]],
  unpin: [[unpin, preferSpread]],
  unblock: UNBLOCK,
  budget: [
    [secondReplica, preferSpread, oneAtATime],
    [oneAtATime],
    [readinessProbe, oneAtATime],
    [oddMembers],
  ],
  unblockDrain: [[evictUnhealthy], [secondReplica, preferSpread], [oneAtATime], ...UNBLOCK, [oneMoreReplica]],
  rollout: [[surgeFirst], [replaceOne], [surgeFirst, readinessProbe], [readinessProbe], ...REPLICAS],
  unblockRollout: [[stopFirst], [replaceOne], [replaceOneWithoutSurge]],
  preStop: PRE_STOP_SECONDS.map((seconds): RemedyCombination => [preStopSleep(seconds)]),
  readinessProbe: [[readinessProbe]],
  tolerations: [[shorterTolerations]],
  sharedDomain: [[relaxAntiAffinity]],
} satisfies Record<string, readonly RemedyCombination[]>;

/** Returns the alternatives of these fixes, in their order. */
export function candidatesOf(...fixes: (keyof typeof WORKLOAD_FIXES)[]): RemedyCombination[] {
  return fixes.flatMap((name): readonly RemedyCombination[] => WORKLOAD_FIXES[name]);
}

/** A quorum needs a spread that counts all its members, and an odd number of them. */
export const SPREAD_MEMBERS: readonly RemedyCombination[] = [
  [spreadAllMembers],
  ...candidatesOf("spread"),
  [unpin, requireSpread],
  [oddMembers, requireSpread],
];

export function questionsOf(changes: readonly Change[]): Question[] {
  const all = changes.flatMap(({ question, restartQuestion }) => [question ?? [], restartQuestion ?? []]);
  return distinctQuestions(all.flat());
}
