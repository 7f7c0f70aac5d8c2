/** Reproduces one run of the published GPU packing experiment. A separate CI step reproduces the others. */
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { formatProblem, Problems } from "../../../../src/kube/read/problems.js";
import { readOpenbNodes, readOpenbPods } from "../../../../src/kube/traces/openb.js";
import { checkRun } from "../../../../tools/validation/gpu-packing/check.js";
import { readPackingRecording } from "../../../../tools/validation/gpu-packing/recording.js";

const shared = fileURLToPath(new URL("../../../../../shared", import.meta.url));
const golden = `${shared}/golden/fgd-openb/default`;
const traces = `${shared}/traces/openb-2023`;
const hasData = existsSync(golden) && existsSync(traces);
if (!hasData) console.log("skipped: recorded GPU packing runs, ../shared is not there");

describe("recorded runs of the GPU packing experiment", () => {
  it.skipIf(!hasData)("FGD places every pod of the trace on the recorded node and GPU", () => {
    const problems = new Problems();
    const text = (path: string) => readFileSync(path, "utf8");
    const trace = {
      nodes: readOpenbNodes(text(`${traces}/openb_node_list_gpu_node.csv`), "nodes", problems),
      pods: readOpenbPods(text(`${traces}/openb_pod_list_default.csv`), "pods", problems),
    };
    const files = {
      arrivalOrder: text(`${golden}/arrival_order.csv`),
      nodeRank: text(`${golden}/node_rank.csv`),
      checkpoints: text(`${golden}/checkpoints.csv`),
    };
    const recording = readPackingRecording(files, "default", problems);
    expect(problems.list().map(formatProblem)).toEqual([]);
    const run = recording.checkpoints.find(({ policy, seed }) => policy === "FGD" && seed === "42");
    expect(run).toBeDefined();
    if (run === undefined) return;
    const { equal, ours } = checkRun(run, recording, trace);
    expect(ours).toEqual({ scheduled: 8334, usedGpuMilli: 5_919_410, sha256: run.sha256 });
    expect(equal).toBe(true);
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
