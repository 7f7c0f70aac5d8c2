/** Tests the objects that a MariaDB becomes, its warnings, and its reduced copy. */
import { describe, expect, it } from "vitest";
import { readManifests } from "../../../src/kube/read/manifests.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { reducedManifest } from "../../../src/kube/read/reduce/reduce.ts";
import { readYaml } from "../../../src/kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../../src/products/known-products.ts";
import { MARIADB } from "../../../src/products/mariadb-operator/operator.ts";
import { cluster, resource, standalone } from "./manifests.ts";

function readAsIs(manifest: object) {
  const problems = new Problems();
  const documents = readYaml(JSON.stringify(manifest), "f.yaml", problems);
  const objects = readManifests(documents, problems, { products: KNOWN_PRODUCTS });
  return { objects, paths: problems.list().map(({ path }) => path) };
}

/** Also checks that the reduced copy is read alike. */
function read(manifest: Readonly<Record<string, unknown>>) {
  const original = readAsIs(manifest);
  expect(readAsIs(reducedManifest(manifest, KNOWN_PRODUCTS))).toEqual(original);
  return original;
}

const textOf = (manifest: Readonly<Record<string, unknown>>): string =>
  JSON.stringify(read(manifest).objects, (_, value: unknown) =>
    typeof value === "bigint" ? String(value) : value,
  );

describe("a MariaDB", () => {
  const OF_CLUSTER =
    "StatefulSet/db Service/db Service/db-primary Service/db-secondary Service/db-internal PodDisruptionBudget/db";

  it.each([
    [standalone(), "StatefulSet/db Service/db Service/db-internal"],
    [
      standalone({ metrics: { enabled: true }, podDisruptionBudget: { maxUnavailable: 1 } }),
      "StatefulSet/db Service/db Service/db-internal PodDisruptionBudget/db Deployment/db-metrics Service/db-metrics",
    ],
    [cluster("replication", { agent: { resources: { requests: { cpu: "100m" } } } }), OF_CLUSTER],
    [cluster("galera", { recovery: { enabled: true, minClusterSize: 1 } }), OF_CLUSTER],
  ])("becomes the operator's objects without a warning (%#)", (manifest, names) => {
    const { objects, paths } = read(manifest);
    expect(objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`).join(" ")).toBe(names);
    expect(paths).toEqual([]);
  });

  it("keeps its pods apart only on request", () => {
    expect(textOf(standalone())).not.toContain("kubernetes.io/hostname");
    expect(textOf(standalone({ affinity: { antiAffinityEnabled: true } }))).toContain(
      "kubernetes.io/hostname",
    );
  });

  it("uses its claim template unless its size contradicts it", () => {
    const volumeClaimTemplate = { storageClassName: "fast", resources: { requests: { storage: "2Gi" } } };
    const usesTemplate = (size?: string): boolean =>
      textOf(standalone({ storage: { size, volumeClaimTemplate } })).includes("fast");
    expect([undefined, "2Gi", "3Gi"].map(usesTemplate)).toEqual([true, true, false]);
  });

  it.each([
    ["spec.maxScaleRef", cluster("replication", {}, { maxScaleRef: { name: "proxy" } })],
    ["spec.suspend", standalone({ suspend: true })],
    ["spec.maintenance", standalone({ maintenance: { enabled: true, readOnly: true } })],
    ["spec.multiCluster", cluster("galera", {}, { multiCluster: { enabled: true } })],
    [
      "spec.galera.recovery.minClusterSize",
      cluster("galera", { recovery: { enabled: true, minClusterSize: "50%" } }),
    ],
    ["spec.replicas", cluster("galera", {}, { replicas: 4 })],
    ["spec.replicas", standalone({ replicas: 2 })],
    [
      "spec.replication.primary.autoFailoverDelay",
      cluster("replication", { primary: { autoFailoverDelay: "soon" } }),
    ],
    ["spec.maxScaleRef", resource("Connection", { maxScaleRef: { name: "proxy" } })],
    ["kind", resource("MaxScale", { replicas: 2 })],
  ])("reports %s (%#)", (path, manifest) => {
    expect(read(manifest).paths).toEqual([path]);
  });

  it("keeps no credential in a reduced copy", () => {
    const env = [{ name: "PASSWORD", value: "hunter2" }];
    const manifest = cluster(
      "galera",
      { providerOptions: { "socket.ssl_password": "hunter2" }, agent: { env } },
      {
        env,
        args: ["hunter2"],
        myCnf: "password=hunter2",
        sidecarContainers: [{ image: "sidecar", env, command: ["hunter2"] }],
        connection: { params: { password: "hunter2" }, secretTemplate: { format: "hunter2" } },
        metrics: { enabled: true, username: "hunter2", exporter: { args: ["hunter2"] } },
      },
    );
    expect(JSON.stringify(reducedManifest(manifest, KNOWN_PRODUCTS))).not.toContain("hunter2");
  });

  it("lets a fix add pods only where the operator accepts them", () => {
    const manifests = [
      standalone(),
      cluster("galera"),
      cluster("galera", {}, { replicas: 2 }),
      cluster("replication"),
    ];
    const canGrow = manifests.map((manifest) => MARIADB.paths?.("db", "db", manifest).replicas !== undefined);
    expect(canGrow).toEqual([false, false, true, true]);
  });
});
