/** Tests how entry points, container networks and calls between Services are compiled and validated. */
import { describe, expect, it } from "vitest";
import { simulate } from "../../src/cluster/simulate.ts";
import { formatProblem } from "../../src/kube/read/problems.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { expectProblems } from "./problems.ts";
import { memory, SMALL_SCENARIO, WEB_MANIFEST } from "./support.ts";

const BACK = WEB_MANIFEST.replaceAll("web", "back");

/** Loads the small scenario with additional lines in `spec.workload` and `spec.network`. */
function load({ network = "", workload = "", manifest = `${WEB_MANIFEST}---\n${BACK}`, files = {} }) {
  const text = SMALL_SCENARIO.replace(
    "    manifests: [web.yaml]\n",
    `    manifests: [web.yaml]\n${workload}`,
  ).replace("  workload:\n", `  network:\n    proxyMinSyncPeriod: 1s\n${network}  workload:\n`);
  return loadScenario("small.yaml", memory({ "small.yaml": text, "web.yaml": manifest, ...files }));
}

describe("entry points", () => {
  it("default to one host in every centre, and to the settings of the real software", () => {
    const { compiled, problems } = load({
      network:
        "    entryPoints: [{ name: vip, kind: vrrp }, { name: any, kind: bgp }, { name: lb, kind: loadBalancer }]\n",
    });
    expect(problems.list()).toEqual([]);
    const [vip, any, lb] = compiled?.model.network.entryPoints ?? [];
    expect(vip?.hosts.map(({ name }) => name)).toEqual(["vip-production-0", "vip-local-dr-0"]);
    expect(vip).toMatchObject({ advertUs: 1e6, preempt: true });
    expect(any).toMatchObject({ holdUs: 240e6, paths: "equal" });
    expect(lb).toMatchObject({ check: { everyUs: 2e6, failures: 3, successes: 2 } });
  });

  it("serve at most hostCapacity requests per second", () => {
    const { compiled, problems } = load({
      network: "    entryPoints: [{ name: vip, kind: vrrp, hostCapacity: 300/min }]\n",
    });
    expect(problems.list()).toEqual([]);
    expect(compiled?.model.network.entryPoints).toMatchObject([{ hostCapacity: 5 }]);
    // Users send 10 requests per second. Only one host holds the virtual IP at a time, and it can serve 5 per
    // second, so half of the requests succeed.
    const [policy] = compiled?.policies ?? [];
    if (compiled === undefined || policy === undefined) throw new Error("the scenario compiles");
    const { metrics } = simulate({ ...compiled.model, failures: [] }, policy, 0);
    const answered = metrics.find(({ metric, of }) => metric === "availability" && of === "cluster");
    expect(answered?.value).toBeCloseTo(0.5, 2);
  });

  it("report all their errors at once", () => {
    const { problems } = load({
      network: `    entryPoints:
      - { name: vip, kind: vrrp, ttl: 5s }
      - { name: vip, kind: bgp, in: [prodution] }
      - { name: lb, kind: loadBalancer, nodes: [production-web-9] }
      - { name: nginx, kind: ingress, workload: deployment/default/wep }
      - { name: other, kind: ingress }
`,
    });
    expectProblems(problems, [
      { path: "spec.network.entryPoints[0].ttl", mentions: ["dns, cloudLoadBalancer"] },
      { path: "spec.network.entryPoints[1].name", value: "vip" },
      {
        path: "spec.network.entryPoints[1].in[0]",
        value: "prodution",
        mentions: ["production, local-dr, metro"],
        suggestion: "production",
      },
      {
        path: "spec.network.entryPoints[2].nodes[0]",
        value: "production-web-9",
        mentions: ["production-web-0, production-web-1, production-web-2, local-dr-web-0, local-dr-web-1"],
        suggestion: "production-web-0",
      },
      {
        path: "spec.network.entryPoints[3].workload",
        value: "deployment/default/wep",
        mentions: ["deployment/default/web, deployment/default/back"],
        suggestion: "deployment/default/web",
      },
      { path: "spec.network.entryPoints[4].workload" },
    ]);
  });

  it("of kind ingress need an Ingress or HTTPRoute that routes to the Service", () => {
    const network = "    entryPoints: [{ name: nginx, kind: ingress, workload: deployment/default/back }]\n";
    const route = (kind: string, spec: string) =>
      `${WEB_MANIFEST}---\n${BACK}---\nkind: ${kind}\nmetadata: { name: shop }\nspec: { rules: [${spec}] }\n`;
    const ingress = (service: string) =>
      route(
        "Ingress",
        `{ http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: ${service}, port: { number: 80 } } } }] } }`,
      );
    expect(load({ network, manifest: ingress("web") }).problems.list()).toEqual([]);
    expect(
      load({ network, manifest: route("HTTPRoute", "{ backendRefs: [{ name: web }] }") }).problems.list(),
    ).toEqual([]);
    expectProblems(load({ network, manifest: ingress("back") }).problems, [
      { path: "spec.workload.traffic[0].service", value: "web", mentions: ["404"] },
    ]);
  });

  it("of kind ingress route requests by host and path, and count the rejected ones", () => {
    const network = "    entryPoints: [{ name: nginx, kind: ingress, workload: deployment/default/back }]\n";
    const manifest = `${WEB_MANIFEST}---\n${BACK}---
kind: HTTPRoute
metadata: { name: shop }
spec:
  hostnames: [shop.example]
  rules:
    - { matches: [{ path: { value: /cart } }], backendRefs: [{ name: web, weight: 3 }, { name: cart, weight: 1 }] }
    - { matches: [{ path: { value: /back } }], backendRefs: [{ name: back }] }
    - { matches: [{ path: { value: /beta }, method: POST, headers: [{ name: Beta, value: "1" }] }], backendRefs: [{ name: back }] }
`;
    const byHost = (entries: string) => {
      const text = SMALL_SCENARIO.replace(
        / {4}traffic:.*\n( {6}.*\n)*/,
        `    traffic: [${entries}]\n`,
      ).replace("  workload:\n", `  network:\n${network}  workload:\n`);
      return loadScenario("small.yaml", memory({ "small.yaml": text, "web.yaml": manifest }));
    };
    const entry = (path: string, more = "") =>
      `{ host: shop.example, path: ${path}, from: { production: 8/s }${more} }`;
    const { compiled, problems } = byHost([entry("/cart"), entry("/cart/7"), entry("/back")].join(", "));
    expectProblems(
      problems,
      Array(2).fill({ mentions: ["default/shop", "25 %", "default/cart", "500"], severity: "warning" }),
    );
    expect(compiled?.model.traffic.map(({ service, ratePerSecond }) => [service, ratePerSecond[0]])).toEqual([
      ["web", 12],
      ["cart", 4],
      ["back", 8],
    ]);
    expectProblems(
      byHost(`${entry("/cart")}, ${entry("/back")}, ${entry("/back", ", timeout: 1s")}`).problems,
      [
        { mentions: ["default/cart"], severity: "warning" },
        { path: "spec.workload.traffic[2].host", value: "default/back" },
      ],
    );
    expectProblems(byHost("{ service: web, path: /cart, from: { production: 8/s } }").problems, [
      { path: "spec.workload.traffic[0].path" },
    ]);
    expectProblems(byHost(entry("/elsewhere")).problems, [{ mentions: ["/elsewhere", "404"] }]);
    expectProblems(byHost(entry("/beta", ", method: POST")).problems, [
      { mentions: ["/beta", "404", "default/shop", "POST", "beta: 1"] },
    ]);
    const beta = entry("/beta", ", method: POST, headers: { beta: '1' }");
    const both = byHost(`${entry("/cart")}, ${beta}`);
    expect(both.compiled?.model.traffic.map(({ service }) => service)).toEqual(["web", "cart", "back"]);
  });

  it("have hosts that a failure can target by name", () => {
    const text = SMALL_SCENARIO.replace("kind: power", "kind: crash")
      .replace("centre: production }", "entryPoint: vip-production-0 }")
      .replace("  workload:\n", "  network: { entryPoints: [{ name: vip, kind: vrrp }] }\n  workload:\n");
    const { compiled, problems } = loadScenario(
      "small.yaml",
      memory({ "small.yaml": text, "web.yaml": WEB_MANIFEST }),
    );
    expect(problems.list().map(formatProblem)).toEqual([]);
    expect(compiled?.model.failures[0]?.targets).toEqual([{ kind: "entryPoint", host: 0 }]);
  });
});

