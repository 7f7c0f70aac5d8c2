/**
 * Simulates the `planned.yaml` of node counts, one loss at a time, so that the search can stop at the first that fails.
 * A case that fails can be saved as a scenario file, so that the user can repeat it.
 */

import { join } from "node:path";
import type { LossCase, LossTrials, TrialLoss, TriedNodes } from "../assessment/plan/trials.ts";
import { present } from "../base/assert.ts";
import { commandLine } from "../base/command-line.ts";
import type { Replication } from "../base/metrics/replication.ts";
import type { Model } from "../cluster/model/model.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import type { OpenedScenario, ValidatedScenario } from "../experiments/input/open-scenario.ts";
import { scenarioText } from "../experiments/input/scenario-file.ts";
import { compileWithFailures } from "../outages/compile-failures.ts";
import { lossName } from "../outages/survivals.ts";
import type { Counts } from "../placement/pools/counts.ts";
import type { PlanCluster } from "../placement/pools/plan-cluster.ts";
import type { PinnedShortage } from "../placement/pools/shortage.ts";
import { assessCounts } from "./assess-counts.ts";
import { findingsOf, type LossFindings } from "./findings.ts";
import type { PlanFolder } from "./plan-folder.ts";
import type { PlanJournal } from "./plan-journal.ts";
import type { PlanHooks, PlanOptions } from "./plan-options.ts";
import { trialRequirements } from "./plan-requirements.ts";
import { type PlanPromise, promisedScenario } from "./planned.ts";
import { placeOf } from "./planned-drains.ts";
import { countsText } from "./search/space.ts";
import type { PlanSetup } from "./setup.ts";
import { withShortage } from "./shortage-scenario.ts";
import { sizingOf } from "./sizing.ts";
import { lossUs, withScenario } from "./variant.ts";

export interface SimulatorSetup extends Omit<PlanPromise, "cluster">, Pick<PlanSetup, "policy"> {
  readonly folder: PlanFolder;
  readonly journal: PlanJournal<Replication>;
  readonly execution: PlanHooks;
  /** If true, no counter-example is saved. */
  readonly isSideQuestion?: boolean;
}

interface SimulatorInput extends SimulatorSetup {
  readonly cluster: PlanCluster;
  readonly podCount: number;
}

interface Compiled extends ValidatedScenario {
  readonly opened: OpenedScenario<PlanOptions>;
}

/** All losses of nodes and racks together get this many times the scenario's replications, and each at least one run. */
const MACHINE_SHARES = 3;
/**
 * Larger clusters get fewer simulated losses of nodes or racks: their number times that of the pods stays within
 * `MACHINE_PODS_MAX`, but at least `MACHINES_MIN` are simulated. Placement checks all of them.
 */
const [MACHINE_PODS_MAX, MACHINES_MIN] = [5_000, 3];

export class LossSimulator implements LossTrials<LossFindings> {
  readonly #input: SimulatorInput;
  readonly #losses = new Map<string, Promise<TrialLoss[]>>();
  readonly #scenarios = new Map<string, Promise<PlanPromise["opened"]>>();
  readonly #findings = new Map<string, Promise<LossFindings>>();
  /** Only the last one is kept, because a model can be large. */
  #compiled: { readonly key: string; readonly value: Promise<Compiled> } | undefined;
  #simulations = 0;
  #saved = 0;

  constructor(input: SimulatorInput) {
    this.#input = input;
  }

  /** The number of cases that were simulated with the plan's workloads and the scenario's seed. */
  get simulations(): number {
    return this.#simulations;
  }

