/** Recorded autoscalers told apart by their content, checked, and replayed. */
import { Differences } from "../decisions/differences.js";
import { FORMAT_VERSION, type Json, UnreadableRecording } from "../decisions/recording.js";
import type { ClusterRecording } from "./cluster-recording.js";
import { replayCluster } from "./cluster-replay.js";
import type { Compare } from "./compare.js";
import type { HorizontalRecording } from "./horizontal-recording.js";
import { replayHorizontal } from "./horizontal-replay.js";

export const AUTOSCALERS = ["HorizontalPodAutoscaler", "Cluster Autoscaler"] as const;

export interface AutoscalingReplay {
  readonly table: (typeof AUTOSCALERS)[number];
  readonly family: string;
  /** Passes recorded. */
  readonly steps: number;
  /** Throws {@link UnreadableRecording} where a part of the file cannot be understood. */
  run(): Differences;
}

/** undefined: the object is no recording of an autoscaler. Throws {@link UnreadableRecording} where it is a broken one. */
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
    if (steps === 0) throw new UnreadableRecording("scaleDown: expected at least one look");
    const run = () => replay(name, (compare) => replayCluster(recording, compare));
    return { table: "Cluster Autoscaler", family, steps, run };
  }
  return undefined;
}

/** What each kind of decision has besides the cluster. */
const CLUSTER_FIELDS = new Map<unknown, { objects: readonly string[]; lists: readonly string[] }>([
  ["scale-up", { objects: ["options", "scaleUp"], lists: ["pending"] }],
  ["scale-down", { objects: ["options"], lists: ["podDisruptionBudgets", "replicaSets", "scaleDown"] }],
]);

/** The recording with its empty lists, which Go writes as null or leaves out. */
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
    // Fields are told apart as plugins are in a scheduler's recording.
    differences.same(field, ours, recorded, "", field);
  });
  return differences;
}
