import { execFileSync } from "node:child_process";
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { fail } from "../../../src/base/assert.ts";
import { ChartStage } from "../../../src/repository/render/chart-stage.ts";
import { partly } from "../../hand-made.ts";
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

function packaged(files: Files = {}): Uint8Array {
  const cwd = repository({ ...chartFiles("db", "db"), ...files });
  execFileSync("helm", ["package", "db"], { cwd, stdio: "ignore" });
  return readFileSync(join(cwd, "db-1.2.3.tgz"));
}

function withKey(kind: string, value: string): string {
  return `apiVersion: v1\nkind: ${kind}\nmetadata: {name: own}\ndata:\n  key: ${value}\n`;
}

describe("a template with a Secret", () => {
  it.each([
    ['{{ .Values.password | b64enc }}\n---\n{{ include "api" . }}', false],
    ['{{ .Values.password | b64enc }}\n{{ include "api" . }}', false],
    ["{{ .Values.password | b64enc }}\n{{- if .Values.more }}\n  more: a\n{{- end }}", true],
    ['{{ .Values.password | b64enc }}\n{{- include "api" . | nindent 0 }}', false],
    ['{{ .Values.password | b64enc }}\n  {{ include "api" . }}', false],
    ['{{ .Values.password | b64enc }}\n--- {{ include "api" . }}', false],
    ['{{ .Values.password | b64enc }}\n{{- $_ := set .Values "size" 1 }}', false],
    ["{{ .Values.password | b64enc }}\n{{- if gt .Values.replicas 1 }}\n  more: a\n{{- end }}", false],
    [
      "{{ .Values.password | b64enc }}\n  {{ $.Release.Name }}-key: a\n  {{- toYaml .Values.more | nindent 2 }}",
      true,
    ],
    ['|-\n    {{ required "set it" .Values.password }}', true],
    ['{{ .Values.password | b64enc }}\n{{- $all := include "api" . }}\n  {{ $all }}', false],
    ['|-\n    {{ required "set it" .Values.password }}\n  {{- printf "%s" .Values.extra }}', false],
  ])("that has %s can be left out: %s", async (value, isRemoved) => {
    const texts = { "Chart.yaml": "name: web", "templates/own.yaml": withKey("Secret", value) };
    const files = Object.entries(texts).map(
      ([origin, text]) => [origin, { origin, bytes: Buffer.from(text) }] as const,
    );
    const stage = new ChartStage(partly({}), () => fail("the chart has no dependency"));
    await stage.add(new Map(files), "chart");
    expect(stage.removeSecrets("web/templates/own.yaml")).toBe(isRemoved);
  });
});

