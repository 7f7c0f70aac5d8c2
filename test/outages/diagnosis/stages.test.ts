import { describe, expect, it } from "vitest";
import { stagesOf } from "../../../src/outages/diagnosis/stages.ts";
import { DB, run, service, workload } from "../../cluster/applications/harness.ts";

describe("The outage of a drained primary", () => {
  it.each([
    ["members", "failover"],
    ["none", "primary"],
  ])("with the election %s ends with the stage %s", (election, stage) => {
    const { result } = run([workload("db", ["a", "b", "c"]), service("db", { app: "db" })], {
      horizon: "5m",
      applications: { rules: [{ of: DB, serves: "primary", election, primaryIn: ["a"], promotion: "9s" }] },
      failures: [{ kind: "drain", scope: { centre: "a" }, at: "3m", for: "1m" }],
    });
    const rows = (result.causes ?? []).filter(({ kind }) => kind === "noPrimary");
    expect(stagesOf({ ...result, failures: [] }, rows, rows).at(-1)?.stage).toBe(stage);
  });
});
