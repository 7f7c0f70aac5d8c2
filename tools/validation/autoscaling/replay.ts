/** Recognises autoscaler recordings by their content, validates them and replays them. */
import { Differences } from "../decisions/differences.ts";
import { FORMAT_VERSION, type Json, UnreadableRecording } from "../decisions/recording.ts";
import type { ClusterRecording } from "./cluster-recording.ts";
import { replayCluster } from "./cluster-replay.ts";
import type { Compare } from "./compare.ts";
import type { HorizontalRecording } from "./horizontal-recording.ts";
import { replayHorizontal } from "./horizontal-replay.ts";
import { karpenterRecordingOf } from "./karpenter-recording.ts";
import { replayKarpenter } from "./karpenter-replay.ts";

export const AUTOSCALERS = ["HorizontalPodAutoscaler", "Cluster Autoscaler", "Karpenter"] as const;

export interface AutoscalingReplay {
  readonly table: (typeof AUTOSCALERS)[number];
  readonly family: string;
  /** The number of autoscaler iterations in the recording. */
  readonly steps: number;
  /**
   * Replays the recording and returns the differences. Throws {@link UnreadableRecording} if part of the file
   * is invalid.
   */
  run(): Differences;
}

/**
 * Prepares the replay of an autoscaler's recording. Returns undefined if the data is something else,
 * and throws {@link UnreadableRecording} if the recording is malformed.
 */
export function autoscalingReplayOf(data: Json): AutoscalingReplay | undefined {
  if (data.hpaSpec !== undefined) {
    const whole = checked(data, ["controllerFlags", "hpaSpec"], ["podTemplates", "steps"]);
    const recording = whole as unknown as HorizontalRecording;
    if (recording.steps.length === 0) throw new UnreadableRecording("steps: expected at least one pass");
    recording.steps.forEach(({ t, specReplicas, statusReplicas, out }, index) => {
      if (![t, specReplicas, statusReplicas].every(Number.isFinite) || typeof out !== "object") {
        throw new UnreadableRecording(`steps[${index}]: expected t, specReplicas, statusReplicas and out`);
      }
    });
    const { name, family, steps } = recording;
    const run = () => replay(name, (compare) => replayHorizontal(recording, compare));
    return { table: "HorizontalPodAutoscaler", family, steps: steps.length, run };
  }
  if (data.karpenter !== undefined) {
    const recording = karpenterRecordingOf(data);
    const run = () => replay(recording.name, (compare) => replayKarpenter(recording, compare));
    return { table: "Karpenter", family: recording.name.replace(/-[0-9]+$/, ""), steps: 1, run };
  }
  if (data.nodeGroups !== undefined) {
    const lists = ["nodeGroups", "nodes", "pods"];
    const fields = CLUSTER_FIELDS.get(data.kind);
    if (fields === undefined) {
      const kind = JSON.stringify(data.kind) ?? "none";
      throw new UnreadableRecording(`kind: expected "scale-up" or "scale-down", got ${kind}`);
    }
    const whole = checked(data, fields.objects, [...lists, ...fields.lists]);
    const recording = whole as unknown as ClusterRecording;
    const { name, family } = recording;
    const steps = recording.kind === "scale-up" ? 1 : recording.scaleDown.length;
    if (steps === 0) throw new UnreadableRecording("scaleDown: expected at least one iteration");
    const run = () => replay(name, (compare) => replayCluster(recording, compare));
    return { table: "Cluster Autoscaler", family, steps, run };
  }
  return undefined;
}

/** The fields that a scale-up or scale-down recording must have, besides its node groups, nodes and pods. */
const CLUSTER_FIELDS = new Map<unknown, { objects: readonly string[]; lists: readonly string[] }>([
  ["scale-up", { objects: ["options", "scaleUp"], lists: ["pending"] }],
  ["scale-down", { objects: ["options"], lists: ["podDisruptionBudgets", "replicaSets", "scaleDown"] }],
]);

/** Validates the fields and restores empty lists, which Go serialises as null or omits. */
function checked(data: Json, objects: readonly string[], lists: readonly string[]): Json {
  if (data.formatVersion !== FORMAT_VERSION) {
    const found = JSON.stringify(data.formatVersion) ?? "none";
    throw new UnreadableRecording(`expected formatVersion ${FORMAT_VERSION}, got ${found}`);
  }
  const wrong = [
    ...["name", "family"]
      .filter((key) => typeof data[key] !== "string")
      .map((key) => `${key}: expected a string`),
    ...objects
      .filter((key) => typeof data[key] !== "object" || data[key] === null || Array.isArray(data[key]))
      .map((key) => `${key}: expected an object`),
    ...lists
      .filter((key) => !isListOfObjects(data[key] ?? []))
      .map((key) => `${key}: expected a list of objects`),
  ];
  if (wrong.length > 0) throw new UnreadableRecording(wrong.join("; "));
  return { ...data, ...Object.fromEntries(lists.map((key) => [key, data[key] ?? []])) };
}

function isListOfObjects(value: unknown): boolean {
  return Array.isArray(value) && value.every((item) => typeof item === "object" && item !== null);
}

function replay(name: string, run: (compare: Compare) => void): Differences {
  const differences = new Differences();
  run((pass, field, ours, recorded) => {
    differences.at(pass, name);
    // `Differences` counts by scheduler plugin. Pass the field name as the plugin, so that it counts by
    // field.
    differences.same(field, ours, recorded, "", field);
  });
  return differences;
}
