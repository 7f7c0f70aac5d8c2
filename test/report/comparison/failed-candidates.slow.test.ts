/** A comparison says why each alternative fails, with the cause that the command beside it prints. */
import { afterAll, describe, expect, it } from "vitest";
import { Workspace } from "../../app/cli/harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const TABLE = `Service,Replicas,CPU,Memory (GiB),Calls,Profile
web,2,0.5,1,db,
db,3,1,4,,patroni
`;

const PLAN = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  warmUp: 1m
  horizon: 8m
  topology:
    sites:
      - name: city
        centres: [{ name: a, nodePools: [{ name: app, count: 1, price: 1, allocatable: { cpu: "4", memory: 16Gi } }] }]
      - name: remote
        centres: [{ name: far }]
    links: [{ between: [a, far], oneWay: 9ms }]
  controlPlane: { price: 0.1, etcd: { members: { a: 3 } } }
  objectives: [{ metric: rto, of: deployment/default/web, atMost: 3m, over: worst, under: { site: city } }]
  plan: { layouts: { only: [stretched], etcd: [{ a: 2, far: 1 }], times: { decide: 5m, restoreEtcd: 5m } } }
  workload:
    traffic: [{ service: default/web, from: { city: 2/s } }]
    objects:
      - apiVersion: apps/v1
        kind: Deployment
        metadata: { name: web }
        spec:
          selector: { matchLabels: { app: web } }
          template:
            metadata: { labels: { app: web } }
            spec: { containers: [{ name: main, image: web, resources: { requests: { cpu: "1" } } }] }
      - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
`;

function inOneLine(text: string): string {
  return text.replace(/\s+/g, " ");
}

/** Returns the note that begins with `start`, and the output of its command. */
async function noteAndRun(screen: string, start: string) {
  const pattern = new RegExp(
    String.raw`^${start}(?<miss>[^]*?)Cause:(?<cause>[^]*?)(?:See it fail: )?(?:seatrial|node \S+)\s(?<command>run (?:.*\\\n)*.*)`,
    "m",
  );
  const { miss = "", cause = "", command = "" } = pattern.exec(screen)?.groups ?? {};
  expect(cause, screen).not.toBe("");
  const run = await workspace.inFolder(...command.split(/[\s\\]+/), "--no-challenge", "--details");
  expect(run.code, run.stderr).toBe(1);
  return { miss: inOneLine(miss).trim(), cause: inOneLine(cause).trim(), run: inOneLine(run.stdout) };
}

describe("an alternative that fails", () => {
  it("has the verdict and the cause of `run` in a comparison of the generated layouts", async () => {
    workspace.write("services.csv", TABLE);
    await workspace.inFolder(
      "init",
      "services.csv",
      "--sites",
      "city=a,b",
      "--sites",
      "remote=far",
      "--out",
      ".",
    );
    const files = ["scenario.yaml", "standby.yaml", "cluster-per-centre.yaml"];
    const { stdout } = await workspace.inFolder("compare", ...files, "--no-challenge", "--out", "out");

    expect(stdout.trimEnd().split("\n").length, stdout).toBeLessThanOrEqual(30);
    expect(stdout).toContain("Avoid cluster-per-centre and standby, which miss an objective.");
    const details = await workspace.inFolder(
      "compare",
      ...files,
      "--no-challenge",
      "--out",
      "out",
      "--details",
    );
    for (const [name, reason] of [
      ["standby", /no leader|no primary/],
      ["cluster-per-centre", /promoteReplica/],
    ] as const) {
      const start = String.raw`${name}, under centre-[\w-]+/a:`;
      const { miss, cause, run } = await noteAndRun(details.stdout, start);
      expect(miss).toMatch(/web.* \d+m.*objective.* 4m/);
      expect(cause).toMatch(reason);
      expect(run).toContain(`FAIL ${miss}`);
      expect(run).toContain(`Cause: ${cause}`);
      expect(inOneLine(stdout)).toContain(`${miss} Cause: ${cause}`);
      expect(workspace.read("out/report.html")).toContain(`${name}, under centre-`);
    }
  }, 300_000);

  it("has a cause and a scenario in a plan of layouts", async () => {
    workspace.write("plan.yaml", PLAN);
    const { stdout } = await workspace.inFolder("plan", "plan.yaml", "--layouts", "--out", "plan");

    const today = await noteAndRun(stdout, "today:");
    expect(today.miss).toMatch(/^under centre a lost, web .* \(objective: 3m\)\.$/);
    expect(today.run).toContain(`Cause: ${today.cause}`);
    const stretched = await noteAndRun(stdout, "stretched:");
    expect(stretched.cause).toContain("no leader");
    // The file loses centre a as the site that it is.
    expect(stretched.run).toContain(`Cause: ${stretched.cause.replace(" in a,", " in city,")}`);
  }, 300_000);
});
