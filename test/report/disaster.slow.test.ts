/** Runs a disaster and the way back as a user does, and compares the timeline with a calculation by hand. */

import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import type { FailureOutcome } from "../../src/outages/types.ts";
import type { Summary } from "../../src/report/summary/types.ts";
import { Workspace } from "../app/cli/harness.ts";
import { prose, sentenceWith } from "../printed-text.ts";
import { accessibilityProblems, NO_BROWSER, printedPages, scrollsSideways, useBrowser } from "./browser.ts";

const pool = (count: number): string =>
  `nodePools: [{ name: w, count: ${count}, allocatable: { cpu: "5", memory: 32Gi } }]`;
const PG = "of: statefulset/default/pg";

function workload(kind: string, name: string, replicas: number, cpu: number): string {
  return `      - apiVersion: apps/v1
        kind: ${kind}
        metadata: { name: ${name} }
        spec:
          replicas: ${replicas}
          selector: { matchLabels: { app: ${name} } }
          template:
            metadata: { labels: { app: ${name} } }
            spec:
              topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ${kind === "StatefulSet" ? "DoNotSchedule" : "ScheduleAnyway"}, labelSelector: { matchLabels: { app: ${name} } } }]
              containers: [{ name: main, image: ${name}, resources: { requests: { cpu: ${cpu} } } }]`;
}

/** Beside pg, the far centre has 4 cores for the 12 that web requests. Copying 6 GB at 10 MB/s takes 10 minutes, after the nodes have booted. */
function scenario({ promoteIn = "far", repair = ", for: 30m", horizon = "50m" } = {}): string {
  return `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: disaster }
spec:
  warmUp: 1m
  horizon: ${horizon}
  replications: 1
  controlPlane: { etcd: { members: { a: 1, b: 1, far: 1 } } }
  topology:
    sites:
      - { name: city, centres: [{ name: a, ${pool(1)} }, { name: b, ${pool(1)} }] }
      - { name: remote, centres: [{ name: far, ${pool(1)} }] }
    links:
      - { between: [a, far], oneWay: 7ms, bandwidth: 10MB/s }
      - { between: [b, far], oneWay: 7ms, bandwidth: 10MB/s }
  workload:
    objects:
${workload("StatefulSet", "pg", 3, 1)}
${workload("Deployment", "web", 6, 2)}
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
      - { apiVersion: v1, kind: Service, metadata: { name: pg }, spec: { selector: { app: pg, spilo-role: master }, ports: [{ port: 80 }] } }
    traffic: [{ service: default/web, from: { city: 100/s } }]
    calls: [{ from: deployment/default/web, to: default/pg }]
  applications:
    rules: [{ ${PG}, profile: patroni, primaryIn: [a, b], replication: { mode: sync, lag: 5s } }]
  data: [{ ${PG}, writes: 50/s, size: 6GB, writeSize: 100B, rewind: false }]
  failures: [{ name: city-lost, kind: power, scope: { site: city }, at: 2m${repair} }]
  linksAfterPower: 0s
  objectives:
    - { metric: rto, of: deployment/default/web, atMost: 20m, over: worst }
    - { metric: rpo, ${PG}, atMost: 1m, over: worst }
  actors:
    - name: disaster
      when: { serviceDown: { service: default/web, for: 3m } }
      after: 7m
      do:
        - { forceNewCluster: etcd-far-0, duration: 4m }
        - { fence: { ${PG}, in: city } }
        - { promoteReplica: { ${PG}, in: ${promoteIn} }, duration: 2m }
        - { relaxReplication: { ${PG} } }
        - { addNodes: { like: far-w-0, count: 1 }, duration: 5m }
        - { waitUntil: { reachable: city } }
        - { rebuildReplica: { ${PG}, in: city } }
        - { switchover: { ${PG}, to: a } }
`;
}

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** Returns the screen, and the outcome of the first failure. */
async function run(text: string, ...flags: string[]) {
  workspace.write("scenario.yaml", text);
  const { stdout, stderr, json } = await workspace.withJson([
    "run",
    "scenario.yaml",
    "--no-challenge",
    ...flags,
  ]);
  expect(stdout, stderr).not.toBe("");
  const { recovery, judgement } = (json as { answer: Summary }).answer;
  return { screen: stdout, judgement, outcome: present(recovery?.failures[0], "the run has a failure") };
}

function pendingRunbooks({ reasons }: Summary["judgement"]): string[] {
  return reasons.flatMap((reason) => (reason.kind === "pendingRunbook" ? reason.of : []));
}

