import { describe, expect, it } from "vitest";
import { failsStrict } from "../../../src/kube/read/problems.ts";
import { annotated, compiledShop, gapsOf, resource, type Shop, withContainer, withPod } from "./support.ts";

const MADE_UP = annotated({ "example.io/made-up": "s3cret" });
const CALLS_POSTGRES = { calls: [{ from: "deployment/shop/web", to: "shop/pg-rw" }] };

function withPostgres(spec: object, annotations: object = {}): Shop {
  const cluster = resource(
    "Cluster",
    "pg",
    { instances: 3, storage: { size: "1Gi" }, ...spec },
    "shop",
    "postgresql.cnpg.io",
  );
  return {
    objects: [{ ...cluster, metadata: { ...cluster.metadata, annotations } }],
    workload: CALLS_POSTGRES,
  };
}

describe("a field", () => {
  it("is a gap in a product's resource unless the product classifies it", () => {
    expect(gapsOf(withPostgres({ description: "orders", failoverDelay: 5 }))).toEqual([]);
    expect(gapsOf(withPostgres({ madeUpField: 1 }))).toEqual(["deciding spec.madeUpField"]);
    expect(gapsOf(withPostgres({ postgresql: { parameters: { made_up: "1" } } }))).toEqual([
      "deciding spec.postgresql.parameters.made_up",
    ]);
    expect(gapsOf(withPostgres({}, { "cnpg.io/fencedInstances": '["*"]' }))).toEqual([
      "deciding cnpg.io/fencedInstances",
    ]);
  });

  it("is a gap if it is an annotation that the stand-ins for an operator's objects lack", () => {
    const inheritedMetadata = { annotations: { "karpenter.sh/do-not-disrupt": "true" } };
    expect(gapsOf(withPostgres({ inheritedMetadata }))).toEqual([]);
    const serviceTemplate = {
      metadata: { name: "lb", annotations: { "service.kubernetes.io/topology-mode": "Auto" } },
    };
    const managed = { services: { additional: [{ selectorType: "rw", serviceTemplate }] } };
    expect(gapsOf(withPostgres({ managed }))).toContain("deciding service.kubernetes.io/topology-mode");
  });

  it("is a gap in a kind with a reader if no reader asks for it", () => {
    const route = resource(
      "HTTPRoute",
      "web",
      { madeUp: 1, rules: [{ backendRefs: [{ name: "web", port: 80 }] }] },
      "shop",
      "gateway.networking.k8s.io",
    );
    expect(gapsOf({ objects: [route] })).toEqual(["deciding spec.madeUp"]);
  });

  it("has one entry if a reader warns about it too", () => {
    const patches = { "Deployment/web": withPod({ madeUp: { a: 1, b: 2 } }) };
    expect(gapsOf({ patches })).toEqual(["deciding spec.template.spec.madeUp"]);
  });

  it("can be harmless for one value only", () => {
    const withAlias = (ip: string) => ({
      "Deployment/web": withPod({ hostAliases: [{ ip, hostnames: ["db"] }] }),
    });
    expect(gapsOf({ patches: withAlias("127.0.0.1") })).toEqual([]);
    expect(gapsOf({ patches: withAlias("10.0.0.7") })).toEqual([
      "deciding spec.template.spec.hostAliases.ip",
    ]);
  });

  it("is listed once for all objects if it is harmless", () => {
    const patch = withContainer({ workingDir: "/app" });
    const { entries } = compiledShop({ patches: { "Deployment/web": patch, "Deployment/db": patch } });
    expect(entries).toMatchObject([
      { key: "spec.template.spec.containers.workingDir", standing: "harmless", count: 2 },
    ]);
  });
});

it.each([
  ["file.csi.azure.com", "skuName", "Premium_ZRS"],
  ["filestore.csi.storage.gke.io", "tier", "enterprise"],
])("takes the zonal default of %s for a gap", (provisioner, key, spanningZones) => {
  const gapsWith = (parameters: object) => {
    const metadata = { name: "files" };
    return gapsOf({
      objects: [{ apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata, provisioner, parameters }],
    });
  };
  expect([gapsWith({}), gapsWith({ [key]: spanningZones })]).toEqual([[`offPath parameters.${key}`], []]);
});

