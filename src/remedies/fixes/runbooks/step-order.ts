/**
 * Puts the steps of a runbook into another order. Each step keeps its time, and the way back stays as it is.
 *
 * For example, a runbook promotes a replica and then restores etcd, which the promotion needs. Or it moves the users and then
 * scales up the standby. In the usual order (runbook-edits.ts), each step follows those that it needs.
 */
import { listText } from "../../../base/words.ts";
import type { StepInput } from "../../../scenario/schema/actors.ts";
import { defineFixes, eachOf, failuresBehind, type Proposal, RANK } from "../fix.ts";
import { scenarioOnlyStep } from "../manual-steps.ts";
import { kindOf, lossIn, phaseOf, rankOf, runbookFor, startsWayBack } from "../runbook-edits.ts";

export const FIXES = defineFixes({
  stepOrder: {
    rank: RANK.setting,
    alternatives: eachOf(reordered(rankOf), reordered(withChoresLast)),
    limit: "Seatrial knows no better order of the steps of this runbook",
  },
});

/** A store that has a replica running needs none of the steps on nodes and pods, apart from a scale-up. */
function withChoresLast(step: StepInput): number {
  const isChore = phaseOf(step) === "pods" && (step.scaleUp ?? step.scale ?? step.addNodes) === undefined;
  return isChore ? Number.MAX_SAFE_INTEGER : rankOf(step);
}

function reordered(rank: (step: StepInput) => number): Proposal {
  return (situation) => {
    const { files, model } = situation;
    const [runbook] = failuresBehind(situation).flatMap((failure) => {
      const loss = lossIn(failure, model.topology);
      return (loss && runbookFor(situation, loss)) ?? [];
    });
    if (runbook === undefined) return undefined;
    const { actor, index } = runbook;
    const end = actor.do.findIndex(startsWayBack);
    const steps = end < 0 ? actor.do : actor.do.slice(0, end);
    // A wait belongs to the step before it. Those at the start stand for the decision, and stay there.
    const rankAt = (position: number): number => {
      const action = steps.slice(0, position + 1).findLast(({ wait, waitUntil }) => !wait && !waitUntil);
      return action === undefined ? -1 : rank(action);
    };
    const order = [...steps.keys()].sort((a, b) => rankAt(a) - rankAt(b));
    const firstMoved = order.findIndex((position, place) => position !== place);
    if (firstMoved < 0) return undefined;
    // The steps are kept as they are written, with their aliases.
    const written = [files.field(["actors", index, "do"])].flat();
    const kinds = order.flatMap((position) => steps.slice(position, position + 1).map(kindOf));
    const lastMoved = order.findLastIndex((position, place) => position !== place);
    const moved = kinds
      .slice(firstMoved, lastMoved + 1)
      .filter((kind) => kind !== "wait" && kind !== "waitUntil");
    return {
      of: `runbook ${actor.name}`,
      summary: `${listText(moved, moved.length)}, in that order`,
      topic: "order",
      edits: files.set(["actors", index], {
        do: [...order.map((position) => written[position]), ...written.slice(steps.length)],
      }),
      caveats: ["The steps that move back end later."],
      questions: [{ text: `Can the steps of runbook ${actor.name} run in the new order?` }],
      manualSteps: [
        scenarioOnlyStep(`Change the order of the steps in runbook ${actor.name}, and rehearse it`),
      ],
    };
  };
}
