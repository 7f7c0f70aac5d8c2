/**
 * Reads and runs the test cases in stories.txt. A case, or story, consists of a workload, a sequence of
 * operations on it, and the recorded reaction of its controller. The reaction is a list of rounds, each a
 * group of pod creations and deletions that are close together in time.
 */
import { readFileSync } from "node:fs";
import { type Manifest, manifestOf } from "../../../kube/api-server/cases.ts";

export const STORIES = new URL("stories.txt", import.meta.url);

export interface Story {
  /** The text of the line in stories.txt that defines this test case. */
  readonly line: string;
  readonly manifest: Manifest;
  readonly steps: readonly Step[];
  /** The recorded result, with one line per step. */
  readonly recorded: readonly string[];
}

export interface Step {
  /**
   * The delay after the previous step. If undefined, this step waits until the controller has stopped
   * creating and deleting pods.
   */
  readonly afterMs: number | undefined;
  readonly what: "create" | "roll out" | "undo" | "scale" | "fail" | "evict";
  readonly amount: number;
}

/** The creation or deletion of a pod. `version` is any string that identifies its template. */
export interface PodChange {
  readonly atMs: number;
  readonly isNew: boolean;
  readonly name: string;
  readonly version: string;
}

/** A real or simulated control plane with one workload. */
export interface ControlPlane {
  apply(step: Step): Promise<void>;
  changes(): readonly PodChange[];
  now(): number;
  wait(ms: number): Promise<void>;
  /** Returns the final condition of a Job. */
  outcome(): Promise<string>;
}

/**
 * A gap longer than this between two pod creations or deletions starts a new group (a round) in the
 * recording.
 */
const ROUND_MS = 1_250;
/**
 * The controller is assumed to have finished reacting when it has not created or deleted a pod for this long.
 * The values exceed the delays that occur in the test cases, such as a Job's 10 s back-off.
 */
const SETTLE_MS = { Job: 13_000, other: 8_500 };

export function readStories(): Story[] {
  const stories: { line: string; recorded: string[] }[] = [];
  for (const line of readFileSync(STORIES, "utf8").split("\n")) {
    if (line.startsWith("  ")) stories.at(-1)?.recorded.push(line.trim());
    else if (line !== "" && !line.startsWith("#")) stories.push({ line, recorded: [] });
  }
  return stories.map(({ line, recorded }) => {
    const [manifest = "", ...steps] = line.split(" | ");
    return { line, recorded, manifest: manifestOf(manifest), steps: [CREATE, ...steps.map(stepOf)] };
  });
}

const CREATE: Step = { afterMs: undefined, what: "create", amount: 0 };

function stepOf(text: string): Step {
  const found = /^(?:after ([0-9]+)s )?(roll out|undo|scale|fail|evict)(?: (?:to )?([0-9]+))?$/.exec(text);
  if (found === null) throw new Error(`not a valid story step: ${text}`);
  const [, after, what, amount = "0"] = found;
  return {
    afterMs: after === undefined ? undefined : Number(after) * 1000,
    what: what as Step["what"],
    amount: Number(amount),
  };
}

/**
 * Applies the steps of a test case to the control plane. Returns one line per step, which describes the pods
 * that the controller created and deleted. For a Job, a last line gives its final condition.
 */
export async function runStory(controlPlane: ControlPlane, { manifest, steps }: Story): Promise<string[]> {
  const isJob = manifest.kind === "Job";
  const starts: number[] = [];
  for (const step of steps) {
    if (step.afterMs !== undefined)
      await controlPlane.wait((starts.at(-1) ?? 0) + step.afterMs - controlPlane.now());
    else if (starts.length > 0) await waitUntilSettled(controlPlane, isJob);
    starts.push(controlPlane.now());
    await controlPlane.apply(step);
  }
  await waitUntilSettled(controlPlane, isJob);
  const versions = [...new Set(controlPlane.changes().map(({ version }) => version))];
  const recorded = starts.map((start, nth) => {
    const end = starts[nth + 1] ?? Number.POSITIVE_INFINITY;
    const stepChanges = controlPlane.changes().filter(({ atMs }) => atMs >= start && atMs < end);
    const rounds = roundsOf(stepChanges).map((round) =>
      manifest.kind === "StatefulSet" ? byOrdinal(round) : byVersion(round, versions),
    );
    return rounds.length === 0 ? "nothing" : rounds.join(", then ");
  });
  return isJob ? [...recorded, await controlPlane.outcome()] : recorded;
}

async function waitUntilSettled(controlPlane: ControlPlane, isJob: boolean): Promise<void> {
  const settleMs = isJob ? SETTLE_MS.Job : SETTLE_MS.other;
  const since = controlPlane.now();
  for (;;) {
    const idleMs = controlPlane.now() - Math.max(since, controlPlane.changes().at(-1)?.atMs ?? 0);
    if (idleMs >= settleMs) return;
    await controlPlane.wait(settleMs - idleMs);
  }
}

function roundsOf(changes: readonly PodChange[]): PodChange[][] {
  const rounds: PodChange[][] = [];
  let lastMs = Number.NEGATIVE_INFINITY;
  for (const change of changes) {
    if (change.atMs - lastMs > ROUND_MS) rounds.push([]);
    rounds.at(-1)?.push(change);
    lastMs = change.atMs;
  }
  return rounds;
}

/**
 * Formats a group of pod creations (+) and deletions (-) as counts per template version, such as `+3 of v2 -2
 * of v1`.
 */
function byVersion(round: readonly PodChange[], versions: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const { isNew, version } of round) {
    const of = versions.length > 1 ? ` of v${versions.indexOf(version) + 1}` : "";
    const key = `${isNew ? "+" : "-"}N${of}`;
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return [...counts]
    .map(([key, count]) => key.replace("N", String(count)))
    .sort()
    .join(" ");
}

/**
 * Formats a group of pod creations (+) and deletions (-) as a sorted list of pod names, such as `+db-2
 * -db-2`.
 */
function byOrdinal(round: readonly PodChange[]): string {
  return round
    .map(({ isNew, name }) => `${isNew ? "+" : "-"}${name}`)
    .sort()
    .join(" ");
}
