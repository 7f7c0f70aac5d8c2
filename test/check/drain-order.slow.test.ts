/** Tests the severity of an outage in an upgrade that reaches a node before the last node's replacement is Ready. */
import { describe, expect, it } from "vitest";
import type { CheckAssessment } from "../../src/check/types.ts";
import { assessed, assessedIn } from "./harness.ts";

/** Each pod has a node of its own, and takes longer to become Ready than the upgrade waits between two nodes. */
function slowPods(replicas: number, annotations = ""): string {
  return `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db, annotations: { ${annotations} } }
spec:
  replicas: ${replicas}
  serviceName: db
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      containers: [{ name: db, image: db, readinessProbe: { tcpSocket: { port: 80 }, initialDelaySeconds: 420 } }]
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: db } } }
`;
}

function service(name: string, selector: string): string {
  return `---
{ apiVersion: v1, kind: Service, metadata: { name: ${name} }, spec: { selector: { ${selector} }, ports: [{ port: 80 }] } }
`;
}

const ALL_PODS = service("db", "app: db");
const ONE_POD = service("one", "statefulset.kubernetes.io/pod-name: db-1");

function members(count: number): Promise<CheckAssessment> {
  const workload = { timings: [{ of: "statefulset/default/db", listen: "400s" }] };
  return assessedIn("drains", slowPods(count, "seatrial.dev/application: majority") + ALL_PODS, {
    cluster: { workload },
  });
}

function expectOnlyCritical({ findings }: CheckAssessment, rule: string): void {
  expect(findings).toMatchObject([{ rule, severity: "critical" }]);
}

function expectEarlierDrainNeeded({ findings }: CheckAssessment): void {
  expect(findings.filter(({ rule }) => rule === "drain-outage")).toMatchObject([
    { severity: "warning", isAvoidable: true },
  ]);
}

describe("a drain while the replacement from an earlier drain is still starting", () => {
  it("is critical for a Service of one pod", async () => {
    expectOnlyCritical(await assessed(slowPods(2) + ONE_POD), "no-failover");
  });

  it("is a warning for a Service of all pods, although another Service selects one of them", async () => {
    expectEarlierDrainNeeded(await assessedIn("drains", slowPods(2) + ALL_PODS + ONE_POD));
  });

  it("is reported with the outage of the fastest upgrade, which more replicas do not prolong", async () => {
    const downSeconds = async (replicas: number): Promise<number> => {
      const { findings } = await assessedIn("drains", slowPods(replicas) + ALL_PODS);
      return findings.find(({ rule }) => rule === "drain-outage")?.figures.downSeconds ?? Number.NaN;
    };
    // The pods need 420 s, and the drains follow each other within seconds.
    expect(await downSeconds(2)).toBeGreaterThan(360);
    expect(await downSeconds(3)).toBeLessThanOrEqual(await downSeconds(2));
  });

  it("is a warning for a quorum of three members", async () => {
    expectEarlierDrainNeeded(await members(3));
  });

  it("is critical for a quorum of two members", async () => {
    expectOnlyCritical(await members(2), "quorum-size");
  });
});
