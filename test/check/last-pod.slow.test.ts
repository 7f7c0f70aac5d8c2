import { expect, it } from "vitest";
import { checkedWithFixes, inputOf } from "./harness.ts";

const labels = { app: "web" };
const metadata = { name: "web", uid: "web" };
const spec = { containers: [{ name: "web", image: "web:1" }] };
const ownerReferences = [{ apiVersion: "apps/v1", kind: "ReplicaSet", ...metadata, controller: true }];
const SNAPSHOT = [
  ...["a", "b"].map((name) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: { name },
    status: { allocatable: { cpu: "4", memory: "16Gi", pods: "110" } },
  })),
  {
    apiVersion: "apps/v1",
    kind: "ReplicaSet",
    metadata,
    spec: { replicas: 3, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  },
  {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "web-0", labels, ownerReferences },
    spec: { ...spec, nodeName: "a" },
    status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
  },
  { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port: 80 }] } },
  { apiVersion: "v1", kind: "ResourceQuota", metadata, spec: { hard: { pods: "1" } } },
];

it("explains the outages of a workload whose other replicas have no pod", async () => {
  const { findings } = (await checkedWithFixes(inputOf(SNAPSHOT))).result;
  const explained = findings.filter(({ why }) => why.includes("3 replicas"));
  expect(explained.map(({ rule }) => rule).sort()).toEqual(["drain-outage", "service-down"]);
  const { why, fix, noFix } = findings.find(({ rule }) => rule === "service-down") ?? {};
  expect(fix).toBeUndefined();
  expect({ why, noFix }).toMatchSnapshot();
});
