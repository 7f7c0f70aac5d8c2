import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { present } from "../../../src/base/assert.js";
import { valueAt } from "../../../src/base/units/plain-data.js";
import { guessSettings } from "../../../src/check/init/guess.js";
import { settingsText } from "../../../src/check/init/text.js";
import { withNeededPlaceholders } from "../../../src/check/repository/listed-placeholders.js";
import type { Render } from "../../../src/check/repository/types.js";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.js";
import { configText } from "../../report/check/results.js";
import { app, chart, type Files, object, opened } from "../repository/in-memory.js";

const folder = (path: string, text = app(path.replaceAll("/", "-"))): Files => ({
  [`${path}/kustomization.yaml`]: "resources: [app.yaml]\n",
  [`${path}/app.yaml`]: text,
});
const argo = (path: string, cluster?: string): string =>
  object("argoproj.io/v1alpha1", "Application", `${path.replaceAll("/", "-")}-${cluster}`, {
    spec: { source: { path }, destination: { name: cluster } },
  });

const OVERLAYS = { ...folder("envs/dev"), ...folder("envs/helsinki"), ...folder("examples/a") };
const ARGO = {
  ...folder("envs/dev"),
  ...folder("envs/prod"),
  "apps.yaml": argo("envs/dev") + argo("envs/prod"),
};

async function guessed(files: Files) {
  const from = withTexts(
    NO_FILES,
    "",
    Object.entries(files).map(([path, text]) => ({ path, text })),
  );
  const text = settingsText(
    await guessSettings([], from, { name: "repo", file: "seatrial.yaml", warn: () => {} }),
  );
  return { text, spec: parse(text).spec, files: { ...files, "seatrial.yaml": text } };
}

/** The files that decide the verdict, and what keeps it from being PASS. */
async function judged(files: Files, paths?: string[]) {
  const inputs = (await opened(files, {}, paths)).environments.flatMap((one) =>
    one.isProduction ? one.input : [],
  );
  const gaps = inputs.flatMap(({ unread = [] }) => unread.filter(({ affectsVerdict }) => affectsVerdict));
  return {
    files: [...new Set(inputs.flatMap(({ documents }) => documents.map(({ file }) => file)))].sort(),
    gaps: [...new Set(gaps.map(({ subject }) => subject))].sort(),
  };
}

