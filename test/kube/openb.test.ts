import { describe, expect, it } from "vitest";
import { fromMilli, fromWhole } from "../../src/base/units/quantity.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { GPU_MILLI, GPU_MODEL_LABEL } from "../../src/kube/api/well-known.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { generateArrivals } from "../../src/kube/traces/generators.ts";
import {
  openbArrivals,
  openbNodeObjects,
  openbTemplate,
  readOpenbNodes,
  readOpenbPods,
} from "../../src/kube/traces/openb.ts";
import { generateOpenbSample } from "../../tools/generators/openb-sample.ts";
import { expectProblems } from "./helpers.ts";

const NODE_HEADER = "sn,cpu_milli,memory_mib,gpu,model";
const POD_HEADER =
  "name,cpu_milli,memory_mib,num_gpu,gpu_milli,gpu_spec,qos,pod_phase,creation_time,deletion_time,scheduled_time";

function nodes(text: string) {
  const problems = new Problems();
  return { nodes: readOpenbNodes(text, "nodes.csv", problems), problems: problems.list() };
}

function pods(text: string) {
  const problems = new Problems();
  return { pods: readOpenbPods(text, "pods.csv", problems), problems: problems.list() };
}

describe("The openb tables", () => {
  it("give nodes with GPUs in thousandths and a label for the model", () => {
    const read = nodes(`${NODE_HEADER}\na,32000,262144,0,\nb,96000,393216,8,G2\n`);
    expect(read.problems).toEqual([]);
    const [a, b] = openbNodeObjects(read.nodes);
    expect(a?.allocatable).toEqual({
      cpu: fromMilli(32_000),
      memory: fromWhole(262_144 * 1024 * 1024),
      pods: fromWhole(1001),
    });
    expect(a?.metadata.labels).toEqual({ "kubernetes.io/hostname": "a" });
    expect(b?.allocatable[GPU_MILLI]).toBe(fromWhole(8000));
    expect(b?.metadata.labels[GPU_MODEL_LABEL]).toBe("G2");
  });

  it("give pods that request fractions of GPUs, restricted to the models that the trace lists", () => {
    const { pods: read, problems } = pods(
      `${POD_HEADER}\np,4000,0,1,460,V100M16|V100M32|V100M16,LS,Running,5,105,15\nq,2000,1024,2,1000,,BE,Pending,7,9,\nr,1000,1,0,0,T4,BE,Failed,8,9,8\n`,
    );
    expect(problems).toEqual([]);
    const [p, q, r] = read.map((pod) => openbTemplate(pod).spec);
    expect(p?.containers[0]?.resources.requests).toEqual({
      cpu: fromMilli(4000),
      memory: 0n,
      [GPU_MILLI]: fromWhole(460),
    });
    expect(p?.affinity?.nodeAffinity?.required).toEqual([
      {
        matchExpressions: [
          { key: GPU_MODEL_LABEL, operator: "In", values: ["V100M16", "V100M32", "V100M16"] },
        ],
        matchFields: [],
      },
    ]);
    expect(q?.containers[0]?.resources.limits[GPU_MILLI]).toBe(fromWhole(2000));
    expect(q && "affinity" in q).toBe(false);
    expect(r && "affinity" in r).toBe(false);
  });

  it("give arrivals at a fixed interval that run forever, or at the recorded times with the recorded durations", () => {
    const { pods: read } = pods(
      `${POD_HEADER}\np,1,0,0,0,,LS,Running,50,150,60\nq,1,0,0,0,,BE,Pending,7,9,\n`,
    );
    const list = (how: Parameters<typeof openbArrivals>[2]) =>
      generateArrivals(
        openbArrivals("openb", read, how),
        new RandomStreams("s"),
        Number.MAX_SAFE_INTEGER,
      ).map(({ atUs, durationUs }) => [
        atUs / SECOND,
        durationUs === undefined ? undefined : durationUs / SECOND,
      ]);
    expect(list({ kind: "arrivalsOnly", spacingUs: SECOND })).toEqual([
      [0, undefined],
      [1, undefined],
    ]);
    expect(list({ kind: "lifetimes" })).toEqual([
      [7, 2],
      [50, 90],
    ]);
  });

  it("report errors with file and line", () => {
    expectProblems(
      nodes(`${NODE_HEADER}\na,32000,1,0,\nb,x,1,0,\nc,1,1\nd,1,1,"2,T4\n\ne,1,1,2,\n,1,1,0,\n`).problems,
      [
        "nodes.csv:3 error cpu_milli = x",
        "nodes.csv:4 error",
        "nodes.csv:5 error",
        "nodes.csv:7 error model = ",
        "nodes.csv:8 error sn = ",
      ],
    );
    const misspelt = nodes("sn,cpu_mili,memory_mib,gpu,model\na,1,1,0,\n");
    expect(misspelt.nodes).toEqual([]);
    expectProblems(misspelt.problems, ["nodes.csv:1 error"]);
    expect(misspelt.problems[0]?.message).toMatch(/"cpu_milli".*"cpu_mili"/);
    expectProblems(
      pods(`${POD_HEADER}\np,1,1,2,500,,LS,Running,9,5,\nq,1,1,0,500,,LS,Running,1,-5,\n`).problems,
      [
        "pods.csv:2 error deletion_time = 5",
        "pods.csv:2 error gpu_milli = 500",
        "pods.csv:3 error deletion_time = -5",
        "pods.csv:3 error gpu_milli = 500",
      ],
    );
  });

  it("may omit the optional columns", () => {
    const { pods: read, problems } = pods(
      "name,cpu_milli,memory_mib,num_gpu,gpu_milli,creation_time,deletion_time\r\np,1,2,1,1500,3,4\r\n",
    );
    expect(problems).toEqual([]);
    expect(read).toEqual([
      {
        name: "p",
        cpuMilli: 1,
        memoryMib: 2,
        gpus: 1,
        gpuMilli: 1000,
        models: [],
        creationSeconds: 3,
        deletionSeconds: 4,
      },
    ]);
  });
});

