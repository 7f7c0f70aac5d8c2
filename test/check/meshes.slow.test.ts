import { describe, expect, it } from "vitest";
import { describeCluster } from "../../src/check/cluster.ts";
import type { Mapping } from "../../src/kube/read/operators/manifest.ts";
import { spliceYaml } from "../../src/kube/read/yaml-splice.ts";
import { preStopSleep } from "../../src/remedies/workloads/pods.ts";
import { container, listOf, node, ownerOf, pod, workload } from "../capacity/snapshots.ts";
import { application, document, stepOf } from "./fixes/applications.ts";
import { assessed, assessedIn, inputOf } from "./harness.ts";

const istio = (kind: string, spec: Mapping): string => document("networking.istio.io/v1", kind, "api", spec);
const to = (subset: string, weight?: number) => ({ destination: { host: "api", subset }, weight });

function version(name: string, replicas: number): string {
  const labels = { app: "api", version: name };
  const containers = [{ name: "main", image: "api:1", readinessProbe: { tcpSocket: { port: 80 } } }];
  const template = {
    metadata: { labels: { ...labels, "sidecar.istio.io/inject": "true" } },
    spec: { containers },
  };
  return document("apps/v1", "Deployment", name, { replicas, selector: { matchLabels: labels }, template });
}

function routed(http: Mapping[], canaryReplicas = 1) {
  const subsets = ["v1", "v2"].map((name) => ({ name, labels: { version: name } }));
  return assessed(
    version("v1", 2) +
      version("v2", canaryReplicas) +
      document("v1", "Service", "api", { selector: { app: "api" }, ports: [{ port: 80 }] }) +
      istio("DestinationRule", { host: "api", subsets }) +
      istio("VirtualService", { hosts: ["api"], http }),
  );
}

describe("a check of Istio's subsets", () => {
  const id = "single-replica:deployment/default/v2";

  it("finds the one pod that gets all requests", async () => {
    const { findings, unchecked } = await routed([{ route: [to("v2")] }]);
    expect(findings[0]).toMatchObject({ id, severity: "critical", subject: "service/default/api" });
    expect(findings[0]?.why).toContain("sends all requests to subset v2");
    expect(unchecked).toMatchObject([{ subject: "deployment/default/v1", affectsVerdict: false }]);
  });

  it("finds the outage of a subset with a weight, and does not pass a Service with match conditions", async () => {
    const conditional = { match: [{ headers: { user: { exact: "a" } } }], route: [to("v2")] };
    const { findings, unchecked } = await routed([conditional, { route: [to("v1", 99), to("v2", 1)] }]);
    expect(findings.find((one) => one.id === id)).toMatchObject({
      severity: "warning",
      title: expect.stringMatching(/^api fails 1 % of its requests for [56]m/),
      why: expect.stringMatching(/\b5m\b.*evicted/),
    });
    expect(unchecked).toMatchObject([
      {
        subject: "service/default/api",
        message: expect.stringContaining("match conditions"),
        affectsVerdict: true,
      },
    ]);
  });

  it("blames no trial for a small subset that never has pods", async () => {
    const { findings, unchecked } = await routed([{ route: [to("v1", 99), to("v2", 1)] }], 0);
    expect(findings).toEqual([]);
    expect(unchecked.find(({ type }) => type === "service")?.message).toContain("v2 had 0 replicas");
  });
});

it("a longer preStop sleep comes with a proxy that outlives it", () => {
  const meshed = (annotations: Mapping): string =>
    `${application("a")}---\n${JSON.stringify({ apiVersion: "v1", kind: "Namespace", metadata: { name: "default", annotations } })}\n`;
  const native = { "linkerd.io/inject": "enabled" };
  const regular = { ...native, "config.linkerd.io/proxy-enable-native-sidecar": "false" };
  expect(stepOf(preStopSleep(5), meshed(regular)).summary).toBe(
    "10s for Linkerd's proxy-wait-before-exit-seconds",
  );
  expect(stepOf(preStopSleep(15), meshed(native)).summary).not.toContain("Linkerd");
});

it.each([
  ["# why\nconcurrency: 2\n", "# why\nconcurrency: 2\nterminationDrainDuration: 15s\n"],
  ['{ "concurrency": 2 }', '{"concurrency":2,"terminationDrainDuration":"15s"}'],
])("a longer drain keeps the form of the annotation %j", (before, after) => {
  const annotations = { "sidecar.istio.io/nativeSidecar": "false", "proxy.istio.io/config": before };
  const template = {
    metadata: { labels: { app: "a", "sidecar.istio.io/inject": "true" }, annotations },
    spec: { containers: [{ name: "main", image: "a:1" }] },
  };
  const { edits } = stepOf(preStopSleep(10), application("a", { spec: { template } }));
  expect(JSON.stringify(edits)).toContain(JSON.stringify(after));
});

it("a line break can be added to a value in single quotes", () => {
  expect(spliceYaml("a: 'b'\n", { a: "b" }, { a: "b\nc" }, "\n").text).toBe('a: "b\\nc"\n');
});

describe("what admission added to the pods of a snapshot", () => {
  const app = container("app", 200);
  const snapshot = (proxyMilliCpu: number): string =>
    listOf([
      node("n"),
      workload("Deployment", "web", 1, { containers: [app] }),
      pod(
        "web-1-a",
        "n",
        { containers: [app, container("istio-proxy", proxyMilliCpu)] },
        ownerOf("ReplicaSet", "web-1"),
      ),
    ]);

  it("can keep the new pod of a rollout Pending", async () => {
    const rules = async (milliCpu: number) =>
      (await assessedIn("rollouts", snapshot(milliCpu))).findings.map(({ rule }) => rule);
    expect(await rules(10)).not.toContain("rollout-stuck");
    expect(await rules(1200)).toContain("rollout-stuck");
  });

  it("stays when a fix replaces those pods", () => {
    const { facts, manifestOf } = describeCluster(inputOf(snapshot(10)), ["deployment/default/web"]);
    expect(facts.given.map(({ kind }) => kind)).toEqual(["Node", "Deployment"]);
    expect(JSON.stringify(facts.given.map(manifestOf))).toContain("istio-proxy");
  });
});
