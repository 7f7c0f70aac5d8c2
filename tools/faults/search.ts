/**
 * Finds, for each fault, a test that fails with that fault alone.
 *
 * Running the whole suite for each fault would take hours. Instead, each fault is first tried on a few cheap test files
 * that it is known to affect, which catches most. The remaining faults are switched on together for all test files, the
 * nearest first, and are separated only for a test that fails. One of them can hide another, so the number caught is a
 * lower bound.
 */
import { dirname } from "node:path";
import type { PlantedFault } from "./plant.ts";

export interface TestFile {
  readonly path: string;
  readonly seconds: number;
  /** The time of its longest test, together with that of its imports and hooks. */
  readonly stepSecondsMax: number;
  /** The ids of the faults that would change a value while this file runs. */
  readonly affectedBy: ReadonlySet<number>;
}

/** One test, or without `testId` a whole file. */
export interface Target {
  readonly file: TestFile;
  readonly testId?: string;
}

export interface Failure extends Target {
  /** The title of the test, or what else went wrong. */
  readonly reason: string;
}

/** Runs the targets in a new process, with these faults switched on. */
export type Run = (targets: readonly Target[], faults: readonly PlantedFault[]) => Promise<Failure[]>;

/** The first try of a fault has at most so many files, which together take at most so long. */
const FIRST_TRY = { files: 4, seconds: 2 };

/** Later, files share a process up to this duration, because loading the modules takes longer than most files do. */
const BATCH_SECONDS = 40;

/** One fault can fail many tests. After a catch, they are repeated a few at a time, until one still fails. */
const REPEATED_TOGETHER = 4;

/** Returns the faults that survive. */
export async function catchFaults(
  faults: readonly PlantedFault[],
  files: readonly TestFile[],
  run: Run,
  onCaught: (fault: PlantedFault, failure: Failure) => void,
): Promise<PlantedFault[]> {
  const survivors = new Set(faults);
  const catchOneOf = async (
    suspects: readonly PlantedFault[],
    targets: readonly Target[],
  ): Promise<boolean> => {
    const [first] = suspects;
    if (first === undefined) return false;
    const [failure] = await run(targets, suspects);
    if (failure === undefined) return false;
    if (suspects.length > 1) {
      const half = suspects.length >> 1;
      return (
        (await catchOneOf(suspects.slice(0, half), targets)) || catchOneOf(suspects.slice(half), targets)
      );
    }
    survivors.delete(first);
    onCaught(first, failure);
    return true;
  };
  const explain = async ({ file, ...test }: Failure, on: readonly PlantedFault[]): Promise<boolean> => {
    // A test that needs the tests before it fails by itself even without a fault.
    const isIndependent = test.testId !== undefined && (await run([{ file, ...test }], [])).length === 0;
    const targets = [isIndependent ? { file, ...test } : { file }];
    const likely = on.filter(({ id }) => file.affectedBy.has(id));
    // Constants and shared fixtures are computed once in a process, so only the first file that uses them records them.
    const others = on.filter(({ id }) => !file.affectedBy.has(id));
    return (await catchOneOf(likely, targets)) || catchOneOf(others, targets);
  };
  const catchTogether = async (group: readonly PlantedFault[], batch: readonly Target[]): Promise<void> => {
    const left = (): PlantedFault[] => group.filter((fault) => survivors.has(fault));
    const failed: Target[] = [];
    for (
      let targets = batch;
      targets.length > 0 && left().length > 0;
      targets = failed.splice(0, REPEATED_TOGETHER)
    ) {
      const [first, ...others] = await run(targets, left());
      // After a catch the test runs again, because it may catch another fault too.
      if (first !== undefined)
        failed.unshift(...((await explain(first, left())) ? [first, ...others] : others));
    }
  };

  const cheapestFirst = files.toSorted((a, b) => a.seconds - b.seconds);
  for (const fault of faults) await catchOneOf([fault], firstTry(fault, cheapestFirst));
  const groups = withoutOverlaps([...survivors]);
  const byDistance = Map.groupBy(cheapestFirst, (file) =>
    Math.min(...groups.flat().map((fault) => distanceOf(fault, file))),
  );
  for (const [, tier] of [...byDistance].sort(([a], [b]) => a - b))
    for (const group of groups) for (const batch of batchesOf(tier)) await catchTogether(group, batch);
  return [...survivors];
}

/** 0 for an affected test file of the source's folder, 1 for any other affected file, and 2 for the rest. */
function distanceOf({ id, path }: PlantedFault, file: TestFile): number {
  if (!file.affectedBy.has(id)) return 2;
  return file.path.startsWith(dirname(path).replace(/^src/, "test")) ? 0 : 1;
}

function firstTry(fault: PlantedFault, cheapestFirst: readonly TestFile[]): Target[] {
  const affected = cheapestFirst
    .filter(({ affectedBy }) => affectedBy.has(fault.id))
    .sort((a, b) => distanceOf(fault, a) - distanceOf(fault, b));
  const chosen: Target[] = [];
  for (const file of affected)
    if (chosen.length < FIRST_TRY.files && secondsOf(chosen) + file.seconds <= FIRST_TRY.seconds)
      chosen.push({ file });
  return chosen;
}

/** A fault that is on hides every fault inside its expression, so these go to different groups. */
function withoutOverlaps(faults: readonly PlantedFault[]): PlantedFault[][] {
  const groups: PlantedFault[][] = [];
  for (const fault of faults) {
    const overlaps = ({ path, start, end }: PlantedFault): boolean =>
      path === fault.path && start < fault.end && fault.start < end;
    const group = groups.find((others) => !others.some(overlaps));
    if (group === undefined) groups.push([fault]);
    else group.push(fault);
  }
  return groups;
}

function batchesOf(files: readonly TestFile[]): Target[][] {
  const batches: Target[][] = [];
  for (const file of files) {
    const last = batches.at(-1);
    if (last === undefined || secondsOf(last) >= BATCH_SECONDS) batches.push([{ file }]);
    else last.push({ file });
  }
  return batches;
}

function secondsOf(targets: readonly Target[]): number {
  return targets.reduce((sum, { file }) => sum + file.seconds, 0);
}
