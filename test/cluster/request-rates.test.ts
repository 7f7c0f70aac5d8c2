import { expect, it } from "vitest";
import type { Model } from "../../src/cluster/model/model.ts";
import { requestRates } from "../../src/cluster/model/request-rates.ts";
import { DB, modelWith, type Partly, WEB } from "../hand-made.ts";

function served(kind: "Deployment" | "StatefulSet", name: string, replicas: number) {
  const [metadata, labels] = [{ namespace: "shop", name }, { app: name }];
  return [
    { kind, metadata, replicas, template: { labels } },
    { kind: "Service", metadata, selector: labels },
  ] as const;
}

const TO_DB = { from: WEB, namespace: "shop", service: "db", fraction: 0.5, times: 3 };
const USERS = { namespace: "shop", service: "web", ratePerSecond: [40, 0, 20] };

/** The users' rates are doubled, to 80/s in centre a and 40/s in c. Returns the requests of the workload, and of one pod. */
function ratesOf(of: string, fields: Partly<Model>) {
  const objects = [...served("Deployment", "web", 2), ...served("StatefulSet", "db", 4)];
  const { total = 0, perPod = 0 } =
    requestRates(
      modelWith({ objects, traffic: [USERS], discovery: { calls: [TO_DB] }, ...fields }),
      () => 2,
    ).get(of) ?? {};
  return [total, perPod].map(Math.round);
}

it.each([
  [{ needs: "member" }, {}, 45],
  [{ needs: "primary" }, {}, 180],
  [{ needs: "primary" }, { shards: { pods: [[], []] } }, 90],
  [{ needs: "primary", name: "other" }, {}, 45],
  [{ endpoints: "replicaLabel" }, {}, 60],
] as const)(
  "of 180 calls to a Service with %j of a store with %j, a pod gets %d",
  (service, store, perPod) => {
    const applications = [
      {
        members: [{ workload: DB, role: "member", replicas: 4 }],
        services: [{ namespace: "shop", name: "db", ...service }],
        ...store,
      },
    ] as const;
    expect(ratesOf(DB, { applications })).toEqual([180, perPod]);
  },
);

it("a cycle of calls adds up to its limit", () => {
  expect(ratesOf(WEB, { discovery: { calls: [{ ...TO_DB, service: "web", times: 1 }] } })).toEqual([
    240, 120,
  ]);
});

it.each([
  [false, 180 * 4 * 0.25],
  [true, 0],
])("only new connections ask the DNS server (node-local cache: %s)", (nodeLocal, lookups) => {
  const calls = [{ ...TO_DB, service: "other", by: "dns", keepAlive: { fraction: 0.75 } }] as const;
  expect(ratesOf(DB, { discovery: { calls, dns: { server: TO_DB, lookups: 4, nodeLocal } } })[0]).toBe(
    lookups,
  );
});

it.each([
  [{ kind: "vrrp", centres: [2] }, 80],
  [{ kind: "dns", centres: [1, 2] }, 80],
  [{ kind: "dns", prefer: [[0], [2]] }, 120],
  [
    {
      kind: "dns",
      weights: [
        { centres: [0], weight: 3 },
        { centres: [2], weight: 1 },
      ],
    },
    90,
  ],
  [{ kind: "loadBalancer", centres: [0, 2] }, 60],
  [{ kind: "nodePort", centres: [1] }, 120],
] as const)("with a standby in c, the entry point %j leads %d requests to the cluster", (entry, total) => {
  const network = { standby: [2], entryPoints: [entry] };
  expect(ratesOf(WEB, { network })[0]).toBe(total);
  expect(ratesOf(WEB, { network, traffic: [{ ...USERS, inCluster: true }] })[0]).toBe(80);
});
