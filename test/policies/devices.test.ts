/** Device allocation on snapshots. The recordings in tools/recordings/dra-1.34 cover the default features in depth. */
import { describe, expect, it } from "vitest";
import type { KubernetesVersion } from "../../src/kube/api/version.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import type { PlacementCluster } from "../../src/placement/cluster.ts";
import { schedulePending } from "../../src/placement/schedule.ts";
import { type SnapshotChanges, whatIf } from "../../src/placement/what-if.ts";
import { defaultProfile } from "../../src/policies/profiles.ts";
import { Explainer } from "../../src/snapshot/explain.ts";
import { clusterOf, type Json, nodeJson, objectsOf, podJson } from "../snapshot/support.ts";
import {
  claimingPod,
  claimJson,
  DRIVER,
  deviceClassJson,
  exactly,
  sliceJson,
  templateJson,
  where,
} from "./device-fixtures.ts";

function build(
  items: readonly Json[],
  version: KubernetesVersion = "1.34",
  changes: SnapshotChanges = {},
): PlacementCluster {
  const { objects } = whatIf(objectsOf([nodeJson("a"), nodeJson("b"), ...items]), changes, new Problems());
  return clusterOf(objects, { profiles: [defaultProfile(undefined, version)] });
}

/** Schedules the Pending pods, and returns the node of each pod or "-". */
function nodesOf(cluster: PlacementCluster): string {
  schedulePending(cluster);
  return Array.from(cluster.pods, ({ node = "-" }) => node)
    .sort()
    .join(" ");
}

const pods = (count: number, template: string): Json[] =>
  Array.from({ length: count }, (_, n) => claimingPod(`${template}-${n}`, template));
const numa = (int: number): Json => ({ attributes: { numa: { int } } });
const GPU = deviceClassJson();

describe("features behind gates", () => {
  it("allocates a tainted device only to a request that tolerates the taint", () => {
    const slice = sliceJson("a", [{ taints: [{ key: "broken", effect: "NoSchedule" }] }]);
    const run = (fields: Json) =>
      nodesOf(build([GPU, slice, templateJson("t", [exactly(fields)]), ...pods(1, "t")]));
    expect([run({}), run({ tolerations: [{ key: "broken", operator: "Exists" }] })]).toEqual(["-", "a"]);
  });

  it("does not allocate partitions beyond their shared counters", () => {
    const counters = (value: string) => ({ memory: { value } });
    const part = (value: string) => ({
      consumesCounters: [{ counterSet: "card", counters: counters(value) }],
    });
    const sharedCounters = [{ name: "card", counters: counters("40Gi") }];
    const slice = sliceJson("a", [part("20Gi"), part("40Gi"), part("20Gi")], { sharedCounters });
    expect(nodesOf(build([GPU, slice, templateJson("t", [exactly()]), ...pods(3, "t")]))).toBe("- a a");
  });

  it("shares a device's capacity, with each request rounded up by the policy", () => {
    const requestPolicy = { default: "1G", validRange: { min: "1G", step: "3G" } };
    const slice = sliceJson("a", [
      { allowMultipleAllocations: true, capacity: { rate: { value: "10G", requestPolicy } } },
    ]);
    const template = templateJson("t", [exactly({ capacity: { requests: { rate: "2G" } } })]);
    expect(nodesOf(build([GPU, slice, template, ...pods(3, "t")]))).toBe("- a a");
  });

  it("needs different values for distinctAttribute", () => {
    const slices = [sliceJson("a", [numa(0), numa(0)]), sliceJson("b", [numa(0), numa(1)])];
    const template = templateJson("t", [exactly({ count: 2 })], [{ distinctAttribute: `${DRIVER}/numa` }]);
    expect(nodesOf(build([GPU, ...slices, template, ...pods(2, "t")]))).toBe("- b");
  });

  it("takes an extended resource from a device plugin or from a DeviceClass, whichever the node has", () => {
    const plugin = { ...nodeJson("c"), status: { allocatable: { pods: "9", "example.com/gpu": "1" } } };
    const wanting = [0, 1, 2, 3].map((n) => podJson(`p${n}`, { requests: { "example.com/gpu": "1" } }));
    const deviceClass = deviceClassJson({ extendedResourceName: "example.com/gpu" });
    expect(nodesOf(build([deviceClass, plugin, sliceJson("a", [{}, {}]), ...wanting]))).toBe("- a a c");
  });
});

describe("pools since 1.35", () => {
  const pool = (resourceSliceCount: number, generation = 1) => ({
    pool: { name: "shared", generation, resourceSliceCount },
  });
  const nodesByVersion = (slices: readonly Json[], request: Json = {}) =>
    (["1.34", "1.35"] as const).map((version) =>
      nodesOf(build([GPU, ...slices, templateJson("t", [exactly(request)]), ...pods(2, "t")], version)),
    );

  it("give no device if they are incomplete", () => {
    const slice = sliceJson("a", [{}], pool(2));
    expect(nodesByVersion([slice])).toEqual(["- a", "- -"]);
    const cluster = build([GPU, slice, templateJson("t", [exactly()]), ...pods(1, "t")], "1.35");
    expect(JSON.stringify(new Explainer(cluster).explain("default/t-0"))).toContain("resourceSliceCount");
  });

  it("count the slices of other nodes", () => {
    const slices = [sliceJson("a", [{}], pool(2)), sliceJson("b", [{ name: "other" }], pool(2))];
    expect(nodesByVersion(slices, { allocationMode: "All" })).toEqual(["- -", "a b"]);
  });

  it("are left out, without an error, if only other nodes have their newest generation", () => {
    const slices = [sliceJson("a", [{}], pool(2)), sliceJson("b", [{ name: "other" }], pool(1, 2))];
    expect(nodesByVersion(slices, { allocationMode: "All" })).toEqual(["- -", "- b"]);
  });

  it("rule out only their own node if they are invalid", () => {
    expect(nodesByVersion([sliceJson("a", [{}, { name: "gpu-0" }]), sliceJson("b", [{}])])).toEqual([
      "- -",
      "- b",
    ]);
  });

  it("stay complete on the copy of a node that has two of one driver", () => {
    const second = { ...sliceJson("a", [{}], pool(1)), metadata: { name: "second" } };
    const items = [
      GPU,
      sliceJson("a", [{}]),
      second,
      templateJson("t", [exactly({ count: 2 })]),
      ...pods(2, "t"),
    ];
    expect(nodesOf(build(items, "1.35", { addNodes: { count: 1, like: "a" } }))).toBe("a a-1");
  });
});

