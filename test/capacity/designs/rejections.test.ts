import { expect, it } from "vitest";
import { type Design, TODAY } from "../../../src/capacity/designs/design.ts";
import { DesignRejections } from "../../../src/capacity/designs/rejections.ts";

const STRETCHED: Design = { ...TODAY, layout: "stretched", etcd: { a: 1, far: 2 } };
const CASES = ["a", "b", "far"].map((name) => ({
  stage: "centres" as const,
  failure: { name, classes: [] },
}));

it("suspects the failure that rejected the most similar design, and the latest among equals", () => {
  const rejections = new DesignRejections();
  rejections.add({ ...STRETCHED, addsNodes: true }, "centres", "far");
  rejections.add(TODAY, "centres", "a");
  expect(rejections.suspect(STRETCHED, CASES)?.failure.name).toBe("far");
  rejections.add({ ...STRETCHED, etcd: { b: 3 } }, "centres", "b");
  expect(rejections.suspect(STRETCHED, CASES)?.failure.name).toBe("b");
});

it("does not suspect a failure that rejected a design only in another stage", () => {
  const rejections = new DesignRejections();
  rejections.add(STRETCHED, "newSeed", "a");
  expect(rejections.suspect(STRETCHED, CASES)).toBeUndefined();
});
