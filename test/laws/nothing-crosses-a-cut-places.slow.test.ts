/**
 * The same law as in nothing-crosses-a-cut.slow.test.ts, for external services and the replicas of volumes. The users and
 * their pod are in the remote site, and the city is cut off until the end of the run. They are served only from a copy
 * on their own side, and that copy has none of the writes that the city has accepted since.
 */
import { cityCutOff, cityLost, TOPOLOGY } from "../cluster/applications/disasters.ts";
import { DB, run, service, withVolumes, workload } from "../cluster/applications/harness.ts";
import { Draft, type Mapping } from "../cluster/fuzz/combinations/draft.ts";
import { testLaw } from "./law.ts";

const CUT_SECONDS = 180;
/** It leaves the latest promotion of a managed database its 5m. */
const END_SECONDS = 720;

testLaw("data outside the cluster appears only where a copy of it could get to", {
  seeds: Array.from({ length: 12 }, (_, index) => 9701 + index),
  decidedFractionMin: 0.7,
  check(seed) {
    const d = new Draft(seed);
    const isVolume = d.chance(0.5);
    const of = isVolume ? "storageclass/disk" : "external/orders";
    const copy = d.pick(["none", "standby", "standby", "member"]);
    const election = d.pick(copy === "member" ? ["quorum", "none"] : ["quorum", "provider", "none"]);
    const store = {
      centres: copy === "member" ? ["a", "b", "c"] : ["a", "b"],
      election,
      failover: d.pick(["10s", "40s"]),
      replication: { mode: d.pick(["semiSync", "sync", "async"]) },
      ...(copy === "standby" && { standby: { centres: ["c"], lag: "3s" } }),
      ...(election === "quorum" && copy !== "member" && d.sometimes({ witness: d.pick(["a", "c"]) })),
    };
    const pod = workload("db", ["c"]);
    const powerLoss = cityLost({ at: `${d.integer(200, 300)}s`, for: d.pick(["20s", "150s"]) });
    const spec = {
      seed,
      horizon: `${END_SECONDS}s`,
      topology: TOPOLOGY,
      ...(isVolume
        ? { storage: [{ class: "disk", access: "anywhere", ...store }] }
        : { external: [{ name: "orders", ...store }] }),
      workload: {
        objects: [...(isVolume ? withVolumes(pod) : [pod]), service("db", { app: "db" })],
        traffic: [{ service: "db", from: { c: "10/s" }, inCluster: true }],
        calls: isVolume ? undefined : [{ from: DB, to: "default/orders" }],
      },
      failures: [...cityCutOff({ at: `${CUT_SECONDS}s` }), ...(d.chance(0.4) ? [powerLoss] : [])],
    };
    const kind = election === "quorum" && copy !== "standby" ? "forceQuorum" : "promoteReplica";
    const at = d.integer(200, 360);
    const alone = run([], spec);
    const acted = run([], {
      ...spec,
      actors: [
        {
          name: "team",
          at: `${at}s`,
          do: [copy === "none" ? { deletePods: { of: DB } } : { [kind]: { of, in: "c" } }],
        },
      ],
    });
    const accepted = END_SECONDS - CUT_SECONDS - alone.metric("writesStopped", of).value;
    const served = END_SECONDS - CUT_SECONDS - acted.outageSeconds();
    const lost = acted.metric("rpo", isVolume ? DB : of).value;
    const violations: Mapping[] = [];
    if (served > (copy === "none" ? 0 : END_SECONDS - at) + 1) violations.push({ served, of, store, at });
    if (copy === "standby" && served <= 1) violations.push({ isPromotedInVain: true, of, store, at });
    const { value: rto } = alone.metric("rto", of);
    if (rto < END_SECONDS - CUT_SECONDS - 1) violations.push({ rto, of, store });
    if (served > 1 && lost < accepted - 1) violations.push({ accepted, lost, of, store, at });
    return { isDecided: copy === "none" || served > 1, violations };
  },
});
