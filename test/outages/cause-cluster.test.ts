/** Tests that the text of a cause names its cluster exactly once. */
import { expect, it } from "vitest";
import type { Cause } from "../../src/base/metrics/causes.ts";
import { causeText, withCluster } from "../../src/report/phrases/roots.ts";

const LOST: Cause = { kind: "nodeFailure", object: "deployment/shop/web", effect: "direct", cluster: "dr" };
const WHOLE: Cause = { ...LOST, detail: "in cluster dr", facts: { placeCluster: "dr" } };

it.each<Cause>([
  WHOLE,
  { ...LOST, detail: "on node a-0" },
  { ...LOST, kind: "entryFailover", object: "cluster/dr", detail: "cluster dr" },
])("names the cluster once if the detail is $detail", (cause) => {
  expect(causeText(cause).match(/cluster dr/g)).toHaveLength(1);
});

it("names the cluster if the clause leaves out the detail", () => {
  expect(withCluster("it failed", WHOLE, false)).toBe("in cluster dr, it failed");
});
