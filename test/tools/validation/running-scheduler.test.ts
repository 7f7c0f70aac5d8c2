/**
 * Tests the comparison with recordings of a running kube-scheduler, made by `npm run record:scheduler`. CI runs
 * `npm run conformance` on all of them.
 */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { formatDifference } from "../../../tools/validation/decisions/differences.ts";
import { type Json, readObject, UnreadableRecording } from "../../../tools/validation/decisions/recording.ts";
import {
  type RecordedAttempt,
  type RecordedEvent,
  runningRecordingOf,
} from "../../../tools/validation/running-scheduler/recording.ts";
import { replayRunning } from "../../../tools/validation/running-scheduler/replay.ts";
import { withoutTaintNames } from "../../../tools/validation/running-scheduler/wording.ts";

const FOLDER = new URL("../../../tools/recordings/kube-scheduler-1.34-running/", import.meta.url);
const read = (file: string) => readObject(readFileSync(new URL(file, FOLDER)));

describe("conformance with a running kube-scheduler v1.34.3", () => {
  it("compares every step", () => {
    const recording = runningRecordingOf(read("migrated-volumes.json.gz"));
    const { all, compared } = replayRunning(recording);
    expect(all.map(formatDifference)).toEqual([]);
    const steps = recording.cases.reduce((sum, one) => sum + one.steps.length, 0);
    expect(steps).toBeGreaterThan(50);
    expect(compared).toBeGreaterThan(2 * steps);
  });

  /** Changes the first step that satisfies `isWanted` and returns the differences that the replay finds. */
  function differencesWith<Step extends RecordedAttempt | RecordedEvent>(
    file: string,
    isWanted: (step: Step) => boolean,
    change: (step: Step) => Partial<Step>,
  ): string[] {
    const recording = runningRecordingOf(read(file));
    for (const one of recording.cases) {
      const at = one.steps.findIndex((step) => isWanted(step as Step));
      if (at < 0) continue;
      const step = one.steps[at] as Step;
      const steps = [...one.steps.slice(0, at), { ...step, ...change(step) }];
      return replayRunning({ ...recording, cases: [{ ...one, steps }] }).all.map(({ what }) => what);
    }
    throw new Error(`no such step in ${file}`);
  }

  it("detects a node, a score, a message, a victim and a requeue that differ from the recording", () => {
    const attempt = (
      isWanted: (step: RecordedAttempt) => boolean,
      change: (step: RecordedAttempt) => Partial<RecordedAttempt>,
    ) => differencesWith("preemption.json.gz", isWanted, change);
    expect(
      attempt(
        ({ node }) => node !== undefined,
        () => ({ node: "elsewhere" }),
      ),
    ).toContain("best");
    expect(
      attempt(
        ({ scores }) => scores !== undefined,
        ({ scores = {} }) => {
          const [[node, plugins] = ["", {}]] = Object.entries(scores);
          return { scores: { ...scores, [node]: { ...plugins, ImageLocality: -1 } } };
        },
      ),
    ).toEqual(["score"]);
    expect(
      attempt(
        ({ message }) => message !== undefined,
        () => ({ message: "0/3 nodes are available: tea." }),
      ),
    ).toEqual(["message"]);
    expect(
      attempt(
        ({ victims = [] }) => victims.length > 0,
        () => ({ victims: ["default/other"] }),
      ),
    ).toEqual(["victims"]);
    const requeued = differencesWith<RecordedEvent>(
      "queue.json.gz",
      ({ waiting }) => Object.values(waiting ?? {}).some(({ events }) => events.NodeAdd === true),
      ({ waiting }) => ({
        waiting: Object.fromEntries(
          Object.entries(waiting).map(([pod, { refusedBy }]) => [pod, { refusedBy, events: {} }]),
        ),
      }),
    );
    expect(requeued.some((what) => what.startsWith("NodeAdd requeues "))).toBe(true);
  });
});

describe("a recording of a running scheduler", () => {
  const whole = { formatVersion: 1, family: "f", configuration: {}, namespaces: [], cases: [] };
  it.each<[string, Json]>([
    ["expected formatVersion 1, got 2", { ...whole, formatVersion: 2 }],
    ["expected a family and a configuration", { ...whole, configuration: 1 }],
    ["namespaces: expected a list of Kubernetes objects", { ...whole, namespaces: [1] }],
    ["cases: expected a list", { ...whole, cases: {} }],
    ["cases[0]: expected a seed and steps", { ...whole, cases: [{}] }],
    ["cases[0].steps[0]: expected a pod", { ...whole, cases: [{ seed: 1, steps: [{ pod: {} }] }] }],
  ])("is rejected: %s", (message, data) => {
    expect(() => runningRecordingOf(data)).toThrow(UnreadableRecording);
    expect(() => runningRecordingOf(data)).toThrow(message);
  });
});

describe("scheduler messages in the format of v1.34.2 and later", () => {
  it("omit taint names and count nodes with different taints together", () => {
    const tail = "no new claims to deallocate, preemption: 0/5 nodes are available: 5 x.";
    const taint = (name: string) => `node(s) had untolerated taint {${name}: a.b}`;
    expect(
      withoutTaintNames(
        `0/5 nodes are available: 1 ${taint("x")}, 2 Insufficient cpu, 2 ${taint("y")}. ${tail}`,
      ),
    ).toBe(`0/5 nodes are available: 2 Insufficient cpu, 3 node(s) had untolerated taint(s). ${tail}`);
    expect(withoutTaintNames("0/1 nodes are available: 1 Too many pods.")).toBe(
      "0/1 nodes are available: 1 Too many pods.",
    );
  });
});
