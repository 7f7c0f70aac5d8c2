import { describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { app, type Parts, run, totalsOf } from "./runs.ts";

const PUBLISHING = "publishNotReadyAddresses: true";
const NODE_LOST: Parts = {
  horizon: "14m",
  spec: [
    "controlPlane: { managed: true }",
    "failures: [{ kind: power, scope: { nodeOf: deployment/default/web }, at: 2m, for: 8m }]",
  ],
};

describe("a Service with publishNotReadyAddresses", () => {
  it("sends requests to a lost pod until its node returns, although the pod is terminating and replaced", () => {
    const [plain] = run(NODE_LOST).failures;
    const [published] = run({ ...NODE_LOST, objects: app("web", { service: PUBLISHING }) }).failures;
    expect(plain?.rtoUs).toBeLessThan(MINUTE);
    expect(published?.rtoUs).toBeGreaterThan(8 * MINUTE);
    expect(published?.capacity?.fullUs).toBeLessThan(6.5 * MINUTE);
    expect(published?.capacity?.spans.at(-1)?.stage).toBe("ready");
  });

  it.each([PUBLISHING, `${PUBLISHING}, trafficDistribution: PreferClose`])(
    "sends requests to a new pod before its readiness probe succeeds: %s",
    (service) => {
      const scaleUp: Parts = {
        spec: ["kubelet: { readiness: 40s }"],
        workload: ["rollouts: [{ at: 2m, deployment: default/web, change: { replicas: 3 } }]"],
      };
      const result = run({ ...scaleUp, objects: app("web", { service }) });
      expect(totalsOf(run(scaleUp)).failed).toBe(0);
      expect(result.causes).toMatchObject([{ kind: "notReadyPublished" }]);
      // A third of 50 requests per second fail for the 40 s of the start-up.
      expect(totalsOf(result).failed / ((50 / 3) * 40)).toBeCloseTo(1, 1);
      expect(result.causes?.[0]?.fromUs).toBeLessThan(2 * MINUTE + 10 * SECOND);
    },
  );
});