describe("check --init", () => {
  it("lists the sources and production, with reasons", async () => {
    const { text, spec } = await guessed({ ...OVERLAYS, "package.json": "{}" });
    expect(spec).toMatchObject({ gate: "intent", production: ["*", "helsinki", "!dev", "!repo/examples"] });
    expect(spec.sources.map(Object.values)).toEqual([
      ["envs/dev", "dev"],
      ["envs/helsinki", "helsinki"],
      ["examples/a", "repo/examples"],
    ]);
    expect(text).toContain('- "helsinki"  # It is unclear');
    expect(text).toContain('- "!dev"  # It is named after development');
  });

  it.each<[string, Files]>([
    ["plain manifests", { "a.yaml": app("a") }],
    ["overlays", OVERLAYS],
    ["only stages", { ...folder("envs/dev"), ...folder("envs/qa") }],
    ["Argo CD", ARGO],
    ["nested manifests", { "k8s/a.yaml": app("a"), "k8s/b.yml": app("b"), "k8s/dev/c.yaml": app("c") }],
    ["a source that is not rendered", { ...OVERLAYS, "helmfile.yaml": "releases: []" }],
    [
      "names that mean something in YAML",
      { ...folder("envs/no", app("a")), ...folder("envs/a: #b", app("a")) },
    ],
  ])("does not change what is judged in %s", async (_, files) => {
    expect(await judged((await guessed(files)).files)).toEqual(await judged(files));
  });

  it("gives no PASS once a source is added that it does not list", async () => {
    const { files } = await guessed(OVERLAYS);
    const added = { ...folder("envs/oslo"), "pdb.json": '{ "apiVersion": "policy/v1" }' };
    expect((await judged({ ...files, ...added })).gaps).toEqual(["envs/oslo", "pdb.json"]);
  });

  it("counts what Argo CD deploys later, also if its name has an excluded stage in it", async () => {
    const { files, spec } = await guessed(ARGO);
    expect(spec.production).toEqual(["*", "prod", "!dev"]);
    const apps = ARGO["apps.yaml"] + argo("dev-portal") + argo("shop", "oslo");
    const later = await judged({ ...files, ...folder("dev-portal"), ...folder("shop"), "apps.yaml": apps });
    expect(later.files).toEqual(["dev-portal/app.yaml", "envs/prod/app.yaml", "shop/app.yaml"]);
  });

  const STARTS: Record<string, Files> = {
    overlays: OVERLAYS,
    "a file for dev": { ...OVERLAYS, "pay/dev.yaml": app("pay", 1, "dev") },
    "Argo CD": ARGO,
    "Argo CD for dev": { ...OVERLAYS, "argo/dev.yaml": argo("envs/dev") },
    manifests: { "envs/dev/a.yaml": app("a"), "envs/prod/a.yaml": app("a", 2) },
  };
  const CHANGES: Record<string, Files> = {
    "an overlay": folder("envs/prod-us"),
    "an Application for production": { ...folder("envs/prod-us"), "argo/us.yaml": argo("envs/prod-us") },
    "an Application without a stage": { ...folder("shop"), "argo/shop.yaml": argo("shop") },
    "a kustomization": { "envs/prod/kustomization.yaml": "resources: [../../extra]", ...folder("extra") },
    "a file for production": { "pay/prod.yaml": app("pay") },
    "a file": { "envs/prod/b.yml": app("b") },
  };

  it.each(
    Object.keys(STARTS).flatMap((start) => Object.keys(CHANGES).map((change) => [start, change] as const)),
  )("hides nothing in a repository with %s that later gets %s", async (start, change) => {
    const expected = await judged({ ...STARTS[start], ...CHANGES[change] });
    const { files, gaps } = await judged({
      ...(await guessed(STARTS[start] ?? {})).files,
      ...CHANGES[change],
    });
    const hidden = expected.files.filter((file) => !files.includes(file));
    expect(gaps.length > 0 ? [] : hidden).toEqual([]);
  });

  it("counts a source that the user adds to the list", async () => {
    const text = `${(await guessed(OVERLAYS)).text}    - kustomization: envs/oslo\n`;
    const { files } = await judged({ ...OVERLAYS, ...folder("envs/oslo"), "seatrial.yaml": text });
    expect(files).toContain("envs/oslo/app.yaml");
  });

  it("judges production in a folder whose deployer is elsewhere", async () => {
    const { files } = await guessed({ ...ARGO, "apps.yaml": argo("envs/prod") });
    expect(await judged(files, ["envs"])).toEqual({ files: ["envs/prod/app.yaml"], gaps: [] });
  });

  it("lets a placeholder give way to a real value", async () => {
    const source = "{ chart: web, set: { store: seatrial-placeholder, host: seatrial-placeholder } }";
    const { environments } = await opened({
      ...chart("web"),
      "seatrial.yaml": configText(`  sources: [${source}]`),
    });
    const needsHost: Render = async (one) => ({
      documents: [],
      files: new Set(),
      gaps: [],
      ...(valueAt(one, ["values", 0, "data", "host"]) === undefined && { failure: "no host" }),
    });
    const warnings: string[] = [];
    const listed = present(environments[0]?.releases[0], "a release").source;
    const completed = await withNeededPlaceholders(listed, needsHost, (line) => warnings.push(line));
    expect(completed).toHaveProperty("values.0.data", { host: "seatrial-placeholder" });
    expect(warnings).toEqual([
      expect.stringContaining("seatrial.yaml:4: warning: a placeholder stands in for host;"),
    ]);
  });

  it("keeps the listed values of a chart if only its folder is checked", async () => {
    const sources = "[{ chart: deploy/web, values: [big.yaml] }, { kustomization: other }]";
    const files = {
      ...chart("deploy/web"),
      ...folder("other"),
      "big.yaml": "replicas: 3",
      "deploy/new.yaml": app("new"),
    };
    const settings = { "seatrial.yaml": configText(`  gate: intent\n  sources: ${sources}`) };
    const found = await opened({ ...files, ...settings }, {}, ["deploy"]);
    expect(Object.values(found.sources).flat().sort()).toEqual(["deploy/new.yaml", "deploy/web big.yaml"]);
  });

  it("refuses production that has lost its sources", async () => {
    const { text } = await guessed(OVERLAYS);
    const edited = text.replace(/- kustomization: envs.helsinki\n.*/, "");
    await expect(judged({ ...OVERLAYS, "seatrial.yaml": edited })).rejects.toThrow(/spec.production\[1\]/);
  });

  it("still says that values for production are unused", async () => {
    const { files } = await guessed({
      ...chart("web"),
      "web/values-prod.yaml": "replicas: 2",
      "a.yaml": argo("web"),
    });
    const { environments } = await opened(files);
    expect(environments[0]?.input.unread?.some(({ isOfProduction }) => isOfProduction)).toBe(true);
  });

  it("lets a user check one folder outside production", async () => {
    expect((await judged((await guessed(OVERLAYS)).files, ["envs/dev"])).files).toEqual([
      "envs/dev/app.yaml",
    ]);
  });

  it("gives each Service an importance, and replaces no annotation", async () => {
    const annotated = app("wiki").replace(
      "shop }",
      "shop, annotations: { seatrial.dev/importance: auxiliary } }",
    );
    const web = app("web").replace("spec: { selector", "spec: { type: LoadBalancer, selector");
    const { text } = await guessed({ "a.yaml": [web, app("grafana"), app("db"), annotated].join("---\n") });
    expect(text.trimEnd().split("\n").slice(-4)).toEqual([
      "    - { of: service/shop/db, level: critical }  # Its users are unknown, so it counts as critical.",
      expect.stringContaining("    - { of: service/shop/grafana, level: auxiliary }  # It runs"),
      "    - { of: service/shop/web, level: critical }  # It is exposed outside the cluster.",
      "    # - { of: service/shop/wiki, level: auxiliary }  # An annotation says so.",
    ]);
  });
});
