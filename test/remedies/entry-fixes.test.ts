import { afterAll, expect, it } from "vitest";
import type { FixName } from "../../src/remedies/list/remedy.js";
import { Workspace } from "../app/cli/harness.js";
import type { Company } from "../capacity/designs/support.js";
import {
  CLOUD,
  DNS,
  entries,
  exposed,
  HAPROXY,
  METALLB,
  NLB,
  ONE_API_ADDRESS,
  OWN_MANIFESTS,
  PROXY_BEHIND_VRRP,
  TTL,
} from "./entry-designs.js";
import { alternativesFor } from "./situations.js";

const workspace = new Workspace();
afterAll(() => workspace.remove());

async function asked(fix: FixName, company: Company) {
  const cause = { of: "service/shop/front" };
  const all = await alternativesFor(workspace, company, { fix, subject: "entryPoint/lb", cause });
  expect(all.found.flatMap(({ again }) => again)).toEqual([]);
  for (const { caveats } of all.found.flatMap(({ changes }) => changes)) expect(caveats).toHaveLength(1);
  return all;
}

it.each<[FixName, Company, string[]]>([
  ["shorterTtl", entries({ ...DNS, ttl: "1h" }), ["1m", "30s", "10s"].map((ttl) => `gslb: ttl 1h -> ${ttl}`)],
  ["shorterTtl", entries({ ...DNS, ttl: "5s" }), []],
  ["shorterTtl", { spec: { network: undefined } }, ["entryFailover 1m -> 30s", "entryFailover 1m -> 20s"]],
  [
    "fasterChecks",
    entries({ ...DNS, ttl: "10s", check: { every: "30s" } }, HAPROXY),
    [
      "lb: check every 2s -> 1s, failures 3 -> 2",
      "gslb: check every 30s -> 10s",
      "gslb: check every 30s -> 10s, failures 3 -> 2",
    ],
  ],
  ["entryPlaces", entries({ ...HAPROXY, in: ["a"] }), ["lb: in [a] -> [a, b]"]],
  [
    "entryPlaces",
    entries({ name: "lb", kind: "vrrp", nodes: ["a-app-0"] }),
    ["lb: nodes [a-app-0] -> [a-app-0, b-app-0]"],
  ],
  ["entryPlaces", exposed({}, { ...CLOUD, in: ["b"] }), ["lb: in [b] -> [b, a]"]],
  ["automaticFailback", entries({ ...DNS, failback: "manual" }), ["gslb: failback manual -> automatic"]],
  ["serviceCheck", entries({ ...DNS, check: { service: "shop/portal" } }), []],
  ["gracePeriod", {}, ["nodeMonitorGracePeriod 50s -> 25s"]],
  ["tolerations", OWN_MANIFESTS, ["default tolerationSeconds 300 -> 30"]],
  ["entryPlaces", PROXY_BEHIND_VRRP, ["lb and proxy: in [a] -> [a, b]"]],
  ["rerouting", { spec: { provider: "eks", controlPlane: { managed: true } } }, []],
  [
    "etcdLayout",
    {
      spec: {
        controlPlane: { etcd: { members: { a: 1, b: 1, far: 1 } } },
        failures: [{ kind: "power", scope: { site: "city" }, at: "3m" }],
      },
    },
    [],
  ],
  ["rerouting", {}, ["routing with BGP and BFD"]],
  ["apiLoadBalancer", ONE_API_ADDRESS, ["apiServer.clients a-app-0 -> all"]],
])("%s for %j tries %j, each only once", async (fix, company, expected) => {
  expect((await asked(fix, company)).texts).toEqual(expected);
});

it.each<[FixName, Company, object]>([
  ["shorterTtl", exposed({ [TTL]: "300" }, DNS), { [TTL]: "60" }],
  ["crossZone", exposed({}, CLOUD), { [`${NLB}cross-zone-load-balancing-enabled`]: "true" }],
  [
    "crossZone",
    exposed({ [`${NLB}attributes`]: "a=b,load_balancing.cross_zone.enabled=false" }, CLOUD),
    { [`${NLB}attributes`]: "a=b,load_balancing.cross_zone.enabled=true" },
  ],
  [
    "fasterChecks",
    exposed({ [`${NLB}healthcheck-interval`]: "30" }, CLOUD),
    {
      [`${NLB}healthcheck-interval`]: "6",
      [`${NLB}healthcheck-timeout`]: "5",
      [`${NLB}healthcheck-unhealthy-threshold`]: "2",
    },
  ],
])("%s edits the annotations of %j, and not the scenario", async (fix, company, expected) => {
  const [first] = (await asked(fix, company)).found;
  const edits = first?.files.edits.filter((edit) => edit.op === "set") ?? [];
  expect(Object.fromEntries(edits.map(({ path, value }) => [path.at(-1), value]))).toEqual(expected);
});

it("knows that the checks of Google's network load balancer are fixed", async () => {
  const { texts, obstacles } = await asked("fasterChecks", exposed({}, { ...CLOUD, provider: "google" }));
  expect([texts, obstacles[0]]).toEqual([[], expect.stringContaining("have no settings")]);
});

it("gives the peers of MetalLB a BFD profile", async () => {
  const [first] = (await asked("fasterChecks", METALLB)).found;
  expect(first?.files.fieldEdits().map(({ object }) => object)).toEqual([
    null,
    "BFDProfile lb-bfd",
    "BGPPeer router",
  ]);
  expect(first?.model.network.entryPoints?.[0]).toHaveProperty("bfd");
});
