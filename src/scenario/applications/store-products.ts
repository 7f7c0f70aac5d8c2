/** Guesses the product of a store from a name or an address. Only the title of the product may be shown, and never the text. */

import { ALL_SIGNS, anySign, type Signs, type StoreSigns } from "./signs.ts";

export const STORES = ALL_SIGNS.filter(({ store }) => store !== undefined && store.kind !== "other");

const REPLICATOR = anySign(({ profiles = [] }) =>
  profiles.flatMap(({ role, words = [] }) => (role === "replicator" ? words : [])),
);
/** The words that follow a product in the name of a chart which installs its servers, as in `postgresql-ha`. */
const CHART_VARIANT = new RegExp(
  `(?:-(?:ha|cluster|sharded|replicaset|standalone|single|server|stack|distributed|${REPLICATOR}))+$`,
);

/** Takes a name such as `REDIS_DB_HOST` or `orders-postgres`. A product counts before a general word such as `db`. */
export function storeNamedIn(name: string): StoreSigns | undefined {
  const words = wordsOf(name).map((word) => word.replace(/\d+$/, ""));
  const named = STORES.filter((product) =>
    productWords(product).some((word) => words.includes(word)),
  ).flatMap(({ store }) => store ?? []);
  return named.find((store) => store.title !== undefined || !store.isGeneralPurpose) ?? named[0];
}

/** The scheme of a URL counts before its port. */
export function storeAtAddress(address: string): StoreSigns | undefined {
  const schemes = Array.from(address.matchAll(/([a-z][a-z0-9]*)(?:\+\w+)?:\/\//gi), ([, scheme]) =>
    scheme?.toLowerCase(),
  );
  const ports = Array.from(address.matchAll(/\w:(\d+)(?![\w.@])/g), ([, port]) => Number(port));
  const byScheme = STORES.find(({ addresses }) => addresses?.schemes?.some((name) => schemes.includes(name)));
  return byScheme?.store ?? storeOnPorts(ports);
}

export function storeOnPorts(ports: readonly number[]): StoreSigns | undefined {
  return STORES.find(({ store }) => store?.ports?.some((port) => ports.includes(port)))?.store;
}

/** The chart of an operator or an exporter, such as `mariadb-operator`, installs no store. */
export function storeOfChart(chart: string): StoreSigns | undefined {
  const name = chart.replace(CHART_VARIANT, "");
  return storeNamedIn(name.replace(/^.*-/, "")) && storeNamedIn(name);
}

export function productWords({ store, addresses }: Signs): string[] {
  return [...(store?.images ?? []), ...(addresses?.variables ?? [])];
}

/** Splits `dbPassword`, `DB_PASSWORD` and `DBPASSWORD` alike. */
export function wordsOf(name: string): string[] {
  return name
    .replace(/(?<=[a-z])(?=[A-Z][a-z])/g, " ")
    .toLowerCase()
    .replace(/(?:host|pass|ur[il])(?:name|word)?(?![a-z])/g, " $&")
    .split(/[^a-z0-9]+/)
    .filter((word) => word !== "");
}
