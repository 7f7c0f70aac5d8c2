/** A placeholder in seatrial.yaml overrides all values files, so it applies only while the chart cannot do without it. */
import { mappingAt } from "../base/units/plain-data.ts";
import { listText } from "../base/words.ts";
import type { Warn } from "../experiments/input/bad-input.ts";
import { formatPath } from "../kube/read/field.ts";
import type { Mapping } from "../kube/read/operators/manifest.ts";
import { withoutValue } from "../remedies/manifests/edits.ts";
import { entriesBelow } from "./fixes/data.ts";
import { PLACEHOLDER } from "./render/placeholders.ts";
import type { Render, Source } from "./types.ts";

/** The remaining placeholders may decide a finding, so they get a warning. */
export async function withNeededPlaceholders(source: Source, render: Render, warn: Warn): Promise<Source> {
  if (source.kind !== "chart") return source;
  const set = source.values.at(-1);
  if (set?.type !== "inline" || set.writtenIn === undefined) return source;
  const sourceWith = (data: Mapping): Source => ({
    ...source,
    values: source.values.with(-1, { ...set, data }),
  });
  let { data } = set;
  const needed: string[] = [];
  for (const { path } of entriesBelow(data).filter(({ value }) => value === PLACEHOLDER)) {
    const fewer = mappingAt(withoutValue(data, path));
    if ((await render(sourceWith(fewer))).failure === undefined) data = fewer;
    else needed.push(formatPath(path));
  }
  const { document, path } = set.writtenIn;
  if (needed.length > 0)
    warn(
      `${document.file}:${document.positionOf(path).line}: warning: a placeholder stands in for ${listText(needed)}; give the real value, or any other text for a secret`,
    );
  return data === set.data ? source : sourceWith(data);
}
