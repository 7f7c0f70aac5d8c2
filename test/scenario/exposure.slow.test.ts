/** Tests what the manifests say about the path from clients to a Service: routes, policies and cloud load balancers. */

import { describe, expect, it } from "vitest";
import { unconditional } from "../../src/base/assumption.ts";
import { readManifests } from "../../src/kube/read/manifests.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { clusterFacts } from "../../src/scenario/init/facts.ts";
import { entryPointsPart } from "../../src/scenario/init/parts/entry-points.ts";
import { app } from "../cluster/requests/runs.ts";
import { memory } from "./support.ts";

const INGRESS = "{ name: proxy, kind: ingress, workload: deployment/default/proxy }";
const APPS = [...app("web"), ...app("next"), ...app("proxy")];

function load(
  objects: readonly string[],
  { traffic = "host: shop.test", entryPoints = INGRESS, network = "", workload = "" } = {},
) {
  const text = `
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: exposure }
spec:
  horizon: 5m
  topology: { sites: [{ name: s, centres: [{ name: a, nodePools: [{ name: w, count: 4, allocatable: { cpu: "4", memory: 8Gi } }] }] }] }
  network: { entryPoints: [${entryPoints}], ${network} }
  workload: { manifests: [m.yaml], traffic: [{ ${traffic}, from: { a: 100/s } }], ${workload} }
`;
  const { compiled, problems } = loadScenario(
    "s.yaml",
    memory({ "s.yaml": text, "m.yaml": objects.join("\n---\n") }),
  );
  const rates =
    compiled?.model.traffic.map(({ service, ratePerSecond }) => [service, ratePerSecond[0]]) ?? [];
  return {
    model: compiled?.model,
    rates: Object.fromEntries(rates),
    assumptions: unconditional(compiled?.assumptions)
      .map(({ text }) => text)
      .join("\n"),
    messages: problems.list().map(formatProblem).join("\n"),
  };
}

function ingress(
  name: string,
  service: string,
  { host = "shop.test", metadata = "", spec = "" } = {},
): string {
  const paths = `[{ path: /, pathType: Prefix, backend: { service: { name: ${service}, port: { number: 80 } } } }]`;
  return `{ apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: { name: ${name}, ${metadata} }, spec: { rules: [{ host: "${host}", http: { paths: ${paths} } }], ${spec} } }`;
}

const gatewayObject = (kind: string, metadata: string, spec: string): string =>
  `{ apiVersion: gateway.networking.k8s.io/v1, kind: ${kind}, metadata: { name: ${metadata} }, spec: { ${spec} } }`;
const to = (service: string): string => `rules: [{ backendRefs: [{ name: ${service}, port: 80 }] }]`;

describe("an Ingress", () => {
  const NGINX = "nginx.ingress.kubernetes.io/canary";
  const metadata = `annotations: { ${NGINX}: "true", ${NGINX}-weight: "50", ${NGINX}-weight-total: "200", ${NGINX}-by-header: x-next }`;
  const pair = [...APPS, ingress("plain", "web"), ingress("trial", "next", { metadata })];

  it("that is a canary takes its weight, unless the header decides", () => {
    expect(load(pair).rates).toEqual({ web: 75, next: 25 });
    expect(load(pair, { traffic: "host: shop.test, headers: { X-Next: always }" }).rates).toEqual({
      next: 100,
    });
    expect(load(pair, { traffic: "host: shop.test, headers: { X-Next: never }" }).rates).toEqual({
      web: 100,
    });
  });

  it("matches one label with a wildcard", () => {
    const objects = [...APPS, ingress("wild", "web", { host: "*.test" })];
    expect(load(objects).rates).toEqual({ web: 100 });
    expect(load(objects, { traffic: "host: eu.shop.test" }).messages).toContain("404");
  });

  it("wins a tie by its age, and then by the last name", () => {
    const old = { metadata: 'creationTimestamp: "2020-01-01T00:00:00Z"' };
    expect(load([...APPS, ingress("a", "web", old), ingress("b", "next")]).rates).toEqual({ web: 100 });
    expect(load([...APPS, ingress("a", "web", old), ingress("b", "next", old)]).rates).toEqual({ next: 100 });
  });

  it("is bypassed by a LoadBalancer Service to which no route leads", () => {
    const objects = [...APPS, ...app("game", { service: "type: LoadBalancer" }), ingress("plain", "web")];
    expect(load(objects, { traffic: "service: game" }).model?.network.entryPoints).toMatchObject([
      { bypassedBy: ["default/game"] },
    ]);
  });
});

