/**
 * Compares layouts, which are scenarios that arrange a cluster differently across centres and sites. Each
 * failure of each layout is simulated separately, as one variant of the experiment. Each layout has one more
 * variant, which measures the latency of an etcd write without any failure.
 */

import { basename } from "node:path";
import type { ChallengeRecord } from "../../assessment/challenge/challenge.ts";
import { reportedFindings } from "../../assessment/challenge/reported-risks.ts";
import { needsAssessment } from "../../assessment/challenge/scope.ts";
import { possibleWitnesses } from "../../assessment/challenge/witness-names.ts";
import { choose, chooseFrom } from "../../assessment/choice/choose.ts";
import {
  assessLayout,
  contendingLayouts,
  inOwnRuns,
} from "../../assessment/choice/layouts/assess-layouts.ts";
import {
  type DescribedLayout,
  type EvaluatedLayout,
  evaluateLayout,
  type LayoutRuns,
  layoutVariantName,
} from "../../assessment/choice/layouts/evaluate-layout.ts";
import { judgeLayoutComparison } from "../../assessment/choice/layouts/judge-comparison.ts";
import type { LayoutsView } from "../../assessment/choice/layouts/layouts-view.ts";
import { withWorstLosses } from "../../assessment/choice/layouts/worst-losses.ts";
import { missingChallenge, type Reason } from "../../assessment/judgement/reasons.ts";
import { SHARD_SETUP } from "../../assessment/released-reasons.ts";
import { present } from "../../base/assert.ts";
import { placeholderSentences } from "../../base/assumption.ts";
import { commandLine } from "../../base/command-line.ts";
import { type DisplayNames, displayNamesIn } from "../../base/display-names.ts";
import { NORMAL_OPERATION } from "../../base/failures/occurrence-names.ts";
import type { Problem } from "../../base/problem.ts";
import { type Former, withCurrentNames, withFormerNames } from "../../base/translation.ts";
import { VERSION } from "../../base/version.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import type { Model, ScenarioModel } from "../../cluster/model/model.ts";
import type { Experiment, ExperimentKind, FollowUpOptions } from "../../experiments/execution/kind.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import type { Version } from "../../experiments/input/derived-scenario.ts";
import { userFiles } from "../../experiments/input/files.ts";
import {
  type OpenedScenario,
  openScenario,
  repeatOptions,
  replayCommand,
} from "../../experiments/input/open-scenario.ts";
import type { ExperimentInputOptions } from "../../experiments/input/options.ts";
import { inputsOfScenario, policyFiles } from "../../experiments/input/provenance.ts";
import { OBJECTIVES_FILE } from "../../experiments/results/objective-table.ts";
import { policyFileIfThrownIn } from "../../experiments/runner/experiment.ts";
import { objectiveContext } from "../../experiments/runner/objective-context.ts";
import type { RunPlan } from "../../experiments/runner/runner.ts";
import { planRuns, type RunOutcome, resultsOf } from "../../experiments/runner/runs.ts";
import type { SimulationOutputs } from "../../experiments/runner/task.ts";
import { distinctProblems, formatProblem } from "../../kube/read/problems.ts";
import { compileWithFailures } from "../../outages/compile-failures.ts";
import { trialFactsOf } from "../../outages/trial-facts.ts";
import { generatedNames } from "../../report/data/generated-names.ts";
import { layoutsReport } from "../../report/data/layouts.ts";
import type { LayoutsDetails } from "../../report/experiment-details.ts";
import { sketchOf } from "../../report/layout-sketch.ts";
import { REPORT_FILE } from "../../report/report-file-name.ts";
import { withLabel } from "../../report/summary/omissions.ts";
import { withUnmodelled } from "../../report/summary/unmodelled.ts";
import { layoutsAnswer } from "../../report/summary/variants.ts";
import { hasSeveralClusters } from "../../scenario/schema/clusters.ts";
import { LAYOUT_TABLES, writeLayoutResults } from "./layout-tables.ts";
import { PENDING, PendingParts } from "./pending.ts";
import { reportFile } from "./report-page.ts";
import { witnessFiles } from "./witness-files.ts";

interface Layout extends DescribedLayout {
  readonly policyFile: string | undefined;
  /** Runs it alone. The shards of earlier versions lack it. */
  readonly command?: string;
  /** The sentence about its unchanged placeholders, if it has any. */
  readonly placeholders?: string | undefined;
  /** Only pages show these. */
  readonly generatedNames?: DisplayNames;
}

interface LayoutVariant {
  readonly layout: number;
  /** Absent for the variant that measures the write latency. */
  readonly failure?: { readonly name: string; readonly index: number; readonly hasRandomTimes?: true };
}

