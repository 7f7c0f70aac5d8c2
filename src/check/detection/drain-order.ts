/** Tells the harm of one drain from harm that needs several drains in an unlucky order. */
import { durationText } from "../../base/units/duration-text.ts";
import { quorumOf } from "../../cluster/applications/rules/model.ts";
import type { Explanation, Impact } from "../rules/rule.ts";
import { startedAt } from "../trials/setup.ts";
import { fastestPaceOf, paceOf } from "../trials/upgrades.ts";

/** `why` is a sentence that starts with a space. */
export type UnluckyOrder = Pick<Explanation, "why" | "isWorstCase" | "assumesGap" | "dependsOnPace">;

/** Says under which condition the drains of several nodes add up to the harm. It is undefined if one drain suffices. */
export function unluckyOrder(impact: Impact): UnluckyOrder | undefined {
  const { setup, timed, target, figures } = impact;
  const nodesAt = (atUs: number): string[] => nodesOfStarted(impact, target.backends, atUs);
  const nodes = nodesAt(setup.warmUpUs);
  if (timed.trial.kind !== "drain" || new Set(nodes).size < 2 || figures.untilRepair) return undefined;
  const [first = ""] = nodes;
  const pool = setup.managedPools.get(first);
  const { atOnce, gapUs } = paceOf(setup, first);
  const gap = durationText(gapUs);
  const unlucky = (why: string): UnluckyOrder => ({ why, isWorstCase: true });
  const isOneDrain = timed.nodes === undefined;
  const drained = (all: readonly string[]): number => all.filter((one) => one === timed.trial.target).length;
  const haveGathered = isOneDrain && drained(nodesAt(timed.fromUs)) > Math.max(1, drained(nodes));
  if (pool === undefined && isOneDrain) {
    if (haveGathered) return unlucky(" It happens if an earlier drain moves several of them to one node.");
    if (!startingPodWouldServe(impact)) return undefined;
    const why = " It happens if the replacement from an earlier drain is not Ready yet.";
    return { ...unlucky(why), dependsOnPace: true };
  }
  if (pool === undefined) {
    const why = ` It happens if their nodes are drained ${gap} apart, as a script without reboots can; \`provider\` in seatrial.yaml sets another pace.`;
    return { ...unlucky(why), assumesGap: true };
  }
  // One drain suffices for a partial failure.
  if (isOneDrain && !haveGathered && figures.downSeconds === 0) return undefined;
  if (!isOneDrain && fastestPaceOf(setup, first).atOnce > atOnce)
    return unlucky(
      ` ${pool.provider.title} drains expired nodes together, whatever the NodePool's budgets say.`,
    );
  const pace = atOnce > 1 ? `drains ${atOnce} nodes at once` : `can start a drain ${gap} after the last`;
  return unlucky(` ${pool.provider.title} ${pace}, and may pick theirs together.`);
}

/** Whether a pod that was still starting would have kept the target serving through the drain. */
function startingPodWouldServe(impact: Impact): boolean {
  const { setup, timed, target } = impact;
  const voters = target.application && quorumOf(target.application);
  // No other pod can stand in for a named pod, and the drain of a primary is an outage by itself.
  if (target.isForOnePod === true || (target.application !== undefined && voters === undefined)) return false;
  const workloads = voters?.workloads ?? target.backends;
  const started = nodesOfStarted(impact, workloads, timed.fromUs);
  const starting = nodesOfStarted(impact, workloads, setup.warmUpUs).length - started.length;
  if (voters === undefined) return starting > 0;
  const left = started.filter((node) => node !== timed.trial.target).length;
  return left < voters.quorum && left + starting >= voters.quorum;
}

/** Returns the node of each pod that had become Ready by a time, and still existed. */
function nodesOfStarted({ run }: Impact, workloads: readonly string[], atUs: number): string[] {
  return workloads.flatMap((workload) => startedAt(run.pods.get(workload), atUs)).map(({ node }) => node);
}
