/** The options that several commands share, with their parsers. */

import { availableParallelism } from "node:os";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { MetricRef } from "../../base/metrics/ranking.ts";
import { ENCODING_EXPECTED, encodingNamed } from "../../base/units/encoding-names.ts";
import {
  DURATION_EXPECTED,
  DURATION_LIMIT,
  isTooLong,
  type Micros,
  parseDuration,
} from "../../base/units/time.ts";
import type { ExperimentInputOptions, ScenarioOptions } from "../../experiments/input/options.ts";
import type { PoolOptions } from "../../experiments/runner/pool.ts";
import { parseShard, type Shard } from "../../experiments/runner/runs.ts";
import {
  KUBERNETES_VERSION_EXPECTED,
  KUBERNETES_VERSIONS,
  parseKubernetesVersion,
} from "../../kube/api/version.ts";
import type { NodePoolCount } from "../../scenario/compile/topology.ts";

/** The same limit as that of `replications` in a file. */
export const REPLICATIONS_MAX = 100_000;

export interface WorkerOptions {
  readonly workers: number;
  readonly heap?: number;
  /** Set unless the user has asked for workers. */
  readonly savesWorkers?: boolean | undefined;
}

export interface OutputOptions {
  readonly out?: string;
  readonly json?: boolean;
  readonly quiet?: boolean;
  /** Prints every table instead of the summary alone. */
  readonly details?: boolean;
  readonly open?: boolean;
  readonly failOnRisk?: boolean;
}

/** The options that the commands for simulating a scenario share. */
export interface StudyOptions extends ScenarioOptions, WorkerOptions, OutputOptions {}

/** The options that `run`, `compare` and `etcd` share. */
export interface ExecutionOptions extends WorkerOptions, OutputOptions {
  readonly resume?: boolean;
  readonly shard?: Shard;
}

/** The options of `run` and `compare`. */
export interface RunOptions extends ExperimentInputOptions, ExecutionOptions {}

/** Adds the options that the commands for simulating a scenario share, such as `--seed` and `--horizon`. */
export function addStudyOptions(command: Command): Command {
  command
    .option("--seed <text>", "random seed, in place of the scenario's")
    .addOption(
      wholeNumber(
        "--replications <n>",
        "runs of each policy, in place of the scenario's",
        1,
        REPLICATIONS_MAX,
      ),
    )
    .option("--horizon <duration>", "length of each run including the warm-up, e.g. 20m", positiveDuration)
    .option("--warm-up <duration>", "initial period that the results exclude, e.g. 2m", duration)
    .addOption(kubernetesVersionOption("the scenario's"))
    .option("--traces <dir>", "folder that holds the scenario's trace files");
  return addWorkerOptions(command)
    .option("--check", "check every invariant of the model after every event (slow)")
    .option("--reference-scan", "run every plugin on every node for each pod (slow, same results)")
    .option("--json", "print the results as JSON instead of a table")
    .option("--quiet", "print only errors");
}

export function clusterOption(): Option {
  return new Option("--cluster <name>", "for a scenario with several clusters: the one to look at");
}

export function kubernetesVersionOption(replaced: string): Option {
  const description = `scheduling rules of ${KUBERNETES_VERSIONS.join(", ")}, in place of ${replaced}`;
  return new Option("--kubernetes-version <v>", description).argParser((text: string) => {
    const version = parseKubernetesVersion(text);
    if (version === undefined) throw new InvalidArgumentError(`Expected ${KUBERNETES_VERSION_EXPECTED}.`);
    return version;
  });
}

/** Adds the options of every command that uses worker threads. */
export function addWorkerOptions(command: Command): Command {
  return command
    .addOption(
      wholeNumber("--workers <n>", "worker threads; 0 runs everything in the main thread", 0).default(
        availableParallelism(),
        "up to one for each core",
      ),
    )
    .addOption(wholeNumber("--heap <MiB>", "heap limit of each worker thread", 16))
    .hook("preAction", () => {
      // Only workers have a heap limit, so --heap asks for them just as --workers does.
      const isDefault = command.getOptionValueSource("workers") === "default";
      command.setOptionValue("savesWorkers", isDefault && command.getOptionValue("heap") === undefined);
    });
}

/** Converts `--workers` and `--heap` to the options of the worker thread pool. */
export function poolOf({ workers, heap, savesWorkers }: WorkerOptions): PoolOptions {
  return { workers, savesWorkers, ...(heap === undefined ? {} : { workerHeapMiB: heap }) };
}

/** The option of every command that writes a report. `openReport` acts on it. */
export function openOption(): Option {
  return new Option("--open", "open the report in your browser");
}

/** Adds `--out`, `--open`, `--resume` and `--shard`, which `run`, `compare` and `etcd` share. */
export function addExecutionOptions(command: Command): Command {
  return command
    .option("--out <dir>", "folder for the results (default: results/NAME)")
    .addOption(openOption().conflicts("shard"))
    .option("--resume", "keep the runs that finished before the same command was stopped or killed")
    .option("--shard <i/n>", "run only the i-th of n shards; seatrial merge combines them", shard);
}

export const DETAILS_HELP =
  "print the first screen uncut, with every failure, cause, stage and assumption; a comparison adds its table of all metrics. Means and intervals are in summary.csv and --json, stage times in failures.csv, and the timeline in timeseries.csv";

