import { describe, expect, it } from "vitest";
import type { PolicyJob } from "../../src/policies/framework/jobs.js";
import {
  readGreeting,
  readHolds,
  readJobs,
  readObject,
  readPlacements,
} from "../../src/policies/programs/answers.js";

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

  it.each<[string, () => unknown]>([
    ["(print other output to stderr), got debug", () => readObject("debug")],
    ["expected a JSON object on one line of stdout", () => readObject("[1]")],
    ["JSON has no NaN or Infinity", () => readObject('{"retryAtUs": Infinity}')],
    ["decisions: expected a list of some of order, hold", () => greeting({ decisions: ["sort"] })],
    ['did you mean "seed"?', () => greeting({ sead: true })],
    ["timeoutSeconds: expected a number above 0, got 0", () => greeting({ timeoutSeconds: 0 })],
    [
      "order: expected the ids of waiting jobs, each at most once, got 3",
      () => readJobs("order", [3, 3], JOBS, "waiting"),
    ],
    ["hold: expected the ids of waiting jobs, each at most once, got 4", () => readHolds({ 4: "why" }, JOBS)],
    ["hold: expected an object that maps job ids to reasons, got [3]", () => readHolds([3], JOBS)],
    ["score: expected a list with one entry for each candidate (2), got nothing", () => placements({})],
    [
      "score: expected a list with one entry for each candidate (2), got [1]",
      () => placements({ score: [1] }),
    ],
    ["score: expected a number for b, got null", () => placements({ score: [1, null] })],
    [
      "filter: expected a reason or null for a, got false",
      () => placements({ filter: [false, null], score: [1, 1] }),
    ],
  ])("are refused with the message: %s", (message, read) => {
    expect(read).toThrow(message);
  });
});