describe.skipIf(!isOnPath("helm"))("rendering a chart", () => {
  it.each([
    ["Secret", '{{ required "set it" .Values.password }}', true],
    ["Secret", "{{ .Values.password | b64enc }}", true],
    ["ConfigMap", "{{ .Values.password | b64enc }}", false],
  ])("does without a %s that has %s, and no such value: %s", async (kind, value, isRendered) => {
    const root = repository({ ...chartFiles("web", "web"), "web/templates/own.yaml": withKey(kind, value) });
    const { documents, gaps } = await rendererIn(root)(chart("web"));
    expect(documents).toHaveLength(isRendered ? 1 : 0);
    expect(gaps).toMatchObject(
      isRendered ? [{ subject: "web/templates/own.yaml", affectsVerdict: false }] : [],
    );
  });

  it("skips Bitnami's check of the images, but no other check in the notes", async () => {
    const documentsWith = async (advice: string) => {
      const notes = `{{ if not ((.Values.global).security).allowInsecureImages }}{{ fail "${advice}" }}{{ end }}`;
      const root = repository({ ...chartFiles("web", "web"), "web/templates/NOTES.txt": notes });
      return (await rendererIn(root)(chart("web"))).documents;
    };
    expect(await documentsWith("set global.security.allowInsecureImages")).toHaveLength(1);
    expect(await documentsWith("set a password")).toHaveLength(0);
  });

  it("applies values in Helm's order, and maps local dependencies to their templates", async () => {
    const dependency = (name: string, more = {}) => ({
      name,
      version: "1.x",
      repository: `file://../${name}`,
      ...more,
    });
    const root = repository({
      ...chartFiles("web", "web", [dependency("api", { alias: "backend" })]),
      ...chartFiles("api", "api", [dependency("db")]),
      ...chartFiles("db", "db"),
      "prod.yaml": "replicas: 2\nbackend: {replicas: 2, db: {replicas: 2}}",
    });
    const values = [
      { type: "set", assignment: "replicas=5" },
      { type: "file", file: "prod.yaml" },
      { type: "inline", data: { backend: { replicas: 3 } } },
    ] as const;
    const edited = new Map([["prod.yaml", "replicas: 2\nbackend: {replicas: 2, db: {replicas: 4}}"]]);
    expect(summary(await rendererIn(root)(chart("web", { values }), edited))).toEqual([
      "shop/backend 3 api/templates/app.yaml:6",
      "shop/db 4 db/templates/app.yaml:6",
      "shop/web 5 web/templates/app.yaml:6",
    ]);
  });

  it("names a local dependency that has changed since it was packaged into charts/", async () => {
    const render = rendererIn(
      repository({
        ...chartFiles("web", "web", [{ name: "db", version: "1.2.3", repository: "file://../db" }]),
        ...chartFiles("db", "db"),
        "web/charts/db-1.2.3.tgz": packaged(),
      }),
    );
    expect((await render(chart("web"))).gaps).toEqual([]);
    for (const file of ["db/values.yaml", "db/templates/new.yaml"])
      expect((await render(chart("web"), new Map([[file, "replicas: 3"]]))).gaps, file).toMatchObject([
        { subject: "db", message: expect.stringContaining("web/charts/db-1.2.3.tgz"), affectsVerdict: true },
      ]);
  });

  it("tells the chart the simulated version and the built-in kinds", async () => {
    const condition = '{{ if .Capabilities.APIVersions.Has "policy/v1/PodDisruptionBudget" }}';
    const template = `${condition}\n${deployment("a", "{{ .Capabilities.KubeVersion.Minor }}")}{{ end }}`;
    const root = repository({ ...chartFiles("web", "web"), "web/templates/app.yaml": template });
    const rendered = await rendererIn(root, { kubernetesVersion: "1.35" })(chart("web"));
    expect(summary(rendered)).toEqual(["shop/a 35 web/templates/app.yaml:7"]);
    const newer = new Map([
      ["web/Chart.yaml", "{apiVersion: v2, name: web, version: 1.0.0, kubeVersion: '>=1.35'}"],
    ]);
    const { failure } = await rendererIn(root, { kubernetesVersion: "1.34" })(chart("web"), newer);
    expect(failure).toContain("set kubernetesVersion");
  });

  it("downloads a dependency only if asked to, and otherwise names it unless it is disabled", async () => {
    const entries = { db: [{ name: "db", version: "1.2.3", urls: ["db.tgz"] }] };
    const long = `db/templates/${"x".repeat(110)}.yaml`;
    const { url, requests } = await serve({
      "index.yaml": JSON.stringify({ apiVersion: "v1", entries }),
      "db.tgz": packaged({ [long]: deployment("long") }),
    });
    const db = { name: "db", version: "^1.2.0", repository: url };
    const root = repository({
      ...chartFiles("web", "web", [{ ...db, alias: "store", condition: "store.enabled" }]),
    });
    const offline = rendererIn(root);
    const rendered = await offline(chart("web"));
    expect(summary(rendered)).toEqual(["shop/web 1 web/templates/app.yaml:6"]);
    expect(rendered.gaps).toMatchObject([
      { subject: "web/charts/db", message: expect.stringContaining("--fetch") },
    ]);
    const disabled = chart("web", { values: [{ type: "set", assignment: "store.enabled=false" }] });
    expect((await offline(disabled)).gaps).toEqual([]);
    expect((await offline(chart(db))).failure).toContain("--fetch");
    expect(requests).toEqual([]);

    const online = rendererIn(root, { fetch: true });
    expect(summary(await online(chart("web")))).toContain(`shop/store 1 ${url}/db/templates/app.yaml:6`);
    expect(summary(await online(chart(db)))).toContain(`shop/long 1 ${url}/${long}:6`);
    expect(requests).toEqual(["/index.yaml", "/db.tgz"]);
    expect((await online(chart({ ...db, name: "other" }))).failure).toMatch(
      /could not download it \(.*not found/,
    );
  });

  it("follows no reference of a schema, even in an archive, but applies a schema without one", async () => {
    const { url, requests } = await serve({ "s.json": "false" });
    const root = repository({
      ...chartFiles("web", "web"),
      "web/values.schema.json": JSON.stringify({
        $id: `${url}/id`,
        properties: { replicas: { $ref: "#/definitions/n" } },
        definitions: { n: { maximum: 3 } },
      }),
      "web/charts/db-1.2.3.tgz": packaged({
        "db/values.schema.json": JSON.stringify({ $ref: `${url}/s.json` }),
      }),
    });
    const render = rendererIn(root);
    expect((await render(chart("web"))).documents).toHaveLength(2);
    const tooMany = chart("web", { values: [{ type: "set", assignment: "replicas=4" }] });
    expect((await render(tooMany)).failure).toMatch(/schema/);
    expect(requests).toEqual([]);
  });

  it("reads nothing outside the repository, and takes no name for a flag or a URL", async () => {
    const { url, requests } = await serve({ "v.yaml": "replicas: 2" });
    const root = repository({
      ...chartFiles("web", "web", [{ name: "db", version: "1.2.3", repository: "file://../../db" }]),
      ...chartFiles("../db", "db"),
      "../outside.yaml": deployment("outside"),
    });
    symlinkSync("../../../outside.yaml", join(root, "web/templates/link.yaml"));
    const render = rendererIn(root);
    const rendered = await render(chart("web"));
    expect(summary(rendered)).toEqual(["shop/web 1 web/templates/app.yaml:6"]);
    expect(rendered.gaps.map(({ subject }) => subject)).toEqual(["web/templates/link.yaml", "web/charts/db"]);
    for (const file of ["../outside.yaml", "web/templates/link.yaml", `${url}/v.yaml`]) {
      const { failure } = await render(chart("web", { values: [{ type: "file", file }] }));
      expect(failure).toContain("outside the repository");
    }
    expect((await render(chart("../db"))).failure).toContain("outside the repository");
    expect((await render(chart("web", { release: "--help" }))).failure).toMatch(/release name/);
    expect(requests).toEqual([]);
  });

  it("explains a failure with the template's path, and without the values", async () => {
    const root = repository({
      ...chartFiles("charts/a", "web"),
      "charts/a/templates/app.yaml": '{{ fail (printf "%s is too short" .Values.db.password) }}',
    });
    const values = [{ type: "inline", data: { db: { password: "hunter" } } }] as const;
    const { failure, files } = await rendererIn(root)(chart("charts/a", { values }));
    expect(failure).toMatch(/^helm failed \(.*charts\/a\/templates\/app.yaml:1:3\): … is too short\); /);
    expect(files).toContain("charts/a/values.yaml");
  });
});
