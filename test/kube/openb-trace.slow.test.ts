import { existsSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { GPU_MILLI } from "../../src/kube/api/well-known.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { generateArrivals } from "../../src/kube/traces/generators.ts";
import { openbArrivals, readOpenbNodes, readOpenbPods } from "../../src/kube/traces/openb.ts";

function nodes(text: string) {
  const problems = new Problems();
  return { nodes: readOpenbNodes(text, "nodes.csv", problems), messages: problems.list().map(formatProblem) };
}

function pods(text: string) {
  const problems = new Problems();
  return { pods: readOpenbPods(text, "pods.csv", problems), messages: problems.list().map(formatProblem) };
}

const TRACES = new URL("../../../shared/traces/openb-2023/", import.meta.url);
const absent = !existsSync(TRACES);
if (absent) console.warn("skipped: the openb trace is not at ../shared/traces/openb-2023");

describe.skipIf(absent)("The real openb trace", () => {
  const text = (name: string): string => readFileSync(new URL(name, TRACES), "utf8");

  it("has the published nodes", () => {
    const all = nodes(text("openb_node_list_all_node.csv"));
    expect(all.messages).toEqual([]);
    expect(all.nodes).toHaveLength(1523);
    expect(all.nodes.filter(({ gpus }) => gpus === 0)).toHaveLength(310);
    const { nodes: gpu } = nodes(text("openb_node_list_gpu_node.csv"));
    const total = (of: (node: (typeof gpu)[number]) => number): number =>
      gpu.reduce((sum, node) => sum + of(node), 0);
    expect(gpu).toHaveLength(1213);
    expect(total(({ gpus }) => gpus)).toBe(6212);
    expect(total(({ cpuMilli }) => cpuMilli)).toBe(107_018_000);
    expect(total(({ memoryMib }) => memoryMib)).toBe(503_828_480);
  });

  it("has the published pods", () => {
    const { pods: list, messages } = pods(text("openb_pod_list_default.csv"));
    expect(messages).toEqual([]);
    expect(list).toHaveLength(8152);
    expect(list.reduce((sum, { cpuMilli }) => sum + cpuMilli, 0)).toBe(85_436_012);
    expect(list.reduce((sum, { gpus, gpuMilli }) => sum + gpus * gpuMilli, 0)).toBe(6_086_800);
    const counts = [0, 1, 2, 4, 8].map((n) => list.filter(({ gpus }) => gpus === n).length);
    expect(counts).toEqual([1088, 3078 + 3911, 16, 15, 44]);
    expect(list.filter(({ gpus, gpuMilli }) => gpus === 1 && gpuMilli < 1000)).toHaveLength(3078);
    expect(list.filter(({ scheduledSeconds }) => scheduledSeconds === undefined)).toHaveLength(897);
    expect(list.every(({ models }) => models.length === 0)).toBe(true);
  });

  it("needs about 66 GPUs at its peak with the recorded lifetimes", () => {
    const { pods: list } = pods(text("openb_pod_list_default.csv"));
    const spec = openbArrivals("openb", list, { kind: "lifetimes" });
    const changes = generateArrivals(spec, new RandomStreams("s"), Number.MAX_SAFE_INTEGER)
      .flatMap(({ atUs, durationUs = 0, template }) => {
        const requests = spec.classes[template]?.template.spec.containers[0]?.resources.requests;
        const gpus = Number(requests?.[GPU_MILLI] ?? 0n) / 1e12;
        return [
          { at: atUs, gpus },
          { at: atUs + durationUs, gpus: -gpus },
        ];
      })
      .sort((a, b) => a.at - b.at || a.gpus - b.gpus);
    let now = 0;
    let peak = 0;
    for (const { gpus } of changes) {
      now += gpus;
      peak = Math.max(peak, now);
    }
    expect(peak).toBeGreaterThan(60);
    expect(peak).toBeLessThan(72);
  });

  it("has pods that are restricted to certain GPU models in the gpuspec list", () => {
    const { pods: list, messages } = pods(text("openb_pod_list_gpuspec33.csv"));
    expect(messages).toEqual([]);
    // In this pod list, a third of the pods that request GPUs accept only certain GPU models.
    const fraction =
      list.filter(({ models }) => models.length > 0).length / list.filter(({ gpus }) => gpus > 0).length;
    expect(fraction).toBeGreaterThan(0.32);
    expect(fraction).toBeLessThan(0.35);
  });
});

describe("a pod list without times", () => {
  const text = "name,cpu_milli,memory_mib,num_gpu,gpu_milli\nwide,1000,512,4,1000\n";

  it("is read only if the pods' lifetimes are not needed", () => {
    expect(readOpenbPods(text, "pods.csv", new Problems(), false)).toMatchObject([{ name: "wide", gpus: 4 }]);
    const problems = new Problems();
    expect(readOpenbPods(text, "pods.csv", problems, true)).toEqual([]);
    expect(problems.list()[0]?.message).toContain('expected a column "creation_time"');
  });
});
