/** Stories of workloads: what is done to them, and the rounds in which their controllers make and delete pods. */
import { readFileSync } from "node:fs";
import { type Manifest, manifestOf } from "../../../kube/api-server/cases.js";

export const STORIES = new URL("stories.txt", import.meta.url);

export interface Story {
  /** As it stands in the file. */
  readonly line: string;
  readonly manifest: Manifest;
  readonly steps: readonly Step[];
  /** What was recorded, a line a step. */
  readonly told: readonly string[];
}

export interface Step {
  /** Since the step before; undefined: once that has come to rest. */
  readonly afterMs: number | undefined;
  readonly what: "create" | "roll out" | "undo" | "scale" | "fail" | "evict";
  readonly amount: number;
}

/** A pod that was created or deleted. `version`: whatever its template's versions are told apart by. */
export interface PodChange {
  readonly atMs: number;
  readonly isNew: boolean;
  readonly name: string;
  readonly version: string;
}

/** A control plane, real or not, with one workload on it. */
export interface Stage {
  apply(step: Step): Promise<void>;
  changes(): readonly PodChange[];
  now(): number;
  wait(ms: number): Promise<void>;
  /** How a Job ended. */
  outcome(): Promise<string>;
}

/** Changes that are further apart are rounds of their own. */
const ROUND_MS = 1_250;
/** Longer than anything takes that is waited for; a Job waits 10 s after a failure. */
const REST_MS = { Job: 13_000, other: 8_500 };

export function readStories(): Story[] {
  const stories: { line: string; told: string[] }[] = [];
  for (const line of readFileSync(STORIES, "utf8").split("\n")) {
    if (line.startsWith("  ")) stories.at(-1)?.told.push(line.trim());
    else if (line !== "" && !line.startsWith("#")) stories.push({ line, told: [] });
  }
  return stories.map(({ line, told }) => {
    const [manifest = "", ...steps] = line.split(" | ");
    return { line, told, manifest: manifestOf(manifest), steps: [CREATE, ...steps.map(stepOf)] };
  });
}

const CREATE: Step = { afterMs: undefined, what: "create", amount: 0 };

function stepOf(text: string): Step {
  const found = /^(?:after ([0-9]+)s )?(roll out|undo|scale|fail|evict)(?: (?:to )?([0-9]+))?$/.exec(text);
  if (found === null) throw new Error(`no step of a story: ${text}`);
  const [, after, what, amount = "0"] = found;
  return {
    afterMs: after === undefined ? undefined : Number(after) * 1000,
    what: what as Step["what"],
    amount: Number(amount),
  };
}

/** Plays the story; the rounds of each step, in words. */
export async function tell(stage: Stage, { manifest, steps }: Story): Promise<string[]> {
  const isJob = manifest.kind === "Job";
  const starts: number[] = [];
  for (const step of steps) {
    if (step.afterMs !== undefined) await stage.wait((starts.at(-1) ?? 0) + step.afterMs - stage.now());
    else if (starts.length > 0) await rest(stage, isJob);
    starts.push(stage.now());
    await stage.apply(step);
  }
  await rest(stage, isJob);
  const versions = [...new Set(stage.changes().map(({ version }) => version))];
  const told = starts.map((start, nth) => {
    const end = starts[nth + 1] ?? Number.POSITIVE_INFINITY;
    const own = stage.changes().filter(({ atMs }) => atMs >= start && atMs < end);
    const rounds = roundsOf(own).map((round) =>
      manifest.kind === "StatefulSet" ? byOrdinal(round) : byVersion(round, versions),
    );
    return rounds.length === 0 ? "nothing" : rounds.join(", then ");
  });
  return isJob ? [...told, await stage.outcome()] : told;
}

async function rest(stage: Stage, isJob: boolean): Promise<void> {
  const restMs = isJob ? REST_MS.Job : REST_MS.other;
  const since = stage.now();
  for (;;) {
    const quietMs = stage.now() - Math.max(since, stage.changes().at(-1)?.atMs ?? 0);
    if (quietMs >= restMs) return;
    await stage.wait(restMs - quietMs);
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

/** `+3 of v2 -2 of v1`. */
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

/** `-db-2 +db-2`; several at once by their numbers. */
function byOrdinal(round: readonly PodChange[]): string {
  return round
    .map(({ isNew, name }) => `${isNew ? "+" : "-"}${name}`)
    .sort()
    .join(" ");
}
