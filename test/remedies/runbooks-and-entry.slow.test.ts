/** `--try-fixes` on small companies with one mistake in a runbook or an entry point. */
import { afterAll, expect, it } from "vitest";
import { withValue } from "../../src/base/units/plain-data.ts";
import type { Summary } from "../../src/report/summary/types.ts";
import { Workspace } from "../app/cli/harness.ts";
import {
  CITY,
  type Company,
  PG,
  PORTAL,
  rpo,
  rto,
  scenarioOfCompany,
  workload,
} from "../capacity/designs/support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

/** Three replicas, one in each centre. */
function spread(kind: string, app: string): unknown {
  const constraint = {
    maxSkew: 1,
    topologyKey: "topology.kubernetes.io/zone",
    whenUnsatisfiable: "DoNotSchedule",
    labelSelector: { matchLabels: { app } },
    ...(kind === "Deployment" && { matchLabelKeys: ["pod-template-hash"], nodeTaintsPolicy: "Honor" }),
  };
  return withValue(
    workload(kind, app, 3),
    ["spec", "template", "spec", "topologySpreadConstraints"],
    [constraint],
  );
}
const service = (name: string, selector: object) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name, namespace: "shop" },
  spec: { selector, ports: [{ port: 80 }] },
});
const WEB = [spread("Deployment", "portal"), service("portal", { app: "portal" })];
const DATABASE = [spread("StatefulSet", "pg"), service("pg", { app: "pg", "spilo-role": "master" })];
const SYNC = { rules: [{ of: PG, profile: "patroni", primaryIn: ["a"], replication: { mode: "sync" } }] };
const ETCD = [{ fence: { of: "etcd", in: "city" } }, { forceNewCluster: "etcd-far-0", duration: "2m" }];

function company(scope: object, atMost: string, spec: object, fields: object = {}): Company {
  return {
    remoteNodes: 2,
    objectives: [rto(atMost, scope)],
    workload: { objects: WEB, calls: [], ...fields },
    spec: {
      horizon: "30m",
      failures: [{ name: "loss", kind: "power", scope, at: "2m" }],
      controlPlane: { etcd: { members: { a: 1, b: 1, far: 1 } } },
      applications: undefined,
      data: undefined,
      ...spec,
    },
  };
}
const entries = (...entryPoints: readonly object[]) => ({
  horizon: "15m",
  controlPlane: { managed: true },
  network: { entryPoints },
});
const runbook = (...steps: readonly object[]) => [
  { name: "dr", when: { unreachable: { location: "city", for: "1m" } }, after: "2m", do: steps },
];
const WITH_DATABASE = { objects: [...WEB, ...DATABASE], calls: [{ from: PORTAL, to: "shop/pg" }] };
const STORE = { applications: SYNC, data: [{ of: PG, writes: "10/s" }] };

it.each<[string, Company, RegExp[]]>([
  [
    "a long TTL",
    company({ centre: "a" }, "3m", entries({ name: "gslb", kind: "dns", ttl: "10m" })),
    [/^gslb: ttl 10m -> 1m$/],
  ],
  [
    "a load balancer with both hosts in one centre",
    company({ centre: "a" }, "2m", entries({ name: "vip", kind: "vrrp", in: ["a", "a"] })),
    [/^vip: in \[a, a\] -> \[a, a, b\]$/],
  ],
  [
    "no runbook",
    company(CITY, "55m", { horizon: "1h" }),
    [/^new runbook recover-city: add fence and forceNewCluster/],
  ],
  [
    "a runbook that stops at etcd",
    {
      ...company(CITY, "20m", { ...STORE, actors: runbook(...ETCD) }, WITH_DATABASE),
      objectives: [rto("20m", CITY), rpo("1m", CITY)],
    },
    [/^runbook dr: add .*relaxReplication for shop\/pg$/],
  ],
  [
    "an external standby that nothing promotes",
    {
      ...company(
        CITY,
        "20m",
        {
          external: [
            { name: "db", failover: "60s", centres: ["a", "b"], standby: { centres: ["far"], lag: "1s" } },
          ],
          actors: runbook(...ETCD),
        },
        { calls: [{ from: PORTAL, to: "default/db" }] },
      ),
      objectives: [rto("20m", CITY), { ...rpo("1m", CITY), of: "external/db" }],
    },
    [/^runbook dr: add fence and promoteReplica for .*db/],
  ],
  [
    "a cold standby cluster that nothing scales up",
    company(CITY, "20m", {
      controlPlane: undefined,
      clusters: [
        { name: "main", centres: ["city"] },
        { name: "spare", centres: ["far"], replicas: "0%" },
      ],
      actors: runbook({ shiftTrafficFrom: "city" }),
    }),
    [/^runbook dr: add scaleUp$/],
  ],
])("meets the objectives despite %s", async (_, flawed, expected) => {
  workspace.write("shop.yaml", scenarioOfCompany(flawed));
  const args = "run shop.yaml --try-fixes --no-challenge --json --replications 1 --workers 0 --out out".split(
    " ",
  );
  const { stdout, stderr } = await workspace.inFolder(...args);
  expect(stdout, stderr).not.toBe("");
  const { solution } = (JSON.parse(stdout).answer as Summary).improvements ?? {};
  expect([solution?.label, solution?.changes.map(({ text }) => text)], solution?.remaining.join()).toEqual([
    "MET",
    expected.map((text) => expect.stringMatching(text)),
  ]);
});
