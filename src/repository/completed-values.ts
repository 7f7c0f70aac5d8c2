/** Finds the values without which a chart cannot be rendered, by giving them placeholders one after another. */
import { mappingAt, withValue } from "../base/units/plain-data.ts";
import type { Mapping } from "../kube/read/operators/manifest.ts";
import { mayDecideFindings, PLACEHOLDER } from "./render/placeholders.ts";
import type { ChartSource, Render, Rendered } from "./types.ts";

const RENDERS_MAX = 60;
const PORT_PLACEHOLDER = 8080;

export interface CompletedValues {
  readonly placeholders: Mapping;
  /** The result with them. Its `missingValues` need the real value. */
  readonly rendered: Rendered;
}

export async function completedValues(source: ChartSource, render: Render): Promise<CompletedValues> {
  let best: CompletedValues = { placeholders: {}, rendered: await render(source) };
  const tried = new Set<string>();
  while (tried.size < RENDERS_MAX) {
    const name = best.rendered.missingValues?.find(
      (one) => !tried.has(one) && !mayDecideFindings(one.split(".")),
    );
    if (name === undefined) break;
    tried.add(name);
    const value = /(?:\bp|_p|P)ort$/.test(name) ? PORT_PLACEHOLDER : PLACEHOLDER;
    const data = mappingAt(withValue(best.placeholders, name.split("."), value));
    const rendered = await render({ ...source, values: [...source.values, { type: "inline", data }] });
    // A placeholder of the wrong type causes another error, which names no missing value.
    const { failure, missingValues = [] } = rendered;
    if (failure === undefined || (missingValues.length > 0 && !missingValues.includes(name)))
      best = { placeholders: data, rendered };
  }
  return best;
}
