/** Selects the reader and the simulator for an etcd recording. */
import type { CaseKind, MeasuredCase, Simulator } from "./case.ts";
import { readCatchUp, simulateCatchUp } from "./catch-up.ts";
import { readCentreLoss, simulateCentreLoss } from "./centre-loss.ts";
import { Fields } from "./fields.ts";
import { readFlapping, simulateFlapping } from "./flapping.ts";
import { readLatency, simulateLatency } from "./latency.ts";
import { readLeaderIsolated, simulateLeaderIsolated } from "./leader-isolated.ts";
import { readLeaderKill, simulateLeaderKill } from "./leader-kill.ts";
import { readMoveLeader, simulateMoveLeader } from "./move-leader.ts";
import { readOneWay, simulateOneWay } from "./one-way.ts";
import { readQuorumLoss, simulateQuorumLoss } from "./quorum-loss.ts";
import { readSlowFollower, simulateSlowFollower } from "./slow-follower.ts";
import type { Columns } from "./statistic.ts";

/**
 * What a recording file contains: an etcd experiment that can be compared, or the reason why it cannot be.
 */
export type FileContent =
  | { readonly type: "case"; readonly measured: MeasuredCase }
  /** The file is not about etcd. */
  | { readonly type: "other"; readonly about: string }
  /** The file is an etcd measurement, but its kind of experiment is not supported. */
  | { readonly type: "unknown"; readonly about: string };

/** Selects the reader by the file's `case` field. The first match wins. */
const READERS: readonly (readonly [RegExp, (fields: Fields) => MeasuredCase])[] = [
  [/^centre-loss/, readCentreLoss],
  [/^quorum-loss/, readQuorumLoss],
  [/catch-up/, readCatchUp],
  [/^move-leader|leader-transfer/, readMoveLeader],
  [/^flap/, readFlapping],
  [/slow-follower|asymmetric|lossy|packet-loss/, readSlowFollower],
  [/write-read-latency|^latency/, readLatency],
  [/^leader-kill/, readLeaderKill],
  // A partition experiment with a `variants` field tries several sets of one-way link failures. Otherwise it
  // isolates the leader.
  [
    /isolated|one-way|partition/,
    (fields) => (fields.has("variants") ? readOneWay(fields) : readLeaderIsolated(fields)),
  ],
];

const SIMULATORS: { readonly [Kind in CaseKind]: Simulator<never> } = {
  latency: simulateLatency,
  "leader-kill": simulateLeaderKill,
  "leader-isolated": simulateLeaderIsolated,
  "one-way": simulateOneWay,
  "centre-loss": simulateCentreLoss,
  "quorum-loss": simulateQuorumLoss,
  "slow-follower": simulateSlowFollower,
  "catch-up": simulateCatchUp,
  "move-leader": simulateMoveLeader,
  flapping: simulateFlapping,
};

/**
 * Parses the JSON text of a recording. If it is invalid, throws an UnusableFile that lists all validation
 * errors.
 */
export function readFile(text: string): FileContent {
  return Fields.read(text, (fields): FileContent => {
    const name = fields.text("case");
    if (!fields.has("members") && !fields.has("etcd")) return { type: "other", about: name };
    const reader = READERS.find(([pattern]) => pattern.test(name))?.[1];
    return reader === undefined
      ? { type: "unknown", about: name }
      : { type: "case", measured: reader(fields) };
  });
}

/** Simulates one run of an experiment. `plan` must come from the reader for the same `kind`. */
export function simulateRun(kind: CaseKind, plan: unknown, seed: string): Columns {
  return SIMULATORS[kind](plan as never, seed);
}
