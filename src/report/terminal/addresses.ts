/** The text of `addresses`. */

import type { AddressUsage } from "../../analysis/inspect/addresses.js";
import { listLines, tableLines } from "../../base/text-table.js";
import type { AddressUseRow } from "../../cluster/container-network/rules/addresses/needs.js";

export function addressLines({ ranges, use }: AddressUsage): string[] {
  const list = listLines(ranges.map((one) => [one.for, one.range]));
  if (use.length === 0) return list;
  const rows = use.map(({ what, fits, used }) => [what, ...[fits, used, fits - used].map(String)]);
  return [...list, "", ...tableLines({ header: ["", "fit", "in use", "left"], rows }), "", conclusion(use)];
}

/** Names the ranges that are too small already, or else the one that runs out first. */
function conclusion(rows: readonly AddressUseRow[]): string {
  const lacking = rows.filter(({ fits, used }) => used > fits).map(lackOf);
  if (lacking.length > 0) return lacking.join("\n");
  const first = rows.find(({ what }) => what !== "pods a node");
  if (first === undefined) return "Nothing runs out.";
  const { what, fits, used } = first;
  return `First to run out: ${what}, after ${fits - used} more (${Math.round((100 * used) / fits)} % in use).`;
}

function lackOf({ what, fits, used }: AddressUseRow): string {
  switch (what) {
    case "nodes":
      return `The pods' range is too small: ${used - fits} nodes get no range of their own and stay NotReady.`;
    case "pods a node":
      return `A node's range is too small: it takes ${used} pods and has ${fits} addresses; the others hang in ContainerCreating.`;
    case "Services":
      return `The Services' range is too small: ${used - fits} Services can't be created.`;
  }
}
