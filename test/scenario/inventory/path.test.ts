import { describe, expect, it } from "vitest";
import { rto } from "../../assessment/challenge/support.ts";
import { webhook } from "../evidence/objects.ts";
import { annotated, gapsOf, resource, type Shop, withContainer, withPod } from "./support.ts";

const MADE_UP = annotated({ "example.io/made-up": "1" });
const DECIDING = ["deciding example.io/made-up"];
const OFF_PATH = ["offPath example.io/made-up"];

const on = (object: string, shop: Shop = {}): string[] =>
  gapsOf({ ...shop, patches: { ...shop.patches, [object]: MADE_UP } });

function marked<Manifest extends { metadata: object }>(manifest: Manifest): Manifest {
  return { ...manifest, metadata: { ...manifest.metadata, ...MADE_UP.metadata } };
}

describe("the path of an objective", () => {
  it("has its subject, what that calls, and their Services", () => {
    for (const object of ["Deployment/web", "Service/web", "Deployment/db", "Service/db"])
      expect(on(object), object).toEqual(DECIDING);
  });

  it("has no other caller of what the subject calls", () => {
    const calls = ["web", "reports"].map((name) => ({ from: `deployment/shop/${name}`, to: "shop/db" }));
    expect(on("Deployment/reports", { workload: { calls } })).toEqual(OFF_PATH);
  });

  it("has a call that a variable suggests, unless the calls are listed", () => {
    const patches = {
      "Deployment/web": withContainer({ env: [{ name: "URL", value: "http://reports:80" }] }),
    };
    expect(on("Deployment/reports", { patches, workload: { calls: undefined } })).toEqual(DECIDING);
    expect(on("Deployment/reports", { patches })).toEqual(OFF_PATH);
  });

  it.each([
    ["no objective", { objectives: [] }],
    ["an objective on the cluster", { objectives: [{ metric: "podsPendingAtEnd", atMost: 0 }] }],
    ["an objective with a pattern", { objectives: [rto("deployment/shop/*")] }],
  ])("has every workload with %s", (_, spec) => {
    expect(on("Deployment/reports", { spec })).toEqual(DECIDING);
  });

  it("has only the StorageClasses of its volumes", () => {
    const storageClass = marked({
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "fast" },
      provisioner: "ebs.csi.aws.com",
    });
    const spec = {
      storageClassName: "fast",
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Gi" } },
    };
    const claim = {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "data", namespace: "shop" },
      spec,
    };
    const mounted = withPod({ volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] });
    const objects = [storageClass, claim];
    expect(gapsOf({ objects, patches: { "Deployment/db": mounted } })).toEqual(DECIDING);
    expect(gapsOf({ objects, patches: { "Deployment/reports": mounted } })).toEqual(OFF_PATH);
  });

  it("has only the routes that lead to it", () => {
    const routeTo = (name: string) =>
      marked(
        resource(
          "Ingress",
          name,
          { defaultBackend: { service: { name, port: { number: 80 } } } },
          "shop",
          "networking.k8s.io",
        ),
      );
    expect(gapsOf({ objects: [routeTo("web")] })).toEqual(DECIDING);
    expect(gapsOf({ objects: [routeTo("reports")] })).toEqual(OFF_PATH);
  });

  it("has the pods of a webhook that can refuse its replacements", () => {
    const configuration = (failurePolicy: string) =>
      webhook(
        "reports",
        {},
        { failurePolicy, clientConfig: { service: { namespace: "shop", name: "reports" } } },
      );
    expect(on("Deployment/reports", { objects: [configuration("Fail")] })).toEqual(DECIDING);
    expect(on("Deployment/reports", { objects: [configuration("Ignore")] })).toEqual(OFF_PATH);
  });

  it("has the ingress controller of the entry points", () => {
    const entryPoints = [{ name: "ingress", kind: "ingress", workload: "deployment/shop/reports" }];
    expect(on("Deployment/reports", { spec: { network: { entryPoints } } })).toEqual(DECIDING);
  });

  it("has the resource from which an operator creates what it calls", () => {
    const cluster = marked(
      resource("Cluster", "pg", { instances: 3, storage: { size: "1Gi" } }, "shop", "postgresql.cnpg.io"),
    );
    const calls = [{ from: "deployment/shop/web", to: "shop/pg-rw" }];
    expect(gapsOf({ objects: [cluster], workload: { calls } })).toEqual(DECIDING);
    expect(gapsOf({ objects: [cluster] })).toEqual(OFF_PATH);
    // The address of a store can be in a Secret that the input lacks.
    const unlisted = { objects: [cluster], workload: { calls: undefined } };
    const patches = { "Deployment/web": withContainer({ envFrom: [{ secretRef: { name: "external" } }] }) };
    expect(gapsOf({ ...unlisted, patches })).toEqual(DECIDING);
    // It can also be in an image, unless the user rules that out.
    expect(gapsOf(unlisted)).toEqual(DECIDING);
    const assumptions = [{ accepts: "hiddenCall", text: "only reports use pg" }];
    expect(gapsOf({ ...unlisted, spec: { assumptions } })).toEqual(OFF_PATH);
    // Without the doubt, the Secret may name another database.
    const withSecret = gapsOf({ ...unlisted, patches, spec: { assumptions } });
    expect(withSecret).toEqual(["assumed secret/shop/external", ...DECIDING]);
  });
});
