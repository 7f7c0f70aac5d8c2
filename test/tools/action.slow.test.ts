/** Runs the shell steps of action.yml as GitHub's runner would. */
import { spawnSync } from "node:child_process";
import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { commit, git, weakApplication } from "../app/cli/git-repository.ts";
import { ROOT, Workspace } from "../app/cli/harness.ts";
import { configText } from "../report/check/results.ts";

interface Action {
  readonly inputs: Record<string, { readonly default?: string }>;
  readonly outputs: Record<string, unknown>;
  readonly runs: {
    readonly steps: readonly {
      readonly if?: string;
      readonly uses?: string;
      readonly run?: string;
      readonly env?: Record<string, string>;
      readonly with?: Record<string, string>;
    }[];
  };
}

const ACTION = parse(readFileSync(join(ROOT, "action.yml"), "utf8")) as Action;
const JOB_PATH = "/opt/the job's node/bin:/usr/bin";
const workspace = new Workspace();
afterAll(() => workspace.remove());

function runAction(inputs: Record<string, string>, event: Record<string, string> = {}) {
  const file = (name: string): string => join(workspace.folder, workspace.write(name, ""));
  const runner = {
    GITHUB_ACTION_PATH: ROOT,
    GITHUB_OUTPUT: file("output"),
    GITHUB_PATH: file("path"),
    GITHUB_STEP_SUMMARY: file("summary"),
    RUNNER_TEMP: workspace.folder,
    GITHUB_EVENT_NAME: "push",
    ...event,
  };
  const expand = (text: string): string =>
    text
      .replace(/\$\{\{ runner\.temp \}\}/, runner.RUNNER_TEMP)
      .replace(/\$\{\{ steps\.job-path\.outputs\.value \}\}/, JOB_PATH)
      .replace(
        /\$\{\{ inputs\.([\w-]+) \}\}/,
        (_, name) => inputs[name] ?? ACTION.inputs[name]?.default ?? "",
      );
  const steps = ACTION.runs.steps.flatMap(({ run, env = {} }) => {
    if (run === undefined) return [];
    const own = Object.fromEntries(Object.entries(env).map(([name, value]) => [name, expand(value)]));
    const options = {
      cwd: workspace.folder,
      env: { ...process.env, ...runner, ...own },
      encoding: "utf8",
    } as const;
    return [spawnSync("bash", ["--noprofile", "--norc", "-eo", "pipefail", "-c", run], options)];
  });
  const outputs = workspace.read("output").matchAll(/^([\w-]+)<<(.+)\n([\s\S]*?)\n\2$/gm);
  return {
    codes: steps.map(({ status }) => status),
    log: steps.map(({ stdout, stderr }) => stdout + stderr).join(""),
    outputs: Object.fromEntries([...outputs].map(([, name, , value]) => [name, value])) as Record<
      string,
      string
    >,
    summary: workspace.read("summary"),
    prependedPath: workspace.read("path"),
  };
}

describe.skipIf(process.platform === "win32")("the GitHub Action", () => {
  it("has no expression in a script", () => {
    expect(ACTION.runs.steps.filter(({ run }) => run?.includes("${{"))).toEqual([]);
  });

  it("installs the required Node.js before its first script, and restores the job's PATH even after an error", () => {
    const { engines } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
    const first = ACTION.runs.steps.find(({ uses, run }) => run ?? uses?.startsWith("actions/setup-node@"));
    expect(`>=${first?.with?.["node-version"]}`).toBe(engines.node);
    expect(runAction({ strict: "yes" }).prependedPath).toBe(`${JOB_PATH}\n`);
    expect(ACTION.runs.steps.find(({ env }) => env?.JOB_PATH)?.if).toContain("always()");
  });

  it("restores and saves the folder that the check uses as its cache", () => {
    const folders = ACTION.runs.steps.flatMap(
      (step) => step.with?.path ?? step.env?.SEATRIAL_CACHE_DIR ?? [],
    );
    expect(folders).toEqual(Array(3).fill(folders[0]));
  });

  it("fails on a finding, with a job summary and SARIF without the accepted findings, and saves only new trials", () => {
    const folder = "-my $HOME; shop";
    cpSync(join(ROOT, "docs/examples/webshop"), join(workspace.folder, folder), { recursive: true });
    workspace.write(
      "seatrial.yaml",
      configText("  accepted: [{ rule: drain-blocked, subject: '*', reason: No drains. }]"),
    );
    const inputs = { paths: `${folder}\n`, fixes: "false" };
    const { codes, log, outputs, summary } = runAction(inputs);
    expect(codes, log).toEqual([0, 1, 0]);
    expect(Object.keys(outputs).sort()).toEqual([...Object.keys(ACTION.outputs), "cache-id"].sort());
    expect(summary).toMatch(/^## Seatrial check of .*: FAIL\n[\s\S]*### Accepted/);
    const { results } = JSON.parse(readFileSync(outputs.sarif ?? "", "utf8")).runs[0];
    expect(results).toMatchObject([{ ruleId: "single-replica" }]);
    expect(results[0].locations[0].physicalLocation.artifactLocation.uri).toBe(
      `${encodeURIComponent(folder)}/cart.yaml`,
    );
    expect(workspace.list("seatrial-cache/trials")).not.toEqual([]);
    expect(runAction(inputs).outputs).not.toHaveProperty("cache-id");
  });

  it("compares a pull request with its target, which it fetches into a shallow clone, without a cache", () => {
    const origin = join(workspace.folder, "origin");
    workspace.write("origin/cart.yaml", weakApplication("cart"));
    git(origin, "init", "--initial-branch=main");
    const sha = commit(origin);
    git(origin, "checkout", "-b", "change");
    commit(origin);
    git(origin, "checkout", "main");
    git(origin, "merge", "--no-ff", "--no-edit", "change");
    git(workspace.folder, "clone", "--depth=1", pathToFileURL(origin).href, "clone");
    const event = {
      GITHUB_EVENT_NAME: "pull_request",
      GITHUB_EVENT_PATH: workspace.write("event.json", JSON.stringify({ pull_request: { base: { sha } } })),
      GITHUB_SHA: git(origin, "rev-parse", "HEAD"),
    };
    rmSync(join(workspace.folder, "seatrial-cache"), { recursive: true, force: true });
    const { codes, log, outputs, summary } = runAction(
      { paths: "clone", fixes: "false", cache: "false" },
      event,
    );
    expect(codes, log).toEqual([0, 0, 0]);
    expect([outputs["cache-id"], workspace.has("seatrial-cache")]).toEqual([undefined, false]);
    expect(summary).toContain(`The baseline is commit ${sha.slice(0, 8)}`);
    const outside = runAction({ paths: "missing" }, event).log;
    expect(outside).toContain("::warning::Seatrial does not compare with the target branch");
  });

  it.each([
    [{ paths: "missing" }, "missing: expected a file or folder"],
    [{ strict: "yes" }, 'strict: expected true or false, got "yes"'],
  ])("does not publish earlier results after the invalid input %j", (inputs, message) => {
    const { codes, log, outputs, summary } = runAction(inputs);
    expect(codes).toEqual([0, 2, 0]);
    expect(log).toContain(message);
    expect(outputs).toEqual({ "exit-code": "2" });
    expect(summary).toContain("The check could not run");
  });
});
