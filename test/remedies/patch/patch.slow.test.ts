import { execSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import type { EditedFiles } from "../../../src/remedies/fixes/files.ts";
import {
  asItems,
  budgetBeside,
  changedLines,
  deployment,
  HEAD,
  Project,
  scenario,
  service,
  set,
  WEB,
} from "./project.ts";

const MANIFESTS = `# The shop\n${deployment("web")}---\n${service("web")}`;
const replicas = (count: number) => [set(WEB, ["spec", "replicas"], count)];
const nodes = (files: EditedFiles, zone: number, count: number) =>
  files.set(["topology", "sites", 0, "centres", zone, "nodePools", 0], { count });
const INLINE = `  workload:\n    objects:\n${asItems([deployment("web"), service("web")], "      ")}`;
const RUNBOOK = `  actors:
    - name: team
      when: { nodeNotReadyFor: 5m }
      do:
        # Slowly at first.
        - { scale: { of: deployment/default/web, replicas: 3 }, duration: &step 1m }
        - { scale: { of: deployment/default/web, replicas: 5 }, duration: *step } # then fully
`;
const step = (count: number) => ({ scale: { of: "deployment/default/web", replicas: count } });

describe("fixes.patch", () => {
  it.each([
    ["outside a repository", undefined],
    ["in the root of a repository", "work"],
    ["in a subfolder of a repository", "."],
  ])("applies %s", async (_, repository) => {
    const project = new Project({ "scenario.yaml": scenario(), "web.yaml": MANIFESTS });
    if (repository) execSync("git init --quiet", { cwd: join(project.root, repository), stdio: "pipe" });
    expect(await project.fix(() => replicas(3))).toMatchObject({ described: [], lacksContext: false });
    expect(project.read("web.yaml")).toBe(MANIFESTS.replace("replicas: 2", "replicas: 3"));
  });

  it.each([
    ["CRLF and a byte order mark", (text: string) => `\uFEFF${text.replaceAll("\n", "\r\n")}`],
    ["no final line break", (text: string) => text.trimEnd()],
  ])("keeps %s", async (_, save) => {
    const text = `spec:\n  replicas: 2\n${deployment("web")
      .replace(/.*replicas.*\n/, "")
      .replace(/^(.*)spec:\n( {2}selector.*)$/s, "$2$1")}`;
    const project = new Project({ "scenario.yaml": scenario(), "web.yaml": save(text) });
    await project.fix(() => [...replicas(3), set(WEB, ["metadata", "labels"], { tier: "front" })]);
    const expected = text
      .replace("replicas: 2", "replicas: 3")
      .replace("{name: web}", "{name: web, labels: {tier: front}}");
    expect(project.read("web.yaml")).toBe(save(expected));
  });

  it("edits the target of a link, whose name can have spaces", async () => {
    const project = new Project({ "scenario.yaml": scenario(), "my app/web ü.yaml": MANIFESTS });
    symlinkSync("my app/web ü.yaml", join(project.folder, "web.yaml"));
    expect((await project.fix(() => replicas(3))).described).toEqual([]);
  });

  it.each([
    ["several documents", { "scenario.yaml": scenario(), "web.yaml": MANIFESTS }],
    [
      "a List",
      {
        "scenario.yaml": scenario(),
        "web.yaml": `apiVersion: v1\nkind: List\nitems:\n${asItems([deployment("web"), service("web")], "")}`,
      },
    ],
    ["inline objects", { "scenario.yaml": scenario(INLINE) }],
  ])("edits and adds objects in %s", async (_, files) => {
    const fixes = await new Project(files).fix(() => [...replicas(3), budgetBeside(WEB)]);
    expect(fixes.described).toEqual([]);
    expect(changedLines(fixes).filter((line) => line.startsWith("-"))).toHaveLength(1);
  });

  it("gives the same etcd members if a new zone comes before a written one", async () => {
    const project = new Project({
      "scenario.yaml": scenario(`${INLINE}  controlPlane: {etcd: {members: {b: 3}}}\n`),
    });
    const fixes = await project.fix((files) =>
      files.set(["controlPlane", "etcd"], { members: { a: 1, b: 2 } }),
    );
    expect(fixes.described).toEqual([]);
  });

  it("inserts steps into a runbook without touching the others", async () => {
    const fixes = await new Project({ "scenario.yaml": scenario(INLINE + RUNBOOK) }).fix((files) => {
      const [first, second] = files.field(["actors", 0, "do"]) as unknown[];
      return files.set(["actors", 0], { do: [step(1), first, step(4), second] });
    });
    expect(changedLines(fixes)).toEqual([
      "+        - {scale: {of: deployment/default/web, replicas: 1}}",
      "+        - {scale: {of: deployment/default/web, replicas: 4}}",
    ]);
  });
});

describe("an edit of a value with an anchor", () => {
  const pool = (count: number) =>
    `              - {name: nodes, count: ${count}, allocatable: {cpu: "8", memory: 32Gi}}`;
  const anchored = (count: number) =>
    `              - { name: nodes, count: ${count}, allocatable: { cpu: "8", memory: 32Gi } }`;
  const anchor = [`-${anchored(2)}`, `+${anchored(3)}`];
  const alias = ["-            nodePools: *pools", "+            nodePools:"];

  it.each([
    ["copies it for an alias that changes", [1], [...alias, `+${pool(3)}`]],
    ["copies it for an alias that stays", [0], [...anchor, ...alias, `+${pool(2)}`]],
    ["keeps an alias if both get the same value", [0, 1], anchor],
  ])("%s", async (_, zones, lines) => {
    const project = new Project({ "scenario.yaml": scenario(INLINE) });
    expect(
      changedLines(await project.fix((files) => zones.flatMap((zone) => nodes(files, zone, 3)))),
    ).toEqual(lines);
  });

  it("overrides it where a merge key would inherit it", async () => {
    const text = scenario(INLINE).replace("- { name", "- &pool { name").replace("*pools", "[{ <<: *pool }]");
    const fixes = await new Project({ "scenario.yaml": text }).fix((files) => nodes(files, 0, 3));
    expect(fixes.patch).toContain("[{ <<: *pool, count: 2 }]");
  });

  it("gives its aliases the value if the anchor is removed", async () => {
    const project = new Project({ "scenario.yaml": scenario(INLINE + RUNBOOK) });
    const fixes = await project.fix((files) => files.set(["actors", 0, "do", 0], { duration: undefined }));
    expect(fixes.patch).toContain("replicas: 5 }, duration: 1m } # then fully");
  });
});

describe("an edit of a scenario that extends another", () => {
  const budget = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: web}\n";
  const base = scenario(
    `  controlPlane: {etcd: {members: {a: 2, b: 1}}}\n${RUNBOOK}${INLINE}${asItems([`${budget}spec: {minAvailable: 2, selector: {}}`], "      ")}`,
  );
  const web = "apiVersion: apps/v1, kind: Deployment, metadata: {name: web}";
  const addStep = (files: EditedFiles) =>
    files.set(["actors", 0], { do: [step(1), ...(files.field(["actors", 0, "do"]) as unknown[])] });

  it.each<[string, string, Parameters<Project["fix"]>[0], string]>([
    [
      "changes its override",
      `  workload: {objects: [{${web}, spec: {replicas: 1}}]}\n`,
      () => replicas(3),
      "spec: {replicas: 3}}]}",
    ],
    [
      "overrides an inherited object",
      "",
      () => replicas(3),
      "    name: web\n      spec:\n        replicas: 3\n",
    ],
    ["overrides one of two aliases", "", (files) => nodes(files, 0, 3), "      zones:\n      - name: a\n"],
    [
      "uses its own spelling",
      "  topology: {sites: [{name: eu, centers: [{name: b}]}]}\n",
      (files) => nodes(files, 1, 3),
      "centers: [{name: b, nodePools: [{name: nodes, count: 3}]}]",
    ],
    [
      "replaces a null",
      "  controlPlane: {etcd: {members: {a: 3, b: null}}}\n",
      (files) => files.set(["controlPlane", "etcd", "members"], { a: 1, b: 2 }),
      "{a: 1, b: 2}",
    ],
    [
      "keeps the order of the etcd members",
      "",
      (files) => files.set(["controlPlane", "etcd"], { members: { b: 2, a: 1 } }),
      "b: 2\n        a: 1",
    ],
    [
      "removes an inherited key",
      "",
      (files) => files.set(["controlPlane", "etcd", "members"], { a: 3, b: undefined }),
      "b: null",
    ],
    [
      "restores a deleted object",
      `  workload:\n    objects:\n${asItems([`${budget}$patch: delete`], "    ")}`,
      () => [budgetBeside(WEB)],
      "minAvailable: null",
    ],
    ["repeats an inherited runbook", "", addStep, "- $patch: replace"],
    [
      "adds to a runbook that it replaces",
      "  actors: [{name: team, do: [{$patch: replace}, {scale: {of: deployment/default/web, replicas: 9}}]}]\n",
      addStep,
      "do: [{$patch: replace}, {scale: {of: deployment/default/web, replicas: 1}}, {",
    ],
    [
      "does not bring back items that it drops",
      "  actors: []\n",
      (files) =>
        files.set([], { actors: [{ name: "other", when: { nodeNotReadyFor: "1m" }, do: [step(1)] }] }),
      "- $patch: replace",
    ],
  ])("%s, and leaves the base alone", async (_, own, edits, expected) => {
    const project = new Project({
      "base.yaml": base,
      "scenario.yaml": `${HEAD}  extends: base.yaml\n${own}`,
    });
    expect((await project.fix(edits)).described).toEqual([]);
    expect(project.read("scenario.yaml")).toContain(expected);
    expect(project.read("base.yaml")).toBe(base);
  });
});

