/** Compares `--margins` with calculations by hand, and with plain runs of edited files. */
import { afterAll, describe, expect, it } from "vitest";
import type { InputKind, Margin, Margins } from "../../../src/assessment/margins/types.ts";
import { present } from "../../../src/base/assert.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { expectNear } from "../../remedies/near.ts";
import { limitSamples } from "../challenge/few-samples.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());
limitSamples(2);

function scenario(spec: string, { replicas = 2, workload = "", cpu = 4 } = {}): string {
  return `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: margins }
spec:
  warmUp: 50s
  replications: 1
  topology:
    sites:
      - name: city
        centres:
          - { name: a, nodePools: [{ name: app, count: 1, allocatable: { cpu: "${cpu}", memory: 8Gi } }] }
          - { name: b, nodePools: [{ name: app, count: 1, allocatable: { cpu: "${cpu}", memory: 8Gi } }] }
  workload:
    ${workload}
    traffic: [{ service: web, from: { a: 100/s } }]
    objects:
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          replicas: ${replicas}
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: web, image: web, resources: { limits: { cpu: "1" } } }] }
  controlPlane: { managed: true }
${spec}`;
}

const rto = (bound: string): string =>
  `  objectives: [{ metric: rto, of: deployment/default/web, atMost: ${bound}, over: worst }]`;
const CENTRE_LOST = "  failures: [{ name: a-lost, kind: power, scope: { centre: a }, at: 1m }]";

function run(text: string, ...flags: string[]) {
  workspace.write("scenario.yaml", text);
  return workspace.inProcess("run", "scenario.yaml", "--out", "out", ...flags);
}

async function marginsIn(
  text: string,
  { runsMax = 8, isChallenged = false, flags = [] as readonly string[] } = {},
): Promise<(input: InputKind) => Margin> {
  const { stdout, stderr } = await run(
    text,
    "--margins",
    "--json",
    ...(isChallenged ? [] : ["--no-challenge"]),
    ...flags,
  );
  expect(stdout, stderr).not.toBe("");
  const { objectives, runs }: Margins = JSON.parse(stdout).answer.margins;
  const all = objectives.flatMap(({ margins }) => margins);
  expect(runs).toBeLessThanOrEqual(runsMax * all.length);
  return (input) =>
    present(
      all.find((one) => one.input === input),
      `${input} is in ${JSON.stringify(objectives)}`,
    );
}

/** The edited file passes up to the margin, and fails 5 % beyond it. */
async function expectSweep(
  { value, holdsAt }: Margin,
  fileAt: (value: number) => string,
  ...flags: string[]
) {
  const codes: number[] = [];
  for (const input of [(value + holdsAt) / 2, holdsAt, 1.05 * holdsAt])
    codes.push((await run(fileAt(Number(input.toFixed(3))), "--no-challenge", ...flags)).code);
  expect(codes).toEqual([0, 0, 1]);
}

