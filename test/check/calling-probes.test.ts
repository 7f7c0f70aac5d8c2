/** Tests what the check says about probes that may call another Service. */
import { describe, expect, it } from "vitest";
import { assessed } from "./harness.ts";

const app = (name: string, replicas: number): string => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec: { containers: [{ name: c, image: "c:1", readinessProbe: { httpGet: { port: 80 } } }] }
---
{ apiVersion: v1, kind: Service, metadata: { name: ${name} }, spec: { selector: { app: ${name} }, ports: [{ port: 80 }] } }
`;

describe("a call that few requests make", () => {
  const checked = (fields: object) => {
    const calls = [{ from: "deployment/default/web", to: "default/keys", fraction: "10%", ...fields }];
    return assessed(`${app("web", 1)}---${app("keys", 1)}`, { cluster: { workload: { calls } } });
  };

  it("is assumed not to be made by the probes", async () => {
    const { assumptions } = await checked({});
    expect(assumptions.map(({ text }) => text).join()).toContain("the probes of web call no other");
  });

  it("has its probes named in the finding about the callee", async () => {
    const { findings, assumptions } = await checked({ probes: ["readiness"] });
    const finding = findings.find(({ id }) => id === "single-replica:deployment/default/keys");
    expect(finding?.why).toContain("the readinessProbe of web calls it");
    expect(assumptions.map(({ text }) => text).join()).not.toContain("the probes of");
  });
});