describe("The generated sample in the openb format", () => {
  const sample = generateOpenbSample(
    { nodes: 40, pods: 400, spanSeconds: 3600 },
    new RandomStreams("sample"),
  );

  it("has no errors and roughly the same mix of pods as the trace", () => {
    const read = nodes(sample.nodeList);
    const { pods: list, problems } = pods(sample.podList);
    expect([...read.problems, ...problems]).toEqual([]);
    expect(read.nodes).toHaveLength(40);
    expect(list).toHaveLength(400);
    const fraction = (of: (pod: (typeof list)[number]) => boolean): number => list.filter(of).length / 400;
    // In the trace, 13% of pods request no GPU, 38% part of one and 48% exactly one. Each tolerance is four
    // standard deviations.
    expect(Math.abs(fraction(({ gpus }) => gpus === 0) - 0.13)).toBeLessThan(0.07);
    expect(Math.abs(fraction(({ gpuMilli, gpus }) => gpus === 1 && gpuMilli < 1000) - 0.38)).toBeLessThan(
      0.1,
    );
    expect(Math.abs(fraction(({ gpuMilli, gpus }) => gpus === 1 && gpuMilli === 1000) - 0.48)).toBeLessThan(
      0.1,
    );
    expect(
      list.every(
        ({ creationSeconds, deletionSeconds }) => creationSeconds < 3600 && deletionSeconds > creationSeconds,
      ),
    ).toBe(true);
  });

  it("is identical for the same seed and differs for another seed", () => {
    const size = { nodes: 40, pods: 400, spanSeconds: 3600 };
    expect(generateOpenbSample(size, new RandomStreams("sample"))).toEqual(sample);
    expect(generateOpenbSample(size, new RandomStreams("other")).podList).not.toBe(sample.podList);
  });
});