describe("the margin", () => {
  const manual = (start: (factor: number) => string) => (factor: number) =>
    scenario(`  horizon: 25m
  network: { entryFailover: 48h }
${CENTRE_LOST}
  actors: [{ name: dr, ${start(factor)}, do: [{ shiftTrafficFrom: a, duration: ${(5 * factor).toFixed(3)}m }] }]
${rto("30m")}`);

  it.each([
    [
      "a trigger",
      (factor: number) =>
        `when: { unreachable: { location: a, for: ${factor}m } }, after: ${(14 * factor).toFixed(3)}m`,
    ],
    ["a fixed time", (factor: number) => `at: ${(1 + 15 * factor).toFixed(3)}m`],
  ])("of people who start at %s and need 20m of 30m is a half, beyond the horizon", async (_, start) => {
    const margin = (await marginsIn(manual(start)(1)))("people");
    expectNear(margin.holdsAt - 1, 0.5);
    await expectSweep(margin, manual(start), "--horizon", "1h");
  });

  it("of a lag is the RPO objective, even if the failure comes sooner than that", async () => {
    const file = (lag: number) =>
      scenario(`  horizon: 5m
${CENTRE_LOST}
  data: [{ of: deployment/default/web, writes: 10/s, copies: [{ from: a, to: b, mode: async, lag: ${lag}s }] }]
  objectives: [{ metric: rpo, of: deployment/default/web, atMost: 5m }]`);
    const margin = (await marginsIn(file(5)))("lag");
    expectNear(margin.holdsAt, 300);
    expect(margin.isAssumed).toBe(false);
    await expectSweep(margin, file);
  });

  it("of the load is a half if one of two pods remains", async () => {
    const file = (busy?: number) =>
      scenario(`  horizon: 20m\n${CENTRE_LOST}\n${rto("2m")}`, {
        cpu: 1,
        workload: busy ? `load: [{ busy: ${busy} }]` : "",
      });
    const margin = (await marginsIn(file()))("busy");
    expectNear(margin.holdsAt, 0.5);
    expect(margin.isAssumed).toBe(true);
    await expectSweep(margin, file);
  });

  it("of the load ends where a new overload begins, or where its backlog outlasts the run", async () => {
    const marginAt = async (busy: string) => {
      const workload = `load: [{ busy: ${busy} }]`;
      const file = scenario(`  horizon: 15m\n${CENTRE_LOST}\n${rto("10m")}`, { workload });
      return (await marginsIn(file, { runsMax: 12, isChallenged: true }))("busy");
    };
    expect((await marginAt("30%")).holdsAt).toBeLessThan(0.52);
    expect((await marginAt("60%")).holdsAt).toBeLessThan(0.8);
  });

  // One of the two centres has two of the three pods. The seeds put only one in centre a in the first run.
  it.each([
    ["a later replication", ["--seed=3", "--replications=4", "--no-challenge"]],
    ["a placement of the challenge that is no worse at today's load", ["--seed=3"]],
  ])("holds when the same command is repeated with it, also in %s", async (_, flags) => {
    const file = (busy: number) =>
      scenario(`  horizon: 15m\n  network: { entryFailover: 100s }\n${CENTRE_LOST}\n${rto("3m")}`, {
        replicas: 3,
        workload: `load: [{ busy: ${busy} }]`,
      });
    const marginWith = async (...more: string[]) =>
      (await marginsIn(file(0.1), { runsMax: 16, isChallenged: true, flags: more }))("busy").holdsAt;
    expectNear(await marginWith("--seed=3", "--no-challenge"), 2 / 3);

    const holdsAt = await marginWith(...flags);
    expectNear(holdsAt, 1 / 3);
    expect((await run(file(holdsAt), ...flags)).code).toBe(0);
    expect((await run(file(1.1 * holdsAt), ...flags)).code).toBe(1);
  });

  it("of a random time is a constant", async () => {
    const failure = "{ kind: power, scope: { nodeOf: deployment/default/web }, at: 1m, for: 30s }";
    const text = scenario(`  horizon: 15m\n  failures: [${failure}]\n${rto("5m")}`, { replicas: 1 });
    expectNear((await marginsIn(text))("nodeBoot").holdsAt, 270);
  });

  it("of a start time is the time to spare, although the warm-up is shorter", async () => {
    const file = (later: number, at = "10m") =>
      scenario(
        `  horizon: 30m
  failures: [{ kind: power, scope: { nodeOf: deployment/default/web }, at: ${at} }]
${rto("10m")}`,
        {
          replicas: 1,
          workload: `timings: [{ of: deployment/default/web, start: ${(20 + later).toFixed(3)}s }]`,
        },
      );
    const of = await marginsIn(file(0, "1m"));
    await expectSweep(of("podStart"), file);
    expect([of("podStart").isAssumed, of("nodeDetection").isAssumed]).toEqual([false, true]);
  });

  it("is set by another failure than the worst, if a repair ends the worst", async () => {
    const file = (grace: number) =>
      scenario(`  horizon: 5m
  network: { entryFailover: 100s }
  failures:
    - { name: a-lost, kind: power, scope: { centre: a }, at: 1m, for: 100s, separateRuns: true }
    - { name: b-lost, kind: power, scope: { centre: b }, at: 1m, separateRuns: true }
${rto("6m")}`).replace("controlPlane: {", `$& controllerManager: { nodeMonitorGracePeriod: ${grace}s },`);
    const of = await marginsIn(file(50));
    expect(of("nodeDetection").failure).toBe("b-lost");
    expect(of("entryDetection").missedAt).toBeNull();
    await expectSweep(of("nodeDetection"), file, "--horizon", "10m");
  });

  it("says that a recovery needs new nodes, and how soon", async () => {
    const file = (seconds: number) =>
      scenario(
        `  horizon: 20m
  autoscaling: { nodes: { by: cluster-autoscaler, provisioning: ${seconds}s, groups: [{ name: app, min: 1, max: 4 }] } }
  failures: [{ kind: power, scope: { nodeOf: deployment/default/web }, at: 1m }]
  objectives: [{ metric: fullCapacity, of: deployment/default/web, atMost: 12m }]`,
        { cpu: 1 },
      );
    const of = await marginsIn(file(60));
    expect(of("newNodes")).toMatchObject({ holdsAt: 0, missedAt: 1 });
    await expectSweep(of("nodeStart"), file);
  });
});

describe("seatrial run", () => {
  const file = scenario(`  horizon: 5m\n  network: { entryFailover: 90s }\n${CENTRE_LOST}\n${rto("2m")}`);

  it("shows the margins with the flag, and the time to spare without it", async () => {
    expect((await run(file, "--margins")).stdout).toMatch(
      /HOLDS WHILE\nRTO of web ≤ 2m +1m 30s +users move within/,
    );
    expect(workspace.read("out/margins.csv")).toContain("network.entryFailover,false,s,90,");
    expect((await run(file, "--no-challenge", "--details")).stdout).toContain("Time to spare: 30s of 2m");
    expect(() => workspace.read("out/margins.csv")).toThrow();
  });

  it("estimates how busy the pods may be at the peak, unless --margins simulates it", async () => {
    const fileWith = (options: object) => scenario(`  horizon: 10m\n${CENTRE_LOST}\n${rto("2m")}`, options);
    const textOf = async (text: string, ...flags: string[]) =>
      (await run(text, "--no-challenge", ...flags)).stdout.replace(/\s+/g, " ");
    expect(await textOf(fileWith({}))).toMatch(/^MET.*pods are less than 50 % busy/);
    const peak = fileWith({ cpu: 1 }).replace("100/s }", "$&, shape: { steps: [{ at: 90s, times: 2 }] }");
    expect(await textOf(peak)).toMatch(/^WARN.*pods are less than 25 % busy/);
    expect(await textOf(peak, "--margins")).not.toContain("less than");
    // One of the two centres has two of the three pods.
    const three = fileWith({ cpu: 2, replicas: 3 });
    expect((await textOf(three)) + (await textOf(three.replace("centre: a", "centre: b")))).toContain(
      "less than 33 %",
    );
  });

  it("refuses --margins without objectives", async () => {
    const { code, stderr } = await run(file.replace(rto("2m"), ""), "--margins");
    expect([code, stderr]).toEqual([2, expect.stringContaining("add spec.objectives")]);
  });
});
