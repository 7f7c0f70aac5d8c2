import { describe, expect, it } from "vitest";
import { describeCluster } from "../../src/check/cluster.ts";
import type { Mapping } from "../../src/kube/read/operators/manifest.ts";
import { application, document } from "../check/fixes/applications.ts";
import { assessed, inputOf } from "../check/harness.ts";

const istio = (kind: string, spec: Mapping, name = "a"): string =>
  document("networking.istio.io/v1", kind, name, spec);
const route = (destination: Mapping, more: Mapping = {}): Mapping => ({
  hosts: ["a"],
  http: [{ route: [{ destination: { host: "a", ...destination } }], ...more }],
});
const modelOf = (text: string) => describeCluster(inputOf(application("a") + text), []).model;

describe("a Service keeps all its pods and is not checked", () => {
  it.each<[string, string, string]>([
    [
      "with an invalid VirtualService",
      istio("VirtualService", route({ subset: "v1" }, { timeout: 5 })),
      "VirtualService default/a",
    ],
    [
      "with an invalid DestinationRule",
      istio("DestinationRule", { host: "a", subsets: [{ name: "v1", labels: { version: 1 } }] }) +
        istio("VirtualService", route({ subset: "v1" })),
      "DestinationRule default/a",
    ],
    [
      "without the DestinationRule of a subset",
      istio("VirtualService", route({ subset: "v1" })),
      "DestinationRule",
    ],
    [
      "with two VirtualServices",
      istio("VirtualService", route({})) + istio("VirtualService", route({ subset: "v1" }), "b"),
      "default/b",
    ],
    ["under a partial name", istio("DestinationRule", { host: "a.default" }), "a.default"],
    [
      "in another cluster domain",
      istio("VirtualService", { ...route({ subset: "v1" }), hosts: ["a.default.svc.example"] }),
      "a.default.svc.example",
    ],
  ])("%s", (_, text, name) => {
    const { mesh } = modelOf(text);
    expect(mesh?.gaps[0]).toEqual({ service: "service/default/a", reason: expect.stringContaining(name) });
    expect(mesh?.gaps[0]?.reason).toMatchSnapshot();
    expect(mesh?.routes).toMatchObject([{ destinations: [{ subset: undefined, fraction: 1 }] }]);
  });

  it("with two definitions of a VirtualService", async () => {
    const definitions = ["1s", "2s"].map((timeout) => istio("VirtualService", route({}, { timeout })));
    const { unchecked } = await assessed(application("a") + definitions.join(""));
    expect(unchecked[0]).toMatchObject({
      subject: "service/default/a",
      message: expect.stringContaining("has different definitions"),
    });
  });
});

it("further names of a Service are no gap", () => {
  const text = istio("VirtualService", { ...route({}), hosts: ["a", "a.default", "a.example.com"] });
  expect(modelOf(text).mesh?.gaps).toEqual([]);
});

it("settings that take no pods from a client are no gap", () => {
  const gaps = (trafficPolicy: Mapping) =>
    modelOf(istio("DestinationRule", { host: "a", trafficPolicy })).mesh?.gaps;
  expect(gaps({ portLevelSettings: [{}], loadBalancer: { localityLbSetting: { enabled: true } } })).toEqual(
    [],
  );
  expect(gaps({ loadBalancer: { localityLbSetting: { distribute: [{}] } } })).toHaveLength(1);
});

it("an HTTPRoute of a mesh exposes nothing, and is a gap only if it leads to other pods", () => {
  const routed = (weight: number) => {
    const backendRefs = [
      { name: "a", port: 80 },
      { name: "b", port: 80, weight },
    ];
    const spec = { parentRefs: [{ kind: "Service", name: "a" }], rules: [{ backendRefs }] };
    return modelOf(application("b") + document("gateway.networking.k8s.io/v1", "HTTPRoute", "a", spec));
  };
  expect(routed(0).traffic).toMatchObject([{ inCluster: true }, { inCluster: true }]);
  expect([0, 1].map((weight) => routed(weight).mesh?.gaps.length)).toEqual([0, 1]);
});

it("a LimitRange that only the default proxy breaks is a warning", () => {
  const labels = { "istio-injection": "enabled" };
  const namespace = JSON.stringify({
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name: "default", labels },
  });
  const limited = (cpu: string) => {
    const range = document("v1", "LimitRange", "l", { limits: [{ type: "Container", max: { cpu } }] });
    return describeCluster(inputOf(`${application("a")}${range}---\n${namespace}\n`), []);
  };
  expect(limited("1").omissions).toMatchObject([{ message: expect.stringContaining("with Istio's proxy") }]);
  expect(() => limited("100m")).toThrow();
});
