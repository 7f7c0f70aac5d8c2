/** `web` has three pods, one on each node, and gets 50 requests per second. */
import { describe, expect, it } from "vitest";
import { ejectedCount } from "../../../src/cluster/entry-points/rules/passive.ts";
import { rankCauses } from "../../../src/report/causes.ts";
import { app, type Parts, READINESS, run, totalsOf } from "./runs.ts";

const namespace = (metadata: string): string =>
  `{ apiVersion: v1, kind: Namespace, metadata: { name: default, ${metadata} } }`;
const ISTIO = namespace("labels: { istio-injection: enabled }");
const LINKERD = namespace("annotations: { linkerd.io/inject: enabled }");
const istio = (kind: string, spec: string): string =>
  `{ apiVersion: networking.istio.io/v1, kind: ${kind}, metadata: { name: web }, spec: { ${spec} } }`;
const retries = (fields: string): string =>
  istio(
    "VirtualService",
    `hosts: [web], http: [{ route: [{ destination: { host: web } }], retries: { ${fields} } }]`,
  );
const policy = (fields: string): string =>
  istio("DestinationRule", `host: web, trafficPolicy: { ${fields} }`);

const WEB = app("web", { replicas: 3, resources: "requests: { cpu: 500m }" });
const SLEEPING = app("web", {
  replicas: 3,
  container: `${READINESS}, lifecycle: { preStop: { sleep: { seconds: 10 } } }`,
});
const IN_CLUSTER = "from: { a: 50/s }, inCluster: true";
const REGULAR = "nativeSidecars: false";
const ROLLOUT = [
  "rollouts: [{ at: 2m, deployment: default/web, change: template }]",
  'timings: [{ of: "*/*/*", stop: 0s }]',
];
const NODE_FAILURE = "failures: [{ kind: power, scope: { nodeOf: deployment/default/web }, at: 2m }]";

const inRollout = (objects: string[], workload: string[] = [], parts: Parts = {}) =>
  run({ objects, traffic: IN_CLUSTER, workload: [...ROLLOUT, ...workload], horizon: "4m", ...parts });
const lostInRollout = (...parts: Parameters<typeof inRollout>): number =>
  totalsOf(inRollout(...parts)).failed;
const lostWithNode = (...mesh: string[]): number =>
  totalsOf(run({ objects: [...mesh, ...WEB], traffic: IN_CLUSTER, spec: [NODE_FAILURE], horizon: "4m" }))
    .failed;

describe("in a rollout without a preStop hook", () => {
  it("only the clients in the mesh are spared the refused connections", () => {
    expect(lostInRollout(WEB)).toBeGreaterThan(1);
    expect(lostInRollout([ISTIO, ...WEB])).toBe(0);
    expect(lostInRollout([LINKERD, ...WEB])).toBe(0);
    expect(lostInRollout([ISTIO, ...WEB], [], { traffic: "from: { a: 50/s }" })).toBeGreaterThan(1);
  });

  it("Istio retries neither TCP nor a route with 0 attempts", () => {
    const tcp = WEB.map((text) => text.replace("[{ port: 80 }]", "[{ name: tcp-db, port: 80 }]"));
    expect(lostInRollout([ISTIO, ...tcp])).toBeGreaterThan(1);
    expect(lostInRollout([ISTIO, retries("attempts: 0"), ...WEB])).toBeGreaterThan(1);
  });

  it("a consistent hash sends a retry to the same pod", () => {
    const hashed = policy("loadBalancer: { consistentHash: { useSourceIp: true } }");
    expect(lostInRollout([ISTIO, hashed, ...WEB])).toBeGreaterThan(1);
  });

  it("a proxy that outlives its application answers 503, which is retried only on request", () => {
    expect(lostInRollout([ISTIO, ...WEB], [REGULAR])).toBeGreaterThan(1);
    expect(
      lostInRollout([ISTIO, retries("attempts: 2, retryOn: '503,connect-failure'"), ...WEB], [REGULAR]),
    ).toBe(0);
  });

  it("the calls of a pod in the mesh are retried", () => {
    const lost = (...mesh: string[]): number => {
      const workload = [
        "calls: [{ from: deployment/default/web, to: default/api }]",
        ...ROLLOUT.map((line) => line.replace("default/web", "default/api")),
      ];
      return totalsOf(
        run({ objects: [...mesh, ...app("web"), ...app("api", { replicas: 3 })], nodes: [6], workload }),
      ).failed;
    };
    expect(lost()).toBeGreaterThan(1);
    expect(lost(ISTIO)).toBe(0);
  });
});

