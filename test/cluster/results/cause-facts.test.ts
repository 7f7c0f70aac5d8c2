import { expect, it } from "vitest";
import type { CauseRow } from "../../../src/base/metrics/causes.ts";
import type { Model } from "../../../src/cluster/model/model.ts";
import { withFacts } from "../../../src/cluster/results/cause-facts.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import type { ClusterStore } from "../../../src/cluster/store/store.ts";
import { causeRow, modelWith, type Partly, partly, podRecord, seconds } from "../../hand-made.ts";

/** Requests fail from 100s to 200s. The pods of revision 2 are broken. */
function factsOf(row: Partial<CauseRow>, pods: readonly PodRecord[], model: Partly<Model> = {}) {
  const store = partly<ClusterStore>({
    pods,
    defectOf: ({ revision }) => (revision === 2 ? partly({}) : undefined),
  });
  return withFacts([causeRow("brokenVersion", 100, 200, row)], modelWith(model), store, () => undefined)[0]
    ?.facts;
}

const deletedAt = (second: number, fields: Partly<PodRecord> = {}) =>
  podRecord(second, { deletingUs: seconds(second), ...fields });
const EVICTED = { disruptionReason: "EvictionByEvictionAPI" } as const;

it.each<[string, PodRecord[], string | undefined]>([
  [
    "a deletion",
    [deletedAt(50, EVICTED), deletedAt(100), podRecord(0, { readyUs: -1, revision: 2 })],
    "rolledOut",
  ],
  [
    "an eviction",
    [deletedAt(50), deletedAt(100, EVICTED), podRecord(0, { readyUs: seconds(200) })],
    "evicted",
  ],
  ["a taint", [deletedAt(100, { disruptionReason: "DeletionByTaintManager" })], "lost"],
  ["a pod that stopped before its deletion", [deletedAt(101)], "lost"],
  ["a pod without a deletion", [deletedAt(50), podRecord(0)], "lost"],
  ["a broken pod that had left", [deletedAt(50, EVICTED), deletedAt(99, { revision: 2 })], "evicted"],
  ["a broken pod that was Ready", [deletedAt(100, { revision: 2 })], undefined],
])("a stalled rollout tells what became of its last healthy pod after %s", (_, pods, expected) => {
  expect(factsOf({}, pods)?.lastHealthyPod).toBe(expected);
});

it.each([
  ["overload", "serving"],
  ["deadEndpoint", undefined],
] as const)("with the effect %s, that pod is %s", (effect, expected) => {
  expect(factsOf({ effect }, [podRecord(0)])?.lastHealthyPod).toBe(expected);
});

it.each([
  ["members", "direct", true],
  ["operator", "direct", undefined],
  ["members", "all", undefined],
] as const)("an election by %s with %s endpoints has direct clients: %s", (election, endpoints, expected) => {
  const applications = [{ election, members: [], services: [{ namespace: "shop", name: "web", endpoints }] }];
  expect(factsOf({}, [], { applications })?.hasDirectClients).toBe(expected);
});
