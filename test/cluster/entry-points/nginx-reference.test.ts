/**
 * Compares the simulator's nginx with nginx's rules, applied request by request. No recording has kube-proxy behind
 * nginx, where every node forwards to every pod and so is ejected for the failure of any pod.
 */
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import {
  freshPeer,
  NGINX_DEFAULTS,
  type NginxPeer,
  pickPeer,
  recordFailure,
  recordResponse,
} from "../../../tools/validation/entry-points/rules/nginx.ts";
import { app, run, totalsOf } from "../requests/runs.ts";

const SECONDS = 600;

function failedByRules(nodes: number, pods: number, rate: number): number {
  const stream = new RandomStreams("nginx").stream("pods");
  const peers = Array.from({ length: nodes }, freshPeer);
  const succeeds = (nowS: number, tried = new Set<NginxPeer>()): boolean => {
    const peer = pickPeer(NGINX_DEFAULTS, peers, tried, nowS);
    if (peer === undefined) return false;
    if (stream.uniform() < 1 / pods) {
      recordFailure(NGINX_DEFAULTS, peer, nowS);
      return succeeds(nowS, tried.add(peer));
    }
    recordResponse(peer);
    return true;
  };
  let failed = 0;
  for (let request = 0; request < rate * SECONDS; request++)
    if (!succeeds(100 + Math.floor(request / rate))) failed++;
  return failed / (rate * SECONDS);
}

/** One of the pods refuses connections and remains an endpoint. */
function failedInSimulator(
  nodes: readonly number[],
  pods: number,
  rate: number,
  entryPoints = "{ name: lb, kind: nginx }",
): number {
  const pod = { container: "", resources: "", service: "publishNotReadyAddresses: true" };
  const [broken = ""] = app("web", { ...pod, replicas: 1 });
  const result = run({
    objects: [...app("web", { ...pod, replicas: pods - 1 }), broken.replace("name: web", "name: broken")],
    nodes,
    traffic: `from: { a: ${rate}/s }`,
    horizon: `${120 + SECONDS}s`,
    spec: [
      `network: { entryPoints: [${entryPoints}] }`,
      "failures: [{ kind: crash, scope: { containersOf: deployment/default/broken }, at: 2m, for: 1h }]",
    ],
  });
  return totalsOf(result).failed / (rate * SECONDS);
}

describe("nginx in front of nodes that all forward to one dead pod", () => {
  it.each([
    { nodes: 3, pods: 3, rate: 50 },
    { nodes: 10, pods: 10, rate: 50 },
    { nodes: 30, pods: 10, rate: 20 },
    { nodes: 10, pods: 10, rate: 3 },
  ])("fails as many requests as its rules: $nodes nodes, $pods pods, $rate/s", ({ nodes, pods, rate }) => {
    const difference = failedInSimulator([nodes], pods, rate) - failedByRules(nodes, pods, rate);
    expect(Math.abs(difference)).toBeLessThan(0.05);
  });

  it.each([
    { rate: 8.5, simulated: 0, byRules: 0.2 },
    { rate: 15, simulated: 0.42, byRules: 0.47 },
  ])(
    "is known to fail too few near the rate that just ejects all nodes: $rate/s",
    ({ rate, simulated, byRules }) => {
      expect(failedInSimulator([10], 10, rate)).toBeCloseTo(simulated, 2);
      expect(failedByRules(10, 10, rate)).toBeCloseTo(byRules, 2);
    },
  );

  it("has only the nodes of its own centre, and gets all requests behind a virtual IP address", () => {
    const chain = "{ name: vip, kind: vrrp }, { name: lb, kind: nginx }";
    const difference = failedInSimulator([10, 10], 10, 50, chain) - failedByRules(10, 10, 50);
    expect(Math.abs(difference)).toBeLessThan(0.05);
  });
});
