/** Estimates from its name what a chart or a kind that is not simulated can hide. That decides the order of the gaps. */

import type { Omission } from "../../base/problem.ts";
import type { StoreSigns } from "../applications/signs.ts";
import { storeNamedIn, storeOfChart } from "../applications/store-products.ts";
import { PROXY_PROGRAMS } from "../balancers/registry.ts";

type GapFacts = Pick<Omission, "holdsData" | "category" | "product">;

const PROXY_KIND =
  /(?<!Egress)(?:Proxy|Gateway)|Ingress|Route$|LoadBalancer|Virtual(?:Service|Server)|Tunnel/;
const PROXY_CHART = /ingress|gateway|proxy$|load-balancer|cloudflared/;

export function factsOfChart(chart: string | undefined): GapFacts {
  if (chart === undefined) return {};
  const store = storeOfChart(chart);
  if (store !== undefined) return factsOfStore(store);
  const isProxy = PROXY_CHART.test(chart) || PROXY_PROGRAMS.some(({ imageName }) => imageName.test(chart));
  return isProxy ? { category: "proxy" } : {};
}

/** A folder that is left out is usually named after its chart, or after what it installs. A file has an extension, and gives undefined. */
export function folderNameOf({ subject, kind, key }: Omission): string | undefined {
  return kind === undefined && key === undefined ? /(?:^|\/)([\w-]+)\/?$/.exec(subject)?.[1] : undefined;
}

/** A kind shows its product itself, so the facts do not repeat that. */
export function factsOfKind(kind: string, holdsData: boolean): GapFacts {
  if (!holdsData) return PROXY_KIND.test(kind) ? { category: "proxy" } : {};
  const store = storeNamedIn(
    kind.replace(/(?:Cluster|Instance|Server|Replication|Failover)$/, "").toLowerCase(),
  );
  const isOther = store === undefined ? /Cache|ReplicationGroup/.test(kind) : !store.isGeneralPurpose;
  return { holdsData, ...(isOther && { category: "otherStore" }) };
}

/** A store of an unknown product counts as a database. */
export function factsOfStore(store: StoreSigns | undefined): GapFacts {
  return {
    holdsData: true,
    category: store === undefined || store.isGeneralPurpose ? "database" : "otherStore",
    ...(store?.title !== undefined && { product: store.title }),
  };
}
