/** A store outside the cluster, with replicas in the zones a and b and a failover of 60 s. Failures begin at 300 s. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import type { PlacedStoreModel } from "../../../src/cluster/applications/rules/places.ts";
import { runModel } from "../../../src/cluster/simulate.ts";
import { compiledOf } from "../scenarios.ts";
import { cityLost, cut, lost, TOPOLOGY } from "./disasters.ts";
import { scenarioText, workload } from "./harness.ts";

const [A, B, C] = [0, 1, 2] as const;
const STORE: PlacedStoreModel = {
  name: "store",
  centres: [A, B],
  witnesses: [],
  election: "provider",
  detectionUs: { kind: "constant", value: 6e6 },
  promotionUs: { kind: "constant", value: 54e6 },
  replication: { confirmations: 2, timeoutUs: 20e6, lagUs: 1e6, promoteAsync: false },
};
const ISOLATED = { kind: "isolate", scope: { centre: "a" }, at: "5m" };
const witnessIn = (centre: number) => ({ election: "quorum", witnesses: [centre] }) as const;

describe("a store outside the cluster", () => {
  it.each<[string, Partial<PlacedStoreModel>, object[], [primary: number, stopped: number]]>([
    ["fails over with its centre", {}, [lost("a")], [B, 60]],
    ["leaves a centre that is cut off", {}, [ISOLATED], [B, 60]],
    ["waits for a lost replica", {}, [lost("b")], [A, 20]],
    ["restarts after a loss of all replicas", {}, [cityLost({ for: "100s" })], [A, 154]],
    [
      "promotes no replica that missed writes",
      {},
      [lost("b", { for: "2m" }), lost("a", { at: "6m" })],
      [-1, 260],
    ],
    ["fails over with a witness elsewhere", witnessIn(C), [lost("a")], [B, 60]],
    ["stops if its witness is lost with its primary", witnessIn(A), [lost("a")], [-1, 300]],
    ["moves to the side of its witness", witnessIn(B), [cut("a", "b")], [B, 60]],
    ["promotes no standby by itself", { standby: { centres: [C], lagUs: 5e6 } }, [cityLost()], [-1, 300]],
  ])("%s", (_, changes, failures, expected) => {
    const spec = { topology: TOPOLOGY, horizon: "10m", network: { healRetransmission: false }, failures };
    const { model, policies } = compiledOf(scenarioText([workload("web", ["c"])], spec));
    const run = runModel(
      { ...model, placedStores: [{ ...STORE, ...changes }] },
      present(policies[0], "policy"),
      0,
    );
    const stopped = run.applications?.metrics().find(({ metric }) => metric === "writesStopped");
    expect([run.applications?.placed.all[0]?.state.centre, stopped?.value]).toEqual(expected);
  });
});
