/** Lists the nodes that a schedule adds, and when they must be ordered. */
import type { Procurement, SupplyPool } from "./procurement.js";
import type { Step } from "./schedule.js";

export interface Order extends Pick<Procurement, "ownership"> {
  readonly pool: string;
  readonly nodes: number;
  /** The month at whose start the nodes must be in service. */
  readonly month: number;
  /** The month at whose start they must be ordered. Without a lead time, it is `month`. */
  readonly orderBy: number;
  /** The price of buying all these nodes, in whole units of the currency. */
  readonly purchase?: number;
}

/** The earliest order comes first. */
export function ordersOf(pools: readonly SupplyPool[], steps: readonly Step[]): Order[] {
  const orders = steps.flatMap(({ added = {} }, index) =>
    pools.flatMap(({ name, procurement }): Order | [] => {
      const { ownership, leadMonths = 0 } = procurement;
      const [month, nodes] = [index + 1, added[name]];
      if (nodes === undefined) return [];
      const price = procurement.ownership === "owned" ? procurement.purchasePrice : undefined;
      const purchase = price !== undefined && { purchase: Math.round(nodes * price) };
      // Inside the lead time, a rented pool can only return to the size that it has today.
      return { pool: name, ownership, nodes, month, orderBy: Math.max(1, month - leadMonths), ...purchase };
    }),
  );
  return orders.sort((a, b) => a.orderBy - b.orderBy);
}
