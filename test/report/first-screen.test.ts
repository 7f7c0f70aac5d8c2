import { describe, expect, it } from "vitest";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { recoveryLines } from "../../src/report/terminal/recovery.ts";
import { FIRST_SCREEN_LINES } from "../../src/report/terminal/screen.ts";
import { plainText } from "../../src/report/terminal/styles.ts";
import { resultOf, rto, specOf } from "../assessment/challenge/support.ts";
import { app } from "../outages/company.ts";
import { inputOf, runOf, screenOf } from "./hand-made-runs.ts";

const RUN = runOf(0, [{ name: "web", seconds: 30 }]);

function screenWith(bounds: readonly number[], run = RUN): string {
  const objectives = bounds.map((atMost) => ({ metric: "rto", of: "statefulset/shop/web", atMost }));
  const input = inputOf([run], objectives);
  return screenOf(summaryOf(input), input).join("\n");
}

describe("the first screen of a study", () => {
  it("has the table of services with the strictest bound, and then only the objectives that it does not show", () => {
    const input = inputOf(
      [RUN],
      [
        { metric: "rto", of: "statefulset/shop/web", atMost: 10 },
        { metric: "availability", of: "service/shop/web", atLeast: 0.5 },
      ],
    );
    const screen = screenOf(summaryOf(input), input).join("\n");
    expect(screen).toMatch(/^shop\/web +RTO 10s +30s ✕$/m);
    expect(screen).toMatch(/^Success rate of shop\/web ≥ 50 % .* met$/m);
    expect(screen).not.toContain("≤ 10s");
    expect(screen.split("\n").length).toBeLessThanOrEqual(FIRST_SCREEN_LINES);
  });

  it("says what a WARN is about, and what decides it", () => {
    const run = { ...RUN, metrics: [...RUN.metrics, measurement("rpo", "statefulset/shop/db", 5)] };
    expect(screenWith([60], run)).toMatch(
      /^WARN {2}The objective is met, but there is harm.*loses 5s.*Decide it: Give shop\/db an RPO objective/s,
    );
  });

  it("shows the peak of the failing requests, also for an outage that did not end", () => {
    const lasting = {
      of: "service/shop/web",
      condition: "unanswered",
      cause: null,
      detail: "",
      unit: "share",
    } as const;
    const run = runOf(0, [{ name: "web", seconds: 600, low: 0.2, isLasting: true }], {
      conditions: [{ ...lasting, fromUs: 60e6, untilUs: null, amount: 0.3 }],
    });
    expect(summaryOf(inputOf([run])).recovery?.failures[0]?.failing).toBe(0.3);
    const summary = summaryOf(inputOf([run]));
    expect(recoveryLines(summary.recovery, summary, 80).map(plainText).join("\n")).toMatch(/shop\/web +80 %/);
  });
});

describe("the cause and the next step", () => {
  const CENTRE = { name: "a-lost", kind: "power", scope: { centre: "a" }, at: "3m" };
  const inA = { nodeSelector: { "topology.kubernetes.io/zone": "a" } };
  async function answerOf(objects: readonly object[], more: object, workload: object = {}) {
    const spec = specOf(objects, { horizon: "20m", failures: [CENTRE], ...more }, workload, { a: 1, b: 1 });
    return (await resultOf(spec, { replications: 1, challenge: false })).answer;
  }

  it("belong to the Service in the verdict, although another loses more requests", async () => {
    const { explanation } = await answerOf([...app("web", 2), ...app("wiki", 1, { pod: inA })], {
      objectives: [rto("deployment/default/web", { atMost: "10s" })],
    });
    expect(explanation.cause[0]).toContain("Deployment web");
    expect(JSON.stringify(explanation)).not.toContain("wiki");
  });

  it("are absent from a PASS", async () => {
    const answer = await answerOf(app("web", 2), { objectives: [rto("deployment/default/web")] });
    expect(answer.verdict.status).toBe("pass");
    expect(screenOf(answer).join("\n")).not.toMatch(/Cause|Try/);
  });

  it("call an outage without a copy lasting, although the provider's timer still runs", async () => {
    const { recovery, explanation } = await answerOf(
      app("web", 2),
      {
        external: [{ name: "orders", centres: ["a"], failover: "1m" }],
        providerOutage: { for: "30m" },
        objectives: [rto("deployment/default/web", { atMost: "1h" })],
      },
      { calls: [{ from: "deployment/default/web", to: "default/orders" }] },
    );
    expect(recovery?.failures[0]?.rto?.course).toBe("untilRepair");
    expect(explanation.decides).toBeUndefined();
  });
});
