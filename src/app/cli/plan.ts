/** `seatrial plan`: the fewest nodes of a pool that keep the scenario's objectives. */

import { join } from "node:path";
import { type Command, InvalidArgumentError, Option } from "commander";
import type { Undecided } from "../../analysis/capacity/certainty.js";
import { bindingOfRuns } from "../../analysis/capacity/pending.js";
import { SURVIVALS, type Survival } from "../../analysis/capacity/survivals.js";
import { BadInput, stopOnErrors } from "../../analysis/input/bad-input.js";
import { kindOfFile } from "../../analysis/input/file-kind.js";
import { userFiles, writeFiles } from "../../analysis/input/files.js";
import {
  checkPool,
  compileStudy,
  type OpenedScenario,
  openScenario,
  repeatCommand,
  resultsFolder,
} from "../../analysis/input/open-scenario.js";
import { studyInputs } from "../../analysis/input/provenance.js";
import { writeResult } from "../../analysis/results/csv.js";
import { makeFolder, writeKept } from "../../analysis/results/results-folder.js";
import {
  type CapacityResult,
  type Evaluation,
  findCapacity,
  type Judgement,
} from "../../analysis/runner/capacity.js";
import { keepingWorkers } from "../../analysis/runner/idle-workers.js";
import type { BindingConstraint } from "../../analysis/snapshot/binding.js";
import { counted } from "../../base/text-table.js";
import { VERSION } from "../../base/version.js";
import { Problems } from "../../kube/read/problems.js";
import type { PlanRange } from "../../scenario/compile/compile.js";
import { storedValue } from "../../scenario/spellings.js";
import { EXIT } from "./exit.js";
import { type Interruptible, interruptible } from "./interrupt.js";
import { nameOf } from "./names.js";
import { addStudyOptions, poolOf, type StudyOptions, wholeNumber } from "./options.js";
import { type EstateOptions, isAboutEstate, jointAnswer, planEstate } from "./plan-estate.js";
import { runUntilDecided } from "./plan-runs.js";
import { snapshotPlan } from "./plan-snapshot.js";
import type { Run } from "./program.js";
import { progressLine } from "./progress.js";
import { reportFailures } from "./run-study.js";
import { isScenario } from "./scenario-snapshot.js";
import type { Terminal } from "./terminal.js";

const EXAMPLES = `
Every count is judged by the scenario's objectives over all its replications. Bisection needs "more is never worse";
a few further counts are tried to see whether that holds. Results of each count are written below the folder.

Examples:
  seatrial plan scenario.yaml                                         as its spec.plan says
  seatrial plan scenario.yaml --pool production/web --min 4 --max 20
  seatrial plan scenario.yaml --policy BestFit --json
  seatrial plan scenario.yaml --survive anyCentre                     all pools at once: placed, then proven by simulation
  seatrial plan scenario.yaml --survive anyCentre --growth 4% --fit shop/web --no-simulate`;

interface PlanOptions extends Omit<EstateOptions, "policy"> {
  readonly policy?: string;
}

export function addPlanCommand(program: Command, run: Run): void {
  const command = program
    .command("plan")
    .summary("find the fewest nodes that meet the objectives")
    .description("Finds the smallest node count of a pool with which every objective of the scenario is met.")
    .argument("<file>", "scenario file with objectives, or a cluster's snapshot (kubectl get -o yaml)")
    .option("--pool <centre/pool>", "whose nodes are counted (default: spec.plan.pool)")
    .addOption(wholeNumber("--min <n>", "fewest nodes to consider (default: spec.plan.min)", 0))
    .addOption(wholeNumber("--max <n>", "most nodes to consider (default: spec.plan.max)", 0))
    .addOption(
      new Option("--survive <loss...>", "everything keeps running with any one of these lost")
        .choices(SURVIVALS)
        .argParser(survivals),
    )
    .option("--drained <n>", "... while so many nodes are drained for maintenance", wholeNumberOf)
    .option("--growth <share>", "how many months the nodes last at such a growth a month, e.g. 4%", shareOf)
    .option("--fit <workload...>", "how many more pods of a workload fit, now and with each loss")
    .option("--sizes", "the fewest nodes of each pool name alone, alike in all centres")
    .option("--replica <workload...>", "what one more replica of a workload costs")
    .option(
      "--without-rules <workload...>",
      "what it would cost without a workload's hard rules about other pods",
    )
    .option(
      "--until <share>",
      "add replications while an interval holds the promised bound and half of it is more than this share, e.g. 5%",
      shareOf,
    )
    .option("--no-simulate", "several pools: by placement alone, without the proof by simulation")
    .addOption(new Option("--policy <policy>", "as for run; default: the scenario's first"))
    .option("--out <dir>", "folder of the results (default: results/NAME-plan)");
  addStudyOptions(command)
    .addHelpText("after", EXAMPLES)
    .action((file: string, options: PlanOptions) =>
      run((terminal) => keepingWorkers(() => plan(file, options, terminal))),
    );
}

