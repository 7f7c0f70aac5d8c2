import { existsSync, readdirSync, readFileSync, readlinkSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { baseCommit } from "../../../src/app/cli/base-commit.ts";
import type { CheckReview } from "../../../src/base/check/review.ts";
import { baselineOf } from "../../../src/migration/baseline.ts";
import { configText } from "../../report/check/results.ts";
import { commit, git, weakApplication } from "./git-repository.ts";
import { Workspace } from "./harness.ts";

let workspace: Workspace;
let repo: string;
beforeEach(() => {
  workspace = new Workspace();
  repo = join(workspace.folder, "repo");
  write("k8s/cart.yaml", weakApplication("cart"));
  git(repo, "init", "--initial-branch=main");
});
afterEach(() => workspace.remove());

const write = (path: string, text: string) => workspace.write(join("repo", path), text);
const check = (...args: string[]) => workspace.inFolder("check", "--no-fixes", "--workers=0", ...args);

function states(): Record<string, string | undefined> {
  const { findings } = JSON.parse(workspace.read("results/check/findings.json")) as CheckReview;
  const critical = findings.filter(({ severity }) => severity === "critical");
  return Object.fromEntries(
    critical.map(({ subject, baseline }) => [subject.split("/")[2], baseline?.state]),
  );
}

/** Calls `inspect` with the exported copy of `folder`, and returns the path that it had. */
async function exported(folder: string, ref: string, inspect: (copy: string) => void): Promise<string> {
  let copy = "";
  const open = baseCommit(ref, [folder], (line) => expect.fail(line));
  await open(async ({ pathOf }) => {
    copy = pathOf(folder);
    inspect(copy);
    return baselineOf({ findings: [] }, { file: ref });
  });
  return copy;
}

describe.skipIf(process.platform === "win32")("check --base", () => {
  it("fails only on what the branch adds, and not on what its target has fixed since", async () => {
    const fork = commit(repo);
    git(repo, "rm", "k8s/cart.yaml");
    commit(repo);
    git(repo, "checkout", "-b", "change", fork);
    write("k8s/web.yaml", weakApplication("web"));
    const { code, stdout, stderr } = await check(join(repo, "k8s"), "--base", "main");
    expect(code, stderr).toBe(1);
    expect(states()).toEqual({ cart: "known", web: "new" });
    expect(stdout).toContain(fork.slice(0, 8));
    expect(git(repo, "status", "--short")).toBe("?? k8s/web.yaml");
  });

  it("shows the acceptances that the change adds, and reads the base's own settings", async () => {
    write("k8s/web.yaml", weakApplication("web"));
    write(
      "k8s/seatrial.yaml",
      configText("  accepted: [{ rule: single-replica, subject: '*/web', reason: Old. }]"),
    );
    commit(repo);
    write(
      "k8s/seatrial.yaml",
      configText("  accepted: [{ rule: single-replica, subject: '*', reason: All. }]"),
    );
    const { code, stdout } = await check("repo/k8s", "--base=HEAD", "--format=markdown");
    expect(code).toBe(0);
    expect(stdout).toMatch(/: WARN\n.*apart from 1 critical finding that the change accepts/s);
    expect(stdout).toMatch(/### Accepted by this change\n\n- cart .*\n\n.*### Accepted\n\n- web/s);
  });

  it.each([
    ["has no commit", () => {}, "repo/k8s"],
    [
      "is invalid",
      () => [write("k8s/cart.yaml", "kind: Service\napiVersion: ["), commit(repo)],
      ": repo/k8s/cart.yaml:2",
    ],
  ])("counts all findings as new if the base %s, and names no temporary path", async (_, prepare, path) => {
    prepare();
    write("k8s/cart.yaml", weakApplication("cart"));
    const { code, stderr } = await check("repo/k8s", "--base=HEAD");
    expect([code, states()]).toEqual([1, { cart: "new" }]);
    expect(stderr).toContain(path);
    expect(stderr.replace(/\b[\da-f]{8}\b/g, "COMMIT")).toMatchSnapshot();
    expect(stderr + workspace.read("results/check/findings.json")).not.toContain("seatrial-base-");
  });

  it("counts the findings of a worker as new if the base has nothing to check", async () => {
    const [worker = ""] = weakApplication("mailer")
      .split(/^---$/m)
      .filter((text) => text.includes("Deployment"));
    write("k8s/mailer.yaml", worker);
    await check("repo/k8s", "--base=HEAD");
    const { findings } = JSON.parse(workspace.read("results/check/findings.json")) as CheckReview;
    const ofWorker = findings.filter(({ isWorker }) => isWorker);
    expect(new Set(ofWorker.map(({ baseline }) => baseline?.state))).toEqual(new Set(["new"]));
  });

  it.each([
    [["repo", "--base=--output=x"], '"--output=x"'],
    [["repo", "--base=mian"], '"mian"'],
    [["repo", "-", "--base=main"], "standard input"],
    [["repo", "other", "--base=main"], '"other"'],
    [["repo", "--base=main", "--baseline=old.json"], "--baseline <file>"],
  ])("refuses %j", async (args, value) => {
    const { code, stderr } = await check(...args);
    expect([code, stderr]).toEqual([2, expect.stringContaining(value)]);
    expect(stderr).toMatchSnapshot();
  });

  it("says what to fetch in a shallow or partial clone, and fetches nothing itself", async () => {
    const parent = commit(repo);
    write("k8s/cart.yaml", weakApplication("basket"));
    commit(repo);
    git(repo, "config", "uploadpack.allowFilter", "true");
    const clone = (name: string, option: string): string => {
      git(workspace.folder, "clone", option, pathToFileURL(repo).href, name);
      return join(workspace.folder, name);
    };
    const shallow = clone("shallow", "--depth=1");
    expect(() => baseCommit(parent, [shallow], () => {})).toThrow("git fetch --unshallow");
    git(shallow, "fetch", "--depth=1", "origin", parent);
    await exported(shallow, parent, (copy) => expect(readdirSync(join(copy, "k8s"))).toEqual(["cart.yaml"]));
    await expect(exported(clone("partial", "--filter=blob:none"), parent, () => {})).rejects.toThrow(
      "partial clone",
    );
  });

  it("exports links and submodules, runs nothing that the repository configures, and cleans up", async () => {
    workspace.write("repo/module/app.yaml", "old");
    git(join(repo, "module"), "init");
    commit(join(repo, "module"));
    write(".gitattributes", "*.yaml filter=mark export-ignore\n");
    symlinkSync("k8s", join(repo, "inside"));
    symlinkSync("..", join(repo, "outside"));
    commit(repo);
    write("module/app.yaml", "new");
    for (const key of ["filter.mark.smudge", "filter.mark.clean", "core.fsmonitor"])
      git(repo, "config", key, `touch '${join(workspace.folder, "ran")}'`);
    const copy = await exported(repo, "HEAD", (folder) => {
      expect(readdirSync(folder).sort()).toEqual([".git", ".gitattributes", "inside", "k8s", "module"]);
      expect(readlinkSync(join(folder, "inside"))).toBe("k8s");
      expect(readFileSync(join(folder, "module/app.yaml"), "utf8")).toBe("old");
    });
    expect([workspace.has("ran"), existsSync(copy)]).toEqual([false, false]);
  });

  it("gives the base the downloaded dependencies that the change leaves as they are", async () => {
    const chart = (version: string) => `dependencies:
  - { name: redis, version: 1.0.0, repository: "https://example.com" }
  - { name: redis-ha, version: ${version}, repository: "https://example.com" }
  - { name: missing, version: 1.0.0, repository: "https://example.com" }
  - { name: vendored, version: 1.0.0, repository: "https://example.com" }
  - { name: local, version: 1.0.0, repository: "file://../local" }`;
    write("Chart.yaml", chart("1.0.0"));
    write("charts/vendored/values.yaml", "");
    commit(repo);
    write("Chart.yaml", chart("2.0.0"));
    for (const name of ["redis-1.0.0", "redis-ha-2.0.0", "local-1.0.0", "vendored-1.0.0"])
      write(`charts/${name}.tgz`, "");
    await exported(repo, "HEAD", (copy) =>
      expect(readdirSync(join(copy, "charts")).sort()).toEqual(["redis-1.0.0.tgz", "vendored"]),
    );
  });
});