describe("the work of a workload that gets more replicas", () => {
  // Two pods of one core that are 50 % busy with 100 requests a second spend 10 ms on each.
  it.each([
    ["names it", "{ of: deployment/default/web, busy: 50% }", "[{ of: deployment/default/web, cpu: 10ms }]"],
    ["is for all workloads", "{ busy: 50% }", "[{ busy: 50% }, {cpu: 10ms, of: deployment/default/web}]"],
  ])("stays if its entry %s", async (_, entry, expected) => {
    const traffic = ["web", "api"].map((name) => `{ service: default/${name}, from: { eu: 100/s } }`);
    const project = new Project({
      "scenario.yaml": scenario(
        `  workload:\n    manifests: [web.yaml]\n    traffic: [${traffic}]\n    load: [${entry}]\n`,
      ),
      "web.yaml": [MANIFESTS, deployment("api"), service("api")].join("---\n"),
    });
    expect((await project.fix(() => replicas(3))).described).toEqual([]);
    expect(project.read("scenario.yaml")).toContain(`total work\n    load: ${expected}\n`);
  });
});

describe("a patch of JSON", () => {
  const [web, front] = [deployment("web", "args: [--token, s3cret]"), service("web")].map((text) =>
    parse(text),
  );
  it.each([
    ["an object", web],
    ["a List", { apiVersion: "v1", kind: "List", items: [front, web] }],
  ])("edits %s, and shows no credential", async (_, data) => {
    const project = new Project({
      "scenario.yaml": scenario("  workload:\n    manifests: [web.json]\n"),
      "web.json": `${JSON.stringify(data, null, "\t")}\n`,
    });
    const fixes = await project.fix(() => [...replicas(3), budgetBeside(WEB)]);
    expect(fixes.described).toEqual([]);
    expect(fixes.patch).toMatch(/^\+\t+"replicas": 3,$/m);
    expect(fixes.patch).not.toContain("s3cret");
  });
});

