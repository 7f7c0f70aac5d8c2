/** Tests the recovery table and the objectives under each failure, as a user runs them. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { FailureOutcome } from "../../../src/outages/types.ts";
import type { Summary } from "../../../src/report/summary/types.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const POOL = '[{ name: w, count: 1, allocatable: { cpu: "8", memory: 32Gi } }]';

/** A Patroni database with 3s of lag has a pod in each of three centres. The centre `spare` runs nothing. */
function scenario(failures: readonly string[], more = ""): string {
  return `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: bank }
spec:
  warmUp: 30s
  horizon: 4m
  replications: 1
  topology:
    sites:
      - { name: metro, centres: [{ name: a, nodePools: ${POOL} }, { name: b, nodePools: ${POOL} }] }
      - { name: away, centres: [{ name: c, nodePools: ${POOL} }, { name: spare }] }
  controlPlane: { managed: true }
  workload:
    objects:
      - apiVersion: apps/v1
        kind: StatefulSet
        metadata: { name: db }
        spec:
          replicas: 3
          podManagementPolicy: Parallel
          serviceName: db
          selector: { matchLabels: { app: db } }
          template:
            metadata: { labels: { app: db } }
            spec: { containers: [{ name: db, image: spilo, resources: { requests: { cpu: "1" } } }] }
      - { apiVersion: v1, kind: Service, metadata: { name: db }, spec: { selector: { app: db, spilo-role: master }, ports: [{ port: 5432 }] } }
    traffic: [{ service: default/db, from: { c: 20/s } }]
  applications:
    rules: [{ of: statefulset/default/db, profile: patroni, primaryIn: [a, b], replication: { mode: async, lag: 3s } }]
  data: [{ of: statefulset/default/db, writes: 20/s }]
  failures:
${failures.map((failure) => `    - { ${failure}, at: 1m, separateRuns: true }`).join("\n")}
${more}`;
}

const PRIMARY = "name: a-lost, kind: power, scope: { centre: a }";
const REPLICA = "name: b-lost, kind: power, scope: { centre: b }";
const SITE = "name: metro-lost, kind: power, scope: { site: metro }";
const HARMLESS = "name: spare-a, kind: linkDown, scope: { between: [spare, a] }";

const withEtcd = (text: string): string =>
  text.replace("managed: true", "etcd: { members: { a: 1, b: 1, c: 1 } }");

function objectives(rpo: string, rto = "5m"): string {
  return `  objectives:
    - { metric: rpo, of: statefulset/default/db, atMost: ${rpo} }
    - { metric: rto, of: statefulset/default/db, atMost: ${rto} }
`;
}

async function run(text: string, ...options: string[]) {
  const args = ["run", workspace.write("bank.yaml", text), "--no-challenge", "--out", "out", ...options];
  const { stdout, stderr, code, json } = await workspace.withJson(args);
  expect(code, stderr).toBeLessThan(2);
  const { answer } = json as { answer: Summary };
  const failures = Object.fromEntries((answer.recovery?.failures ?? []).map((row) => [row.failure, row]));
  return { answer, failures, code, stdout };
}

describe("an outage that ends only with the repair", () => {
  const CUT = "name: cut, kind: isolate, scope: { centre: c }, for: 5s";

  it("is shown for an external service whose callers are cut off, although its own users are not", async () => {
    const text = scenario(
      ["name: cut, kind: linkDown, scope: { between: [b, spare] }"],
      "  external: [{ name: x, centres: [spare], failover: 20s }]",
    );
    const users =
      "default/x, from: { c: 20/s } }]\n    calls: [{ from: statefulset/default/db, to: default/x }]";
    const { stdout } = await run(text.replace("default/db, from: { c: 20/s } }]", users));
    expect(stdout).toMatch(/^external x +RTO +until repair/m);
  });

  it("is not shown for the objective of a store whose other callers can write", async () => {
    const more = `${objectives("1m", "1s")}    - { metric: rto, of: external/x, atMost: 1m }
  external: [{ name: x, centres: [c, a], failover: 20s }]`;
    const { stdout } = await run(scenario([CUT], more));
    expect(stdout).toMatch(/^db +RTO 1s +until repair ✕$/m);
    expect(stdout).toMatch(/^external x +RTO 1m +20s$/m);
  });
});

describe("the recovery table of three failures", () => {
  let three: Awaited<ReturnType<typeof run>>;
  let csv: string;
  beforeAll(async () => {
    three = await run(withEtcd(scenario([REPLICA, PRIMARY, SITE], objectives("2s"))));
    csv = workspace.read("out/recovery.csv");
  });

  it("has each failure's RTO, RPO and quorum, the worst first, in --details and in recovery.csv", async () => {
    const { stdout, code } = three;
    expect(code).toBe(1);
    expect(stdout.trimEnd().split("\n").length).toBeLessThanOrEqual(30);
    expect(stdout).toMatch(/^db +RTO 5m +\d+s +until repair ✕\ndb +RPO 2s +3s ✕ +3s ✕$/m);
    expect(stdout.replace(/\s+/g, " ")).toMatch(/etcd is lost under metro-lost/);

    const details = await run(withEtcd(scenario([REPLICA, PRIMARY, SITE], objectives("2s"))), "--details");
    const rows = details.stdout.split("\n").filter((line) => /^\S+-lost +\d+ %/.test(line));
    expect(rows.map((line) => line.split(/ {2,}/))).toEqual([
      ["metro-lost", "100 %", "until repair", "3s", "both missed"],
      ["a-lost", "100 %", expect.stringMatching(/^\d+s$/), "3s", "RPO missed"],
      ["b-lost", "0 %", "0s", "0s", "met"],
    ]);
    expect(details.stdout).toMatch(/^metro-lost +60 +lost$\n^a-lost +60 +kept$/m);
    expect(csv.split("\n")[1]).toMatch(
      /^default,metro-lost,service\/default\/db,1,180,none,statefulset\/default\/db,3,60,false,180,true,yes,false,missed,rpo rto/,
    );
  });

  it("gives a failure the same verdict and values beside other failures", async () => {
    const values = (outcome: FailureOutcome | undefined): string =>
      JSON.stringify(outcome, (key, value: unknown) => (key === "replication" ? undefined : value));
    const { failures, code } = await run(withEtcd(scenario([HARMLESS, PRIMARY], objectives("2s"))));
    expect([code, failures["spare-a"]?.result]).toEqual([1, "met"]);
    expect(values(failures["a-lost"])).toBe(values(three.failures["a-lost"]));
  });

  it("names its failure in every cause and finding", () => {
    const { causes, findings } = three.answer;
    expect(new Set(causes.map(({ failure }) => failure))).toEqual(new Set(["metro-lost", "a-lost"]));
    expect(findings.length).toBeGreaterThan(3);
    expect(findings.filter((text) => !text.startsWith("Under "))).toEqual([]);
    expect(findings.filter((text) => text.includes("etcd had no leader"))).toEqual([
      expect.stringMatching(/^Under metro-lost: /),
    ]);
  });
});

describe("the recovery table", () => {
  it("tells a rule that held from one that was broken by the loss", async () => {
    const rule =
      "  isolation: [{ name: spread, of: statefulset/default/db, over: centre, survivors: 2/3 }]\n";
    const held = await run(scenario([REPLICA], rule), "--details");
    expect(/held; .*/.exec(held.stdout)?.[0]).toMatchSnapshot();
    expect(held.stdout).toContain("held; ");
    const broken = await run(scenario([SITE], rule));
    expect(broken.answer.verdict.text).toMatch(/spread .*violated/);
  });
});
