import { expect, it } from "vitest";
import { Problems } from "../../src/kube/read/problems.ts";
import { listAxis } from "../../src/scenario/variants.ts";

const place = { document: { file: "study.yaml", positionOf: () => ({ line: 1, column: 1 }) }, at: [] };
const labelsOf = (path: string[], values: readonly unknown[]): string[] =>
  listAxis("axis", path, values, [], place, new Problems()).values.map(({ text }) => text);

it("keeps the labels that stored shards have, unless they are equal or the study tunes the scheduler", () => {
  expect(labelsOf(["spec", "failures"], [["a"], ["a", "b"]])).toEqual(["a list of 1", "a list of 2"]);
  expect(labelsOf(["spec", "failures"], [["a"], ["b"]])).toEqual(["[a]", "[b]"]);
  expect(labelsOf(["spec", "policies"], [["a"], ["a", "b"]])).toEqual(["[a]", "[a, b]"]);
});
