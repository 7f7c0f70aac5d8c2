/** The scenario in one of its states (table.ts), with the failures and objectives of the scenario as it is written. */

import { present } from "../../base/assert.ts";
import type { ClusterState } from "../../base/metrics/cluster-state.ts";
import { withFields } from "../../experiments/input/derived-scenario.ts";
import { portableScenario } from "../../experiments/input/scenario-file.ts";
import type { Scenario, ScenarioFields } from "../../scenario/schema/scenario.ts";
import type { ChallengeOptions } from "../challenge/placements.ts";
import { joinedFields, type ScenarioReading } from "../doubts/scenario-reading.ts";
import { settledNodes } from "./settled-nodes.ts";
import { stateFields } from "./state-fields.ts";

export interface StateReading {
  readonly reading: ScenarioReading;
  /** Adds the state to the fields of a witness that was found in it. */
  inState(fields: ScenarioFields): ScenarioFields;
}

export async function readingIn(
  state: ClusterState,
  written: ScenarioReading,
  options: Partial<ChallengeOptions>,
): Promise<StateReading> {
  const { scenario } = written.files.parsed;
  const readingWith = (fields: ScenarioFields, hasOtherMachines: boolean): ScenarioReading =>
    present(
      written.withFields(fields, { ...options, hasOtherMachines }),
      "a scenario is valid in each of its states",
    );
  const withPods = readingWith(stateFields(state, scenario.spec), state.replicas.length > 0);
  const nodesChange = await settledNodes(withPods);
  const fieldsFor = (base: Scenario): ScenarioFields => {
    const fields = stateFields(state, base.spec);
    return nodesChange ? joinedFields(fields, nodesChange(withFields(base, fields))) : fields;
  };
  return {
    reading: nodesChange ? readingWith(fieldsFor(scenario), true) : withPods,
    // A witness is shared, so it changes the portable scenario, whose inline objects are reduced copies without credentials.
    inState: (fields) => joinedFields(fieldsFor(portableScenario(written.files, undefined).scenario), fields),
  };
}
