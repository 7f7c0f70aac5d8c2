/** Tests the summary and its terminal form, using hand-made runs. */
import { describe, expect, it } from "vitest";
import { renderedLine, usesColour } from "../../src/app/cli/colour.ts";
import type { ScenarioResults } from "../../src/assessment/scenario-results.ts";
import type { ConditionRow } from "../../src/base/metrics/conditions.ts";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import { DAY, MINUTE, SECOND } from "../../src/base/units/time.ts";
import { assumptionsText, tableRemarks } from "../../src/report/summary/prose.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { commandLines, headedBlocks, wrapped } from "../../src/report/terminal/wrap.ts";
import {
  screenOf as firstScreenOf,
  inputOf,
  LOST_WRITES,
  RTO,
  type Run,
  runOf,
  SOMETIMES_DOWN,
} from "./hand-made-runs.ts";

function screenOf(input: ScenarioResults): string[] {
  const summary = summaryOf(
    input,
    ({ replication }) => `seatrial run shop.yaml --replication ${replication}`,
  );
  return firstScreenOf(summary, input);
}

/** Gives each run the failure whose turn it is. */
function inTurn(runs: readonly Run[], separateFailures: readonly string[]): ScenarioResults {
  const named = runs.map((run) => {
    const failure = separateFailures[run.replication % separateFailures.length] ?? "";
    return { ...run, failures: run.failures.map((row) => ({ ...row, failure })) };
  });
  return inputOf(named, [], { separateFailures });
}

