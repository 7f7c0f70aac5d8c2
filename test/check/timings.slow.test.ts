import { describe, expect, it } from "vitest";
import type { Finding } from "../../src/base/check/result.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { reviewCheck } from "../../src/check/review.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { NO_FILES, type TextFile, withTexts } from "../../src/kube/read/texts.ts";
import { baselineOf } from "../../src/migration/baseline.ts";
import { factsOf } from "../../src/report/check/words.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import type { TimingsInput } from "../../src/scenario/schema/load.ts";
import { assessed, assessedIn, checkedWithFixes, inputOf } from "./harness.ts";

const WEB = "deployment/shop/web";
const PROBE = { readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 5 } };
const HOOK = { lifecycle: { preStop: { sleep: { seconds: 5 } } } };

interface Options {
  readonly container?: object;
  readonly strategy?: object;
  readonly hasBudget?: boolean;
}

function web({ container = { ...PROBE, ...HOOK }, strategy, hasBudget = true }: Options = {}) {
  const [metadata, labels] = [{ name: "web", namespace: "shop" }, { app: "web" }];
  const selector = { matchLabels: labels };
  const topologyKey = "topology.kubernetes.io/zone";
  const spec = {
    topologySpreadConstraints: [
      { maxSkew: 1, topologyKey, whenUnsatisfiable: "ScheduleAnyway", labelSelector: selector },
    ],
    containers: [{ name: "web", image: "web:1", ports: [{ containerPort: 80 }], ...container }],
  };
  const template = { metadata: { labels }, spec };
  const budget = {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata,
    spec: { maxUnavailable: 1, selector },
  };
  return [
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: { replicas: 2, selector, template, ...(strategy && { strategy }) },
    },
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port: 80 }] } },
    ...(hasBudget ? [budget] : []),
  ];
}

async function findingOf(
  rule: string,
  options: Options,
  timing?: Omit<TimingsInput, "of">,
): Promise<Finding | undefined> {
  const cluster = { workload: { timings: timing ? [{ of: WEB, ...timing }] : [] } };
  const { findings } = await assessedIn(rule === "drain-outage" ? "drains" : "rollouts", web(options), {
    cluster,
  });
  return findings.find((finding) => finding.rule === rule);
}

function isDown(finding: Finding | undefined, kind: string): boolean {
  const outcomes = finding ? [finding, ...finding.otherTrials] : [];
  return outcomes.some(({ trial, figures }) => trial.kind === kind && figures.downSeconds >= 1);
}

function replayed(files: readonly TextFile[], path = "") {
  const { compiled } = loadScenario(path, withTexts(NO_FILES, "", files));
  const [policy] = compiled?.policies ?? [];
  if (compiled === undefined || policy === undefined) throw new Error(`${path} does not compile`);
  const [requests] = simulate(compiled.model, policy, 0).requests ?? [];
  return {
    listenUs: compiled.model.kubelet.timings?.get(WEB)?.start.readinessUs,
    failed: requests && Math.round(requests.failed),
  };
}

describe("timings that the input leaves open", () => {
  it("add no finding and no run to a healthy Deployment", async () => {
    const open = await assessed(web());
    const given = await assessed(web(), {
      cluster: { workload: { timings: [{ of: WEB, listen: "3s", stop: "0s" }] } },
    });
    expect(open.findings).toEqual([]);
    expect(open.runs).toBe(given.runs);
    const isStated = ({ assumptions }: typeof open) =>
      assumptions.some(({ field }) => field === "workload.timings");
    expect([isStated(open), isStated(given)]).toEqual([true, false]);
  });

  it.each([
    ["missing-readiness-probe", "rollout", { container: HOOK }],
    ["drain-outage", "drain", { hasBudget: false }],
  ])("give %s the time to listen from which a %s is an outage", async (rule, kind, options) => {
    const finding = await findingOf(rule, options);
    const seconds = finding?.condition?.thresholdSeconds ?? 0;
    expect(finding).toMatchObject({
      severity: "warning",
      title: expect.stringContaining(`if it needs more than ${seconds}s to listen`),
      trial: { kind },
      condition: { timing: "listen", of: WEB, simulatedSeconds: 90 },
    });
    expect(isDown(await findingOf(rule, options, { listen: `${seconds}s`, stop: "0s" }), kind)).toBe(false);
    const slower = await findingOf(rule, options, { listen: `${seconds + 3}s`, stop: "0s" });
    expect(isDown(slower, kind)).toBe(true);
    expect(JSON.stringify(slower)).not.toMatch(/"condition"|"downRange"/);
  });

  it("are bounded by a probe that kills a slow container, and extended by one that waits for it", async () => {
    const slowest = async (probe: object) =>
      (
        await findingOf("drain-outage", {
          hasBudget: false,
          container: { ...PROBE, ...HOOK, ...probe },
        })
      )?.condition?.simulatedSeconds;
    const port = { tcpSocket: { port: 80 } };
    expect(await slowest({ livenessProbe: port })).toBe(20);
    expect(await slowest({ startupProbe: { ...port, periodSeconds: 2, failureThreshold: 61 } })).toBe(120);
    expect(
      await slowest({ startupProbe: { ...port, periodSeconds: 1, failureThreshold: 6 } }),
    ).toBeUndefined();
  });

  it("make an outage conditional if pods that ignore SIGTERM bridge it", async () => {
    const options = { strategy: { rollingUpdate: { maxUnavailable: "100%" } }, container: PROBE };
    const finding = await findingOf("rollout-outage", options);
    expect(finding).toMatchObject({ trial: { kind: "rollout" }, condition: { timing: "stop" } });
    expect(finding?.title).toMatchSnapshot();
    expect(finding && factsOf(finding, 1)).toContainEqual({
      label: "Settle",
      text: expect.stringContaining(`timings: [{ of: ${WEB}, stop: DURATION }]`),
    });
    const seconds = finding?.condition?.thresholdSeconds ?? 0;
    const isDownWith = async (stop: number) =>
      isDown(await findingOf("rollout-outage", options, { listen: "3s", stop: `${stop}s` }), "rollout");
    expect([await isDownWith(seconds - 3), await isDownWith(seconds)]).toEqual([true, false]);
  });

  it("never make a finding critical, not even through an objective", async () => {
    const objectives = [{ of: "service/*/*", atMostUs: 70 * SECOND, severity: "critical" as const }];
    const container = { readinessProbe: { ...PROBE.readinessProbe, initialDelaySeconds: 80 } };
    const manifests = web({ strategy: { rollingUpdate: { maxUnavailable: "100%" } }, container });
    const text = JSON.stringify({ apiVersion: "v1", kind: "List", items: manifests });
    const patient = text.replace('"containers"', '"terminationGracePeriodSeconds":120,"containers"');
    const { findings } = await assessed(patient, { objectives });
    expect(findings.find(({ rule }) => rule === "rollout-outage")?.figures.downSeconds).toBeGreaterThan(80);
    expect(findings.map(({ severity }) => severity)).not.toContain("critical");
  });

  it("give a certain outage the range that both ends simulate", async () => {
    const options = { strategy: { type: "Recreate" } };
    const finding = await findingOf("rollout-outage", options);
    const downWith = async (timing: Omit<TimingsInput, "of">) =>
      (await findingOf("rollout-outage", options, timing))?.figures.downSeconds ?? 0;
    const { minSeconds = 0, maxSeconds = 0 } = finding?.figures.downRange ?? {};
    expect(finding?.condition).toBeUndefined();
    expect(Math.abs(minSeconds - (await downWith({ listen: "2s", stop: "1h" })))).toBeLessThan(1.5);
    expect(Math.abs(maxSeconds - (await downWith({ listen: "90s", close: "0s", stop: "1h" })))).toBeLessThan(
      1.5,
    );
  });
});

