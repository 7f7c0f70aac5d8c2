/** Tests the names of the occurrences of a failure. */
import { expect, it } from "vitest";
import {
  distinctFailureName,
  failureNameOf,
  occurrenceName,
} from "../../src/base/failures/occurrence-names.js";

it.each([
  "power",
  distinctFailureName("a node lost", 2),
])("finds the failure %s for each of its occurrences", (name) => {
  const names = [0, 1, 11].map((occurrence) => occurrenceName(name, occurrence));
  expect(names).toEqual([name, `${name}#2`, `${name}#12`]);
  expect(names.map(failureNameOf)).toEqual([name, name, name]);
});
