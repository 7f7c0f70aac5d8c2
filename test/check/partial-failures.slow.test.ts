import { describe, expect, it } from "vitest";
import type { Finding } from "../../src/base/check/result.ts";
import type { TimingsInput } from "../../src/scenario/schema/load.ts";
import { assessed, assessedIn } from "./harness.ts";

const PROBE = "readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 }";
const HOOK = "lifecycle: { preStop: { sleep: { seconds: 5 } } }";
const SPREAD = `topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector: { matchLabels: { app: web } }`;

function web(container: string, { replicas = 3, strategy = "RollingUpdate" } = {}): string {
  return `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: shop }
spec:
  replicas: ${replicas}
  strategy: { type: ${strategy} }
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      ${SPREAD}
      containers: [{ name: web, image: web, ${container} }]
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: shop }
spec: { selector: { app: web }, ports: [{ port: 80 }] }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web, namespace: shop }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: web } } }
`;
}

type Timings = Omit<TimingsInput, "of">;

function settingsWith(timings: Timings) {
  return { cluster: { workload: { timings: [{ of: "*/*/*", listen: "3s", stop: "0s", ...timings }] } } };
}

async function findingsOf(manifests: string, timings: Timings): Promise<readonly Finding[]> {
  return (await assessed(manifests, settingsWith(timings))).findings;
}

async function rolloutFindingOf(manifests: string, timings: Timings): Promise<Finding | undefined> {
  return (await assessedIn("rollouts", manifests, settingsWith(timings))).findings[0];
}

function outcomesIn([finding]: readonly Finding[], kind: string) {
  return [...(finding ? [finding, ...finding.otherTrials] : [])].filter(({ trial }) => trial.kind === kind);
}

describe("a missing readiness probe", () => {
  it("is one finding for rollouts, drains and the replacements of lost pods", async () => {
    const findings = await findingsOf(web(HOOK), { listen: "40s" });
    expect(findings.map(({ id, severity, trial }) => [id, severity, trial.kind])).toEqual([
      ["missing-readiness-probe:deployment/shop/web", "warning", "rollout"],
    ]);
    const [unlucky, usual] = outcomesIn(findings, "drain");
    // The budget does not slow the drains down, because each new pod is Ready at once.
    expect(unlucky).toMatchObject({ isAvoidable: true, figures: { lowestSuccessRate: 0 } });
    expect(usual?.isAvoidable).toBeUndefined();
    expect(usual?.figures).toMatchObject({ downSeconds: 0, lowestSuccessRate: 0.667 });
    expect(usual?.figures.degradedSeconds).toBeCloseTo(40, -1);
    // The replacement fails for 40 s on top of the 40 to 55 s until the node is marked NotReady.
    expect(outcomesIn(findings, "zoneOutage")[0]?.figures.degradedSeconds).toBeGreaterThan(78);
  });

  it("shows in a node failure, even if the loss of a zone leaves the replacements Pending", async () => {
    const findings = await findingsOf(web(HOOK).replace("Honor", "Ignore"), { listen: "15s" });
    const unprobed = findings.filter(({ rule }) => rule === "missing-readiness-probe");
    expect(outcomesIn(unprobed, "zoneOutage")).toEqual([]);
    expect(outcomesIn(unprobed, "nodeFailure")).toHaveLength(1);
  });

  it("is a warning if a part of the requests fails for long", async () => {
    const slowRollout = web(HOOK).replace("  replicas:", "  minReadySeconds: 60\n  replicas:");
    const finding = await rolloutFindingOf(slowRollout, { listen: "15s" });
    expect(finding?.severity).toBe("warning");
    expect(finding?.title).toMatch(/^shop\/web fails up to \d+.*% of its requests for \d+s in a rollout$/);
  });

  it("stays info if many pods with a short start are replaced one after another", async () => {
    const findings = await findingsOf(web(HOOK, { replicas: 8 }), { listen: "2s" });
    expect(findings).toMatchObject([{ severity: "info", otherTrials: [{ trial: { kind: "drain" } }] }]);
  });

  it("is only info after a short start, which adds little to a failure", async () => {
    const findings = await findingsOf(web(HOOK), {});
    expect(findings).toMatchObject([
      { severity: "info", trial: { kind: "rollout" }, otherTrials: [{ trial: { kind: "drain" } }] },
    ]);
  });
});

describe("a terminating pod", () => {
  it("drops requests in drains as in rollouts, unless it keeps serving", async () => {
    const dropping = [
      { rule: "missing-prestop", trial: { kind: "rollout" }, otherTrials: [{ trial: { kind: "drain" } }] },
    ];
    expect(await findingsOf(web(PROBE), {})).toMatchObject(dropping);
    expect(await findingsOf(web(PROBE), { stop: "20s", close: "0s" })).toMatchObject(dropping);
    expect(await findingsOf(web(PROBE), { stop: "20s", close: "5s" })).toEqual([]);
  });

  it("lengthens the outage of Recreate if it closes its port before it exits", async () => {
    const downSeconds = async (timings: Timings): Promise<number> => {
      const finding = await rolloutFindingOf(web(`${PROBE}, ${HOOK}`, { strategy: "Recreate" }), timings);
      return finding?.figures.downSeconds ?? 0;
    };
    expect(
      (await downSeconds({ stop: "20s", close: "0s" })) - (await downSeconds({ stop: "20s" })),
    ).toBeCloseTo(20, 0);
  });

  it("bridges a drain if it ignores SIGTERM, because kube-proxy falls back to terminating endpoints", async () => {
    const single = web(PROBE, { replicas: 1 });
    expect(outcomesIn(await findingsOf(single, {}), "drain")).toHaveLength(1);
    expect(outcomesIn(await findingsOf(single, { stop: "1h" }), "drain")).toEqual([]);
  });
});
