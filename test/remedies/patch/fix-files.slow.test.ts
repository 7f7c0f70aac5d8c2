import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { unrecordedResults } from "../../../src/experiments/results/unrecorded-results.ts";
import { manifestKey } from "../../../src/remedies/manifests/edits.ts";
import { fixFiles } from "../../../src/remedies/patch/fix-files.ts";
import { budgetBeside, changedLines, deployment, Project, scenario, service, set, WEB } from "./project.ts";

const PASSWORD = "hunter2";
const CONTAINER = ["spec", "template", "spec", "containers", 0];
const replicas = () => [set(WEB, ["spec", "replicas"], 3)];

function results(project: Project): string {
  const names = ["fixed.yaml", "fixes.patch"].map((name) => `results/x/${name}`);
  return names.flatMap((name) => (existsSync(join(project.folder, name)) ? project.read(name) : [])).join("");
}

describe("a credential", () => {
  it.each([
    ["a variable", `env: [{name: DB, value: ${PASSWORD}}]\n`],
    ["an argument", `args: [-a, ${PASSWORD}]\n`],
    ["a comment", `# password: ${PASSWORD}\nimagePullPolicy: Always\n`],
    ["an argument that is commented out", `# args: [--password, ${PASSWORD}]\nimagePullPolicy: Always\n`],
  ])("in %s is not part of the context", async (_, lines) => {
    const secret = `apiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData: {name: ${PASSWORD}}\n`;
    const project = new Project({
      "scenario.yaml": scenario(),
      "web.yaml": `${deployment("web", lines)}---\n${secret}`,
    });
    const fixes = await project.fix(() => [
      set(WEB, [...CONTAINER, "resources", "limits"], { memory: "2Gi" }),
    ]);
    expect(fixes).toMatchObject({ described: [], lacksContext: true });
    expect(results(project)).not.toContain(PASSWORD);
  });

  it("in the last line of a file without a final line break is not rewritten", async () => {
    const text = deployment("web", `# args: [--password, ${PASSWORD}]`);
    const project = new Project({ "scenario.yaml": scenario(), "web.yaml": text });
    expect((await project.fix(() => [budgetBeside(WEB)])).described).toEqual([]);
    expect(project.read("web.yaml")).toContain(`${text}\n---\n`);
    expect(results(project)).not.toContain(PASSWORD);
  });

  it("on the edited line keeps the edit out of the patch", async () => {
    const env = `env: [{name: MODE, value: slow}, {name: DB, value: ${PASSWORD}}]\n`;
    const project = new Project({ "scenario.yaml": scenario(), "web.yaml": deployment("web", env) });
    const fixes = await project.fix(() => [
      ...replicas(),
      set(WEB, [...CONTAINER, "env", 0, "value"], "fast"),
    ]);
    expect(fixes.described).toMatchObject([{ from: "slow", to: "fast" }]);
    expect(changedLines(fixes)).toHaveLength(2);
    expect(results(project)).not.toContain(PASSWORD);
  });

  describe("beside the edited setting of a store", () => {
    const settings = (mode: boolean) =>
      `bootstrap:\n  dcs:\n    synchronous_mode: ${mode}\npostgresql:\n  authentication: {superuser: {password: ${PASSWORD}}}\n`;
    const store = deployment("pg", "envFrom: [{configMapRef: {name: pg}}]\nports: [{containerPort: 5432}]\n")
      .replace("Deployment", "StatefulSet")
      .replace("registry.example/pg:1", "ghcr.io/zalando/spilo-17:4.0-p2");
    const fixWith = async (value: string) => {
      const project = new Project({
        "scenario.yaml": scenario("  applications: {detect: true}\n  workload:\n    manifests: [pg.yaml]\n"),
        "pg.yaml": `${store}---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: pg}\ndata:\n  SPILO_CONFIGURATION: ${value}\n`,
      });
      const edit = set(
        manifestKey("", "ConfigMap", "", "pg"),
        ["data", "SPILO_CONFIGURATION"],
        settings(true),
      );
      const fixes = await project.fix(() => [edit]);
      expect(results(project) + JSON.stringify(fixes)).not.toContain(PASSWORD);
      expect(project.read("results/x/fixed.yaml")).toMatch(/mode: s/i);
      return fixes;
    };

    it("stays out of a patch for the setting's own line", async () => {
      const fixes = await fixWith(`|\n${settings(false).trimEnd().replaceAll(/^/gm, "    ")}`);
      expect(changedLines(fixes)).toEqual([
        "-        synchronous_mode: false",
        "+        synchronous_mode: true",
      ]);
    });

    it("stays out of the description if it is on the same line", async () => {
      expect((await fixWith(JSON.stringify(settings(false)))).described).toMatchObject([
        { from: "***", to: "***" },
      ]);
    });
  });
});