it("a preStop sleep helps only if the proxy outlives it", () => {
  const external = { traffic: "from: { a: 50/s }" };
  const waiting = LINKERD.replace(
    "enabled",
    "enabled, config.alpha.linkerd.io/proxy-wait-before-exit-seconds: '15'",
  );
  const early = inRollout([LINKERD, ...SLEEPING], [REGULAR], external);
  expect(rankCauses([early])[0]?.remedy).toContain("proxy-wait-before-exit-seconds");
  expect(lostInRollout([waiting, ...SLEEPING], [REGULAR], external)).toBe(0);
  expect(lostInRollout([LINKERD, ...SLEEPING], [], external)).toBe(0);
});

describe("after a node failure", () => {
  const THIRD_FOR_40S = (50 / 3) * 40;

  it("Istio's defaults do not shorten the dip, nor does ejecting 10 % of three pods", () => {
    expect(lostWithNode(ISTIO)).toBeGreaterThan(THIRD_FOR_40S);
    expect(lostWithNode(ISTIO, policy("outlierDetection: { consecutive5xxErrors: 5 }"))).toBeCloseTo(
      lostWithNode(ISTIO),
      9,
    );
  });

  it("the dead pod is ejected after the connect timeout, unless too few pods would remain", () => {
    const ejecting = (more: string) =>
      policy(`outlierDetection: { maxEjectionPercent: 50, baseEjectionTime: 2m, ${more} }`);
    expect(lostWithNode(ISTIO, ejecting(""))).toBeCloseTo((50 / 3) * 10 + 5, 0);
    expect(lostWithNode(ISTIO, ejecting("minHealthPercent: 70"))).toBeGreaterThan(THIRD_FOR_40S);
  });

  it("a short timeout hides the dip if the proxy retries after it", () => {
    expect(lostWithNode(ISTIO, policy("connectionPool: { tcp: { connectTimeout: 1s } }"))).toBe(0);
    expect(lostWithNode(ISTIO, retries("attempts: 2, perTryTimeout: 1s, retryOn: 5xx"))).toBe(0);
    expect(lostWithNode(ISTIO, retries("attempts: 2, perTryTimeout: 1s"))).toBeGreaterThan(THIRD_FOR_40S);
  });

  it("Linkerd avoids the dead pod", () => {
    expect(lostWithNode(LINKERD)).toBe(0);
  });

  it("Envoy never ejects more than its maximum", () => {
    expect([9, 10, 20].map((pods) => ejectedCount(pods, 3, 0.1, 0))).toEqual([0, 1, 2]);
  });
});

describe("a weighted destination", () => {
  const split = (destination: string) =>
    istio(
      "VirtualService",
      `hosts: [web], http: [{ route: [{ destination: { host: web }, weight: 80 }, { destination: { ${destination} }, weight: 20 }] }]`,
    );

  it("fails its requests if the DestinationRule lacks its subset", () => {
    const result = run({
      objects: [ISTIO, split("host: web, subset: v2"), policy(""), ...WEB],
      traffic: IN_CLUSTER,
      horizon: "2m",
    });
    expect(totalsOf(result).failed).toBeCloseTo(0.2 * 50 * 60);
    expect(result.causes?.[0]?.detail).toContain("subset v2, which no DestinationRule defines");
  });

  it("can be another Service", () => {
    const workload = ["rollouts: [{ at: 2m, deployment: default/canary, change: { replicas: 0 } }]"];
    const objects = [ISTIO, split("host: canary"), ...WEB, ...app("canary", { replicas: 1 })];
    const result = run({ objects, nodes: [4], traffic: IN_CLUSTER, workload, horizon: "3m" });
    expect(totalsOf(result).failed / (0.2 * 50 * 60)).toBeCloseTo(1, 1);
    expect(result.causes?.at(-1)?.object).toBe("deployment/default/canary");
  });
});
