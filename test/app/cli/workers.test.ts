/** `--workers` and `--heap`, by the threads that a command starts. */
import type { Worker } from "node:worker_threads";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { deployment, PLACEMENT, Workshop } from "./harness.js";

let workshop: Workshop;
let started: Worker[];
let heapsMiB: (number | undefined)[];
const note = (worker: Worker): void => {
  started.push(worker);
  heapsMiB.push(worker.resourceLimits?.maxOldGenerationSizeMb);
};
beforeEach(() => {
  workshop = new Workshop();
  workshop.write("pods.yaml", deployment(3));
  workshop.write("scenario.yaml", PLACEMENT);
  [started, heapsMiB] = [[], []];
  process.on("worker", note);
});
afterEach(() => {
  process.off("worker", note);
  workshop.remove();
  expect(started.filter(({ threadId }) => threadId >= 0)).toEqual([]);
});

describe("worker threads of the command line", () => {
  it.each([
    ["run", "scenario.yaml"],
    ["worst", "scenario.yaml", "--tries=1", "--most=1"],
    ["init", "pods.yaml"],
  ])("have the heap that %s is given", async (...words) => {
    const ended = await workshop.inProcess(...words, "--out", "out", "--workers=1", "--heap=333");
    expect(ended.code, ended.stderr).toBeLessThan(2);
    expect(new Set(heapsMiB)).toEqual(new Set([333]));
  });

  it.each([
    [1, "--replication=2"],
    [2, "--replications=2"],
    [3, "--replications=5"],
    [0, "--workers=0"],
  ])("are %i of three with %s", async (count, word) => {
    const ended = await workshop.inProcess("run", "scenario.yaml", "--out", "out", "--workers=3", word);
    expect(ended.code, ended.stderr).toBe(0);
    expect(started).toHaveLength(count);
  });

  it("end with a command that finds a mistake", async () => {
    workshop.write("pods.yaml", "kind: [");
    const ended = await workshop.inProcess("run", "scenario.yaml", "--out", "out", "--workers=2");
    expect([ended.code, started.length, workshop.has("out")]).toEqual([2, 2, false]);
  });
});
