/** Tests when an outage in one drain is attributed to the replacement from an earlier drain that is still starting. */
import { describe, expect, it } from "vitest";
import { unluckyOrder } from "../../src/check/detection/drain-order.ts";
import type { Impact } from "../../src/check/rules/rule.ts";
import { DB, type Partly, partly, seconds } from "../hand-made.ts";

type Target = Partly<Impact["target"]>;

const WARM_UP_US = seconds(100);
const EARLIER_DRAIN_US = seconds(200);
const DRAIN_US = seconds(300);

/** Each pod had a node of its own. The pod of node-0 was evicted earlier, and node-1 is drained now. */
function secondDrain(replicas: number, target: Target, replacementReadyUs: number | null): Impact {
  const initial = Array.from({ length: replicas }, (_, index) => ({
    node: `node-${index}`,
    createdUs: 0,
    readyUs: seconds(10),
    endedUs: index === 0 ? EARLIER_DRAIN_US : null,
  }));
  const replacement = {
    node: "spare",
    createdUs: EARLIER_DRAIN_US,
    readyUs: replacementReadyUs,
    endedUs: null,
  };
  return partly<Impact>({
    setup: { warmUpUs: WARM_UP_US, managedPools: new Map() },
    run: { pods: new Map().set(DB, [...initial, replacement]) },
    timed: { fromUs: DRAIN_US, trial: { kind: "drain", target: "node-1" } },
    target: { backends: [DB], ...target },
    figures: { untilRepair: false },
  });
}

function application(replicas: number, election: "members" | "operator"): Target {
  return {
    application: { serves: "primary", election, members: [{ workload: DB, role: "member", replicas }] },
  };
}

describe("a drain while the replacement from an earlier drain is still starting", () => {
  it.each<[string, number, Target]>([
    ["a Service of two pods", 2, {}],
    ["a quorum of three members", 3, application(3, "members")],
  ])("takes down %s only because that replacement is not Ready", (_, replicas, target) => {
    expect(unluckyOrder(secondDrain(replicas, target, null))).toMatchObject({
      isWorstCase: true,
      dependsOnPace: true,
    });
    expect(unluckyOrder(secondDrain(replicas, target, DRAIN_US))).toBeUndefined();
  });

  it.each<[string, number, Target]>([
    ["a Service that selects one pod", 2, { isForOnePod: true }],
    ["a quorum of two members", 2, application(2, "members")],
    ["a quorum of five members, which keeps three", 5, application(5, "members")],
    ["a primary that an operator chooses", 3, application(3, "operator")],
  ])("does not blame the earlier drain for an outage of %s", (_, replicas, target) => {
    expect(unluckyOrder(secondDrain(replicas, target, null))).toBeUndefined();
  });
});
