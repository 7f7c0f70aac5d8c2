/**
 * Finds the line that the user edits to change a field of a rendered object: a chart's value, a line of an overlay or its
 * base, or else the template. For example, `spec.replicas` of the Deployment `web` is line 3 of values-production.yaml,
 * which has the value `replicaCount`.
 */
import type { OpenedScenario } from "../experiments/input/open-scenario.ts";
import type { YamlPath } from "../kube/read/yaml-document.ts";
import { relativePath } from "../scenario/paths.ts";
import type { Need, Place } from "./fixes/origins.ts";
import { trace } from "./fixes/trace.ts";
import { lineageOf } from "./fixes/verify.ts";
import { type ScenarioSource, scenarioSources } from "./scenario-sources.ts";

export interface RenderedField {
  /** A field of any document that was not rendered gets no place. */
  readonly document: object;
  readonly path: YamlPath;
}

/**
 * The files are relative to the scenario's folder. The fields of one release share their renders, and a chart that
 * rejects the marker of one can hide the value of another. The same fields therefore give the same places.
 */
export async function placesOf<Traced extends RenderedField>(
  fields: readonly Traced[],
  opened: Pick<OpenedScenario, "parsed" | "from">,
): Promise<Map<Traced, Place>> {
  const places = await Promise.all(scenarioSources(opened).map((source) => placesIn(source, fields)));
  return new Map(
    places
      .flat()
      .map(([field, place]) => [field, { ...place, file: relativePath(opened.parsed.file, place.file) }]),
  );
}

async function placesIn<Traced extends RenderedField>(
  { releases: selected, repository }: ScenarioSource,
  fields: readonly Traced[],
): Promise<(readonly [Traced, Place])[]> {
  const releases = [...new Set(selected.flatMap(lineageOf))];
  const owners = new Map<object, Pick<Need, "release" | "document">>(
    releases.flatMap((release) =>
      release.documents.map((document) => [document, { release, document }] as const),
    ),
  );
  const needs = fields.flatMap((field) => {
    const owner = owners.get(field.document);
    return owner ? [{ ...owner, path: field.path, value: undefined, field }] : [];
  });
  const { checkout } = repository;
  const files = checkout.sourceFiles?.([checkout.root], repository.blocked, new Map());
  const origins =
    files &&
    (await trace(
      needs.filter(({ path }) => path.length > 0),
      {
        files,
        render: repository.render,
        releaseOf: (document) => owners.get(document)?.release,
        readersOf: (file) => releases.filter((release) => release.files.has(file)).length,
      },
    ));
  return needs.map((need) => {
    const { place, value } = origins?.get(need) ?? {};
    const { file, positionOf } = need.document;
    return [
      need.field,
      place ?? { file, line: positionOf(need.path).line, ...(value !== undefined && { value }) },
    ];
  });
}
