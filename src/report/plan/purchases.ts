/** Sums the orders for owned machines. */
import { sum } from "d3-array";
import type { NodeOrder } from "../../capacity/months/orders.ts";

export interface Purchases {
  readonly orders: readonly NodeOrder[];
  readonly nodes: number;
  /** It is undefined unless every machine has a purchase price. */
  readonly cost: number | undefined;
  /** All orders that are due in the earliest month. */
  readonly first: Pick<NodeOrder, "nodes" | "orderBy"> | undefined;
}

export function purchasesOf({ orders: all }: { readonly orders: readonly NodeOrder[] }): Purchases {
  const orders = all.filter(({ ownership }) => ownership === "owned");
  const nodesOf = (some: readonly NodeOrder[]): number => sum(some, ({ nodes }) => nodes);
  const orderBy = orders[0]?.orderBy;
  const isPriced = orders.every(({ purchase }) => purchase !== undefined);
  return {
    orders,
    nodes: nodesOf(orders),
    cost: isPriced ? sum(orders, ({ purchase }) => purchase) : undefined,
    first:
      orderBy === undefined
        ? undefined
        : { orderBy, nodes: nodesOf(orders.filter((order) => order.orderBy === orderBy)) },
  };
}
