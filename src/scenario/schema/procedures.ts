/** The schema of a profile's table of procedures. */
import { z } from "zod";
import {
  LEFT_OUT,
  MEMBERSHIPS,
  PROCEDURE_NAMES,
  type ProcedureName,
  REACHED_PRIMARY,
  REQUIREMENTS,
  RETURNING_DATA,
} from "../../cluster/applications/rules/procedures.ts";
import { flag, oneOf, optional } from "../fields.ts";
import { positiveDuration } from "../scalars.ts";

const text = z.string().min(1);

const row = z.strictObject({
  step: oneOf(PROCEDURE_NAMES).describe(
    "The step. `promoteCluster` and `switchoverCluster` are `promoteReplica` and `switchover` to a standby cluster.",
  ),
  source: text.describe("Where the row comes from."),
  command: optional(text, "The product's own command. A row has either this or `refused`."),
  refused: optional(
    z.strictObject({
      because: text.describe("The reason, as a phrase."),
      instead: text.describe("What to do instead, as an imperative phrase."),
    }),
    "Set if the product cannot do the step, which is then refused during the run.",
  ),
  risk: optional(
    text,
    "What the product warns of and the simulation leaves out, as a phrase. A pass that rests on the step gets a warning.",
  ),
  requires: optional(
    z.array(oneOf(REQUIREMENTS)),
    "What the member that the step acts on needs. `quorum`: it reaches a quorum. `lock`: it reaches the store of its lock, or the API and its operator. `synchronousStandby`: if a running primary names its synchronous replicas, it is one of them. `provider`: the provider's API works in its centre; the step waits for that without a limit. Default: `lock`, and for a promotion also `quorum` if the members elect a leader that steps down.",
  ),
  reachedPrimary: optional(
    oneOf(REACHED_PRIMARY),
    "For a promotion: what a primary does that its successor reaches. `handsOver`: it stops first, and nothing is lost. `isDemoted`: it follows afterwards, and the lag is lost. `continues`: it keeps accepting writes, and keeps its other replicas. `blocksStep`: the step is refused. Default: `handsOver`, or `continues` in a row for `promoteCluster`.",
  ),
  leftOut: optional(
    oneOf(LEFT_OUT),
    "For `promoteReplica`, `forceQuorum` and `restoreData`: what the members that were left out do when they reach the others. `rejoin`: they follow. `stop`: they accept no more writes, and wait for `rebuildReplica`. `stopWhileReached`: the same, but they forget it when they are cut off again. `continue`: they ignore the others. `rejoinAfterRestart`: they continue, but after a restart they only wait to rejoin. Default: `continue` for `majority` and without an election, otherwise `rejoin`.",
  ),
  duration: optional(
    positiveDuration,
    "For `promoteCluster` and `switchoverCluster`: the assumed time of the whole step, if the runbook gives it no `duration`. Default: that of a promotion in a failover.",
  ),
  membership: optional(
    oneOf(MEMBERSHIPS),
    "For `restoreData`. `kept`: a restored member still counts the others, so the step is refused unless it reaches a quorum of them. `reset`: the restored members form a cluster of their own.",
    "kept",
  ),
  pointInTime: optional(
    flag,
    "For `restoreData`: whether the product can replay its log up to a point in time. Only then does `--try-fixes` propose an archived log or a delayed replica.",
    false,
  ),
  data: optional(
    oneOf(RETURNING_DATA),
    "For `rebuildReplica`: what becomes of a returning member's data. `rewound`: it undoes the writes that the primary lacks. `keptUnlessDiverged`: it copies the whole store only if it has such writes. `copied`: it always does.",
    "copied",
  ),
});

export type ProcedureRow = z.infer<typeof row>;

const STEPS_USING = new Map<keyof ProcedureRow, readonly ProcedureName[]>([
  ["reachedPrimary", ["promoteReplica", "promoteCluster"]],
  ["leftOut", ["promoteReplica", "forceQuorum", "restoreData"]],
  ["duration", ["promoteCluster", "switchoverCluster"]],
  ["membership", ["restoreData"]],
  ["pointInTime", ["restoreData"]],
  ["data", ["rebuildReplica"]],
  ["risk", PROCEDURE_NAMES],
  ["requires", PROCEDURE_NAMES],
]);

export const procedures = z.array(row).superRefine((rows, context) => {
  for (const [index, one] of rows.entries()) {
    const reject = (key: keyof ProcedureRow, message: string): void =>
      context.addIssue({ code: "custom", path: [index, key], input: one[key], message });
    if (rows.findIndex(({ step }) => step === one.step) < index)
      reject("step", "expected one row for each step");
    if ((one.command === undefined) === (one.refused === undefined))
      reject("step", "expected a row with either command or refused");
    for (const [key, steps] of STEPS_USING) {
      if (one[key] === undefined) continue;
      if (one.refused !== undefined) reject(key, `expected ${key} only with command`);
      else if (!steps.includes(one.step))
        reject(key, `expected ${key} only with step: ${steps.join(" or ")}`);
    }
  }
});
