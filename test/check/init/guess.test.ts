import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { valueAt } from "../../../src/base/units/plain-data.ts";
import { withNeededPlaceholders } from "../../../src/repository/listed-placeholders.ts";
import type { Render } from "../../../src/repository/types.ts";
import { configText } from "../../report/check/results.ts";
import { app, chart, opened } from "../repository/in-memory.ts";
import { ARGO, argo, folder, guessed, judged, OVERLAYS } from "./repositories.ts";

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
    expect(warnings).toEqual([expect.stringMatching(/^seatrial.yaml:4: warning: .*\bhost\b/)]);
    expect(warnings).toMatchSnapshot();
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
    const lines = text.trimEnd().split("\n").slice(-4);
    expect(lines.map((line) => line.replace(/(?<=\}) +#.*/, ""))).toEqual([
      "    - { of: service/shop/db, level: critical }",
      "    - { of: service/shop/grafana, level: auxiliary }",
      "    - { of: service/shop/web, level: critical }",
      "    # - { of: service/shop/wiki, level: auxiliary }",
    ]);
    expect(lines).toMatchSnapshot();
  });
});
