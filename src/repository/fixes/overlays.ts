/** Traces fields of a kustomization's output to the `replicas`, the patch or the base that decides them. */
import { posix } from "node:path";
import { textAt, valueAt, withValue } from "../../base/units/plain-data.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { isKustomization } from "../../kube/read/unrendered-sources.ts";
import type { KustomizationSource, Release } from "../types.ts";
import { deepValue, isScalar, stringDepth } from "./data.ts";
import { counterpartOf } from "./differences.ts";
import type { Need, Origin, Spot } from "./origins.ts";
import { patchesIn, type Setter, settersOf } from "./overlay-setters.ts";
import type { SourceFiles } from "./source-files.ts";
import type { TraceContext } from "./trace.ts";

export async function traceOverlay(
  release: Release,
  source: KustomizationSource,
  needs: readonly Need[],
  context: TraceContext,
): Promise<[Need, Origin][]> {
  const { files } = context;
  const folder = files.canonical(source.folder);
  const kustomizations = [...new Set([...release.files].map((file) => files.canonical(file)))]
    .filter((file) => isKustomization(posix.basename(file)))
    .map((file): Spot => ({ file, document: 0, path: [] }));
  const top = kustomizations.find(({ file }) => posix.dirname(file) === posix.join(folder, "."));
  const { document, path = [] } = source.overrides?.writtenIn ?? {};
  const deployer = document && files.spotOf(document);
  const holders = [
    ...(deployer ? [{ ...deployer, path: [...deployer.path, ...path] }] : []),
    ...kustomizations,
  ];
  const patches = holders.flatMap((holder) => patchesIn(holder, files));
  const setters = new Map(needs.map((need) => [need, settersOf(need, patches, release, files)]));
  const deciders = await findDeciders(setters, source, context);
  // A base outside the checked paths may serve overlays that the check has not seen.
  const mayEdit = ({ file }: Spot): boolean => files.isChecked(file) || file.startsWith(`${folder}/`);
  return needs.map((need) => {
    const all = setters.get(need) ?? [];
    const base = all.find(({ holder }) => holder === undefined);
    if (need.isNewObject)
      return [
        need,
        firstOf([base && mayEdit(base) && besideBase(need, files), top && newResource(need, top, files)]),
      ];
    const decider = deciders.get(need);
    const set = (spot: Spot): Origin =>
      files.originOf({
        op: "set",
        file: spot.file,
        document: spot.document,
        path: spot.path,
        value: need.value,
      });
    // An overlay can also patch what it gets from a chart or a generator.
    const isPatchable = need.isOfScenario && base === undefined;
    if (decider === undefined && !isPatchable && isScalar(deepValue(need.document.data, need.path))) {
      const obstacle = `A variable, a generator or a transformer decides ${need.path.at(-1)}. Change it there.`;
      return [need, { routes: [], obstacle }];
    }
    const first = decider ?? base;
    const own = all.find((one) => one.holder === top && one !== decider && one.takesNewFields);
    const origin = firstOf([
      first && (mayEdit(first) || (deployer && first.holder === holders[0])) && set(first),
      own && set(own),
      top && newOverride(need, top, release, files),
    ]);
    return [need, { ...origin, place: first && files.placeOf(first) }];
  });
}

function firstOf(all: readonly (Origin | false | undefined)[]): Origin {
  const origins = all.filter((one) => typeof one === "object");
  const obstacle = origins.find((one) => one.obstacle)?.obstacle;
  return {
    routes: origins.flatMap(({ routes }) => routes),
    obstacle: obstacle ?? "The object comes from outside the checked paths, and no overlay can patch it.",
  };
}