describe("an HTTPRoute", () => {
  const gateway = gatewayObject(
    "Gateway",
    "edge",
    "gatewayClassName: any, listeners: [{ name: plain, port: 80, protocol: HTTP }, { name: tls, port: 443, protocol: HTTPS }]",
  );
  const on = (listener: string): string => `parentRefs: [{ name: edge, sectionName: ${listener} }]`;
  const redirect = gatewayObject(
    "HTTPRoute",
    "a",
    `${on("plain")}, rules: [{ filters: [{ type: RequestRedirect, requestRedirect: { scheme: https } }] }]`,
  );

  it("competes only within its listener, with or without the Gateway in the manifests", () => {
    const routes = [...APPS, redirect, gatewayObject("HTTPRoute", "b", `${on("tls")}, ${to("web")}`)];
    expect(load([...routes, gateway]).rates).toEqual({ web: 100 });
    expect(load(routes).rates).toEqual({ web: 100 });
    expect(load([...APPS, gateway, redirect]).messages).toContain("HTTPRoute default/a only redirects");
  });

  it("is refused by a listener that does not allow its namespace", () => {
    const route = gatewayObject(
      "HTTPRoute",
      "b, namespace: team",
      `parentRefs: [{ name: edge, namespace: default }], ${to("web")}`,
    );
    const { messages } = load([...APPS, gateway, route]);
    expect(messages).toMatch(/listener.*team\/b/);
    expect(messages).toMatchSnapshot();
  });

  it("of a wildcard gets the paths that the exact host has no rule for", () => {
    const exact = gatewayObject(
      "HTTPRoute",
      "a",
      "hostnames: [shop.test], rules: [{ matches: [{ path: { value: /cart } }], backendRefs: [{ name: next, port: 80 }] }]",
    );
    expect(
      load([...APPS, exact, gatewayObject("HTTPRoute", "b", `hostnames: ["*.test"], ${to("web")}`)]).rates,
    ).toEqual({ web: 100 });
  });

  it("needs a ReferenceGrant for a Service in another namespace", () => {
    const route = gatewayObject("HTTPRoute", "b, namespace: team", to("web, namespace: default"));
    const grant = gatewayObject(
      "ReferenceGrant",
      "team",
      'from: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: team }], to: [{ group: "", kind: Service }]',
    );
    expect(load([...APPS, route]).rates).toEqual({ "web:no-grant": 100 });
    expect(load([...APPS, route, grant]).rates).toEqual({ web: 100 });
  });

  it("keeps the weight of a backend that is not a Service", () => {
    const backends =
      "{ name: web, port: 80 }, { name: a, kind: ConfigMap }, { name: b, kind: Bucket, group: example.com, weight: 2 }";
    const { rates, messages } = load([
      ...APPS,
      gatewayObject("HTTPRoute", "b", `rules: [{ backendRefs: [${backends}] }]`),
    ]);
    expect(rates).toEqual({ web: 25, "a:invalid-kind": 25 });
    expect(messages).toContain("50 % of these requests to Bucket default/b, which is not simulated");
  });
});