function survivals(text: string, before: readonly Survival[] = []): readonly Survival[] {
  const survival = storedValue(text, SURVIVALS);
  if (survival === undefined) throw new InvalidArgumentError(`Allowed choices are ${SURVIVALS.join(", ")}.`);
  return [...before, survival];
}

function wholeNumberOf(text: string): number {
  if (/^[0-9]{1,6}$/.test(text)) return Number(text);
  throw new InvalidArgumentError("Expected a whole number.");
}

/** `4%` or `0.04` */
function shareOf(text: string): number {
  const found = /^([0-9]+(?:\.[0-9]+)?)(%?)$/.exec(text);
  const share = found === null ? 0 : Number(found[1]) / (found[2] === "%" ? 100 : 1);
  if (share > 0 && share <= 10) return share;
  throw new InvalidArgumentError('Expected a share above 0, such as "4%".');
}

/** What the runs of one count say besides whether the objectives are met. */
interface RunJudgement extends Judgement {
  /** Where there were more than the scenario has. */
  readonly replications?: number;
  /** Objectives whose interval holds the bound. */
  readonly undecided?: readonly Undecided[];
  /** What keeps most of the pending pods from a node. */
  readonly binding?: BindingConstraint;
}

type Counted = Evaluation & RunJudgement;

/** A cell of an evaluation failed, or Ctrl-C came: the search cannot go on. */
class SearchStopped extends Error {
  override readonly name = "SearchStopped";
  readonly code: number;

  constructor(code: number) {
    super(`stopped with code ${code}`);
    this.code = code;
  }
}

async function plan(written: string, options: PlanOptions, terminal: Terminal): Promise<number> {
  const { policy, ...rest } = options;
  const file = scenarioOf(written, options, terminal);
  const opened = await openScenario(
    file,
    policy === undefined ? rest : { ...rest, policy: [policy] },
    "first",
  );
  if (isAboutEstate(rest, opened.parsed.scenario)) {
    return planEstate(opened, rest, terminal);
  }
  const base = await compileStudy(opened);
  const range = rangeOf(options, base.plan, opened);
  if (base.objectives.length === 0) {
    throw new BadInput([`${file}: expected spec.objectives: plan looks for the fewest nodes that meet them`]);
  }
  // The smallest pool has the fewest names: what refers to a node that is not there shows now.
  await compileStudy(opened, [{ pool: range.pool, count: range.min }]);
  const folder = resultsFolder(options, base.study.model.name, "-plan");
  makeFolder(folder);
  const quiet = options.quiet === true || options.json === true;
  if (!quiet) {
    for (const line of base.warnings) terminal.err(line);
    const { replications, policies } = base.study;
    terminal.out(
      `${base.study.model.name}: fewest nodes of ${range.pool}, ${range.min} to ${range.max}, policy ${policies[0]?.name}, ${counted(replications, "replication")}`,
    );
  }
  return interruptible(async (interrupt) => {
    try {
      const found = await findCapacity({
        min: range.min,
        max: range.max,
        evaluate: (count) =>
          evaluate({ opened, range, folder, interrupt, terminal, until: options.until }, count),
        onEvaluated: (evaluation) => {
          if (!quiet) terminal.out(evaluationLine(evaluation));
        },
      });
      const joint = quiet ? undefined : await jointAnswer(opened, base);
      return finish(found, { opened, range, folder, quiet, joint }, terminal);
    } catch (error) {
      if (!(error instanceof SearchStopped)) throw error;
      terminal.err(`Stopped; the counts judged so far are in ${folder}.`);
      return error.code;
    }
  });
}

