/** A placement names the first primary of a store, and its synchronous standby. */
import { describe, expect, it } from "vitest";
import { app, company } from "../outages/company.ts";
import { DB, run, withVolumes } from "./applications/harness.ts";
import { A, B, C, exact, lost, ruled, SPREAD, SYNC, stateAt } from "./exact-placement-support.ts";

describe.each(["0s", "2m"])("the first roles, with a warm-up of %s,", (warmUp) => {
  it.each(["patroni", "cloudnativepg", "etcd", "mongodb", "postgresql-replication"])(
    "override primaryIn for %s",
    (profile) => {
      const spec = { warmUp, ...ruled(profile, { primaryIn: ["b"] }) };
      const placement = [exact(DB, [A, B, C], { primaryOn: [C] })];
      expect(stateAt(150, company(1, [SPREAD], spec, { placement })).roles).toEqual([C]);
    },
  );

  it.each([
    [A, C],
    [C, A],
    [C, B],
  ])("make %s the primary and %s its standby, which takes over", (primary, standby) => {
    const spec = { warmUp, ...ruled("patroni", SYNC), ...lost(primary.charAt(0)) };
    const placement = [exact(DB, [A, B, C], { primaryOn: [primary], synchronousOn: [standby] })];
    const compiled = company(1, [SPREAD], spec, { placement });
    expect(stateAt(199, compiled).roles).toEqual([primary, standby]);
    expect(stateAt(400, compiled).roles?.[0]).toBe(standby);
  });

  it.each(["patroni", "cloudnativepg"])("lose no data in %s", (profile) => {
    const placement = [exact(DB, [A, B, C], { primaryOn: [C] })];
    const data = [{ of: DB, writes: "10/s", writeSize: "1Ki", size: "100Gi" }];
    const { metric } = run([], {
      warmUp,
      data,
      ...ruled(profile),
      workload: { objects: withVolumes(SPREAD), placement },
    });
    expect(metric("writesLost").value).toBe(0);
  });

  it("name the master of each shard", () => {
    const placement = [exact(DB, [A, A, A, B, B, B], { primaryOn: [B, A, B] })];
    const compiled = company(
      1,
      app("db", 6, { kind: "StatefulSet" }),
      { warmUp, ...ruled("redis-cluster") },
      { placement },
    );
    expect(stateAt(150, compiled).roles).toEqual([B, A, B]);
  });

  it("warn of a node without a standby", () => {
    const placement = [exact(DB, [A, A, B], { primaryOn: [B], synchronousOn: [B] })];
    const { warnings } = stateAt(
      60,
      company(1, [SPREAD], { warmUp, ...ruled("patroni", SYNC) }, { placement }),
    );
    expect(warnings).toEqual([expect.stringMatching(/no member on b-w-0 .* synchronous standby/)]);
  });

  it("warn of a node without a member", () => {
    const placement = [exact(DB, [A, A, B], { primaryOn: [C] })];
    const { warnings } = stateAt(60, company(1, [SPREAD], { warmUp, ...ruled("etcd") }, { placement }));
    expect(warnings).toEqual([expect.stringContaining("no member on c-w-0")]);
  });
});
