import { describe, expect, it } from "vitest";
import { CPU, MEMORY } from "../../src/policies/framework/resource-ids.ts";
import { ResourceTable } from "../../src/policies/framework/resources.ts";
import { compileShape, normalizedImageName } from "../../src/policies/framework/shape.ts";
import { type PodFixture, podSpec } from "./small-framework.ts";

function shapeOf(fixture: PodFixture) {
  const resources = new ResourceTable();
  const shape = compileShape({ namespace: "default", labels: {}, spec: podSpec(fixture) }, resources, 0);
  const requests = Object.fromEntries(
    shape.requests.map(({ resource, amount }) => [resources.nameOf(resource), amount]),
  );
  return { shape, resources, requests };
}

const cpu = (text: string) => ({ requests: { cpu: text } });
const sidecar = (text: string) => ({ requests: { cpu: text }, sidecar: true });
const MIB = 1024 * 1024;

describe("a pod's effective request", () => {
  it.each<[string, PodFixture, number]>([
    ["is the sum of its containers", { containers: [cpu("100m"), cpu("250m")] }, 350],
    [
      "is its largest init step, if that is higher",
      { containers: [cpu("100m")], init: [cpu("1"), cpu("2")] },
      2000,
    ],
    ["includes sidecars with the containers", { containers: [cpu("100m")], init: [sidecar("200m")] }, 300],
    // The last init container (900m) runs while the earlier sidecar (200m) is running, which needs 1100m.
    // That is more than the first init container (500m) or the main container with the sidecar (300m).
    [
      "adds earlier sidecars to an init step",
      { containers: [cpu("100m")], init: [cpu("500m"), sidecar("200m"), cpu("900m")] },
      1100,
    ],
    // The init container (900m) finishes before the sidecar starts, so the two are not added. The main
    // container and the sidecar need only 300m.
    [
      "does not add later sidecars to an init step",
      { containers: [cpu("100m")], init: [cpu("900m"), sidecar("200m")] },
      900,
    ],
    // Both sidecars (400m and 300m) keep running next to the main container (100m), so the request is 800m.
    [
      "adds up several sidecars",
      { containers: [cpu("100m")], init: [sidecar("400m"), sidecar("300m")] },
      800,
    ],
    [
      "uses pod-level amounts instead of the aggregate",
      { containers: [cpu("3")], podLevel: { cpu: "1" } },
      1000,
    ],
    [
      "includes the overhead",
      { containers: [cpu("1")], podLevel: { cpu: "2" }, overhead: { cpu: "250m" } },
      2250,
    ],
    // Three requests of 0.3 millicores add up to 0.9, which is rounded up to 1. Rounding each request would
    // give 3.
    ["is rounded up once, at the end", { containers: [cpu("300u"), cpu("300u"), cpu("300u")] }, 1],
  ])("%s", (_, fixture, milli) => {
    expect(shapeOf(fixture).requests.cpu).toBe(milli);
  });

  it("lists only amounts above 0, in the order cpu, memory, ephemeral-storage, then scalars by name", () => {
    const requests = {
      "b.io/x": "2",
      "a.io/y": "1",
      "ephemeral-storage": "1Ki",
      memory: "1Mi",
      cpu: "0",
      nonsense: "3",
    };
    const { requests: listed } = shapeOf({ containers: [{ requests }] });
    expect(Object.entries(listed)).toEqual([
      ["memory", MIB],
      ["ephemeral-storage", 1024],
      ["a.io/y", 1],
      ["b.io/x", 2],
    ]);
  });
});

describe("a pod's request in scores", () => {
  it("defaults to 100m CPU and 200 MiB memory per container, but keeps an explicit 0", () => {
    const { shape } = shapeOf({ containers: [{}, { requests: { cpu: "0", memory: "50Mi" } }] });
    expect([shape.nonZeroCpuMilli, shape.nonZeroMemoryBytes]).toEqual([100, 250 * MIB]);
    expect([shape.scoreCpuMilli, shape.scoreMemoryBytes]).toEqual([100, 250 * MIB]);
    expect([shape.requestOf(CPU), shape.requestOf(MEMORY)]).toEqual([0, 50 * MIB]);
  });

  it("applies the defaults to init containers too", () => {
    const { shape } = shapeOf({ containers: [cpu("20m")], init: [{}] });
    expect(shape.nonZeroCpuMilli).toBe(100);
  });

  it("uses pod-level CPU for a bound pod, but the containers' CPU for an incoming pod", () => {
    const { shape } = shapeOf({ containers: [{}, {}], podLevel: { cpu: "1500m" }, overhead: { cpu: "10m" } });
    expect(shape.nonZeroCpuMilli).toBe(1510);
    expect(shape.scoreCpuMilli).toBe(210);
    // No memory is requested anywhere, so the default applies to both containers.
    expect(shape.nonZeroMemoryBytes).toBe(400 * MIB);
  });

  it("does not default CPU when there is pod-level memory and one container requests CPU", () => {
    const { shape } = shapeOf({ containers: [cpu("1"), {}], podLevel: { memory: "1Gi" } });
    expect(shape.nonZeroCpuMilli).toBe(1000);
    expect(shape.scoreCpuMilli).toBe(1100);
  });

  it("ignores pod-level amounts for an incoming pod's other resources", () => {
    const { shape, resources } = shapeOf({
      containers: [{ requests: { "hugepages-2Mi": "4Mi" } }],
      podLevel: { "hugepages-2Mi": "8Mi" },
    });
    const hugepages = resources.idOf("hugepages-2Mi");
    expect([shape.requestOf(hugepages), shape.scoreRequestOf(hugepages)]).toEqual([8 * MIB, 4 * MIB]);
  });
});

describe("ports and images", () => {
  it("host ports are those of containers and sidecars, with the API's defaults", () => {
    const { shape } = shapeOf({
      containers: [{ hostPorts: [{ hostPort: 80, protocol: "" }, { hostPort: 0 }] }],
      init: [
        { sidecar: true, hostPorts: [{ hostPort: 81, hostIP: "10.0.0.1", protocol: "UDP" }] },
        { hostPorts: [{ hostPort: 82 }] },
      ],
    });
    expect(shape.hostPorts).toEqual([
      { protocol: "UDP", ip: "10.0.0.1", port: 81 },
      { protocol: "TCP", ip: "0.0.0.0", port: 80 },
    ]);
  });

  it.each([
    ["app", "app:latest"],
    ["app:1", "app:1"],
    ["registry:5000/app", "registry:5000/app:latest"],
    ["registry:5000/app:2", "registry:5000/app:2"],
  ])("the image %s is normalised to %s", (written, name) => {
    expect(normalizedImageName(written)).toBe(name);
  });
});
