/** The times that people need in the generated runbooks: those that the user states, or else those of the user's own runbooks. */

import { mean } from "../../engine/variates.ts";
import { FENCE_TIME } from "../applications/runbook-steps.ts";
import { variateUs } from "../scalars.ts";
import type { ActorInput, StepInput } from "../schema/actors.ts";
import type { ScenarioFields } from "../schema/scenario.ts";

type Time = StepInput["duration"];

export interface Times
  extends Readonly<Record<"decide" | "fence" | "restoreEtcd" | "promote" | "addNodes" | "scaleUp", Time>> {
  /** The time for which an outage lasts before the time to decide begins. */
  readonly trigger: string;
  /** Only the user's own runbooks have these: the times of further steps, and the waits before the way back. */
  readonly others: Readonly<Record<"relaxReplication" | "restoreData", Time>>;
  readonly waits: readonly StepInput[];
  readonly promoteAfter: string | undefined;
  /** The name of the user's runbook, if some of the times are taken from it. */
  readonly runbook: string | undefined;
}

/** Whether the actor is a runbook for a lost centre or site, which each design replaces with its own. */
export function isRecoveryRunbook({ when }: ActorInput): boolean {
  return (when?.unreachable ?? when?.serviceDown) !== undefined;
}

/** Of several times for one thing, the longest counts. */
export function timesOf({ actors = [], data = [], plan }: ScenarioFields): Times {
  const { times = {}, promoteAfter } = plan?.layouts ?? {};
  const triggerOf = ({ when }: ActorInput): string => (when?.unreachable ?? when?.serviceDown)?.for ?? "0s";
  const decisionUs = (actor: ActorInput): number => meanUs(triggerOf(actor)) + meanUs(actor.after);
  const runbooks = actors.filter(isRecoveryRunbook).sort((a, b) => decisionUs(b) - decisionUs(a));
  const [slowest] = runbooks;
  const longest = (...kinds: (keyof StepInput)[]): Time =>
    runbooks
      .flatMap(stepsBeforeRepair)
      .flatMap((step) => (kinds.some((kind) => step[kind] !== undefined) ? (step.duration ?? []) : []))
      .sort((a, b) => meanUs(b) - meanUs(a))[0];
  const stated = {
    decide: slowest?.after,
    // A fence without a duration in the user's own runbook states that it takes no time.
    fence:
      longest("fence") ??
      (runbooks.some((runbook) => runbook.do.some(({ fence }) => fence)) ? "0s" : undefined),
    restoreEtcd: longest("forceNewCluster", "restore"),
    promote: longest("promoteReplica", "forceQuorum"),
    addNodes: longest("addNodes"),
    scaleUp: longest("scaleUp", "scale"),
  };
  const others = {
    relaxReplication: longest("relaxReplication"),
    restoreData: longest("restoreData"),
  };
  const waits = slowest
    ? stepsBeforeRepair(slowest).flatMap(({ wait }) => (wait === undefined ? [] : { wait }))
    : [];
  const isUsed = Object.entries({ ...stated, ...others, waits: waits[0] }).some(
    ([key, time]) => time !== undefined && !Object.hasOwn(times, key),
  );
  return {
    ...stated,
    ...times,
    trigger: slowest && times.decide === undefined ? triggerOf(slowest) : "0s",
    others,
    waits,
    promoteAfter: promoteAfter ?? data.flatMap(({ acrossClusters }) => acrossClusters?.promoteAfter ?? [])[0],
    runbook: isUsed ? slowest?.name : undefined,
  };
}

/** Gives the steps the times that are left, and puts the waits of the user's runbook before them. */
export function withOtherTimes(
  steps: readonly StepInput[],
  { others, fence = FENCE_TIME, scaleUp, waits }: Times,
): StepInput[] {
  const times = { ...others, fence };
  const firstScale = steps.find((step) => (step.scaleUp ?? step.scale) !== undefined);
  const timed = steps.map((step) => {
    const kind = (["fence", "relaxReplication", "restoreData"] as const).find(
      (key) => step[key] !== undefined,
    );
    const duration = step.duration ?? (step === firstScale ? scaleUp : kind && times[kind]);
    return duration === undefined ? step : { ...step, duration };
  });
  return steps.length === 0 ? [] : [...waits, ...timed];
}

/** The way back begins with the wait for the lost location. */
export function stepsBeforeRepair({ do: steps }: ActorInput): StepInput[] {
  const end = steps.findIndex(({ waitUntil }) => waitUntil?.reachable !== undefined);
  return end < 0 ? steps : steps.slice(0, end);
}

function meanUs(time: Time): number {
  return mean(variateUs(time ?? "0s"));
}
