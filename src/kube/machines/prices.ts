/** The user's hourly prices of machine types. Seatrial ships no prices, because they age and differ by contract. */

import type { Assumption } from "../../base/assumption.ts";
import { spotNodesOf } from "../providers/detect.ts";
import { machineType } from "./catalogue.ts";

export type CapacityType = "on-demand" | "spot";

export interface Price {
  readonly type: string;
  readonly capacityType: CapacityType;
  /** The zone or region in which the price holds, or "" if it holds everywhere. */
  readonly location: string;
  readonly hourly: number;
}

export interface PriceList {
  readonly prices: readonly Price[];
  /** The symbol or code of the currency, or "" if the file names none. */
  readonly currency: string;
  /** One for each column whose period, such as an hour or a month, the file leaves uncertain. */
  readonly assumptions?: readonly Assumption[];
  /** The columns that seem to hold committed prices. They are read only on request, because their terms are not known. */
  readonly commitmentColumns?: readonly string[];
}

export interface Offering {
  readonly zone?: string | undefined;
  readonly region?: string | undefined;
  /** Default: on-demand. */
  readonly capacityType?: CapacityType | undefined;
}

/** Returns the price for the zone, or else for the region, or else the price without a location. */
export function priceOf({ prices }: PriceList, type: string, offering: Offering = {}): number | undefined {
  const { zone, region, capacityType = "on-demand" } = offering;
  const name = type.toLowerCase();
  const rows = prices.filter((row) => row.capacityType === capacityType && row.type.toLowerCase() === name);
  return [zone, region, ""].flatMap((place) => rows.filter(({ location }) => location === place))[0]?.hourly;
}

export function capacityTypeOf(labels: Readonly<Record<string, string>>): CapacityType {
  return spotNodesOf(labels) === undefined ? "on-demand" : "spot";
}

/**
 * Stands in for a price if the user gives none. It only orders types by size, with a core worth 8 GiB and a GPU
 * worth 16 cores, and makes spot cheaper than on-demand. It is never shown. `amounts` has the CPU in millicores.
 */
export function relativePrice(
  name: string,
  amounts: Readonly<Record<string, number>>,
  capacityType: CapacityType,
): number {
  const type = machineType(name);
  const memoryGiB = (type?.memoryMiB ?? (amounts.memory ?? 0) / 2 ** 20) / 1024;
  const size =
    (type?.vcpus ?? (amounts.cpu ?? 0) / 1000) + memoryGiB / 8 + 16 * (amounts["nvidia.com/gpu"] ?? 0);
  return capacityType === "spot" ? size / 2 : size;
}
