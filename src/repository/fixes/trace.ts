/** Traces fields of rendered objects to their sources, upward through the deployers as far as necessary. */
import type { YamlDocument } from "../../kube/read/yaml-document.ts";
import type { Release, Render } from "../types.ts";
import { type Pending, traceChart } from "./charts.ts";
import { deepValue, isScalar } from "./data.ts";
import type { Need, Origin } from "./origins.ts";
import { besideBase, traceOverlay } from "./overlays.ts";
import type { SourceFiles } from "./source-files.ts";

export interface TraceContext {
  readonly files: SourceFiles;
  readonly render: Render;
  releaseOf(document: YamlDocument): Release | undefined;
  /** The number of releases that a file is part of. */
  readersOf(file: string): number;
  /** All values files of the chart, if a search of the repository has found none that the release lacks. */
  readonly soleValues?: readonly string[];
  /** For the `set` of a scenario. That of seatrial.yaml is not edited. */
  originInScenario?(need: Need): Origin;
}

/** Returns the origin of each need. The needs of one release share their renders. */
export async function trace(needs: readonly Need[], context: TraceContext): Promise<Map<Need, Origin>> {
  if (needs.length === 0) return new Map();
  const traceRelease = async (
    release: Release | undefined,
    own: Need[],
    upward: Need[],
  ): Promise<[Need, Origin | Pending][]> => {
    if (release?.source.kind === "chart") return traceChart(release, release.source, own, context, upward);
    if (release?.source.kind === "kustomization") return traceOverlay(release, release.source, own, context);
    return own.map((need) => [
      need,
      (release === undefined && context.originInScenario?.(need)) || inPlainFile(need, context.files),
    ]);
  };
  const groups = [...Map.groupBy(needs, ({ release }) => release)].map(([release, own]) => ({
    release,
    own,
    upward: [],
  }));
  const traced = await Promise.all(
    groups.map(({ release, own, upward }) => traceRelease(release, own, upward)),
  );
  const known = await trace(
    groups.flatMap(({ upward }) => upward),
    context,
  );
  return new Map(traced.flat().map(([need, one]) => [need, typeof one === "function" ? one(known) : one]));
}

function inPlainFile(need: Need, files: SourceFiles): Origin {
  const { document, value } = need;
  const object = files.spotOf(document);
  const unknown = {
    routes: [],
    obstacle: `The field is not written as such in ${document.file}. Change it there.`,
  };
  if (object === undefined) return unknown;
  if (need.isNewObject) return besideBase(need, files) ?? unknown;
  const spot = { ...object, path: [...object.path, ...need.path] };
  // An edit of seatrial.yaml would remove the finding, but change nothing that is deployed.
  if (need.release === undefined)
    return {
      place: files.placeOf(spot),
      routes: [],
      obstacle: `${document.file} is not deployed, so change it where the release gets its values.`,
    };
  // A deployer or a generator has replaced a variable.
  const rendered = deepValue(document.data, need.path);
  if (isScalar(rendered) && rendered !== files.valueAt(spot))
    return { ...unknown, place: files.placeOf(spot) };
  return files.originOf({ ...spot, op: "set", value });
}
