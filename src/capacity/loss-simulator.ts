/**
 * Simulates a scenario with given node counts and at most one loss, which is a power failure of a node, rack,
 * centre or site. Each case that fails is saved as a scenario file, so that the user can repeat it.
 */

import { join } from "node:path";
import { commandLine } from "../base/command-line.js";
import { CAUSES } from "../base/metrics/conditions.js";
import type { PodRow, Replication } from "../base/metrics/replication.js";
import { qualifiedName } from "../base/metrics/subject.js";
import { namePattern } from "../base/name-pattern.js";
import { counted } from "../base/text-table.js";
import type { Model } from "../cluster/model/model.js";
import type { OpenedScenario } from "../experiments/input/open-scenario.js";
import type { ResultsFolder } from "../experiments/results/results-folder.js";
import type { Verdict } from "../experiments/runner/objectives.js";
import { compileWithFailures } from "../outages/compile-failures.js";
import type { Loss } from "../outages/survivals.js";
import type { Scenario } from "../scenario/schema/scenario.js";
import type { Counts } from "../snapshot/pools/counts.js";
import type { PendingPod } from "../snapshot/pools/plan-cluster.js";
import { batchOptions, type EvaluatedRuns, runUntilDecided } from "./adaptive-runs.js";
import { blockingWebhook } from "./blocking-webhook.js";
import { objectivesText, strandedText, webhookText } from "./detail-text.js";
import { bindingOfRuns } from "./pending.js";
import { type PlanExecution, type PlanOptions, PlanStopped } from "./plan-options.js";
import { scenarioText } from "./scenario-file.js";
import type { Sizing } from "./sizing.js";
import { strandedPods } from "./stranded.js";
import { withCounts, withLoss, withScenario } from "./variant.js";

/** The result of simulating one set of node counts, with one power failure or with none. */
export interface Proof {
  readonly counts: Counts;
  readonly lost: string | undefined;
  readonly met: boolean;
  /**
   * The value of `met` that the plan expects: true for the recommended node counts, and false for a check
   * with one node fewer.
   */
  readonly expected: boolean;
  readonly replications: number;
  readonly detail: string;
  readonly left: readonly PendingPod[];
  /** The scheduling constraint that keeps the most pods Pending in the failing runs, as text. */
  readonly binding?: string;
  /** The command that repeats a failing replication. */
  readonly replay?: string;
  /**
   * Set for a check with one node fewer than the recommended counts. It names the pool from which the node
   * was removed.
   */
  readonly pool?: string;
  /** The cause of the failure, if no number of nodes would fix it. */
  readonly hopeless?: string;
  /** The objectives that were missed although every pod was running at the end, as `metric` or `metric of subject`. */
  readonly missed?: readonly string[];
}

export interface SimulatorInput {
  readonly opened: OpenedScenario<PlanOptions>;
  readonly model: Model;
  readonly sizing: Sizing;
  /** The `namespace/name` of the workloads whose pods must not stay Pending. */
  readonly mustRun: ReadonlySet<string>;
  readonly folder: ResultsFolder;
  readonly execution: PlanExecution;
}

export class LossSimulator {
  readonly #input: SimulatorInput;
  readonly #proofs = new Map<string, Proof>();
  readonly #waived = new Set<string>();
  #simulations = 0;

  constructor(input: SimulatorInput) {
    this.#input = input;
  }

  get simulations(): number {
    return this.#simulations;
  }

