/** Follows the advice for slow commits, and checks that it ends the outage. All delays are far below the detection times. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { tryFixes } from "../../src/app/experiments/improvements.ts";
import { present } from "../../src/base/assert.ts";
import { FAILURE_KINDS } from "../../src/base/failures/failure-kinds.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { compileAndValidate, openScenario } from "../../src/experiments/input/open-scenario.ts";
import { scenarioPlan } from "../../src/experiments/runner/experiment.ts";
import { runPlan } from "../../src/experiments/runner/runner.ts";
import { planRuns } from "../../src/experiments/runner/runs.ts";
import { rankCauses } from "../../src/report/causes.ts";
import { summaryOf } from "../../src/report/summary/summary.ts";
import { runFacts } from "../hand-made.ts";
import { inputOf, runOf } from "../report/hand-made-runs.ts";

const DB = "of: statefulset/shop/db";
const PATRONI = "profile: patroni, primaryIn: [a], replication: { mode: sync }";
const MONGODB = "profile: mongodb, primaryIn: [a], replication: { mode: majority }";
const slow = (centre: string): string => `kind: slow, latency: 40, scope: { centre: ${centre} }`;
const fence = (centre: string): string => `{ fence: { ${DB}, in: ${centre} } }`;
const RELAX = `{ relaxReplication: { ${DB} } }`;
const SWITCH = `{ switchover: { ${DB}, to: b } }`;
const SHIFT = "{ shiftTrafficFrom: a }";
const B_LOST = "kind: power, scope: { centre: b }";
const ALL_LINKS = "kind: slow, latency: 40, scope: { site: city }";

interface Design {
  readonly failure: string;
  readonly rule?: string;
  readonly copy?: string;
  readonly steps?: readonly string[];
  readonly times?: number;
  readonly isWebPinned?: boolean;
  readonly hasOnePod?: boolean;
}

async function open({
  failure,
  rule,
  copy,
  steps,
  times = 8,
  isWebPinned,
  hasOnePod = Boolean(copy),
}: Design) {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-slow-commits-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [a, b, far] = ["a", "b", "far"].map(
    (name) =>
      `{ name: ${name}, nodePools: [{ name: w, count: 1, allocatable: { cpu: "8", memory: 32Gi } }] }`,
  );
  const pin = "      nodeSelector: { topology.kubernetes.io/zone: a }\n$&";
  const manifests = readFileSync("scenarios/slow-centre/manifests/shop.yaml", "utf8")
    .replace(", spilo-role: master", rule?.includes("patroni") ? "$&" : "")
    .replace("      topologySpreadConstraints:", isWebPinned ? pin : "$&")
    .replace("      affinity:", hasOnePod ? pin : "$&")
    .replace("3\n  serviceName", hasOnePod ? "1\n  serviceName" : "$&");
  writeFileSync(join(folder, "shop.yaml"), manifests);
  writeFileSync(
    join(folder, "scenario.yaml"),
    `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: advice }
spec:
  applications: { rules: [${rule ? `{ ${DB}, ${rule} }` : ""}] }
  data: [{ ${DB}, writes: 10/s, ${copy ? `copies: { from: a, to: b, ${copy} }` : ""} }]
  replications: 1
  warmUp: 1m
  horizon: 7m
  topology:
    sites: [{ name: city, centres: [${a}, ${b}] }, { name: remote, centres: [${far}] }]
    links: [{ between: [a, b], oneWay: 2ms }, { between: [a, far], oneWay: 8ms }, { between: [b, far], oneWay: 8ms }]
  controlPlane: { managed: true }
  actors: [${steps ? `{ name: r, when: { serviceDown: { service: shop/web, for: 30s } }, after: 30s, do: [${steps}] }` : ""}]
  failures: [{ ${failure}, at: 90s }]
  objectives: [{ metric: rto, of: deployment/shop/web, atMost: 4m }]
  workload:
    manifests: [shop.yaml]
    traffic: [{ service: shop/web, from: { a: 100/s }, timeout: 1s }]
    calls: [{ from: deployment/shop/web, to: shop/db, times: ${times} }]`,
  );
  const opened = await openScenario(join(folder, "scenario.yaml"), {}, "first");
  return { opened, scenario: await compileAndValidate(opened) };
}

const knownOutcomes = new Map<string, ReturnType<typeof simulated>>();

/** Several tests read the run of one design. */
function outcomeOf(design: Design) {
  const key = JSON.stringify(design);
  const outcome = knownOutcomes.get(key) ?? simulated(design);
  knownOutcomes.set(key, outcome);
  return outcome;
}

