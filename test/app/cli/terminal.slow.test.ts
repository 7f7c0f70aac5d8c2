/** Tests how the command behaves in a terminal: help, completion, progress, signals, and text from the user's files. */
import { execFileSync } from "node:child_process";
import { chmodSync } from "node:fs";
import { join } from "node:path";
import { Command } from "commander";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { addCommands, main } from "../../../src/app/cli/program.ts";
import { processTerminal } from "../../../src/app/cli/terminal.ts";
import { fittedMessage } from "../../../src/app/cli/terminal-text.ts";
import { asTextCell, fromTextCell } from "../../../src/base/csv-text.ts";
import { deployment, PLACEMENT, ROOT, Workspace } from "./harness.ts";

const workspace = new Workspace();
const pathOf = (path: string): string => join(workspace.folder, path);
const withSpec = (lines: string): string =>
  PLACEMENT.replace("  horizon: 1m\n  controlPlane: { mode: ideal }\n", `${lines}\n`);

beforeAll(() => {
  workspace.write("pods.yaml", deployment(2));
  workspace.write("scenario.yaml", PLACEMENT);
});
afterAll(() => workspace.remove());

describe("the help", () => {
  it("fits 80 columns for every command", async () => {
    const program = new Command("seatrial");
    await addCommands(program, async () => {});
    const paths = (command: Command): string[][] =>
      command.commands.flatMap((each) => [[], ...paths(each)].map((rest) => [each.name(), ...rest]));
    const lines: string[] = [];
    for (const path of [[], ...paths(program)])
      lines.push(...(await workspace.inProcess(...path, "--help")).stdout.split("\n"));
    expect(lines.filter((line) => line.length > 80)).toEqual([]);
  });

  it("groups commands and options", async () => {
    expect((await workspace.inProcess("--help")).stdout).toMatch(
      /^Simulate:\n {2}run .*^ {2}compare .*^ {2}plan .*^ {2}check .*^Other commands:/ms,
    );
    expect((await workspace.inProcess("run", "--help")).stdout).toMatch(
      /^Options:.*^Execution options:\n {2}--workers/ms,
    );
  });
});

describe("completion", () => {
  it.each([
    [["mer"], ["merge"]],
    [["help", "mer"], ["merge"]],
    [["run", "a.yaml", "--res"], ["--resume"]],
    [["run", "--lit"], []],
    [
      ["job", "a.yaml", "--on", ""],
      ["kubernetes", "slurm"],
    ],
    [["isolation", "ex"], ["export"]],
    [["completion", "z"], ["zsh"]],
    [["run", ""], []],
  ])("of %j is %j", async (words, expected) => {
    const { stdout } = await workspace.inFolder("__complete", ...words);
    expect(stdout.match(/^[^\t\n]+/gm) ?? []).toEqual(expected);
  });

  it("works in bash", async () => {
    const command = `#!/bin/sh\nexec '${process.execPath}' '${join(ROOT, "dist/cli/main.js")}' "$@"\n`;
    chmodSync(pathOf(workspace.write("bin/seatrial", command)), 0o755);
    const { stdout } = await workspace.inFolder("completion", "bash");
    const script = `${stdout}\nCOMP_WORDS=(seatrial run --sh); COMP_CWORD=2; _seatrial; echo $COMPREPLY`;
    const env = { PATH: `${pathOf("bin")}:${process.env.PATH}` };
    expect(
      execFileSync("bash", ["-c", script], { env, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] }),
    ).toBe("--shard\n");
  });
});

describe("a long run", () => {
  it.each(["0", "1"])("shows its progress with %s workers", async (workers) => {
    const spec = withSpec("  horizon: 12m\n  controlPlane: { mode: ideal }");
    const arrivals =
      "    arrivals: [{ pods: one.yaml, process: { every: 500ms }, duration: 1s }]\n  objectives:";
    workspace.write(
      "one.yaml",
      "{ apiVersion: v1, kind: Pod, metadata: { name: one }, spec: { containers: [{ name: c, image: c }] } }",
    );
    const file = pathOf(workspace.write("long.yaml", spec.replace("  objectives:", arrivals)));
    const [shown, errors]: [string[], string[]] = [[], []];
    const terminal = {
      out() {},
      styled() {},
      err: (line: string) => errors.push(line),
      status: (line: string) => shown.push(line),
      width: 80,
    };
    await main(
      ["run", file, "--replications=1", `--workers=${workers}`, `--out=${pathOf("long")}`],
      terminal,
    );
    const percents = shown
      .flatMap((line) => /^placement: (\d+)%, .* left$/.exec(line)?.[1] ?? [])
      .map(Number);
    expect(new Set(percents).size, errors.join("\n")).toBeGreaterThan(1);
    expect(percents).toEqual(percents.toSorted((a, b) => a - b));
  });

  it.each(["SIGINT", "SIGTERM"] as const)(
    "in the main thread ends on %s, even in an endless loop",
    async (signal) => {
      const loop = `require("node:fs").writeFileSync("looping-${signal}", ""); for (;;);`;
      workspace.write(
        "loop.ts",
        `let pods = 0; export default definePolicy({ name: "Loop", dependsOn: "node", score: () => 0, reserve: () => { if (++pods > 5) { ${loop} } } });`,
      );
      // The trial of the policy covers only five pods.
      workspace.write("eight.yaml", PLACEMENT.replace("pods.yaml", "eight-pods.yaml"));
      workspace.write("eight-pods.yaml", deployment(8));
      const { child, ended } = workspace.start("run", "eight.yaml", "--policy=./loop.ts", "--workers=0");
      try {
        await expect.poll(() => workspace.has(`looping-${signal}`), { timeout: 40_000 }).toBe(true);
        child.kill(signal);
        await expect
          .poll(() => child.exitCode ?? child.signalCode, { timeout: 10_000 })
          .toBe(signal === "SIGINT" ? 130 : signal);
        if (signal === "SIGINT") expect((await ended).stderr).toContain("Stopped after 0 of 2 runs");
      } finally {
        child.kill("SIGKILL");
      }
    },
  );
});

