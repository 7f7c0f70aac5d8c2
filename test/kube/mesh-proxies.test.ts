import { describe, expect, it } from "vitest";
import type { KubernetesObject } from "../../src/kube/api/objects.ts";
import { readManifests } from "../../src/kube/read/manifests.ts";
import { withMeshProxies } from "../../src/kube/read/mesh-proxies.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { reducedManifest } from "../../src/kube/read/reduce/reduce.ts";
import { withWrittenAdditions } from "../../src/kube/read/written-additions.ts";
import { generatedDocument } from "../../src/kube/read/yaml-document.ts";
import { withPodAdditions } from "../../src/kube/rules/snapshot/pod-additions.ts";
import { isWorkload } from "../../src/kube/rules/workload-kinds.ts";
import { likeRunningPods } from "../../src/placement/what-if.ts";
import { podRequestsOf, roundedAmount } from "../../src/policies/framework/pod-requests.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { container, ownerOf, pod, workload } from "../capacity/snapshots.ts";

const namespace = (metadata: object) => ({
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name: "default", ...metadata },
});
const ISTIO = namespace({ labels: { "istio-injection": "enabled" } });
const INJECT = "sidecar.istio.io/inject";
const app = container("app", 200);

function web({ labels = {}, annotations = {}, spec = {} }: Partial<Record<string, object>> = {}): object {
  const plain = workload("Deployment", "web", 1, {});
  const template = {
    metadata: { labels: { app: "web", ...labels }, annotations },
    spec: { containers: [app], ...spec },
  };
  return { ...plain, spec: { ...plain.spec, template } };
}

/** A check simulates reduced manifests, so these tests do too. */
function read(items: readonly object[], problems = new Problems()): KubernetesObject[] {
  return readManifests(
    items.map((item) => generatedDocument("a.yaml", reducedManifest({ ...item }, KNOWN_PRODUCTS))),
    problems,
    { products: KNOWN_PRODUCTS },
  );
}

function nextPod(objects: readonly KubernetesObject[]) {
  const spec = objects.find(isWorkload)?.template.spec;
  return { ...spec?.meshProxy, milliCpu: spec && roundedAmount(podRequestsOf(spec).effective, "cpu") };
}

function admitted(...items: object[]) {
  const objects = read(items);
  return nextPod(
    withMeshProxies(
      withPodAdditions(objects, objects, KNOWN_PRODUCTS.meshes.injectors),
      KNOWN_PRODUCTS.meshes,
    ),
  );
}

describe("a mesh adds the requests of its proxy", () => {
  const linkerd = { "linkerd.io/inject": "enabled", "config.linkerd.io/proxy-cpu-request": "50m" };

  it.each<[string, object[], number]>([
    ["in a labelled namespace", [ISTIO, web()], 300],
    ["for a revision", [namespace({ labels: { "istio.io/rev": "a" } }), web()], 300],
    ["for a labelled pod", [web({ labels: { [INJECT]: "true" } })], 300],
    ["not for an annotation alone", [namespace({}), web({ annotations: { [INJECT]: "true" } })], 200],
    [
      "for an annotated manifest whose namespace is unknown",
      [{ ...web({ annotations: { [INJECT]: "true" } }), metadata: { name: "web" } }],
      300,
    ],
    ["not if the pod opts out", [ISTIO, web({ annotations: { [INJECT]: "false" } })], 200],
    [
      "not in a disabled namespace",
      [namespace({ labels: { "istio-injection": "disabled" } }), web({ labels: { [INJECT]: "true" } })],
      200,
    ],
    ["not on the host's network", [ISTIO, web({ spec: { hostNetwork: true } })], 200],
    ["as annotated", [ISTIO, web({ annotations: { "sidecar.istio.io/proxyCPU": "10m" } })], 210],
    [
      "without the defaults that an annotation displaces",
      [ISTIO, web({ annotations: { "sidecar.istio.io/proxyMemory": "1Gi" } })],
      200,
    ],
    [
      "to a container that only customises it",
      [ISTIO, web({ spec: { containers: [app, { name: "istio-proxy", image: "auto" }] } })],
      300,
    ],
    ["from the annotations of Linkerd's namespace", [namespace({ annotations: linkerd }), web()], 250],
    [
      "not if the pod leaves Linkerd",
      [namespace({ annotations: linkerd }), web({ annotations: { "linkerd.io/inject": "disabled" } })],
      200,
    ],
    [
      "once, like the running pods in a snapshot",
      [
        ISTIO,
        web(),
        pod(
          "web-1-a",
          "n",
          { containers: [app, container("istio-proxy", 10)] },
          ownerOf("ReplicaSet", "web-1"),
        ),
      ],
      210,
    ],
  ])("%s", (_, items, milliCpu) => {
    expect(admitted(...items).milliCpu).toBe(milliCpu);
  });

  it("to a manifest that is added to a snapshot", () => {
    expect(nextPod(likeRunningPods(read([web()]), read([ISTIO]), new Problems())).milliCpu).toBe(300);
  });

  it("and warns of an annotation that is no quantity", () => {
    const problems = new Problems();
    read([web({ annotations: { "sidecar.istio.io/proxyCPU": "much" } })], problems);
    expect(problems.list().map(formatProblem).join()).toMatch(/proxyCPU.*expected a Kubernetes quantity/);
  });
});

