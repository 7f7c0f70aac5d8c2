/** Formats a node autoscaler's dry run: what it would launch, which nodes would go, and why the others stay. */

import { counted } from "../../base/text-table.ts";
import { capitalised, listText } from "../../base/words.ts";
import { AUTOSCALER_NAMES } from "../../cluster/autoscaling/rules/verdicts.ts";
import type { DryRun, NewNodes, Removal } from "../../snapshot/queries/autoscaler/types.ts";
import { proseWidth, wrapped } from "./wrap.ts";

export function dryRunText(run: DryRun, width: number): string {
  const { by, launches, fitting, refused, removals, stays, assumptions } = run;
  const added = [...launches, ...removals.flatMap(({ replacement }) => replacement ?? [])].reduce(
    (sum, { count }) => sum + count,
    0,
  );
  const removed = removals.flatMap(({ nodes }) => nodes).length;
  const nodes = (count: number): string => (count === 0 ? "no node" : counted(count, "node"));
  const item = (text: string): string[] =>
    wrapped(text, proseWidth(width) - 2, "  ").map((line) => `  ${line}`);
  const section = (title: string, texts: readonly string[]): string[] =>
    texts.length === 0 ? [] : [title, ...texts.flatMap(item)];
  const alike = Map.groupBy(launches, ({ group, machine }) => JSON.stringify([group, machine]));
  return [
    `${capitalised(AUTOSCALER_NAMES[by])} would launch ${nodes(added)} and remove ${nodes(removed)} (dry run).`,
    ...section("Launch:", Array.from(alike.values(), launchText)),
    ...section(
      "No launch needed:",
      fitting.length === 0 ? [] : [`${listText(fitting)}: a node that exists or is starting has room`],
    ),
    ...section(
      "No node for:",
      Array.from(
        Map.groupBy(refused, ({ text }) => text),
        ([text, own]) => `${listText(own.map(({ pod }) => pod))}: ${text}`,
      ),
    ),
    ...section("Remove:", removals.map(removalText)),
    ...section(
      "Keep:",
      Array.from(
        Map.groupBy(stays, ({ text }) => text),
        ([text, own]) =>
          `${listText(
            own.map(({ node }) => node),
            NODES_SHOWN,
          )}: ${text}`,
      ),
    ),
    ...section("Assumed:", assumptions),
  ].join("\n");
}

const NODES_SHOWN = 10;

function launchText(alike: readonly NewNodes[]): string {
  const count = alike.reduce((sum, one) => sum + one.count, 0);
  return `${alike[0] && nodesText({ ...alike[0], count })} for ${listText(alike.flatMap(({ pods }) => pods))}`;
}

function nodesText({ group, count, machine }: NewNodes): string {
  if (machine === undefined) return `${counted(count, "node")} in node group ${group}`;
  const { instanceType, capacityType, zones, price, options } = machine;
  const facts = [capacityType, zones.join(" or ")];
  if (price !== undefined) facts.push(`${price} an hour`);
  if (options > 1)
    facts.push(`${price === undefined ? "among the smallest" : "the cheapest"} of ${options} allowed types`);
  return `${count} x ${instanceType} in NodePool ${group} (${facts.join(", ")})`;
}

function removalText({ nodes, replacement, saving }: Removal): string {
  const how =
    replacement === undefined
      ? "the other nodes have room for all pods"
      : `replaced by ${nodesText(replacement)}${saving === undefined ? ", if that is cheaper" : ""}`;
  return `${listText(nodes, NODES_SHOWN)}: ${how}${saving === undefined ? "" : `; saves ${saving} an hour`}`;
}