describe("text from the user", () => {
  it("never becomes a formula, and numbers stay numbers", () => {
    for (const text of ["=1+1", "+A1", "-1+2", "@SUM(A1)", "\t=1", " =1", "'=1", "'-5"]) {
      expect(asTextCell(text)).toBe(`'${text}`);
      expect(fromTextCell(asTextCell(text))).toBe(text);
    }
    for (const text of ["-5", "-1.5e-7", "+3%", "a=1", "'quoted'", ""])
      expect([asTextCell(text), fromTextCell(text)]).toEqual([text, text]);
  });

  it("is escaped once in the merged tables of a study", async () => {
    const spec = `{ base: larger.yaml, replications: 2, vary: { spec.horizon: [1m, 2m] }, policies: [./formula.ts], primary: { metric: podsPending } }`;
    // The policy must pass its trial on the first five pods.
    workspace.write("six.yaml", deployment(6));
    workspace.write("larger.yaml", PLACEMENT.replace("pods.yaml", "six.yaml"));
    workspace.write(
      "formula.ts",
      'export default definePolicy({ name: "Formula", dependsOn: "node", create: () => { let pods = 0; return { score: () => 0, reserve: () => { if (++pods > 5) throw "=1+1"; } }; } });',
    );
    workspace.write(
      "study.yaml",
      `{ apiVersion: seatrial.dev/v1alpha1, kind: Study, metadata: { name: s }, spec: ${spec} }`,
    );
    for (const shard of ["1/2", "2/2"])
      await workspace.inProcess("run", "study.yaml", "--workers=0", `--shard=${shard}`, "--out", "shards");
    const { stderr } = await workspace.inProcess("merge", "shards", "--out", "merged");
    expect(stderr).toContain("replication 0: =1+1");
    expect(workspace.read("merged/cells.csv").match(/,'=1\+1$/gm)).toHaveLength(4);
  });

  it("reaches the terminal without control characters", async () => {
    let stderr = "";
    const write = (text: string): void => {
      stderr += text;
    };
    const stream = { on: () => {}, write };
    const terminal = processTerminal({ stdout: stream, stderr: stream } as unknown as typeof process);
    await main(["validate", "a\u001b[2J\u009b\r.yaml"], terminal);
    expect(stderr).toContain("a\\u001b[2J\\u009b\\u000d.yaml");
    expect(stderr.replaceAll("\n", "")).not.toMatch(/\p{Cc}/u);
  });

  it("is wrapped at spaces, except in a command", () => {
    expect(fittedMessage("a.yaml:1: expected a number, got nothing", 20)).toBe(
      "a.yaml:1: expected a\n  number, got\n  nothing",
    );
    expect(fittedMessage("repeat it with: seatrial run a.yaml", 20)).not.toContain("\n");
  });
});

describe("a scenario that is too large", () => {
  it.each([
    [
      "  horizon: 1h\n  metrics: { seriesInterval: 100us }",
      [],
      "seriesInterval: expected at most 4000000 rows",
    ],
    ["  horizon: 1h", ["--horizon=900d"], "seriesInterval: expected at most 4000000 rows"],
    ["  horizon: 300d", ["--replications=9000"], "rows of timeseries.csv"],
    ["  horizon: 1h", ["--replications=100001"], "Expected at most 100000"],
    [
      "  horizon: 1m\n  failures: [{ kind: power, scope: { node: one-web-0 }, timeToFailure: 1ms, for: 1ms }]",
      ["--horizon=1d"],
      "at most 1000000 random failures",
    ],
  ])("is refused with its limit: %j %j", async (lines, flags, message) => {
    const { code, stderr } = await workspace.inProcess(
      "run",
      workspace.write("large.yaml", withSpec(lines)),
      ...flags,
    );
    expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining(message) });
  });
});
