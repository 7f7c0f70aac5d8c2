import { describe, expect, it } from "vitest";
import type { CheckResult } from "../../src/base/check/result.ts";
import type { CheckReview } from "../../src/base/check/review.ts";
import { baselinesFor, withFormerEnvironments } from "../../src/check/environment-baselines.ts";
import { mergeEnvironments } from "../../src/check/merge-environments.ts";
import { reviewCheck } from "../../src/check/review.ts";
import { omittedPath } from "../../src/kube/read/omissions.ts";
import { baselineOf } from "../../src/migration/baseline.ts";
import { checkSarif } from "../../src/report/check/sarif.ts";
import type { Baseline } from "../../src/scenario/check/baseline.ts";
import { finding, result } from "../report/check/results.ts";

type Environments = Record<string, CheckResult>;

const WEAK = result([finding("cart")], { workloads: ["deployment/shop/cart", "deployment/shop/web"] });
const SOUND = { ...WEAK, findings: [] };
const WITHOUT_CART = result([], { services: ["service/shop/web"], workloads: ["deployment/shop/web"] });
const MOVED = JSON.parse(JSON.stringify(WEAK).replaceAll("/shop/", "/default/")) as CheckResult;
const BROKEN = result([], { services: [], unchecked: [omittedPath("chart", "helm failed")] });

function reviewed(environments: Environments, baseline?: Baseline): CheckReview {
  const baselines =
    baseline && baselinesFor(baseline, new Map(Object.entries(environments)), Object.keys(environments));
  const parts = Object.entries(environments).map(([name, own]) => ({
    name,
    isProduction: !name.startsWith("unused"),
    sources: [{ kind: "chart", path: "chart", isRendered: own !== BROKEN } as const],
    review: reviewCheck(own, { baseline: baselines?.get(name) }),
  }));
  return withFormerEnvironments(mergeEnvironments(parts), baseline, true);
}

const compared = (before: Environments, after: Environments) =>
  reviewed(after, baselineOf(reviewed(before), { file: "main" }));

describe("a baseline with environments", () => {
  it.each<[string, Environments, Environments]>([
    ["production gets a weakness of staging", { dev: WEAK, prod: SOUND }, { dev: WEAK, prod: WEAK }],
    ["production is also renamed", { dev: WEAK, prod: SOUND }, { dev: WEAK, live: WEAK }],
    ["both are also renamed", { dev: WEAK, prod: SOUND }, { development: WEAK, production: WEAK }],
    ["both get unrelated names", { dev: WEAK, prod: SOUND }, { test: WEAK, live: WEAK }],
    ["a promotion comes with new names", { dev: WEAK, prod: WITHOUT_CART }, { test: WEAK, live: WEAK }],
    [
      "a new one copies what is not production",
      { unused: WEAK, old: WITHOUT_CART },
      { unused: WEAK, eu: WEAK },
    ],
    ["a weak workload is promoted", { dev: WEAK, prod: WITHOUT_CART }, { dev: WEAK, prod: WEAK }],
  ])("fails if %s", (_, before, after) => {
    const failing = compared(before, after).findings.filter(({ fails }) => fails);
    expect(failing.map(({ environments }) => environments)).toEqual([Object.keys(after).slice(1)]);
  });

  it.each<[string, Environments, Environments]>([
    ["renamed", { dev: WEAK, prod: SOUND }, { test: WEAK, live: SOUND }],
    ["renamed beside a new one", { dev: WEAK, prod: SOUND }, { a: WEAK, b: WEAK, c: SOUND }],
    ["added", { dev: WEAK }, { dev: WEAK, prod: WEAK }],
    ["added without the weakness", { dev: WEAK }, { dev: WEAK, prod: SOUND }],
    ["added in another namespace", { dev: WEAK }, { dev: WEAK, prod: MOVED }],
    ["split", { all: WEAK }, { cart: WEAK, web: WITHOUT_CART }],
    ["merged", { cart: WEAK, web: WITHOUT_CART }, { web: WEAK }],
    ["moved to a chart in another namespace", { shop: WEAK }, { chart: MOVED }],
  ])("finds nothing new, fixed or lost if an environment is %s", (_, before, after) => {
    expect(compared(before, after)).toMatchObject({
      passed: true,
      baseline: { fixed: [], lost: [], notRechecked: [] },
    });
  });

  it("excuses no promoted workload with an environment that exists but is not checked", () => {
    const baseline = baselineOf(reviewed({ dev: WEAK, prod: WITHOUT_CART }), { file: "main" });
    const own = baselinesFor(baseline, new Map([["prod", WEAK]]), ["dev", "prod"]).get("prod");
    expect(reviewCheck(WEAK, { baseline: own }).passed).toBe(false);
  });

  it("fails if a weak workload that nothing deployed is switched on", () => {
    expect(compared({ main: WITHOUT_CART, unused: WEAK }, { main: WEAK }).passed).toBe(false);
  });

  it("passes if a finding is new or a source is broken only outside production", () => {
    for (const unused of [WEAK, BROKEN])
      expect(compared({ main: SOUND, unused: SOUND }, { main: SOUND, unused }).passed).toBe(true);
  });

  it("applies to all environments if it has none", () => {
    const review = reviewed({ dev: WEAK, prod: SOUND }, baselineOf(reviewCheck(WEAK), { file: "old.json" }));
    expect(review).toMatchObject({
      passed: true,
      baseline: { fixed: [{ title: expect.stringMatching(/in prod/) }] },
    });
  });

  it("fails if a source no longer renders, also when its environment gets another name", () => {
    expect(compared({ dev: WEAK, prod: SOUND }, { dev: WEAK, other: BROKEN })).toMatchObject({
      passed: false,
      baseline: { lost: [{ subject: "chart", reason: "helm failed" }] },
    });
    expect(compared({ dev: WEAK, prod: BROKEN }, { dev: WEAK, prod: BROKEN }).passed).toBe(true);
    expect(compared({ dev: WEAK }, { dev: WEAK, prod: BROKEN }).passed).toBe(true);
  });
});

describe("SARIF for several environments", () => {
  it("has one result for a shared finding, with the fingerprint of each environment", () => {
    const fingerprints = (environments: Environments) =>
      JSON.parse(JSON.stringify(checkSarif(reviewed(environments), "1.0.0", String))).runs[0].results.map(
        (one: Record<string, Record<string, unknown>>) => [
          one.partialFingerprints?.["seatrialFinding/v1"],
          one.properties?.environmentIds,
        ],
      );
    const inProduction = "single-replica:deployment/default/cart@prod";
    expect(fingerprints({ unused: WEAK, prod: MOVED })).toEqual([
      [inProduction, [inProduction, "single-replica:deployment/shop/cart@unused"]],
    ]);
    expect(fingerprints({ dev: SOUND, prod: MOVED })).toEqual([[inProduction, [inProduction]]]);
  });
});