describe("the class of an NFS server", () => {
  const SERVER_POD = "cluster.local/files-nfs-server-provisioner";
  const gapsWith = (provisioner: string, user: string, patches: Shop["patches"] = {}) => {
    const spec = {
      accessModes: ["ReadWriteMany"],
      storageClassName: "files",
      resources: { requests: { storage: "1Gi" } },
    };
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
    return gapsOf({
      objects: [
        { apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata: { name: "files" }, provisioner },
        {
          apiVersion: "v1",
          kind: "PersistentVolumeClaim",
          metadata: { name: "data", namespace: "shop" },
          spec,
        },
      ],
      patches: { [`Deployment/${user}`]: withPod({ volumes }), ...patches },
    });
  };

  it("is a gap if the server is one pod, which decides on the path of an objective", () => {
    expect(gapsWith(SERVER_POD, "web")).toEqual(["deciding provisioner"]);
    expect(gapsWith(SERVER_POD, "reports")).toEqual(["offPath provisioner"]);
    expect(gapsWith("cluster.local/nfs-subdir-external-provisioner", "web")).toEqual([]);
  });

  it("is no gap if the input has that pod", () => {
    const server = withContainer({
      image: "sig-storage/nfs-provisioner:v4",
      args: [`-provisioner=${SERVER_POD}`],
    });
    expect(gapsWith(SERVER_POD, "web", { "Deployment/reports": server })).toEqual([]);
  });
});

describe("a gap", () => {
  it("has its key, its place and a remedy, but not its value", () => {
    const { entries, unmodelled } = compiledShop({ patches: { "Service/web": MADE_UP } });
    expect(entries).toEqual([
      {
        part: "field",
        category: "field",
        subject: "service/shop/web",
        kind: "Service",
        key: "example.io/made-up",
        standing: "deciding",
        reason: "its effect is unknown",
        remedy: expect.any(String),
        file: "shop.yaml",
        line: expect.any(Number),
      },
    ]);
    expect(unmodelled.map(failsStrict)).toEqual([true]);
    expect(JSON.stringify(unmodelled)).not.toContain("s3cret");
  });

  it("qualifies no verdict off the path", () => {
    const objects = [resource("Policy", "p", { strict: true }, "ops")];
    const { entries, unmodelled } = compiledShop({ patches: { "Service/reports": MADE_UP }, objects });
    expect(entries.map(({ standing }) => standing)).toEqual(["offPath", "offPath"]);
    expect(unmodelled).toEqual([]);
  });

  it("is reported where it decides, and not at its first occurrence", () => {
    const objects = ["ops", "shop"].map((namespace) => resource("Policy", "p", { strict: true }, namespace));
    const { entries, unmodelled } = compiledShop({ objects });
    expect(entries.map(({ subject }) => subject)).toEqual(["policy/shop/p", "policy/ops/p"]);
    expect(unmodelled.map(({ line }) => line)).toEqual([entries[0]?.line]);
  });

  it.each([
    ["example.io/made-up", "policy/shop/p"],
    ["service/shop/web", "policy/*"],
    ["example.io/*", "*/p"],
  ])("stays in the inventory without a warning once an assumption ignores %s and %s", (...ignores) => {
    const { entries, unmodelled, problems } = compiledShop({
      patches: { "Service/web": MADE_UP },
      objects: [resource("Policy", "p", { strict: true })],
      spec: { assumptions: [{ text: "both are for audits", ignores }] },
    });
    expect(entries.map(({ standing }) => standing)).toEqual(["accepted", "accepted"]);
    expect([unmodelled, problems.list()]).toEqual([[], []]);
  });
});

it("lists a harmless object with its reason", () => {
  const objects = [resource("Role", "reader", {}, "shop", "rbac.authorization.k8s.io")];
  expect(compiledShop({ objects }).entries).toMatchObject([
    { part: "object", kind: "Role", standing: "harmless", reason: expect.stringContaining("permissions") },
  ]);
});
