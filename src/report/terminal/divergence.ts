/** Describes the first scheduling decision on which two policies differ, with the scores behind it. */

import { counted, tableLines } from "../../base/text-table.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { MILLISECOND } from "../../base/units/time.ts";
import type { Divergence, DivergenceSide, NodeScore } from "../../outages/divergence.ts";

/** The number of top-scoring nodes shown for each policy. */
const NODES_SHOWN = 3;

export function divergenceLines(found: Divergence | undefined, policies: readonly string[]): string[] {
  if (found === undefined) return [`${policies.join(" and ")} place every pod on the same node.`];
  const { pod, same, sides } = found;
  const before =
    same === 0 ? "The first decision" : `After ${counted(same, "identical placement")}, the next decision`;
  return [
    `${before} differs: ${pod}`,
    ...sides.map((side) => `  ${side.policy}: ${outcomeText(side)}`),
    "",
    ...scoreTable(sides),
  ];
}

function outcomeText({ node, atUs, nodes }: DivergenceSide): string {
  if (node === undefined) return "finds no feasible node";
  const at = atUs === undefined ? "" : ` at ${durationText(atUs, MILLISECOND)}`;
  const [best] = nodes;
  const equal = nodes.filter(({ total }) => total === best?.total).length;
  return `${node}${at}${equal > 1 ? `, chosen at random from ${equal} nodes with the same score` : ""}`;
}

/** Lists the chosen and the top-scoring nodes of both policies, with each policy's score for them. */
function scoreTable(sides: Divergence["sides"]): string[] {
  const names = [
    ...new Set([
      ...sides.flatMap(({ node }) => node ?? []),
      ...sides.flatMap(({ nodes }) => nodes.slice(0, NODES_SHOWN).map(({ node }) => node)),
    ]),
  ];
  const rows = names.map((name) => [
    name,
    ...sides.map(({ nodes, refused }) => {
      const found = nodes.find(({ node }) => node === name);
      return found === undefined ? `rejected by ${refused[name] ?? "PreFilter"}` : scoreText(found);
    }),
  ]);
  return tableLines({ header: ["node score", ...sides.map(({ policy }) => policy)], rows });
}

function scoreText({ total, scores }: NodeScore): string {
  const parts = scores
    .filter(({ weight, normalized }) => weight * normalized !== 0)
    .map(({ plugin, weight, normalized }) => `${plugin} ${weight * normalized}`);
  return parts.length === 0 ? String(total) : `${total} (${parts.join(", ")})`;
}
