import { existsSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { componentYaml } from "../../../src/kube/read/kustomize-component.ts";
import { isOnPath } from "../../real-api-server.ts";
import {
  chart,
  chartFiles,
  deployment,
  type Files,
  rendererIn,
  repository,
  serve,
  summary,
} from "./support.ts";

const BASE = {
  "base/kustomization.yaml": "resources: [all.yaml]",
  "base/all.yaml": `${deployment("web")}---\n${deployment("web-admin")}`,
};
const PROD = { kind: "kustomization", folder: "prod" } as const;

function overlay(fields: object, more: Files = {}): string {
  const kustomization = JSON.stringify({ resources: ["../base"], ...fields });
  return repository({ ...BASE, "prod/kustomization.yaml": kustomization, ...more });
}

function builtin(kind: string, fields: object): string {
  return JSON.stringify({ apiVersion: "builtin", kind, metadata: { name: "a" }, ...fields });
}

describe.skipIf(!isOnPath("kustomize") && !isOnPath("kubectl"))("building a kustomization", () => {
  it("applies components, files elsewhere and a deployer's fields, and maps objects to their lines", async () => {
    const root = overlay(
      { namePrefix: "p-", components: ["../results/check/fixes/patches"], transformers: ["../shared.yaml"] },
      {
        "results/check/fixes/patches/kustomization.yaml": componentYaml([], [{ path: "web.yaml" }]),
        "results/check/fixes/patches/web.yaml": deployment("web", "2"),
        "shared.yaml": builtin("PatchTransformer", { path: "../admin.yaml" }),
        "admin.yaml": deployment("web-admin", "3"),
      },
    );
    const rendered = await rendererIn(root)({ ...PROD, overrides: { fields: { namespace: "shop" } } });
    expect(summary(rendered)).toEqual([
      "shop/p-web 2 base/all.yaml:6",
      "shop/p-web-admin 3 base/all.yaml:13",
    ]);
    expect(rendered.documents[0]?.data).not.toHaveProperty("metadata.annotations");
  });

  it.skipIf(!isOnPath("helm"))("renders helmCharts and the patches of a post-renderer", async () => {
    const replicas = [{ name: "db", count: 4 }];
    const helmCharts = [{ name: "db", valuesInline: { replicas: 3 } }];
    const render = rendererIn(overlay({ resources: [], helmCharts }, chartFiles("prod/charts/db", "db")));
    expect(summary(await render(PROD))).toEqual(["/db 3 prod/charts/db/templates/app.yaml:6"]);
    expect(summary(await render(chart("prod/charts/db", { overrides: [{ fields: { replicas } }] })))).toEqual(
      ["shop/db 4 prod/charts/db/templates/app.yaml:6"],
    );
  });

  it.skipIf(!isOnPath("helm"))(
    "gives helmCharts the namespace of the overlay that includes them",
    async () => {
      const files = {
        ...chartFiles("base/charts/db", "db"),
        "base/charts/db/templates/app.yaml": deployment("db-{{ .Release.Namespace }}"),
        "base/kustomization.yaml": "helmCharts: [{name: db}]",
      };
      expect(summary(await rendererIn(overlay({ namespace: "shop" }, files))(PROD))).toEqual([
        "shop/db-shop 1 base/charts/db/templates/app.yaml:6",
      ]);
    },
  );

  it("builds an overlay that merges into a Secret whose file is not committed", async () => {
    const root = overlay(
      { secretGenerator: [{ name: "s", behavior: "merge", literals: ["a=b"] }] },
      { "base/kustomization.yaml": "resources: [all.yaml]\nsecretGenerator: [{name: s, envs: [.env]}]" },
    );
    const rendered = await rendererIn(root)(PROD);
    expect(summary(rendered)).toEqual(["/web 1 base/all.yaml:6", "/web-admin 1 base/all.yaml:13"]);
    expect(rendered.gaps).toMatchObject([{ message: expect.stringContaining("base/.env") }]);
  });

  it("runs no exec plugin", async () => {
    const annotations = { "config.kubernetes.io/function": "exec: {path: ./plugin.sh}" };
    const files = {
      "prod/plugin.yaml": JSON.stringify({
        apiVersion: "example.com/v1",
        kind: "Exec",
        metadata: { name: "a", annotations },
      }),
      "prod/plugin.sh": '#!/bin/sh\n: > "$0.ran"\n',
    };
    const root = overlay({ generators: ["plugin.yaml"], validators: ["plugin.yaml"] }, files);
    const rendered = await rendererIn(root)(PROD);
    expect(rendered.documents).toHaveLength(2);
    expect(rendered.gaps).toMatchObject([{ message: expect.stringContaining("plugins are never run") }]);
    expect(existsSync(join(root, "prod/plugin.sh.ran"))).toBe(false);
    const { failure } = await rendererIn(overlay({ transformers: ["plugin.yaml"] }, files))(PROD);
    expect(failure).toContain("plugin Exec");
    expect(failure).toMatchSnapshot();
  });

  /** Each takes a path or a URL. */
  const references = (path: string): object[] => [
    { resources: ["../base", path] },
    { Bases: [path] },
    { components: [path] },
    { crds: [path] },
    { configurations: [path] },
    { openapi: { path } },
    { patches: [{ PATH: path }] },
    { patchesStrategicMerge: [path] },
    { patchesJson6902: [{ path, target: { name: "web" } }] },
    { replacements: [{ path }] },
    { configMapGenerator: [{ name: "a", files: [`key=${path}`] }] },
    { secretGenerator: [{ name: "a", envs: [path] }] },
    { generators: [path] },
    { generators: [builtin("SecretGenerator", { files: [path] })] },
    { transformers: [builtin("PatchTransformer", { path })] },
    { transformers: [builtin("PatchStrategicMergeTransformer", { paths: [path] })] },
    { transformers: [builtin("ValueAddTransformer", { targetFilePath: path })] },
  ];

  it("downloads nothing, whichever field has the URL", async () => {
    const { url, requests } = await serve({ "a/b.yaml": deployment("remote") });
    for (const fields of references(`${url}/a/b.yaml`)) {
      const { failure, gaps } = await rendererIn(overlay(fields), { fetch: true })(PROD);
      expect(failure ?? gaps[0]?.message, JSON.stringify(fields)).toMatch(/never (downloaded|run)/);
    }
    const merged = builtin("PatchTransformer", { "<<": { path: `${url}/a/b.yaml` } });
    expect((await rendererIn(overlay({ transformers: [merged] }))(PROD)).failure).toBeDefined();
    expect(requests).toEqual([]);
  });

  it("reads nothing outside the repository, whichever field has the path", async () => {
    const root = overlay({}, { "../outside.yaml": deployment("outside"), ".git/config": "token" });
    symlinkSync("../../outside.yaml", join(root, "prod/link.yaml"));
    const render = rendererIn(root);
    const paths = ["link.yaml", "../.git/config", join(root, "../outside.yaml")];
    for (const fields of [
      ...references("../../outside.yaml"),
      ...paths.map((path) => ({ resources: [path] })),
    ]) {
      const { failure, gaps } = await render(
        PROD,
        new Map([["prod/kustomization.yaml", JSON.stringify(fields)]]),
      );
      expect(failure ?? gaps[0]?.message, JSON.stringify(fields)).toMatch(
        /outside the repository|relative path|never run/,
      );
    }
  });

  it("explains a failure with the repository's paths, and without the values", async () => {
    const failureOf = async (fields: object, files?: Files) =>
      (await rendererIn(overlay(fields, files))(PROD)).failure;
    const nameless = await failureOf(
      { resources: ["a.yaml"] },
      { "prod/a.yaml": "kind: Secret\nstringData: {a: hunter2}" },
    );
    const literal = await failureOf({ secretGenerator: [{ name: "a", literals: ["b=hunter2", "hunter2"] }] });
    const patch = await failureOf({ patches: [{ patch: 'a: "hunter2"' }] });
    expect(nameless).toContain("prod/a.yaml");
    for (const failure of [nameless, literal, patch])
      expect(failure).toMatch(/^kustomize failed (?!.*(hunter2|staged|seatrial-))/);
  });
});
