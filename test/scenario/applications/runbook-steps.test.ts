import { expect, it } from "vitest";
import { withNewPods } from "../../../src/scenario/applications/runbook-steps.ts";

it("uncordons the repaired site before the way back rebuilds a replica there", () => {
  const part = {
    steps: [{ restoreData: { of: "statefulset/shop/files", in: "far" } }],
    wayBack: [{ rebuildReplica: { of: "statefulset/shop/orders", in: "city" } }],
  };
  const singles = [{ of: "statefulset/shop/files", hasClaims: true }];
  const { wayBack } = withNewPods(part, singles, { name: "city", centres: ["a", "b"] });
  expect(wayBack).toEqual([{ uncordon: { site: "city" } }, ...part.wayBack]);
});
