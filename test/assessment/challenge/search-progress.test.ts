import { expect, it } from "vitest";
import { SearchProgress } from "../../../src/assessment/challenge/search-progress.ts";

it("counts each run once, estimates the passes that are left, and is complete only at its end", () => {
  const shown: string[] = [];
  const progress = new SearchProgress(({ finished, total }) => shown.push(`${finished}/${total}`));
  const run = (): void => {
    progress.runsBegan(1);
    progress.runEnded();
  };
  progress.expectPasses(3);
  run();
  // With four usual passes of two runs, the mean length is now four.
  progress.passEnded(12);
  run();
  progress.dropPasses();
  run();
  progress.end();
  expect(shown).toEqual(["1/7", "2/10", "3/4", "3/3"]);
});
