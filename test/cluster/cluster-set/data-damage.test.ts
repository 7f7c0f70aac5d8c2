/** Tests damaged data in two clusters. It is noticed at 180 s, a restore takes 60 s, and a promotion 5 s. */
import { expect, it } from "vitest";
import { type DataCase, DB, GLOBAL, outcomeOf, step } from "./data-support.ts";

function damaged(more: DataCase) {
  return outcomeOf({
    horizon: "8m",
    network: GLOBAL,
    data: { backup: { every: "1h", in: "far", restore: "1m" }, size: "100MB" },
    workload: { traffic: ["web", "reads"].map((service) => ({ service, from: { far: "10/s" } })) },
    failures: [{ kind: "dataDamage", scope: { data: DB }, at: "3m", unnoticedFor: "20s" }],
    ...more,
  });
}

it("a standby cluster answers no read until it has copied the restored store", () => {
  const { failing, metric } = damaged({ runbooks: { "4m": [step("restoreData", "main")] } });
  expect(metric("rpo")).toBe(3620);
  expect(failing()).toEqual([
    ["dataDamaged", 180, 300],
    ["manualFailover", 300, 305],
  ]);
  expect(failing("reads")[0]).toEqual(["dataDamaged", 180, 300]);
  expect(failing("reads").at(-1)?.[2]).toBeGreaterThanOrEqual(305 + 100);
});

it("the promotion of a standby cluster cures nothing, and loses nothing more", () => {
  const { failing, metric, ends } = damaged({
    runbooks: { "4m": [step("fence", "main"), step("promoteReplica", "dr")] },
  });
  expect([ends, metric("writesLost"), metric("writesStopped")]).toEqual([[240, 245], 362_000, 300]);
  expect(failing().at(-1)?.[2]).toBeNull();
});

it("the data can be restored in the standby cluster, which then is the only one that accepts writes", () => {
  const { metric } = damaged({ runbooks: { "4m": [step("restoreData", "dr")] } });
  expect(["rpo", "writesStopped", "writesStranded"].map((name) => metric(name))).toEqual([3620, 125, 0]);
});
