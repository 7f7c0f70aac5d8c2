import { describe, expect, it } from "vitest";
import { formatCheck } from "../../src/app/experiments/check-folder.ts";
import type { Finding } from "../../src/base/check/result.ts";
import { openCheckFiles } from "../../src/check/open-check.ts";
import { reviewCheck } from "../../src/check/review.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { configText, figures, finding, result } from "../report/check/results.ts";

function open(texts: Record<string, string>, paths = ["."], options = {}) {
  const warnings: string[] = [];
  const from = withTexts(
    NO_FILES,
    ".",
    Object.entries(texts).map(([path, text]) => ({ path, text })),
  );
  return { ...openCheckFiles(paths, options, from, (line) => warnings.push(line)), warnings };
}

const configOf = (spec: string) => open({ "seatrial.yaml": configText(spec) }).config;

/** Passes the earlier findings through the JSON output, as a user does. */
function baselineOf(...findings: Finding[]) {
  const json = formatCheck({ review: reviewCheck(result(findings)), folder: "out", files: [] }, "json");
  return open({ "before.json": json }, ["."], { baseline: "before.json" }).baseline;
}

describe("--fail-on", () => {
  it.each([
    ["critical", [false, true, true]],
    ["warning", [false, false, true]],
    ["info", [false, false, false]],
    ["never", [true, true, true]],
  ] as const)("%s fails at that severity and above", (failOn, passed) => {
    const severities = ["critical", "warning", "info"] as const;
    expect(
      severities.map((severity) => reviewCheck(result([finding("cart", { severity })]), { failOn }).passed),
    ).toEqual(passed);
  });

  it("fails a check that could check no Service, also with a baseline", () => {
    const nothing = result([], { services: [] });
    expect(reviewCheck(nothing).passed).toBe(false);
    expect(reviewCheck(nothing, { baseline: baselineOf() }).passed).toBe(false);
  });
});

