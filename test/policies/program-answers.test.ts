import { describe, expect, it } from "vitest";
import type { PolicyJob } from "../../src/policies/framework/jobs.ts";
import {
  readGreeting,
  readHolds,
  readJobs,
  readObject,
  readPlacements,
} from "../../src/policies/programs/answers.ts";

const JOBS = [{ id: 3 }, { id: 10 }] as PolicyJob[];
const greeting = (fields: object) =>
  readGreeting(JSON.stringify({ protocol: 1, decisions: ["order"], ...fields }));
const placements = (answer: Record<string, unknown>) => readPlacements(answer, ["a", "b"], true);

describe("the lines of a policy program", () => {
  it("give each held job its own reason", () => {
    expect([...readHolds({ 10: "late", 3: "early" }, JOBS)]).toEqual([
      [JOBS[0], "early"],
      [JOBS[1], "late"],
    ]);
  });

  it("need no score for a rejected node", () => {
    expect(placements({ filter: ["full", null], score: [null, 7], gpus: [null, [1]] })).toEqual([
      { reason: "full", score: 0 },
      { score: 7, gpus: [1] },
    ]);
  });

  it.each<[string, RegExp, () => unknown]>([
    ["other output", /stderr.*debug/, () => readObject("debug")],
    ["a list", /JSON object/, () => readObject("[1]")],
    ["an infinite number", /NaN.*Infinity/, () => readObject('{"retryAtUs": Infinity}')],
    ["an unknown decision", /decisions: .*order, hold/, () => greeting({ decisions: ["sort"] })],
    ["a misspelled field", /"seed"/, () => greeting({ sead: true })],
    ["a timeout of 0", /timeoutSeconds: .*0$/, () => greeting({ timeoutSeconds: 0 })],
    ["a repeated job", /order: .*3$/, () => readJobs("order", [3, 3], JOBS, "waiting")],
    ["an unknown job", /hold: .*4$/, () => readHolds({ 4: "why" }, JOBS)],
    ["holds without reasons", /hold: .*\[3\]$/, () => readHolds([3], JOBS)],
    ["no scores", /score: .*\(2\)/, () => placements({})],
    ["too few scores", /score: .*\(2\).*\[1\]$/, () => placements({ score: [1] })],
    ["a missing score", /score: .*\bb\b.*null$/, () => placements({ score: [1, null] })],
    [
      "a boolean filter",
      /filter: .* a, .*false$/,
      () => placements({ filter: [false, null], score: [1, 1] }),
    ],
  ])("are refused if they have %s", (_, values, read) => {
    expect(read).toThrow(values);
    expect(read).toThrowErrorMatchingSnapshot();
  });
});
