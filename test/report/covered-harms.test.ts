import { expect, it } from "vitest";
import type { Improvement } from "../../src/remedies/improvements/types.ts";
import { coveredHarmSentences } from "../../src/report/solution-text.ts";
import { partly, WEB } from "../hand-made.ts";

it("names the largest rise of an RTO under a failure that has an objective", () => {
  const rise = (failure: string, value: number) => ({
    measure: "rto" as const,
    of: WEB,
    failure,
    before: { value: 10 },
    after: { value },
  });
  const improvement = partly<Improvement>({
    worse: [rise("uncovered", 50), rise("link", 40), rise("city-lost", 30), rise("a-lost", 20)],
    recovery: {
      failures: [
        { failure: "uncovered", isUncovered: true },
        { failure: "link", kind: "linkDown" },
        { failure: "city-lost" },
        { failure: "a-lost" },
      ],
    },
  });
  expect(coveredHarmSentences(improvement)).toEqual([
    expect.stringMatching(/: RTO 10s -> 30s .*city-lost\)\.$/),
  ]);
  expect(coveredHarmSentences({ ...improvement, worse: [] })).toEqual([]);
});