/** The scenario's file, or that of the one made of a snapshot, beside the results. */
function scenarioOf(file: string, options: PlanOptions, terminal: Terminal): string {
  const from = userFiles();
  if (file === "-" || from.list(file) !== undefined || from.readFile(file) === undefined) return file;
  if (isScenario(file, from) || kindOfFile(file, from) !== "manifests") return file;
  const folder = resultsFolder(options, nameOf(file.replace(/\.\w+$/, "")), "-plan");
  makeFolder(folder);
  return snapshotPlan(file, from, join(folder, "snapshot"), terminal);
}

function rangeOf(
  options: PlanOptions,
  written: PlanRange | undefined,
  opened: OpenedScenario<StudyOptions>,
): PlanRange {
  const pool = options.pool ?? written?.pool;
  const min = options.min ?? written?.min ?? 1;
  const max = options.max ?? written?.max;
  if (pool === undefined || max === undefined) {
    const missing = pool === undefined ? "--pool centre/pool" : "--max";
    throw new BadInput([`${missing}: expected it, since ${opened.file} has no spec.plan that says so`]);
  }
  const problems = new Problems();
  checkPool(opened.parsed, pool, "--pool", problems);
  stopOnErrors(problems);
  if (min > max) throw new BadInput([`--min: expected at most the maximum of ${max}, got ${min}`]);
  return { pool, min, max };
}

interface Search {
  readonly opened: OpenedScenario<StudyOptions>;
  readonly range: PlanRange;
  readonly folder: string;
  readonly interrupt: Interruptible;
  readonly terminal: Terminal;
  /** How narrow an undecided interval has to become; undefined: as it is. */
  readonly until: number | undefined;
}

async function evaluate(
  { opened, range, folder, interrupt, terminal, until }: Search,
  count: number,
): Promise<RunJudgement> {
  const nodes = { pool: range.pool, count };
  const { study, objectives } = await compileStudy(opened, [nodes]);
  const { quiet } = opened.options;
  const { result, verdicts, undecided } = await runUntilDecided(study, objectives, until, {
    ...poolOf(opened.options),
    signal: interrupt.signal,
    repeatCommand: (cell) => repeatCommand(opened, cell, [nodes]),
    ...(quiet === true ? {} : { onProgress: progressLine(terminal, `${count} nodes`) }),
  });
  terminal.status("");
  const interrupted = interrupt.exitCode();
  if (interrupted !== undefined) throw new SearchStopped(interrupted);
  reportFailures(result.failed, terminal);
  const own = join(folder, `nodes-${count}`);
  const { replications } = result.study;
  const isMore = replications > study.replications;
  const asked = isMore ? { ...opened, options: { ...opened.options, replications } } : opened;
  const inputs = studyInputs(asked, study, { nodes: [nodes] });
  const { complaints } = writeKept(own, () => writeResult(own, result, { version: VERSION, inputs }));
  for (const line of complaints) terminal.err(line);
  if (result.failed.length > 0) throw new SearchStopped(EXIT.internal);
  const missed = verdicts.filter(({ met }) => !met);
  const told = missed.length > 0 ? missed : verdicts;
  const [binding] = missed.length > 0 ? bindingOfRuns(result.replications) : [];
  return {
    met: missed.length === 0,
    detail: told.map(({ detail }) => detail).join("; "),
    ...(undecided.length === 0 ? {} : { undecided }),
    ...(isMore ? { replications } : {}),
    ...(binding === undefined ? {} : { binding }),
  };
}

interface Found {
  readonly opened: OpenedScenario<StudyOptions>;
  readonly range: PlanRange;
  readonly folder: string;
  readonly quiet: boolean;
  /** The answer for all pools at once, where the scenario asks for it by what fails. */
  readonly joint: string | undefined;
}

