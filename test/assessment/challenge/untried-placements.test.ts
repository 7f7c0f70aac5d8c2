/** Tests what the user learns about a suspect that the search has left open. */
import { expect, it } from "vitest";
import type { StartTimeSearch } from "../../../src/assessment/challenge/placements.ts";
import { untriedReason } from "../../../src/assessment/challenge/reported-risks.ts";
import { untriedPlacements } from "../../../src/assessment/challenge/untried-placements.ts";
import { decidingStep } from "../../../src/report/summary/deciding-step.ts";
import { partly, seconds } from "../../hand-made.ts";
import { app } from "../../outages/company.ts";
import { openedOf, rto, specOf } from "./support.ts";

const WEB = "deployment/default/web";

it("names an untried placement, and a scenario that starts on it", async () => {
  const failures = [{ kind: "power", scope: { centre: "a" }, at: "3m" }];
  const objectives = [rto(WEB), rto(WEB, { atMost: "1m", under: ["anyNode"] })];
  const { opened, version } = await openedOf(specOf(app("web", 2), { failures, objectives }), false);
  const layout = ["a-w-0", "a-w-1"].map((node) => ({ workload: WEB, node }));
  const open = {
    suspect: { of: WEB, kind: "pods", count: 2, size: 2 },
    candidate: {
      place: "centre a",
      placement: { history: "upgrade", clusters: [{ layout, roles: [] }] },
      failure: { turn: version.compiled.model.failures[0], scope: { centre: "a" } },
    },
  };
  const search = { untried: [open, open], risks: [], trials: { original: version, atUs: seconds(180) } };
  const untried = untriedPlacements(opened, partly<object>(search) as StartTimeSearch, new Set());
  expect(untried).toMatchObject([
    {
      placement: { history: "upgrade", count: 2, place: "centre a" },
      witness: {
        fields: {
          workload: { placement: [{ nodes: ["a-w-0", "a-w-1"] }] },
          failures,
          objectives: [{ atMost: "3m" }],
        },
      },
    },
  ]);
  expect(untried.map((entry) => decidingStep(untriedReason(entry)))).toEqual([
    expect.stringContaining("seatrial run risks/web-in-a.yaml"),
  ]);
});
