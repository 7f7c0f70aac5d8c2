/** Challenges the placements of a scenario after its own runs. */

import type { CompactRun } from "../../base/metrics/replication.js";
import type { TopologyTerms } from "../../base/topology-terms.js";
import { portableScenario } from "../../capacity/scenario-file.js";
import { challengePlacements } from "../../challenges/challenge.js";
import type { Version } from "../../challenges/trials.js";
import type { FollowUpOptions } from "../../experiments/execution/kind.js";
import type { OpenedScenario } from "../../experiments/input/open-scenario.js";
import type { ExperimentInputOptions } from "../../experiments/input/options.js";
import type { RunOutcome } from "../../experiments/runner/runs.js";
import type { ChosenRun, PlacementFindings } from "../../outages/risks.js";
import { withPoolCount } from "../../scenario/pool-counts.js";
import { knownRuns } from "./policy-trials.js";
import type { WitnessBases } from "./witness-files.js";

/** It is plain data, which a shard stores. */
export interface ChallengedScenario {
  readonly findings: PlacementFindings;
  readonly chosenRuns: readonly ChosenRun[];
  readonly bases: WitnessBases;
}

/** `outcomes` are those of the scenario's runs that this process has. */
export async function challengeScenario(
  opened: OpenedScenario,
  version: Version,
  outcomes: readonly RunOutcome<CompactRun>[],
  { progressOf, ...runner }: FollowUpOptions,
): Promise<ChallengedScenario> {
  const { model, policies } = version.compiled;
  const onProgress = progressOf?.("other placements");
  const challenge = await challengePlacements(opened, version, {
    ...runner,
    known: knownRuns(version, outcomes),
    ...(onProgress && { onProgress }),
  });
  // A search that was interrupted must not look like one that found nothing.
  const untried = policies.map(({ name }) => ({
    policy: name,
    of: "cluster",
    failure: model.failures[0]?.name ?? "",
  }));
  const { chosenRuns, ...findings } = challenge ?? {
    samples: 0,
    simulations: 0,
    risks: [],
    untried,
    chosenRuns: [],
  };
  return { findings, chosenRuns, bases: findings.risks.length > 0 ? witnessBases(opened, model.terms) : {} };
}

function witnessBases(
  opened: OpenedScenario<ExperimentInputOptions>,
  terms: TopologyTerms | undefined,
): WitnessBases {
  const { parsed, options, policies } = opened;
  const scenario = (options.nodes ?? []).reduce(withPoolCount, parsed.scenario);
  return Object.fromEntries(
    policies.map((policy) => {
      const own = {
        ...opened,
        parsed: { ...parsed, scenario },
        policies: [policy],
        options: { ...options, ...(policies.length > 1 && { policy: [policy.name] }) },
      };
      return [policy.name, portableScenario(own, terms)];
    }),
  );
}
