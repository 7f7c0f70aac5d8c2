/** Hand-made runs, for the tests of the summary and of the report's data. */

import { recoveryTable } from "../../src/assessment/judgement/recovery-table.ts";
import type { ScenarioResults } from "../../src/assessment/scenario-results.ts";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import type { OutageRow } from "../../src/base/metrics/outages.ts";
import type { FailureRow, MetricValue } from "../../src/base/metrics/replication.ts";
import { MINUTE, SECOND } from "../../src/base/units/time.ts";
import { policyRankings } from "../../src/experiments/results/rankings.ts";
import { evaluateObjectives } from "../../src/experiments/runner/objectives.ts";
import { summarise } from "../../src/experiments/statistics/summary.ts";
import { policyComparison } from "../../src/report/comparison/policies.ts";
import { serviceTableOf } from "../../src/report/data/service-table.ts";
import type { Summary } from "../../src/report/summary/types.ts";
import { comparisonLines } from "../../src/report/terminal/comparison.ts";
import { firstScreenLines } from "../../src/report/terminal/first-screen.ts";
import { plainText } from "../../src/report/terminal/styles.ts";
import type { Objective } from "../../src/scenario/objectives.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { QUIET_RUN, trialFacts } from "../hand-made.ts";
import { nodePool } from "../small-scenario.ts";

export type Run = ScenarioResults["runs"][number];

/** What a zone outage does to one Service in one run. `seconds` is its recovery time, and 0 means unaffected. */
interface Outage {
  readonly name: string;
  readonly seconds: number;
  readonly low?: number;
  readonly isLasting?: boolean;
}

export function runOf(replication: number, outages: readonly Outage[], more: Partial<Run> = {}): Run {
  const failures = outages.map(
    ({ name, seconds, low = 0, isLasting = false }): FailureRow => ({
      failure: "outage",
      kind: "power",
      scope: "centre/a",
      atUs: MINUTE,
      endedUs: null,
      workload: `statefulset/shop/${name}`,
      stages: {} as FailureRow["stages"],
      rtoUs: isLasting ? null : seconds * SECOND,
      censored: isLasting,
      ...(isLasting && { rtoAtLeastUs: seconds * SECOND }),
      lostRequests: 10 * seconds,
      preShare: 1,
      minShare: seconds === 0 ? 1 : low,
      users: isLasting ? [] : [{ stage: "noticed", fromUs: 0, toUs: seconds * SECOND }],
    }),
  );
  const metrics = outages.flatMap(({ name, seconds, isLasting }): MetricValue[] => [
    measurement("availability", `service/shop/${name}`, 1 - seconds / 1000),
    measurement("requestsLost", `service/shop/${name}`, 10 * seconds),
    { ...measurement("rto", `statefulset/shop/${name}`, seconds, isLasting), untouched: seconds === 0 },
  ]);
  const backends = Object.fromEntries(
    outages.map(({ name }) => [`service/shop/${name}`, [`statefulset/shop/${name}`]]),
  );
  const rows = outages
    .filter(({ seconds, isLasting }) => seconds > 0 || isLasting)
    .map(
      ({ name, seconds, low = 0, isLasting = false }): OutageRow => ({
        of: `service/shop/${name}`,
        fromUs: MINUTE,
        untilUs: MINUTE + seconds * SECOND,
        ongoing: isLasting,
        minShare: low,
        attribution: "failure",
        failures: ["outage"],
      }),
    );
  const tables = { failures, outages: rows, metrics, backends, warnings: [] };
  return { ...QUIET_RUN, policy: "default", replication, ...tables, ...more };
}

export function inputOf(
  runs: readonly Run[],
  objectives: readonly Objective[] = [],
  more: Partial<ScenarioResults> = {},
  caches: readonly string[] = [],
): ScenarioResults {
  const policies = more.policies ?? [...new Set(runs.map(({ policy }) => policy))];
  const { rows } = summarise(policies, runs);
  const { separateFailures } = more;
  const verdicts = evaluateObjectives(objectives, policies, rows, {
    separateFailures: separateFailures ?? [],
    failures: [],
    caches,
  });
  const sources = { ...trialFacts(), runs, verdicts, separateFailures, caches };
  return {
    name: "shop",
    question: "",
    seed: "1",
    policies,
    warmUpUs: 0,
    horizonUs: 20 * MINUTE,
    replications: runs.length / policies.length,
    runs,
    summary: rows,
    comparison: [],
    objectives: verdicts,
    trialFacts: trialFacts({ placeholders: more.placeholders ?? [] }),
    recovery: policies.flatMap((policy) => recoveryTable(sources, policy) ?? []),
    rankings: policyRankings(policies, rows, more.declaredMetrics ?? [], more.placeholders),
    ...more,
  };
}

/** The table of services asks a model only for calls, nodes and the targets of failures. */
const { model: ONE_NODE } = compiledOf(
  JSON.stringify({
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "shop" },
    spec: {
      horizon: "20m",
      controlPlane: { managed: true },
      topology: { sites: [{ name: "city", centres: [{ name: "a", nodePools: [nodePool("app", 1)] }] }] },
    },
  }),
);

/** The first screen in a terminal of 80 columns, without the files. It has the table of services if it gets the `input`. */
export function screenOf(summary: Summary, input?: ScenarioResults): string[] {
  const layout = { width: 80, folder: "results" };
  const lines = summary.choice
    ? comparisonLines(policyComparison(summary, { nodes: 6, zones: 1, zoneTerm: "zone" }, layout), {
        ...layout,
        files: [],
        showAll: false,
      })
    : firstScreenLines(summary, layout, {
        serviceTable: input ? serviceTableOf(input, summary, ONE_NODE) : null,
        incomplete: [],
        isolation: [],
        files: [],
      });
  return lines.map(plainText);
}

/** The failover of shop/db lost 2s of writes. */
export const LOST_WRITES = [
  measurement("rpo", "statefulset/shop/db", 2),
  measurement("writesLost", "statefulset/shop/db", 40),
];

export const RTO: Objective = { metric: "rto", of: "statefulset/shop/*", atMost: 240 };
/** The only replica of cart is in the lost zone in two of five runs. */
export const SOMETIMES_DOWN = [60, 387, 60, 381, 60].map((seconds, replication) =>
  runOf(replication, [
    { name: "web", seconds: 0 },
    { name: "cart", seconds, low: seconds === 60 ? 0.67 : 0 },
  ]),
);
