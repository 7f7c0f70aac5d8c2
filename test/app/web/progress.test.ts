import { expect, it } from "vitest";
import { PENDING } from "../../../src/app/experiments/pending.ts";
import { stagedProgress } from "../../../src/app/web/progress.ts";

function watched(parts: readonly string[]) {
  const shown: [text: string, fraction: number][] = [];
  return { shown, ...stagedProgress("Simulating", parts, (text, fraction) => shown.push([text, fraction])) };
}

const runs = (finished: number, total: number) => ({ finished, total, resumed: 0 });

it("numbers the stages, keeps a certain FAIL, and never moves its bar backwards", () => {
  const { shown, ...progress } = watched([PENDING.placements, PENDING.costs]);
  progress.onProgress(runs(1, 4));
  progress.onCertainFail?.("In one run, web is down.");
  progress.onPending([PENDING.placements]);
  const step = progress.progressOf("other placements");
  step(runs(1, 2));
  step(runs(2, 10));
  progress.onPending([]);
  expect(shown.map(([, fraction]) => fraction)).toEqual([0, 0.125, 0.125, 0.5, 0.75, 0.75]);
  expect(shown.map(([text]) => /(\d) of 2\./.exec(text)?.[1]).join("")).toBe("111222");
  expect(shown.map(([text]) => text.includes("FAIL"))).toEqual([false, false, true, true, true, true]);
  expect(shown.at(-1)?.[0]).toMatchSnapshot();
});

it("names the change that a search tries, and claims no fraction for it", () => {
  const { shown, ...progress } = watched([PENDING.placements, PENDING.fixes]);
  progress.onPending([PENDING.fixes]);
  progress.onFixTrial(["web: replicas 1 -> 2", "zone a: 1 -> 2 nodes"], true);
  progress.progressOf("fixes")(runs(3, 4));
  expect(shown.at(-1)).toEqual([expect.stringMatching(/3 of 3.*3 runs.*Confirming.*zone a/), 0]);
});
