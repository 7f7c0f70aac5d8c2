/** Renders the charts and overlays of a scenario before it is compiled. */

import type { FileSource, Rendering } from "../../kube/read/file-source.ts";
import { versionOf } from "../../scenario/compile/version.ts";
import { renderingKey, sourceEntries } from "../../scenario/rendered-sources.ts";
import type { ScenarioFile } from "../../scenario/scenario.ts";
import type { ScenarioOptions } from "./options.ts";

type RenderOptions = Pick<ScenarioOptions, "kubernetesVersion">;

/**
 * Returns the files with which the scenario can be compiled. It renders only what `from` does not have yet, and loads the
 * renderer only then. What goes wrong is reported when the scenario is compiled, together with its other errors.
 */
export async function withRenderedSources(
  { file, document, scenario: { spec } }: ScenarioFile,
  from: FileSource,
  options: RenderOptions = {},
): Promise<FileSource> {
  const entries = sourceEntries(spec);
  if (entries.length === 0) return from;
  const kubernetesVersion = versionOf(spec, options);
  const byKey = from.renderings?.byKey ?? new Map<string, Rendering>();
  for (const { entry, path } of entries) {
    const key = renderingKey(entry, file, kubernetesVersion);
    const { renderScenarioSource } = await import("../../repository/scenario-sources.ts");
    const rendering =
      byKey.get(key) ??
      (await renderScenarioSource(entry, { document, path }, from.unrecorded ?? from, kubernetesVersion));
    byKey.set(key, rendering);
    // Reading a file makes it an input, which is hashed, and which no result replaces.
    for (const input of rendering.files) from.readFile(input);
  }
  return { ...from, renderings: { kubernetesVersion, byKey } };
}

/** Like {@link withRenderedSources}, for a scenario whose sources `from` already has, such as a variant of a study. */
export function renderedFor(
  { scenario }: ScenarioFile,
  from: FileSource,
  options: RenderOptions,
): FileSource {
  const kubernetesVersion = versionOf(scenario.spec, options);
  return { ...from, renderings: from.renderings && { ...from.renderings, kubernetesVersion } };
}
