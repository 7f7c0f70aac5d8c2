/** Checks that the two files of each mesh fit together, and that the generic code needs nothing else. */
import { describe, expect, it } from "vitest";
import { readManifests } from "../../src/kube/read/manifests.ts";
import { withMeshProxies } from "../../src/kube/read/mesh-proxies.ts";
import type { Mesh } from "../../src/kube/read/meshes.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { KnownProducts } from "../../src/kube/read/products.ts";
import { generatedDocument } from "../../src/kube/read/yaml-document.ts";
import { admitObjects } from "../../src/kube/rules/admission.ts";
import { isWorkload } from "../../src/kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { LINKERD } from "../../src/products/linkerd/proxy.ts";
import { MESH_FACETS } from "../../src/scenario/compile/mesh-policies.ts";
import { container, workload } from "../capacity/snapshots.ts";

const { meshes } = KNOWN_PRODUCTS;

function read(items: readonly object[], products = KNOWN_PRODUCTS) {
  const documents = items.map((item) => generatedDocument("a.yaml", item));
  return readManifests(documents, new Problems(), { products });
}

function deployment(annotations: object, containers: readonly object[]): object {
  const plain = workload("Deployment", "web", 1, {});
  const template = { metadata: { labels: { app: "web" }, annotations }, spec: { containers } };
  return { ...plain, spec: { ...plain.spec, template } };
}

describe("the meshes", () => {
  it("each have their own rank, domain and container", () => {
    expect(new Set(meshes.all.map(({ rank }) => rank)).size).toBe(meshes.all.length);
    expect(new Set(meshes.all.map(({ domain }) => domain)).size).toBe(meshes.all.length);
    expect(meshes.injectors.size).toBe(meshes.sidecars.length);
  });

  it("describe the behaviour of exactly the proxies that they inject", () => {
    const described = MESH_FACETS.filter(({ proxy }) => proxy).map(({ name }) => name);
    expect(described.sort()).toEqual(meshes.simulated.map(({ name }) => name).sort());
  });

  it("include exactly one that routes by VirtualServices, and it has a proxy", () => {
    expect(meshes.all.filter(({ routing }) => routing).map(({ proxy }) => proxy?.name)).toEqual(["Istio"]);
  });

  it("keep the annotations of their sidecars in a reduced copy", () => {
    const keys = [
      ...meshes.sidecars.flatMap(({ resourceAnnotations: { requests, limits } }) => [
        ...Object.values(requests),
        ...Object.values(limits),
      ]),
      ...meshes.simulated.flatMap(({ nativeAnnotations, annotationChecks }) => [
        ...nativeAnnotations,
        ...annotationChecks.map(({ key }) => key),
      ]),
      ...meshes.unsimulated.map(({ key }) => key),
      ...MESH_FACETS.flatMap(({ ejectionAnnotation }) => ejectionAnnotation ?? []),
    ];
    expect(keys.filter((key) => KNOWN_PRODUCTS.reducedAnnotation(key, "1") === undefined)).toEqual([]);
  });
});

it("a new mesh injects its proxy without a change to the reader", () => {
  const proxy: Mesh = {
    ...LINKERD,
    name: "Example",
    container: "example-proxy",
    injects: ({ annotations }) => "example.com/inject" in annotations,
  };
  const products = new KnownProducts([{ mesh: { rank: 1, domain: "example.com", proxy } }]);
  const objects = read([deployment({ "example.com/inject": "true" }, [container("app", 100)])], products);
  const spec = withMeshProxies(objects, products.meshes).find(isWorkload)?.template.spec;
  expect(spec?.initContainers.map(({ name }) => name)).toEqual(["example-proxy"]);
  expect(spec?.meshProxy).toMatchObject({ mesh: "Example", container: "example-proxy" });
});

it.each([
  ["a warning for a proxy beside the application", ["app", "istio-proxy"], "warning"],
  ["a warning for a plain sidecar", ["app", "daprd"], "warning"],
  ["an error for a gateway, whose proxy is the application", ["istio-proxy"], "error"],
])("a LimitRange that rejects only an injected container is %s", (_, names, severity) => {
  const range = {
    apiVersion: "v1",
    kind: "LimitRange",
    metadata: { name: "small", namespace: "default" },
    spec: { limits: [{ type: "Container", max: { cpu: "500m" } }] },
  };
  const containers = names.map((name) => ({
    name,
    image: name,
    resources: { limits: { cpu: name === "app" ? "100m" : "1" } },
  }));
  const problems = new Problems();
  const objects = withMeshProxies(read([range, deployment({}, containers)]), meshes);
  admitObjects(objects, { file: "a.yaml", injectors: meshes.injectors }, problems);
  expect(new Set(problems.list().map((problem) => problem.severity))).toEqual(new Set([severity]));
});
