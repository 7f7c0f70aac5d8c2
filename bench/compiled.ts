/** Baselines in C++: compiled where g++ is present, given their input as a file of 64-bit integers. */
import { execFileSync, fork } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { packageFile } from "../src/base/package-files.js";

export interface Compiled {
  /** What the program prints, in one line. */
  run(words: Iterable<number>): Promise<string>;
  remove(): void;
}

/** The program of this source in bench/; undefined without g++. */
export function compiled(source: string): Compiled | undefined {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-bench-"));
  const program = join(folder, "program");
  const file = join(folder, "input");
  const remove = (): void => rmSync(folder, { recursive: true });
  try {
    const path = fileURLToPath(packageFile(`bench/${source}`));
    execFileSync("g++", ["-O2", "-fno-tree-vectorize", "-o", program, path], { stdio: "ignore" });
  } catch {
    remove();
    return undefined;
  }
  const starter = fork(fileURLToPath(packageFile("bench/starter.mjs")), { execArgv: [] });
  starter.on("exit", (code) => {
    if (code !== 0) throw new Error(`${source} has failed`);
  });
  return {
    run: (words) => {
      writeFileSync(file, wholeNumbers([...words]));
      starter.send([program, file]);
      return new Promise((resolve) => starter.once("message", (said) => resolve(String(said))));
    },
    remove: () => {
      starter.disconnect();
      remove();
    },
  };
}

/** 64-bit integers, written in halves: a BigInt for each would leave work for the collector to the next measurement. */
function wholeNumbers(words: readonly number[]): Int32Array {
  const halves = new Int32Array(2 * words.length);
  words.forEach((word, i) => {
    halves[2 * i] = word;
    halves[2 * i + 1] = Math.floor(word / 2 ** 32);
  });
  return halves;
}
