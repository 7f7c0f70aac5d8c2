/**
 * Finds what a set of changes would block in ordinary operation. A fix is chosen for how the cluster behaves under a failure, but
 * the cluster spends its life without one. Whatever could scale to its maximum, be drained or roll out before, still must.
 *
 * The operations of every workload are first rehearsed without time, because a change also takes capacity from the others. Only
 * those that do not finish there, and that got further without the changes, are simulated. The simulation decides.
 *
 * For example, a fix requires a spread of four pods over two zones with one node each. The rehearsed drain evicts one pod, finds
 * no node for it, and is held by the disruption budget. It finished with the original files, so it is simulated, and an hour
 * later a pod is still on the node. The diagnosis of that run tells the search what else to try.
 */
import { present } from "../../base/assert.js";
import type { CompactRun } from "../../base/metrics/replication.js";
import { formatSubject } from "../../base/metrics/subject.js";
import { type BlockedOperation, countsPods, type Operation, operationKey } from "../../base/operations.js";
import type { ScenarioModel } from "../../cluster/model/model.js";
import { concurrently } from "../../experiments/runner/concurrency.js";
import { scenarioPlan } from "../../experiments/runner/experiment.js";
import { type RunnerOptions, runPlan } from "../../experiments/runner/runner.js";
import { heldRun } from "../../experiments/runner/runs.js";
import { workOfRuns } from "../../experiments/runner/work-estimate.js";
import { isClearlyLower } from "../../experiments/statistics/clearly-better.js";
import type { RehearsedOperation } from "../../placement/sampling/operations.js";
import type { Wanted } from "../../remedies/fixes/fix.js";
import { resultOfTrial, unlessStopped } from "../challenge/errors.js";
import { runSampling } from "../challenge/screened-samples.js";
import { versionResults } from "../version-results.js";
import { needsOf } from "./needs.js";
import { modelWith, type OperationRun, quietModel, reachedIn, STARTED_US } from "./quiet-runs.js";

export interface OperationHarm {
  readonly operation: BlockedOperation;
  /** False if it got only part of the way without the changes too. */
  readonly hadFinished: boolean;
  /** What might let it finish again. */
  readonly needs: () => Wanted[];
}

type ClusterOperation = RehearsedOperation & Operation;

interface SimulatedOperation {
  readonly reached: number;
  readonly quota: string | undefined;
  readonly needs: () => Wanted[];
}

const FIRST_RUN = { variant: 0, policyIndex: 0, replication: 0 } as const;

/** The operations of one version of the files. Nothing is rehearsed or simulated twice. */
export class OrdinaryOperation {
  readonly #quiet: ScenarioModel;
  readonly #runner: RunnerOptions;
  #rehearsed: Promise<ReadonlyMap<string, ClusterOperation>> | undefined;
  readonly #reached = new Map<string, Promise<number>>();

  /** `compiled` has one policy. */
  constructor(compiled: ScenarioModel, runner: RunnerOptions) {
    const options = { ...compiled.options, controlRun: false, playback: false, events: false };
    this.#quiet = { ...compiled, model: quietModel(compiled.model), replications: 1, options };
    this.#runner = runner;
  }

  /** Returns the operations that get further in `original` than in this version, or undefined if it was interrupted. */
  harmsAgainst(original: OrdinaryOperation): Promise<OperationHarm[] | undefined> {
    return unlessStopped(async () => {
      const unfinished = [...(await this.#rehearse()).values()].filter((operation) => !isFinished(operation));
      if (unfinished.length === 0) return [];
      const before = await original.#rehearse();
      const harms = await concurrently(unfinished, this.#runner, async (operation) => {
        const old = before.get(operationKey(operation));
        return old ? this.#harmTo(operation, { ...old, reached: await original.#reachedBy(old) }) : [];
      });
      return harms.flat();
    });
  }

  async #harmTo(rehearsed: ClusterOperation, before: ClusterOperation): Promise<OperationHarm[]> {
    if (!isWorse(rehearsed.reached, before)) return [];
    const { reached, quota, needs } = await this.#simulate(rehearsed);
    if (!isWorse(reached, before)) return [];
    const { maximum: _maximum, goal: _goal, reached: _reached, nodes: _nodes, ...operation } = rehearsed;
    const pods = countsPods(operation) && { pods: { after: reached, before: before.reached } };
    return [
      {
        operation: { ...operation, ...pods, ...(quota && { quota }) },
        hadFinished: isFinished(before),
        needs,
      },
    ];
  }