it("prefers the node with the first alternative only since 1.35", () => {
  const firstAvailable = [
    { name: "two", deviceClassName: "gpu", count: 2 },
    { name: "one", deviceClassName: "gpu" },
  ];
  const items = [
    GPU,
    sliceJson("a", [{}]),
    sliceJson("b", [{}, {}]),
    templateJson("t", [{ name: "gpu", firstAvailable }]),
    podJson("load", { node: "b", cpu: "100m" }),
    ...pods(1, "t"),
  ];
  expect([nodesOf(build(items)), nodesOf(build(items, "1.35"))]).toEqual(["a b", "b b"]);
});

it("rejects a request for one device too many at once, although there are millions of subsets", () => {
  const devices = Array.from({ length: 30 }, () => ({}));
  const cluster = build([
    GPU,
    sliceJson("a", devices),
    templateJson("t", [exactly({ count: 31 })]),
    ...pods(1, "t"),
  ]);
  expect(new Explainer(cluster).explain("default/t-0").message).toContain("2 cannot allocate all claims");
});

describe("changes to a snapshot", () => {
  const allocation = {
    devices: { results: [{ request: "gpu", driver: DRIVER, pool: "a", device: "gpu-0" }] },
    nodeSelector: {
      nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["a"] }] }],
    },
  };
  const owner = { apiVersion: "apps/v1", kind: "ReplicaSet", name: "web", uid: "1", controller: true };
  const user = podJson("web", {
    node: "a",
    spec: { resourceClaims: [{ name: "own", resourceClaimName: "shared" }] },
  });
  const running = [
    GPU,
    sliceJson("a", [{}]),
    claimJson("shared", [exactly()], { allocation, reservedFor: [{ name: "web" }] }),
    { ...user, metadata: { name: "web", ownerReferences: [owner] } },
  ];

  it("a drain releases a claim, so that it is allocated again on another node", () => {
    expect(nodesOf(build([...running, sliceJson("b", [{}])], "1.34", { drain: ["a"] }))).toBe("b");
  });

  it("a copy of a node has devices of its own", () => {
    const items = [...running, templateJson("t", [exactly()]), ...pods(2, "t")];
    expect(nodesOf(build(items, "1.34", { addNodes: { count: 1, like: "a" } }))).toBe("- a a-1");
  });
});

describe("an explanation", () => {
  function explain(requests: readonly Json[], constraints: readonly Json[] = []) {
    const busy = [
      templateJson("one", [exactly()]),
      claimingPod("x", "one", { node: "a" }),
      claimingPod("y", "one", { node: "a" }),
    ];
    const items = [
      GPU,
      sliceJson("a", [numa(0), numa(0), numa(1), numa(2)]),
      ...busy,
      templateJson("t", requests, constraints),
      ...pods(1, "t"),
    ];
    const { verdict, causes, message } = new Explainer(build(items)).explain("default/t-0");
    return { kind: verdict.kind, text: [...causes, message].join("\n") };
  }

  it.each([
    [{ count: 3 }, "untilPodLeaves", /3 devices.*gpu.* 2 free/],
    [{ count: 4 }, "untilCapacity", / 2 free/],
    [{ count: 5 }, "forever", / 4\n/],
    [where(`device.attributes["${DRIVER}"].numa == 7`), "forever", /no eligible node/],
    [
      where(`device.attributes["${DRIVER}"].nope`),
      "forever",
      /selector #0: CEL runtime error: no such key: nope/,
    ],
    [{ deviceClassName: "tpu" }, "forever", /request gpu: device class tpu does not exist/],
  ])("of the request %j says %s", (fields, kind, text) => {
    const explanation = explain([exactly(fields)]);
    expect(explanation).toEqual({ kind, text: expect.stringMatching(text) });
    expect(explanation.text).toMatchSnapshot();
  });

  it("names a constraint that the free devices cannot satisfy", () => {
    const { text } = explain([exactly({ count: 2 })], [{ matchAttribute: `${DRIVER}/numa` }]);
    expect(text).toContain(`no node satisfies matchAttribute ${DRIVER}/numa`);
  });

  it("counts the devices of pods that were scheduled after the snapshot was read", () => {
    const cluster = build([GPU, sliceJson("a", [{}]), templateJson("t", [exactly()]), ...pods(2, "t")]);
    schedulePending(cluster);
    const [explanation] = new Explainer(cluster).explainPending();
    expect(explanation?.causes).toEqual([expect.stringContaining("but all are in use")]);
  });

  it("names a template that does not exist", () => {
    const { message } = new Explainer(build([GPU, ...pods(1, "t")])).explain("default/t-0");
    expect(message).toBe("ResourceClaimTemplate default/t does not exist");
  });
});