describe("a disaster that a runbook ends", () => {
  let screen = "";
  let outcome: FailureOutcome;
  beforeAll(async () => {
    ({ screen, outcome } = await run(scenario(), "--out", "out"));
  });

  it("has its timeline, the way back and the capacity that is left on the first screen", async () => {
    const lines = screen.trimEnd().split("\n");
    expect(lines.length).toBeLessThanOrEqual(30);
    expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(80);
    expect(prose(screen)).toMatch(
      /web recovers in 16m 0\ds by runbook "disaster": AT TAKES 0s 3m until the runbook is triggered 3m 7m to decide 10m 4m to restart etcd/,
    );
    expect(prose(screen)).toMatch(/way back .* 1[0-3]m.* at 30m/);
    expect(prose(screen)).toMatch(
      /less than 33 % busy .*web RTO 20m 16m 0\ds \? .*The remaining nodes have only 4 of the 12 cores that web requests \(33 %\)/,
    );
    const details = prose((await run(scenario(), "--details")).screen);
    expect(details).toMatch(/way back .* at 30m:.* to switch pg over to a \(planned pause of writes\)/);
    expect(details).toMatch(
      /Time to spare: 3m 5\ds of 20m.*Without a second copy: pg for \d\dm.*rose to 67 % of the load/,
    );
  });

  it("has stages that add up to the RTO, and all steps in the JSON and in runbooks.csv", () => {
    const { rto, timeline } = outcome;
    const { stages = [], steps = [], wayBack } = timeline ?? {};
    expect(rto?.end).toBe("operator");
    expect(stages.map(({ fromSeconds }) => fromSeconds)).toEqual([
      0,
      ...stages.slice(0, -1).map(({ toSeconds }) => toSeconds),
    ]);
    expect(stages.at(-1)?.toSeconds).toBe(rto?.value);
    const rows = parse<Record<string, string>>(workspace.read("out/runbooks.csv"), { columns: true });
    expect(rows).toHaveLength(10);
    expect(rows.slice(2).map(({ step }) => step)).toEqual(
      [...steps, ...(wayBack?.steps ?? [])].map(({ step }) => step),
    );
  });

  describe.skipIf(NO_BROWSER)("in a browser", () => {
    const open = useBrowser();
    const report = join(workspace.folder, "out/report.html");

    it("is in the fold of the stages, and fits a phone", async () => {
      const page = await open(report);
      await page.click("#fold-stages > summary");
      expect(await page.innerText(".course")).toMatch(/to decide.*The way back.*Without a second copy/s);
      expect(await printedPages(page)).toBeLessThanOrEqual(4);
      const phone = await open(report, { width: 390, colorScheme: "dark" });
      await phone.click("#fold-stages > summary");
      await phone.waitForSelector(".course");
      expect(await scrollsSideways(phone)).toBe(false);
      expect(await accessibilityProblems(phone, ".course")).toEqual([]);
    });
  });
});

describe("a runbook that does not end the outage", () => {
  it("has its refused step as the cause, and leaves the outage to the repair", async () => {
    const { screen, outcome } = await run(scenario({ promoteIn: "b", repair: "", horizon: "25m" }));
    expect(outcome.rto?.course).toBe("untilRepair");
    expect(prose(screen)).toMatch(/^FAIL .* Cause: Runbook "disaster" .*promote pg in b/);
    expect(prose(screen).match(/Cause: .*?\./)?.[0]).toMatchSnapshot();
  });

  it("names the member that was Pending all along, and advises no faster runbook", async () => {
    const small = pool(1).replace('cpu: "5"', 'cpu: "500m"');
    const text = scenario({ repair: "", horizon: "25m" }).replace(`far, ${pool(1)}`, `far, ${small}`);
    const { screen } = await run(text);
    const pending = sentenceWith(screen, "without a failure");
    expect(pending).toMatch(/StatefulSet pg .*Pending/);
    expect(pending).toMatchSnapshot();
    expect(screen).not.toContain("sooner");
  });

  it("says that the repair came in the middle of a step, and why etcd then refused it", async () => {
    const text = scenario({ repair: ", for: 11m", horizon: "20m" }).replace("for: 3m", "for: 2m");
    const screen = prose((await run(text, "--details")).screen);
    expect(screen).toContain("could not restart etcd from etcd-far-0: etcd has a leader.");
    expect(screen).toContain('repaired after 11m, during the step "restart etcd from etcd-far-0"');
  });

  it("is said to be untriggered if its condition never held", async () => {
    const text = scenario({ repair: "", horizon: "25m" }).replace(
      "serviceDown: { service: default/web",
      "unreachable: { location: far",
    );
    expect(prose((await run(text)).screen)).toContain('Runbook "disaster" was never triggered.');
  });
});

