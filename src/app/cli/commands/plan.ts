/** `seatrial plan`: the fewest nodes of a pool that keep the scenario's objectives. */

import { type Command, InvalidArgumentError, Option } from "commander";
import { estimateAllPools } from "../../../analysis/capacity/multi-pool.js";
import { type CapacityPlan, planCapacity, planJson } from "../../../analysis/capacity/plan-capacity.js";
import {
  type PlanExecution,
  type PlanOptions,
  PlanStopped,
} from "../../../analysis/capacity/plan-options.js";
import { SURVIVALS, type Survival } from "../../../analysis/capacity/survivals.js";
import { jointLine, multiPoolText } from "../../../report/terminal/plan.js";
import { evaluationLine, searchHeading, singlePoolLines } from "../../../report/terminal/single-pool-plan.js";
import { storedValue } from "../../../scenario/spellings.js";
import { EXIT } from "../exit.js";
import { reportFailures } from "../failed-runs.js";
import { interruptible } from "../interrupt.js";
import { addStudyOptions, poolOf, type StudyOptions, wholeNumber } from "../options.js";
import type { Run } from "../program.js";
import { progressLine } from "../progress.js";
import type { Terminal } from "../terminal.js";

const EXAMPLES = `
Every count is judged by the scenario's objectives over all its replications. Bisection needs "more is never worse";
a few further counts are tried to see whether that holds. Results of each count are written below the folder.

Examples:
  seatrial plan scenario.yaml                                         as its spec.plan says
  seatrial plan scenario.yaml --pool production/web --min 4 --max 20
  seatrial plan scenario.yaml --policy BestFit --json
  seatrial plan scenario.yaml --survive anyCentre                     all pools at once: placed, then proven by simulation
  seatrial plan scenario.yaml --survive anyCentre --growth 4% --fit shop/web --no-simulate`;

interface Flags extends Omit<PlanOptions & StudyOptions, "policy"> {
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
    .action((file: string, flags: Flags) => run((terminal) => plan(file, flags, terminal)));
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

async function plan(file: string, flags: Flags, terminal: Terminal): Promise<number> {
  const { policy, ...rest } = flags;
  const options = policy === undefined ? rest : { ...rest, policy: [policy] };
  const isSilent = flags.quiet === true || flags.json === true;
  return interruptible(async ({ signal, exitCode }) => {
    try {
      const found = await planCapacity(file, options, {
        ...poolOf(flags),
        signal,
        onFailedRuns: (failed) => reportFailures(failed, terminal),
        onWriteError: (line) => terminal.err(line),
        ...(flags.quiet === true ? {} : { onSimulating: (label) => progressLine(terminal, label) }),
        ...(isSilent ? {} : searchOutput(terminal)),
      });
      if (flags.json === true) terminal.out(planJson(found));
      else if (!isSilent) terminal.out(`${await planText(found)}\nWritten to ${found.folder}`);
      return found.isFeasible ? EXIT.fine : EXIT.missed;
    } catch (error) {
      if (!(error instanceof PlanStopped)) throw error;
      terminal.err(error.message);
      return exitCode() ?? EXIT.internal;
    }
  });
}

function searchOutput(terminal: Terminal): Partial<PlanExecution> {
  return {
    onWarning: (line) => terminal.err(line),
    onSearch: (range, study) => terminal.out(searchHeading(range, study)),
    onEvaluated: (evaluation) => terminal.out(evaluationLine(evaluation)),
  };
}

async function planText(found: CapacityPlan): Promise<string> {
  if (found.kind === "multiPool") return multiPoolText(found.report, found.terms);
  const estimate = await estimateAllPools(found.scenario);
  const allPools = estimate === undefined ? [] : [jointLine(estimate.survive, estimate.plan, estimate.terms)];
  return ["", ...singlePoolLines(found), ...allPools].join("\n");
}
