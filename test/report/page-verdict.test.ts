import { expect, it } from "vitest";
import { verdictOf } from "../../src/report/data/verdict.ts";

it("names an unchanged placeholder in the verdict of a page", () => {
  const verdict = {
    status: "pass",
    headline: "Choose a.",
    detail: "It is faster.",
    text: "",
    sentences: [],
  } as const;
  const answer = { verdict, question: "" };
  const assumption = { text: "25m to decide", file: "scenario.yaml", line: 57 };
  expect(verdictOf(answer, [], [assumption]).detail).toBe("It is faster.");
  const { detail } = verdictOf(answer, [], [{ ...assumption, isPlaceholder: true }]);
  expect(detail).toMatch(/^It is faster\. .*25m to decide/);
  expect(detail).toMatchSnapshot();
});
