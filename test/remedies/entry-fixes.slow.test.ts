import { afterAll, expect, it } from "vitest";
import { SECOND } from "../../src/base/units/time.ts";
import type { FixName } from "../../src/remedies/list/remedy.ts";
import { Workspace } from "../app/cli/harness.ts";
import type { Company } from "../capacity/designs/support.ts";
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
} from "./entry-designs.ts";
import { alternativesFor } from "./situations.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const NEWER_TTL = "external-dns.kubernetes.io/ttl";
const CLOUDFLARE = "external-dns.alpha.kubernetes.io/cloudflare-proxied";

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
  ["apiLoadBalancer", ONE_API_ADDRESS, ["apiServer.clients a-app-0 -> all"]],
])("%s for %j tries %j, each only once", async (fix, company, expected) => {
  expect((await asked(fix, company)).texts).toEqual(expected);
});

it.each<[FixName, Company, object]>([
  ["shorterTtl", exposed({ [TTL]: "300" }, DNS), { [TTL]: "60" }],
  ["shorterTtl", exposed({ [NEWER_TTL]: "300" }, DNS), { [NEWER_TTL]: "60" }],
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

it("gives a network without routing BGP and BFD, only once", async () => {
  const { found, texts } = await asked("rerouting", {});
  expect(found[0]?.files.field(["topology", "routing"])).toMatchObject({
    protocol: "bgp",
    bfd: expect.anything(),
  });
  expect(texts).toHaveLength(1);
  expect(texts).toMatchSnapshot();
});

it("knows that the checks of Google's network load balancer are fixed", async () => {
  const { texts, obstacles } = await asked("fasterChecks", exposed({}, { ...CLOUD, provider: "google" }));
  expect([texts, obstacles[0]]).toEqual([[], expect.stringContaining("have no settings")]);
});

it.each([
  ["2m", 40, [50]],
  ["2m", 120, [75]],
  ["1m", 120, []],
  ["50s", 40, []],
  ["40s", 40, []],
])("shortens a grace period of %s with a lease of %d s to %j s", async (grace, lease, seconds) => {
  const controlPlane = { controllerManager: { nodeMonitorGracePeriod: grace } };
  const { found, obstacles } = await asked("gracePeriod", {
    spec: { controlPlane, kubelet: { nodeLeaseDurationSeconds: lease } },
  });
  const timers = found.map(({ model }) => model.controlPlane.controllerManager);
  expect(timers.map((one) => one.nodeMonitorGracePeriodUs / SECOND)).toEqual(seconds);
  expect(obstacles).toHaveLength(1 - seconds.length);
  if (lease === 40) for (const text of obstacles) expect(text).toContain("45s");
});

const externalDns = (...args: string[]) => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "dns", namespace: "shop" },
  spec: {
    selector: { matchLabels: { app: "dns" } },
    template: {
      metadata: { labels: { app: "dns" } },
      spec: { containers: [{ name: "dns", image: "external-dns", args }] },
    },
  },
});
const SLOW_DNS = { ...DNS, ttl: "5m" };

it.each<[string, Company, number[]]>([
  ["an alias record on AWS", exposed({}, SLOW_DNS, CLOUD), [60]],
  ["Cloudflare's annotation", exposed({ [CLOUDFLARE]: "false" }, SLOW_DNS), [60]],
  ["Cloudflare's flag", { ...entries(SLOW_DNS), objects: [externalDns("--provider=cloudflare")] }, [60]],
  ["another provider", { ...entries(SLOW_DNS), objects: [externalDns("--provider=azure")] }, [60, 30, 10]],
])("keeps the TTL within the limit of %s", async (_, company, seconds) => {
  const { found, obstacles } = await asked("shorterTtl", company);
  expect(found.map(({ model }) => model.network.entryPoints?.[0])).toMatchObject(
    seconds.map((ttl) => ({ ttlUs: ttl * SECOND })),
  );
  expect(obstacles).toHaveLength(3 - seconds.length);
  for (const { changes } of found) expect(changes[0]?.manualSteps).toHaveLength(1);
});

it.each([
  ["azure", 10],
  ["google", 30],
])(
  "keeps the DNS checks in front of %s at an interval of %d s, and their timeout below it",
  async (provider, every) => {
    const dns = { ...DNS, check: { every: "60s", timeout: "10s" } };
    const { found } = await asked("fasterChecks", exposed({}, dns, { ...CLOUD, provider }));
    const own = found.filter(({ changes }) => changes[0]?.of === DNS.name);
    expect(own.map(({ model }) => model.network.entryPoints?.[0])).toMatchObject(
      [9, 5].map((timeout) => ({ check: { everyUs: every * SECOND, timeoutUs: timeout * SECOND } })),
    );
  },
);

it("gives the peers of MetalLB a BFD profile", async () => {
  const [first] = (await asked("fasterChecks", METALLB)).found;
  expect(first?.files.fieldEdits().map(({ object }) => object)).toEqual([
    null,
    "BFDProfile lb-bfd",
    "BGPPeer router",
  ]);
  expect(first?.model.network.entryPoints?.[0]).toHaveProperty("bfd");
});

it.each([
  ["2m", false],
  ["6m", undefined],
])("keeps what a shift of %s says about a TTL of 5m that it shortens", async (duration, stepsIncludeTtl) => {
  const actors = [{ name: "oncall", at: "4m", do: [{ shiftTrafficFrom: "a", duration }] }];
  const network = { entryPoints: [{ ...DNS, ttl: "5m" }] };
  const { found } = await asked("shorterTtl", { spec: { network, actors } });
  const dns = found[0]?.model.network.entryPoints?.find((entry) => entry.kind === "dns");
  expect([dns?.ttlUs, dns?.stepsIncludeTtl]).toEqual([60e6, stepsIncludeTtl]);
});
