/** A workload without traffic that a failure leaves without any running pod. */
import { describe, expect, it } from "vitest";
import { app } from "../../outages/company.ts";
import { object } from "../../scenario/evidence/objects.ts";
import { STARTS_IN_A } from "../../simplifications/simplification-cases.ts";
import { resultOf, rto, specOf, spread, ZONE } from "../challenge/support.ts";

const WORKER = "deployment/default/worker";
const WEB = app("web", 3, { pod: spread("web", ZONE, "DoNotSchedule") });
const PINNED = app("worker", 2, { pod: { nodeSelector: { [ZONE]: "a" } } }).slice(0, 1);
const SPREAD = app("worker", 3, { pod: spread("worker", ZONE, "DoNotSchedule") }).slice(0, 1);
const bound = (atMost: string) => ({ metric: "timeWithoutPods", of: WORKER, atMost, over: "worst" });

async function answerOf(
  workers: readonly object[],
  objectives: readonly object[],
  repairAfter = "15m",
  nodesInA = 1,
) {
  const failures = [{ name: "a-lost", kind: "power", scope: { centre: "a" }, at: "3m", for: repairAfter }];
  const more = { horizon: "30m", failures, objectives: [rto("deployment/default/web"), ...objectives] };
  const spec = specOf([...WEB, ...workers], more, {}, { a: nodesInA, b: 1, c: 1 });
  return (await resultOf(spec, { replications: 1, challenge: false })).answer;
}

describe("a worker without an objective", () => {
  it.each(["8m", "15m"])(
    "gives a warning if it has no running pod until a repair after %s",
    async (repairAfter) => {
      const { verdict, judgement } = await answerOf(PINNED, [], repairAfter);
      expect(verdict.status).toBe("warn");
      expect(judgement.reasons).toMatchObject([{ kind: "noRunningPod", of: WORKER }]);
    },
  );

  it("blames the zone of its volume, and not the wait for it after the repair", async () => {
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
    const storage = [
      object("storage.k8s.io/v1", "StorageClass", "gp3", {
        provisioner: "ebs.csi.aws.com",
        volumeBindingMode: "WaitForFirstConsumer",
      }),
      object("v1", "PersistentVolumeClaim", "data", {
        spec: {
          accessModes: ["ReadWriteOnce"],
          storageClassName: "gp3",
          resources: { requests: { storage: "1Gi" } },
        },
      }),
    ];
    const worker = app("worker", 1, { pod: { ...STARTS_IN_A, volumes } }).slice(0, 1);
    const { explanation } = await answerOf([...worker, ...storage], [], "15m", 3);
    expect(explanation.cause[0]).toContain("Pending pods");
  });

  it("passes if one of its pods survives", async () => {
    expect((await answerOf(SPREAD, [])).verdict.status).toBe("pass");
  });

  it("passes if the repair comes before a replacement could have started", async () => {
    expect((await answerOf(PINNED, [], "2m")).verdict.status).toBe("pass");
  });
});

describe("an objective on the time without pods", () => {
  it.each([
    ["15m", "fail"],
    ["20m", "pass"],
  ])("of %s gives %s if the pods wait for a repair after 15m", async (atMost, status) => {
    expect((await answerOf(PINNED, [bound(atMost)])).verdict.status).toBe(status);
  });

  it("of 0s is met if a pod survives, although another waits for the repair", async () => {
    expect((await answerOf(SPREAD, [bound("0s")])).verdict.status).toBe("pass");
  });
});
