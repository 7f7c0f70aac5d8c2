/** A service outside the cluster, with its callers, failures and runbooks, for the table in features.ts. */
import { type Draft, type Mapping, WEB } from "./draft.ts";

const of = "external/managed";

function addExternal(d: Draft): void {
  const third = [{ witness: "far" }, { standby: { centres: ["far"], lag: "5s" } }];
  d.add("external", {
    name: "managed",
    service: "shop/managed",
    centres: d.centres.slice(0, 2),
    failover: d.pick(["5s", "60s"]),
    replication: { mode: d.pick(["sync", "semiSync", "async"]) },
    ...d.pick<Mapping>([{}, { election: "none" }, ...(d.centres.length > 2 ? third : [])]),
    ...d.sometimes({ dnsTtl: "20s" }),
  });
  d.add("data", { of, writes: "10/s" });
  d.add("workload.calls", {
    from: WEB,
    to: "shop/managed",
    ...d.sometimes({ reads: 0.8 }),
    ...d.sometimes({ timeout: "1s" }),
    ...d.sometimes({ keepAliveFraction: 0.5 }),
  });
  if (d.chance(0.3)) d.add("workload.traffic", { service: "shop/managed", from: { metro: "5/s" } });
  d.addFailure(
    d.pick<Mapping>([
      { kind: "crash", scope: { external: d.pick(["managed", { name: "managed", centre: "east" }]) } },
      { kind: d.pick(["power", "isolate"]), scope: { centre: d.pick(d.centres) } },
    ]),
  );
}

function addRunbook(d: Draft): void {
  const steps = [
    { fence: { of, in: "east" } },
    { promoteReplica: { of, in: "west" } },
    { switchover: { of, to: "west" } },
  ];
  d.add("actors", { name: "move-managed", at: d.time(), do: [d.pick(steps)] });
}

export const EXTERNAL_FEATURES = {
  external: { chance: 0.08, apply: addExternal },
  externalRunbook: { chance: 0.5, needs: ["external"], centres: 2, apply: addRunbook },
};