describe("a baseline", () => {
  const compared = (before: Finding, after: Finding) =>
    reviewCheck(result([after]), { baseline: baselineOf(before) });
  const unspread = finding("cart", {
    rule: "replicas-not-spread",
    severity: "warning",
    likelihood: { placements: 8, of: 32 },
  });

  it("does not fail on a known finding whose lines moved and whose figures vary a little", () => {
    const moved = finding("cart", {
      file: "other.yaml",
      line: 90,
      figures: figures({ downSeconds: 402, failedRequests: 4_020 }),
    });
    expect(compared(finding("cart"), moved)).toMatchObject({
      passed: true,
      findings: [{ baseline: { state: "known" } }],
    });
  });

  it("fails on a new finding, and lists the fixed one", () => {
    expect(compared(finding("cart"), finding("web"))).toMatchObject({
      passed: false,
      findings: [{ baseline: { state: "new" } }],
      baseline: { fixed: [{ subject: "service/shop/cart" }] },
    });
  });

  const drain = {
    trial: { kind: "drain", target: "node-1" },
    figures: figures({ downSeconds: 40 }),
  } as const;
  it.each<[string, Partial<Finding>, Partial<Finding>, RegExp]>([
    ["severity", { severity: "warning" }, {}, /warning/],
    ["number of Services", {}, { affected: ["service/shop/cart", "service/shop/web"] }, /\b2\b.*\b1\b/],
    ["outage", {}, { figures: figures({ downSeconds: 600 }) }, /zone outage.*10m.*6m 27s/],
    ["need for a repair", {}, { figures: figures({ untilRepair: true }) }, /zone outage.*repaired/],
    ["outage in another trial", {}, { otherTrials: [drain] }, /drain.*40s.* 0s/],
    ["likelihood", { likelihood: { placements: 8, of: 32 } }, {}, /100 %.*25 %/],
  ])("fails on a finding with a greater %s", (_, before, after, facts) => {
    const review = compared(finding("cart", before), finding("cart", after));
    const change = expect.stringMatching(facts);
    expect(review).toMatchObject({ passed: false, findings: [{ baseline: { state: "worse", change } }] });
    expect(review.findings[0]?.baseline).toMatchSnapshot();
  });

  it("passes a partial fix that moves a weakness to another rule, without calling it fixed", () => {
    expect(compared(finding("cart"), unspread)).toMatchObject({ passed: true, baseline: { fixed: [] } });
  });

  it("fails if unspread replicas are pinned to one zone, without calling anything fixed", () => {
    const pinned = finding("cart", { rule: "pinned-placement", figures: figures({ untilRepair: true }) });
    expect(compared(unspread, pinned)).toMatchObject({ passed: false, baseline: { fixed: [] } });
  });

  const states = (before: Finding[], after: Finding[]) =>
    reviewCheck(result(after), { baseline: baselineOf(...before) }).findings.map(
      (one) => one.baseline?.state,
    );
  const outage = (downSeconds: number) =>
    figures({ downSeconds, degradedSeconds: downSeconds, failedRequests: 10 * downSeconds });

  it("does not fail because more of the sampled placements have a weakness", () => {
    expect(states([unspread], [{ ...unspread, likelihood: { placements: 90, of: 100 } }])).toEqual(["known"]);
  });

  it("does not fail because a new Service calls a weak one", () => {
    const called = finding("cart", { affected: ["service/shop/cart", "service/shop/added"] });
    expect(states([finding("cart")], [called])).toEqual(["known"]);
  });

  it("does not fail on an outage that a few seconds make critical, but on a clearly longer one", () => {
    const before = finding("cart", { severity: "warning", figures: outage(53) });
    expect(states([before], [finding("cart", { figures: outage(57) })])).toEqual(["known"]);
    expect(states([before], [finding("cart", { figures: outage(75) })])).toEqual(["worse"]);
  });

  it("does not fail on a missed objective that a critical finding of the baseline had hidden", () => {
    const missed = finding("cart", { rule: "objective-missed", figures: { ...outage(50), downSeconds: 0 } });
    expect(states([{ ...unspread, severity: "critical" }], [missed, unspread])).toEqual(["known", "known"]);
    expect(states([unspread], [missed, unspread])).toEqual(["new", "known"]);
  });

  const harmless = { ...outage(0), lowestSuccessRate: 1 };
  it.each<[string, Partial<Finding>, Partial<Finding>]>([
    [
      "a blocked drain with an outage in a drain",
      { rule: "drain-blocked", trial: drain.trial, figures: { ...harmless, neverEnds: true } },
      { rule: "drain-outage", trial: drain.trial, figures: outage(8) },
    ],
    [
      "a single replica with a useless budget",
      { otherTrials: [drain] },
      { rule: "budget-allows-all", trial: drain.trial, figures: harmless },
    ],
    [
      "a lack of capacity with the loss of the control plane",
      { rule: "insufficient-capacity", workloads: [] },
      { rule: "control-plane-lost", workloads: [], figures: harmless },
    ],
  ])("does not take a change that replaces %s for a partial fix", (_, before, after) => {
    expect(states([finding("cart", before)], [finding("cart", { severity: "warning", ...after })])).toEqual([
      "new",
    ]);
  });

  it("does not compare the worst order of an upgrade with the usual one", () => {
    const inDrain = (severity: Finding["severity"], seconds: number) =>
      finding("cart", { rule: "drain-outage", severity, trial: drain.trial, figures: outage(seconds) });
    const stateAfter = (before: Finding) =>
      compared(before, inDrain("warning", 443)).findings[0]?.baseline?.state;
    expect([inDrain("critical", 232), inDrain("warning", 232)].map(stateAfter)).toEqual(["known", "worse"]);
    const lasting = { ...inDrain("warning", 443), figures: figures({ untilRepair: true }) };
    expect(compared(inDrain("critical", 232), lasting).findings[0]?.baseline?.state).toBe("worse");
  });

  it("does not call the Pending pods of a workload fixed if it has left the input", () => {
    const subject = "deployment/shop/cart";
    const earlier = baselineOf(finding("cart", { rule: "pods-pending", subject }));
    const baseline = earlier && { ...earlier, workloads: [subject] };
    const changesWith = (workloads: string[]) =>
      reviewCheck(result([], { workloads }), { baseline }).baseline;
    expect(changesWith([])).toMatchObject({ fixed: [], notRechecked: [{ subject }] });
    expect(changesWith([subject])).toMatchObject({ fixed: [{ subject }] });
  });

  it("does not call a finding fixed if its Service was not checked", () => {
    const { baseline } = reviewCheck(result([]), { baseline: baselineOf(finding("search")) });
    expect(baseline).toMatchObject({ fixed: [], notRechecked: [{ subject: "service/shop/search" }] });
  });

  it.each([
    ["", /^before.json.*empty/],
    ['{ "findings": [', /^before.json.*JSON/],
    ['{ "runs": [] }', /^before.json.*findings/],
    ['{ "findings": [{ "severity": "high" }] }', /before.json:1:30: findings\[0\]\.severity: .*"high"/],
  ])("rejects the file %j", (text, facts) => {
    const read = () => open({ "before.json": text }, ["."], { baseline: "before.json" });
    expect(read).toThrow(facts);
    expect(read).toThrowErrorMatchingSnapshot();
  });
});

