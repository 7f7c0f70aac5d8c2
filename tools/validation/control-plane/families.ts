/**
 * Chooses which values to compare for each kind of recorded experiment. A recording names its kind in its
 * `family` field.
 */
import type { Check, ControllerSettings } from "./compare.ts";
import { failoverQuantities, taintQuantities } from "./fail-overs.ts";
import { lostWorkloadQuantities } from "./lost-workloads.ts";
import { notReadyQuantities } from "./not-ready.ts";
import { outageQuantities } from "./outages.ts";
import { inferPassSchedule, type PassSchedule } from "./passes.ts";
import { pauseQuantities } from "./pauses.ts";
import { compareQuantities, type NumericQuantity, type TextQuantity } from "./quantities.ts";
import { nodeNames, rebuild } from "./rebuild.ts";
import type { Recording, TimelineRow } from "./recording.ts";
import { rolloutQuantities } from "./roll-outs.ts";
import { simulateScript } from "./script.ts";

type Reader = (
  recording: Recording,
  rows: readonly TimelineRow[],
  rules: ControllerSettings,
) => (NumericQuantity | TextQuantity)[];

const READERS: Readonly<Record<string, Reader>> = {
  failover: failoverQuantities,
  zones: (recording, rows, rules) => [
    ...failoverQuantities(recording, rows, rules),
    ...taintQuantities(recording, rows, 1000 / rules.evictionRate),
  ],
  notready: notReadyQuantities,
  etcd: outageQuantities,
  pauseact: pauseQuantities,
  roll: rolloutQuantities,
  work: lostWorkloadQuantities,
};

/**
 * Multiplies the number of seeds for some kinds of recording. After an etcd outage, leader election has
 * several possible outcomes, and the rarest occurs in only one run out of ten.
 */
const SEED_FACTORS: Readonly<Record<string, number>> = { etcd: 4 };

export const SCRIPTED_FAMILIES: readonly string[] = Object.keys(READERS);

/** Returns all checks for a recording that has injected actions other than node crashes. */
export function compareScripted(recording: Recording, rules: ControllerSettings, seeds: number): Check[] {
  const read = READERS[recording.family] as Reader;
  const rebuilt = rebuild(recording, "validation");
  const schedule = firstPassSchedule(recording, rules);
  const length = seeds * (SEED_FACTORS[recording.family] ?? 1);
  const simulated = Array.from({ length }, (_, seed) =>
    read(recording, simulateScript(recording, rebuilt, seed, schedule), rules),
  );
  return compareQuantities(read(recording, recording.timeline, rules), simulated);
}

/**
 * Infers when the first controller manager ran its periodic node health checks. It uses the nodes that became
 * Ready=Unknown before any injected action other than a node crash, and returns undefined if there were none.
 */
function firstPassSchedule(recording: Recording, { periodMs }: ControllerSettings): PassSchedule | undefined {
  const untilMs = recording.actions[0]?.ms ?? Number.POSITIVE_INFINITY;
  const timeline = recording.timeline.filter(({ ms }) => ms < untilMs);
  const schedule = inferPassSchedule({ ...recording, timeline }, periodMs, nodeNames(recording).length);
  if (schedule.seen === 0) return undefined;
  return { ...schedule, startsMs: schedule.startsMs.filter((at) => at < untilMs) };
}
