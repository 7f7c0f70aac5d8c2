import { describe, expect, it } from "vitest";
import type { Mapping } from "../../../src/kube/read/operators/manifest.ts";
import { generatedDocument } from "../../../src/kube/read/yaml-document.ts";
import { findValues } from "../../../src/repository/fixes/chart-probes.ts";
import { parsed } from "../../../src/repository/fixes/data.ts";
import { newDuplicateKeys } from "../../../src/repository/fixes/differences.ts";
import type { Need } from "../../../src/repository/fixes/origins.ts";
import { differencesInOtherRelease } from "../../../src/repository/fixes/other-release.ts";
import type { ChartSource, Render, Rendered } from "../../../src/repository/types.ts";
import { isOnPath } from "../../real-api-server.ts";
import { chart, chartFiles, rendererIn, repository } from "../render/support.ts";

const SOURCE = chart("web", { release: "web", namespace: "default" });

function rendererWith(pod: string, more = "") {
  const template = `apiVersion: apps/v1
kind: Deployment
metadata: {name: "{{ .Release.Name }}"}
spec:
  template:
    metadata: {labels: {app: shop, release: "{{ .Release.Name }}"}}
    spec:
      ${pod.replaceAll("\n", "\n      ")}
${more}`;
  return rendererIn(repository({ ...chartFiles("web", "web"), "web/templates/app.yaml": template }));
}

function withValues(values: object): Map<string, string> {
  return new Map([["web/values.yaml", JSON.stringify(values)]]);
}

describe.skipIf(!isOnPath("helm"))("an edit of a chart", () => {
  it("is blamed only for the duplicate keys that it adds", async () => {
    const render = rendererWith("a: 1\na: 1\n{{ with .Values.b }}b: {{ . }}{{ end }}\nb: 1");
    expect(newDuplicateKeys(await render(SOURCE), await render(SOURCE, withValues({ b: 2 })))).toMatchObject([
      { kind: "Deployment", name: "web", duplicateKey: "spec.template.spec.b" },
    ]);
  });
});

describe("an edit of a value", () => {
  /** Returns the field `a` of the pod from the release's name and the value. An Error fails the render. */
  type Template = (release: string, value: unknown) => unknown;

  const NOTHING: Rendered = { documents: [], files: new Set(), gaps: [] };
  const rendererOf =
    (template: Template): Render =>
    async (source, edited) => {
      const { release } = source as ChartSource;
      const value = JSON.parse(edited?.get("web/values.yaml") ?? "{}").a;
      const a = template(release, value);
      if (a instanceof Error) return { ...NOTHING, failure: a.message };
      const pod = { metadata: { labels: { app: "shop", release } }, spec: { a } };
      const data = { kind: "Deployment", metadata: { name: release }, spec: { template: pod } };
      return { ...NOTHING, documents: [generatedDocument("web/templates/app.yaml", data)] };
    };
  const spread = (matchLabels: object) => [{ labelSelector: { matchLabels } }];
  const copy: Template = (_, value) => value;

  it.each<[string, Template, unknown, string[] | undefined]>([
    ["a selector without the name", copy, spread({ app: "shop" }), []],
    ["a selector with the name", copy, spread({ release: "web" }), ["labelSelector"]],
    ["a name that the template fills in", (release, value) => value && spread({ release }), true, []],
    ["a name that replaces the template's", (release, value) => value ?? release, "web", ["a"]],
    ["a value for one name", (release, value) => (release === "web" ? value : undefined), 2, ["a"]],
    [
      "a failure",
      (release, value) => (value && release !== "web" ? new Error("failed") : undefined),
      2,
      undefined,
    ],
  ])("is compared under another release name: %s", async (_, template, a, fields) => {
    const found = await differencesInOtherRelease(SOURCE, SOURCE, withValues({ a }), rendererOf(template));
    expect(found?.map(({ path }) => path.at(-1))).toEqual(fields);
  });
});

describe.skipIf(!isOnPath("helm"))("the search for a chart's values", () => {
  async function search(render: ReturnType<typeof rendererWith>, values: Mapping, wanted: Partial<Need>) {
    const renderWith = async (data: unknown) => (await render(SOURCE, withValues(data as Mapping))).documents;
    const [document = parsed("{}")[0]] = (await renderWith(values)).filter(
      ({ data }) => (data as Mapping).kind === "Deployment",
    );
    const need = { release: undefined, document, path: [], ...wanted } as Need;
    const found = await findValues({ values, templatesOf: () => "", render: renderWith }, [need]);
    return { assignments: found.assignments.get(need), own: found.ownBudgets.get(need.document) };
  }

  it("keeps the existing items of a list as they are written, and leaves out the template's own", async () => {
    const render = rendererWith(
      'topologySpreadConstraints: {{ tpl (toJson (prepend .Values.spread (dict "own" 1))) . }}',
    );
    const { assignments } = await search(
      render,
      { spread: [{ of: "{{ .Release.Name }}", maxSkew: 2 }] },
      {
        path: ["spec", "template", "spec", "topologySpreadConstraints"],
        value: [{ own: 1 }, { of: "web", maxSkew: 1 }, { maxSkew: 3 }],
      },
    );
    expect(assignments).toEqual([
      { path: ["spread"], value: [{ of: "{{ .Release.Name }}", maxSkew: 1 }, { maxSkew: 3 }] },
    ]);
  });

  const budget = (limit: string): string =>
    `{{ if .Values.pdb.enabled }}\n---\nkind: PodDisruptionBudget\nspec: {${limit}, selector: {matchLabels: {app: shop}}}\n{{ end }}`;
  const enable = { path: ["pdb", "enabled"], value: true };
  it.each([
    ["minAvailable: {{ .Values.pdb.minAvailable }}", [{ path: ["pdb", "minAvailable"], value: 1 }, enable]],
    ["minAvailable: 1", [enable]],
    ["minAvailable: 50%", undefined],
  ])("finds the chart's own budget with %s", async (limit, expected) => {
    const value = { kind: "PodDisruptionBudget", spec: { minAvailable: 1 } };
    const values = { pdb: { enabled: false, minAvailable: 5 } };
    const { assignments, own } = await search(rendererWith("", budget(limit)), values, {
      value,
      isNewObject: true,
    });
    expect(assignments).toEqual(expected);
    if (expected === undefined) expect(own?.enabledBy).toEqual(enable.path);
  });
});