describe("a NetworkPolicy", () => {
  const policy = (spec: string): string =>
    `{ apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: { name: p }, spec: { podSelector: { matchLabels: { app: web } }, ${spec} } }`;
  const deniedTo = (objects: readonly string[], network: string): string[] | undefined =>
    load([...objects, ingress("plain", "web")], {
      network,
      workload: "calls: [{ from: deployment/default/web, to: next }]",
    }).model?.discovery?.denied.map((flow) => flow.to);

  it("matches pods with an ipBlock that holds their range, except in Cilium", () => {
    const objects = [
      ...APPS,
      policy(
        "policyTypes: [Egress], egress: [{ to: [{ ipBlock: { cidr: 0.0.0.0/0, except: [10.0.0.0/8] } }] }]",
      ),
    ];
    expect(deniedTo(objects, "container: { plugin: calico }")).toEqual([]);
    expect(deniedTo(objects, "container: { plugin: calico }, addresses: { pods: 10.1.0.0/16 }")).toEqual([
      "deployment/default/next",
    ]);
    expect(deniedTo(objects, "container: { plugin: cilium }")).toEqual(["deployment/default/next"]);
  });

  it("blocks DNS lookups if it opens only TCP port 53", () => {
    const dns = app("dns").map((text) =>
      text.replace("[{ port: 80 }]", "[{ name: tcp, port: 53 }, { name: udp, port: 53, protocol: UDP }]"),
    );
    const objects = [
      ...APPS,
      ...dns,
      policy("policyTypes: [Egress], egress: [{ ports: [{ port: 53 }, { port: 80 }] }]"),
    ];
    expect(deniedTo(objects, "container: { plugin: cilium }, dns: { service: dns }")).toEqual([
      "deployment/default/dns",
    ]);
  });
});

describe("a cloud load balancer", () => {
  const metadata =
    'annotations: { alb.ingress.kubernetes.io/target-type: ip, alb.ingress.kubernetes.io/healthcheck-interval-seconds: "7" }';
  const objects = [...APPS, ingress("plain", "web", { metadata, spec: "ingressClassName: alb" })];

  it("takes its settings from the scenario, then from annotations, then from the product", () => {
    const { model } = load(objects, {
      entryPoints: "{ name: lb, kind: cloudLoadBalancer, provider: aws, check: { failures: 9 } }",
    });
    const check = { everyUs: 7e6, timeoutUs: 5e6, failures: 9, successes: 2 };
    const services = {
      "default/web": { targets: "pods", crossZone: true, check },
      "default/next": { targets: "nodes", crossZone: false },
    };
    expect(model?.network.entryPoints).toMatchObject([{ services }]);
  });

  it.each([
    ["google", "gce", "httpGet", { everyUs: 4e6, timeoutUs: 1e6, failures: 2 }],
    ["azure", "azure-application-gateway", "httpGet", { everyUs: 4e6, timeoutUs: 1e6, failures: 5 }],
    ["azure", "azure-application-gateway", "tcpSocket", { everyUs: 30e6, timeoutUs: 30e6, failures: 3 }],
  ])("of %s, for the class %s, copies only an HTTP probe: %s", (provider, name, handler, check) => {
    const container = `{ name: c, image: i, ports: [{ containerPort: 80 }], readinessProbe: { ${handler}: { port: 80 }, periodSeconds: 4, failureThreshold: 5 } }`;
    const manifests = [
      `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: web }, spec: { selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [${container}] } } } }`,
      "{ apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }",
      ingress("plain", "web", { spec: `ingressClassName: ${name}` }),
    ];
    const { model } = load(manifests, {
      entryPoints: `{ name: lb, kind: cloudLoadBalancer, provider: ${provider} }`,
    });
    expect(model?.network.entryPoints).toMatchObject([{ services: { "default/web": { check } } }]);
  });

  it("of AWS prefers a target group's cross-zone setting, and has other thresholds for a Gateway", () => {
    const prefix = "service.beta.kubernetes.io/aws-load-balancer";
    const annotations = `${prefix}-cross-zone-load-balancing-enabled: "true", ${prefix}-target-group-attributes: load_balancing.cross_zone.enabled=false`;
    const zonal = `{ apiVersion: v1, kind: Service, metadata: { name: zonal, annotations: { ${annotations} } }, spec: { type: LoadBalancer, selector: { app: web }, ports: [{ port: 80 }] } }`;
    const { model } = load([...APPS, zonal, gatewayObject("HTTPRoute", "shop", to("web"))], {
      entryPoints: "{ name: lb, kind: cloudLoadBalancer, provider: aws }",
    });
    const services = {
      "default/zonal": { crossZone: false },
      "default/web": { check: { failures: 3, successes: 3 } },
    };
    expect(model?.network.entryPoints).toMatchObject([{ services }]);
  });

  it("needs a provider, and accepts only that provider's settings", () => {
    const messagesOf = (fields: string): string =>
      load(objects, { entryPoints: `{ name: lb, kind: cloudLoadBalancer, ${fields} }` }).messages;
    const refusals = ["", "provider: azure, crossZone: false"].map(messagesOf);
    expect(refusals).toEqual([
      expect.stringContaining("aws, google, azure"),
      expect.stringContaining("crossZone: "),
    ]);
    expect(refusals).toMatchSnapshot();
  });

  it("is asked for if the manifests describe one", () => {
    const { messages } = load(objects);
    expect(messages).toContain("cloudLoadBalancer");
    expect(messages).toMatchSnapshot();
  });
});

