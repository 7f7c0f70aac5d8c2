/** Recordings that are read as figures of their rows, family by family. */
import type { Check, Rules } from "./compare.js";
import { failOverFigures, taintFigures } from "./fail-overs.js";
import { type Course, compareFigures, type Figure } from "./figures.js";
import { lostWorkloadFigures } from "./lost-workloads.js";
import { notReadyFigures } from "./not-ready.js";
import { outageFigures } from "./outages.js";
import { type PassRhythm, passRhythm } from "./passes.js";
import { pauseFigures } from "./pauses.js";
import { nodeNames, rebuild } from "./rebuild.js";
import type { Recording, TimelineRow } from "./recording.js";
import { rollOutFigures } from "./roll-outs.js";
import { playScript } from "./script.js";

type Reader = (recording: Recording, rows: readonly TimelineRow[], rules: Rules) => (Figure | Course)[];

const READERS: Readonly<Record<string, Reader>> = {
  failover: failOverFigures,
  zones: (recording, rows, rules) => [
    ...failOverFigures(recording, rows, rules),
    ...taintFigures(recording, rows, 1000 / rules.evictionRate),
  ],
  notready: notReadyFigures,
  etcd: outageFigures,
  pauseact: pauseFigures,
  roll: rollOutFigures,
  work: lostWorkloadFigures,
};

/** Who leads after an outage, and when, has several outcomes, the rarest in one of ten: so many times the seeds. */
const OUTCOMES: Readonly<Record<string, number>> = { etcd: 4 };

export const SCRIPTED_FAMILIES: readonly string[] = Object.keys(READERS);

/** All checks of a recording in which more was done than nodes crashed. */
export function compareScripted(recording: Recording, rules: Rules, seeds: number): Check[] {
  const read = READERS[recording.family] as Reader;
  const rebuilt = rebuild(recording, "validation");
  const rhythm = firstRhythm(recording, rules);
  const length = seeds * (OUTCOMES[recording.family] ?? 1);
  const simulated = Array.from({ length }, (_, seed) =>
    read(recording, playScript(recording, rebuilt, seed, rhythm), rules),
  );
  return compareFigures(read(recording, recording.timeline, rules), simulated);
}

/** The passes of the first leader, where they can be read: from nodes that turned Unknown before anything else was done. */
function firstRhythm(recording: Recording, { periodMs }: Rules): PassRhythm | undefined {
  const untilMs = recording.acts[0]?.ms ?? Number.POSITIVE_INFINITY;
  const timeline = recording.timeline.filter(({ ms }) => ms < untilMs);
  const rhythm = passRhythm({ ...recording, timeline }, periodMs, nodeNames(recording).length);
  if (rhythm.seen === 0) return undefined;
  return { ...rhythm, startsMs: rhythm.startsMs.filter((at) => at < untilMs) };
}
