/**
 * Names the releases of a chart that one environment installs several times, each with other values.
 *
 * The search names a release after its chart. Most charts select their pods by that name, so the pods of one release would serve
 * the Services of all. For example, deploy/api/values-prod.yaml and deploy/web/values-prod.yaml give the releases `api` and `web`.
 */
import { groupedBy } from "../../../base/units/lists.js";
import { releaseName } from "../../../repository/discovery/chart-roots.js";
import { releaseKey } from "../../../scenario/rendered-sources.js";
import type { WrittenSource } from "../../../scenario/schema/check-sources.js";

export function withOwnReleases(entries: readonly WrittenSource[]): WrittenSource[] {
  const byRelease = groupedBy(entries, releaseKey);
  return entries.map((entry) => {
    const key = releaseKey(entry);
    const namesakes = key === undefined ? [] : (byRelease.get(key) ?? []);
    const ownWords = wordsOf(entry).filter((word) =>
      namesakes.some((other) => !wordsOf(other).includes(word)),
    );
    return ownWords.length === 0 ? entry : { ...entry, release: releaseName(ownWords.join("-")) };
  });
}

function wordsOf({ values = [] }: WrittenSource): string[] {
  return (values.at(-1) ?? "").replace(/\.ya?ml$/, "").split(/[^A-Za-z0-9]+/);
}