describe("init", () => {
  function kindsFor(texts: readonly string[]): unknown {
    const problems = new Problems();
    const objects = readManifests(readYaml(texts.join("\n---\n"), "m.yaml", problems), problems, {
      products: KNOWN_PRODUCTS,
    });
    return entryPointsPart({ ...clusterFacts({ objects }), zones: ["a"] }).spec?.network;
  }
  const controller = app("proxy", { service: "type: LoadBalancer" }).map((text) =>
    text.replace("c:1", "registry.k8s.io/ingress-nginx/controller:v1"),
  );

  it("chooses the entry points that the manifests show", () => {
    expect(kindsFor(APPS)).toBeUndefined();
    expect(kindsFor([...APPS, ingress("a", "web", { spec: "ingressClassName: gce" })])).toMatchObject({
      entryPoints: [{ provider: "google" }],
    });
    expect(kindsFor([...app("web"), ...controller, ingress("a", "web")])).toMatchObject({
      entryPoints: [{ kind: "dns" }, { kind: "ingress", workload: "deployment/default/proxy" }],
    });
  });
});

describe("the Ingress of a cloud provider", () => {
  const path = (written: string, name: string, port = "number: 80"): string =>
    `{ path: "${written}", pathType: ImplementationSpecific, backend: { service: { name: ${name}, port: { ${port} } } } }`;
  function routed(className: string, paths: readonly string[], request: string, annotations = "") {
    const route = `{ apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: { name: shop, annotations: { ${annotations} } }, spec: { ingressClassName: ${className}, rules: [{ http: { paths: [${paths.join(", ")}] } }] } }`;
    return load([...APPS, route], {
      traffic: `host: shop.test, path: ${request}`,
      entryPoints: `{ name: lb, kind: cloudLoadBalancer, provider: ${className === "alb" ? "aws" : "google"} }`,
    });
  }

  it("has wildcards in its paths, which AWS tries in order and Google by length", () => {
    const paths = [path("/*", "web"), path("/next/*", "next")];
    expect(routed("alb", paths, "/next/1").rates).toEqual({ web: 100 });
    expect(routed("gce", paths, "/next/1").rates).toEqual({ next: 100 });
    expect(routed("alb", [path("/v?/*/items", "next")], "/v2/a/b/items").rates).toEqual({ next: 100 });
    for (const className of ["alb", "gce"])
      expect(routed(className, [path("/", "web")], "/cart").messages).toContain("404");
  });

  it.each([
    ["ImplementationSpecific", "/api", "/api/1", false],
    ["ImplementationSpecific", "/api*", "/apis", true],
    ["ImplementationSpecific", "/api/*", "/api/1", true],
    ["Prefix", "/api/*", "/api/1", true],
    ["Prefix", "/api", "/apis", true],
    ["Exact", "/api*", "/api", true],
    ["Exact", "/api*", "/apis", false],
    ["Exact", "/", "/cart", true],
  ])("of Azure matches the %s path %s against %s: %s", (type, written, request, matches) => {
    const paths = [path(written, "web").replace("ImplementationSpecific", type)];
    expect(routed("azure-application-gateway", paths, request).messages.includes("404")).toBe(!matches);
  });

  it("follows the actions of AWS: it skips the redirect to HTTPS, and forwards by weight", () => {
    const actions = {
      tls: { Type: "redirect", RedirectConfig: { Protocol: "HTTPS", Port: "443" } },
      split: {
        type: "forward",
        forwardConfig: {
          targetGroups: [
            { serviceName: "web", servicePort: "80", weight: 3 },
            { serviceName: "next", servicePort: 80, weight: 1 },
          ],
        },
      },
    };
    const annotations = Object.entries(actions).map(
      ([name, action]) => `alb.ingress.kubernetes.io/actions.${name}: '${JSON.stringify(action)}'`,
    );
    const paths = Object.keys(actions).map((name) => path("/*", name, "name: use-annotation"));
    expect(routed("alb", paths, "/", annotations.join(", ")).rates).toEqual({ web: 75, next: 25 });
  });

  it("targets the pods of a Service that has no node port", () => {
    const [balancer] = routed("alb", [path("/*", "web")], "/").model?.network.entryPoints ?? [];
    expect(balancer).toMatchObject({ services: { "default/web": { targets: "pods" } } });
  });
});

