/** Simulates a scenario with a worse input in its other states, for the search for margins (assessment/margins/states.ts). */

import type { AssessedScenario } from "../../assessment/assessed-scenario.ts";
import { statesToTry } from "../../assessment/challenge/scope.ts";
import { joinedFields, ScenarioReading } from "../../assessment/doubts/scenario-reading.ts";
import type { MarginSample } from "../../assessment/margins/samples.ts";
import { changesStates, type MarginStates, type SamplesInState } from "../../assessment/margins/states.ts";
import { scenarioWithWorseInput, type WorseInput } from "../../assessment/margins/worse-scenario.ts";
import { hasCronJobs } from "../../assessment/states/job-times.ts";
import { settledNodes } from "../../assessment/states/settled-nodes.ts";
import { stateFields } from "../../assessment/states/state-fields.ts";
import { present } from "../../base/assert.ts";
import type { StateName } from "../../base/metrics/cluster-state.ts";
import type { ScenarioModel } from "../../cluster/model/model.ts";
import type { FollowUpOptions } from "../../experiments/execution/kind.ts";
import { compileWith, withFields } from "../../experiments/input/derived-scenario.ts";
import type { OpenedScenario } from "../../experiments/input/open-scenario.ts";
import type { ExperimentInputOptions } from "../../experiments/input/options.ts";
import { withDerivedScenario } from "../../scenario/scenario.ts";
import type { ScenarioFields } from "../../scenario/schema/scenario.ts";

type Files = OpenedScenario<ExperimentInputOptions>;

/** The number of a replication selects its failure and its seed. */
export type SimulateRuns = (
  scenario: ScenarioModel,
  replications: readonly number[],
) => Promise<MarginSample[]>;

interface StateFiles {
  readonly name: StateName;
  /** They start in the state, but do not have the worse input. */
  readonly files: Files;
}

export class StateSimulator implements MarginStates {
  readonly exist: boolean;
  readonly #subject: AssessedScenario;
  readonly #runner: Omit<FollowUpOptions, "progressOf">;
  readonly #simulateRuns: SimulateRuns;
  readonly #statesByLoad = new Map<string, Promise<StateFiles[]>>();
  readonly #known = new Map<string, MarginSample>();

  constructor(
    subject: AssessedScenario,
    runner: Omit<FollowUpOptions, "progressOf">,
    simulateRuns: SimulateRuns,
  ) {
    this.exist = statesToTry(subject.opened.parsed.scenario.spec, subject).length > 0;
    this.#subject = subject;
    this.#runner = runner;
    this.#simulateRuns = simulateRuns;
  }

  async simulate(worse: WorseInput | undefined, replications: readonly number[]): Promise<SamplesInState[]> {
    const states = await this.#statesAt(worse && changesStates(worse.input) ? worse : undefined);
    const results: SamplesInState[] = [];
    for (const [index, { name, files }] of states.entries()) {
      const keyOfRun = (replication: number): string => `${keyOf(worse)}/${index}/${replication}`;
      const missing = replications.filter((run) => !this.#known.has(keyOfRun(run))).sort((a, b) => a - b);
      if (missing.length > 0)
        for (const sample of await this.#simulateRuns(this.#compiled(files, worse), missing))
          this.#known.set(keyOfRun(sample.replication), sample);
      const samples = replications.map((run) => present(this.#known.get(keyOfRun(run)), "each run is made"));
      results.push({ name, samples });
    }
    return results;
  }

  #statesAt(load: WorseInput | undefined): Promise<StateFiles[]> {
    return this.#statesByLoad.getOrInsertComputed(keyOf(load), () => this.#findStates(load));
  }

  async #findStates(load: WorseInput | undefined): Promise<StateFiles[]> {
    const { opened, objectives } = this.#subject;
    const { scenario } = opened.parsed;
    const compiled = load ? this.#compiled(opened, load) : this.#subject.compiled;
    const found: StateFiles[] = [];
    for (const state of statesToTry(scenario.spec, { compiled, objectives })) {
      const podFields = stateFields(state, scenario.spec);
      const withPods = filesWith(opened, podFields);
      const version = { compiled: this.#compiled(withPods, load), objectives };
      const options = { ...this.#runner, depth: "full", purpose: "verdict" } as const;
      const nodesChange = await settledNodes(new ScenarioReading(withPods, version, options));
      const nodeFields = nodesChange?.(withPods.parsed.scenario) ?? {};
      found.push({ name: state.name, files: filesWith(opened, joinedFields(podFields, nodeFields)) });
    }
    return found;
  }

  /** The result keeps the failures of the written scenario, so that a replication has the same failure in every state. */
  #compiled(files: Files, worse: WorseInput | undefined): ScenarioModel {
    const { compiled } = this.#subject;
    if (worse !== undefined) return scenarioWithWorseInput(files, compiled, worse);
    const { horizonUs, earlyEnd, onlyFailure } = compiled.model;
    const { model, evidence } = compileWith(files, {}, horizonUs).compiled;
    // The rates serve only the yearly availability, which takes further simulations.
    const failures = compiled.model.failures.map(({ expected: _, ...failure }) => failure);
    return { ...compiled, evidence, model: { ...model, failures, onlyFailure, earlyEnd } };
  }
}

/** Only a traffic with a shape, an autoscaler or a CronJob leads to another state, whatever the load is. */
export function canHaveStates({ opened, compiled: { model } }: AssessedScenario): boolean {
  const traffic = opened.parsed.scenario.spec.workload?.traffic ?? [];
  return (
    traffic.some(({ shape }) => shape !== undefined) ||
    hasCronJobs(model) ||
    model.objects.some(({ kind }) => kind === "HorizontalPodAutoscaler")
  );
}

export function keyOf(worse: WorseInput | undefined): string {
  if (worse === undefined) return "";
  const { input, value, mayLengthen } = worse;
  return [input.input, input.of, input.field, value, mayLengthen].join();
}

/** Fields with a topology have the counts of `--nodes` already. */
function filesWith(opened: Files, fields: ScenarioFields): Files {
  const { parsed, options } = opened;
  return {
    ...opened,
    parsed: withDerivedScenario(parsed, withFields(parsed.scenario, fields)),
    options: fields.topology ? { ...options, nodes: [] } : options,
  };
}
