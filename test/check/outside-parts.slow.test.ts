/** What the manifests only hint at: a volume that another tool creates, and a quorum in an unknown image. */
import { describe, expect, it } from "vitest";
import { describeCluster } from "../../src/check/cluster.ts";
import { assessed, expectAssumed, inputOf, verdicts } from "./harness.ts";

function workload(kind: string, replicas: number, container: string, pod = ""): string {
  return `apiVersion: apps/v1
kind: ${kind}
metadata: { name: meta }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: meta } }
  template:
    metadata: { labels: { app: meta } }
    spec: { containers: [{ name: c, image: example.org/meta:1, ${container} }], ${pod} }
---
apiVersion: v1
kind: Service
metadata: { name: meta }
spec: { selector: { app: meta }, ports: [{ port: 80 }] }
`;
}

describe("a claim whose volume is not in the input", () => {
  it.each(["storageClassName: block, volumeName: disk", 'storageClassName: ""'])(
    "gets a placeholder with %s",
    async (fields) => {
      const claim = `{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: d }, spec: { ${fields}, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }`;
      const pods = workload(
        "Deployment",
        1,
        "",
        "volumes: [{ name: d, persistentVolumeClaim: { claimName: d } }]",
      );
      const result = await assessed(`${pods}---\n${claim}\n`);
      expect(verdicts(result).join()).toContain("critical single-volume");
      expectAssumed(result.assumptions, "PersistentVolumes");
    },
  );
});

describe("a volume without a nodeAffinity", () => {
  it("is named as one that survives the loss of a zone", async () => {
    const volume =
      "{ apiVersion: v1, kind: PersistentVolume, metadata: { name: nas }, spec: { nfs: { server: nas, path: /d }, accessModes: [ReadWriteMany], capacity: { storage: 1Gi } } }";
    const { assumptions } = describeCluster(
      inputOf(`${workload("Deployment", 1, "", "")}---\n${volume}\n`),
      [],
    );
    expectAssumed(assumptions, "nodeAffinity");
  });
});

describe("a StatefulSet with an unknown image", () => {
  it("is a quorum if its members list each other", async () => {
    const result = await assessed(
      workload("StatefulSet", 2, 'args: ["--peers=meta-0.meta:70,meta-1.meta:70"]'),
    );
    expect(verdicts(result).join()).toContain("critical quorum-size");
  });

  it.each([
    ["--raft-port=70", [true]],
    ["--port=70", []],
  ])("with %s keeps the verdict from PASS: %j", async (argument, expected) => {
    const { unchecked } = await assessed(workload("StatefulSet", 3, `args: ["${argument}"]`));
    const doubts = unchecked.filter(({ message }) => message.includes("may need a quorum"));
    expect(doubts.map(({ affectsVerdict }) => affectsVerdict)).toEqual(expected);
  });
});
