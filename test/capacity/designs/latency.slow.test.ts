/** Latencies with commits, compared with values calculated by hand, and the objectives on them in each command. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { Workspace } from "../../app/cli/harness.ts";
import {
  CITY,
  type Company,
  PG,
  PORTAL,
  REMOTE_MS,
  rpo,
  rto,
  scenarioOfCompany,
  searchOf,
} from "./support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const SERVICE = "service/shop/portal";
const FAR_MS = 2 * REMOTE_MS;
const LOSE_B = { name: "b-lost", kind: "power", scope: { centre: "b" }, at: "2m" };

/** The users, the portal and the primary are in centre a. The replica in b confirms, 2 ms away, or else that in far. */
function stretched(call: object, spec: object = {}, users: object = {}): Company {
  return {
    replicas: 3,
    remoteNodes: 1,
    workload: {
      traffic: [{ service: "shop/portal", from: { a: "10/s" }, ...users }],
      calls: [{ from: PORTAL, to: "shop/pg", keepAliveFraction: 1, deadConnectionTimeout: "10s", ...call }],
      overrides: [
        { of: PG, centres: ["a", "b", "far"] },
        { of: PORTAL, centres: ["a"] },
      ],
      ...("timeout" in users && { load: [{ of: PORTAL, cpu: "1ms" }] }),
    },
    spec: {
      replications: 1,
      controlPlane: { price: 0.1, etcd: { members: { a: 1, b: 1, far: 1 } } },
      applications: {
        rules: [{ of: PG, profile: "patroni", primaryIn: ["a"], replication: { mode: "sync" } }],
      },
      ...spec,
    },
  };
}

async function run(company: Company) {
  const file = workspace.write("one.yaml", scenarioOfCompany(company));
  const result = await workspace.inFolder("run", file, "--no-challenge", "--out", "one");
  const [header = [], ...rows] = readFileSync(join(workspace.folder, "one/summary.csv"), "utf8")
    .split("\n")
    .map((line) => line.split(","));
  const ms = (metric: string): number =>
    1000 *
    Number(rows.find((row) => row.includes(metric) && row.includes(SERVICE))?.[header.indexOf("mean")]);
  return { ...result, ms };
}

async function missesToday(company: Company) {
  const { search, goal } = await searchOf(workspace, company);
  return (await search.cheapest(goal.objectives, "centres", { designs: search.designs.slice(0, 1) })).all[0]
    ?.misses;
}

describe("the latency of a request", () => {
  const objectives = ["latencyP99", "normalLatency"].map((metric) => ({
    metric,
    of: SERVICE,
    atMost: "100ms",
  }));

  it("has the commits of its own time, and blames them", async () => {
    const { ms, stdout } = await run(
      stretched({ times: 10 }, { objectives, failures: [{ ...LOSE_B, at: "8m" }] }),
    );
    for (const [metric, commitMs] of [
      ["normalLatency", 2],
      ["latencyP50", 2],
      ["latencyP99", FAR_MS],
    ] as const) {
      expect(ms(metric)).toBeGreaterThan(10 * commitMs);
      expect(ms(metric)).toBeLessThan(10 * (commitMs + 1));
    }
    expect(stdout).toMatch(/each write to shop\/pg/);
  });

  it("has no commit for a read", async () => {
    const [writes, half] = [
      await run(stretched({ times: 100 }, { objectives })),
      await run(stretched({ times: 100, reads: 0.5 }, { objectives })),
    ];
    expect(writes.ms("normalLatency") - half.ms("normalLatency")).toBeCloseTo(100, 3);
    expect(writes.ms("latencyP50") - half.ms("latencyP50")).toBeCloseTo(100, -1);
  });

  it.each([
    [{ latency: 50 }, 100],
    [{ loss: "5%" }, 200],
  ])("follows a slow link: %o", async (slowdown, leastMs) => {
    const failures = [{ name: "slow", kind: "slow", scope: { between: ["a", "b"] }, at: "5m", ...slowdown }];
    const { ms } = await run(stretched({ reads: 1 }, { objectives, failures }, { from: { b: "10/s" } }));
    expect(ms("latencyP99")).toBeGreaterThan(leastMs);
    expect(ms("normalLatency")).toBeLessThan(10);
  });
});

describe("an objective on latency", () => {
  const under = { centre: "b" };
  const write = { metric: "writeLatency", of: PG, atMost: "5ms" };
  const request = { metric: "latencyP99", of: SERVICE, atMost: "10ms" };

  it.each([
    [write, true],
    [{ ...write, under }, false],
    [{ ...write, under, atMost: "20ms" }, true],
    [request, false],
    [{ ...request, under, atMost: "30ms" }, true],
  ])(
    "gets the same result in a run and in a plan, when the far replica confirms: %o",
    async (objective, isMet) => {
      const company = stretched({}, { objectives: [rto("5m", under), objective], failures: [LOSE_B] });
      expect((await run(company)).stdout).toMatch(isMet ? /^(MET|WARN)/ : /^FAIL.*latency/);
      expect(await missesToday(company)).toMatchObject(isMet ? [] : [{ objective: 1 }]);
    },
  );

  it("is not met by a store whose writes have stopped", async () => {
    const failures = [{ ...LOSE_B, scope: CITY }];
    expect(
      (await run(stretched({}, { objectives: [{ ...write, under: CITY }], failures }))).stdout,
    ).toContain("FAIL");
  });

  it("applies to normal operation too, unless it names failures", async () => {
    const objectives = [rpo("1h", CITY), { ...request, atMost: "1ms" }];
    expect(await missesToday(stretched({}, { objectives }))).toMatchObject([{ failure: "normal operation" }]);
  });

  it("is not needed to reject a design whose commits outlast the users' timeout", async () => {
    const company = stretched({ times: 10 }, { objectives: [rto("5m", under)] }, { timeout: "100ms" });
    expect(await missesToday(company)).toContainEqual(expect.objectContaining({ objective: 0, value: null }));
  });
});