describe("seatrial.yaml", () => {
  it("accepts findings by subject or workload, and only for the named rule", () => {
    const config = configOf(`  accepted:
    - { rule: single-replica, subject: service/shop/cart, reason: Internal tool. }
    - { rule: single-replica, workload: deployment/shop/w*, reason: Being replaced. }`);
    const findings = [
      finding("cart"),
      finding("web"),
      finding("web", { rule: "drain-blocked", severity: "warning" }),
    ];
    expect(reviewCheck(result(findings), { config })).toMatchObject({
      passed: true,
      findings: [{ rule: "drain-blocked" }],
      accepted: [
        { accepted: { reason: "Internal tool.", file: "seatrial.yaml", line: 5 } },
        { accepted: { line: 6 } },
      ],
      warnings: [],
    });
  });

  it("warns about an accepted finding or an objective that matches nothing", () => {
    const config = configOf(`  accepted: [{ rule: single-replica, subject: service/shop/crat, reason: x }]
  objectives: [{ metric: rto, of: service/bank/*, atMost: 1m }]`);
    const { passed, warnings } = reviewCheck(result([finding("cart")]), { config });
    expect(passed).toBe(false);
    expect(warnings).toEqual([
      expect.stringMatching(
        /^seatrial.yaml:4: warning: spec.accepted\[0\]: .* did you mean "service\/shop\/cart"\?$/,
      ),
      expect.stringMatching(/^seatrial.yaml:5: warning: spec.objectives\[0\]: no checked Service matches/),
    ]);
  });

  it("reads objectives and a scenario's fields, with the aliases of a scenario", () => {
    const { settings } = configOf(`  objectives: [{ metric: rto, atMost: 90s }]
  topology: { regions: [{ name: eu, zones: [{ name: a }] }] }`);
    expect(settings).toMatchObject({
      objectives: [{ of: "service/*", atMostUs: 90_000_000, severity: "critical" }],
      cluster: { topology: { sites: [{ centres: [{ name: "a" }] }] } },
    });
  });

  it("reports all errors at once, with their lines", () => {
    const spec = `  objectives: [{ metric: availability, atMost: 60 }]
  accepted: [{ rule: single-replicas, subject: x }]
  horizon: 1m`;
    expect(() => configOf(spec)).toThrow(
      /:4:.*expected rto.*\n.*:4:.*atMost.*\n.*:5:.*reason.*missing\n.*:5:.*did you mean "single-replica".*\n.*:6:.*unknown field/,
    );
    expect(() =>
      configOf("  topology: { regions: [{ name: eu, zones: [{ name: a }, { name: a }] }] }"),
    ).toThrow("unique name");
  });

  it("prefers the file in the checked folder, and says that the other is not used", () => {
    const texts = {
      "seatrial.yaml": "broken: [",
      "a/seatrial.yaml": configText(""),
      "b/seatrial.yml": configText(""),
    };
    const { config, warnings } = open(texts, ["a"]);
    expect(config.settings.document?.file).toBe("a/seatrial.yaml");
    expect(warnings).toEqual([expect.stringMatching(/^seatrial.yaml: warning: .*a\/seatrial.yaml/)]);
    expect(warnings).toMatchSnapshot();
    expect(() => open(texts, ["a", "b"])).toThrow("--config");
    expect(() => open(texts, ["c"])).toThrow(/^seatrial.yaml:/);
    expect(() => open(texts, ["a"], { config: "c.yaml" })).toThrow(/^c.yaml: /);
  });
});

describe("spec.gate: intent", () => {
  const config = configOf("  gate: intent");
  const auxiliary = { severity: "warning", fullSeverity: "critical" } as const;

  it("fails only on a finding with an intent of that severity", () => {
    const findings = [
      finding("wiki"),
      finding("cart", { ...auxiliary, intent: { kind: "redundancy", severity: "critical" } }),
      finding("web", { intent: { kind: "objective", of: "service/shop/web", severity: "warning" } }),
    ];
    const failing = (options: Parameters<typeof reviewCheck>[1]) =>
      reviewCheck(result(findings), options).findings.map(({ fails }) => fails);
    expect(failing({ config })).toEqual([false, true, false]);
    expect(failing({ config, failOn: "warning" })).toEqual([false, true, true]);
    expect(failing({})).toEqual([true, false, true]);
  });

  it.each([
    ["a new weakness", finding("cart"), false],
    ["a new weakness of an auxiliary Service", finding("cart", auxiliary), false],
    ["a new Service with a weakness", finding("blog"), false],
    ["a new auxiliary Service with a weakness", finding("blog", auxiliary), true],
    ["a known weakness", finding("wiki", { intent: { kind: "redundancy", severity: "critical" } }), true],
  ])("judges %s against a baseline", (_, found, passed) => {
    const services = result([found, finding("wiki")]).services;
    const baseline = baselineOf(finding("wiki"));
    expect(reviewCheck(result([found], { services }), { config, baseline }).passed).toBe(passed);
  });
});
