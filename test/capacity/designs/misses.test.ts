import { expect, it } from "vitest";
import { type Miss, worstLike } from "../../../src/capacity/designs/misses.js";
import { compileObjectives } from "../../../src/scenario/objectives.js";

it("states the worst value among the trials of one failure, as the table of designs does", () => {
  const of = "service/default/web";
  const miss = (failure: string, value: number): Miss => ({
    kind: "objective",
    objective: 0,
    of,
    failure,
    value,
  });
  const bounds = compileObjectives([{ metric: "rto", of, atMost: "1s" }]);
  expect(worstLike(miss("a", 2), [miss("a", 2), miss("a", 3), miss("b", 4)], bounds)).toEqual(miss("a", 3));
});
