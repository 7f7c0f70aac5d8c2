import { describe, expect, it } from "vitest";
import { loadManifests } from "../../src/kube/read/manifests.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";

function service(name: string, release: string, namespace?: string): object {
  const metadata = { name, namespace, labels: { "app.kubernetes.io/instance": release } };
  return { apiVersion: "v1", kind: "Service", metadata, spec: { ports: [{ port: 80 }] } };
}

function deployment(name: string, pod: object, spec: object = {}): object {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name, image: name }], ...pod } };
  const whole = { selector: { matchLabels: labels }, template, ...spec };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name }, spec: whole };
}

function read(objects: object[], comment = "# Source: shop/templates/all.yaml") {
  const text = objects.map((object) => `---\n${comment}\n${JSON.stringify(object)}\n`).join("");
  const problems = new Problems();
  const found = loadManifests(["all.yaml"], withTexts(NO_FILES, "", [{ path: "all.yaml", text }]), problems, {
    products: KNOWN_PRODUCTS,
  });
  const names = found.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
  return { found, names, messages: problems.list().map(formatProblem) };
}

describe("the output of helm template", () => {
  const mixed = [service("web", "one"), service("db", "one", "shop")];

  it("has its objects in the namespace that the rest of their release names", () => {
    const disk = {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "ssd" },
      provisioner: "a.io/b",
    };
    const { names, messages } = read([...mixed, disk]);
    expect(names).toEqual(["shop/web", "shop/db", "/ssd"]);
    expect(messages).toEqual([expect.stringMatching(/^all.yaml:3:.*Service web; using shop/)]);
  });

  it("keeps the releases in one file apart", () => {
    expect(read([...mixed, service("blog", "two")]).names).toEqual(["shop/web", "shop/db", "default/blog"]);
  });

  it("keeps the default namespace if the release's own is not evident", () => {
    expect(read([...mixed, service("cache", "one", "other")]).names[0]).toBe("default/web");
    expect(read([service("web", "one"), service("dns", "one", "kube-system")]).names[0]).toBe("default/web");
    expect(read(mixed, "# Not from a chart").names[0]).toBe("default/web");
  });

  it("may have an empty string for a setting with a default", () => {
    const ports = [{ containerPort: 80, protocol: "" }];
    const pod = {
      restartPolicy: "",
      tolerations: [{ key: "a", operator: "" }],
      containers: [{ name: "db", image: "db", ports }],
    };
    const spec = {
      podManagementPolicy: "",
      updateStrategy: { type: "" },
      persistentVolumeClaimRetentionPolicy: { whenDeleted: "", whenScaled: "" },
      selector: { matchLabels: { app: "db" } },
      template: { metadata: { labels: { app: "db" } }, spec: pod },
    };
    const { found, messages } = read([
      { apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "db" }, spec },
      {
        ...service("db", "one"),
        spec: { type: "", externalTrafficPolicy: "", ports: [{ port: 80, protocol: "" }] },
      },
    ]);
    expect(messages).toEqual([]);
    expect(found).toMatchObject([
      { podManagementPolicy: "OrderedReady", partition: 0 },
      { type: "ClusterIP" },
    ]);
  });

  it.each(["", null])(
    "may have the claim name %j in a volume that a claim template replaces",
    (claimName) => {
      const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
      const withTemplate = (name: string) => ({
        ...deployment(
          "db",
          { volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] },
          { volumeClaimTemplates: [{ metadata: { name }, spec }] },
        ),
        kind: "StatefulSet",
      });
      expect(read([withTemplate("data")]).messages).toEqual([]);
      expect(read([withTemplate("logs")]).messages).toEqual([expect.stringContaining("claimName: expected")]);
    },
  );

  const withContainer = (more: object) =>
    deployment("web", { containers: [{ name: "a", image: "a", ...more }] });

  it.each([
    ["selector", deployment("web", {}, { selector: { matchLabels: null } })],
    ["claimName", deployment("web", { volumes: [{ name: "a", persistentVolumeClaim: { claimName: "" } }] })],
    ["tcpSocket.port", withContainer({ readinessProbe: { tcpSocket: { port: "" } } })],
    ["secretRef.name", withContainer({ envFrom: [{ secretRef: { name: null } }] })],
    [
      "secretKeyRef.key",
      withContainer({ env: [{ name: "A", valueFrom: { secretKeyRef: { name: "a", key: "" } } }] }),
    ],
  ])("is refused if its %s is empty", (path, object) => {
    expect(read([object]).messages).toEqual([expect.stringContaining(`${path}: expected`)]);
  });

  it("gets a warning if pods on several nodes may need one ReadWriteOnce claim", () => {
    const claim = (mode: string) => {
      const spec = { accessModes: [mode], resources: { requests: { storage: "1Gi" } } };
      return { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "media" }, spec };
    };
    const volumes = [{ name: "media", persistentVolumeClaim: { claimName: "media" } }];
    const [web, worker] = [deployment("web", { volumes }), deployment("worker", { volumes })];
    const term = { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "web" } } };
    const affinity = { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } };
    expect(read([claim("ReadWriteOnce"), web, worker]).messages).toEqual([
      expect.stringContaining(
        "2 pods of Deployment web and Deployment worker use the ReadWriteOnce claim media",
      ),
    ]);
    expect(read([claim("ReadWriteOnce"), web]).messages).toEqual([]);
    expect(read([claim("ReadWriteMany"), web, worker]).messages).toEqual([]);
    expect(read([claim("ReadWriteOnce"), web, deployment("worker", { volumes, affinity })]).messages).toEqual(
      [],
    );
  });
});
