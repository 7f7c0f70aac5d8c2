/** SEATRIAL_CASES sets the number of companies, and SEATRIAL_SEED the first seed. */

import { max, range } from "d3-array";
import { expect, it } from "vitest";
import type { Replication } from "../../src/base/metrics/replication.ts";
import { MINUTE, SECOND } from "../../src/base/units/time.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { simulateCluster } from "../../src/experiments/runner/simulate-cluster.ts";
import { PLAIN_CONTEXT } from "../../src/experiments/runner/worker-messages.ts";
import { failuresToTry } from "../../src/outages/each-failure.ts";
import { trialFactsOf } from "../../src/outages/trial-facts.ts";
import { selectionSentences } from "../../src/report/recovery-text.ts";
import { app, company } from "./company.ts";

const COUNT = Number(process.env.SEATRIAL_CASES ?? 1);
const FIRST_SEED = Number(process.env.SEATRIAL_SEED ?? 1);
/** The seed decides when a node last renewed its lease (10 s and 4 % of jitter), and when the controller looks (5 s). */
const SPREAD_SECONDS = 15.4;

it.each(range(FIRST_SEED, FIRST_SEED + COUNT))(
  "the selected nodes give the worst RTO and RPO of all nodes, with seed %i",
  async (seed) => {
    const random = new RandomStreams(`${seed}`).stream("company");
    const replicas = [1, 2, ...range(10).map(() => 3 + random.below(40))];
    const objects = [
      ...replicas.flatMap((count, index) => app(`app-${index}`, count, { cpu: 1 + random.below(2) })),
      ...app("pg", 3, { kind: "StatefulSet" }),
    ];
    const calls = range(1, replicas.length).map((index) => ({
      from: `deployment/default/app-${index}`,
      to: index % 3 === 1 ? "default/pg" : `default/app-${random.below(index)}`,
    }));
    const spec = {
      seed,
      controlPlane: { managed: true },
      applications: { rules: [{ of: "statefulset/default/pg", profile: "patroni" }] },
      failures: [{ kind: "power", scope: { eachNode: true }, at: "70s", separateRuns: true }],
    };
    const scenario = company(25, objects, spec, { calls });
    const all: Replication[] = [];
    for (const replication of scenario.model.failures.keys())
      all.push(await simulateCluster(scenario, { policyIndex: 0, replication }, PLAIN_CONTEXT));
    const failures = await failuresToTry(scenario, { atUs: 70 * SECOND, rounds: 1, exhaustiveMax: 0 });
    // The random sample must not be needed for the worst case.
    const selected = failures.flatMap(({ targets: [one], sampleOf }) =>
      one?.kind === "node" && sampleOf === undefined ? (all[one.node] ?? []) : [],
    );
    expect(selected.length).toBeLessThan(all.length / 2);
    const worstOf = (runs: readonly Replication[], metric: string, of: string): number =>
      max(runs, ({ metrics }) => metrics.find((one) => one.metric === metric && one.of === of)?.value) ?? 0;
    const pg = "statefulset/default/pg";
    for (const of of [...replicas.map((_, index) => `deployment/default/app-${index}`), pg]) {
      expect(worstOf(all, "rto", of), of).toBeGreaterThan(SPREAD_SECONDS);
      expect(worstOf(all, "rto", of) - worstOf(selected, "rto", of), of).toBeLessThan(SPREAD_SECONDS);
    }
    expect(worstOf(selected, "rpo", pg)).toBeGreaterThan(0);
    expect(worstOf(selected, "rpo", pg)).toBe(worstOf(all, "rpo", pg));
  },
);

it("a cluster with over 200 different failures gets a selection, which counts for all nodes in the yearly downtime", async () => {
  const objects = range(30).flatMap((index) => app(`app-${index}`, 20));
  const scenario = company(70, [...objects, ...app("pg", 3, { kind: "StatefulSet" })], {
    horizon: "3m",
    controlPlane: { managed: true },
    failures: [{ kind: "power", scope: { eachNode: true }, timeToFailure: "1y", timeToRepair: "10s" }],
  });
  const failures = await failuresToTry(scenario, { atUs: 2 * MINUTE, rounds: 1 });
  const model = { ...scenario.model, failures };
  const sentences = selectionSentences(trialFactsOf({ model, evidence: {} }));
  expect(sentences).toEqual([expect.stringContaining("35 of 210 nodes and 43 of 72 racks")]);
  expect(sentences).toMatchSnapshot();
  expect(failures.filter(({ targets: [one] }) => one?.kind !== "node" && one?.kind !== "rack")).toHaveLength(
    10,
  );
  const replication = failures.length - 1;
  const run = await simulateCluster({ ...scenario, model }, { policyIndex: 0, replication }, PLAIN_CONTEXT);
  expect(failures[replication]?.name).toMatch(
    new RegExp(`^node c-w-\\d+ lost \\(1 of ${run.failureCost?.targets}\\)$`),
  );
});