describe("fixed.yaml", () => {
  it("has its own name, and refers to the manifests before the first edited file", async () => {
    const project = new Project({
      "scenario.yaml": scenario("  workload:\n    manifests: [api.yaml, web.yaml, services]\n"),
      "api.yaml": deployment("api"),
      "web.yaml": deployment("web"),
      "services/web.yaml": service("web"),
    });
    await project.fix(replicas);
    const { metadata, spec } = (await project.open("results/x/fixed.yaml")).opened.parsed.scenario;
    expect(metadata.name).toBe("shop-fixed");
    expect(spec.workload?.manifests).toEqual(["../../api.yaml"]);
  });

  describe("with a fact that a reduced copy would lack", () => {
    const caller = deployment("api", "envFrom: [{configMapRef: {name: api}}]\n");
    const settings =
      "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: api}\ndata: {WEB_URL: 'http://web'}\n";
    const fixWith = async (files: Readonly<Record<string, string>>) => {
      const workload =
        "  workload:\n    manifests: [app]\n    traffic: [{service: default/api, from: {eu: 1/s}}]\n";
      const project = new Project({ "scenario.yaml": scenario(workload), ...files });
      const fixes = fixFiles((await project.open()).with(replicas()));
      project.writeResults(fixes);
      return { ...fixes, text: project.read("results/x/fixed.yaml") };
    };
    const [web, api] = [`${deployment("web")}---\n${service("web")}`, `${caller}---\n${service("api")}`];

    it("refers to a later file that has it", async () => {
      const { isExact, text } = await fixWith({
        "app/0.yaml": api,
        "app/1.yaml": web,
        "app/2.yaml": settings,
      });
      expect(isExact).toBe(true);
      expect(text).toContain("../../app/2.yaml");
    });

    it("says so if the edited file has it", async () => {
      const { isExact, text } = await fixWith({ "app/0.yaml": api, "app/1.yaml": `${web}---\n${settings}` });
      expect(isExact).toBe(false);
      expect(text).toContain("its result can differ");
    });
  });
});

describe("the results folder", () => {
  const newProject = () => new Project({ "scenario.yaml": scenario(), "web.yaml": deployment("web") });

  it("loses the files of an earlier result", async () => {
    const project = newProject();
    await project.fix(replicas);
    project.writeResults(undefined);
    expect(results(project)).toBe("");
  });

  it("keeps a file of the user with the same name", async () => {
    const project = newProject();
    project.write("results/x/fixes.patch", "mine");
    await expect(project.fix(replicas)).rejects.toThrow(BadInput);
    project.writeResults(undefined);
    expect(results(project)).toBe("mine");
  });

  it("recognises the files without its record", async () => {
    const project = newProject();
    await project.fix(replicas);
    project.write(
      "results/x/manifest.json",
      JSON.stringify({ seatrial: "0.9.0", files: ["fixed.yaml", "fixes.patch"] }),
    );
    const found = () => unrecordedResults(join(project.folder, "results/x"), () => "foreign");
    expect(found()).toEqual(["manifest.json", "fixed.yaml", "fixes.patch"]);
    project.write("results/x/fixed.yaml", scenario());
    expect(found()).toEqual(["manifest.json", "fixes.patch"]);
  });
});
