/**
 * Renders the `helmCharts` of a kustomization. With `--enable-helm`, kustomize would download charts and pass the
 * repository's text to helm as arguments, so they are rendered like any other chart and become resources.
 */
import { posix } from "node:path";
import { isMapping, textAt, valueAt } from "../../base/units/plain-data.ts";
import type { Values } from "../types.ts";
import { listOf } from "./documents.ts";
import type { Output } from "./failure.ts";
import { type RenderContext, renderChart } from "./helm.ts";
import { type Kustomization, pathIn } from "./kustomization.ts";

/** Follows HelmChartInflationGenerator of kustomize v5.8. `namespace` is that of the nearest kustomization with one. */
export function renderHelmChart(
  entry: unknown,
  parent: Kustomization,
  namespace: string,
  context: RenderContext,
): Promise<Output> {
  const [name, repository] = [textAt(entry, "name"), textAt(entry, "repo")];
  const version = String(valueAt(entry, ["version"]) ?? "");
  const home = textAt(parent.fields, "helmGlobals", "chartHome") || "charts";
  const folder = pathIn(parent, posix.join(home, repository && version && `${name}-${version}`, name));
  const isLocal = repository === "" || context.from.list(folder) !== undefined;
  const file = (path: unknown): Values => ({ type: "file", file: pathIn(parent, String(path)) });
  const data = valueAt(entry, ["valuesInline"]);
  const inline: Values[] = isMapping(data) ? [{ type: "inline", data }] : [];
  const own = textAt(entry, "valuesFile") === "" ? [] : [file(textAt(entry, "valuesFile"))];
  const merge = inline.length === 0 ? "" : textAt(entry, "valuesMerge");
  const defaults: Values[] = isLocal ? [{ type: "file", file: posix.join(folder, "values.yaml") }] : [];
  const values =
    merge === "merge"
      ? [...inline, ...(own.length > 0 ? own : defaults)]
      : [...(merge === "replace" ? [] : own), ...inline];
  const source = {
    kind: "chart",
    chart: isLocal ? folder : { repository, name, version },
    release: textAt(entry, "releaseName") || "release-name",
    namespace: textAt(entry, "namespace") || namespace,
    values: [...values, ...listOf(valueAt(entry, ["additionalValuesFiles"])).map(file)],
    options: {
      caller: "kustomize",
      kubeVersion: String(valueAt(entry, ["kubeVersion"]) ?? ""),
      apiVersions: listOf(valueAt(entry, ["apiVersions"])).map(String),
    },
  } as const;
  return renderChart(source, context, [
    ...(valueAt(entry, ["includeCRDs"]) === true ? ["--include-crds"] : []),
    ...(valueAt(entry, ["skipHooks"]) === true ? ["--no-hooks"] : []),
  ]);
}