describe("an edit that cannot be traced to a line", () => {
  it.each([
    ["Helm", "web.yaml", `# Source: shop/templates/web.yaml\n${MANIFESTS}`],
    ["generated", "web.yaml", `# DO NOT EDIT\n${MANIFESTS}`],
    ["snapshot", "web.yaml", MANIFESTS.replace("{name: web}", "{name: web, uid: a1}")],
    ["installed package", "node_modules/web.yaml", MANIFESTS],
    ["UTF-8", "web.yaml", Buffer.from(`\uFEFF${MANIFESTS}`, "utf16le")],
  ])("is described with the reason (%s), and the others are patched", async (reason, path, content) => {
    const project = new Project({
      "scenario.yaml": scenario(`  workload:\n    manifests: [${path}]\n`),
      [path]: content,
    });
    const fixes = await project.fix((files) => [...replicas(4), ...nodes(files, 1, 3), ...replicas(3)]);
    expect(fixes.described).toMatchObject([
      {
        object: "Deployment web",
        path: ["spec", "replicas"],
        from: 2,
        to: 3,
        reason: expect.stringContaining(reason),
      },
    ]);
    expect(project.read("scenario.yaml")).toContain("count: 3");
  });

  it("is patched from a directory above if its file is outside the working one", async () => {
    const project = new Project({
      "scenario.yaml": scenario("  workload:\n    manifests: [../web.yaml]\n"),
      "../web.yaml": MANIFESTS,
    });
    const fixes = await project.fix((files) => [...replicas(4), ...nodes(files, 1, 3)]);
    expect([fixes.directory, fixes.described]).toEqual(["../", []]);
  });

  it("is described if the file has changed during the search", async () => {
    const project = new Project({ "scenario.yaml": scenario(), "web.yaml": MANIFESTS });
    const fixes = await project.fix(() => {
      project.write("web.yaml", MANIFESTS.replace("replicas: 2", "replicas: 7"));
      return replicas(3);
    });
    expect(fixes).toMatchObject({ patch: "", described: [{ file: "web.yaml", line: 6 }] });
  });
});