describe("a finding that needs a slow start", () => {
  it("is replayed, and its fix verified, with that start", async () => {
    const output = await checkedWithFixes(inputOf(web({ container: HOOK })));
    const finding = output.result.findings.find(({ rule }) => rule === "missing-readiness-probe");
    const before = replayed(output.files, finding?.scenario);
    expect(before.listenUs).toEqual({ kind: "constant", value: 90 * SECOND });
    expect(before.failed).toBe(finding?.figures.failedRequests);
    expect(finding?.fix).toMatchObject({ resolves: true, result: "no requests fail" });
    const { files, scenarios } = output.fixedTrials();
    expect(replayed(files, scenarios[finding?.id ?? ""])).toEqual({ ...before, failed: 0 });
  });

  it("joins the finding about a budget that allows every eviction", async () => {
    const text = JSON.stringify({ apiVersion: "v1", kind: "List", items: web() });
    const result = await assessed(text.replace('"maxUnavailable":1', '"minAvailable":0'));
    const { findings, services } = result;
    expect(findings).toMatchObject([
      {
        id: "budget-allows-all:poddisruptionbudget/shop/web",
        otherTrials: [{ trial: { kind: "drain" }, condition: { timing: "listen" } }],
      },
    ]);
    expect(findings[0]?.condition).toBeUndefined();
    const released = findings.map((one) => ({ ...one, affected: [], otherTrials: [] }));
    const baseline = baselineOf({ findings: released, services }, { file: "findings.json" });
    expect(reviewCheck(result, { baseline, failOn: "warning" }).passed).toBe(true);
  });

  it("is new only against a baseline that tried slow starts", async () => {
    const baseline = baselineOf(reviewCheck(await assessed(web())), { file: "findings.json" });
    const result = await assessed(web({ hasBudget: false }));
    const passes = (hasFewerTrials: boolean) =>
      reviewCheck(result, { baseline: { ...baseline, hasFewerTrials }, failOn: "warning" }).passed;
    expect([passes(false), passes(true)]).toEqual([false, true]);
  });
});

describe("a baseline of a release with fewer trials", () => {
  it("knows long-lived connections and dropped requests outside rollouts, but not those in a rollout", async () => {
    const baseline = baselineOf(reviewCheck(await assessed(web())), { file: "findings.json" });
    const statesOf = async (options: Options) => {
      const text = JSON.stringify({ apiVersion: "v1", kind: "List", items: web(options) });
      const result = await assessed(text.replace('[{"port":80}]', '[{"port":80,"name":"grpc"}]'));
      const { findings } = reviewCheck(result, { baseline: { ...baseline, hasFewerTrials: true } });
      return Object.fromEntries(findings.map(({ rule, baseline: own }) => [rule, own?.state]));
    };
    expect(await statesOf({ container: PROBE, strategy: { type: "Recreate" } })).toEqual({
      "long-lived-connections": "known",
      "missing-prestop": "known",
      "rollout-outage": "new",
    });
    expect(await statesOf({ container: PROBE })).toMatchObject({ "missing-prestop": "new" });
  });
});
