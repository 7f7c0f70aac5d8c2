/** How a load is continued after the last month of a plan. */
import { expect, it } from "vitest";
import { continued } from "../../src/capacity/months/outlook.ts";

const times = (count: number, load: number): number[] => Array.from({ length: count }, () => load);

it.each([
  ["steady growth goes on", [1, 2, 3], [4, 5, 6]],
  ["a steady decline goes on, down to nothing", [3, 2, 1], [0, 0, 0]],
  ["a peak at the end of a short plan passes", [1, 1, 2], [1, 1, 2]],
  ["a season returns after a year", [1, 1, 3, ...times(7, 1), 2, 2], [1, 1, 3]],
  ["a peak at the end of a long plan passes", [...times(16, 1), 2, 2], [1, 1, 1]],
  ["a drop that the year before did not have lasts", [...times(13, 4), ...times(5, 1)], [1, 1, 1]],
  ["a rise that the year before did not have lasts", [...times(23, 1), ...times(7, 2)], [2, 2, 2]],
])("assumes that %s", (_, loads, next) => {
  expect(continued(loads, 3)).toEqual([...loads, ...next]);
});
