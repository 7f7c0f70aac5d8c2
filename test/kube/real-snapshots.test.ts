import { describe, expect, it } from "vitest";
import { Problems } from "../../src/kube/read/problems.ts";
import { readSnapshotFiles } from "../../src/kube/read/snapshot.ts";
import { withTexts } from "../../src/kube/read/texts.ts";
import { isFullyBound } from "../../src/policies/kubernetes/volume-claims.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";

function read(manifest: object) {
  const problems = new Problems();
  const none = { readFile: () => undefined, list: () => undefined };
  const files = withTexts(none, ".", [{ path: "cluster.json", text: JSON.stringify(manifest) }]);
  return { objects: readSnapshotFiles(["cluster.json"], files, problems, KNOWN_PRODUCTS).objects, problems };
}

describe("the snapshot of a managed cluster", () => {
  it.each([
    ["Bound", true],
    ["Pending", false],
  ])("goes by the phase %s of a claim without annotations", (phase, isBound) => {
    const { objects } = read({
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "data" },
      spec: {
        accessModes: ["ReadWriteOnce"],
        volumeName: "disk",
        resources: { requests: { storage: "1Gi" } },
      },
      status: { phase },
    });
    expect(objects.filter((one) => one.kind === "PersistentVolumeClaim").map(isFullyBound)).toEqual([
      isBound,
    ]);
  });

  it.each([
    ["linkerd-proxy", false],
    ["app", true],
  ])("names the postStart hook of %s as not simulated: %s", (name, isNamed) => {
    const lifecycle = { postStart: { exec: { command: ["await"] } } };
    const containers = [{ name, image: "example", lifecycle }];
    const { problems } = read({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "web" },
      spec: { containers },
    });
    expect(problems.list().some(({ message }) => message.includes("postStart"))).toBe(isNamed);
  });
});
