/** Formats the output of `seatrial addresses`: the capacity and usage of a scenario's IP address ranges. */

import { listLines, tableLines } from "../../base/text-table.ts";
import type { AddressUseRow } from "../../cluster/container-network/rules/addresses/needs.ts";
import type { AddressUsage } from "../../snapshot/queries/addresses.ts";

const LABELS: Readonly<Record<AddressUseRow["what"], string>> = {
  nodes: "nodes",
  "pods a node": "pods per node",
  Services: "Services",
};

export function addressLines({ ranges, use }: AddressUsage): string[] {
  const list = listLines(ranges.map((one) => [one.for, one.range]));
  if (use.length === 0) return list;
  const rows = use.map(({ what, fits, used }) => [LABELS[what], ...[fits, used, fits - used].map(String)]);
  return [
    ...list,
    "",
    ...tableLines({ header: ["", "capacity", "in use", "free"], rows }),
    "",
    conclusion(use),
  ];
}

/**
 * Names the address ranges that are already too small. If there are none, it says whether nodes or Services
 * will run out of addresses first.
 */
function conclusion(rows: readonly AddressUseRow[]): string {
  const shortages = rows.filter(({ fits, used }) => used > fits).map(shortageText);
  if (shortages.length > 0) return shortages.join("\n");
  const first = rows.find(({ what }) => what !== "pods a node");
  if (first === undefined) return "No range runs out.";
  const { what, fits, used } = first;
  return `First to run out: ${what}, after ${fits - used} more (${Math.round((100 * used) / fits)} % in use).`;
}

function shortageText({ what, fits, used }: AddressUseRow): string {
  switch (what) {
    case "nodes":
      return `The pod CIDR is too small: ${used - fits} nodes get no pod range and stay NotReady.`;
    case "pods a node":
      return `The pod range of a node is too small: a node allows ${used} pods but has ${fits} addresses, so further pods are stuck in ContainerCreating.`;
    case "Services":
      return `The Service CIDR is too small: ${used - fits} Services cannot be created.`;
  }
}
