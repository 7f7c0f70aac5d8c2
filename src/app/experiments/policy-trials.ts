/** Challenges the winner of a comparison under the other losses. That can change the winner, which is then challenged too. */
import type { CompactRun } from "../../base/metrics/replication.js";
import type { Version } from "../../challenges/trials.js";
import type { FollowUpOptions } from "../../experiments/execution/kind.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import { keepingWorkers } from "../../experiments/runner/idle-workers.js";
import type { RunOutcome } from "../../experiments/runner/runs.js";
import type { TriedPolicy } from "../../outages/choices/loss-trials.js";
import { untriedContenders } from "../../outages/choices/policy-challenge.js";
import type { LossKind } from "../../outages/loss-kinds.js";
import type { ScenarioResults } from "../../outages/scenario-results.js";

/** A shard has no `results` that name a winner, so it tries every policy. */
export async function tryContenders(
  opened: OpenedScenario,
  version: Version,
  outcomes: readonly RunOutcome<CompactRun>[],
  { progressOf, ...runner }: FollowUpOptions,
  kinds: readonly LossKind[],
  results: ScenarioResults | undefined,
): Promise<TriedPolicy[]> {
  const { policies } = version.compiled;
  const tried: TriedPolicy[] = [];
  const next = (): string | undefined =>
    results ? untriedContenders({ ...results, tried })[0] : policies[tried.length]?.name;
  await keepingWorkers(async () => {
    for (let policy = next(); policy !== undefined && runner.signal?.aborted !== true; policy = next()) {
      // This module loads the simulator, which the main thread otherwise does not need.
      const { tryOtherLosses } = await import("../../challenges/other-losses.js");
      const onProgress = progressOf?.(`${policy} under other losses`);
      const options = { ...runner, known: knownRuns(version, outcomes), ...(onProgress && { onProgress }) };
      tried.push(await tryOtherLosses(opened, version, policy, kinds, options));
    }
  });
  return tried;
}

/** Keeps the trials that {@link tryContenders} would make, so that merged shards give the same result as a single process. */
export function withTrials(results: ScenarioResults, available: readonly TriedPolicy[]): ScenarioResults {
  const { tried = [] } = results;
  const [next] = untriedContenders({ ...results, tried });
  const found = available.find(({ policy }) => policy === next);
  return found ? withTrials({ ...results, tried: [...tried, found] }, available) : { ...results, tried };
}

/** Returns a function that finds a run among those that this process has. */
export function knownRuns({ compiled: { policies } }: Version, outcomes: readonly RunOutcome<CompactRun>[]) {
  const ended = new Map(
    outcomes.map((one) => [`${policies[one.policyIndex]?.name}/${one.replication}`, one]),
  );
  return (policy: string, replication: number): CompactRun | undefined => {
    const outcome = ended.get(`${policy}/${replication}`);
    return outcome?.status === "done" ? outcome.read() : undefined;
  };
}
