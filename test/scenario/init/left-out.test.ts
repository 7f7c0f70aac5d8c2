/** Tests what the scenario that `init` writes leaves out, and what a run says about it. */

import { describe, expect, it } from "vitest";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import { generateScenario } from "../../../src/scenario/init/generate.ts";
import { metalLb } from "../evidence/objects.ts";
import { init, load, node, pod, service, workload } from "./fixtures.ts";

const application = (name: string, labels = {}) => [
  { ...workload("StatefulSet", name, 1), metadata: { name, labels } },
  pod(`${name}-0`, name, "n", { owner: `StatefulSet/${name}` }),
  service(name, name),
];
const NODES = [node("n", "a"), node("m", "b")];
const SNAPSHOT = [...NODES, ...application("web")];

describe("the copy of a snapshot", () => {
  const SECRET = "hunter2";
  const object = (apiVersion: string, kind: string, spec: object) => ({
    apiVersion,
    kind,
    metadata: { name: "web", annotations: { note: SECRET } },
    spec,
    status: { message: SECRET },
  });
  const vertical = (updateMode: string) =>
    object("autoscaling.k8s.io/v1", "VerticalPodAutoscaler", { updatePolicy: { updateMode } });
  const triggers = [{ type: "rabbitmq", metadata: { host: SECRET, value: SECRET } }];
  const scaleTargetRef = { kind: "StatefulSet", name: "web" };

  it.each([
    ["KEDA's triggers", object("keda.sh/v1alpha1", "ScaledObject", { scaleTargetRef, triggers })],
    ["KEDA's triggers", object("keda.sh/v1alpha1", "ScaledJob", { triggers })],
    ["Volcano's queues", object("scheduling.volcano.sh/v1beta1", "Queue", { parent: SECRET })],
    ["the VerticalPodAutoscaler", vertical(SECRET)],
    ["control plane", object("flowcontrol.apiserver.k8s.io/v1", "FlowSchema", {})],
  ])("lets a run name %s, and holds no free text", (topic, manifest) => {
    const [, ...written] = init([...SNAPSHOT, manifest]);
    expect(load(written).unmodelled?.map((entry) => entry.topic)).toEqual([expect.stringContaining(topic)]);
    expect(JSON.stringify(written)).not.toContain(SECRET);
  });

  it("keeps the modes in which a VerticalPodAutoscaler evicts nothing", () => {
    expect(load(init([...SNAPSHOT, vertical("Off")])).unmodelled).toBeUndefined();
    expect(load(init([...SNAPSHOT, vertical("Initial")])).unmodelled?.[0]?.message).toMatch(
      /in the manifests$/,
    );
  });

  it("does not name the VerticalPodAutoscaler for the checkpoints of its recommender", () => {
    const checkpoint = object("autoscaling.k8s.io/v1", "VerticalPodAutoscalerCheckpoint", {});
    expect(load(init([...SNAPSHOT, vertical("Off"), checkpoint])).unmodelled).toBeUndefined();
  });
});

describe("the provider's add-ons", () => {
  const addOn = application("dns", { "addonmanager.kubernetes.io/mode": "Reconcile" });
  const requested = (items: Parameters<typeof init>[0]) =>
    load(init(items)).model.traffic.map((one) => one.service);

  it("get no requests, and the scenario says so", () => {
    expect(requested([...SNAPSHOT, ...addOn])).toEqual(["web"]);
    const { assumptions = [] } = load(init([...SNAPSHOT, ...addOn]));
    const texts = assumptions
      .filter(({ field }) => field === "workload.defaultTraffic")
      .map(({ text }) => text)
      .filter((text) => text.includes("default/dns"));
    expect(texts).toHaveLength(1);
    expect(texts[0]).toMatchSnapshot();
  });

  it("get requests if the cluster has no other Service", () => {
    expect(requested([...NODES, ...addOn])).toEqual(["dns"]);
  });
});

it.each(["cluster.yaml", "-"])("does not warn about the eksctl file %s, which init has read", (path) => {
  const config = {
    apiVersion: "eksctl.io/v1alpha5",
    kind: "ClusterConfig",
    metadata: { name: "main", region: "eu-west-1" },
    managedNodeGroups: [{ name: "apps", instanceType: "m5.large", desiredCapacity: 3 }],
  };
  const inputs = [
    { path, text: JSON.stringify(config) },
    { path: "web.yaml", text: JSON.stringify(workload("Deployment", "web", 1)) },
    { path: "service.yaml", text: JSON.stringify(service("web", "web")) },
  ];
  const request = { paths: inputs.map((one) => one.path), name: "test", out: "" };
  const generated = generateScenario(request, withTexts(NO_FILES, "", inputs), { warn() {}, onSource() {} });
  if ("errors" in generated) throw new BadInput(generated.errors);
  const { messages, model } = load([...inputs, ...generated.files]);
  expect(messages).toEqual([]);
  expect(model.topology.nodes).toHaveLength(3);
});

describe("manifests with MetalLB", () => {
  const items = [
    workload("Deployment", "web", 2),
    service("web", "web", { type: "LoadBalancer", loadBalancerClass: "example.com/metallb" }),
    metalLb("IPAddressPool", "public", { addresses: ["192.0.2.0/28"] }),
    metalLb("L2Advertisement", "public", {}),
  ];

  it("give a scenario that simulates the address, and no warning or assumption that denies it", () => {
    const input = { path: "input.json", text: JSON.stringify({ apiVersion: "v1", kind: "List", items }) };
    const warnings: string[] = [];
    const request = { paths: [input.path], name: "test", out: "", strict: true };
    const listeners = { warn: (line: string) => warnings.push(line), onSource() {} };
    const generated = generateScenario(request, withTexts(NO_FILES, "", [input]), listeners);
    if ("errors" in generated) throw new BadInput(generated.errors);
    expect(warnings).toEqual([]);
    expect(JSON.stringify(generated.files)).not.toContain("example.com/metallb");
    expect(load([input, ...generated.files]).model.network.entryPoints).toMatchObject([{ kind: "vrrp" }]);
  });
});