describe("the proxy", () => {
  const oldNode = {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name: "n" },
    status: { nodeInfo: { kubeletVersion: "v1.32.1" } },
  };
  const istiod = (tag: string) =>
    workload("Deployment", "istiod", 1, { containers: [{ name: "discovery", image: `istio/pilot:${tag}` }] });
  const regular = (config: string) =>
    web({ annotations: { "sidecar.istio.io/nativeSidecar": "false", "proxy.istio.io/config": config } });
  const stopsAfter = (seconds: number) => ({ outlivesApplication: false, drainUs: seconds * 1e6 });

  it.each<[string, object[], object]>([
    [
      "is a native sidecar by default",
      [web(), istiod("1.27.0")],
      { outlivesApplication: true, holdsApplication: true },
    ],
    ["is none on an old node", [web(), oldNode], { ...stopsAfter(5), holdsApplication: false }],
    ["is none with an old istiod", [web(), istiod("1.26.3")], stopsAfter(5)],
    [
      "is none if other pods show that",
      [web(), pod("other", "n", { containers: [app, container("istio-proxy", 10)] })],
      stopsAfter(5),
    ],
    ["drains as configured", [regular("terminationDrainDuration: 40s")], stopsAfter(40)],
    ["can start first", [regular("holdApplicationUntilProxyStarts: true")], { holdsApplication: true }],
    [
      "can wait for its connections",
      [regular("proxyMetadata: { EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true' }")],
      { outlivesApplication: true },
    ],
  ])("%s", (_, items, expected) => {
    expect(admitted(ISTIO, ...items)).toMatchObject(expected);
  });

  it("of Linkerd waits as long as in the pods of a snapshot, also in a copy without them", () => {
    const lifecycle = { preStop: { exec: { command: ["/bin/sleep", "20"] } } };
    const containers = [app, { name: "linkerd-proxy", image: "proxy", lifecycle }];
    const raw = [{ ...web() }, pod("web-1-a", "n", { containers }, ownerOf("ReplicaSet", "web-1"))];
    expect(admitted(...raw)).toMatchObject(stopsAfter(20));
    const copy = withWrittenAdditions({ objects: read(raw), raw }, KNOWN_PRODUCTS).raw.slice(0, 1);
    expect(admitted(...copy)).toMatchObject(stopsAfter(20));
  });

  it("of a gateway gets a readiness probe", () => {
    const gateway = web({ spec: { containers: [{ name: "istio-proxy", image: "auto" }] } });
    const [proxy] =
      withMeshProxies(read([gateway]), KNOWN_PRODUCTS.meshes).find(isWorkload)?.template.spec.containers ??
      [];
    expect(proxy?.readinessProbe?.periodSeconds).toBe(15);
  });

  it("of Linkerd waits as annotated", () => {
    const annotations = {
      "linkerd.io/inject": "enabled",
      "config.alpha.linkerd.io/proxy-enable-native-sidecar": "false",
      "config.alpha.linkerd.io/proxy-wait-before-exit-seconds": "12",
    };
    expect(admitted(web({ annotations }))).toMatchObject(stopsAfter(12));
  });
});
