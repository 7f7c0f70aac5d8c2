/** Tests which losses are races for the last free capacity. Two nodes have 8 CPUs each, and that of centre a is lost. */
import { expect, it } from "vitest";
import { type CountedPods, NO_COUNTED_PODS, RACE_WINS } from "../../src/placement/sampling/races.ts";
import { samplingSteps } from "../../src/placement/sampling/samples.ts";
import { shortagesOf } from "../../src/placement/sampling/shortages.ts";
import { HOST, ZONE } from "../assessment/challenge/support.ts";
import { sizedWorkload, workloadOf } from "../small-scenario.ts";
import { start } from "./started.ts";

const [WEB, WORKER] = ["deployment/default/web", "deployment/default/worker"];
const [A, B] = ["a-w-0", "b-w-0"];
const NODES = { a: 1, b: 1 };
const EACH_POD = { workloads: [WEB] };
const HIGH = {
  apiVersion: "scheduling.k8s.io/v1",
  kind: "PriorityClass",
  metadata: { name: "high" },
  value: 9,
};
const APART = {
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: HOST, labelSelector: { matchLabels: { app: "web" } } },
      ],
    },
  },
};

function raceOf(...given: Parameters<typeof shortageOf>) {
  return shortageOf(...given)?.race;
}

function shortageOf(objects: object[], nodes: string[], counted: Partial<CountedPods>, countsPods = true) {
  const rehearsal = start(objects, NODES).placedOn(...nodes);
  const isWanted = ({ topologyKey, node }: { topologyKey: string; node: string }) =>
    topologyKey === ZONE && node === A;
  return shortagesOf(rehearsal, countsPods, new Map(), isWanted, { ...NO_COUNTED_PODS, ...counted })[0];
}

// Each node has one pod of each workload. With workers of 3.5 CPUs, either replacement fits, but not both.
it.each<[string, object, number, Partial<CountedPods>, string[] | undefined]>([
  ["a race between equal priorities", {}, 3.5, EACH_POD, [WEB]],
  ["no race if both pods fit", {}, 3, EACH_POD, undefined],
  ["no race for a higher priority", { priorityClassName: "high" }, 3.5, EACH_POD, undefined],
  ["no race under a required anti-affinity", APART, 3.5, EACH_POD, undefined],
  ["no race if the pods do not count", {}, 3.5, {}, undefined],
])("finds %s", (_, pod, workerCpu, counted, losers) => {
  const objects = [HIGH, workloadOf("web", 2, pod), sizedWorkload("worker", 2, workerCpu)];
  expect(raceOf(objects, [A, B, A, B], counted)?.losers).toEqual(losers);
});

it.each([
  ["a race for a quorum that needs a replacement", [A, A, B], [WEB]],
  ["no race for a quorum that survives", [A, B, B], undefined],
])("finds %s", (_, members, losers) => {
  const objects = [workloadOf("web", 3), sizedWorkload("worker", 2, 3)];
  const quorums = [{ workloads: [WEB], needed: 2 }];
  expect(raceOf(objects, [...members, A, B], { quorums }, false)?.losers).toEqual(losers);
});

it("finds a race for the number of Pending pods, if their sizes differ", () => {
  const objects = [workloadOf("web", 4), sizedWorkload("worker", 2, 3)];
  const race = raceOf(objects, [A, A, B, B, A, B], { hasTotal: true });
  expect(race).toEqual({ losers: ["cluster"], pendingPods: 2 });
});

// Of 9 CPUs, 5.5 fit if web comes first, and 8 in the other order.
it.each([
  [0.7, ["cluster"]],
  [0.6, undefined],
])("finds a race for %d of the load only if one order leaves less", (fraction, losers) => {
  const objects = [workloadOf("web", 2), sizedWorkload("worker", 2, 3.5)];
  const load = { workloads: [WEB, WORKER], fractions: [fraction] };
  expect(raceOf(objects, [A, B, A, B], { load })?.losers).toEqual(losers);
});

const WEB_SET = "statefulset/default/web";

it.each<[string, object, Partial<CountedPods>, string[] | undefined]>([
  ["races if the lost pods are deleted", {}, { hasStatefulSets: true }, [WEB_SET]],
  ["does not race while its pod stays Terminating", {}, {}, undefined],
  [
    "does not race with a higher priority",
    { priorityClassName: "high" },
    { hasStatefulSets: true },
    undefined,
  ],
  ["does not race if it can use no other node", APART, { hasStatefulSets: true }, undefined],
])("finds that a StatefulSet %s", (_, pod, counted, losers) => {
  const objects = [HIGH, workloadOf("web", 2, pod, "StatefulSet"), sizedWorkload("worker", 2, 3.5)];
  expect(raceOf(objects, [A, B, A, B], { workloads: [WEB_SET], ...counted })?.losers).toEqual(losers);
});

it("finds the race for the only pod of a StatefulSet, even if no number of pods counts", () => {
  const objects = [workloadOf("web", 1, {}, "StatefulSet"), sizedWorkload("worker", 2, 4)];
  const shortage = shortageOf(objects, [A, B, A], { hasStatefulSets: true }, false);
  expect(shortage?.stopped).toEqual([{ workload: WEB_SET, isRace: true }]);
});

it.each([
  [3.5, RACE_WINS],
  [3, 0],
])("repeats the placement of pinned pods only for a race (workers of %d CPUs)", (workerCpu, count) => {
  const placement = [WEB, WORKER].map((of) => ({ of, nodes: [A, B], exact: true }));
  const objects = [workloadOf("web", 2), sizedWorkload("worker", 2, workerCpu)];
  const { started, options } = start(objects, NODES, {}, { placement });
  const countedPods = [{ ...NO_COUNTED_PODS, ...EACH_POD }];
  const steps = samplingSteps([started], { ...options, countsPods: true, countedPods });
  expect(steps.flatMap((step) => step())).toHaveLength(count);
});
