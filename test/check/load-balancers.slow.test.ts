/** Tests how cloud load balancers are recognised, and what a check assumes about them. */

import { describe, expect, it } from "vitest";
import { describeCluster } from "../../src/check/cluster.ts";
import { readCheckConfig } from "../../src/check/config.ts";
import type { CheckSettings } from "../../src/check/types.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { modelledResources } from "../../src/kube/read/resources.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { memory } from "../scenario/support.ts";
import { assessed, assessedIn, expectAssumed, inputOf } from "./harness.ts";

const NLB = "service.beta.kubernetes.io/aws-load-balancer";
const SPREAD =
  "{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: web } } }";
const WEB = `{ apiVersion: apps/v1, kind: Deployment, metadata: { name: web }, spec: { replicas: 3, selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { topologySpreadConstraints: [${SPREAD}], containers: [{ name: c, image: i, readinessProbe: { tcpSocket: { port: 80 } }, lifecycle: { preStop: { sleep: { seconds: 5 } } } }] } } } }`;

const service = (spec = "", annotations = ""): string =>
  `{ apiVersion: v1, kind: Service, metadata: { name: web, annotations: { ${annotations} } }, spec: { selector: { app: web }, ports: [{ port: 80 }], ${spec} } }`;
const ingress = (spec = ""): string =>
  `{ apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: { name: web }, spec: { rules: [{ http: { paths: [{ path: /*, pathType: ImplementationSpecific, backend: { service: { name: web, port: { number: 80 } } } }] } }], ${spec} } }`;
const ingressClass = (metadata: string, controller: string): string =>
  `{ apiVersion: networking.k8s.io/v1, kind: IngressClass, metadata: { name: ${metadata} }, spec: { controller: ${controller} } }`;
const binding = (spec: string): string =>
  `{ apiVersion: elbv2.k8s.aws/v1beta1, kind: TargetGroupBinding, metadata: { name: web }, spec: { serviceRef: { name: web, port: 80 }, ${spec} } }`;
const textOf = (objects: readonly string[]): string => [WEB, ...objects].join("\n---\n");

function described(...objects: string[]) {
  const { model, assumptions } = describeCluster(inputOf(textOf(objects)), []);
  const cloud = model.network.entryPoints?.find((one) => one.kind === "cloudLoadBalancer");
  return {
    model,
    assumptions,
    provider: cloud?.name,
    settings: cloud?.services["default/web"],
    assumed: assumptions.map(({ text }) => text).join("\n"),
  };
}

async function rolloutRules(
  objects: readonly string[],
  settings: Partial<CheckSettings> = {},
): Promise<string[]> {
  const { findings } = await assessedIn("rollouts", textOf(objects), settings);
  return findings.filter(({ trial }) => trial.kind === "rollout").map(({ rule }) => rule);
}

