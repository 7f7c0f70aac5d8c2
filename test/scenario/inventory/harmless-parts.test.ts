import { describe, expect, it } from "vitest";
import { annotated, gapsOf, resource, withPatch } from "./support.ts";

describe("an OpenShift Route", () => {
  function gapsOfRoute(spec: object, annotations: object = {}): string[] {
    const to = { kind: "Service", name: "web", weight: 100 };
    const route = resource("Route", "www", { to, ...spec }, "shop", "route.openshift.io");
    return gapsOf({ objects: [withPatch(route, annotated(annotations))] });
  }

  it("is no gap with its usual settings", () => {
    const spec = { host: "a.example.com", port: { targetPort: 80 }, tls: { termination: "edge" } };
    const annotations = {
      "haproxy.router.openshift.io/timeout": "600s",
      "haproxy.router.openshift.io/timeout-tunnel": "1h",
      "haproxy.router.openshift.io/balance": "leastconn",
      "haproxy.router.openshift.io/disable_cookies": "true",
      "haproxy.router.openshift.io/rate-limit-connections.rate-http": "100",
    };
    expect(gapsOfRoute(spec, annotations)).toEqual([]);
  });

  it("has gaps in further backends and in its health check", () => {
    const interval = "router.openshift.io/haproxy.health.check.interval";
    const spec = { alternateBackends: [{ kind: "Service", name: "reports", weight: 50 }] };
    expect(gapsOfRoute(spec, { [interval]: "1d" })).toEqual([
      `deciding ${interval}`,
      "deciding spec.alternateBackends",
    ]);
  });
});

describe("a ValidatingAdmissionPolicy", () => {
  it.each([
    [["apiextensions.k8s.io"], 0],
    [["apiextensions.k8s.io", ""], 1],
    [["*"], 1],
  ])("for the API groups %j has %i gaps", (apiGroups, count) => {
    const spec = { matchConstraints: { resourceRules: [{ apiGroups, resources: ["*"] }] } };
    const policy = resource("ValidatingAdmissionPolicy", "guard", spec, "", "admissionregistration.k8s.io");
    expect(gapsOf({ objects: [policy] })).toHaveLength(count);
  });
});

describe("the requests of Vault's agent", () => {
  it.each([
    ["cpu", "50m", 0],
    ["cpu", "250m", 0],
    ["cpu", "251m", 1],
    ["mem", "32Mi", 0],
    ["mem", "640Mi", 1],
  ])("are a gap only above the default: %s %s", (name, value, count) => {
    const template = annotated({ [`vault.hashicorp.com/agent-requests-${name}`]: value });
    expect(gapsOf({ patches: { "Deployment/web": { spec: { template } } } })).toHaveLength(count);
  });
});
