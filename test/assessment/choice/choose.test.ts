import { expect, it } from "vitest";
import { type Contenders, choose, chooseFrom } from "../../../src/assessment/choice/choose.ts";

/** The true cost of each candidate. Before its assessment, one seems to cost its position in this list. */
const COSTS: Readonly<Record<string, number>> = { a: 5, b: 2.5, c: 7, d: 3 };
const NAMES = Object.keys(COSTS);

const cheapest: Contenders<string, number> = (assessed) => {
  const costOf = (name: string): number => assessed.get(name) ?? NAMES.indexOf(name);
  return NAMES.toSorted((x, y) => costOf(x) - costOf(y)).slice(0, 1);
};

it("assesses the leader until one keeps its place, and no other candidate", async () => {
  expect([...(await choose(cheapest, async (name) => COSTS[name])).keys()]).toEqual(["a", "b", "c"]);
});

it("assesses a candidate once, even if it is named twice", async () => {
  const asked: string[] = [];
  await choose(
    () => ["a", "b", "a"],
    async (name) => asked.push(name),
  );
  expect(asked).toEqual(["a", "b"]);
});

it("keeps what it has if an assessment is interrupted", async () => {
  const assessed = await choose(cheapest, async (name) => (name === "b" ? undefined : COSTS[name]));
  expect([...assessed.keys()]).toEqual(["a"]);
});

it("uses only the stored evidence that a single process would have gathered", () => {
  const { assessed, isComplete } = chooseFrom(cheapest, (name) => COSTS[name]);
  expect([[...assessed.keys()], isComplete]).toEqual([["a", "b", "c"], true]);
});

it("says that a contender has no stored evidence", () => {
  expect(chooseFrom(cheapest, (name) => (name === "c" ? undefined : COSTS[name])).isComplete).toBe(false);
});
