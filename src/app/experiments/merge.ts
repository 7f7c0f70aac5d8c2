/** Combines the shards of an experiment into the results that a single machine would have written. */

import { VERSION } from "../../base/version.ts";
import {
  defaultFolder,
  type ExecuteOptions,
  type Execution,
  finishExperiment,
  resultFiles,
} from "../../experiments/execution/execute.ts";
import { headDifferences } from "../../experiments/execution/head.ts";
import type { ExperimentHead, ExperimentKind } from "../../experiments/execution/kind.ts";
import {
  moveIntoSubFolder,
  shardFolders,
  unfinishedShard,
} from "../../experiments/execution/shard-folders.ts";
import { finishedHead, readFinishedRuns } from "../../experiments/execution/shards.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { makeFolder, withResultsFolder } from "../../experiments/results/results-folder.ts";
import { compareTableOrder, parseShard, type Shard } from "../../experiments/runner/runs.ts";
import { realPathOf } from "../../kube/read/files.ts";
import { migratedHead } from "../../migration/study-shard.ts";
import { ETCD_STUDY } from "./etcd.ts";
import { LAYOUTS } from "./layouts.ts";
import type { ExperimentDetails } from "./open.ts";
import { SCENARIO } from "./scenario.ts";
import { STUDY } from "./study.ts";

const KINDS: Readonly<Record<ExperimentHead["kind"], ExperimentKind<ExperimentDetails>>> = {
  Scenario: SCENARIO,
  Study: STUDY,
  EtcdStudy: ETCD_STUDY,
  Layouts: LAYOUTS,
};

interface FoundShard extends Shard {
  readonly folder: string;
}

interface FinishedShard extends FoundShard {
  /** The identity of the whole experiment: the shard's head without its `shard` field. */
  readonly head: ExperimentHead;
}

/**
 * Merges the shards and writes the combined results. Each of `folders` is a shard's folder or contains such
 * folders. Throws {@link BadInput} if a shard is missing, unfinished, duplicated or from a different experiment.
 */
export function mergeShards(
  folders: readonly string[],
  options: Pick<ExecuteOptions, "out" | "onSetAside"> = {},
): Execution<ExperimentDetails> {
  const { shards, unfinished } = findShards(folders);
  const [first] = shards;
  const errors = [
    ...unfinished.map(unfinishedError),
    ...(first ? shardErrors(shards, first, unfinished) : []),
  ];
  if (errors.length > 0) throw new BadInput(errors);
  if (first === undefined) throw new BadInput(["expected the results of at least one shard"]);
  const { head } = first;
  const kind = KINDS[head.kind];
  // Result tables have a stable format, so any version can merge them. The format of `runs.bin` is internal,
  // so only the version of Seatrial that wrote it can.
  if (kind.tables === undefined && head.seatrial !== VERSION) {
    throw new BadInput([
      `${first.folder}: expected a shard of Seatrial ${VERSION}; merge it with version ${head.seatrial}`,
    ]);
  }
  const out = options.out ?? defaultFolder(head);
  const isInOut = (shard: FinishedShard): boolean => realPathOf(shard.folder) === realPathOf(out);
  const read = (folder: string) => {
    const stored = readFinishedRuns(folder, head, kind);
    if (stored === undefined)
      throw new BadInput([`${folder}: its runs are missing or damaged; run the shard again`]);
    return stored;
  };
  const stored = new Map(shards.map((shard) => [shard.index, read(shard.folder)]));
  const setups = Array.from(stored.values(), ({ setup }) => setup);
  const experiment = { kind, head, setup: kind.tables?.merge(setups) ?? stored.get(0)?.setup };
  makeFolder(out);
  const claim = { files: resultFiles(experiment), onSetAside: options.onSetAside };
  const execution = withResultsFolder(out, claim, (folder) => {
    // The merged files would replace those of a shard in the same folder. A study's runs are read from their new place.
    for (const shard of shards.filter(isInOut))
      stored.set(shard.index, read(moveIntoSubFolder(folder, shard)));
    const runs = [...stored.values()].flatMap((one) => one.runs);
    return finishExperiment(experiment, runs.sort(compareTableOrder), folder);
  });
  if (head.seatrial === VERSION) return execution;
  const outdated = `these runs were simulated by Seatrial ${head.seatrial}; version ${VERSION} may give different results, so run the shards again to update them`;
  return { ...execution, warnings: [outdated, ...execution.warnings] };
}

function findShards(folders: readonly string[]): { shards: FinishedShard[]; unfinished: FoundShard[] } {
  const errors: string[] = [];
  const unfinished: FoundShard[] = [];
  const shards = folders.flatMap(shardFolders).flatMap((folder): FinishedShard[] => {
    const found = finishedHead(folder);
    const shard = parseShard(found?.shard ?? "");
    if (found === undefined || shard === undefined || !Object.hasOwn(KINDS, found.kind)) {
      const started = unfinishedShard(folder);
      if (started !== undefined) unfinished.push({ ...started, folder });
      else errors.push(`${folder}: expected the complete results of a shard, or folders named shard-I-of-N`);
      return [];
    }
    const { shard: _, ...head } = found;
    return [{ ...shard, folder, head: migratedHead(head) }];
  });
  if (errors.length > 0) throw new BadInput(errors);
  return { shards, unfinished };
}

function unfinishedError({ folder, index, count }: FoundShard): string {
  return `${folder}: shard ${index + 1} of ${count} has not finished; if it was stopped, submit it again or repeat its command with --resume`;
}

function shardErrors(
  shards: readonly FinishedShard[],
  first: FinishedShard,
  unfinished: readonly Shard[],
): string[] {
  const errors: string[] = [];
  for (const { folder, head, count } of shards) {
    const differences = [
      ...headDifferences(head, first.head),
      ...(count === first.count ? [] : ["the number of shards"]),
    ];
    if (differences.length === 0) continue;
    errors.push(
      `${folder}: expected a shard of the same experiment as ${first.folder} (different: ${differences.join(", ")})`,
    );
  }
  for (let index = 0; index < first.count; index++) {
    const found = shards.filter((shard) => shard.index === index).map(({ folder }) => folder);
    const name = `shard ${index + 1} of ${first.count}`;
    if (found.length === 0 && !unfinished.some((shard) => shard.index === index))
      errors.push(`${name}: expected its results, but they are missing`);
    if (found.length > 1) errors.push(`${name}: expected one results folder, got ${found.join(", ")}`);
  }
  return errors;
}
