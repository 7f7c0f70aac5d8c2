import { expect, it } from "vitest";
import { isCompanionKind } from "../../../src/repository/environments.ts";

it("a ScaledObject belongs to a workload that is defined elsewhere, but a resource with pods does not", () => {
  expect(["ScaledObject", "Rollout"].map(isCompanionKind)).toEqual([true, false]);
});
