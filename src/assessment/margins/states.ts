/**
 * Extends the search for margins to the other states of a scenario (assessment/states), such as the peak of its traffic.
 *
 * A run of the changed file would repeat the first runs of each failure in those states, so a margin must hold there too. Each
 * group of such runs therefore gets a second group, which is simulated in all states, and has the worst of their readings.
 *
 * For example, eight pods survive the loss of a centre. They carry four times the traffic of the night, at which the file
 * starts, but only 1.6 times that of the peak. The margin is the latter.
 */

import type { StateName } from "../../base/metrics/cluster-state.ts";
import type { Model } from "../../cluster/model/model.ts";
import { roundOf } from "../../cluster/under-policy.ts";
import type { Objective } from "../../scenario/objectives.ts";
import { ROUNDS_MAX } from "../challenge/baselines.ts";
import { boundsHarm } from "../states/harm-objectives.ts";
import { type MarginGroup, readingOf } from "./groups.ts";
import type { MarginReading } from "./limit.ts";
import type { MarginSample } from "./samples.ts";
import type { InputValue } from "./types.ts";
import type { WorseInput } from "./worse-scenario.ts";

export interface MarginStates {
  /** Whether the unchanged scenario has other states. If it has none, only a higher load can lead to some. */
  readonly exist: boolean;
  /** Without `worse`, it simulates the unchanged scenario. It repeats no run, and throws `BadInput` if it cannot make one. */
  simulate(worse: WorseInput | undefined, replications: readonly number[]): Promise<SamplesInState[]>;
}

export interface SamplesInState {
  readonly name: StateName;
  readonly samples: readonly MarginSample[];
}

/** The states in which the margins of one objective must hold. */
export interface ObjectiveStates extends MarginStates {
  readonly groups: readonly MarginGroup[];
  /** The unchanged scenario misses the objective in these, so `simulate` leaves them out. */
  readonly missed: readonly StateName[];
}

/** Returns undefined for an objective on size or cost, which the challenge does not try in other states either. */
export async function statesFor(
  objective: Objective,
  allGroups: readonly MarginGroup[],
  model: Model,
  states: MarginStates,
): Promise<ObjectiveStates | undefined> {
  if (!boundsHarm(objective)) return undefined;
  const groups = allGroups.flatMap((group) => {
    const isRepeated = group.outages.map(
      ({ run }) => !run.facts.hasChosenPlacement && roundOf(model, run.replication) < ROUNDS_MAX,
    );
    const samples = group.samples.filter((_, index) => isRepeated[index]);
    return samples.length === 0 ? [] : { ...group, samples };
  });
  const unchanged = states.exist ? await states.simulate(undefined, replicationsOf(groups)) : [];
  const missing = unchanged.filter((state) => groups.some((group) => !readingIn([state], group).holds));
  const missed = [...new Set(missing.map(({ name }) => name))];
  return {
    exist: states.exist,
    groups,
    missed,
    simulate: async (worse, replications) =>
      (await states.simulate(worse, replications)).filter(({ name }) => !missed.includes(name)),
  };
}

/** Returns the worst reading of the group's runs in these states. */
export function readingIn(states: readonly SamplesInState[], group: MarginGroup): MarginReading {
  const replications = replicationsOf([group]);
  const readings = states.map(({ samples }) =>
    readingOf(
      group,
      samples.filter(({ replication }) => replications.includes(replication)),
    ),
  );
  return {
    holds: readings.every(({ holds }) => holds),
    used: Math.max(0, ...readings.map(({ used }) => used)),
  };
}

export function replicationsOf(groups: readonly MarginGroup[]): number[] {
  return groups.flatMap(({ samples }) => samples.map(({ replication }) => replication));
}

/** The load decides which states there are, and their pods and nodes. No other input does. */
export function changesStates({ input }: InputValue): boolean {
  return input === "traffic" || input === "busy";
}
