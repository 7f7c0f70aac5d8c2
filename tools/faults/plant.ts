/** Writes faults into a source file, each behind a switch, so that one build serves all of them. */
import type { Fault } from "./faults.ts";

/** The id of a fault is the argument with which the code asks `plantedFault` (switches.ts) whether it is on. */
export interface PlantedFault extends Fault {
  readonly id: number;
}

/** Calls, assignments and the like. An expression that has none of them can safely be evaluated twice. */
const SIDE_EFFECT =
  /(?<!Math\.\w*)[\w>\])]\(|\?\.\(|\+\+|--|[^=!<>]=[^=>]|(<<|>>)=|\b(await|yield|new|delete)\b/;

export function withSwitches(source: string, faults: readonly PlantedFault[]): string {
  const outermostFirst = faults.toSorted((a, b) => a.start - b.start || b.end - a.end);
  return rewrite(source, 0, source.length, outermostFirst);
}

function rewrite(source: string, start: number, end: number, faults: readonly PlantedFault[]): string {
  const [first, ...others] = faults;
  if (first === undefined) return source.slice(start, end);
  const inside = others.filter((fault) => fault.start < first.end);
  const after = others.filter((fault) => fault.start >= first.end);
  const correct = rewrite(source, first.start, first.end, inside);
  const guarded = `(globalThis.plantedFault?.(${switchArguments(first)}) ? (${first.faulty}) : (${correct}))`;
  return source.slice(start, first.start) + guarded + rewrite(source, first.end, end, after);
}

/** The second argument says whether the fault would change the expression's value. */
function switchArguments({ id, original, faulty }: PlantedFault): string {
  return SIDE_EFFECT.test(original) ? `${id}` : `${id}, () => !Object.is(${original}, ${faulty})`;
}