  #rehearse(): Promise<ReadonlyMap<string, ClusterOperation>> {
    const { model, policies } = this.#quiet;
    const policy = present(policies[0], "a version has a policy");
    const task = { kind: "sampling", model, policy, atUs: STARTED_US, rehearsesOperations: true } as const;
    this.#rehearsed ??= runSampling(task, 1, workOfRuns(this.#quiet, 1), this.#runner).then(([result]) => {
      const operations = present(result?.operations, "the job rehearses").flatMap((ofCluster, index) => {
        const cluster = model.clusters?.[index]?.name;
        return ofCluster.map((operation) => ({ ...operation, ...(cluster !== undefined && { cluster }) }));
      });
      return new Map(operations.map((operation) => [operationKey(operation), operation]));
    });
    return this.#rehearsed;
  }

  async #reachedBy(operation: ClusterOperation): Promise<number> {
    if (isFinished(operation)) return operation.reached;
    const key = operationKey(operation);
    const reached = this.#reached.get(key) ?? this.#simulate(operation).then(({ reached }) => reached);
    this.#reached.set(key, reached);
    return reached;
  }

  /** Of several drains, it returns the first that does not finish. */
  async #simulate({ nodes, ...operation }: ClusterOperation): Promise<SimulatedOperation> {
    let last: SimulatedOperation | undefined;
    for (const run of nodes?.map((node) => ({ ...operation, node })) ?? [operation]) {
      last = await this.#run(run);
      if (last.reached === 0) break;
    }
    return present(last, "an unfinished drain has a node");
  }

  async #run(operation: OperationRun): Promise<SimulatedOperation> {
    const compiled = { ...this.#quiet, model: modelWith(this.#quiet.model, operation) };
    const plan = scenarioPlan(compiled, [FIRST_RUN], ({ pods, nodes: _nodes, events: _events, ...run }) => ({
      run,
      reached: reachedIn(pods, operation),
    }));
    const [outcome] = await runPlan(plan, this.#runner);
    const { run, reached } = resultOfTrial(present(outcome, "the plan has a run"));
    const refusal = run.conditions?.find(
      ({ condition, of }) => condition === "overQuota" && of === operation.of,
    );
    return { reached, quota: refusal?.facts?.quota, needs: () => needsIn(compiled, run, operation) };
  }
}

function isFinished({ goal, reached }: RehearsedOperation): boolean {
  return reached >= goal;
}

/** An autoscaler whose maximum never fitted may lose the few pods whose capacity a new replica takes. */
function isWorse(reached: number, before: RehearsedOperation): boolean {
  return isFinished(before) || before.kind !== "scaling"
    ? reached < before.reached
    : isClearlyLower(reached, before.reached);
}

function needsIn(compiled: ScenarioModel, run: CompactRun, { kind, of, node }: OperationRun): Wanted[] {
  const results = versionResults({ compiled, objectives: [] }, [heldRun(FIRST_RUN, run)], false);
  const subjects = node === undefined ? [of] : [of, formatSubject({ kind: "node", name: node })];
  const diagnosed = subjects.flatMap((subject) => needsOf(results, { kind: "state", of: subject }));
  // Whatever keeps the surge pod from running, a rollout can stop an old pod first.
  const strategy: Wanted = { fix: "unblockRollout", subject: of, model: compiled.model, run, failures: [] };
  return kind === "rollout" ? [strategy, ...diagnosed] : diagnosed;
}