describe("a container network", () => {
  const OWN = `name: ours
policies: true
ipam: blocks
nodesMax: 4
modes:
  routed: { hop: 5us, convergence: { bgp: { hold: 90s, errorWait: 30s, retry: 120s } } }
  tunnel: { overhead: 50, hop: 15us, encrypts: true }
`;

  it("is either built in, with its default mode, or loaded from a file", () => {
    const { compiled, problems } = load({ network: "    container: { plugin: flannel }\n" });
    expect(problems.list()).toEqual([]);
    expect(compiled?.model.network.container).toMatchObject({
      modeName: "vxlan",
      mode: { overheadBytes: 50 },
    });
    const custom = load({ network: "    container: { file: ours.yaml }\n", files: { "ours.yaml": OWN } });
    expectProblems(custom.problems, [
      { path: "spec.network.container", mentions: ["4 nodes", "5"], severity: "warning" },
    ]);
    expect(custom.compiled?.model.network.container).toMatchObject({
      modeName: "routed",
      mode: {
        overheadBytes: 0,
        hopUs: 5,
        convergence: { kind: "bgp", holdMs: 90_000, errorWaitMs: 30_000, retryMs: 120_000 },
      },
      network: { ipam: { kind: "blocks", prefix: 26 }, policies: { delayMs: 500 } },
    });
  });

  it("reports errors at their position, and warns about a pod MTU that is too large", () => {
    const problemsOf = (container: string, text = OWN) =>
      load({ network: `    container: ${container}\n`, files: { "ours.yaml": text } }).problems;
    expectProblems(problemsOf("{ plugin: calicoo }"), [
      { path: "spec.network.container.plugin", value: "calicoo", suggestion: "calico" },
    ]);
    expectProblems(problemsOf("{ plugin: weave, mode: vxlan }"), [
      { path: "spec.network.container.mode", value: "vxlan", mentions: ["fastdp, sleeve"] },
    ]);
    expectProblems(problemsOf("{ plugin: canal, podMtu: 1500 }"), [
      { path: "spec.network.container.podMtu", mentions: ["50 bytes", "1450 bytes"], severity: "warning" },
    ]);
    expectProblems(problemsOf("{ file: ours.yaml }", OWN.replace("hop: 5us", "hop: near")), [
      { at: "ours.yaml:6", path: "modes.routed.hop", value: "near" },
    ]);
    expectProblems(problemsOf("{ file: theirs.yaml }"), [
      { path: "spec.network.container.file", value: "theirs.yaml" },
    ]);
  });
});

