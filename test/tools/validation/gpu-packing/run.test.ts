/** Checks that the comparison with the published GPU packing experiment can fail. A step of CI reproduces its runs. */
import { createHash } from "node:crypto";
import { describe, expect, it } from "vitest";
import { formatProblem, Problems } from "../../../../src/kube/read/problems.ts";
import { checkRun } from "../../../../tools/validation/gpu-packing/check.ts";
import { readPackingRecording } from "../../../../tools/validation/gpu-packing/recording.ts";

const NODE = { name: "a", cpuMilli: 8000, memoryMib: 8192, gpus: 1, model: "T4" };
const POD = { name: "p", cpuMilli: 1000, memoryMib: 1024, gpus: 1, gpuMilli: 600, models: [] };

describe("recorded runs of the GPU packing experiment", () => {
  it.each([
    ["0:0\n-1:\n", true],
    ["0:0\n0:0\n", false],
  ])("two pods that do not fit on one GPU are compared with the placements %j", (placements, isEqual) => {
    const sha256 = createHash("sha256").update(placements).digest("hex");
    const run = {
      trace: "t",
      policy: "FGD",
      seed: "1",
      scheduled: 1,
      unscheduled: 1,
      usedGpuMilli: 600,
      sha256,
    };
    const { equal, ours } = checkRun(
      run,
      { checkpoints: [run], orders: new Map([["1", [0, 0]]]), ranks: new Map([["1", { a: 0 }]]) },
      { nodes: [NODE], pods: [{ ...POD, creationSeconds: 0, deletionSeconds: 1 }] },
    );
    expect(ours).toMatchObject({ scheduled: 1, usedGpuMilli: 600 });
    expect(equal).toBe(isEqual);
  });

  it("a missing column is reported with its file", () => {
    const problems = new Problems();
    const checkpoints =
      "trace,policy,seed,scheduled,unscheduled,used_gpu_milli,sha256\ndefault,FGD,42,1,0,500,ab\n";
    readPackingRecording(
      { arrivalOrder: "position,seed43\n0,0\n", nodeRank: "sn,seed42\na,0\n", checkpoints },
      "folder",
      problems,
    );
    expect(problems.list().map(formatProblem)).toEqual([
      'folder/arrival_order.csv:1: expected a column "seed42", found "seed43"',
    ]);
  });
});
