/**
 * The name of a release is often only the check's guess, and a chart is installed under many names. An edit must
 * therefore not depend on that name. A second render under another name shows what does.
 */
import { isDeepEqual, isMapping, textAt, valueAt } from "../../base/units/plain-data.ts";
import type { YamlDocument, YamlPath } from "../../kube/read/yaml-document.ts";
import type { ChartSource, EditedTexts, Render } from "../types.ts";
import { entriesBelow, identityOf, isScalar } from "./data.ts";
import { type Difference, isSelectedBy, nameOf, podLabelsOf } from "./differences.ts";

/** Whether one of a workload's own labels has another value in another release. */
export type IsReleaseLabel = (key: string, value: unknown) => boolean;

export async function releaseLabelsOf(
  workload: YamlDocument,
  source: ChartSource,
  render: Render,
): Promise<IsReleaseLabel> {
  const [own, other] = await Promise.all([render(source), render(renamed(source))]);
  const name = nameOf(workload.data);
  const [place = ""] = [...byPlace(own.documents)].find(([, data]) => isDeepEqual(nameOf(data), name)) ?? [];
  const [data, otherData] = [own, other].map(({ documents }) => byPlace(documents).get(place));
  if (otherData === undefined) return () => false;
  const labels = podLabelsOf(data);
  if (labels !== undefined)
    return (key, value) => labels[key] === value && podLabelsOf(otherData)?.[key] !== value;
  // An operator derives the labels of its pods from the name of its custom resource.
  return (_, value) => nameOf(otherData).name !== name.name && String(value).includes(name.name);
}

/**
 * Returns the fields on which an edit has another effect under another release name, or undefined if the chart then
 * fails only with the edit. The objects have the names that they have in the release itself.
 */
export async function differencesInOtherRelease(
  original: ChartSource,
  edited: ChartSource,
  texts: EditedTexts,
  render: Render,
): Promise<Difference[] | undefined> {
  const [before, after, otherBefore, otherAfter] = await Promise.all([
    render(original),
    render(edited, texts),
    render(renamed(original)),
    render(renamed(edited), texts),
  ]);
  // The chart accepts only its own name.
  if (otherBefore.failure !== undefined) return [];
  if (otherAfter.failure !== undefined) return undefined;
  const own = { before: byPlace(before.documents), after: byPlace(after.documents) };
  const other = { before: byPlace(otherBefore.documents), after: byPlace(otherAfter.documents) };
  return [...new Map([...other.after, ...own.after])].flatMap(([place, data]) => {
    if (own.before.has(place) !== other.before.has(place)) return [];
    const [effect, otherEffect] = [effectOn(place, own), effectOn(place, other)];
    return [...new Map([...effect, ...otherEffect])]
      .filter(([id]) => !isDeepEqual(effect.get(id), otherEffect.get(id)))
      .map(([, { path }]) => ({ ...nameOf(data), path }));
  });
}

/** Many charts shorten the names of their objects if the release name contains that of the chart. This one does not. */
function renamed(source: ChartSource): ChartSource {
  return { ...source, release: source.release === "other" ? "another" : "other" };
}

type Objects = ReadonlyMap<string, unknown>;

/** Identifies objects by their template, kind and order, since their names depend on the release. */
function byPlace(documents: readonly YamlDocument[]): Objects {
  const groups = Map.groupBy(documents, ({ file, data }) => `${file} ${textAt(data, "kind")}`);
  return new Map(
    [...groups].flatMap(([key, own]) => own.map(({ data }, index) => [`${key} ${index}`, data])),
  );
}

/** Describes the changes to one object in a form that has no names: a selector by what it selects. */
function effectOn(place: string, { before, after }: Record<"before" | "after", Objects>) {
  const [old, data] = [before.get(place), after.get(place)];
  const isSelector = (path: YamlPath): boolean =>
    path.at(-1) === "labelSelector" ||
    (textAt(data, "kind") === "PodDisruptionBudget" && path.at(-1) === "selector");
  const effects = [...entriesBelow(old), ...entriesBelow(data)].flatMap(
    ({ path }): { path: YamlPath; result: unknown }[] => {
      const [was, value] = [valueAt(old, path), valueAt(data, path)];
      if (isDeepEqual(was, value)) return [];
      if (isSelector(path) && isMapping(value)) {
        const workloads = [...after].filter(([, one]) => isSelectedBy(value, one));
        return [{ path, result: isSelectedBy(value, data) || workloads.map(([key]) => key).sort() }];
      }
      if (!isScalar(was) && !isScalar(value)) return [];
      return [{ path, result: typeof value === "string" ? "a string" : value }];
    },
  );
  return new Map(effects.map((one) => [identityOf(one.path), one]));
}
