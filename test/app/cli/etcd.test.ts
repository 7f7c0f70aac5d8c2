/** End-to-end tests of `seatrial etcd`, and of how the other commands handle an EtcdStudy. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { Workspace } from "./harness.ts";

const STUDY = `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: crash }
spec:
  question: What does a crash of the leader cost, by timers?
  seed: "cli"
  replications: 2
  warmUp: 5s
  horizon: 25s
  network: { centres: [a, b, c], betweenCentres: { oneWay: 5ms } }
  members: { a: 1, b: 1, c: 1 }
  clients: [{ name: writer, centre: a, pause: 100ms }]
  events: [{ name: crash, kind: crash, scope: { leader: true }, at: 10s, for: 5s }]
  vary: { spec.etcd.electionTimeout: [500ms, 2s] }
`;

let workspace: Workspace;

beforeAll(() => {
  workspace = new Workspace();
  workspace.write("study.yaml", STUDY);
});

afterAll(() => workspace.remove());

describe("seatrial etcd", () => {
  it("prints a row for each variant, and writes its files", async () => {
    const { code, stdout, stderr } = await workspace.inProcess(
      "etcd",
      "study.yaml",
      "--workers",
      "0",
      "--out",
      "out",
    );
    expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
    const lines = stdout.split("\n");
    expect(stdout.split("\n\n")[0]).toMatchSnapshot();
    expect(lines).toContain("Simulated: 2 variants, each in 2 runs of 20s after the warm-up.");
    expect(lines.flatMap((line) => /^electionTimeout=\w+(?: ✓)?(?= {2})/.exec(line) ?? [])).toEqual([
      expect.stringContaining("=500ms"),
      "electionTimeout=2s",
    ]);
    expect(workspace.list("out")).toEqual([
      "comparison.csv",
      "diagnoses.csv",
      "differences.csv",
      "elections.csv",
      "manifest.json",
      "occurrences.csv",
      "replications.csv",
      "report.html",
      "summary.csv",
    ]);
  });

  it("adds the question and the clients with --details", async () => {
    const { stdout } = await workspace.inProcess("etcd", "study.yaml", "--details", "--out", "details");
    expect(stdout).toContain("Question: What does a crash of the leader cost, by timers?");
    expect(stdout).toMatch(
      /^VARIANT +CLIENT +Success rate +Median +p99.*\nelectionTimeout=500ms +writer +\d/m,
    );
  });

  it("writes the variant and its value on each axis into every row", () => {
    const [header = "", ...rows] = workspace.read("out/summary.csv").trimEnd().split("\n");
    expect(header).toBe(
      "cell,electionTimeout,metric,of,unit,n,censored,mean,sd,ci95Low,ci95High,min,p50,p95,max,zeroFailureUpper95,p50Low,p50High,p95Low,p95High",
    );
    expect(rows[0]).toMatch(/^electionTimeout=500ms,500ms,elections,group,times,2,0,1,0,/);
    const elections = workspace.read("out/elections.csv").trimEnd().split("\n");
    expect(elections[0]).toBe(
      "cell,electionTimeout,replication,atSeconds,term,leader,centre,before,cause,campaigns,leaderlessSeconds",
    );
    // The file has a header and eight rows: there are four runs (two variants with two replications each),
    // and each run has one election at the start and one after the crash.
    expect(elections).toHaveLength(1 + 8);
    const occurrences = workspace.read("out/occurrences.csv").trimEnd().split("\n");
    expect(occurrences).toHaveLength(1 + 4);
    expect(occurrences[1]).toMatch(/^electionTimeout=500ms,500ms,0,crash,kill,[abc]-0,10,15,/);
    const manifest = JSON.parse(workspace.read("out/manifest.json")) as Record<string, unknown>;
    expect(manifest).toMatchObject({
      kind: "EtcdStudy",
      axes: [{ name: "electionTimeout", values: ["500ms", "2s"] }],
      cells: ["electionTimeout=500ms", "electionTimeout=2s"],
      complete: true,
    });
  });

  it("prints nothing with --quiet, and JSON with --json", async () => {
    const quiet = await workspace.inProcess(
      "etcd",
      "study.yaml",
      "--workers",
      "0",
      "--quiet",
      "--out",
      "quiet",
    );
    expect(quiet).toEqual({ code: 0, stdout: "", stderr: "" });
    const args = ["etcd", "study.yaml", "--workers", "0", "--json", "--replications", "1", "--out", "json"];
    const { stdout } = await workspace.inProcess(...args);
    const result = JSON.parse(stdout) as {
      cells: string[];
      replications: number;
      summary: { cell: string }[];
    };
    expect(result).toMatchObject({ kind: "EtcdStudy", name: "crash", replications: 1, complete: true });
    expect([...new Set(result.summary.map(({ cell }) => cell))]).toEqual(result.cells);
  });

  it("gives a single variant and replication the same result as in a full run", async () => {
    const args = [
      "--variant",
      "electionTimeout=2s",
      "--replication",
      "1",
      "--workers",
      "0",
      "--quiet",
      "--out",
      "one",
    ];
    expect((await workspace.inProcess("etcd", "study.yaml", ...args)).code).toBe(0);
    const one = workspace.read("one/replications.csv").split("\n").slice(1);
    const all = workspace.read("out/replications.csv").split("\n");
    expect(one.length).toBeGreaterThan(10);
    expect(all).toEqual(expect.arrayContaining(one));
  });

  it("produces different results with another seed and horizon", async () => {
    const args = ["etcd", "study.yaml", "--replications", "1", "--workers", "0", "--quiet"];
    await workspace.inProcess(...args, "--seed", "other", "--horizon", "20s", "--out", "other");
    expect(workspace.read("other/elections.csv")).not.toBe(workspace.read("out/elections.csv"));
  });

  it.each([
    [["study.yaml", "--variant", "electionTimeout=2"], '"electionTimeout=2s"'],
    [["study.yaml", "--horizon", "5s"], "--horizon: "],
    [["study.yaml", "--replication", "1", "--replications", "2"], "--replications"],
    [["none.yaml"], "none.yaml: "],
  ])("rejects %j", async (args, value) => {
    const { code, stdout, stderr } = await workspace.inFolder("etcd", ...args);
    expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
    expect(stderr).toContain(value);
    expect(stderr).toMatchSnapshot();
  });
});

describe("the other commands", () => {
  it.each(["compare", "plan"])("%s names the command that runs an EtcdStudy", async (command) => {
    const { code, stderr } = await workspace.inProcess(command, "study.yaml");
    expect(code).toBe(2);
    expect(stderr).toContain(
      'study.yaml: kind: expected Scenario, got "EtcdStudy"; run it with seatrial etcd',
    );
  });

  it("etcd names the command that runs a scenario", async () => {
    workspace.write("scenario.yaml", "apiVersion: seatrial.dev/v1alpha1\nkind: Scenario\n");
    const { code, stderr } = await workspace.inProcess("etcd", "scenario.yaml");
    expect(code).toBe(2);
    expect(stderr).toContain('kind: expected EtcdStudy, got "Scenario"; run it with seatrial run');
  });

  it("validate recognises an EtcdStudy and reports all its errors", async () => {
    const valid = await workspace.inProcess("validate", "study.yaml");
    expect(valid.code).toBe(0);
    expect(valid.stdout).toMatch(/study\.yaml: valid \(etcd study crash: 2 variants, 2 replications\)/);
    workspace.write(
      "wrong.yaml",
      STUDY.replace("[500ms, 2s]", "[400ms, 2s]").replace("centre: a", "centre: d"),
    );
    const wrong = await workspace.inFolder("validate", "wrong.yaml");
    expect(wrong.code).toBe(2);
    expect(wrong.stderr).toMatch(/:12:\d+: spec\.clients\[0\]\.centre: /);
    expect(wrong.stderr).toMatch(/:14:\d+: spec\.vary\["spec\.etcd\.electionTimeout"\]\[0\]: /);
    expect(wrong.stderr).toMatchSnapshot();
    expect(wrong.stderr).toContain("2 errors");
  });
});
