import { describe, expect, it } from "vitest";
import type { KubernetesObject } from "../../src/kube/api/objects.ts";
import { readManifests } from "../../src/kube/read/manifests.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { generatedDocument } from "../../src/kube/read/yaml-document.ts";
import { withPodAdditions } from "../../src/kube/rules/snapshot/pod-additions.ts";
import { isWorkload } from "../../src/kube/rules/workload-kinds.ts";
import { likeRunningPods } from "../../src/placement/what-if.ts";
import { podRequestsOf, roundedAmount } from "../../src/policies/framework/pod-requests.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import { container, listOf, node, ownerOf, pod, workload } from "../capacity/snapshots.ts";
import { memory } from "../scenario/support.ts";

const app = (milliCpu: number, ...more: object[]) => ({ containers: [container("app", milliCpu), ...more] });
const proxy = container("proxy", 100);
const web = workload("Deployment", "web", 2, app(200));
const podOf = (set: string, index: number, spec: object) =>
  pod(`${set}-${index}`, "n", spec, ownerOf("ReplicaSet", set));

function read(items: readonly object[]): KubernetesObject[] {
  return readManifests([generatedDocument("s.json", JSON.parse(listOf(items)))], new Problems(), {
    products: KNOWN_PRODUCTS,
  });
}

/** The CPU of each workload's next pod. */
function requests(objects: readonly KubernetesObject[]): number[] {
  return objects
    .filter(isWorkload)
    .map(({ template }) => roundedAmount(podRequestsOf(template.spec).effective, "cpu"));
}

describe("the next pod of a snapshot's workload", () => {
  const old = workload("ReplicaSet", "web-old", 1, app(900), "web");
  const edited = {
    ...web,
    metadata: { name: "web", annotations: { "seatrial.dev/snapshot-template": "other" } },
  };
  const failed = { ...podOf("web-1", 2, app(900)), status: { phase: "Failed" } };

  it.each([
    ["gets an injected container", [web, podOf("web-1", 0, app(200, proxy))], [300]],
    [
      "gets the largest request of its pods",
      [web, podOf("web-1", 0, app(500)), podOf("web-1", 1, app(300))],
      [500],
    ],
    ["never requests less than its template", [web, podOf("web-1", 0, app(50))], [200]],
    [
      "gets only the proxy from a pod of an old template",
      [web, old, podOf("web-old", 0, app(900, proxy))],
      [300, 1000],
    ],
    ["gets only the proxy if its template was edited", [edited, podOf("web-1", 0, app(900, proxy))], [300]],
    ["is not like an ended pod while others run", [web, podOf("web-1", 0, app(200)), failed], [200]],
    ["is like its template if there is no pod", [web], [200]],
  ])("%s", (_, items, expected) => {
    const objects = read(items);
    expect(requests(withPodAdditions(objects, objects, KNOWN_PRODUCTS.meshes.injectors))).toEqual(expected);
  });

  it("gets the proxy in a simulation", () => {
    const files = memory({
      "c.json": listOf([node("n"), web, podOf("web-1", 0, app(200, proxy))]),
      "s.yaml": `{ apiVersion: seatrial.dev/v1alpha1, kind: Scenario, metadata: { name: s }, spec: { horizon: 1m, controlPlane: { managed: true }, workload: { manifests: [c.json] } } }`,
    });
    expect(requests(loadScenario("s.yaml", files).compiled?.model.objects ?? [])).toEqual([300, 300]);
  });

  it("gets the proxy if a new manifest is applied", () => {
    const snapshot = read([web, podOf("web-1", 0, app(200, proxy))]);
    const smaller = read([workload("Deployment", "web", 9, app(50))]);
    expect(requests(likeRunningPods(smaller, snapshot, new Problems()))).toEqual([150]);
  });
});
