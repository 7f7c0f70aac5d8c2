import { describe, expect, it } from "vitest";
import { HarmExcuses } from "../../../src/assessment/plan/excuses.ts";
import type { ExcusableHarm } from "../../../src/assessment/plan/loss.ts";
import type { LossCase, TrialLoss, TriedLoss } from "../../../src/assessment/plan/trials.ts";

const OBJECTIVE: ExcusableHarm = {
  kind: "objective",
  key: "rto",
  replication: 0,
  detail: "",
  objective: { metric: "rto", of: "*", atMost: 1 },
  missedBy: [],
  metBy: [],
};
const OUTAGE: ExcusableHarm = { kind: "service", key: "web", replication: 0, of: "service/shop/web" };
const LOSSES = ["a", "b", "c"].map(
  (name): TrialLoss => ({
    name,
    scope: "centre",
    rounds: 1,
    failure: { name, kind: "power", targets: [], occurrence: { kind: "at", timesUs: [0] } },
  }),
);
const NOTHING: TriedLoss = {
  replications: 1,
  steps: 1,
  left: [],
  lacksPods: false,
  harms: [],
  unmet: [],
  outcomes: [],
  recovery: undefined,
  arrangement: "",
};

/** The centres whose loss does the harm on each set of nodes. */
interface Harmed {
  readonly today: string;
  readonly todayWithOtherSeeds?: string;
  readonly planned: string;
  readonly ample: string;
}

/** Asks about the loss of centre a. */
function accepts(
  harm: ExcusableHarm,
  { today, todayWithOtherSeeds = today, planned, ample }: Harmed,
): Promise<boolean> {
  const findings = async ({ counts, seed, isToday, loss }: LossCase): Promise<TriedLoss> => {
    const centres = isToday ? (seed === 0 ? today : todayWithOtherSeeds) : counts.p === 2 ? planned : ample;
    return { ...NOTHING, harms: loss && centres.includes(loss.name) ? [harm] : [] };
  };
  const task = { now: { p: 3 }, pools: [{ name: "p", min: 0, max: 9, price: 1 }] };
  const baseline = new HarmExcuses({ losses: async () => LOSSES, findings }, task);
  return baseline.accepts(harm, { counts: { p: 2 }, seed: 0, loss: LOSSES[0] }, 3);
}

describe("an objective that a plan misses", () => {
  it.each([
    ["is never set aside if today's nodes meet it", { today: "", planned: "a", ample: "a" }, false],
    ["is not set aside if more nodes meet it", { today: "a", planned: "a", ample: "" }, false],
    ["is set aside if today's and more nodes miss it", { today: "a", planned: "a", ample: "a" }, true],
    [
      "must hold under the losses under which it does today",
      { today: "b", planned: "ab", ample: "ab" },
      false,
    ],
    ["may move to another loss", { today: "b", planned: "a", ample: "c" }, true],
    [
      "is set aside if today's nodes met it there only by luck",
      { today: "b", todayWithOtherSeeds: "a", planned: "ab", ample: "b" },
      true,
    ],
  ])("%s", async (_, harmed, expected) => {
    expect(await accepts(OBJECTIVE, harmed)).toBe(expected);
  });
});

describe("an outage until the repair", () => {
  it("is refused if the Service recovers today", async () => {
    expect(await accepts(OUTAGE, { today: "", planned: "a", ample: "a" })).toBe(false);
  });

  it("is refused under more losses than today, unless more nodes have as many", async () => {
    expect(await accepts(OUTAGE, { today: "c", planned: "ac", ample: "c" })).toBe(false);
    expect(await accepts(OUTAGE, { today: "c", planned: "ac", ample: "bc" })).toBe(true);
  });

  it("is accepted if the loss of some centre causes it today", async () => {
    expect(await accepts(OUTAGE, { today: "c", planned: "a", ample: "" })).toBe(true);
  });
});