describe("a run that recovers without its runbook", () => {
  /** Returns the label, and the runbooks that the run was too short for. */
  async function resultOf(
    steps: string,
    horizon: string,
    {
      lasts = "1m",
      repair = "",
      when = `unreachable: { location: far, for: ${lasts} }`,
    }: Record<string, string> = {},
  ) {
    const [head = ""] = scenario({ repair, horizon }).split("  actors:");
    const text = `${head.replace("site: city", "centre: far")}  actors:
    - { name: late, when: { ${when} }, after: 10m, do: [${steps}] }\n`;
    const { screen, judgement } = await run(text);
    return { label: screen.slice(0, 4), pending: pendingRunbooks(judgement) };
  }
  const FENCE = `{ wait: 5m }, { fence: { ${PG}, in: city } }`;
  const UNFINISHED = { label: "WARN", pending: ["late"] };

  it.each(["10m", "15m"])("is no PASS if it ends after %s, before a fence", async (horizon) => {
    expect(await resultOf(FENCE, horizon)).toEqual(UNFINISHED);
  });

  it("fails once the fence is part of it", async () => {
    expect((await resultOf(FENCE, "45m")).label).toBe("FAIL");
  });

  it("is no PASS either if it is too short for the trigger", async () => {
    expect(await resultOf(FENCE, "10m", { lasts: "15m" })).toEqual(UNFINISHED);
  });

  it("is no PASS while a trigger counts that began minutes after the failure", async () => {
    const result = await resultOf(FENCE, "20m", { when: "podTerminatingFor: 14m" });
    expect(result).toEqual(UNFINISHED);
  });

  it("is complete if the state of a slow trigger never began", async () => {
    const result = await resultOf(FENCE, "15m", { when: "unreachable: { location: city, for: 30m }" });
    expect(result.pending).toEqual([]);
  });

  it.each([
    ["waits for the repair", `{ waitUntil: { reachable: far } }, ${FENCE}`, "15m", ""],
    ["only adds nodes", "{ addNodes: { like: a-w-0, count: 1 }, duration: 1h }", "15m", ""],
    ["will be called off", FENCE, "10m", ", for: 3m"],
  ])("is complete if the runbook %s", async (_, steps, horizon, repair) => {
    expect((await resultOf(steps, horizon, { repair })).pending).toEqual([]);
  });
});

it("warns of a pending fence although another runbook has ended the outage", async () => {
  const late = `    - { name: late, when: { unreachable: { location: city, for: 1m } }, after: 2h, do: [{ fence: { ${PG}, in: far } }] }\n`;
  const { screen, judgement } = await run(scenario({ repair: "", horizon: "25m" }) + late, "--details");
  expect(screen).toMatch(/^WARN /);
  expect(pendingRunbooks(judgement)).toEqual(["late"]);
  expect(sentenceWith(screen, '"late"')).toMatchSnapshot();
});

it("does not put a step of another team outside the RTO if the recovery needed it", async () => {
  const etcd = "{ forceNewCluster: etcd-far-0, duration: 4m }";
  const team = `    - { name: platform, when: { unreachable: { location: city, for: 1m } }, after: 1m, do: [${etcd}, { wait: 20m }] }\n`;
  const text = scenario({ repair: "", horizon: "30m" }).replace(`        - ${etcd}\n`, "") + team;
  const screen = prose((await run(text, "--details")).screen);
  expect(screen).toContain("2m 4m to restart etcd from etcd-far-0 (in parallel)");
  expect(screen).toContain("to add 1 node in far (not in the RTO)");
  // Steps that only wait are left out.
  expect(screen).not.toMatch(/to wait[^(.]*\([^)]*not in the RTO/);
});

describe("with a load model", () => {
  const withCost = (cpu: string): string =>
    scenario({ repair: "", horizon: "24m" }).replace(
      "    calls:",
      `    load: [{ of: deployment/default/web, cpu: ${cpu}, queue: 10 }]\n    calls:`,
    );

  it("assumes nothing about the remaining pods, and says what they served if they are overloaded", async () => {
    expect((await run(withCost("10ms"))).outcome.carriedLoad).toMatchObject({ isAssumed: false });
    const { carriedLoad, rto } = (await run(withCost("200ms"))).outcome;
    expect([rto?.end, carriedLoad?.isAssumed]).toEqual(["none", false]);
    // The requests need 20 cores, and the two remaining nodes have 10.
    expect(carriedLoad?.served).toBeCloseTo(0.5, 1);
  });
});

describe("a planned switchover", () => {
  it("is no outage of a failure that harmed no request, even just after its repair", async () => {
    const text = scenario({ horizon: "10m" })
      .replace(
        /kind: power, scope: \{ site: city \}, at: 2m, for: 30m/,
        "kind: crash, scope: { etcdMember: etcd-far-0 }, at: 2m, for: 1m",
      )
      .replace(
        / {2}actors:.*/s,
        `  actors: [{ name: move, at: 4m, after: 0s, do: [{ switchover: { ${PG}, to: b } }] }]\n`,
      );
    const { rto, timeline } = (await run(text)).outcome;
    expect(timeline?.wayBack?.steps[0]?.pauseSeconds).toBeGreaterThan(1);
    expect(rto?.value).toBe(0);
  });
});

it("names the step that a runbook lacks, although the table of failures fills the screen", async () => {
  const text = scenario().replace(/.*relaxReplication.*\n/, "");
  const { screen } = await run(text, "--each-failure");
  expect(prose(screen)).toMatch(/Try: .*add a runbook step .*\(relaxReplication\)/);
});
