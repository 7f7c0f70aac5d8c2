/** Tests the comparison with the autoscalers of Kubernetes 1.36. CI runs `npm run conformance` on all recordings. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { autoscalingReplayOf } from "../../../tools/validation/autoscaling/replay.ts";
import { formatDifference } from "../../../tools/validation/decisions/differences.ts";
import { type Json, readObject, UnreadableRecording } from "../../../tools/validation/decisions/recording.ts";

const RECORDINGS = fileURLToPath(new URL("../../../tools/recordings/", import.meta.url));
const read = (folder: string, name: string) => readObject(readFileSync(join(RECORDINGS, folder, name)));
const replay = (data: Json) => {
  const found = autoscalingReplayOf(data);
  if (found === undefined) throw new Error("not an autoscaler recording");
  return found.run();
};

describe("conformance with the HorizontalPodAutoscaler controller", () => {
  it("compares every reconcile pass", () => {
    const differences = replay(read("hpa-1.36", "h-scale-up-limit.json.gz"));
    expect(differences.all.map(formatDifference)).toEqual([]);
    expect(differences.compared).toBeGreaterThanOrEqual(6 * 12);
  });

  it("detects a replica count that differs from the recording", () => {
    const data = structuredClone(read("hpa-1.36", "h-scale-up-limit.json.gz")) as unknown as {
      steps: { out: { desired: number } }[];
    } & Json;
    const [first] = data.steps;
    if (first !== undefined) first.out.desired = 7;
    expect(replay(data).all.map(formatDifference)).toEqual([
      "step 0, h-scale-up-limit, desired, desired: ours 1, recorded 7",
    ]);
  });
});

describe("conformance with the Cluster Autoscaler", () => {
  it.each(["shapes-03", "utilization-02"])("compares the decisions of %s", (name) => {
    const differences = replay(read("cluster-autoscaler-1.36", `${name}.json.gz`));
    expect(differences.all.map(formatDifference)).toEqual([]);
    expect(differences.compared).toBeGreaterThanOrEqual(8);
  });
});

describe("an invalid autoscaler recording", () => {
  it.each([
    [{ hpaSpec: {}, formatVersion: 2 }, /expected formatVersion 1, got 2/],
    [{ hpaSpec: {}, formatVersion: 1 }, /name: expected a string; .*controllerFlags: expected an object/],
    [{ nodeGroups: [], kind: "sideways" }, /kind: expected "scale-up" or "scale-down", got "sideways"/],
  ])("is rejected with a message that says what was expected: %j", (data, message) => {
    expect(() => autoscalingReplayOf(data)).toThrow(UnreadableRecording);
    expect(() => autoscalingReplayOf(data)).toThrow(message);
  });

  it("is ignored if it is a recording of another component", () => {
    expect(autoscalingReplayOf({ schedulerConfig: {} })).toBeUndefined();
  });
});