async function simulated(design: Design) {
  const { compiled, settingLines } = (await open(design)).scenario;
  const run = simulate(compiled.model, present(compiled.policies[0], "a scenario has a policy"), 0);
  const row = run.failures.find(({ workload }) => workload.endsWith("/web"));
  const rto = row?.rtoUs === null ? Infinity : (row?.rtoUs ?? 0) / SECOND;
  return {
    run,
    rto,
    stages: row?.users?.map(({ stage }) => stage),
    causes: rankCauses([run], undefined, settingLines),
  };
}

const PRIMARY = { failure: slow("a"), rule: PATRONI };
const STANDBY = { failure: slow("b"), rule: PATRONI };
const GALERA = { failure: slow("far"), rule: "profile: galera" };
const NO_PATH = { failure: ALL_LINKS, rule: "profile: zookeeper" };
const MIRROR = { failure: B_LOST, copy: "mode: sync" };

describe("the advice for a slow commit", () => {
  it.each<[string, Design, RegExp, Partial<Design>]>([
    ["Patroni's primary", PRIMARY, /over to b .* fence the former/, { steps: [SWITCH, fence("a"), SHIFT] }],
    [
      "Patroni's primary, if the preferred replica is asynchronous",
      { ...PRIMARY, rule: PATRONI.replace("[a]", "[a, far]") },
      /over to b /,
      { steps: [SWITCH, fence("a"), SHIFT] },
    ],
    [
      "MongoDB's primary",
      { ...PRIMARY, rule: MONGODB },
      /over to b \(runbook step switchover\), and/,
      { steps: [SWITCH, SHIFT] },
    ],
    [
      "a standby, by quorum commit",
      STANDBY,
      /quorumCommit/,
      { rule: `${PATRONI}, configuration: { quorumCommit: true }` },
    ],
    ["a standby, by fencing", STANDBY, /member in b out/, { steps: [fence("b")] }],
    ["a standby, by relaxing", STANDBY, /relaxReplication.*RPO/, { steps: [RELAX] }],
    ["a member of Galera", GALERA, /member in far out/, { steps: [fence("far")] }],
    [
      "callers that cannot leave",
      { ...PRIMARY, rule: MONGODB, isWebPinned: true },
      /^Give.*relaxReplication.*RPO/,
      { steps: [RELAX] },
    ],
    ["a distant replica", { failure: B_LOST, rule: MONGODB, times: 80 }, /nearer to a.*times/, { times: 8 }],
    [
      "a slow copy",
      { ...MIRROR, failure: slow("b") },
      /in b asynchronous.*RPO/,
      { copy: "mode: async, lag: 1s" },
    ],
    [
      "a lost primary of copies",
      { failure: "kind: power, scope: { centre: a }", copy: "mode: async", hasOnePod: false },
      /failover/,
      { copy: "", rule: PATRONI },
    ],
    ["a blocked mirror", MIRROR, /semiSync.*RPO/, { copy: "mode: semiSync, timeout: 10s" }],
  ])("ends the outage from %s", async (_, design, advice, change) => {
    const [before, after] = [await outcomeOf(design), await outcomeOf({ ...design, ...change })];
    expect(before.rto).toBe(Infinity);
    expect(before.causes[0]?.remedy).toMatch(advice);
    expect(before.causes[0]?.remedy).toMatchSnapshot();
    expect(after.rto).toBeLessThan(150);
    if (change.steps) expect(after.stages).toContain("step");
  });

  it.each<[string, Design, number]>([
    ["primaryIn", PRIMARY, 5],
    ["replication", STANDBY, 5],
    ["copies", MIRROR, 6],
  ])("gives the line of %s", async (setting, design, line) => {
    expect((await outcomeOf(design)).causes[0]).toMatchObject({ setting, location: `scenario.yaml:${line}` });
  });

  it("moves no traffic if every write must cross a slow link", async () => {
    const remedies = (await outcomeOf(NO_PATH)).causes.map(({ remedy }) => remedy).join();
    expect(remedies).toMatch(/Place a quorum/);
    expect(remedies).not.toMatch(/traffic/i);
  });

  it("does not keep requests in their zone if only the primary can answer them", async () => {
    const { causes } = await outcomeOf({ failure: slow("b"), rule: "profile: patroni, primaryIn: [b]" });
    expect(causes[0]).toMatchObject({ setting: "", remedy: expect.stringMatching(/^Bring the primary/) });
  });
});