describe("the summary of one policy", () => {
  it("starts with the worst run, and says what decides a bound that only the mean meets", () => {
    const screen = screenOf(inputOf(SOMETIMES_DOWN, [RTO])).join("\n");
    expect(screen).toMatch(/^WARN .* 3m 10s .* 2 of 5 runs.*^shop\/cart +RTO 4m +6m 27s \?$.*over: worst/ms);
    expect(screen).toMatchSnapshot();
  });

  it("fails if the bound is on the worst run", () => {
    const { verdict, keyNumbers } = summaryOf(inputOf(SOMETIMES_DOWN, [{ ...RTO, runsFraction: 1 }]));
    expect(verdict.status).toBe("fail");
    expect(keyNumbers.find(({ metric }) => metric === "rto")).toMatchObject({
      median: { value: 60 },
      worst: { value: 387, replication: 1 },
      objective: { bound: "at most 4m in every run", met: false },
    });
  });

  it("starts with what was tested, and names the failures of the other objectives once", () => {
    const others = { ...RTO, under: ["anyNode", "anyLink"] } as const;
    const input = inputOf(
      [runOf(0, [{ name: "cart", seconds: 60 }])],
      [others, { ...others, atMost: 9 }, RTO],
    );
    const { verdict, opening } = summaryOf(input);
    expect([verdict.status, ...opening.sentences]).toEqual([
      "warn",
      expect.stringContaining("1 of 3 objectives"),
      expect.stringContaining("any node or any link"),
    ]);
    expect(opening.sentences).toMatchSnapshot();
    expect(
      screenOf(input)
        .join(" ")
        .match(/any\s+link/g),
    ).toHaveLength(1);
    const alone = summaryOf(inputOf([runOf(0, [{ name: "cart", seconds: 60 }])], [others]));
    expect(alone.verdict.detail).toContain("shop/cart failed for 1m");
  });

  it("keeps a store's RPO in a table that has no room for all Services", () => {
    const outages = Array.from({ length: 24 }, (_, index) => ({ name: `web-${index}`, seconds: 300 }));
    const run = runOf(0, outages);
    const screen = screenOf(inputOf([{ ...run, metrics: [...run.metrics, ...LOST_WRITES] }], [RTO]));
    expect(screen).toContainEqual(expect.stringContaining("Not shown"));
    expect(screen).toContainEqual(expect.stringMatching(/^shop\/db .* 2s /));
  });

  it.each([
    [100, false, true],
    [1, false, false],
    [100, true, false],
  ])(
    "explains a wait for a healthy centre if it matters (%d requests, lasting: %s)",
    (failed, isLasting, isStated) => {
      const period = { of: "service/shop/cart", fromUs: MINUTE, untilUs: 106 * SECOND, ongoing: false };
      const causes = [
        { ...period, kind: "entryFailover", object: "centre/a", effect: "direct", failedRequests: 900 },
        {
          ...period,
          kind: "noHealthyCentre",
          object: "entryPoint/gslb",
          effect: "direct",
          failedRequests: failed,
        },
      ] as const;
      const input = inputOf([runOf(0, [{ name: "cart", seconds: 140, isLasting }], { causes })], [RTO]);
      const remark = /gslb.* 46s.*check\.successes/;
      const remarks = tableRemarks(summaryOf(input)).join(" ");
      expect(remark.test(remarks)).toBe(isStated);
      if (isStated) expect(remarks).toMatchSnapshot();
    },
  );

  it("passes only objectives that the user chose", () => {
    const loose = [{ ...RTO, atMost: 600 }];
    const assumptions = [
      { text: "objectives from a trial", file: "k8s/shop.yaml", line: 9, field: "objectives" },
    ];
    const statusOf = (input: ScenarioResults) => summaryOf(input).verdict.status;
    expect(statusOf(inputOf(SOMETIMES_DOWN, loose))).toBe("pass");
    expect(statusOf(inputOf(SOMETIMES_DOWN))).toBe("none");
    expect(statusOf(inputOf(SOMETIMES_DOWN, loose, { assumptions }))).toBe("none");
    expect(screenOf(inputOf(SOMETIMES_DOWN, loose, { assumptions }))).toContain(
      "Assumed: objectives from a trial (shop.yaml:9).",
    );
  });

  it("warns if a Service never recovers, although the objectives are met", () => {
    const runs = [true, false].map((isLasting, replication) =>
      runOf(replication, [
        { name: "web", seconds: 5, low: 0.9 },
        { name: "db", seconds: isLasting ? 900 : 0, isLasting },
      ]),
    );
    const { verdict } = summaryOf(inputOf(runs, [{ ...RTO, of: "statefulset/shop/web" }]));
    expect(verdict.status).toBe("warn");
    expect(verdict.detail).toMatch(/^shop\/db .* \(1 of 2 runs\)/);
  });

  it("warns of a total outage that no objective is about", () => {
    const { verdict } = summaryOf(
      inputOf(SOMETIMES_DOWN, [{ metric: "availability", of: "service/shop/web", atLeast: 0.99 }]),
    );
    expect(verdict.status).toBe("warn");
    expect(verdict.detail).toMatch(/shop\/cart .*6m 27s/);
    expect(verdict.detail).toMatchSnapshot();
  });

  it("gives many failures of one kind one column, with the worst of their values", () => {
    const names = Array.from({ length: 60 }, (_, index) => `failure-${index}`);
    const runs = names.map((_, index) =>
      runOf(index, [{ name: "db", seconds: index < 50 ? 900 : index, isLasting: index < 50 }]),
    );
    const rows = screenOf(inTurn(runs, names)).filter((line) => line.startsWith("shop/db  "));
    expect(rows.map((row) => row.split(/ {2,}/))).toEqual([["shop/db", "RTO", "unknown after 15m"]]);
  });

  it("names the store of each RPO, prefers the one with an objective, and does not count a cache", () => {
    const runs = [0, 5].map((seconds, replication) => {
      const run = runOf(replication, [{ name: "web", seconds: 10 }]);
      const losses = [
        measurement("rpo", "statefulset/shop/redis", 9),
        measurement("rpo", "statefulset/shop/pg", seconds),
      ];
      const failures = run.failures.map((row) => ({ ...row, failure: `loss-${replication}` }));
      return { ...run, failures, metrics: [...run.metrics, ...losses] };
    });
    const separateFailures = ["loss-0", "loss-1"];
    const objectives = [{ metric: "rpo", of: "statefulset/shop/*", atMost: 0 }];
    const input = inputOf(runs, objectives, { separateFailures }, ["statefulset/shop/redis"]);
    const screen = screenOf(input);
    expect(screen[0]).toMatch(/^FAIL .*shop\/pg.* 5s .*loss-1/);
    expect(screen.slice(0, 2)).toMatchSnapshot();
    expect(screen.slice(3, 7)).toEqual([
      "SERVICE     OBJECTIVE     loss-1  loss-0",
      "shop/web    none (RTO)     10s ?   10s ?",
      "shop/pg     RPO 0s          5s ✕    0s",
      "shop/redis  none (cache)    9s      9s",
    ]);
    expect(screen.filter((line) => line.startsWith("Cause"))).toEqual([expect.stringContaining("shop/pg")]);
  });

  it("does not advise synchronous replication for a store that has none", () => {
    const redis = "statefulset/shop/redis";
    const run = runOf(0, [{ name: "web", seconds: 10 }]);
    const runs = [{ ...run, metrics: [...run.metrics, measurement("rpo", redis, 9)] }];
    const input = inputOf(runs, [{ metric: "rpo", of: redis, atMost: 0 }]);
    expect(screenOf(input).join(" ")).toContain("synchronously");
    const text = screenOf({ ...input, asyncOnlyStores: [redis] }).join(" ");
    expect(text).toContain("cache:");
    expect(text).not.toContain("synchronously");
  });

  it("advises placing a quorum for a store that takes no replication setting", () => {
    const rabbit = "statefulset/shop/rabbit";
    const run = runOf(0, [{ name: "web", seconds: 10 }]);
    const runs = [{ ...run, metrics: [...run.metrics, measurement("rpo", rabbit, 1)] }];
    const input = inputOf(runs, [{ metric: "rpo", of: rabbit, atMost: 0 }]);
    const text = screenOf({ ...input, quorumStores: [rabbit] }).join(" ");
    expect(text).toContain("Place the members");
    expect(text).not.toContain("synchronously");
  });

  it("lists an assumption first if the result rests on it", () => {
    const assumptions = [
      { text: "10 req/s", file: "shop.yaml", line: 3, isKey: true as const },
      { text: "volumes work in every zone", file: "shop.yaml", decidesResult: true as const },
    ];
    const screen = screenOf(inputOf([runOf(0, [{ name: "db", seconds: 5 }])], [RTO], { assumptions }));
    expect(screen.at(-1)).toBe("Assumed: volumes work in every zone (shop.yaml); 10 req/s (shop.yaml:3).");
  });

  it("counts the runs of one failure, and not all runs, if failures take turns", () => {
    const runs = [0, 1, 2, 3, 4, 5].map((replication) =>
      runOf(replication, [{ name: "db", seconds: 50, isLasting: replication === 1 }]),
    );
    expect(summaryOf(inTurn(runs, ["node", "zone"])).verdict.headline).toContain("(1 of 3 runs)");
  });

  it("starts a PASS with the objective and its measured value, because an outage can be within it", () => {
    expect(summaryOf(inputOf(SOMETIMES_DOWN, [{ ...RTO, atMost: 600 }])).verdict.text).toMatch(
      /^The RTO of shop\/cart is 3m 10s on average, within the objective of 10m\. .*failed for 6m 27s/,
    );
  });

  it("names the failures from which a Service did not recover, if they take turns", () => {
    const runs = ["zone-a", "zone-b", "zone-c"].map((failure, replication) => {
      const run = runOf(replication, [{ name: "db", seconds: 50, isLasting: failure === "zone-b" }]);
      return { ...run, failures: run.failures.map((row) => ({ ...row, failure })) };
    });
    const separateFailures = ["zone-a", "zone-b", "zone-c"];
    const { headline, detail } = summaryOf(inputOf(runs, [], { separateFailures })).verdict;
    expect(headline).toMatch(/^shop\/db .* 50s /);
    expect(detail).toContain("1 of 3 failures: zone-b");
    expect([headline, detail]).toMatchSnapshot();
  });

  it("does not call an objective missed if the run ended before the time that it allows", () => {
    const separateFailures = ["zone-a", "zone-b"];
    const screenAfter = (seconds: number): string => {
      const runs = separateFailures.map((_, index) =>
        runOf(index, [{ name: "db", seconds, isLasting: index === 0 }]),
      );
      return screenOf(inputOf(inTurn(runs, separateFailures).runs, [RTO], { separateFailures })).join("\n");
    };
    expect(screenAfter(20)).toMatch(/^FAIL .*too short to decide 1 of 2 failures.*20s \?.*--horizon/s);
    expect(screenAfter(300)).toMatch(/unknown after 5m ✕/);
  });

  it("opens by saying that all objectives are met if several failures have only a warning", () => {
    const separateFailures = ["zone-a", "zone-b"];
    const runs = separateFailures.map((_, index) => {
      const run = runOf(index, [{ name: "db", seconds: 50 }]);
      return { ...run, metrics: [...run.metrics, ...LOST_WRITES] };
    });
    const screen = screenOf(inputOf(inTurn(runs, separateFailures).runs, [RTO], { separateFailures }));
    expect(screen[0]).toMatch(/^WARN .* met\b/);
    expect(screen[0]).toMatchSnapshot();
  });

  it("does not mix failures that take turns, neither in a median nor in the headline", () => {
    const runs = [300, 10, 310, 12, 320, 14].map((seconds, replication) =>
      runOf(replication, [{ name: "db", seconds, low: seconds > 100 ? 0.9 : 0 }]),
    );
    const input = inTurn(runs, ["link", "node"]);
    const { verdict, services, failures } = summaryOf(input);
    expect(verdict.headline).toMatch(
      /^Up to 10 % of the requests to shop\/db failed for 5m 20s .*\(worst of 3 runs\)\.$/,
    );
    expect(verdict.detail).toBe("");
    expect(services[0]?.recovery).toMatchObject({ median: { value: 310 }, failure: "link" });
    expect(failures.map(({ failure, recovery }) => [failure, recovery?.median.value])).toEqual([
      ["link", 310],
      ["node", 12],
    ]);
    expect(screenOf(input).join("\n")).toMatch(/ link +node\nshop\/db +RTO +5m 20s +14s$/m);
  });

  it("calls a Service down only if no request succeeded until it recovered", () => {
    const headlineOf = (rates: readonly number[]): string => {
      const series = {
        intervalUs: MINUTE,
        columns: ["availability/shop/db"],
        rows: rates.map((rate) => [rate]),
      };
      const runs = [180, 0, 120].map((seconds, replication) =>
        runOf(replication, [{ name: "db", seconds }], seconds > 0 ? { series } : {}),
      );
      return summaryOf(inputOf(runs)).verdict.headline;
    };
    expect(headlineOf([1, 0, 0, 0, 1])).toBe(
      "shop/db was down for up to 3m when centre a lost its power (2 of 3 runs).",
    );
    expect(headlineOf([1, 0.004, 0.004, 0.004, 1])).toMatch(/^shop\/db was down /);
    expect(headlineOf([1, 0.01, 0.01, 0.01, 1])).toMatch(/^Some or all requests /);
    expect(headlineOf([1, 0.9, 0, 0, 1])).toMatch(/ 3m \(.* 2m .*\)/);
    expect(headlineOf([1, 0.9, 0, 0, 1])).toMatchSnapshot();
    expect(headlineOf([1, 0, 0.6, 0.6, 1])).toMatch(/^Some or all requests to shop\/db failed for 3m /);
  });

  it("names the kind of target if the runs end alike but lose different ones", () => {
    const runs = ["a", "b", "c"].map((zone, replication) => {
      const run = runOf(replication, [{ name: "web", seconds: 60, low: 0.5 }]);
      return { ...run, failures: run.failures.map((row) => ({ ...row, scope: `centre/${zone}` })) };
    });
    expect(summaryOf(inputOf(runs)).verdict.headline).toBe(
      "Up to 50 % of the requests to shop/web failed for 1m when a centre lost its power (all 3 runs).",
    );
  });

  it("does not lead with a failure that explains few of the failed requests", () => {
    const run = runOf(0, [{ name: "web", seconds: 5, low: 0.9 }]);
    const metrics = run.metrics.map((one) => (one.metric === "requestsLost" ? { ...one, value: 9000 } : one));
    expect(summaryOf(inputOf([{ ...run, metrics }])).verdict).toMatchObject({
      headline: "shop/web lost 9,000 requests.",
      detail: "After the failures, shop/web recovered after 5s.",
    });
  });

  it("speaks of a single pod in the singular", () => {
    const metrics = [measurement("podsCreated", "cluster", 1), measurement("podsPendingAtEnd", "cluster", 0)];
    expect(summaryOf(inputOf([runOf(0, [], { metrics })])).verdict.headline).toBe(
      "The only pod was not Pending at the end.",
    );
  });

  it("does not hide stuck pods or lost writes behind successful requests", () => {
    const stuck: ConditionRow = {
      of: "deployment/shop/web",
      condition: "address",
      cause: null,
      amount: 7,
      unit: "pods",
      fromUs: MINUTE,
      untilUs: null,
      detail: "2 nodes",
    };
    const run = runOf(0, [{ name: "web", seconds: 0 }], { conditions: [stuck] });
    const metrics = [...run.metrics, ...LOST_WRITES];
    const available = { metric: "availability", of: "service/shop/web", atLeast: 0.9 };
    expect(summaryOf(inputOf([run], [available])).verdict.status).toBe("warn");
    const { text } = summaryOf(inputOf([{ ...run, metrics }])).verdict;
    expect(text).toMatch(/shop\/db .* 2s .*\(40\).* 7 pods .* ContainerCreating.* All requests/);
    expect(text).toMatchSnapshot();
  });

  it("says so if an objective is met only because no failure affected the workload", () => {
    const { objectives } = summaryOf(inputOf(SOMETIMES_DOWN, [{ ...RTO, of: "statefulset/shop/web" }]));
    expect(objectives).toMatchObject([{ status: "warn", text: expect.stringContaining("not tested") }]);
  });

  it("starts with a missed objective that the harm does not explain", () => {
    const runs = [runOf(0, [], { metrics: [measurement("cost", "cluster", 12)] })];
    const { verdict } = summaryOf(inputOf(runs, [{ metric: "cost", of: "cluster", atMost: 10 }]));
    expect(verdict).toMatchObject({
      status: "fail",
      text: "The node cost per run is 12; the objective is at most 10.",
    });
  });

  it("names a workload that lacks replicas at the end of one run", () => {
    const runs = [false, true, false].map((isLasting, replication) =>
      runOf(replication, [], {
        metrics: [measurement("fullCapacity", "statefulset/shop/db", 600, isLasting)],
      }),
    );
    const { findings } = summaryOf(inputOf(runs));
    expect(findings).toEqual([expect.stringContaining("shop/db (1 of 3 runs)")]);
    expect(findings).toMatchSnapshot();
  });

  it("gives the availability of a long run in nines", () => {
    const runs = [runOf(0, [], { metrics: [measurement("availability", "cluster", 0.9995)] })];
    expect(summaryOf(inputOf(runs, [], { horizonUs: 30 * DAY })).findings).toEqual([
      "Availability is 3.3 nines, or 4h 22m 48s of downtime a year.",
    ]);
  });

  it("fits a screen with 60 Services, each with its own objective and condition", () => {
    const names = Array.from({ length: 60 }, (_, index) => `a-service-with-a-rather-long-name-${index}`);
    const conditions = names.map(
      (name): ConditionRow => ({
        of: `statefulset/shop/${name}`,
        condition: "notReplaced",
        cause: "waitsForNode",
        amount: 1,
        unit: "pods",
        fromUs: MINUTE,
        untilUs: null,
        detail: "a-1",
      }),
    );
    const runs = [0, 1, 2].map((replication) =>
      runOf(
        replication,
        names.map((name, index) => ({ name, seconds: 220 + index + replication })),
        { conditions },
      ),
    );
    const screen = screenOf(
      inputOf(
        runs,
        names.map((name) => ({ ...RTO, of: `statefulset/shop/${name}` })),
      ),
    );
    expect(screen.length).toBeLessThanOrEqual(40);
    expect(screen.filter((line) => line.length > 80)).toEqual([]);
    // The mean RTO is 221s for the first Service, so 40 exceed 240s.
    const shown = screen.filter((line) => line.endsWith("✕")).length;
    expect(screen.join(" ")).toContain(`Not shown: ${40 - shown} missed`);
    expect(screen.filter((line) => line.includes("is waiting for")).length).toBeLessThanOrEqual(1);
  });
});

