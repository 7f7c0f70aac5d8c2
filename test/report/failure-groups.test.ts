import { expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import type { FailureOutcome } from "../../src/outages/types.ts";
import { failureGroups } from "../../src/report/failure-groups.ts";
import { DB } from "../hand-made.ts";
import { inputOf, runOf } from "./hand-made-runs.ts";

const OTHER = "statefulset/shop/other";
const { recovery } = inputOf([runOf(0, [{ name: "db", seconds: 60 }])]);
const base = present(recovery?.[0]?.failures[0], "an outcome");

function loss(failure: string, kind: "anyNode" | "anyCentre", failsOver?: string): FailureOutcome {
  return {
    ...base,
    failure,
    class: kind,
    stores: [DB, OTHER].map((store) => ({
      store,
      rpo: null,
      lostWrites: null,
      ...(store === failsOver && { failedOver: true as const }),
    })),
  };
}

it("gives the node of the main store's primary a row of its own, although it ends like the others", () => {
  const groups = failureGroups([
    ...Array.from({ length: 7 }, (_, node) => loss(`node ${node} lost`, "anyNode")),
    loss("node 7 lost", "anyNode", OTHER),
    loss("node 8 lost", "anyNode", DB),
    loss("centre a lost", "anyCentre", DB),
  ]);
  expect(groups.map(({ label, isFirstOfKind }) => [label, isFirstOfKind])).toEqual([
    ["a node lost (8)", true],
    ["the primary's node", true],
    ["centre a lost", true],
  ]);
});