interface Setup {
  readonly layouts: readonly Layout[];
  readonly variants: readonly LayoutVariant[];
  /** By the name of the layout. It is absent if no placement can change the answer, or with `omission`. */
  readonly assessed?: readonly (readonly [string, ChallengeRecord])[];
  readonly omission?: Reason<"unchallenged">;
}

type Kind = "clusterSummary" | "commitLatency";
type LayoutRun = SimulationOutputs[Kind];
type LayoutsExperiment = Experiment<LayoutsDetails, Setup, LayoutRun>;
type Assessor = (runner: FollowUpOptions) => Promise<ChallengeRecord | undefined>;

export const LAYOUTS: ExperimentKind<LayoutsDetails, Setup, LayoutRun> = {
  storedSetup: {
    write: (setup) => withFormerNames(setup, SHARD_SETUP),
    read: (stored: Former<Setup, typeof SHARD_SETUP>) => withCurrentNames(stored, SHARD_SETUP),
  },
  evaluate(setup, outcomes, { inputs, displayNames }) {
    const evaluateWith = layoutsEvaluator(setup, outcomes, inputs);
    const stored = new Map(setup.assessed);
    const { assessed, isComplete } = chooseFrom<string, ChallengeRecord>(
      (some) => (setup.assessed ? evaluateWith(some).contenders : []),
      (name) => stored.get(name),
    );
    const { all, verdicts } = evaluateWith(assessed);
    const view = withWorstLosses(all);
    const complete = outcomes.every(({ status }) => status === "done");
    const { ranking, judgement, omission, evidence, unmodelled, isAdvisory } = judgeLayoutComparison({
      layouts: setup.layouts,
      view,
      challenges: assessed,
      omission: setup.omission ?? (isComplete ? undefined : missingChallenge({ cause: "stopped" })),
      hasRunError: outcomes.some(({ status }) => status === "failed"),
    });
    // A layout can have placeholders of its own, and those of the recommended one matter most.
    const best = setup.layouts.filter(({ header }) => header.name === ranking.ranked[0]?.name);
    const caveats = [...best, ...setup.layouts].flatMap(({ placeholders }) => placeholders ?? []).slice(0, 1);
    const answer = {
      ...withLabel(withUnmodelled(layoutsAnswer(view, judgement, caveats), unmodelled), omission),
      ...(evidence && { placements: reportedFindings(evidence.findings) }),
    };
    const names = setup.layouts.flatMap((layout) => Object.entries(layout.generatedNames ?? {}));
    const commands = setup.layouts.flatMap(({ header, command }) =>
      command ? [[header.name, command]] : [],
    );
    const details: LayoutsDetails = {
      kind: "Layouts",
      answer,
      view,
      commands: Object.fromEntries(commands),
      isAdvisory,
      generatedNames: Object.fromEntries(names),
    };
    return {
      details,
      verdicts,
      warnings: [],
      write: (folder, isStopped) =>
        writeLayoutResults(folder, { ...all, displayNames }, complete && !isStopped, verdicts, [
          reportFile(layoutsReport(details, verdicts), displayNames),
          ...witnessFiles(evidence?.findings, evidence?.bases ?? {}, folder),
        ]),
    };
  },
  files: ({ layouts }) => [
    ...LAYOUT_TABLES,
    REPORT_FILE,
    ...(layouts.some(({ objectives, isAdvisory }) => objectives.length > 0 && !isAdvisory)
      ? [OBJECTIVES_FILE]
      : []),
  ],
  describeFailure(setup, { variant, replication, error }) {
    const { layout } = present(setup.variants[variant], "a run belongs to a variant");
    const source = policyFileIfThrownIn(setup.layouts[layout]?.policyFile, error);
    return { variant: variantName(setup, variant), replication, error, ...source };
  },
};