/** Adds the options of `run` and `compare`. */
export function addRunOptions(command: Command): Command {
  return addExecutionOptions(addStudyOptions(command))
    .option("--details", DETAILS_HELP)
    .option(
      "--primary <metric[:of]>",
      "the metric to answer with and rank by, e.g. makespan or jobWaitMean:namespace/team-a",
      metricRef,
    )
    .option(
      "--each-failure",
      "in place of the file's failures, lose each node, rack, centre, site and link, and isolate each centre; --replications counts the runs of each",
    )
    .addOption(failOnRiskOption())
    .addOption(noChallengeOption())
    .option(
      "--published-rates",
      "with --each-failure: use the published failure rates where the file has none",
    )
    .option("--nodes <centre/pool=n>", "override the node count of a pool (repeatable)", nodePoolCounts)
    .addOption(wholeNumber("--replication <n>", "run only this replication, counted from 0", 0))
    .hook("preAction", (self) => {
      const { replication, replications, eachFailure, failure, failOnRisk } = self.opts<RunOptions>();
      if (failOnRisk === true && replication !== undefined)
        self.error("error: option '--fail-on-risk' needs all replications");
      // With the standard failures, the number of runs decides which run has this number.
      if (replication !== undefined && replications !== undefined && (eachFailure ?? failure) === undefined)
        self.error("error: option '--replication <n>' cannot be used with option '--replications <n>'");
    })
    .addOption(
      wholeNumber("--events [n]", "write events.csv, the timeline of one replication", 0).preset("0"),
    );
}

/** Collects the values of a repeatable option in order. */
export function collect(value: string, before: readonly string[] = []): readonly string[] {
  return [...before, value];
}

export function wholeNumber(
  flags: string,
  description: string,
  min: number,
  max = Number.MAX_SAFE_INTEGER,
): Option {
  return new Option(flags, description).argParser((text: string) => {
    const value = Number(text);
    if (value > max) throw new InvalidArgumentError(`Expected at most ${max}.`);
    if (/^[0-9]+$/.test(text) && Number.isSafeInteger(value) && value >= min) return value;
    throw new InvalidArgumentError(`Expected a whole number of at least ${min}.`);
  });
}

export function positiveDuration(text: string): Micros {
  const span = duration(text);
  if (span === 0) throw new InvalidArgumentError("Expected a duration above 0.");
  return span;
}

export function parseFraction(text: string): number {
  const found = /^([0-9]+(?:\.[0-9]+)?)(%?)$/.exec(text);
  const fraction = found === null ? 0 : Number(found[1]) / (found[2] === "%" ? 100 : 1);
  if (fraction > 0 && fraction <= 10) return fraction;
  throw new InvalidArgumentError('Expected a percentage above 0, such as "4%".');
}

function metricRef(text: string): MetricRef {
  const [, metric, of = "cluster"] = /^([^:]+)(?::([^*]+))?$/.exec(text) ?? [];
  if (metric === undefined) throw new InvalidArgumentError("Expected METRIC or METRIC:SUBJECT, without *.");
  return { metric, of };
}

function shard(text: string): Shard {
  const parsed = parseShard(text);
  if (parsed === undefined)
    throw new InvalidArgumentError("Expected a shard and the number of shards, such as 2/8.");
  return parsed;
}

function duration(text: string): Micros {
  if (isTooLong(text)) throw new InvalidArgumentError(`Expected ${DURATION_LIMIT}.`);
  const span = parseDuration(text);
  if (span === undefined || span < 0) throw new InvalidArgumentError(`Expected ${DURATION_EXPECTED}.`);
  return span;
}

function nodePoolCounts(text: string, before: readonly NodePoolCount[] = []): readonly NodePoolCount[] {
  const count = nodePoolCount(text);
  if (before.some(({ pool }) => pool === count.pool)) {
    throw new InvalidArgumentError(`Expected each pool once, ${count.pool} is given twice.`);
  }
  return [...before, count];
}

function nodePoolCount(text: string): NodePoolCount {
  const found = /^([^/=]+\/[^/=]+)=([0-9]{1,6})$/.exec(text);
  if (found === null) throw new InvalidArgumentError('Expected "centre/pool=count".');
  return { pool: found[1] ?? "", count: Number(found[2]) };
}

/** `tables` are the command's options that name a table. Without any, its arguments do. */
export function addEncodingOption(command: Command, ...tables: string[]): Command {
  return command
    .option(
      "--encoding <name>",
      "the encoding of a CSV table without a byte order mark, if it is not UTF-8, such as gbk or windows-1252",
      (label: string) => {
        if (encodingNamed(label) === undefined) throw new InvalidArgumentError(ENCODING_EXPECTED);
        return label;
      },
    )
    .hook("preAction", () => {
      const isGiven = (name: string): boolean => command.getOptionValue(name) !== undefined;
      if (isGiven("encoding") && tables.length > 0 && !tables.some(isGiven))
        command.error(`--encoding: expected ${tables.map((name) => `--${name}`).join(" or ")} too`);
    });
}

export function strictOption(): Option {
  return new Option(
    "--strict",
    "fail instead of warning if the manifests have an object or field that is invalid or not simulated",
  );
}

export function noChallengeOption(): Option {
  return new Option(
    "--no-challenge",
    "try only the listed failures, and no other placements of the pods; it is faster, but gives no PASS",
  ).conflicts("failOnRisk");
}

export function failOnRiskOption(): Option {
  return new Option(
    "--fail-on-risk",
    "exit with 1 if an objective is met, but missed on a placement that the cluster can get; search for those even after a FAIL",
  );
}