function finish(
  found: CapacityResult<RunJudgement>,
  { opened, range, folder, quiet, joint }: Found,
  terminal: Terminal,
): number {
  const { scenario } = opened.parsed;
  const head = { seatrial: VERSION, name: scenario.metadata.name, ...range };
  const policy = opened.policies[0]?.name;
  const document = `${JSON.stringify({ ...head, policy, ...found }, undefined, 2)}\n`;
  writeFiles(folder, [{ path: "plan.json", text: document }]);
  if (opened.options.json === true) terminal.out(document.trimEnd());
  else if (!quiet)
    terminal.out(
      [
        "",
        ...conclusion(found, opened, range),
        ...(joint === undefined ? [] : [joint]),
        `Written to ${folder}`,
      ].join("\n"),
    );
  return found.count === null ? EXIT.missed : EXIT.fine;
}

function conclusion(
  { count, enough, tooFew, nonMonotone, evaluations }: CapacityResult<RunJudgement>,
  opened: OpenedScenario<StudyOptions>,
  { pool, min, max }: PlanRange,
): string[] {
  if (count === null) {
    const most = evaluations.at(-1);
    return [
      `No count from ${min} to ${max} nodes of ${pool} meets every objective.`,
      ...(most === undefined ? [] : bindingLines(most)),
    ];
  }
  const repeat = ({ count: nodes, replications }: Counted): string =>
    `    ${replayCommand(opened, { pool, count: nodes }, replications)}`;
  return [
    `${counted(count, "node")} of ${pool} ${count === 1 ? "is" : "are"} enough${tooFew === null ? ` (the fewest considered)` : `, ${count - 1} ${count === 2 ? "is" : "are"} not`}.`,
    ...(enough === null ? [] : [`  ${count}: ${enough.detail}`, repeat(enough)]),
    ...(tooFew === null ? [] : [`  ${count - 1}: ${tooFew.detail}`, ...bindingLines(tooFew), repeat(tooFew)]),
    ...[enough, tooFew].flatMap((one) => (one === null ? [] : undecidedLines(one))),
    ...nonMonotone.map(
      ({ kept, broken }) =>
        `  But more is not always better here: ${kept} nodes meet the objectives, ${broken} do not.`,
    ),
  ];
}

function bindingLines({ count, binding }: Counted): string[] {
  if (binding === undefined) return [];
  const { text, moreNodesHelp } = binding;
  return [
    `  What binds with ${counted(count, "node")}: ${text}.`,
    ...(moreNodesHelp ? [] : ["  More nodes of this pool change nothing about it."]),
  ];
}

/** A proof that another seed may turn round is none. */
function undecidedLines({ count, undecided = [] }: Counted): string[] {
  return undecided.map(({ metric, of, bound, low, high, replications }) => {
    const interval = `${Number(low.toPrecision(3))} to ${Number(high.toPrecision(3))}`;
    return `  Undecided for ${counted(count, "node")}: the 95 % interval of ${metric} of ${of}, ${interval}, holds the promised ${bound}; about ${replications} replications would decide it (--replications ${replications}, or --until 5% to take them as needed).`;
  });
}

/** All replications of one count: the proof, to be run again. */
function replayCommand(
  opened: OpenedScenario<StudyOptions>,
  nodes: { pool: string; count: number },
  more: number | undefined,
): string {
  const seed = opened.options.seed ?? String(opened.parsed.scenario.spec.seed ?? "1");
  const policy = opened.policies[0]?.name ?? "default";
  const single = repeatCommand(opened, { policy, replication: 0, seed }, [nodes]);
  const replications = more ?? opened.options.replications;
  const all = replications === undefined ? "" : ` --replications ${replications}`;
  return single.replace(" --replication 0", all).replace(/ --workers 0$/, "");
}

function evaluationLine({ count, met, detail }: Evaluation): string {
  return `  ${String(count).padStart(6)} nodes  ${met ? "met   " : "MISSED"}  ${detail}`;
}
