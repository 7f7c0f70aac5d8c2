/** The requests that the Services receive, and the objective for their recovery. */
import { isDeepEqual } from "../../../base/units/plain-data.js";
import type { ScenarioSpec } from "../../schema/scenario.js";
import type { Contribution } from "../part.js";

export const DEFAULT_RATE = "10/s";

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

export function objectivePart(): Contribution {
  return {
    spec: { objectives: [OBJECTIVE] },
    comments: { objectives: "an assumption; replace it with your own SLOs" },
    assumptions: [{ text: OBJECTIVE_TEXT, field: "objectives" }],
  };
}

/** Whether the objectives are still those that `init` assumed. Earlier releases derived theirs, so no edit shows there. */
export function hasAssumedObjectives({ assumptions = [], objectives }: ScenarioSpec): boolean {
  return assumptions.some(
    ({ field, text }) =>
      field === "objectives" && (text !== OBJECTIVE_TEXT || isDeepEqual(objectives, [OBJECTIVE])),
  );
}
