/** `seatrial worst`: the shortest schedule of failures that breaks an objective of a scenario. */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import type { Command } from "commander";
import { BadInput } from "../../analysis/input/bad-input.js";
import { compileOpened, compileStudy, openScenario } from "../../analysis/input/open-scenario.js";
import { keepingWorkers } from "../../analysis/runner/idle-workers.js";
import { evaluateObjectives, isUntried } from "../../analysis/runner/objectives.js";
import { runJobs, workerFile } from "../../analysis/runner/pool.js";
import type { StudyFigures, StudyJob } from "../../analysis/runner/run-study-cell.js";
import { findWorst, type Places, type ScheduledFailure } from "../../analysis/search/failure-schedules.js";
import { summarise } from "../../analysis/statistics/summary.js";
import { present } from "../../base/assert.js";
import type { StudyModel } from "../../cluster/model.js";
import { Problems } from "../../kube/read/problems.js";
import { failuresOf } from "../../scenario/schema/failures.js";
import { EXIT } from "./exit.js";
import { addStudyOptions, poolOf, type StudyOptions, wholeNumber } from "./options.js";
import type { Run } from "./program.js";
import type { Terminal } from "./terminal.js";

interface WorstOptions extends StudyOptions {
  readonly tries: number;
  readonly maxFailures: number;
  readonly out?: string;
}

const EXAMPLES = `
Examples:
  seatrial worst scenario.yaml                      one to three failures, forty schedules each
  seatrial worst scenario.yaml --tries 200 --max-failures 4
The schedule that is found is a study: seatrial run results/worst.yaml --variant 0`;

/** Schedules judged side by side; the same whatever the number of workers, so that the same one is found. */
const BATCH = 8;
/** Figures of the whole cluster, in place of those that only a workload has. */
const PRIMARY_FOR: Readonly<Record<string, string>> = { rto: "availability", fullCapacity: "podsPendingMax" };

export function addWorstCommand(program: Command, run: Run): void {
  const command = program
    .command("worst")
    .summary("find the shortest schedule of failures that breaks an objective")
    .description(
      "Tries random schedules of one failure, then of two, and so on, in place of the scenario's own; cuts the first that breaks an objective down to what is needed, and writes it as a file that can be run.",
    )
    .argument("<file>", "scenario file, a folder with one, or the name of a shipped one");
  addStudyOptions(command)
    .addOption(wholeNumber("--tries <n>", "schedules of each length", 1).default(40))
    .addOption(wholeNumber("--max-failures <n>", "the longest schedule", 1).default(3))
    .option("--out <file>", "where the schedule goes", "results/worst.yaml")
    .addHelpText("after", EXAMPLES)
    .action((file: string, options: WorstOptions) =>
      run((terminal) => keepingWorkers(() => searchWorst(file, options, terminal))),
    );
}

