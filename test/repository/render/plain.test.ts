import { describe, expect, it } from "vitest";
import { loadManifests } from "../../../src/kube/read/manifests.ts";
import { formatProblem, Problems } from "../../../src/kube/read/problems.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { plainRenderer } from "../../../src/repository/render/plain.ts";
import { memorySource } from "../../kube/helpers.ts";
import { edited, messages } from "../../scenario/support.ts";
import { chart, deployment, summary } from "./support.ts";

const BASE = {
  "base/kustomization.yaml": "resources:\n- a.yaml\n# - off.yaml\n",
  "base/a.yaml": deployment("a"),
  "base/off.yaml": deployment("off"),
};

function build(overlay: string, more: Record<string, string> = {}) {
  const from = memorySource({ ...BASE, "prod/kustomization.yaml": overlay, ...more });
  return plainRenderer(from)({ kind: "kustomization", folder: "prod" });
}

describe("rendering without a program", () => {
  it("follows the resources of a kustomization exactly, and applies its namespace", async () => {
    const rendered = await build("namespace: shop\nresources: [../base/]");
    expect(summary(rendered)).toEqual(["shop/a 1 base/a.yaml:6"]);
    expect([...rendered.files]).toEqual([
      "prod/kustomization.yaml",
      "base/kustomization.yaml",
      "base/a.yaml",
    ]);
  });

  it("names the missing program for a chart and for a kustomization that changes objects", async () => {
    expect((await build("resources: [../base]\nreplicas: [{name: a, count: 2}]")).failure).toMatch(
      /^prod\/kustomization.yaml has replicas, so it needs kustomize or kubectl/,
    );
    expect((await plainRenderer(memorySource({}))(chart("web"))).failure).toMatch(/needs helm/);
  });

  it("says that it leaves out a prefix of all names, and fails if only some names get it", async () => {
    expect((await build("resources: [../base]\nnamePrefix: x-")).gaps).toMatchObject([
      { message: expect.stringContaining("without namePrefix"), affectsVerdict: false },
    ]);
    const inner = { "prod/x/kustomization.yaml": "resources: [../../base]\nnamePrefix: x-" };
    expect((await build("resources: [../base, x]", inner)).failure).toMatch(/has namePrefix/);
  });

  it("counts the labels that it leaves out as a gap if a Service gets its selector from them", async () => {
    const overlay = "resources: [../base, s.yaml]\ncommonLabels: {app: a}";
    const gapsWith = async (spec: string) =>
      (await build(overlay, { "prod/s.yaml": `kind: Service\nspec: ${spec}` })).gaps;
    expect(await gapsWith("{}")).toMatchObject([{ affectsVerdict: true }]);
    expect(await gapsWith("{selector: {tier: web}}")).toMatchObject([{ affectsVerdict: false }]);
  });

  it("leaves out an object that is marked as local configuration", async () => {
    const marked = (value: string): string =>
      deployment(`is-${value}\n  annotations: {config.kubernetes.io/local-config: "${value}"}`);
    const files = { "prod/a.yaml": `${marked("true")}---\n${marked("false")}` };
    expect(summary(await build("resources: [a.yaml]", files))).toEqual(["/is-false 1 prod/a.yaml:15"]);
  });

  it("says that a file which cannot be read may be a link", async () => {
    const { gaps } = await plainRenderer(memorySource({}))({ kind: "manifests", files: ["a.yaml"] });
    expect(gaps).toMatchObject([{ message: expect.stringContaining("link") }]);
    expect(gaps[0]?.message).toMatchSnapshot();
  });

  it("names a file with a syntax error and a remote base, and reads the rest", async () => {
    const overlay = "resources: [../base, bad.yaml, 'https://me:token@git.invalid/a/b?ref=v1']";
    const rendered = await build(overlay, { "prod/bad.yaml": "kind: Pod\n\tmetadata: {}\n" });
    expect(summary(rendered)).toEqual(["/a 1 base/a.yaml:6"]);
    expect(rendered.gaps).toMatchObject([
      { subject: "https://git.invalid/a/b?ref=v1" },
      { file: "prod/bad.yaml", line: 2 },
    ]);
  });

  it("fails on a cycle and on a missing resource", async () => {
    expect((await build("resources: [.]")).failure).toMatch(/includes itself/);
    expect((await build("resources: [b.yaml]")).failure).toMatch(/^prod\/b.yaml, which .* is missing/);
  });

  it("builds a folder without a kustomization from its manifests and kustomizations, with the edits", async () => {
    const render = plainRenderer(memorySource({ ...BASE, "values.yaml": "replicas: 2" }));
    const rendered = await render(
      { kind: "kustomization", folder: "." },
      new Map([["b.yaml", deployment("b")]]),
    );
    expect(summary(rendered)).toEqual(["/a 1 base/a.yaml:6", "/b 1 b.yaml:6"]);
  });
});

describe("a folder with a kustomization, in a command that does not render", () => {
  const namespace = (name: string): string => `apiVersion: v1\nkind: Namespace\nmetadata: {name: ${name}}\n`;
  const files = {
    ...BASE,
    "base/a.yaml": namespace("a"),
    "base/off.yaml": namespace("b"),
    "prod/kustomization.yaml": "resources: [../base, c.yaml]",
    "prod/c.yaml": namespace("c"),
  };
  const load = (...paths: string[]): string[] => {
    const problems = new Problems();
    const names = loadManifests(paths, memorySource(files), problems, { products: KNOWN_PRODUCTS }).map(
      ({ metadata }) => metadata.name,
    );
    return [...names, ...problems.list().map(formatProblem)];
  };

  it("is read without a file that is commented out, unless the file is named", () => {
    expect(load("")).toEqual(["a", "c", expect.stringMatching(/^base\/off.yaml: warning: skipped: no kust/)]);
    expect(load("base", "base/off.yaml")).toEqual(["a", "b"]);
  });

  it("is still read completely by a scenario, with a warning", () => {
    expect(messages(edited("manifests: [web.yaml]", "manifests: [web.yaml, base]", files))).toEqual([
      expect.stringMatching(/warning: .*base\/off.yaml is simulated although no kustomization lists it/),
    ]);
  });

  it("gets a warning about the resources that are outside the paths", () => {
    expect(load("prod")).toEqual([
      "c",
      expect.stringMatching(/^prod: warning: .* without \.\.\/base: render/),
    ]);
  });
});
