/**
 * Finds, for each fault, a test file that fails with that fault alone.
 *
 * Running the whole suite for each fault would take a day. Instead, each fault is first tried on a few cheap test files
 * that it is known to affect, which catches most. The remaining faults are switched on together for all test files, and
 * are separated only for a file that fails. One of them can hide another, so the number caught is a lower bound.
 */
import { basename, dirname } from "node:path";
import type { PlantedFault } from "./plant.js";

export interface TestFile {
  readonly path: string;
  readonly seconds: number;
  /** The ids of the faults that would change a value while this file runs. */
  readonly affectedBy: ReadonlySet<number>;
}

export interface Failure {
  readonly file: TestFile;
  /** The title of the failed test, or what else went wrong. */
  readonly reason: string;
}

/** Runs the files with the faults switched on, until one fails. */
export type Run = (
  files: readonly TestFile[],
  faults: readonly PlantedFault[],
) => Promise<{ passed: readonly TestFile[]; failure?: Failure }>;

const FIRST_TRIES = 2;

/** Files share a process up to this duration, because loading the modules takes longer than most files do. */
const BATCH_SECONDS = 30;

export async function catchFaults(
  faults: readonly PlantedFault[],
  files: readonly TestFile[],
  run: Run,
  onCaught: (fault: PlantedFault, failure: Failure) => void,
): Promise<PlantedFault[]> {
  const survivors = new Set(faults);
  const catchOneOf = async (suspects: readonly PlantedFault[], file: TestFile): Promise<boolean> => {
    const [first] = suspects;
    if (first === undefined) return false;
    const { failure } = await run([file], suspects);
    if (failure === undefined) return false;
    if (suspects.length > 1) {
      const half = suspects.length >> 1;
      return (await catchOneOf(suspects.slice(0, half), file)) || catchOneOf(suspects.slice(half), file);
    }
    survivors.delete(first);
    onCaught(first, failure);
    return true;
  };

  for (const fault of faults)
    for (const file of mostPromising(fault, files)) if (await catchOneOf([fault], file)) break;

  const waiting = new Set(files.toSorted((a, b) => a.seconds - b.seconds));
  while (waiting.size > 0 && survivors.size > 0) {
    const { passed, failure } = await run(nextBatch(waiting), [...survivors]);
    for (const file of passed) waiting.delete(file);
    if (failure === undefined) continue;
    const { file } = failure;
    const likely = [...survivors].filter(({ id }) => file.affectedBy.has(id));
    // Constants and shared fixtures are computed once in a process, so only the first file that uses them records them.
    const others = [...survivors].filter(({ id }) => !file.affectedBy.has(id));
    // After a catch the file runs again, because it may catch another fault too.
    if (!(await catchOneOf(likely, file)) && !(await catchOneOf(others, file))) waiting.delete(file);
  }
  return [...survivors];
}

/** Prefers the test file with the source's name, then those of its folder, and then the cheapest. */
function mostPromising({ id, path }: PlantedFault, files: readonly TestFile[]): TestFile[] {
  const folder = dirname(path).replace(/^src/, "test");
  const distance = (file: TestFile): number => {
    if (!file.path.startsWith(folder)) return 2;
    return basename(file.path, ".test.ts") === basename(path, ".ts") ? 0 : 1;
  };
  return files
    .filter(({ affectedBy }) => affectedBy.has(id))
    .sort((a, b) => distance(a) - distance(b) || a.seconds - b.seconds)
    .slice(0, FIRST_TRIES);
}

function nextBatch(waiting: Iterable<TestFile>): TestFile[] {
  const batch: TestFile[] = [];
  let seconds = 0;
  for (const file of waiting) {
    batch.push(file);
    seconds += file.seconds;
    if (seconds >= BATCH_SECONDS) break;
  }
  return batch;
}