  losses(candidate: TriedNodes): Promise<TrialLoss[]> {
    return this.#losses.getOrInsertComputed(keyOf(candidate), async () => {
      const { cluster, podCount } = this.#input;
      const { survive } = cluster;
      if (survive.length === 0) return [];
      const { compiled } = await this.#compile(candidate, true);
      const { model, policies, wantedReplications = compiled.replications } = compiled;
      const isMachine = ({ scope }: TrialLoss): boolean => scope === "node" || scope === "rack";
      const machineCount = Math.max(MACHINE_SHARES, model.failures.length);
      const machineRounds = Math.ceil((wantedReplications * MACHINE_SHARES) / machineCount);
      // This module loads the simulator, which the main thread otherwise does not need.
      const { failuresToTry } = await import("../outages/each-failure.ts");
      const { occurrence } = model.failures[0] ?? {};
      const [atUs = lossUs(model)] = occurrence?.kind === "at" ? occurrence.timesUs : [];
      const options = { atUs, rounds: machineRounds, survive };
      const all = (await failuresToTry({ model, policies }, options)).map((failure): TrialLoss => {
        const { scope, of } = placeOf(model.topology, failure.targets[0]);
        const loss = { name: lossName(scope, of), scope, failure, rounds: wantedReplications };
        return isMachine(loss) ? { ...loss, rounds: machineRounds } : loss;
      });
      const most = Math.max(MACHINES_MIN, Math.floor(MACHINE_PODS_MAX / Math.max(1, podCount)));
      const tried = [...Map.groupBy(all, ({ scope }) => scope).values()].flatMap((ofScope) =>
        ofScope
          .filter((loss, index) => !isMachine(loss) || index % Math.ceil(ofScope.length / most) === 0)
          .map((loss) => ({
            ...loss,
            isSample: isMachine(loss) && (ofScope.length > most || loss.failure.sampleOf !== undefined),
          })),
      );
      return tried.map((loss) => ({ ...loss, among: tried.length }));
    });
  }

  findings(lossCase: LossCase): Promise<LossFindings> {
    return this.#findings.getOrInsertComputed(
      `${keyOf(lossCase)} ${lossCase.loss?.failure.name}`,
      async () => {
        const { loss, seed, isToday } = lossCase;
        const { execution, folder, journal } = this.#input;
        const { compiled, objectives, opened } = await this.#compile(lossCase, loss !== undefined);
        const model = loss ? { ...compiled.model, failures: [loss.failure] } : compiled.model;
        if (seed === 0 && isToday !== true) this.#simulations++;
        const label = `${loss ? `loss of ${loss.name}` : "no loss"}${isToday ? " today" : ""}`;
        const until = loss?.failure.targetByRound ? undefined : opened.options.until;
        const underLoss = {
          ...compiled,
          model,
          ...(loss?.among && { failureVariants: loss.among }),
          replications: loss?.rounds ?? compiled.replications,
        };
        const batch = { execution, folder: folder.path, journal, label, until };
        return findingsOf(await assessCounts({ compiled: underLoss, objectives }, batch));
      },
    );
  }

  /** Writes the case to the results folder, and returns the command that repeats one of its runs. */
  async save(lossCase: LossCase, replication: number): Promise<string> {
    const { opened, compiled } = await this.#compile(lossCase, lossCase.loss !== undefined);
    const { scenario } = opened.parsed;
    const { spec } = scenario;
    const policy = opened.policies[0]?.name ?? "default";
    const failures = (spec.failures ?? []).slice(0, 1).map(({ kind, at }) => {
      const { targets, targetByRound } = present(lossCase.loss, "only a loss has failures").failure;
      const target = targetByRound?.get(policy)?.[replication] ?? targets[0];
      const { scope, of } = placeOf(compiled.model.topology, target);
      return { name: "loss", kind, scope: { [scope]: of }, at };
    });
    const single = withScenario(opened, { ...scenario, spec: { ...spec, failures } });
    return this.#write(single, compiled.model.terms, replication);
  }

  /** Whether the scenario compiles with these counts. */
  isValid(counts: Counts, hasLosses: boolean): Promise<boolean> {
    return this.#compile({ counts, seed: 0 }, hasLosses).then(
      () => true,
      (error: unknown) => (error instanceof BadInput ? false : Promise.reject(error)),
    );
  }

  /** Simulates a shortage that placement has found. Returns undefined if no pod stays Pending in the run. */
  async repeat(
    counts: Counts,
    shortage: PinnedShortage,
  ): Promise<{ findings: LossFindings; replay?: string } | undefined> {
    const { execution, folder, journal, opened: given, isSideQuestion } = this.#input;
    const planned = await this.#compile({ counts, seed: 0 }, shortage.loss !== undefined);
    const scenario = withShortage(
      planned.opened.parsed.scenario,
      shortage,
      given.parsed.scenario,
      planned.compiled.model,
    );
    const opened = withScenario(planned.opened, scenario);
    const { compiled, objectives } = await compileWithFailures(opened);
    const batch = { execution, folder: folder.path, journal, label: "one node fewer", until: undefined };
    this.#simulations++;
    const findings = findingsOf(
      await assessCounts({ compiled: { ...compiled, replications: 1 }, objectives }, batch),
    );
    if (findings.left.length === 0) return undefined;
    return { findings, ...(!isSideQuestion && { replay: this.#write(opened, compiled.model.terms, 0) }) };
  }

  #write(opened: OpenedScenario, terms: Model["terms"], replication: number): string {
    const { folder } = this.#input;
    const path = `counter-example-${++this.#saved}.yaml`;
    folder.writeCounterExample({ path, text: scenarioText(opened, folder.path, terms) });
    const policy = opened.policies[0]?.name ?? "default";
    return commandLine([
      "run",
      join(folder.path, path),
      "--policy",
      policy,
      "--replication",
      `${replication}`,
      // The failures that `run` adds for such an objective would change the numbers of the runs.
      ...(opened.parsed.scenario.spec.objectives?.some(({ under }) => under) ? ["--no-challenge"] : []),
    ]);
  }

  #compile(candidate: TriedNodes, hasLosses: boolean): Promise<Compiled> {
    const key = `${keyOf(candidate)} ${hasLosses}`;
    if (this.#compiled?.key !== key) {
      const value = this.#compileAnew(candidate, hasLosses).catch((error) => rethrowFor(candidate, error));
      this.#compiled = { key, value };
    }
    return this.#compiled.value;
  }

  async #compileAnew({ counts, seed, isToday }: TriedNodes, hasLosses: boolean): Promise<Compiled> {
    const { opened: given, model, cluster, policy } = this.#input;
    const promised = await this.#scenarios.getOrInsertComputed(
      JSON.stringify([counts, hasLosses, isToday]),
      () =>
        promisedScenario(
          {
            ...this.#input,
            ...(isToday && { resize: sizingOf(model.objects, policy.profiles, {}).applyTo }),
          },
          counts,
          trialRequirements(given.parsed.scenario.spec, cluster, hasLosses),
          !hasLosses && cluster.survive.length > 0,
        ),
    );
    // With `--each-failure`, the runs without a loss have those failures.
    const options = {
      ...promised.options,
      ...(seed > 0 && { seed: `${model.seed}-${seed}` }),
      ...(hasLosses && { eachFailure: false, publishedRates: false }),
    };
    const opened = { ...promised, options };
    return { ...(await compileWithFailures(opened)), opened };
  }
}

/** The scenario is valid with today's nodes, so the error would make no sense without the counts. */
function rethrowFor({ counts }: TriedNodes, error: unknown): never {
  if (!(error instanceof BadInput)) throw error;
  throw new BadInput([
    ...error.lines,
    `The plan tried ${countsText(counts)}. To keep a node that the scenario names, list the pools in spec.plan.pools, and give its pool a min.`,
  ]);
}

function keyOf({ counts, seed, isToday = false }: TriedNodes): string {
  return JSON.stringify([counts, seed, isToday]);
}
