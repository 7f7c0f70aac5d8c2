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

import { present } from "../../base/assert.ts";
import { type BlockedOperation, countsPods, type Operation, operationKey } from "../../base/operations.ts";
import type { ScenarioModel } from "../../cluster/model/model.ts";
import { concurrently } from "../../experiments/runner/concurrency.ts";
import type { RunnerOptions } from "../../experiments/runner/runner.ts";
import { workOfRuns } from "../../experiments/runner/work-estimate.ts";
import { isClearlyLower } from "../../experiments/statistics/clearly-better.ts";
import type { RehearsedOperation } from "../../placement/sampling/operations.ts";
import type { DiagnosedNeed } from "../../remedies/fixes/fix.ts";
import { unlessStopped } from "../challenge/errors.ts";
import { runSampling } from "../challenge/screened-samples.ts";
import { quietScenario, type SimulatedOperation, STARTED_US, simulateOperation } from "./quiet-runs.ts";

export interface OperationHarm {
  readonly operation: BlockedOperation;
  /** False if it got only part of the way without the changes too. */
  readonly hadFinished: boolean;
  /** The fixes that might let it finish again. */
  readonly needs: () => DiagnosedNeed[];
}

/** A rehearsed operation with the name of its cluster, if there are several. */
type ClusterOperation = RehearsedOperation & Operation;

/** The operations of one version of the files. The original is compared with many candidates, so it keeps its results. */
export class OrdinaryOperation {
  readonly #quiet: ScenarioModel;
  readonly #runner: RunnerOptions;
  /** Both are by `operationKey`. */
  #rehearsed: Promise<ReadonlyMap<string, ClusterOperation>> | undefined;
  readonly #reached = new Map<string, Promise<number>>();

  constructor(compiled: ScenarioModel, runner: RunnerOptions) {
    this.#quiet = quietScenario(compiled);
    this.#runner = runner;
  }

  /** Returns the operations that get further in `original` than in this version, or undefined if it was interrupted. */
  harmsAgainst(original: OrdinaryOperation): Promise<OperationHarm[] | undefined> {
    return unlessStopped(async () => {
      const unfinished = [...(await this.#rehearse()).values()].filter((operation) => !isFinished(operation));
      if (unfinished.length === 0) return [];
      const originalOperations = await original.#rehearse();
      const harms = await concurrently(unfinished, this.#runner, async (operation) => {
        const before = originalOperations.get(operationKey(operation));
        if (before === undefined) return undefined;
        return this.#harmTo(operation, { ...before, reached: await original.#reachedBy(before) });
      });
      return harms.filter((harm) => harm !== undefined);
    });
  }

  async #harmTo(rehearsed: ClusterOperation, before: ClusterOperation): Promise<OperationHarm | undefined> {
    if (!isWorse(rehearsed.reached, before)) return undefined;
    const { reached, quota, needs } = await this.#simulate(rehearsed);
    if (!isWorse(reached, before)) return undefined;
    const { maximum: _maximum, goal: _goal, reached: _reached, nodes: _nodes, ...operation } = rehearsed;
    const pods = countsPods(operation) && { pods: { after: reached, before: before.reached } };
    return {
      operation: { ...operation, ...pods, ...(quota && { quota }) },
      hadFinished: isFinished(before),
      needs,
    };
  }

  #rehearse(): Promise<ReadonlyMap<string, ClusterOperation>> {
    this.#rehearsed ??= rehearse(this.#quiet, this.#runner);
    return this.#rehearsed;
  }

  /** How far an operation gets. One that does not finish in the rehearsal may still finish with time, so it is simulated. */
  async #reachedBy(operation: ClusterOperation): Promise<number> {
    if (isFinished(operation)) return operation.reached;
    const key = operationKey(operation);
    return this.#reached.getOrInsertComputed(key, () =>
      this.#simulate(operation).then((simulated) => simulated.reached),
    );
  }

  /** A drain takes one run for each node on which the rehearsal left pods. The first that does not finish is returned. */
  async #simulate({ nodes, ...operation }: ClusterOperation): Promise<SimulatedOperation> {
    let last: SimulatedOperation | undefined;
    for (const run of nodes?.map((node) => ({ ...operation, node })) ?? [operation]) {
      last = await simulateOperation(this.#quiet, run, this.#runner);
      if (last.reached === 0) break;
    }
    return present(last, "an unfinished drain has a node");
  }
}

async function rehearse(quiet: ScenarioModel, runner: RunnerOptions): Promise<Map<string, ClusterOperation>> {
  const { model, policies } = quiet;
  const policy = present(policies[0], "a version has a policy");
  const task = { kind: "sampling", model, policy, atUs: STARTED_US, rehearsesOperations: true } as const;
  const [result] = await runSampling(task, 1, workOfRuns(quiet, 1), runner);
  const operations = present(result?.operations, "the job rehearses").flatMap((ofCluster, index) => {
    const cluster = model.clusters?.[index]?.name;
    return ofCluster.map((operation) => ({ ...operation, ...(cluster !== undefined && { cluster }) }));
  });
  return new Map(operations.map((operation) => [operationKey(operation), operation]));
}

function isFinished({ goal, reached }: RehearsedOperation): boolean {
  return reached >= goal;
}

/** An autoscaler whose maximum never fitted may lose the few pods whose capacity a new replica takes. */
function isWorse(reached: number, before: RehearsedOperation): boolean {
  const neverFitted = before.kind === "scaling" && !isFinished(before);
  return neverFitted ? isClearlyLower(reached, before.reached) : reached < before.reached;
}
