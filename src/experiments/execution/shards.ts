/**
 * Reads and writes the results folder of a finished shard. The folder holds manifest.json and `runs.bin`,
 * which has the same record format as the journal. The first record holds the setup that `merge` needs to
 * write the results, and each further record is one run. A shard of a Study holds result tables instead of
 * `runs.bin`.
 */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { reducedModel } from "../../kube/read/reduce/reduce-model.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { writeTables } from "../results/csv.ts";
import type { ResultsFolder } from "../results/results-folder.ts";
import { type RunRecord, recordOf, runOf } from "../runner/journal.ts";
import { RUNS_FILE } from "../runner/journal-folder.ts";
import { encodeRecord, readRecords } from "../runner/records.ts";
import type { EndedRun } from "../runner/runs.ts";
import { parseErrorText } from "../runner/worker-messages.ts";
import type { ExperimentHead, ExperimentKind, RunError } from "./kind.ts";

interface FirstRecord<Setup> {
  readonly setup: Setup;
  readonly runCount: number;
}

export function writeShard<Result>(
  folder: ResultsFolder,
  head: ExperimentHead,
  setup: unknown,
  runs: readonly EndedRun<Result>[],
  failed: readonly RunError[],
): string[] {
  function* records(): Iterable<Uint8Array> {
    yield encodeRecord({
      setup: reducedModel(setup, KNOWN_PRODUCTS),
      runCount: runs.length,
    } satisfies FirstRecord<unknown>);
    for (const run of runs) yield encodeRecord(recordOf(run));
  }
  const manifest = (files: readonly string[]): object => ({
    ...head,
    complete: failed.length === 0,
    files,
    failed: failed.map(({ variant, policy, replication, error }) => ({
      variant,
      policy,
      replication,
      error: parseErrorText(error).summary,
    })),
  });
  return writeTables(folder, [], manifest, [{ file: RUNS_FILE, chunks: records() }]);
}

/**
 * Reads the experiment's identity (its head) from manifest.json. Returns undefined unless the folder holds a
 * finished shard or a finished study.
 */
export function finishedHead(folder: string): ExperimentHead | undefined {
  const file = join(folder, "manifest.json");
  if (!existsSync(file)) return undefined;
  try {
    const manifest = JSON.parse(readFileSync(file, "utf8")) as ExperimentHead & Record<string, unknown>;
    const { complete: _, files: _files, failed: _failed, notWritten, ...head } = manifest;
    return notWritten === undefined && (head.kind === "Study" || head.shard !== undefined) ? head : undefined;
  } catch {
    // The file is truncated, or it is not a manifest of Seatrial.
    return undefined;
  }
}

/** Reads the folder for which {@link finishedHead} returned `head`. Returns undefined if its runs are missing or damaged. */
export function readFinishedRuns<Details, Setup, Result>(
  folder: string,
  head: ExperimentHead,
  kind: ExperimentKind<Details, Setup, Result>,
): { readonly setup: Setup; readonly runs: EndedRun<Result>[] } | undefined {
  if (kind.tables !== undefined) {
    return existsSync(join(folder, "cells.csv")) ? kind.tables.read(folder, head) : undefined;
  }
  const path = join(folder, RUNS_FILE);
  const [first, ...records] = existsSync(path) ? readRecords(path) : [];
  if (first === undefined) return undefined;
  const { setup, runCount } = first.value as FirstRecord<Setup>;
  const runs = records.map(({ value }) => runOf(value as RunRecord<Result>));
  return runs.length === runCount ? { setup: kind.storedSetup?.read(setup) ?? setup, runs } : undefined;
}
