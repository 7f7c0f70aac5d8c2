/**
 * The shortest schedule of failures that breaks a promise: random schedules of one failure, then of two, and so on; the first
 * that breaks it is cut down as long as it still does. Nothing here knows how a schedule is judged.
 */

import { formatDuration, MINUTE, type Micros, SECOND } from "../../base/units/time.js";
import type { RandomStream } from "../../engine/random.js";
import { RandomStreams } from "../../engine/random.js";

/** As a scenario has it. */
export interface ScheduledFailure {
  readonly kind: "power" | "isolate" | "crash" | "cut";
  readonly scope: Readonly<Record<string, string | readonly string[]>>;
  readonly at: string;
  /** Absent: for good. */
  readonly for?: string;
}

/** What can fail, by name. */
export interface Places {
  readonly nodes: readonly { readonly name: string; readonly rack: string; readonly centre: string }[];
  readonly racks: readonly { readonly name: string; readonly centre: string }[];
  readonly centres: readonly string[];
  readonly etcdMembers: readonly string[];
  readonly apiServers: readonly string[];
}

export interface WorstOptions {
  readonly seed: string;
  /** When failures may begin. */
  readonly fromUs: Micros;
  readonly toUs: Micros;
  /** Schedules of each length, and the longest length. */
  readonly tries: number;
  readonly most: number;
  /** Schedules that are judged side by side. */
  readonly batch: number;
}

export interface Worst {
  readonly failures: readonly ScheduledFailure[];
  /** Schedules judged. */
  readonly tried: number;
}

const LENGTHS: readonly (Micros | undefined)[] = [MINUTE, 5 * MINUTE, undefined];

/** `breaks` judges several schedules; the answers are in their order. Undefined: nothing was found. */
export async function findWorst(
  places: Places,
  options: WorstOptions,
  breaks: (schedules: readonly (readonly ScheduledFailure[])[]) => Promise<readonly boolean[]>,
): Promise<{ readonly worst: Worst | undefined; readonly tried: number }> {
  let tried = 0;
  const judge = async (schedules: readonly (readonly ScheduledFailure[])[]): Promise<number> => {
    tried += schedules.length;
    return (await breaks(schedules)).indexOf(true);
  };
  const draws = new RandomStreams(options.seed).stream("worst");
  for (let size = 1; size <= options.most; size++) {
    for (let begun = 0; begun < options.tries; begun += options.batch) {
      const count = Math.min(options.batch, options.tries - begun);
      const schedules = Array.from({ length: count }, () =>
        Array.from({ length: size }, () => randomFailure(places, options, draws)),
      );
      const found = schedules[await judge(schedules)];
      if (found === undefined) continue;
      const failures = await cutDown(found, places, judge);
      return { worst: { failures, tried }, tried };
    }
  }
  return { worst: undefined, tried };
}

/** Takes the first smaller schedule that still breaks the promise, until there is none. */
async function cutDown(
  found: readonly ScheduledFailure[],
  places: Places,
  judge: (schedules: readonly (readonly ScheduledFailure[])[]) => Promise<number>,
): Promise<readonly ScheduledFailure[]> {
  let best = found;
  for (;;) {
    const smaller = [
      ...best.map((_, gone) => best.filter((__, index) => index !== gone)).filter(({ length }) => length > 0),
      ...best.flatMap((failure, index) =>
        milder(failure, places).map((other) => best.map((one, nth) => (nth === index ? other : one))),
      ),
    ];
    const next = smaller.length === 0 ? undefined : smaller[await judge(smaller)];
    if (next === undefined) return best;
    best = next;
  }
}

/** The same failure of something smaller, or for a shorter time. */
function milder(failure: ScheduledFailure, { nodes, racks }: Places): ScheduledFailure[] {
  const { scope, kind, at } = failure;
  const ofRack = typeof scope.rack === "string" ? nodes.find(({ rack }) => rack === scope.rack) : undefined;
  const ofCentre =
    typeof scope.centre === "string" ? racks.find(({ centre }) => centre === scope.centre) : undefined;
  const inside = ofRack !== undefined ? { node: ofRack.name } : ofCentre && { rack: ofCentre.name };
  const shorter = LENGTHS.slice(0, -1)
    .map((us) => formatDuration(us ?? 0))
    .filter((length) => failure.for === undefined || lengthOf(length) < lengthOf(failure.for));
  return [
    ...(inside === undefined ? [] : [{ ...failure, scope: inside }]),
    ...shorter.map((length) => ({ kind, scope, at, for: length })),
  ];
}

function lengthOf(written: string): number {
  return LENGTHS.findIndex((us) => us !== undefined && formatDuration(us) === written);
}

function randomFailure(
  places: Places,
  { fromUs, toUs }: WorstOptions,
  draws: RandomStream,
): ScheduledFailure {
  const pick = <T>(things: readonly T[]): T => things[draws.below(things.length)] as T;
  const { nodes, racks, centres, etcdMembers, apiServers } = places;
  const two = centres.length > 1;
  const first = pick(centres);
  const kinds: readonly Pick<ScheduledFailure, "kind" | "scope">[] = [
    ...(nodes.length > 0 ? [{ kind: "power" as const, scope: { node: pick(nodes).name } }] : []),
    ...(racks.length > 0 ? [{ kind: "power" as const, scope: { rack: pick(racks).name } }] : []),
    { kind: "power", scope: { centre: first } },
    ...(two ? [{ kind: "isolate" as const, scope: { centre: first } }] : []),
    ...(two
      ? [{ kind: "cut" as const, scope: { between: [first, pick(centres.filter((one) => one !== first))] } }]
      : []),
    { kind: "crash", scope: { etcdMember: pick(etcdMembers) } },
    { kind: "crash", scope: { apiServer: pick(apiServers) } },
  ];
  const length = pick(LENGTHS);
  const seconds =
    Math.floor(fromUs / SECOND) + draws.below(Math.max(1, Math.floor((toUs - fromUs) / SECOND)));
  const at = formatDuration(seconds * SECOND);
  return { ...pick(kinds), at, ...(length === undefined ? {} : { for: formatDuration(length) }) };
}