it("kube-proxy pauses for a second after a sync, except in ipvs mode", () => {
  const pauseUs = (mode: string) => {
    const text = SMALL_SCENARIO.replace(
      "  workload:\n",
      `  network: { proxy: { mode: ${mode} } }\n  workload:\n`,
    );
    const { compiled } = loadScenario("small.yaml", memory({ "small.yaml": text, "web.yaml": WEB_MANIFEST }));
    return compiled?.model.network.proxyMinSyncPeriodUs;
  };
  expect(["iptables", "nftables", "ipvs"].map(pauseUs)).toEqual([1e6, 1e6, 0]);
});

it("a latency objective enables the measurement of latency along the request path", () => {
  const verdict = (atMost: string) => {
    const text = SMALL_SCENARIO.replace("metric: availability", "metric: latencyP99").replace(
      "atLeast: 0.9",
      `atMost: ${atMost}`,
    );
    const { compiled } = loadScenario("small.yaml", memory({ "small.yaml": text, "web.yaml": WEB_MANIFEST }));
    const policy = compiled?.policies[0];
    if (compiled === undefined || policy === undefined) throw new Error("the scenario compiles");
    const { metrics } = simulate(compiled.model, policy, 0);
    const found = metrics.find(({ metric, of }) => metric === "latencyP99" && of === "service/default/web");
    return { latency: compiled.model.metrics.latency, seconds: found?.value };
  };
  const { latency, seconds } = verdict("10ms");
  expect(latency).toBe(true);
  // A request takes two round trips, within a centre or between the two centres of the site.
  expect(seconds).toBeGreaterThan(0.0002);
  expect(seconds).toBeLessThan(0.02);
});

describe("calls", () => {
  it("are compiled with the cluster's DNS", () => {
    const { compiled, problems } = load({
      workload: "    calls: [{ from: deployment/default/web, to: back, fraction: 30%, retries: 1 }]\n",
    });
    expect(problems.list()).toEqual([]);
    expect(compiled?.model.discovery?.calls).toEqual([
      {
        from: "deployment/default/web",
        namespace: "default",
        service: "back",
        fraction: 0.3,
        by: "dns",
        retries: 1,
      },
    ]);
  });

  it("warn if a caller starts before the Service whose environment variables it reads", () => {
    const { compiled, problems } = load({
      workload: `    calls: [{ from: deployment/default/web, to: back, by: environment }]
    rollouts: [{ at: 3m, service: back, change: create }]
`,
    });
    expectProblems(problems, [
      {
        path: "spec.workload.calls[0].by",
        value: "environment",
        mentions: ["BACK_SERVICE_HOST"],
        severity: "warning",
      },
    ]);
    expect(compiled?.model.discovery?.later).toEqual([
      { namespace: "default", service: "back", atUs: 180e6 },
    ]);
  });

  it("are rejected if they have an unknown caller or Service, or form an endless cycle", () => {
    const { problems } = load({
      workload: `    calls:
      - { from: deployment/default/web, to: back }
      - { from: deployment/default/back, to: web }
      - { from: deployment/default/wep, to: beck }
    rollouts: [{ at: 3m, deployment: web, change: create }]
`,
    });
    expectProblems(problems, [
      { path: "spec.workload.calls[0]", mentions: ["100 %", "90 %"] },
      {
        path: "spec.workload.calls[2].from",
        value: "deployment/default/wep",
        mentions: ["deployment/default/web, deployment/default/back"],
        suggestion: "deployment/default/web",
      },
      { path: "spec.workload.calls[2].to", value: "beck", mentions: ["default/web, default/back"] },
      { path: "spec.workload.rollouts[0].change" },
    ]);
  });
});
