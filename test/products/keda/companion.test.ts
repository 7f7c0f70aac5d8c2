import { expect, it } from "vitest";
import { isCompanionObject } from "../../../src/repository/environments.ts";

it("a ScaledObject belongs to a workload that is defined elsewhere, but a resource with pods does not", () => {
  const objects = [
    { apiVersion: "keda.sh/v1alpha1", kind: "ScaledObject" },
    { apiVersion: "argoproj.io/v1alpha1", kind: "Rollout" },
  ];
  expect(objects.map(isCompanionObject)).toEqual([true, false]);
});
