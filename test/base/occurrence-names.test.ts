/** Tests the names of the occurrences of a failure. */
import { expect, it } from "vitest";
import {
  distinctFailureName,
  failureNameOf,
  occurrenceName,
  partsOfName,
  standardName,
} from "../../src/base/failures/occurrence-names.ts";

it.each(["power", distinctFailureName("a node lost", 2)])(
  "finds the failure %s for each of its occurrences",
  (name) => {
    const names = [0, 1, 11].map((occurrence) => occurrenceName(name, occurrence));
    expect(names).toEqual([name, `${name}#2`, `${name}#12`]);
    expect(names.map(failureNameOf)).toEqual([name, name, name]);
  },
);

it.each([
  ["site city lost", "site city", "lost", ""],
  ["link a-b down", "link a-b", "down", ""],
  ["zone lost isolated", "zone lost", "isolated", ""],
  ["a node of web lost (1 of 3) #2", "a node of web", "lost", " (1 of 3) #2"],
] as const)("reads and writes the standard name %s", (name, subject, state, suffix) => {
  expect(partsOfName(name)).toEqual({ subject, state, suffix });
  expect(standardName({ subject, state, suffix })).toBe(name);
});

it("finds no parts in a name from a file", () => {
  expect(partsOfName("city-lost")).toBeUndefined();
});