export async function openLayoutsExperiment(
  files: readonly string[],
  options: ExperimentInputOptions,
): Promise<LayoutsExperiment> {
  const opened: OpenedScenario[] = [];
  const from = userFiles();
  for (const file of files) opened.push(await openScenario(file, options, "first", from));
  const scenarios: ScenarioModel[] = [];
  const layouts: Layout[] = [];
  const warnings: Problem[] = [];
  const assessors = new Map<string, Assessor>();
  const versions: Version[] = [];
  const isComparedWithClusters = opened.some(({ parsed }) => hasSeveralClusters(parsed.scenario));
  for (const layout of opened) {
    const {
      compiled,
      objectives,
      warnings: own,
    } = await compileWithFailures({ ...layout, isComparedWithClusters }, options.nodes);
    warnings.push(...own);
    // Each failure gets its own runs here, so their number need not be a multiple of anything.
    const scenario = {
      ...compiled,
      model: { ...compiled.model, failures: failuresOfLayout(layout.file, compiled.model) },
      replications: compiled.wantedReplications ?? compiled.replications,
    };
    const { name, seed, kubernetesVersion, warmUpUs, horizonUs } = scenario.model;
    const policies = scenario.policies.slice(0, 1).map((policy) => policy.name);
    scenarios.push(scenario);
    const version = { compiled: scenario, objectives };
    versions.push(version);
    assessors.set(name, (runner) => assessLayout({ ...layout, isComparedWithClusters }, version, runner));
    layouts.push({
      header: {
        name,
        seed,
        kubernetesVersion,
        warmUpUs,
        horizonUs,
        replications: scenario.replications,
        policies,
      },
      question: layout.question,
      sketch: { ...sketchOf(scenario.model), currency: layout.parsed.scenario.spec.topology?.currency },
      facts: trialFactsOf(scenario),
      objectives,
      ...(options.objectives !== true && { isAdvisory: true }),
      context: { ...objectiveContext(scenario.model), separateFailures: [] },
      policyFile: scenario.policies[0]?.file,
      command: commandOf(layout, scenario, options),
      ...(combinesFailures(scenario.model) && { combinesFailures: true }),
      unmodelled: scenario.unmodelled ?? [],
      placeholders: placeholderSentences(scenario.assumptions)[0],
      generatedNames: generatedNames(scenario.model),
    });
  }
  checkNames(scenarios);
  const variants = scenarios.flatMap(({ model }, layout): LayoutVariant[] => [
    { layout },
    ...model.failures.map(({ name, occurrence }, index) => ({
      layout,
      failure: { name, index, ...(occurrence.kind !== "at" && { hasRandomTimes: true as const }) },
    })),
  ]);
  const inputs = opened.map((layout, index) =>
    inputsOfScenario(layout, present(scenarios[index], "every layout is compiled"), options),
  );
  const identity = { name: "layouts", layouts: layouts.map(({ header }) => header) };
  const experiment: LayoutsExperiment = {
    kind: LAYOUTS,
    head: {
      seatrial: VERSION,
      kind: "Layouts",
      ...identity,
      ...displayNamesIn(...scenarios.map(({ model }) => model)),
      inputs: {
        command: commandLine([
          "compare",
          ...opened.map(({ parsed }) => basename(parsed.file)),
          ...(options.eachFailure === true ? ["--each-failure"] : []),
          ...(options.publishedRates === true ? ["--published-rates"] : []),
          ...(options.challenge === false ? ["--no-challenge"] : []),
        ]),
        // Each path is relative to its layout's folder, so two layouts can have the same path. The layout's
        // name is appended to tell them apart.
        files: inputs.flatMap(({ files: read }, index) =>
          read.map(({ file, sha256 }) => ({ file: `${file} of ${layouts[index]?.header.name}`, sha256 })),
        ),
        overrides: { ...inputs[0]?.overrides, ...(options.objectives === true && { objectives: true }) },
      },
    },
    setup: { layouts, variants },
    plan: layoutsPlan(scenarios, variants),
    source: {
      command: "compare",
      entryFiles: opened.map(({ parsed }) => parsed.file),
      files: [...opened.flatMap(({ read }) => [...read]), ...scenarios.flatMap(policyFiles)],
      isRendered: (from.renderings?.byKey.size ?? 0) > 0,
    },
    warnings: distinctProblems(warnings).map(formatProblem),
    problems: distinctProblems(warnings),
  };
  if (options.challenge === false)
    return { ...experiment, setup: { layouts, variants, omission: missingChallenge({ cause: "declined" }) } };
  if (!versions.some((one) => needsAssessment(one, options.eachFailure))) return experiment;
  return {
    ...experiment,
    setup: { layouts, variants, assessed: [] },
    followsUpInShard: "first",
    possibleFilesIn: (folder) =>
      possibleWitnesses(
        folder,
        scenarios.map(({ model }) => model),
      ),
    async followUp(outcomes, runner, shard) {
      new PendingParts([PENDING.placements], runner).announceFirst(
        () => LAYOUTS.evaluate(experiment.setup, outcomes, experiment.head).details.answer.verdict,
      );
      // A shard has too few runs to rank the layouts.
      const evaluateWith = shard
        ? undefined
        : layoutsEvaluator(experiment.setup, outcomes, experiment.head.inputs);
      const assessed = await choose<string, ChallengeRecord>(
        (some) => evaluateWith?.(some).contenders ?? [...assessors.keys()],
        (name) => present(assessors.get(name), "every layout can be assessed")(runner),
        runner,
      );
      return { layouts, variants, assessed: [...assessed] };
    },
  };
}

