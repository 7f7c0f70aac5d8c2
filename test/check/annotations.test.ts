import { describe, expect, it } from "vitest";
import type { Finding } from "../../src/base/check/result.ts";
import { annotatedAcceptances } from "../../src/check/annotations.ts";
import { NO_CONFIG } from "../../src/check/config.ts";
import { reviewCheck } from "../../src/check/review.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { finding, result } from "../report/check/results.ts";

const ACCEPT = "seatrial.dev/accept-single-replica: It keeps its state in memory.";
const CONTAINERS = "{ containers: [{ name: app, image: app }] }";

function manifest(type: string, name: string, annotations: string, rest: string, owner = ""): string {
  const [kind, apiVersion = "v1"] = type.split(" ");
  const owners = owner === "" ? "" : `{ apiVersion: apps/v1, ${owner}, uid: a, controller: true }`;
  return `apiVersion: ${apiVersion}
kind: ${kind}
metadata:
  name: ${name}
  namespace: shop
  annotations: { ${annotations} }
  ownerReferences: [${owners}]
${rest}`;
}

const podsOf = (annotations = "") => `spec:
  selector: { matchLabels: { app: cart } }
  template:
    metadata: { labels: { app: cart }, annotations: { ${annotations} } }
    spec: ${CONTAINERS}`;
const deployment = (own: string, ofPods = "") => manifest("Deployment apps/v1", "cart", own, podsOf(ofPods));
const replicaSet = manifest("ReplicaSet apps/v1", "cart-1", ACCEPT, podsOf(), "kind: Deployment, name: cart");

function reviewed(manifests: readonly string[], findings: readonly Finding[] = [finding("cart")]) {
  const documents = readYaml(manifests.join("\n---\n"), "app.yaml", new Problems());
  const config = { ...NO_CONFIG, accepted: annotatedAcceptances(documents) };
  return reviewCheck(result(findings), { config });
}

describe("an annotation that accepts a finding", () => {
  it.each([
    ["workload", deployment(ACCEPT), 6],
    ["pod template", deployment("", ACCEPT), 11],
    ["Service", manifest("Service", "cart", ACCEPT, "spec: { ports: [{ port: 80 }] }"), 6],
    ["budget", manifest("PodDisruptionBudget policy/v1", "one", ACCEPT, "spec: { minAvailable: 1 }"), 6],
  ])("works on the %s, and only for its rule and object", (_, text, line) => {
    const others = [finding("web"), finding("cart", { rule: "single-volume" })];
    const review = reviewed([text], [finding("cart", { object: "poddisruptionbudget/shop/one" }), ...others]);
    expect(review.findings.map(({ id }) => id)).toEqual(others.map(({ id }) => id));
    expect(review).toMatchObject({
      accepted: [{ accepted: { reason: "It keeps its state in memory.", file: "app.yaml", line } }],
      warnings: [],
    });
  });

  it("works on a custom resource for the workload that its operator creates", () => {
    const database = manifest("Cluster postgresql.cnpg.io/v1", "db", ACCEPT, "spec: { instances: 1 }");
    const review = reviewed([database], [finding("db", { workloads: ["statefulset/shop/db"] })]);
    expect(review).toMatchObject({ passed: true, warnings: [] });
  });

  it("does not count in a snapshot if only a ReplicaSet has kept a copy of it", () => {
    expect(reviewed([deployment(""), replicaSet])).toMatchObject({ passed: false, warnings: [] });
    expect(reviewed([deployment(ACCEPT), replicaSet])).toMatchObject({ passed: true, warnings: [] });
  });

  it("causes a warning if it has no effect", () => {
    expect(reviewed([deployment(ACCEPT), manifest("ConfigMap", "cart", ACCEPT, "")]).warnings).toEqual([
      expect.stringMatching(/^app.yaml:19: .*configmap\/shop\/cart has no single-replica finding/),
    ]);
  });

  it.each([
    ["seatrial.dev/accept-single-replicas: Why", '"seatrial.dev/accept-single-replica"'],
    ["accepted.seatrial.dev/single-replica: Why", '"seatrial.dev/accept-single-replica"'],
    ["seatrial.dev/accept: single-replica", "seatrial.dev/accept- "],
    ["seatrial.dev/accept-single-replica: ' '", "reason"],
    ["seatrial.dev/accept-single-replica: 'true'", "reason"],
    ["seatrial.dev/accept-single-replica: null", "reason"],
  ])("is an error with its line if it is %s", (annotation, term) => {
    const review = () => reviewed([deployment(annotation)]);
    expect(review).toThrow(new RegExp(`^app.yaml:6:.*${term}`));
    expect(review).toThrowErrorMatchingSnapshot();
  });
});
