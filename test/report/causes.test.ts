import { describe, expect, it } from "vitest";
import type { CauseRow } from "../../src/base/metrics/causes.ts";
import type { Replication } from "../../src/base/metrics/replication.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { rankCauses } from "../../src/report/causes.ts";
import { partly } from "../hand-made.ts";

type RunFacts = NonNullable<Replication["facts"]>;

function row(fromS: number, untilS: number, failedRequests: number, rest: Partial<CauseRow> = {}): CauseRow {
  return {
    of: "service/shop/web",
    kind: "drain",
    object: "deployment/shop/web",
    effect: "noReadyPod",
    fromUs: fromS * SECOND,
    untilUs: untilS * SECOND,
    ongoing: false,
    failedRequests,
    ...rest,
  };
}

describe("rankCauses", () => {
  it("ranks by failed requests and offers a remedy only for a cause that matters", () => {
    const causes = [row(60, 61, 10, { kind: "exitedEarly", effect: "direct" }), row(60, 150, 990)];
    const [first, second] = rankCauses([{ replication: 0, causes }]);
    expect(first).toMatchObject({ kind: "drain", share: 0.99, when: "from 1m to 2m 30s (1m 30s)" });
    expect(first?.remedy).toContain("PodDisruptionBudget");
    expect(second).toMatchObject({ kind: "exitedEarly", matters: false, remedy: "" });
  });

  it("describes the worst run, and averages over all runs", () => {
    const runs = [[row(10, 20, 100)], [], [row(30, 80, 500)]].map((causes, replication) => ({
      replication,
      causes,
    }));
    expect(rankCauses(runs)).toMatchObject([
      { runs: 2, failedRequests: 200, worst: { replication: 2, failedRequests: 500, fromUs: 30 * SECOND } },
    ]);
  });

  it("counts no run of the challenge", () => {
    const causes = [row(10, 20, 100)];
    const sampled = { replication: 2, causes, facts: partly<RunFacts>({ hasChosenPlacement: true }) };
    const unharmed = { replication: 0, causes: [] };
    expect(rankCauses([unharmed, { replication: 1, causes }, sampled])).toMatchObject([
      { runs: 1, ofRuns: 2 },
    ]);
    expect(rankCauses([unharmed, sampled])).toMatchObject([{ runs: 0, ofRuns: 1 }]);
  });

  it("names a place only if it is the same in every run", () => {
    const sentenceOf = (...zones: string[]) =>
      rankCauses(
        zones.map((detail, replication) => ({
          replication,
          causes: [
            row(0, 60, 100, { kind: "entryFailover", object: `centre/${detail}`, effect: "direct", detail }),
          ],
        })),
      )[0]?.sentence;
    expect(sentenceOf("zone-a", "zone-a")).toContain("zone-a");
    expect(sentenceOf("zone-a", "zone-b")).not.toContain("zone-");
    expect(sentenceOf("zone-a", "zone-b")).toMatchSnapshot();
  });

  it("counts the failed requests on each side of a partition", () => {
    const side = (detail: string, count: number) =>
      row(0, 60, count, { kind: "partition", effect: "direct", detail });
    expect(rankCauses([{ replication: 0, causes: [side("a", 120), side("b", 3000)] }])[0]?.sentence).toMatch(
      /^Proxies in b \(3,000 failed requests\) and a \(120\) sent/,
    );
  });

  it("reports separate periods, and ignores a trickle of failures", () => {
    const causes = [row(0, 600, 1), row(60, 90, 500), row(540, 600, 500, { ongoing: true })];
    const when = rankCauses([{ replication: 0, causes }])[0]?.when;
    expect(when).toMatch(/2 periods.* 1m .*1m 30s/);
    expect(when).toMatchSnapshot();
  });

  it("groups Services, or ranks the causes of one", () => {
    const api = { of: "service/shop/api", object: "deployment/shop/api" };
    const runs = [{ replication: 0, causes: [row(0, 10, 10), row(0, 10, 30, api)] }];
    expect(rankCauses(runs)).toMatchObject([{ services: ["service/shop/api", "service/shop/web"] }]);
    expect(rankCauses(runs, "service/shop/web")).toMatchObject([{ share: 1, failedRequests: 10 }]);
  });
});
