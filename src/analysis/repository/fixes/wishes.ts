/** Turns the findings and changes of an environment into the fields that must be traced. */
import { isMapping, valueAt } from "../../../base/units/plain-data.js";
import type { Mapping } from "../../../kube/read/operators/manifest.js";
import { type Edit, editedObject, keyOfManifest, type ObjectField } from "../../check/fixes/edits.js";
import type { Change } from "../../check/fixes/remedies/candidates.js";
import { listOf, objectsOf } from "../render/documents.js";
import type { Environment, Release } from "../types.js";
import { differingPaths, entriesBelow } from "./data.js";
import type { Need } from "./origins.js";
import type { ExpectedEdit } from "./verify.js";

/** One form in which a change can be made. */
export interface Variant {
  readonly simulated: Change;
  readonly expected: readonly ExpectedEdit[];
  readonly needs: readonly Need[];
}

export class RenderedObjects {
  readonly #environment: Environment;
  readonly #owners = new Map<string, Pick<Need, "document"> & { release: Release }>();

  constructor(environment: Environment) {
    this.#environment = environment;
    for (const release of environment.releases)
      for (const document of release.documents.flatMap(objectsOf))
        if (isMapping(document.data)) this.#owners.set(keyOfManifest(document.data), { release, document });
  }

  needOf({ object, path }: ObjectField, value?: unknown): Need[] {
    const owner = this.#owners.get(object);
    return owner === undefined ? [] : [{ ...owner, path, value }];
  }

  /** Returns the change itself, and then what can stand in for it in a chart. */
  variantsOf(change: Change): Variant[] {
    const [edit] = change.edits;
    const { release, document } = (edit && this.#owners.get(edit.object)) ?? {};
    const isChart = change.topic === "spread" && release?.source.kind === "chart";
    const all = isChart
      ? [change, ...asAntiAffinity(change, document?.data)].map((one) => withCaveat(one, release))
      : [change];
    return all.map((simulated) => ({
      simulated,
      needs: simulated.edits.flatMap((one) => this.#needsOf(one)),
      expected: simulated.edits.flatMap((one) => {
        const owner = this.#owners.get(editedObject(one));
        return owner ? [{ environment: this.#environment, release: owner.release, edit: one }] : [];
      }),
    }));
  }

  /** A chart may have a value for each member of a mapping, and none for the whole. */
  #needsOf(edit: Edit): Need[] {
    if (edit.op === "create")
      return this.needOf({ object: edit.beside, path: [] }, edit.manifest).map((need) => ({
        ...need,
        isNewObject: true,
      }));
    const value = edit.op === "set" ? edit.value : undefined;
    const old = valueAt(this.#owners.get(edit.object)?.document.data, edit.path);
    const paths = Array.isArray(value) ? [] : differingPaths(old, value);
    return (paths.length === 0 ? [[]] : paths).flatMap((path) =>
      this.needOf({ object: edit.object, path: [...edit.path, ...path] }, valueAt(value, path)),
    );
  }
}

/** Most charts without a value for spread constraints have one for `affinity`. */
function asAntiAffinity(change: Change, manifest: unknown): Change[] {
  const [edit] = change.edits;
  if (edit?.op !== "set" || valueAt(manifest, edit.path) !== undefined) return [];
  const constraints = listOf(edit.value) as readonly Mapping[];
  if (constraints.some(({ whenUnsatisfiable }) => whenUnsatisfiable !== "ScheduleAnyway")) return [];
  const path = [
    ...edit.path.slice(0, -1),
    "affinity",
    "podAntiAffinity",
    "preferredDuringSchedulingIgnoredDuringExecution",
  ];
  const terms = constraints.map(({ topologyKey, labelSelector }) => ({
    weight: 100,
    podAffinityTerm: { topologyKey, labelSelector },
  }));
  const value = [...listOf(valueAt(manifest, path)), ...terms];
  return [{ ...change, summary: `${change.summary} (podAntiAffinity)`, edits: [{ ...edit, path, value }] }];
}

/** Without a deployer, the name of the release may be only the check's own choice. */
function withCaveat(change: Change, { source, deployer }: Release): Change {
  if (source.kind !== "chart" || deployer !== undefined) return change;
  const isNamed = entriesBelow(change.edits).some(
    ({ path, value }) =>
      /^(?:release|app\.kubernetes\.io\/instance)$/.test(String(path.at(-1))) && value === source.release,
  );
  const caveat = `The selector has the release name ${source.release}. Change it if you install the chart under another name.`;
  return isNamed ? { ...change, caveat: `${change.caveat ?? ""} ${caveat}`.trim() } : change;
}