describe("the request path", () => {
  const annotated = (annotation: string): string =>
    load([
      ...APPS,
      ingress("shop", "web", { metadata: `annotations: { nginx.ingress.kubernetes.io/${annotation} }` }),
    ]).messages;

  it("warns about the settings of a route that fail requests but are not simulated", () => {
    expect(annotated("auth-url: http://auth.test")).toContain("auth-url is not simulated");
    expect(annotated('proxy-read-timeout: "5"')).toContain("proxy-read-timeout is not simulated");
    for (const one of [
      "affinity: cookie",
      "load-balance: ewma",
      'ssl-passthrough: "True"',
      "server-alias: a.test",
    ])
      expect(annotated(one)).toContain(`${one.split(":")[0]} is not simulated`);
    expect(annotated("load-balance: round_robin")).toBe("");
    expect(annotated('proxy-read-timeout: "600"')).toBe("");
    const timed = gatewayObject(
      "HTTPRoute",
      "shop",
      "rules: [{ timeouts: { request: 1s }, backendRefs: [{ name: web, port: 80 }] }]",
    );
    expect(load([...APPS, timed]).messages).toContain("timeouts is not simulated");
  });

  it("warns about a call to a Service without a selector", () => {
    const db = "{ apiVersion: v1, kind: Service, metadata: { name: db }, spec: { ports: [{ port: 5432 }] } }";
    const workload = "calls: [{ from: deployment/default/web, to: db }]";
    expect(load([...APPS, db], { traffic: "service: web", workload }).messages).toContain(
      "default/db has no selector",
    );
  });

  it("warns about a hostCapacity under a shape, and about retries under session affinity", () => {
    const { messages } = load(app("web", { service: "sessionAffinity: ClientIP" }), {
      traffic: "service: web, retries: 1, shape: { steps: [{ at: 1m, times: 2 }] }",
      entryPoints: "{ name: vip, kind: vrrp, hostCapacity: 150/s }",
    });
    expect(messages).toContain("without their `shape`");
    expect(messages).toContain("sessionAffinity of default/web");
  });

  it("lists what it assumes about zone preferences and keep-alive connections", () => {
    const zonal = [...app("web", { service: "trafficDistribution: PreferClose" }), ...app("proxy")];
    expect(load(zonal, { traffic: "service: web" }).assumptions).toContain("ignores the zone preference");
    const { assumptions } = load(app("web", { service: "type: LoadBalancer" }), {
      traffic: "service: web, keepAliveFraction: 50%",
      entryPoints: "{ name: lb, kind: cloudLoadBalancer, provider: google }",
    });
    expect(assumptions).toContain("keep-alive requests behind lb fare like new connections");
  });

  it("adds up two paths to one Service whose clients have the same timeout", () => {
    const traffic =
      "host: shop.test, timeout: 1s, from: { a: 20/s } }, { host: shop.test, path: /cart, timeout: 1s";
    expect(load([...APPS, ingress("shop", "web")], { traffic }).rates).toEqual({ web: 120 });
  });
});
