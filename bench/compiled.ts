/**
 * Compiles and runs the C++ programs that the benchmarks use as baselines. This needs g++. Each program reads
 * its input from a file of 64-bit integers.
 */
import { execFileSync, fork } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { packageFile } from "../src/base/package-files.ts";

export interface Compiled {
  /** Runs the program on the given integers and returns the line that it prints. */
  run(words: Iterable<number>): Promise<string>;
  remove(): void;
}

/** Compiles a C++ source file in bench/. Returns undefined if g++ is missing or the compilation fails. */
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
      writeFileSync(file, encodeInt64([...words]));
      starter.send([program, file]);
      return new Promise((resolve) => starter.once("message", (output) => resolve(String(output))));
    },
    remove: () => {
      starter.disconnect();
      remove();
    },
  };
}

/**
 * Encodes 64-bit integers as pairs of 32-bit halves. A BigInt per value would leave garbage that slows the
 * next measurement.
 */
function encodeInt64(words: readonly number[]): Int32Array {
  const halves = new Int32Array(2 * words.length);
  words.forEach((word, i) => {
    halves[2 * i] = word;
    halves[2 * i + 1] = Math.floor(word / 2 ** 32);
  });
  return halves;
}