describe("a cloud load balancer", () => {
  it("is recognised by the controller of an IngressClass, which also decides what a path means", () => {
    const { provider, assumed, model } = described(
      service(),
      ingress("ingressClassName: public"),
      ingressClass("public", "ingress.k8s.aws/alb"),
    );
    expect(provider).toBe("aws");
    expect(assumed).not.toContain("IngressClass");
    expect(model.objects.find(({ kind }) => kind === "Ingress")).toMatchObject({
      rules: [{ match: "glob" }],
    });
  });

  it("is guessed from the name of a class only if the class is missing", () => {
    const objects = [service(), ingress("ingressClassName: alb")];
    expect(described(...objects).provider).toBe("aws");
    expectAssumed(described(...objects).assumptions, "IngressClass alb");
    expect(described(...objects, ingressClass("alb", "k8s.io/ingress-nginx")).provider).toBeUndefined();
  });

  it("serves an Ingress without a class if it is the newest default", () => {
    const byDefault = (name: string, year: number): string =>
      `${name}, creationTimestamp: "${year}-01-01T00:00:00Z", annotations: { ingressclass.kubernetes.io/is-default-class: "true" }`;
    const classes = [
      ingressClass(byDefault("a", 2020), "k8s.io/ingress-nginx"),
      ingressClass(byDefault("b", 2021), "azure/application-gateway"),
    ];
    expect(described(service(), ingress(), ...classes).provider).toBe("azure");
  });

  it("targets pods by default in EKS Auto Mode", () => {
    const targetsOf = (name: string, annotations = "") =>
      described(service(`type: LoadBalancer, loadBalancerClass: ${name}`, annotations)).settings?.targets;
    expect(targetsOf("service.k8s.aws/nlb")).toBe("nodes");
    expect(targetsOf("eks.amazonaws.com/nlb")).toBe("pods");
    expect(targetsOf("eks.amazonaws.com/nlb", `${NLB}-nlb-target-type: instance`)).toBe("nodes");
  });

  it("follows from the cluster's provider if there is no class", () => {
    const settingsOf = (provider: "eks-auto-mode" | "gke", ...objects: string[]) =>
      describeCluster(inputOf(textOf(objects), { cluster: { provider } }), []).model.network.entryPoints;
    const expected = (name: string) => [{ name, services: { "default/web": { targets: "pods" } } }];
    expect(settingsOf("eks-auto-mode", service("type: LoadBalancer"))).toMatchObject(expected("aws"));
    expect(settingsOf("gke", service(), ingress())).toMatchObject(expected("google"));
  });

  it("does not serve the missing class of a proxy, and other classes and controllers are named", () => {
    const balanced = service("type: LoadBalancer", "cloud.google.com/l4-rbs: enabled").replace(
      "name: web",
      "name: edge",
    );
    const behindProxy = described(balanced, service(), ingress("ingressClassName: nginx"));
    expect(behindProxy.settings?.targets).toBe("nodes");
    expect(behindProxy.assumed).not.toMatch(/Application Load Balancer|nginx/);
    const objects = [service(), ingress("ingressClassName: public")];
    expectAssumed(described(...objects).assumptions, "IngressClass public");
    expectAssumed(
      described(...objects, ingressClass("public", "example.com/lb")).assumptions,
      "controller example.com/lb",
    );
  });

  it("does not serve another loadBalancerClass, which is named", () => {
    const { provider, assumed } = described(
      service("type: LoadBalancer, loadBalancerClass: example.com/lb", `${NLB}-nlb-target-type: ip`),
    );
    expect(provider).toBeUndefined();
    expect(assumed).toContain("the class example.com/lb, which is not simulated");
  });

  it("of the type nlb has the health checks of cloud-provider-aws, unless it has a class", () => {
    const everyUsOf = (spec: string) => described(service(spec, `${NLB}-type: nlb`)).settings?.check.everyUs;
    expect(everyUsOf("type: LoadBalancer")).toBe(30e6);
    expect(everyUsOf("type: LoadBalancer, loadBalancerClass: service.k8s.aws/nlb")).toBe(10e6);
  });

  it("has the targets of a TargetGroupBinding", () => {
    const { settings, assumed } = described(service("type: NodePort"), binding("targetType: ip"));
    expect(settings).toMatchObject({ targets: "pods", deregistrationUs: 20e6 });
    expect(assumed).toContain("the target group of default/web belongs to an AWS Application Load Balancer");
    expect(described(service(), binding("targetGroupProtocol: TCP")).settings?.deregistrationUs).toBe(120e6);
  });

  it("is in the trials if its Gateway is in another namespace", async () => {
    const api = "apiVersion: gateway.networking.k8s.io/v1";
    const objects = [
      service(),
      `{ ${api}, kind: GatewayClass, metadata: { name: edge }, spec: { controllerName: networking.gke.io/gateway } }`,
      `{ ${api}, kind: Gateway, metadata: { name: g, namespace: infra }, spec: { gatewayClassName: edge, listeners: [{ name: h, port: 80, protocol: HTTP, allowedRoutes: { namespaces: { from: All } } }] } }`,
      `{ ${api}, kind: HTTPRoute, metadata: { name: web }, spec: { parentRefs: [{ name: g, namespace: infra }], rules: [{ backendRefs: [{ name: web, port: 80 }] }] } }`,
    ];
    expect(await rolloutRules(objects)).toEqual(["missing-prestop"]);
  });

  it("is not blamed for the time in which its only pod is replaced", async () => {
    const { findings } = await assessed(
      textOf([service(), binding("targetType: ip")]).replace("replicas: 3", "replicas: 1"),
    );
    expect(findings[0]?.stages).toContainEqual({ stage: "evicted", seconds: expect.closeTo(300, -2) });
  });

  it("has its classes in a snapshot", () => {
    const asked = modelledResources(KNOWN_PRODUCTS).map(({ plural }) => plural);
    expect(asked).toEqual(expect.arrayContaining(["ingressclasses", "gatewayclasses"]));
  });
});

describe("the times of a Network Load Balancer", () => {
  const objects = [service("type: LoadBalancer", `${NLB}-nlb-target-type: ip`)];
  function configOf(fields: string) {
    const problems = new Problems();
    const text = `{ apiVersion: seatrial.dev/v1alpha1, kind: Check, spec: { network: { entryPoints: [{ name: lb, ${fields} }] } } }`;
    const config = readCheckConfig("seatrial.yaml", memory({ "seatrial.yaml": text }), problems);
    return { settings: config?.settings ?? {}, errors: problems.list().map(formatProblem).join("\n") };
  }

  it("are listed as an assumption", () => {
    expect(described(...objects).assumed).toContain(
      "the AWS Network Load Balancer needs 3m for registration and 2m for deregistration",
    );
  });

  it("are replaced by those of seatrial.yaml", async () => {
    const { settings } = configOf(
      "kind: cloudLoadBalancer, provider: aws, registration: 1s, deregistration: 2s, readinessGate: true",
    );
    expect(await rolloutRules(objects)).not.toEqual([]);
    expect(await rolloutRules(objects, settings)).toEqual([]);
    expect(configOf("kind: dns").errors).toContain("expected cloudLoadBalancer");
  });
});
