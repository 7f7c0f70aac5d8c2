/** Widens the links of a copy that keeps falling behind. That is work by hand, because someone must order them. */
import { isMapping, valueAt } from "../../../base/units/plain-data.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { defineFixes, eachOf, type Proposal, RANK } from "../fix.ts";

export const FIXES = defineFixes({
  moreBandwidth: { rank: RANK.setting, alternatives: eachOf(...[2, 10].map(moreBandwidth)) },
});

/** The copy can pass several links, so each limit in the topology grows. */
function moreBandwidth(factor: number): Proposal {
  return ({ files }) => {
    const topology = files.original.field(["topology"]);
    const edits = pathsWithBandwidth(topology, []).flatMap((path) => {
      const bandwidth = String(valueAt(topology, [...path, "bandwidth"])).replace(/^[\d.]+/, (amount) =>
        String(Number((Number(amount) * factor).toPrecision(6))),
      );
      return files.set(["topology", ...path], { bandwidth });
    });
    return {
      summary: `order ${factor} times the bandwidth between the centres`,
      topic: "bandwidth",
      edits,
      isWorkByHand: true,
      caveats: ["Wider links cost more."],
    };
  };
}

function pathsWithBandwidth(data: unknown, path: YamlPath): YamlPath[] {
  if (Array.isArray(data)) return data.flatMap((item, index) => pathsWithBandwidth(item, [...path, index]));
  if (!isMapping(data)) return [];
  const below = Object.entries(data).flatMap(([key, value]) => pathsWithBandwidth(value, [...path, key]));
  return typeof data.bandwidth === "string" ? [path, ...below] : below;
}
