import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { adviceFor } from "../../../src/remedies/list/list.ts";
import { type App, app, type Parts, READINESS, run, totalsOf } from "../requests/runs.ts";

const RATE = 50;
const LOCAL = "type: LoadBalancer, externalTrafficPolicy: Local";
const NODES = "nodes: [a-w-0, a-w-1, a-w-2]";

/** Puts one pod on each of the nodes with these numbers. */
function on(nodes: readonly number[], name = "web"): App {
  const values = nodes.map((node) => `a-w-${node}`).join(", ");
  const allowed = `nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [${values}] }] }]`;
  const apart = `[{ topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: ${name} } } }]`;
  const required = "requiredDuringSchedulingIgnoredDuringExecution";
  const pod = `affinity: { nodeAffinity: { ${required}: { ${allowed} } }, podAntiAffinity: { ${required}: ${apart} } }`;
  return { replicas: nodes.length, service: LOCAL, pod };
}

const dies = (node: number): string => `failures: [{ kind: power, scope: { node: a-w-${node} }, at: 2m }]`;

function behind(settings: string, web: App, spec: readonly string[] = [], parts: Parts = {}): Replication {
  const network = `network: { entryPoints: [{ name: vip, ${NODES}, ${settings} }] }`;
  return run({ objects: app("web", web), horizon: "5m", ...parts, spec: [network, ...spec] });
}

/** The failed requests, as the number of seconds in which that many are sent. */
const lostSeconds = (result: Replication): number => totalsOf(result).failed / RATE;

function expectBetween(value: number, low: number, high: number): void {
  expect(value).toBeGreaterThanOrEqual(low);
  expect(value).toBeLessThanOrEqual(high);
}

/** Three advertisement intervals and the skew, counted from the last advertisement. */
const expectOneTakeover = (result: Replication): void => expectBetween(lostSeconds(result), 2, 4);

describe("a virtual IP in front of a Local Service", () => {
  it("serves from the next node's own pod as soon as the address has moved", () => {
    expectOneTakeover(behind("kind: vrrp", on([0, 1, 2]), [dies(0)]));
  });

  it("is not advised to get the redundant hosts that it has", () => {
    const { causes = [] } = behind("kind: vrrp", on([0, 1, 2]), [dies(0)]);
    const cause = present(
      causes.find(({ kind }) => kind === "entryPoint"),
      "the takeover loses requests",
    );
    expect(adviceFor({ object: cause.object, chain: [], field: undefined, cause })).toMatch(
      /^make entry point vip fail over sooner/,
    );
  });

  it("is not affected by the loss of a pod on another node", () => {
    expect(lostSeconds(behind("kind: vrrp", on([0, 1, 2]), [dies(1)]))).toBe(0);
  });

  it("skips the nodes without a pod", () => {
    expectOneTakeover(behind("kind: vrrp", on([0, 2]), [dies(0)]));
    expectOneTakeover(behind("kind: vrrp", on([1, 2]), [dies(1)]));
    expectOneTakeover(behind("kind: vrrp, check: {}", on([1, 2]), [dies(1)]));
  });

  it("stays on a node without a pod if it does not follow the endpoints", () => {
    const result = behind("kind: vrrp, followsEndpoints: false", on([0, 2]), [dies(0)]);
    expect(lostSeconds(result)).toBeCloseTo(180, 6);
    expect(result.causes?.at(-1)?.kind).toBe("localTrafficPolicy");
  });

  it("leaves a drained node with its endpoint, or after the failed checks if it has a check", () => {
    const web = {
      ...on([0, 1]),
      container: `${READINESS}, lifecycle: { preStop: { sleep: { seconds: 5 } } }`,
    };
    const drain = "actors: [{ name: operator, at: 2m, do: [{ drain: { node: a-w-0 } }] }]";
    // The terminating pod keeps the address, and its endpoint is removed shortly after its server has stopped.
    expectBetween(lostSeconds(behind("kind: vrrp", web, [drain])), 0.01, 4);
    const checking = behind("kind: vrrp, check: { every: 5s, timeout: 1s, failures: 3 }", web, [drain]);
    expectBetween(lostSeconds(checking), 10, 16);
    expect(checking.causes?.at(-1)?.kind).toBe("nodeWithoutPod");
  });

  it("leads to the ingress controller on the node that holds it", () => {
    const ingress = "{ name: proxy, kind: ingress, workload: deployment/default/proxy }";
    const objects = [...app("proxy", on([0, 1], "proxy")), ...app("web", { ...on([2]), service: "" })];
    for (const check of ["", "check: {}"]) {
      const network = `network: { entryPoints: [{ name: vip, kind: vrrp, ${NODES}, ${check} }, ${ingress}] }`;
      expectOneTakeover(run({ objects, horizon: "5m", spec: [network, dies(0)] }));
    }
  });
});

describe("an anycast address in front of a Local Service", () => {
  it("loses the dead node's share of the nodes with a pod until BFD withdraws its route", () => {
    const result = behind("kind: bgp, bfd: { interval: 1s, multiplier: 3 }", on([0, 1]), [dies(0)]);
    expectBetween(2 * lostSeconds(result), 2, 3);
  });

  it("keeps a dead node's route for the hold time, although its endpoint is removed earlier", () => {
    expectBetween(2 * lostSeconds(behind("kind: bgp, hold: 150s", on([0, 1]), [dies(0)])), 62, 153);
  });
});
