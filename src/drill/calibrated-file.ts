/** Writes calibrated.yaml, which has only its differences from the scenario. */
import { sumOf } from "../base/units/lists.ts";
import { mappingAt, valueAt, withValue } from "../base/units/plain-data.ts";
import { formatDuration, MINUTE, type Micros } from "../base/units/time.ts";
import { formatPath } from "../kube/read/field.ts";
import { scenarioText } from "../scenario/init/text.ts";
import type { Scenario } from "../scenario/schema/scenario.ts";
import type { Calibration } from "./calibrate.ts";

export const CALIBRATED_FILE = "calibrated.yaml";
/** Leaves room for the suffix in a name of 63 characters. */
const NAME_LENGTH_MAX = 52;

/** `base` is the scenario's path as seen from the new file. Every run of it repeats the last two lists, and fails for a miss. */
export function calibratedText(
  { metadata, spec: inherited }: Scenario,
  { base, horizonUs }: { readonly base: string; readonly horizonUs: Micros },
  calibrations: readonly Calibration[],
  unexplained: readonly string[] = [],
  misses: readonly string[] = [],
): string {
  let spec: unknown = { extends: base };
  const comments: Record<string, string> = {
    horizon: "leaves room for the longer times",
  };
  const addedUs = sumOf(calibrations, ({ beforeUs, valueUs }) => Math.max(0, valueUs - beforeUs));
  if (addedUs >= MINUTE)
    spec = withValue(spec, ["horizon"], formatDuration(horizonUs + Math.ceil(addedUs / MINUTE) * MINUTE));
  for (const { path, beforeUs, valueUs, source } of calibrations) {
    const keys: (string | number)[] = [];
    for (const step of path) {
      keys.push(typeof step === "object" ? itemIndex(valueAt(spec, keys), step) : step);
      if (valueAt(spec, keys) !== undefined) continue;
      if (typeof step === "object") spec = withValue(spec, keys, step);
      // Steps, copies and backups have no names, so their list replaces the inherited one.
      if (step === "do")
        spec = withValue(
          spec,
          keys,
          inherited.actors?.find(({ name }) => name === valueAt(path, [1, "name"]))?.do,
        );
      const item = inherited.data?.find(({ of }) => of === valueAt(path, [1, "of"]));
      if (step === "copies" || (step === "backup" && Array.isArray(item?.backup)))
        spec = withValue(spec, keys, item?.[step]);
    }
    spec = withValue(spec, keys, formatDuration(valueUs));
    const comment = `was ${formatDuration(Math.round(beforeUs))}; from ${source}`;
    comments[formatPath(keys)] = comment;
    // An item that is written on one line has one comment for all its fields.
    const item = formatPath(keys.slice(0, keys.findLastIndex((key) => typeof key === "number") + 1));
    if (item !== "") comments[item] = [comments[item] ?? [], `${keys.at(-1)} ${comment}`].flat().join(". ");
  }
  for (const dns of new Set(calibrations.flatMap(({ ttlsAfterSteps = [] }) => ttlsAfterSteps))) {
    const list = ["network", "entryPoints"];
    const item = [...list, itemIndex(valueAt(spec, list), { name: dns })];
    spec = withValue(spec, item, { name: dns, ...mappingAt(valueAt(spec, item)), stepsIncludeTtl: false });
  }
  const name = `${metadata.name.slice(0, NAME_LENGTH_MAX)}-calibrated`;
  const assumptions = [
    ...misses.map((text) => ({ text, missed: true as const })),
    ...unexplained.map((text) => ({
      text: `no input explains this result of the drill: ${text}`,
      unexplained: true as const,
    })),
  ];
  const heading = [`Question: what does ${metadata.name} predict with the times that were measured?`];
  return scenarioText({ name, heading, spec: mappingAt(spec), comments, assumptions, formats: {} });
}

/** Returns the index of the item with these fields, or else the length of the list. */
function itemIndex(list: unknown, fields: Readonly<Record<string, unknown>>): number {
  return [...(Array.isArray(list) ? list : []), fields].findIndex((item) =>
    Object.entries(fields).every(([key, value]) => valueAt(item, [key]) === value),
  );
}