  /** The objectives that are no longer checked. */
  get waived(): readonly string[] {
    return [...this.#waived];
  }

  waive(objectives: readonly string[]): void {
    for (const objective of objectives) this.#waived.add(objective);
    for (const [key, { met }] of this.#proofs) if (!met) this.#proofs.delete(key);
  }

  async simulate(counts: Counts, loss: Loss | undefined): Promise<Proof> {
    const key = JSON.stringify([counts, loss?.name]);
    const proof = this.#proofs.get(key) ?? (await this.#prove(counts, loss));
    this.#proofs.set(key, proof);
    return proof;
  }

  async #prove(counts: Counts, loss: Loss | undefined): Promise<Proof> {
    const variant = withLoss(withCounts(this.#input.opened.parsed.scenario, counts), loss, this.#input.model);
    this.#simulations++;
    const { result, verdicts: all } = await this.#run(
      variant,
      loss === undefined ? "no loss" : `loss of ${loss.name}`,
    );
    const verdicts = all.filter((verdict) => !this.#waived.has(objectiveName(verdict)));
    const missed = verdicts.filter(({ met }) => !met);
    const runs = result.replications;
    // If a lost pod is never replaced, there is no Pending pod for it, so the objectives may be met although
    // the workload is short of pods. Such pods are therefore checked separately.
    const allowPending = waiting(variant.spec.plan?.allowPending ?? []);
    const strandingRun = runs.find((run) => strandedPods(run, allowPending).size > 0);
    const stranded = strandingRun === undefined ? [] : [...strandedPods(strandingRun, allowPending)];
    const isLeft = ({ outcome, workload }: PodRow): boolean =>
      outcome === "Pending" && this.#input.mustRun.has(qualifiedName(workload));
    const failing = runs.find(({ pods }) => pods.some(isLeft)) ?? strandingRun;
    const left = (failing?.pods ?? [])
      .filter(isLeft)
      .map(({ pod, message, reasons }) => ({ pod, message, reasons }));
    const unreplaced = stranded.map(([workload]) => workload);
    const webhook = strandingRun && blockingWebhook(strandingRun, unreplaced, this.#input.model.objects);
    const rejection = webhook && webhookText(webhook);
    const hopeless =
      loss && (hopelessText(runs) ?? (webhook?.singleReplica === undefined ? undefined : rejection));
    const cause = hopeless ?? rejection;
    const failures = [
      ...(missed.length > 0 ? [objectivesText(missed)] : []),
      ...(left.length > 0 && missed.length === 0
        ? [`${counted(left.length, "pod")} still Pending at the end`]
        : []),
      ...(cause === undefined ? [] : [cause]),
      ...(stranded.length > 0 ? [strandedText(stranded)] : []),
    ];
    const proof: Proof = {
      counts,
      lost: loss?.name,
      met: failures.length === 0 && result.complete,
      expected: true,
      replications: result.header.replications,
      detail: failures.length > 0 ? failures.join("; ") : objectivesText(verdicts),
      left,
    };
    if (proof.met) return proof;
    const [binding] = bindingOfRuns(runs);
    const counterExample = withCapacityObjectives(variant, unreplaced);
    return {
      ...proof,
      ...(binding === undefined ? {} : { binding: binding.text }),
      ...(hopeless === undefined ? {} : { hopeless: `with ${loss?.name} lost, ${hopeless}` }),
      ...(failing === undefined ? { missed: [...new Set(missed.map(objectiveName))] } : {}),
      // A scenario file cannot express the changed workloads, so it would not repeat the run.
      ...(this.#input.sizing.isChanged
        ? {}
        : { replay: this.#save(counterExample, failing?.replication ?? 0) }),
    };
  }

  async #run(variant: Scenario, label: string): Promise<EvaluatedRuns> {
    // Ignore the `horizon` option here. The derived scenario sets its own run length, which is long enough
    // for the pods of the failed nodes to be replaced.
    const { horizon, ...options } = this.#input.opened.options;
    const { compiled, objectives } = await compileWithFailures({
      ...withScenario(this.#input.opened, variant),
      options,
    });
    const runs = await runUntilDecided(
      { ...compiled, model: this.#input.sizing.applyTo(compiled.model) },
      objectives,
      options.until,
      batchOptions(this.#input.execution, label),
    );
    if (this.#input.execution.signal?.aborted === true) throw new PlanStopped(this.#input.folder.path);
    this.#input.execution.onFailedRuns?.(runs.result.failed);
    // A run that ended in an error says nothing about the node counts.
    if (runs.result.failed.length > 0) throw new PlanStopped(this.#input.folder.path);
    return runs;
  }

  /** Writes the scenario to the results folder, and returns the command that repeats the failing replication. */
  #save(scenario: Scenario, replication: number): string {
    const name = `counter-example-${this.#simulations}.yaml`;
    const { opened, folder, model } = this.#input;
    const text = scenarioText(withScenario(opened, scenario), folder.path, model.terms);
    folder.writeTexts([{ path: name, text }]);
    const policy = opened.policies[0]?.name ?? "default";
    const words = ["run", join(folder.path, name), "--policy", policy, "--replication", String(replication)];
    return commandLine(words);
  }
}

function objectiveName({ objective: { metric, of } }: Verdict): string {
  return of === "cluster" ? metric : `${metric} of ${of}`;
}

/**
 * Returns a function that tells whether a workload's pods may stay Pending. The `allowPending` patterns match pod
 * names, so they are tested against the workload's name with `-0` appended.
 */
function waiting(allowPending: readonly string[]): (workload: string) => boolean {
  const patterns = allowPending.map(namePattern);
  return (workload) => patterns.some((pattern) => pattern.test(`${qualifiedName(workload)}-0`));
}

/** Why lost pods are not replaced, if the cause has nothing to do with the number of nodes. */
function hopelessText(runs: readonly Replication[]): string | undefined {
  const rows = runs.flatMap(({ conditions = [] }) => conditions);
  const leaderless = rows.find(({ condition, untilUs }) => condition === "noLeader" && untilUs === null);
  if (leaderless !== undefined) {
    const why = leaderless.cause === null ? "" : ` (${CAUSES[leaderless.cause]})`;
    return `${leaderless.of} has no leader${why}, so no lost pod is replaced`;
  }
  const tolerated = rows.find(({ condition, cause }) => condition === "notReplaced" && cause === "tolerated");
  if (tolerated === undefined) return undefined;
  return `${counted(tolerated.amount, "pod")} of ${tolerated.of} not replaced: ${CAUSES.tolerated}`;
}

/**
 * Adds a `fullCapacity` objective for each of these workloads, whose lost pods were never replaced. Running
 * the saved scenario then reports a missed objective.
 */
function withCapacityObjectives(scenario: Scenario, workloads: readonly string[]): Scenario {
  const { spec } = scenario;
  const added = workloads.map((of) => ({ metric: "fullCapacity", of, atMost: spec.horizon }));
  return { ...scenario, spec: { ...spec, objectives: [...(spec.objectives ?? []), ...added] } };
}