/** If several setters have the rendered value, each gets a marker, and a render shows which one wins. */
async function findDeciders(
  setters: ReadonlyMap<Need, readonly Setter[]>,
  source: KustomizationSource,
  { files, render }: TraceContext,
): Promise<Map<Need, Setter | undefined>> {
  const markers = new Map<string, Setter & { readonly op: "set"; readonly value: number }>();
  const keyOf = ({ file, document, path }: Spot): string => JSON.stringify([file, document, path]);
  const contenders = [...setters].map(([need, all]) => {
    const rendered = deepValue(need.document.data, need.path);
    const own = all.filter((spot) =>
      isScalar(rendered)
        ? String(files.valueAt(spot)) === String(rendered)
        : files.valueAt(spot) !== undefined,
    );
    for (const spot of isScalar(rendered) && own.length > 1 ? own : [])
      if (!markers.has(keyOf(spot)))
        markers.set(keyOf(spot), { ...spot, op: "set", value: 1001 + markers.size });
    return { need, own };
  });
  const writes = [...markers.values()].map(({ op, file, document, path, value }) => ({
    op,
    file,
    document,
    path,
    value,
  }));
  const { documents = [] } = writes.length === 0 ? {} : await render(source, files.edit(writes).texts);
  return new Map(
    contenders.map(({ need, own }) => {
      const value = deepValue(counterpartOf(need.document, documents)?.data, need.path);
      // The setters of a deployer come first. They win, and their markers are not part of this render.
      return [
        need,
        own.find((spot) => value !== undefined && markers.get(keyOf(spot))?.value === value) ?? own[0],
      ];
    }),
  );
}

/** Adds an object to the file of its workload, under the names that the workload has there. */
export function besideBase({ document, value }: Need, files: SourceFiles): Origin | undefined {
  const spot = files.spotOf(document);
  if (spot === undefined) return undefined;
  const written = files.valueAt(spot);
  const { name, namespace } = valueAt(written, ["metadata"]) as Mapping;
  const selector = valueAt(written, ["spec", "selector"]);
  const isChanged = textAt(value, "kind") === "PodDisruptionBudget" && selector !== undefined;
  const own = textAt(value, "metadata", "name").replace(
    textAt(document.data, "metadata", "name"),
    String(name),
  );
  const renamed = withValue(value, ["metadata"], {
    name: own,
    ...(namespace !== undefined && { namespace }),
  });
  const manifest = isChanged ? withValue(renamed, ["spec", "selector"], selector) : value;
  return files.originOf({ ...spot, op: "create", value: manifest as Mapping });
}

function newResource({ value }: Need, top: Spot, files: SourceFiles): Origin | undefined {
  const name = innerName(value, files.valueAt(top));
  const own = `${name}-${textAt(value, "kind")}.yaml`.toLowerCase().replace(/[^a-z0-9.-]/g, "-");
  const file = posix.join(posix.dirname(top.file), own);
  if (files.text(file) !== undefined) return undefined;
  return files.originOf(
    { ...top, op: "append", path: ["resources"], value: own },
    {
      op: "create",
      file,
      document: 0,
      path: [],
      value: withValue(value, ["metadata", "name"], name) as Mapping,
    },
  );
}

/** A patch would repeat a whole string, and with it values that may be secret. */
function newOverride(
  { document: { data }, path, value, isOfScenario }: Need,
  top: Spot,
  release: Release,
  files: SourceFiles,
) {
  if (stringDepth(data, path) >= 0 || (path[0] !== "spec" && !isOfScenario)) return undefined;
  const kind = textAt(data, "kind");
  const name = innerName(data, files.valueAt(top));
  const namesakes = release.documents.filter(
    (other) => textAt(other.data, "kind") === kind && innerName(other.data, files.valueAt(top)) === name,
  );
  if (
    path.join(".") === "spec.replicas" &&
    /^(?:Deployment|StatefulSet)$/.test(kind) &&
    namesakes.length === 1
  )
    return files.originOf({ ...top, op: "append", path: ["replicas"], value: { name, count: value } });
  const target = {
    kind,
    name,
    ...(namesakes.length > 1 && { namespace: textAt(data, "metadata", "namespace") }),
  };
  return files.originOf({ ...top, op: "patch", path, value, target, before: data as Mapping });
}

/** Returns the name of an object before the kustomization adds its prefix and suffix. */
function innerName(manifest: unknown, kustomization: unknown): string {
  const name = textAt(manifest, "metadata", "name");
  const [prefix, suffix] = [textAt(kustomization, "namePrefix"), textAt(kustomization, "nameSuffix")];
  return name.startsWith(prefix) && name.endsWith(suffix)
    ? name.slice(prefix.length, name.length - suffix.length)
    : name;
}
