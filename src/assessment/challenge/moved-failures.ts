/**
 * Derives a scenario that has one kind of loss in each place, one after the other, for other-losses.ts.
 *
 * The places are those that `--each-failure` would fail. The loss keeps the kind, the time and the duration of the scenario's
 * own. For example, a scenario isolates centre a at `5m`, and the derived one also isolates b and c at `5m`, each in runs of its own.
 */

import { present } from "../../base/assert.ts";
import { partsOfName, standardName } from "../../base/failures/occurrence-names.ts";
import { isDeepEqual } from "../../base/units/plain-data.ts";
import { turnCountOf, turnsOf } from "../../cluster/horizon/failure-turns.ts";
import { BEFORE_FAILURE_US, settlingUs } from "../../cluster/horizon/settling.ts";
import type { FailureModel } from "../../cluster/model/failures.ts";
import { failuresWith } from "../../cluster/model/failures.ts";
import type { Model, ScenarioModel } from "../../cluster/model/model.ts";
import { failuresToTry } from "../../outages/each-failure.ts";
import { type LossKind, survivalOf } from "../../outages/loss-kinds.ts";

export interface MovedFailures {
  readonly compiled: ScenarioModel;
  /** For each failure of `compiled`, the scenario's own failure whose runs are the same, if it has one. */
  readonly originals: readonly (FailureModel | undefined)[];
}

/** The search for placements covers what these few runs lack. */
const ROUNDS_MAX = 2;

export async function movedToEachPlace(scenario: ScenarioModel, kind: LossKind): Promise<MovedFailures> {
  const { model } = scenario;
  const withFixedTime = kind.failures.find(({ occurrence }) => occurrence.kind === "at");
  const occurrence =
    withFixedTime?.occurrence.kind === "at"
      ? withFixedTime.occurrence
      : ({ kind: "at", timesUs: [model.warmUpUs + BEFORE_FAILURE_US] } as const);
  const [atUs = 0] = occurrence.timesUs;
  // Machines are selected by the pods that they hold, so one round has a bad case of each kind.
  const rounds = isOfMachines(kind)
    ? 1
    : Math.min(ROUNDS_MAX, Math.ceil(scenario.replications / turnCountOf(model)));

  const losses = await standardLosses(scenario, kind, atUs, rounds);
  const originals = losses.map((loss) => originalOf(loss, kind, model));
  const template = withFixedTime ?? kind.failures[0];
  const failures = losses.map((loss, index): FailureModel => {
    const { expected: _rates, ...failure } = originals[index] ?? {
      kind: "power",
      ...template,
      name: movedName(loss, kind, template),
      targets: loss.targets,
      occurrence,
    };
    return { ...failure, separateRuns: true };
  });
  const horizonUs = withFixedTime ? model.horizonUs : atUs + settlingUs(model);
  const compiled = {
    ...scenario,
    model: { ...model, failures, horizonUs },
    replications: rounds * failures.length,
    options: { ...scenario.options, controlRun: true },
  };
  return { compiled, originals };
}

export function isOfMachines({ survival }: LossKind): boolean {
  return survival === "anyNode" || survival === "anyRack";
}

/** Returns the losses of power that `--each-failure` has for this kind, without its random samples of machines. */
async function standardLosses(
  scenario: ScenarioModel,
  kind: LossKind,
  atUs: number,
  rounds: number,
): Promise<FailureModel[]> {
  const selection = isOfMachines(kind) ? { exhaustiveMax: 0 } : { survive: [kind.survival] };
  const failures = await failuresToTry(scenario, { atUs, rounds, ...selection });
  return failures.filter(
    (failure) =>
      survivalOf(failure) === kind.survival && failure.kind === "power" && failure.sampleOf === undefined,
  );
}

/** Returns the scenario's own failure of the same place, if that has a fixed time and is alone in its runs. */
function originalOf({ targets }: FailureModel, kind: LossKind, model: Model): FailureModel | undefined {
  return kind.failures.find(
    (failure) =>
      failure.occurrence.kind === "at" &&
      isDeepEqual(failure.targets, targets) &&
      failuresWith(failure, model).length === 1 &&
      turnsOf(model).includes(failure),
  );
}

/** For example `centre b isolated`, or `power in centre b` for an outage that is too brief to count as a loss. */
function movedName(loss: FailureModel, { isLoss }: LossKind, template: FailureModel | undefined): string {
  const parts = present(partsOfName(loss.name), "a standard failure has a standard name");
  if (!isLoss) return `${template?.kind} in ${parts.subject}${parts.suffix}`;
  return standardName({ ...parts, state: template?.kind === "isolate" ? "isolated" : "lost" });
}
