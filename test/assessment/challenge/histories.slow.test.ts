/** Tests the risks after the repair of a site and after the update of a DaemonSet, from the sample to the remedy. */
import { expect, it } from "vitest";
import { riskClause } from "../../../src/report/risk-text.ts";
import { app } from "../../outages/company.ts";
import { daemonDesign, TWO_SITES } from "../../placement/history-designs.ts";
import { limitSamples } from "./few-samples.ts";
import { challengeOf, specOf, spread, ZONE } from "./support.ts";

limitSamples(1, { afterHistory: 1 });

it("finds the pods that a repaired site has left behind, although --each-failure replaces that failure", async () => {
  const objects = app("web", 3, { pod: spread("web", ZONE, "ScheduleAnyway") });
  const failures = [{ kind: "power", scope: { site: "city" }, at: "3m", for: "15m" }];
  const { risks } = await challengeOf(specOf(objects, { ...TWO_SITES, failures }), {
    isWanted: ({ name }) => name === "centre far lost",
  });
  expect(risks).toMatchObject([
    {
      history: "siteLoss",
      repaired: "site city",
      count: 3,
      fix: { changes: [expect.stringContaining("rolloutRestart")] },
    },
  ]);
  expect(risks.map(riskClause)).toMatchSnapshot();
});

it("finds that the pods of an updated DaemonSet are preempted", async () => {
  const objectives = [{ metric: "podsPendingAtEnd", atMost: 0, over: "worst" }];
  const placement = [
    { of: "deployment/default/search", nodes: ["a-w-0"], exact: true },
    { of: "deployment/default/worker", nodes: ["b-w-0"], exact: true },
  ];
  // The pod of worker starts after those of logs, and then finds a gap in centre c, which is too small for search.
  const rollouts = [{ at: "30s", deployment: "default/worker", change: "template" }];
  const pools = Object.entries({ a: "8", b: "8", c: "2" }).map(([name, cpu]) => ({
    name,
    nodePools: [{ name: "w", count: 1, allocatable: { cpu, memory: "32Gi" } }],
  }));
  const topology = { sites: [{ name: "city", centres: pools }] };
  const { risks } = await challengeOf(
    specOf(daemonDesign(), { objectives, topology }, { placement, rollouts }),
  );
  expect(risks).toMatchObject([
    {
      of: "daemonset/default/logs",
      history: "daemonUpdate",
      fix: { changes: ["priorityClassName: high (1000)"] },
    },
  ]);
});
