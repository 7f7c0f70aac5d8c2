/** The requests that the Services receive, and the objective for their recovery. */

import { isDeepEqual } from "../../../base/units/plain-data.ts";
import { hasAssumedObjectiveList } from "../../../migration/scenario.ts";
import { DEFAULT_RATE } from "../../invented-rates.ts";
import type { ScenarioSpec } from "../../schema/scenario.ts";
import type { ClusterFacts } from "../facts.ts";
import type { Contribution } from "../part.ts";

export function trafficPart(): Contribution {
  return {
    spec: { workload: { defaultTraffic: { rate: DEFAULT_RATE } } },
    comments: {
      "workload.defaultTraffic": "for every Service with pods, except peer-discovery and metrics Services",
    },
    assumptions: [{ text: "10 req/s per Service", field: "workload.defaultTraffic" }],
  };
}

/** The bound is the same for every cluster. One that was fitted to a trial run could never be missed. */
const OBJECTIVE = { metric: "rto", of: "*", atMost: "2m", over: "worst" } as const;
const OBJECTIVE_TEXT = "objective of recovery within 2m in the worst run";
const BOUND_FIELD = "objectives[].atMost";

/** As a placeholder, the bound can give a PASS, and every answer says that it rests on the bound until that is edited. */
export function objectivePart({ survivable }: Pick<ClusterFacts, "survivable">): Contribution {
  const under = survivable?.map(({ failureClass }) => failureClass);
  return {
    spec: { objectives: [{ ...OBJECTIVE, ...(under && { under }) }] },
    comments: { objectives: "REPLACE: an assumption; write your own SLOs" },
    assumptions: [{ text: OBJECTIVE_TEXT, field: BOUND_FIELD, placeholder: OBJECTIVE.atMost }],
  };
}

/** Whether the objectives are still those that `init` assumed. */
export function hasAssumedObjectives(spec: ScenarioSpec): boolean {
  const { assumptions = [], objectives = [] } = spec;
  const bounds = objectives.map(({ under: _, ...bound }) => bound);
  const isMarked = assumptions.some(({ field, text }) => field !== "objectives" && text === OBJECTIVE_TEXT);
  return (
    (isMarked && isDeepEqual(bounds, [OBJECTIVE])) ||
    hasAssumedObjectiveList(spec, { objective: OBJECTIVE, text: OBJECTIVE_TEXT })
  );
}
