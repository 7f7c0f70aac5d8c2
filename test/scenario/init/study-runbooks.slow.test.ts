/** Performs the generated runbook of every profile, from the failure to the end of the way back. */
import { expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { MINUTE } from "../../../src/base/units/time.ts";
import { runModel } from "../../../src/cluster/simulate.ts";
import { BUILT_IN_PROFILES } from "../../../src/scenario/applications/registry.ts";
import { studyOf, THREE_CENTRES, tableWith } from "./generated-study.ts";

const FAILURE = "  failures:\n    - { name: lost, kind: power, scope: { site: city }, at: 4m, for: 14m }\n";

it.each(BUILT_IN_PROFILES.map(({ name }) => name))(
  "The runbook for %s has only steps that work, and recovers unless init has warned",
  (profile) => {
    const { text, edited, warnings } = studyOf(THREE_CENTRES, tableWith(profile));
    const { model, policies, messages } = edited(
      text
        .replace(/^ {2}failures:\n( {4}.*\n)+/m, FAILURE)
        .replace(/^ {2}objectives:\n( {4}.*\n)+/m, "")
        // The steps do not depend on the load, which would double the number of events.
        .replace(/^ {4}load:\n( {6}.*\n)+/m, "")
        .replaceAll(/.*field: "?workload.load.*\n/g, "")
        .replaceAll(/(after: (&decide )?)25m/g, "$12m")
        .replace("duration: 12m", "duration: 2m")
        .replace("restore: 30m", "restore: 3m")
        .replace(/horizon: \S+/, "horizon: 28m"),
    );
    const policy = present(policies[0], "a scenario has a policy");
    const { runbooks = [], conditions = [], failures } = runModel(model, policy, 0).results(0);
    expect(messages).toEqual([]);
    expect(runbooks.flatMap(({ steps }) => steps.filter(({ refusal }) => refusal))).toEqual([]);
    expect(runbooks.map(({ endUs }) => endUs !== null)).toEqual([true]);
    expect(conditions.flatMap(({ facts }) => facts?.risk ?? [])).toEqual([]);
    expect((failures[0]?.rtoUs ?? Infinity) > 14 * MINUTE).toBe(warnings.length > 0);
    const lasting = conditions.filter(
      ({ untilUs, condition }) => untilUs === null && condition !== "dataLost",
    );
    expect(lasting).toEqual([]);
  },
);
