/** Chooses among hand-made candidates for a second answer. Each has one pool, whose nodes cost 1. */
import { expect, it } from "vitest";
import { cheapestConfirmed } from "../../src/capacity/savings/candidates.ts";
import type { SavingOutcome } from "../../src/capacity/savings/confirmation.ts";
import { withoutUnneededKinds } from "../../src/capacity/savings/harmless-changes.ts";
import type { Saving } from "../../src/capacity/savings/saving-trials.ts";
import { partly } from "../hand-made.ts";

const POOL = "a/app";
const DRAIN = { kind: "drain" } as const;

function savingOn(nodes: number): Saving {
  const planner = { space: { pools: [{ name: POOL, price: 1 }] } };
  return partly<Saving>({ planner, counts: { [POOL]: nodes }, changes: { moves: [] } });
}

// The table gives each candidate's nodes by placement, and what its confirmation makes of them.
it.each<[string, Record<number, number | "weaker" | "blocked">, number[], number | undefined]>([
  ["confirms only the cheapest", { 5: 5, 7: 7 }, [5], 5],
  ["tries the next after a weakness", { 5: "weaker", 7: 7, 9: 9 }, [5, 7], 7],
  ["tries the next if the confirmation adds nodes", { 5: 8, 7: 7, 9: 9 }, [5, 7], 7],
  ["returns to the first if the next rises further", { 5: 8, 7: 10 }, [5, 7], 8],
  ["has no answer if all are rejected", { 5: "blocked", 7: "weaker" }, [5, 7], undefined],
])("the choice %s", async (_, results, expectedOrder, expectedNodes) => {
  const savings = Object.keys(results).map(Number).toReversed().map(savingOn);
  const order: number[] = [];
  const confirm = async ({ counts }: Saving): Promise<SavingOutcome> => {
    order.push(Number(counts[POOL]));
    const result = results[Number(counts[POOL])];
    if (typeof result === "number") return partly<SavingOutcome>({ confirmed: { saving: savingOn(result) } });
    return result === "blocked" ? partly<SavingOutcome>({ blocks: DRAIN }) : {};
  };
  const candidates = { search: async (isWanted: (saving: Saving) => boolean) => savings.filter(isWanted) };
  const { best, blocks } = await cheapestConfirmed(candidates, () => true, confirm);
  expect([order, best?.saving.counts[POOL]]).toEqual([expectedOrder, expectedNodes]);
  expect(blocks).toEqual(expectedNodes === undefined ? DRAIN : undefined);
});

it("gives nodes back only to the kind that a blocked operation needs", async () => {
  const least = { "a/app": 1, "b/app": 1, "a/pay": 1 };
  const counts = await withoutUnneededKinds({ "a/app": 2, "b/app": 2, "a/pay": 2 }, least, async (tried) =>
    tried["a/pay"] === 2 ? undefined : partly<SavingOutcome>({ blocks: DRAIN }).blocks,
  );
  expect(counts).toEqual({ ...least, "a/pay": 2 });
});