describe("the summary of a comparison", () => {
  /** Each policy has a cost and a success rate in each run. */
  const compared = (
    costs: Readonly<Record<string, readonly number[]>>,
    more: Partial<ScenarioResults> = {},
  ) => {
    const runs = Object.entries(costs).flatMap(([policy, values]) =>
      values.map((cost, replication) => {
        const metrics = [measurement("availability", "cluster", 0.999), measurement("cost", "cluster", cost)];
        return runOf(replication, [], { policy, metrics });
      }),
    );
    return summaryOf(inputOf(runs, [], more));
  };
  const BASE = [10, 12, 11, 13];

  it("ranks by a metric in which the policies differ", () => {
    const { verdict, rankings } = compared({ default: BASE, packing: [7, 8.2, 7.6, 9.4] });
    expect(verdict.text).toBe("Choose packing: it has a 30 % lower node cost per run than default.");
    expect(rankings.map(({ metric }) => metric)).toEqual(["cost", "availability"]);
  });

  it("does not choose the best policy if it misses an objective", () => {
    const objective = { metric: "availability", of: "cluster", atLeast: 0.9999 };
    const missed = {
      policy: "packing",
      of: "cluster",
      met: false,
      value: 0.999,
      worst: { value: 0.999, censored: false },
      unit: "share",
      runs: 4,
      missedRuns: 4,
      objective,
    };
    const opening = (ofDefault: object): string => {
      const objectives = [missed, { ...missed, policy: "default", ...ofDefault }];
      return compared({ default: BASE, packing: [7, 8.2, 7.6, 9.4] }, { objectives }).verdict.text;
    };
    expect(opening({ met: true, missedRuns: 0 })).toMatch(
      /^Choose default: it meets every objective\. Avoid packing, .* FAIL\b.* 4 of 4 runs\./,
    );
    expect(opening({ met: true, missedRuns: 0, runs: 0 })).toContain("every objective that was tested.");
    expect(opening({ value: 0.9998 })).toMatch(/^No policy meets every objective; default comes nearest\./);
  });

  it("gives the number of runs if a few runs cannot separate means that are far apart", () => {
    const declaredMetrics = [{ metric: "cost", of: "cluster" }];
    const { text } = compared({ default: [10, 30], packing: [2, 3] }, { declaredMetrics }).verdict;
    expect(text).toMatch(/2 runs.*\(2\.5 to 20\).* packing/);
    expect(text).toMatchSnapshot();
  });

  it("names the policy that needs fewer nodes in every run, even if the runs are too few for significance", () => {
    const textOf = (used: Readonly<Record<string, readonly number[]>>): string => {
      const runs = Object.entries(used).flatMap(([policy, values]) =>
        values.map((nodes, replication) =>
          runOf(replication, [], { policy, metrics: [measurement("nodesUsed", "cluster", nodes)] }),
        ),
      );
      return summaryOf(inputOf(runs, [])).verdict.text;
    };
    expect(textOf({ default: [6, 6], packing: [2, 3] })).toMatch(
      /^Consider packing: it has 58 % fewer nodes in use than default\. That held in each of 2 runs/,
    );
    expect(textOf({ default: [6, 3], packing: [2, 4] })).not.toContain("Choose");
    expect(textOf({ default: [5.999, 5.999], packing: [5.998, 5.998] })).not.toContain("Choose");
  });

  it("ranks by the declared metric, even if the policies differ only in another", () => {
    const declaredMetrics = [{ metric: "availability", of: "cluster" }];
    expect(compared({ default: BASE, packing: [7, 8.2, 7.6, 9.4] }, { declaredMetrics }).verdict.text).toBe(
      "The 2 policies give the same success rate in each of 4 runs (99.9 %).",
    );
  });

  it("drops a claim that does not survive the correction for more policies", () => {
    // The differences are -1, -2, -1 and -3: t = 3.66 with 3 degrees of freedom, so p = 0.035.
    const cheaper = [9, 10, 10, 10];
    const isClaimed = (others: Readonly<Record<string, readonly number[]>>) =>
      compared({ default: BASE, cheaper, ...others }).rankings.some(({ rows }) =>
        rows.some((row) => row.difference?.significant),
      );
    expect(isClaimed({})).toBe(true);
    expect(isClaimed({ noisy: [11, 11, 13, 12] })).toBe(false);
  });

  it("names a policy that may be as good as the best", () => {
    const { verdict } = compared({ default: BASE, a: [5, 7.1, 6, 8], b: [5.3, 7, 6.2, 7.9] });
    expect(verdict.text).toContain(". b is not clearly behind.");
  });

  it("counts a difference that is identical in every run, and only a large one from a single run", () => {
    expect(
      compared({ default: BASE, less: BASE.map((cost) => cost - 1) }).rankings[0]?.rows[0]?.difference
        ?.significant,
    ).toBe(true);
    expect(compared({ default: [10], less: [9] }).verdict.text).toContain("One run cannot show");
    expect(compared({ default: [10], less: [5] }).verdict.text).toMatch(/^Consider less: .* in the only run/);
  });
});