describe("--try-fixes", () => {
  it.each<[string, Design, RegExp[]]>([
    ["a slow primary", PRIMARY, [/runbook.* shop\/db .* a$/]],
    ["a slow standby", STANDBY, [/^shop\/db: synchronous_mode: quorum$/]],
    ["a slow member", GALERA, [/runbook.* shop\/db .* far$/]],
    ["slow links everywhere", NO_PATH, []],
    ["a blocked mirror", MIRROR, []],
  ])("neither dodges %s nor gives up the RPO", async (_, design, changes) => {
    const { opened, scenario } = await open(design);
    const outcomes = await runPlan(
      scenarioPlan(scenario.compiled, planRuns(1, 1), (run) => run),
      { workers: 0 },
    );
    const { helpful } = (
      await tryFixes({ opened, ...scenario, purpose: "verdict", outcomes }, undefined, { workers: 0 })
    ).improvements;
    const sufficient = helpful.flatMap((improvement) =>
      improvement.missed === 0 ? improvement.changes : [],
    );
    expect(sufficient).toEqual(changes.map((pattern) => expect.stringMatching(pattern)));
    if (changes.length > 0) expect(sufficient).toMatchSnapshot();
  });
});

describe("the summary of a slow failure", () => {
  it("states slower commits although no request failed", async () => {
    const { run, rto } = await outcomeOf({ ...STANDBY, times: 1 });
    const { slowedCommits = [] } = run.facts;
    const facts = runFacts({ slowedCommits });
    const summary = summaryOf(inputOf([runOf(0, [{ name: "web", seconds: 0 }], { facts })]));
    expect(rto).toBe(0);
    const fact = summary.facts.find(({ kind }) => kind === "slowCommits");
    expect(fact).toMatchObject({
      isStated: true,
      sentences: [expect.stringMatching(/shop\/db.* 160ms.* 4ms/)],
    });
    expect(fact?.sentences).toMatchSnapshot();
    const stalled = runFacts({ slowedCommits: slowedCommits.map((one) => ({ ...one, meanUs: 900e6 })) });
    const capped = summaryOf(inputOf([runOf(0, [{ name: "web", seconds: 0 }], { facts: stalled })]));
    expect(capped.facts.find(({ kind }) => kind === "slowCommits")?.sentences[0]).toContain("over 5s");
  });

  it.each([
    [40, 0, "b had 40 times its usual latency"],
    [1, 0.2, "b lost 20 % of its packets"],
    [2, 0.2, "b had 2 times its usual latency and lost 20 % of its packets"],
  ])("tells latency %d from loss %d", (latency, loss, text) => {
    const subject = { text: "b", isPlural: false, kinds: ["centre"], slow: { latency, loss } } as const;
    expect(FAILURE_KINDS.slow.summary(subject)).toBe(text);
  });
});
