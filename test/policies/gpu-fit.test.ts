/** What fits on the GPUs of a node is the same under every policy. Amounts are in thousandths of a GPU. */
import { ok } from "node:assert/strict";
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { GPU_MILLI } from "../../src/kube/api/well-known.ts";
import { DEFAULT_NODE_RESOURCES_FIT_ARGS } from "../../src/policies/args.ts";
import type { SchedulingFramework } from "../../src/policies/framework/framework.ts";
import type { PodInfo } from "../../src/policies/framework/pod-info.ts";
import { definePolicy } from "../../src/policies/policy.ts";
import { POLICY_REGISTRY } from "../../src/policies/registry.ts";
import { type FrameworkFixture, type PodFixture, SmallFramework } from "./small-framework.ts";

const machine = (gpus: number) => ({ allocatable: { cpu: "64", [GPU_MILLI]: String(1000 * gpus) } });
const requesting = (milli: number, priority = 0): PodFixture => ({
  containers: [{ requests: { cpu: "1", [GPU_MILLI]: String(milli) } }],
  priority,
});

/** Returns the pod's node, or -1. */
function place({ cache }: SmallFramework, framework: SchedulingFramework, pod: PodInfo): number {
  const decision = framework.schedule(pod);
  if (decision.kind !== "scheduled") return -1;
  cache.addPod(pod, decision.node);
  return decision.node;
}

/** Searches all assignments of the requests to GPUs, largest first. */
function canPack(requests: readonly number[], free: readonly number[]): boolean {
  const [first, ...rest] = requests.toSorted((a, b) => b - a);
  if (first === undefined) return true;
  if (first > 1000) return canPack([1000, first - 1000, ...rest], free);
  return free.some(
    (left, gpu) => left >= first && free.indexOf(left) === gpu && canPack(rest, free.with(gpu, left - first)),
  );
}

const fullest = definePolicy({
  name: "Fullest",

  score: (view, _pod, node) => view.podCount(node),
});
const ignoring = { ...DEFAULT_NODE_RESOURCES_FIT_ARGS, ignoredResources: [GPU_MILLI] };
const POLICIES: [string, FrameworkFixture][] = [
  ["the default profile", {}],
  ["a profile without plugins", { profile: { plugins: [] } }],
  ["a profile that ignores the resource", { profile: { args: { NodeResourcesFit: ignoring } } }],
  ["a user's policy", { only: "Fullest", own: [fullest] }],
  ...POLICY_REGISTRY.map(({ name }): [string, FrameworkFixture] => [name, { only: name }]),
];

describe.each(POLICIES)("under %s", (_, fixture) => {
  it("two GPUs hold two pods of 0.6 GPU", () => {
    const small = new SmallFramework({ a: machine(2) });
    const framework = small.framework(fixture);
    expect([600, 600, 600].map((milli) => place(small, framework, small.pod(requesting(milli))))).toEqual([
      0, 0, -1,
    ]);
  });

  it("the pods of each node can always be packed on its GPUs", () => {
    const gpus = [1, 2, 4];
    for (let seed = 0; seed < 3; seed++) {
      const random = new RandomStreams(`gpu-fit/${seed}`).stream("steps");
      const small = new SmallFramework(
        Object.fromEntries(gpus.map((count) => [`n${count}`, machine(count)])),
      );
      const framework = small.framework({ ...fixture, seed: String(seed) });
      const running: { pod: PodInfo; node: number; milli: number }[] = [];
      for (let step = 0; step < 40; step++) {
        const milli = [250, 400, 550, 600, 700, 1000, 2000][random.below(7)] as number;
        const pod = small.pod(requesting(milli));
        const node = place(small, framework, pod);
        if (node < 0) {
          ok(running.length > 0, `seed ${seed}: an empty cluster holds a pod`);
          for (const ended of running.splice(random.below(running.length), 1))
            small.cache.removePod(ended.pod, ended.node);
          continue;
        }
        running.push({ pod, node, milli });
        const requests = running.flatMap((one) => (one.node === node ? one.milli : []));
        ok(canPack(requests, new Array(gpus[node]).fill(1000)), `seed ${seed}: node ${node} has ${requests}`);
      }
    }
  });
});

describe("a user's chooseGpus", () => {
  function freeAfter(cards: unknown, milli: number): readonly number[] {
    const own = [definePolicy({ name: "Own", chooseGpus: () => cards as number[] })];
    const small = new SmallFramework({ a: machine(3) });
    small.on(0, requesting(600));
    place(small, small.framework({ only: "Own", own }), small.pod(requesting(milli)));
    return small.cache.freeGpuMilli(0);
  }

  it("decides which GPU the pod gets, and by default that is the fullest one that fits", () => {
    expect(freeAfter([2], 300)).toEqual([400, 1000, 700]);
    expect(freeAfter(undefined, 300)).toEqual([100, 1000, 1000]);
  });

  it.each([
    [[0], 500],
    [[3], 500],
    [["1"], 500],
    [[], 500],
    [1, 500],
    [[1, 2], 500],
    [[1, 1], 2000],
  ])("may not return %j for a request of %i", (cards, milli) => {
    expect(() => freeAfter(cards, milli)).toThrow(
      `chooseGpus returned ${JSON.stringify(cards)} for pod pod-1`,
    );
  });
});

it("preemption evicts the pods of one GPU, although others would free enough in total", () => {
  const small = new SmallFramework({ a: machine(2) });
  small.on(0, { ...requesting(600, 1), name: "alone" });
  small.on(0, { ...requesting(500, 5), name: "important" });
  small.on(0, { ...requesting(450), name: "beside-important" });
  expect(small.framework().schedule(small.pod(requesting(900, 3)))).toMatchObject({
    preemption: { victims: [{ name: "alone" }] },
  });
});

it("a nominated pod holds a GPU against pods of lower priority", () => {
  const small = new SmallFramework({ a: machine(2) });
  const framework = small.framework();
  small.on(0, requesting(600));
  framework.nominate(small.pod(requesting(600, 1)), 0);
  expect(place(small, framework, small.pod(requesting(600)))).toBe(-1);
});

it("a pod gets its GPU back when its removal is undone", () => {
  const small = new SmallFramework({ a: machine(2) });
  const [, second, third] = [1, 2, 3].map(() => small.on(0, requesting(500))) as [PodInfo, PodInfo, PodInfo];
  small.cache.removePod(second, 0);
  small.cache.removePod(third, 0);
  small.cache.addPod(third, 0);
  expect(small.cache.freeGpuMilli(0)).toEqual([500, 500]);
});

it("only NodeResourcesFit reports a shortage of whole GPUs", () => {
  const small = new SmallFramework({ a: machine(1) });
  small.on(0, requesting(1000));
  const all = [...small.framework().allRejections(small.pod(requesting(1000)))];
  expect(all).toMatchObject([[0, [{ plugin: "NodeResourcesFit" }]]]);
});
