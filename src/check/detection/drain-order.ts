/** Tells the harm of one drain from harm that needs several drains in an unlucky order. */
import { durationText } from "../../base/units/duration-text.js";
import type { Explanation, Impact } from "../rules/rule.js";
import { startedAt } from "../trials/setup.js";
import { fastestPaceOf, paceOf } from "../trials/upgrades.js";

/** `why` is a sentence that starts with a space. */
export type UnluckyOrder = Pick<Explanation, "why" | "isWorstCase" | "assumesGap">;

/** Says under which condition the drains of several nodes add up to the harm. It is undefined if one drain suffices. */
export function unluckyOrder({ setup, run, timed, target, figures }: Impact): UnluckyOrder | undefined {
  const nodesAt = (atUs: number): string[] =>
    target.backends.flatMap((workload) => startedAt(run.pods.get(workload), atUs)).map(({ node }) => node);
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
    // A pod that is still starting would have prevented the outage only if any pod can serve.
    const areAlike = !target.backends.some((workload) => setup.members.has(workload));
    const isStillStarting = areAlike && nodesAt(timed.fromUs).length < nodes.length;
    return isStillStarting
      ? unlucky(" It happens if the replacement from an earlier drain is not Ready yet.")
      : undefined;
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