/** `--replications` is left out, because `run` divides that number among the failures. */
function commandOf(
  layout: OpenedScenario,
  { model, policies }: ScenarioModel,
  { nodes }: ExperimentInputOptions,
): string {
  const repeat = repeatOptions(layout);
  const options = { ...repeat.options, replications: undefined, challenge: undefined };
  const run = { policy: present(policies[0], "a layout has a policy").name, seed: model.seed };
  return replayCommand({ ...repeat, options, policies: repeat.policies.slice(0, 1) }, run, nodes);
}

function combinesFailures({ failures }: Model): boolean {
  return failures.length > 1 && failures.some(({ separateRuns }) => !separateRuns);
}

function checkNames(scenarios: readonly ScenarioModel[]): void {
  const names = scenarios.map(({ model }) => model.name);
  const duplicate = names.find((name, index) => names.indexOf(name) !== index);
  if (duplicate !== undefined) {
    throw new BadInput([`expected a unique metadata.name for each scenario, got ${duplicate} twice`]);
  }
}

/** An objective without `under` is tested only by the failures that the file lists. */
function failuresOfLayout(file: string, { failures }: Model): FailureModel[] {
  if (failures.length === 0)
    throw new BadInput([
      `${file}: expected failures in spec.failures, because layouts are compared under each failure`,
    ]);
  if (failures.some(({ name }) => name === NORMAL_OPERATION))
    throw new BadInput([
      `${file}: expected failures in spec.failures or --each-failure, because an objective without under applies only to those`,
    ]);
  return failures.filter(({ isEmptyTurn }) => !isEmptyTurn);
}

function layoutsPlan(
  scenarios: readonly ScenarioModel[],
  variants: readonly LayoutVariant[],
): RunPlan<Kind, LayoutRun> {
  const lookUp = (variant: number) => {
    const { layout, failure } = present(variants[variant], "a run belongs to a variant");
    return { scenario: present(scenarios[layout], "a variant belongs to a layout"), failure };
  };
  return {
    variantCount: variants.length,
    simulation(variant) {
      const { scenario, failure } = lookUp(variant);
      const { model } = scenario;
      if (failure === undefined) return { kind: "commitLatency", model };
      const failures = [inOwnRuns(present(model.failures[failure.index], "a variant has its failure"))];
      return {
        kind: "clusterSummary",
        ...scenario,
        model: { ...model, failures, metrics: { ...model.metrics, normalLatency: true } },
        options: { ...scenario.options, controlRun: true },
        failureVariants: model.failures.length,
      };
    },
    runs(variant) {
      const { scenario, failure } = lookUp(variant);
      return planRuns(1, failure === undefined ? 1 : scenario.replications);
    },
    keep: (output) => output,
  };
}

/** Returns a function that evaluates all layouts with the assessments of some. */
function layoutsEvaluator(
  setup: Setup,
  outcomes: readonly RunOutcome<LayoutRun>[],
  { overrides }: LayoutsExperiment["head"]["inputs"],
) {
  const known = new Map<Layout | ChallengeRecord, EvaluatedLayout>();
  return (assessed: ReadonlyMap<string, ChallengeRecord>) => {
    const evaluated = setup.layouts.map((layout, index) => {
      const challenge = assessed.get(layout.header.name);
      const key = challenge ?? layout;
      return known.getOrInsertComputed(key, () =>
        evaluateLayout(layout, runsOfLayout(setup, index, outcomes), challenge),
      );
    });
    const all: LayoutsView = {
      replications: Math.max(...setup.layouts.map(({ header }) => header.replications)),
      isEachFailure: "each-failure" in overrides,
      isExhaustive: "published-rates" in overrides,
      layouts: evaluated.map(({ view }) => view),
    };
    const verdicts = evaluated.flatMap((one) => one.verdicts);
    return { all, verdicts, contenders: contendingLayouts(all, "objectives" in overrides) };
  };
}

function runsOfLayout(
  { variants }: Setup,
  layout: number,
  outcomes: readonly RunOutcome<LayoutRun>[],
): LayoutRuns {
  const ofVariants = variants.flatMap(({ layout: owner, failure }, variant) =>
    owner === layout
      ? { failure, outputs: resultsOf(outcomes.filter((run) => run.variant === variant)) }
      : [],
  );
  return {
    latencies: ofVariants
      .flatMap(({ outputs }) => outputs)
      .flatMap((output) => ("latencies" in output ? output.latencies : [])),
    failures: ofVariants.flatMap(({ failure, outputs }) =>
      failure === undefined ? [] : { ...failure, runs: outputs.filter((output) => "metrics" in output) },
    ),
  };
}

function variantName({ layouts, variants }: Setup, variant: number): string {
  const { layout, failure } = present(variants[variant], "a run belongs to a variant");
  const { header } = present(layouts[layout], "a variant belongs to a layout");
  return layoutVariantName(header.name, failure?.name ?? "without a failure");
}