describe("the terminal", () => {
  it("does not break a line inside a value", () => {
    expect(wrapped("took 6m 27s at 99.5 % or > 18m", 8)).toEqual([
      "took",
      "6m 27s",
      "at",
      "99.5 %",
      "or > 18m",
    ]);
  });

  it("continues a long command with backslashes", () => {
    expect(commandLines("seatrial run a.yaml --policy best-fit --replication 7", 40)).toEqual([
      "  seatrial run a.yaml \\",
      "    --policy best-fit --replication 7",
    ]);
  });

  it("stacks long headers before it splits a table", () => {
    const table = { header: ["nodeMonitorGracePeriod", "recovery time of web"], rows: [["20s", "17s"]] };
    const lines = headedBlocks(table, 32);
    expect(lines).not.toContain("");
    expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(32);
  });

  it("has colour only on a terminal, unless the environment decides", () => {
    expect([
      usesColour(true, {}),
      usesColour(true, { NO_COLOR: "" }),
      usesColour(false, { FORCE_COLOR: "1" }),
    ]).toEqual([true, true, true]);
    expect([
      usesColour(false, {}),
      usesColour(true, { NO_COLOR: "1" }),
      usesColour(true, { TERM: "dumb" }),
    ]).toEqual([false, false, false]);
    const line = [{ text: "FAIL", style: "bad" }, { text: " web" }] as const;
    expect([renderedLine(line, true), renderedLine(line, false)]).toEqual([
      "\x1b[1;31mFAIL\x1b[0m web",
      "FAIL web",
    ]);
  });
});

describe("the summary of an application", () => {
  const run = runOf(0, [{ name: "db", seconds: 700 }]);

  it("lists its serving rule before other assumptions", () => {
    const [file, isKey] = ["s.yaml", true] as const;
    const assumptions = [
      { text: "a", file },
      { text: "b", file },
      { text: "rule", file, isKey },
    ];
    expect(assumptionsText(summaryOf(inputOf([run], [], { assumptions })), 2)).toBe(
      "Assumed: rule (s.yaml); a (s.yaml); 1 more (--details).",
    );
  });

  it("gives a Service its own recovery, where that differs from its workload's", () => {
    const services = [
      { of: "service/shop/db", rtoUs: 30 * SECOND, censored: false, preShare: 1, minShare: 0.5 },
    ];
    const failures = run.failures.map((row) => ({ ...row, services }));
    expect(summaryOf(inputOf([{ ...run, failures }])).services).toMatchObject([
      { recovery: { worst: { value: 30 } }, lowestSuccess: { worst: { value: 0.5 } } },
    ]);
  });
});