async function searchWorst(file: string, options: WorstOptions, terminal: Terminal): Promise<number> {
  const opened = await openScenario(file, options, "first");
  const { study, objectives } = await compileStudy(opened);
  if (objectives.length === 0)
    throw new BadInput([`${file}: expected objectives, one of which is to be broken`]);
  const { scenario } = opened.parsed;
  const withFailures = (failures: readonly ScheduledFailure[]): StudyModel => {
    const spec = { ...scenario.spec, failures: failuresOf(failures) };
    const parsed = { ...opened.parsed, scenario: { ...scenario, spec } };
    const problems = new Problems();
    const compiled = compileOpened({ ...opened, parsed }, [], problems);
    if (compiled === undefined) throw new BadInput(problems.list().map(({ message }) => message));
    return compiled.study;
  };
  const neverTried = new Set(objectives);
  const missedBy = async (
    schedules: readonly (readonly ScheduledFailure[])[],
  ): Promise<(string | undefined)[]> => {
    const studies = schedules.map(withFailures);
    const jobs = studies.map((): StudyJob => ({ cell: { policyIndex: 0, replication: 0 } }));
    const missed: (string | undefined)[] = jobs.map(() => undefined);
    const errors: string[] = [];
    await runJobs<StudyModel, StudyJob, StudyFigures>(
      {
        common: (index) => present(studies[index], "a job has its study"),
        jobs,
        order: [...jobs.keys()],
        task: options.workers === 0 ? "" : workerFile("run-study-cell.js").href,
        load: () => import("../../analysis/runner/run-study-cell.js"),
        onOutcome: (index, outcome) => {
          if (outcome.status === "failed") errors.push(outcome.error);
          if (outcome.status !== "done") return;
          const policy = study.policies[0]?.name ?? "";
          const run = { policy, replication: 0, metrics: outcome.result.metrics };
          const { rows } = summarise([policy], [run]);
          const atStake = objectives.filter((objective) => !isUntried(objective, rows));
          for (const objective of atStake) neverTried.delete(objective);
          const verdicts = evaluateObjectives(atStake, [policy], rows);
          missed[index] = verdicts.find(({ met, judged }) => !met && judged !== false)?.detail;
        },
      },
      poolOf(options),
    );
    if (errors[0] !== undefined) throw new Error(errors[0]);
    return missed;
  };
  const [calm] = await missedBy([[]]);
  if (calm !== undefined) {
    terminal.out(`No failure is needed: ${calm}.`);
    return EXIT.missed;
  }
  const { warmUpUs, horizonUs, seed } = study.model;
  const { worst, tried } = await findWorst(
    placesOf(study.model),
    {
      seed,
      fromUs: warmUpUs + (horizonUs - warmUpUs) / 10,
      toUs: warmUpUs + (horizonUs - warmUpUs) / 2,
      tries: options.tries,
      most: options.maxFailures,
      batch: BATCH,
    },
    async (schedules) => {
      if (options.quiet !== true) terminal.status(`worst: schedules of ${schedules[0]?.length} failures`);
      return (await missedBy(schedules)).map((detail) => detail !== undefined);
    },
  );
  terminal.status("");
  if (worst === undefined) {
    for (const { metric, of } of neverTried)
      terminal.err(`warning: ${metric} of ${of}: not judged, no run has such a figure`);
    terminal.out(`None of ${tried} schedules of up to ${options.maxFailures} failures breaks an objective.`);
    return EXIT.fine;
  }
  const [detail = ""] = await missedBy([worst.failures]);
  const out = options.out ?? "results/worst.yaml";
  mkdirSync(dirname(out), { recursive: true });
  writeFileSync(
    out,
    fileOf(worst.failures, opened.parsed.file, out, objectives[0]?.metric ?? "availability"),
  );
  const lines = worst.failures.map((failure) => `  ${JSON.stringify(failure)}`);
  terminal.out(
    [
      `${worst.failures.length} failure${worst.failures.length === 1 ? " breaks" : "s together break"} an objective (${tried} schedules tried):`,
      ...lines,
      `${detail}.`,
      "",
      `To see it: npx seatrial run ${out} --variant 0 --replications 1`,
    ].join("\n"),
  );
  return EXIT.missed;
}

function placesOf({ topology, controlPlane }: StudyModel["model"]): Places {
  const { centres, racks, nodes } = topology;
  const centreOf = (id: number): string => centres[id]?.name ?? "";
  return {
    nodes: nodes.map(({ name, rack, centre }) => ({
      name,
      rack: racks[rack]?.name ?? "",
      centre: centreOf(centre),
    })),
    racks: racks.map(({ name, centre }) => ({ name, centre: centreOf(centre) })),
    centres: centres.map(({ name }) => name),
    etcdMembers: controlPlane.etcd.members.map(({ name }) => name),
    apiServers: controlPlane.apiServers.instances.map(({ name }) => name),
  };
}

/** A study of one variant: the scenario with these failures in place of its own. */
function fileOf(
  failures: readonly ScheduledFailure[],
  scenario: string,
  out: string,
  metric: string,
): string {
  const base = relative(dirname(resolve(out)), resolve(scenario)).replaceAll("\\", "/");
  return `# Question: the shortest schedule of failures that was found to break an objective. What happens?
apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: worst }
spec:
  base: ${JSON.stringify(base)}
  vary:
    spec.failures:
      - ${JSON.stringify(failures)}
  primary: { metric: ${PRIMARY_FOR[metric] ?? metric} }
`;
}
