/** Guesses the product of a store from a name or an address. Only the title of the product may be shown, and never the text. */

import { ALL_SIGNS, type Signs, type StoreSigns } from "./signs.ts";

const PRODUCTS = ALL_SIGNS.filter(({ store }) => store !== undefined && store.kind !== "other");

/** The words that follow a product in the name of a chart which installs its servers, as in `postgresql-ha`. */
const CHART_VARIANT =
  /(?:-(?:ha|cluster|galera|sharded|replicaset|standalone|single|server|stack|distributed))+$/;

/** Takes a name such as `REDIS_DB_HOST` or `orders-postgres`. A product counts before a general word such as `db`. */
export function storeNamedIn(name: string): StoreSigns | undefined {
  const words = name.toLowerCase().split(/[^a-z]+/);
  const isNamed = ({ store, addresses }: Signs): boolean =>
    store?.images.some((image) => words.includes(image)) === true ||
    addresses?.variables?.some((word) => words.includes(word) || words.includes(`${word}host`)) === true;
  const named = PRODUCTS.filter(isNamed).flatMap(({ store }) => store ?? []);
  return named.find((store) => store.title !== undefined || !store.isGeneralPurpose) ?? named[0];
}

/** The scheme of a URL counts before its port. */
export function storeAtAddress(address: string): StoreSigns | undefined {
  const schemes = Array.from(address.matchAll(/([a-z]+)(?:\+\w+)?:\/\//gi), ([, scheme]) =>
    scheme?.toLowerCase(),
  );
  const ports = Array.from(address.matchAll(/\w:(\d+)(?![\w.@])/g), ([, port]) => Number(port));
  const byScheme = PRODUCTS.find(({ addresses }) =>
    addresses?.schemes?.some((name) => schemes.includes(name)),
  );
  return byScheme?.store ?? storeOnPorts(ports);
}

export function storeOnPorts(ports: readonly number[]): StoreSigns | undefined {
  return PRODUCTS.find(({ store }) => store?.ports?.some((port) => ports.includes(port)))?.store;
}

/** The chart of an operator or an exporter, such as `mariadb-operator`, installs no store. */
export function storeOfChart(chart: string): StoreSigns | undefined {
  const name = chart.replace(CHART_VARIANT, "");
  return storeNamedIn(name.replace(/^.*-/, "")) && storeNamedIn(name);
}
