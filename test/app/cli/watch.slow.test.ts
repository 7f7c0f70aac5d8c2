/** Tests `seatrial check --watch` as a process, and what it counts as a change. */
import { renameSync, rmSync, symlinkSync } from "node:fs";
import { join, relative } from "node:path";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { pauseAfter, WatchedInputs } from "../../../src/app/cli/watched-inputs.ts";
import { userFiles } from "../../../src/experiments/input/files.ts";
import { Disk } from "../../../src/repository/render/repository-files.ts";
import { deployment, SERVICE, Workspace } from "./harness.ts";

let workspace: Workspace;
const pathOf = (path: string): string => join(workspace.folder, path);
beforeEach(() => {
  workspace = new Workspace();
  workspace.write("k8s/web.yaml", deployment(1));
});
afterEach(() => workspace.remove());

describe("the watched inputs", () => {
  it("are polled less often if that is slow, but soon after the computer has slept", () => {
    expect([0, 50, 3_600_000].map(pauseAfter)).toEqual([100, 1000, 5000]);
  });

  /** Reads some paths, makes the edits before the first poll, and returns the changes. */
  async function changesAfter(edit: () => void): Promise<string[]> {
    workspace.write("values.yaml", "a: 1");
    workspace.write("chart/templates/web.yaml", "");
    const inputs = new WatchedInputs();
    const from = inputs.watching(userFiles(workspace.folder));
    from.list("k8s");
    from.readChunks?.("k8s/web.yaml");
    from.readFile("seatrial.yaml");
    const disk = new Disk(".", workspace.folder, from.onRead);
    disk.bytesAt(pathOf("values.yaml"));
    disk.namesAt(pathOf("chart/templates"));
    edit();
    // A later read must not hide the change.
    from.list("k8s");
    const changed = await inputs.nextChange(
      () => (path) => path === pathOf("k8s/results"),
      new AbortController().signal,
    );
    return changed.map((path) => relative(workspace.folder, path));
  }

  it.each(["k8s/web.yaml", "k8s/new.yaml", "seatrial.yaml", "values.yaml", "chart/templates/_new.tpl"])(
    "include %s, but no results, swap files or unread files",
    async (path) => {
      const others = ["k8s/results/findings.json", "k8s/.web.yaml.swp", "k8s/web.yaml~", "other/web.yaml"];
      const changed = await changesAfter(() => {
        for (const file of [path, ...others]) workspace.write(file, "changed");
      });
      expect(changed).toEqual([path]);
    },
  );

  it("include a file that is deleted, or replaced by one of the same size", async () => {
    const changed = await changesAfter(() => {
      renameSync(pathOf(workspace.write("k8s/next", deployment(2))), pathOf("k8s/web.yaml"));
      rmSync(pathOf("values.yaml"));
    });
    expect(changed).toEqual(["k8s/web.yaml", "values.yaml"]);
  });
});

describe("check --watch", () => {
  it.each([
    [["-"], "got - (standard input)"],
    [["k8s", "--values", "-"], "got - (standard input)"],
    [["/dev/null"], "got /dev/null"],
    [["k8s", "--fix"], "'--fix'"],
    [["k8s", "--diff"], "'--diff'"],
    [["k8s", "--base", "main"], "--base:"],
    [["k8s", "--json"], "'--json'"],
    [["k8s", "--baseline", "results/check/findings.json"], "baseline"],
  ])("refuses %j", async (args, named) => {
    const { code, stderr } = await workspace.inFolder("check", "--watch", ...args);
    expect([code, stderr]).toEqual([2, expect.stringContaining(named)]);
    expect(stderr.split("\n")[0]).toMatchSnapshot();
  });

  it("does not take its own results for a change if it reads them through a link", async () => {
    symlinkSync("k8s", pathOf("link"));
    const { child, ended } = workspace.start("check", "link", "--watch", "--no-fixes", "--out", "k8s/out");
    onTestFinished(() => void child.kill("SIGKILL"));
    const firstChange = new Promise((resolve) => {
      child.stderr.on("data", (chunk) => {
        // The results are older than this edit, so they would be reported no later.
        if (String(chunk).includes("Watching for changes")) workspace.write("k8s/web.yaml", deployment(2));
        if (String(chunk).includes("Checking again")) resolve(undefined);
      });
    });
    await Promise.race([firstChange, ended]);
    child.kill("SIGINT");
    expect((await ended).stderr.match(/^.* changed\./m)?.[0]).toBe("link/web.yaml changed.");
  });

  it("ends on a Ctrl-C that arrives between two checks", async () => {
    // The process signals itself while it announces the next check.
    const hook = `const write = process.stderr.write.bind(process.stderr);
      process.stderr.write = (text) => {
        if (text.includes("Checking again")) process.kill(process.pid, "SIGINT");
        return write(text);
      };`;
    vi.stubEnv("NODE_OPTIONS", `--import=data:text/javascript,${encodeURIComponent(hook)}`);
    workspace.write("k8s/web.yaml", "kind: [");
    const { child, ended } = workspace.start("check", "k8s", "--watch");
    vi.unstubAllEnvs();
    onTestFinished(() => void child.kill("SIGKILL"));
    child.stderr.once("data", () => workspace.write("k8s/web.yaml", "kind: [["));
    expect((await ended).code).toBe(130);
  });

  it("follows a current folder that is deleted and restored, as by a switch of branches", async () => {
    const { child, ended } = workspace.start("check", "k8s", "--watch", "--no-fixes");
    onTestFinished(() => void child.kill("SIGKILL"));
    let notes = "";
    child.stderr.on("data", (chunk) => {
      notes += chunk;
    });
    const waitFor = (pattern: RegExp) => vi.waitFor(() => expect(notes).toMatch(pattern), 60_000);
    await waitFor(/Watching for changes/);
    workspace.remove();
    await waitFor(/current folder/);
    workspace.write("k8s/web.yaml", "kind: [");
    await waitFor(/k8s\/web.yaml:1:8: expected well-formed YAML/);
    child.kill("SIGINT");
    expect((await ended).code).toBe(130);
  }, 180_000);

  it("checks once for each change, survives invalid input, and ends on Ctrl-C", async () => {
    workspace.write("k8s/service.yaml", SERVICE);
    vi.stubEnv("SEATRIAL_CACHE_DIR", pathOf("cache"));
    const { child, ended } = workspace.start("check", ".", "--watch", "--no-fixes");
    vi.unstubAllEnvs();
    let notes = "";
    child.stderr.on("data", (chunk) => {
      notes += chunk;
    });
    const waitForCheck = (count: number) =>
      vi.waitFor(() => expect(notes.match(/^Watching for changes/gm)).toHaveLength(count), 60_000);
    try {
      await waitForCheck(1);
      expect(workspace.has("results/check/trials")).toBe(true);
      expect(workspace.list("cache/trials")).not.toEqual([]);
      workspace.write("k8s/web.yaml", "kind: [");
      await waitForCheck(2);
      workspace.write("k8s/web.yaml", deployment(1).replace("name: web", "name: renamed"));
      await waitForCheck(3);
    } finally {
      child.kill("SIGINT");
    }
    const { code, stdout, stderr } = await ended;
    expect(code).toBe(130);
    expect(stderr).toMatch(/k8s\/web.yaml:1:8: expected well-formed YAML/);
    expect(stderr.match(/^.* changed\. /gm)).toEqual(Array(2).fill("k8s/web.yaml changed. "));
    expect(stdout.match(/^(?:FAIL|WARN) /gm)).toHaveLength(2);
    expect(workspace.read("results/check/findings.json")).toContain("default/renamed");
  }, 180_000);
});
